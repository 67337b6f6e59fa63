#!/usr/bin/env bash
# Prints the MiB of memory that a build may use: the machine's, or the least limit of its cgroups and their ancestors.
least=$(awk '/^MemTotal:/ {print int($2 / 1024)}' /proc/meminfo)
while IFS=: read -r _ _ group; do
  while true; do
    for file in "/sys/fs/cgroup$group/memory.max" "/sys/fs/cgroup/memory$group/memory.limit_in_bytes"; do
      [[ -r $file && $(<"$file") =~ ^[0-9]+$ ]] || continue
      limit=$((BASH_REMATCH[0] >> 20))
      least=$((limit < least ? limit : least))
    done
    [[ $group == */* ]] || break
    group=${group%/*}
  done
done < <(grep -sE '^[0-9]+:(memory)?:' /proc/self/cgroup)
echo "$least"
