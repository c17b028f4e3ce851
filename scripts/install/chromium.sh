#!/usr/bin/env bash
# Installs Debian's Chromium for the console suite, and the fonts of the screenshots. Quick when a browser is there.
set -euo pipefail
if [ -n "${CHROMIUM:-}" ] || command -v chromium >/dev/null; then exit 0; fi
export DEBIAN_FRONTEND=noninteractive
install() { apt-get install -y -qq --no-install-recommends chromium fonts-inter fonts-jetbrains-mono; }
# The lists of packages may be old, or not be there.
install || { apt-get update -qq && install; }
chromium --version
