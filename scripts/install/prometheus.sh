#!/usr/bin/env bash
# Unpacks Debian's prometheus and promtool into .tmp/prometheus for the observability suite. The package is not
# installed, because that would start a daemon. The script finishes quickly if the programs are already available.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
folder=$root/.tmp/prometheus
if command -v prometheus >/dev/null && command -v promtool >/dev/null; then exit 0; fi
[ -x "$folder/usr/bin/promtool" ] && exit 0
rm -rf "$folder"
mkdir -p "$folder"
cd "$folder"
# The package lists may be missing or out of date.
apt-get download -q prometheus || { apt-get update -qq && apt-get download -q prometheus; }
dpkg-deb -x prometheus_*.deb .
rm prometheus_*.deb
"$folder/usr/bin/promtool" --version
