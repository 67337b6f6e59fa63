#include "shelf.hpp"

extern "C" int read_shelf(const int* values) {
  return read_in_header(values, 0);
}
