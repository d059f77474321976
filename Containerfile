# SPDX-License-Identifier: Apache-2.0
# Builds the static kubewright for Linux, and puts it into the current directory. With docker or podman:
#
#   docker build --file Containerfile --output . .
FROM docker.io/library/swift:6.3-bookworm AS build
WORKDIR /source
COPY . .
RUN program=$(scripts/static) && install -m 0755 "$program" /kubewright

FROM scratch
COPY --from=build /kubewright /kubewright
