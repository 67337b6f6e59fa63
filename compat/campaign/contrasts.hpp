// How the states of correct servers differ, field by field: one has decided and another has not, one's lock is older
// than another's. Safety violations are reached through unusual combinations of such differences, which branch coverage
// does not tell apart. A contrast is one difference, or two that hold between the same two states.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <vector>

#include "protocols/core/ids.hpp"
#include "protocols/core/reflect/type.hpp"

namespace parley::faults {

inline constexpr std::uint32_t kContrasts = 1U << 15;  // contrasts are hashed to so many numbers

// The first step of a run after which a contrast held.
struct Sighting {
  std::uint32_t contrast = 0;
  std::uint32_t step = 0;
};

class Contrasts {
 public:
  // A run begins.
  void reset(std::uint32_t servers);

  // Compares the state of `self` with its own at the last look, and with those of a few other servers.
  void look(ProcessId self, reflect::ConstRef state, reflect::ConstRef durable, std::uint32_t step,
            std::vector<Sighting>& sightings);

 private:
  static constexpr std::uint32_t kMostReadings = 48;

  // A node of the state's type. All elements of a list share one.
  struct Field {
    std::uint32_t name = 0;        // a hash of its path, the same in every thread
    std::uint32_t first_part = 0;  // index of the first field inside it; 0 until one is needed
    std::uint32_t offset = 0;      // in the enclosing struct, if there is one
  };
  struct Place {
    std::uint32_t field = 0;
    std::uint16_t first_sibling = 0;  // index of the first reading of the enclosing struct
    std::uint16_t depth = 0;
  };
  struct Reading {
    std::uint64_t value = 0;  // plus one
    std::uint32_t field = 0;
    std::uint16_t first_sibling = 0;
    bool is_ordered = true;  // ids and digests are only equal or not
  };
  using Values = std::vector<std::uint64_t>;  // by field, plus one; 0 where the state lacks the field

  void note(Place place, std::uint64_t value, bool is_ordered);
  void read(reflect::ConstRef value, Place place);
  void read_composite(reflect::ConstRef value, Place place);
  void read_struct(reflect::ConstRef value, Place place);
  void read_part(reflect::ConstRef part, Place whole, std::size_t parts, std::size_t index);
  void add_parts(std::uint32_t whole, std::size_t parts);
  void compare(const Values& other, bool is_own, std::uint32_t step, std::vector<Sighting>& sightings);

  std::vector<Field> fields_{Field{}};
  std::array<Reading, kMostReadings> readings_;  // of the state that is being looked at
  std::uint32_t reading_count_ = 0;
  std::vector<Values> values_;  // by server
  std::bitset<kContrasts> is_sighted_;
  std::array<std::uint64_t, 256> paired_{};  // hashes of lists of differences whose contrasts are all sighted
};

}  // namespace parley::faults
