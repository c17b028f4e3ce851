#!/usr/bin/env bash
# Installs Debian's headless Chromium for the console suite, and the fonts for screenshots. The script does nothing if
# that browser is already installed, or if CHROMIUM names another one.
set -euo pipefail
if [ -n "${CHROMIUM:-}" ] || command -v chromium-headless-shell >/dev/null; then exit 0; fi
export DEBIAN_FRONTEND=noninteractive
install() { apt-get install -y -qq --no-install-recommends chromium-headless-shell fonts-inter fonts-jetbrains-mono; }
# The package lists may be missing or out of date.
install || { apt-get update -qq && install; }
chromium-headless-shell --version
