#!/usr/bin/env bash
# Prints the MiB of memory that a build may use: the machine's, or its container's limit if that is less.
least=$(awk '/^MemTotal:/ {print int($2 / 1024)}' /proc/meminfo)
for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
  [[ -r $file && $(<"$file") =~ ^[0-9]+$ ]] || continue
  limit=$((BASH_REMATCH[0] >> 20))
  least=$((limit < least ? limit : least))
done
echo "$least"
