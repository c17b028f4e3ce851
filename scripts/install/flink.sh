#!/usr/bin/env bash
# Installs Apache Flink into .tmp/flink for the SQL tests and benchmark. The jars of the distribution come from the
# Flink project's package on PyPI. The SQL gateway and the Kafka connector come from Maven. The script needs JDK 17,
# and finishes quickly if Flink is already installed.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
folder=$root/.tmp/flink launcher=$root/scripts/tools/LocalFlink.java
version=2.3.0 connector=5.0.0-2.2
if [ "$(cat "$folder/versions" 2>/dev/null)" != "$version $connector" ]; then
  rm -rf "$folder"
  python3 -m venv "$folder/venv"
  "$folder/venv/bin/pip" install --quiet --disable-pip-version-check --no-deps --target "$folder/package" \
    "apache-flink-libraries==$version"
  mv "$folder/package/pyflink/lib" "$folder/lib"
  rm -rf "$folder/venv" "$folder/package" "$folder"/lib/flink-scala*.jar
  for artifact in "flink-sql-gateway:$version" "flink-sql-connector-kafka:$connector"; do
    (cd "$folder" && mvn -q -B dependency:copy -Dartifact="org.apache.flink:$artifact" -DoutputDirectory=lib)
  done
  echo "$version $connector" >"$folder/versions"
fi
cmp -s "$launcher" "$folder/classes/LocalFlink.java" && exit 0
javac -proc:none -cp "$folder/lib/*" -d "$folder/classes" "$launcher"
cp "$launcher" "$folder/classes"
