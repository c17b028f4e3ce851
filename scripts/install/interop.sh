#!/usr/bin/env bash
# Installs what the interop suites need besides Node: kcat (Debian), confluent-kafka (PyPI, in a virtual environment in
# the repository), Apache Kafka's Java tools and message schemas (using GREGOR_KAFKA_SH and the scripts next to it), the
# jars for our Java programs, Kafka 4.4 and Kafka Streams (Maven, JDK 17), and the franz-go tests if Go is available.
# Prints the environment variables for the suites. The script finishes quickly if everything is already installed.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
kafka=${GREGOR_KAFKA_SH:-$root/../shared/kafka/kafka.sh}
if ! command -v kcat >/dev/null; then
  apt-get update -qq >&2
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends kcat >&2
fi
venv=$root/.tmp/venv
if ! "$venv/bin/python" -c 'import confluent_kafka, fastavro, jsonschema, google.protobuf' 2>/dev/null; then
  python3 -m venv "$venv" >&2
  "$venv/bin/pip" install --quiet --no-compile --disable-pip-version-check 'confluent-kafka[avro,json,protobuf]' >&2
fi
[ -x "$kafka" ] || { echo "no Kafka tools at $kafka: set GREGOR_KAFKA_SH" >&2; exit 1; }
"$kafka" fetch >&2
# Usage: jars POM DIRECTORY
jars() {
  local pom=$root/test/interop/java/$1 libs=$root/.tmp/$2/libs
  cmp -s "$pom" "$libs/pom.xml" && return
  rm -rf "$libs"
  mvn -q -B -f "$pom" dependency:copy-dependencies -DoutputDirectory="$libs" >&2
  # This file marks the directory as complete for the script that runs the Kafka tools.
  touch "$libs/.done"
  cp "$pom" "$libs/pom.xml"
}
jars pom.xml java
jars pom-4.4.xml kafka-4.4
jars pom-streams-4.4.xml streams-4.4
jars pom-streams-4.2.xml streams-4.2
franz=$root/.tmp/franz-go franz_version=v1.22.3
if command -v go >/dev/null && ! grep -qs "franz-go $franz_version" "$franz/go.mod"; then
  rm -rf "$franz" && mkdir -p "$franz"
  (cd "$franz" && go mod init interop && go get "github.com/twmb/franz-go/pkg/kgo@$franz_version") >&2
fi
if command -v go >/dev/null && [ ! -x "$franz/kgo.test" ]; then
  (cd "$franz" && nice go test -c -vet=off -o kgo.test github.com/twmb/franz-go/pkg/kgo) >&2
fi
messages=$root/.tmp/messages
[ -e "$messages/.done" ] || { "$(dirname "$kafka")/messages.sh" "$messages" >&2 && touch "$messages/.done"; }
echo "export GREGOR_PYTHON=$venv/bin/python GREGOR_KAFKA_SH=$kafka GREGOR_KAFKA_MESSAGES=$messages"
