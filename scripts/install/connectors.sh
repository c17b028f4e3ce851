#!/usr/bin/env bash
# Installs what the connector tests and benchmark run against: PostgreSQL, MariaDB, OpenSSH's server and vsftpd from
# Debian, Kafka Connect and Debezium from Maven into .tmp/connect, and Python readers for the files that connectors
# write. The script needs JDK 17, and finishes quickly if everything is already installed.
# The tests start their own servers on loopback. Outside a container, Debian also enables these four as system services.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
folder=$root/.tmp/connect
export DEBIAN_FRONTEND=noninteractive

servers=(postgresql mariadb-server openssh-server vsftpd)
if ! dpkg -s "${servers[@]}" >/dev/null 2>&1; then
  install() { apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "${servers[@]}"; }
  # The package lists may be missing or out of date.
  install || { apt-get update -qq && install; }
fi

# Usage: jars NAME. Each directory has the jars of one file in scripts/tools/connect.
jars() {
  local pom=$root/scripts/tools/connect/$1.xml libs=$folder/$1
  cmp -s "$pom" "$libs.xml" && return
  rm -rf "$libs"
  mvn -q -B -f "$pom" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$libs"
  cp "$pom" "$libs.xml"
}
jars worker
jars debezium

readers=(backports.zstd cramjam fastavro kafka-connect-py pyarrow)
if [ "$(cat "$folder/readers" 2>/dev/null)" != "${readers[*]}" ]; then
  python3 -m venv "$folder/venv"
  "$folder/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check "${readers[@]}"
  echo "${readers[*]}" >"$folder/readers"
fi
