# SPDX-License-Identifier: Apache-2.0
# What `up` does on the hosts, written for Ansible: the same files, binaries, images and units. The API's
# objects are left out.
- hosts: all
  gather_facts: false
  tasks:
    - name: User
      ansible.builtin.user: {name: etcd, system: true, create_home: false}

    - name: Files and binaries
      ansible.builtin.copy:
        src: "{{ tree }}/{{ inventory_hostname }}/"
        dest: /
        mode: preserve
      register: files

    - name: Directories of etcd
      ansible.builtin.file: {path: "{{ item }}", state: directory, owner: etcd, recurse: true}
      loop: [/etc/etcd, /var/lib/etcd]

    - name: Settings of the kernel
      ansible.builtin.command: sysctl --system
      changed_when: false

    - name: Images
      ansible.builtin.shell: |
        for image in /var/lib/kubewright/images/*.tar; do ctr -n k8s.io images import "$image"; done
        touch /var/lib/images-are-loaded
      args: {creates: /var/lib/images-are-loaded}

    - name: Unit files
      ansible.builtin.systemd: {daemon_reload: true}
      when: files.changed

    - name: Units
      ansible.builtin.systemd:
        name: "{{ item }}"
        enabled: true
        state: "{{ 'restarted' if files.changed else 'started' }}"
      loop: "{{ units.split() }}"
