# shellcheck shell=bash disable=SC2154
# Runs groups of suites (lanes) in parallel. The caller sets $counts and $failures to the files that collect results.
# Each test file reserves its own ports (test/support/ports.ts), so lanes do not conflict.
declare -A lanes

reset_lanes() {
  rm -rf .tmp/claims .tmp/finished
  mkdir -p .tmp/claims .tmp/finished
}

# begin LANE: runs the named function in the background.
begin() {
  { report=.tmp/$1.json "$1" && : >".tmp/finished/$1"; } >".tmp/$1.log" 2>&1 &
  lanes[$1]=$!
}

# join LANE: waits for the lane and prints its output. A file records that the lane finished, because bash discards the
# exit status of a background job when a later child gets the same process ID, and `wait` then returns 127.
join() {
  [ -f ".tmp/finished/$1" ] || wait "${lanes[$1]}"
  if [ ! -f ".tmp/finished/$1" ]; then
    echo '0 1' >>"$counts"
    echo "--- the lane \"$1\" did not finish" >>"$failures"
  fi
  cat ".tmp/$1.log"
}

# claim NAME: succeeds only for the first lane that asks, so that the lane that is free first does the work.
claim() {
  mkdir ".tmp/claims/$1" 2>/dev/null
}
