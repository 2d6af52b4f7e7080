#!/usr/bin/env bash
# Builds a stand-in for Node's official image from this machine's programs, unless it is there.
# It has what a grading runs in that image: Node, a shell for the probe, and the tools of a runbook.
#   scripts/setup/node-image.sh
set -euo pipefail
name=node:$(node -p process.versions.node)-local
if ! docker image inspect "$name" >/dev/null 2>&1; then
  mapfile -t tools < <(type -P sh readlink cp mv rm touch mkdir chmod ls cat head tail grep du df)
  bash "$(dirname "$0")/image-of.sh" "$name" "$(node -p process.execPath)" "${tools[@]}" >&2
fi
echo "export FAULTLAB_NODE_IMAGE=$name"
