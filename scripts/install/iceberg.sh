#!/usr/bin/env bash
# Installs Iceberg's sink for Kafka Connect and pyiceberg into .tmp/connect, for the test of docs/connectors/iceberg.md.
# Run connectors.sh first. The script finishes quickly if everything is already installed.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
folder=$root/.tmp/connect
pom=$root/scripts/tools/connect/iceberg.xml

cmp -s "$pom" "$folder/iceberg.xml" && exit
rm -rf "$folder/iceberg"
mvn -q -B -f "$pom" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$folder/iceberg"
"$folder/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check 'pyiceberg[sql-sqlite]'
cp "$pom" "$folder/iceberg.xml"
