# shellcheck shell=bash
# The functions that .ci/run and .ci/full share. Each step leaves its output and its counts in .tmp/ci. If the script
# that sources this file has arguments, they name the steps to run.
set -uo pipefail
results=.tmp/ci minutes=30 chosen=("$@")
here=$(dirname "${BASH_SOURCE[0]}")
rm -rf "$results"
mkdir -p "$results"

# prepare NAME COMMAND…: runs a step that other steps need, even if it was not chosen.
prepare() {
  local name=$1 started=$SECONDS counts
  shift
  # A step counts as failed until it has ended, in case its shell is killed.
  echo '0 1' >"$results/$name.counts"
  bounded "$results/$name.json" "$@" >"$results/$name.log" 2>&1
  counts=$(node "$here/report.mjs" "$results/$name" $?) || counts='0 1'
  echo "$counts" >"$results/$name.counts"
  [ "${counts#* }" = 0 ] || tail -n 200 "$results/$name.log"
  echo "=== $name: ${counts% *} ok, ${counts#* } not ok, in $((SECONDS - started)) s"
  [ "${counts#* }" = 0 ]
}

# step NAME COMMAND…: runs the command and counts it as one check. The script continues if it fails.
step() {
  [[ ${#chosen[@]} -eq 0 || " ${chosen[*]} " == *" $1 "* ]] || return 0
  prepare "$@" || true
}

# suite NAME COMMAND…: runs a step whose command accepts jest's options, and counts its tests.
suite() {
  step "$@" --json --outputFile="$PWD/$results/$1.json"
}

# bounded REPORT COMMAND…: runs the command for at most $minutes. Node can deadlock on exit (nodejs/node#54918), so jest
# is stopped one minute after it has written its report, and the report decides the outcome.
bounded() {
  local report=$1
  shift
  timeout --verbose --kill-after=10 "${minutes}m" "$@" &
  local pid=$!
  until timeout 10 tail --pid="$pid" --sleep-interval=0.2 -f /dev/null; do
    [ -n "$(find "$report" -mmin +1 2>/dev/null)" ] || continue
    echo 'Stopping jest, which wrote its report a minute ago but has not exited.'
    kill "$pid"
    wait "$pid"
    return 0
  done
  wait "$pid"
}

# together FUNCTION…: runs the functions at the same time, and waits for all of them.
together() {
  local list
  for list in "$@"; do
    echo '0 1' >"$results/$list.counts"
    { "$list" && rm "$results/$list.counts"; } &
  done
  wait
}

# Builds Gregor, and sets $fast to the Node that `npm start` uses for brokers.
build() {
  prepare build npm run --silent setup || finish
  # shellcheck disable=SC2034
  fast=$(node -e 'import("./scripts/fast-node.mjs").then(({ fastNode }) => console.log(fastNode()))')
}

# Installs the Kafka clients, and exports the variables that tell the suites where they are.
install_clients() {
  # shellcheck disable=SC1091
  prepare install-clients bash -c "scripts/install/interop.sh >$results/clients.env" && source "$results/clients.env"
}

# Repeats the failures, because logs are often cut to their last lines. Then prints the total and exits.
finish() {
  local name file
  for name in "${chosen[@]}"; do
    [ -f "$results/$name.counts" ] && continue
    echo '0 1' >"$results/$name.counts"
    echo "No step with this name has run." >"$results/$name.failures"
  done
  for file in "$results"/*.counts; do
    grep -q ' 0$' "$file" && continue
    echo "--- $(basename "$file" .counts)"
    cat "${file%.counts}.failures" 2>/dev/null || echo 'It did not finish.'
  done
  awk '{ passed += $1; failed += $2 } END { print passed " passed, " failed " failed"; exit failed > 0 }' "$results"/*.counts
  exit
}
