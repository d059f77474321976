# SPDX-License-Identifier: Apache-2.0
# Zensical's settings. prepare.py adds the navigation.
site_name: Kubewright
site_description: Kubewright turns your Linux machines into a Kubernetes cluster over SSH.
site_url: !ENV [KUBEWRIGHT_SITE_URL, null]
theme:
  font: false
  features: [content.code.copy, navigation.footer, navigation.sections, search.highlight, toc.follow]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, toggle: {icon: lucide/sun, name: Use dark colors}}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, toggle: {icon: lucide/moon, name: Use light colors}}
extra_css: [manual.css]
validation: {invalid_links: true, invalid_link_anchors: true}
markdown_extensions:
  - tables
  - sane_lists
  - toc:
      permalink: true
      # Headings get the same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
