# SPDX-License-Identifier: Apache-2.0
# Images for lab hosts, which reach no registry.
# shellcheck shell=sh

# image NAME DIRECTORY [ENTRYPOINT] prints an image archive whose only layer is the directory.
image() {
  python3 - "$@" <<'END'
import hashlib, io, json, sys, tarfile
name, folder, *entrypoint = sys.argv[1:]
layer = io.BytesIO()
with tarfile.open(fileobj=layer, mode="w") as tar:
    tar.add(folder, arcname=".")
digest = hashlib.sha256(layer.getvalue()).hexdigest()
config = json.dumps({
    "architecture": "amd64", "os": "linux", "config": {"Entrypoint": entrypoint},
    "rootfs": {"type": "layers", "diff_ids": ["sha256:" + digest]},
}).encode()
manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]
with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as tar:
    for path, data in [
        ("manifest.json", json.dumps(manifest).encode()), ("config.json", config), ("layer.tar", layer.getvalue()),
    ]:
        entry = tarfile.TarInfo(path)
        entry.size = len(data)
        tar.addfile(entry, io.BytesIO(data))
END
}
