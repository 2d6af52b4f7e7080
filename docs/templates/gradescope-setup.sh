#!/usr/bin/env bash
# Gradescope runs this once, when it builds the image: it installs Node, the grader and the lab's
# system. If the lab cannot run here, the build fails, and no student gets a wrong mark.
set -euo pipefail
lab=raft
# The version of Go to install. lab pack fills it in if course.yml names Go.
go=
cd "${AUTOGRADER:-/autograder}/source/faultlab"
if [[ ! $(node --version 2> /dev/null) =~ ^v(2[6-9]|[3-9][0-9])\. ]]; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends npm curl ca-certificates libatomic1
  npm install --global n@10
  n 26
  hash -r
fi
if [[ $go ]]; then
  curl --fail --location "https://go.dev/dl/go$go.linux-$(dpkg --print-architecture).tar.gz" | tar -xz -C /usr/local
  ln -sf /usr/local/go/bin/go /usr/local/bin/go
fi
npm ci --omit=dev
node bin/lab.mjs doctor --install-script "$lab" | sh
# A sandbox may be refused while an image is built, and allowed where it runs.
node bin/lab.mjs doctor --isolation home "$lab"
