#!/usr/bin/env bash
# Ensures that Docker is running and has the base image of deploy/docker/Dockerfile, for the compose suite. Otherwise,
# runs the setup script named by GREGOR_DOCKER_SH, or the default one next to the repository.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
base=${GREGOR_BASE_IMAGE:-$(sed -n 's/^ARG BASE=//p' "$root/deploy/docker/Dockerfile")}
runs_node() { docker run --rm --network none "$base" node --version >/dev/null; }
if command -v docker-compose >/dev/null && docker image inspect "$base" >/dev/null 2>&1 && runs_node; then exit 0; fi
make=${GREGOR_DOCKER_SH:-$root/../shared/docker/make-node-image.sh}
[ -e "$make" ] || { echo "no Docker with the image $base, and no script at $make: set GREGOR_DOCKER_SH" >&2; exit 1; }
bash "$make" "$base" || docker image inspect "$base" >/dev/null
runs_node 2>/dev/null && exit 0
# The script builds the image from a minimal Debian, which lacks a library that Node 26 needs and its official image has.
container=$(docker create "$base" true)
docker cp --follow-link "/usr/lib/$(uname -m)-linux-gnu/libatomic.so.1" "$container:/usr/lib/libatomic.so.1"
docker commit "$container" "$base" >/dev/null
docker rm "$container" >/dev/null
runs_node
