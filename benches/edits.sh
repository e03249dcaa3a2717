#!/usr/bin/env bash
# Measures how long a contributor waits after each of five edits, until one example has tested it.
#
#   benches/edits.sh
#
# It edits this checkout, and restores each file. An edit adds a statement to the file's first
# function. The first of four edits is not counted, and a row has the median of the others.
set -euo pipefail
cd "$(dirname "$0")/.."

original=$(mktemp)
file=
trap '[ -z "$file" ] || cat "$original" >"$file"; rm "$original"' EXIT

# Usage: measure WHAT FILE ARGUMENTS_OF_CARGO_TEST...
measure() {
  local what=$1 TIMEFORMAT='%R %U %S' times=() round
  cp "$2" "$original"
  file=$2
  shift 2
  for round in 0 1 2 3; do
    awk -v round="$round" '{ print } !done && /^ *(pub[^ ]* )?fn .*\{$/ { print "std::hint::black_box(" round ");"; done = 1 }' \
      "$original" >"$file"
    times[round]=$({ time cargo test --locked --quiet "$@" >/dev/null 2>&1; } 2>&1)
  done
  cat "$original" >"$file"
  file=
  printf '%s\n' "${times[@]:1}" | tr , . | LC_ALL=C awk '{ print $2 + $3, $1 }' | LC_ALL=C sort -n |
    LC_ALL=C awk -v what="$what" 'NR == 2 { printf "| %s | %.1f s | %.1f s |\n", what, $2, $1 }'
}

row=(-p laggard-screen --test rows 'latency is the time that the wires show')
echo "| an edit of | wall | CPU |"
echo "|-|-|-|"
measure "the screen" crates/laggard-screen/src/tui/frame/footer.rs "${row[@]}"
measure "the command line" src/cli/native/list.rs -p laggard --test transcripts students
measure "a widget" crates/laggard-widgets/src/cluster/card.rs "${row[@]}"
measure "the session" crates/laggard-session/src/live_session/clock.rs "${row[@]}"
measure "an explanation" crates/laggard-explain/src/cause/loss.rs -p laggard-report --test cases counter-on-a-new-disk
