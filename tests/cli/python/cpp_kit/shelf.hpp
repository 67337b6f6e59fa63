// Part of a library in C++. Its function is the first that shelf.cc compiles, and lies beyond that file's last line.
#pragma once

inline int read_in_header(const int* values, int at) {
  if (at < 0) return 0;
  return values[at];  // null in a header
}
