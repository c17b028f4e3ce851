#!/usr/bin/env bash
# Installs Debian's Chromium for the console suite, and the fonts for screenshots. The script finishes quickly if a
# browser is already installed.
set -euo pipefail
if [ -n "${CHROMIUM:-}" ] || command -v chromium >/dev/null; then exit 0; fi
export DEBIAN_FRONTEND=noninteractive
install() { apt-get install -y -qq --no-install-recommends chromium fonts-inter fonts-jetbrains-mono; }
# The package lists may be missing or out of date.
install || { apt-get update -qq && install; }
chromium --version
