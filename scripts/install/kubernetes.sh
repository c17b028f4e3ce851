#!/usr/bin/env bash
# Installs Kubernetes, etcd and CoreDNS from conda-forge, and Debian's CNI plugins, into .tmp/kubernetes for the kubernetes
# test suite. It does nothing if they are already there.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
prefix=$root/.tmp/kubernetes
[ -x "$prefix/cni/usr/lib/cni/bridge" ] && exit 0
command -v micromamba >/dev/null || { echo 'the kubernetes suite needs micromamba: https://mamba.readthedocs.io' >&2; exit 1; }
rm -rf "$prefix"
micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge kubernetes-server=1.34 kubernetes-client=1.34 etcd coredns
cd "$prefix"
# The package lists may be missing or out of date.
apt-get download -q containernetworking-plugins || { apt-get update -qq && apt-get download -q containernetworking-plugins; }
dpkg-deb -x containernetworking-plugins_*.deb cni
rm containernetworking-plugins_*.deb
