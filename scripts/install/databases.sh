#!/usr/bin/env bash
# Installs the servers that only .ci/full tests the connectors with: PostgreSQL 18 with pgvector and MySQL from
# conda-forge, and PgBouncer from Debian. It must run as root, and prints the variables that tell the tests where they
# are: `eval "$(scripts/install/databases.sh)"`. A server whose variable is already set is not installed.
set -euo pipefail
# The servers run as the user postgres, who may be unable to reach the repository.
folder=/opt/gregor-test-databases
export DEBIAN_FRONTEND=noninteractive

# Usage: from_conda NAME PACKAGE…. Prints the directory of the programs.
from_conda() {
  local prefix=$folder/$1
  shift
  if [ "$(cat "$prefix/packages" 2>/dev/null)" != "$*" ]; then
    command -v micromamba >/dev/null || { echo 'these servers need micromamba: https://mamba.readthedocs.io' >&2; return 1; }
    rm -rf "$prefix"
    micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "$@" >&2 || return 1
    echo "$*" >"$prefix/packages"
  fi
  echo "$prefix/bin"
}

PG18_BIN=${PG18_BIN:-$(from_conda postgres-18 postgresql=18 pgvector)}
MYSQL_BIN=${MYSQL_BIN:-$(from_conda mysql mysql-server)}
if [ -z "${PGBOUNCER:-}" ] && ! dpkg -s pgbouncer >/dev/null 2>&1; then
  install() { apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends pgbouncer; }
  # The package lists may be missing or out of date.
  { install || { apt-get update -qq && install; }; } >&2
fi
printf 'export PG18_BIN=%q MYSQL_BIN=%q PGBOUNCER=%q\n' "$PG18_BIN" "$MYSQL_BIN" "${PGBOUNCER:-/usr/sbin/pgbouncer}"
