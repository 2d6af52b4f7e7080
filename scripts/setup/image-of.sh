#!/usr/bin/env bash
# Builds an image from programs of this machine and their libraries, without a registry.
# It has nothing else, not even a shell, like the official image of etcd.
#   scripts/setup/image-of.sh NAME PROGRAM…
set -euo pipefail
name=${1:?usage: scripts/setup/image-of.sh NAME PROGRAM…}; shift
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
install -D -t "$root/usr/local/bin" "$@"
ln -s usr/local/bin "$root/bin"
# The image has no cache of the loader, so a library from elsewhere goes where the loader looks.
for library in $(ldd "$@" | grep -oP '/\S+(?= \()' | sort -u); do
  case $library in /lib*) target=$library ;; *) target=/usr/lib/${library##*/} ;; esac
  install -D "$library" "$root$target"
done
tar -C "$root" -c . | docker import - "$name" >/dev/null
echo "$name is made"
