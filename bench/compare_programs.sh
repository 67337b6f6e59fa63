#!/usr/bin/env bash
# Compares the speed of two builds of the program on the same work, in turns:
#   bench/compare_programs.sh OLD NEW [PAIRS] [CHECKOUT]
# Prints, per workload, the median over the pairs of OLD's CPU time divided by NEW's. Above 1, NEW is faster.
# Campaigns make runs of different lengths, so their time is taken per step.
# Both read the examples of CHECKOUT (default: this one). Give OLD's, since it may not know newer keys.
set -euo pipefail
old=$(realpath "$1") new=$(realpath "$2") pairs=${3:-5}
cd "${4:-$(dirname "${BASH_SOURCE[0]}")/..}"
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT

cpu_seconds() {
  local TIMEFORMAT='%U %S' status=0 steps=1
  { time "$@" --threads 1 --quiet --out "$out" --json "$out/result" 2>&3 || status=$?; } 3>&2 2>"$out/time"
  ((status == 0 || status == 3)) || return "$status" # 3: stopped at --max-states
  [[ $2 != attack ]] || steps=$(python3 -c 'import json; print(json.load(open(0))["metrics"]["steps"])' <"$out/result")
  awk -v steps="$steps" '{print ($1 + $2) / steps}' "$out/time"
}

while read -r -a workload; do
  for ((pair = 0; pair < pairs; ++pair)); do
    before=$(cpu_seconds "$old" "${workload[@]}")
    after=$(cpu_seconds "$new" "${workload[@]}")
    awk "BEGIN {print $before / $after}"
  done | sort -n | awk -v name="${workload[*]}" \
    '{r[NR] = $1} END {printf "%.2f (%.2f to %.2f)  %s\n", r[int((NR + 1) / 2)], r[1], r[NR], name}'
done <<'WORKLOADS'
simulate examples/bracha.json --runs 50000
simulate examples/bracha.json --set n=1000 --set t=333 --set faults={} --runs 3
simulate examples/raft.json --runs 2000
simulate examples/pbft.json --runs 200
simulate examples/gossip.json --runs 1 --set n=200000 --set t=0 --set topology={"type":"complete"} --set faults={}
simulate examples/avid.json --runs 200
simulate examples/masked_sum.json --runs 200
simulate bench/lightning_network.json --set parameters/payments=20000
attack examples/bracha.json --budget 10000
attack examples/raft.json --budget 1500
attack examples/pbft.json --budget 300
explore examples/bracha.json --max-states 700000
explore examples/bracha.json --symmetry
explore examples/bracha.json --reduction
explore examples/explore/paxos.json
explore examples/raft.json --max-states 300000 --set explore/faulty=0
WORKLOADS
