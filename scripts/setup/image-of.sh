#!/usr/bin/env bash
# Builds an image from programs of this machine and their libraries, without a registry.
# Like etcd's official image, it has no shell.
#   scripts/setup/image-of.sh NAME PROGRAM…
set -euo pipefail
name=${1:?usage: scripts/setup/image-of.sh NAME PROGRAM…}; shift
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
install -D -t "$root/usr/local/bin" "$@"
for library in $(ldd "$@" | grep -oP '/\S+(?= \()' | sort -u); do install -D "$library" "$root$library"; done
tar -C "$root" -c . | docker import - "$name" >/dev/null
echo "$name is made"
