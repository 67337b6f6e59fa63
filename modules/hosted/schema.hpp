// What a hosted program declares when it starts (docs/hosted.md).
#pragma once

#include "checker/campaign/probe/reported_code.hpp"
#include "experiment/readers/parameter_type.hpp"
#include "modules/hosted/wire.hpp"
#include "protocols/core/erased.hpp"

namespace parley::hosted {

inline constexpr std::uint64_t kInterface = 3;
inline constexpr std::size_t kMostProperties = 32;
inline constexpr std::size_t kMostSites = 1 << 20;

// The fields that Parley appends to a monitor: the table's functions are given nothing else.
namespace monitor_field {
enum : std::uint8_t { kConfig, kBroken, kWitnessed, kUnfulfilled, kCount };
}

// Its members point into each other.
struct Schema {
  std::deque<std::string> texts;
  TypeStore store;
  std::deque<experiment::ParameterType> parameter_types;
  std::deque<std::vector<const experiment::ParameterType*>> parameter_parts;

  std::string code;  // empty: the program's file is all its code
  std::vector<std::string> files;
  bool keeps_nodes = false;
  bool has_schedules = false;
  bool has_journal = false;
  bool shares_values = false;
  bool compares = false;
  bool observes_anybody_alike = false;
  std::vector<bool> ignores_sender;  // by alternative of the message; empty if none does
  bool has_words = false;
  bool packs_signatures = false;
  std::vector<std::string> calls;  // the optional ones
  std::vector<faults::ReportedFunction> functions;
  std::string sources;  // the folder of their files, from that of the program
  std::string stake;    // these two name parameters
  std::string topology;
  std::string limits;  // for the scope of a verdict
  std::vector<const reflect::Type*> types;
  std::array<const reflect::Type*, value_slot::kCount> slots{};
  const experiment::ParameterType* parameters = nullptr;
  Box nothing;         // a struct without fields
  Box default_config;  // a struct that begins with n and t
  std::uint32_t resilience = 0;

  ProtocolFacts facts;
  std::vector<PropertyInfo> properties;
  std::vector<InvariantScope> scopes;
  std::vector<PropertySet> untested_by;  // by alternative of the output; empty if each tests all
  std::vector<ParameterRange> ranges;
  std::vector<std::string_view> message_kinds;

  bool offers(std::string_view call) const { return std::ranges::count(calls, call) > 0; }
};

// Throws InputError, with the place in the schema or the program's own complaint.
std::unique_ptr<const Schema> read_schema(std::string_view text, const std::string& file);

}  // namespace parley::hosted
