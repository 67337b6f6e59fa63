// What an explanation says about the protocol's source.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "experiment/traces/value_table.hpp"

namespace parley::explain {

// With the lambdas in it.
struct SourceFunction {
  std::string file;  // relative to the protocol's folder
  std::string name;
  std::uint32_t first = 0;  // the number of lines[0]
  std::vector<std::string> lines = {};
};

// The lines that ran in a step, by index into CodeReport::functions.
using CodePath = std::map<std::size_t, std::set<std::uint32_t>>;

struct Suspect {
  std::size_t function = 0;
  std::uint32_t line = 0;
  std::size_t step = 0;
  std::string condition = {};  // under which the line ran; may be empty
  std::uint32_t failing = 0;   // runs in which it ran under that condition; 0: the handler stopped at this line
  std::uint32_t passing = 0;
  bool is_earlier_check = false;  // of the values that a failing handler used
  std::string clue = {};          // a sentence that says more than the numbers of runs; may be empty
};

// A key step, or that of the first suspect, with values that are not abbreviated.
struct ShownStep {
  std::size_t step = 0;
  std::string event;
  std::vector<traces::Difference> changes;
  std::vector<std::string> outputs;
};

// A stall ends, or an invariant holds, if this change is undone.
struct BlockingField {
  std::size_t step = 0;
  std::uint32_t process = 0;
  std::string path = {};
  std::string before = {};
  std::string after = {};
};

// A goroutine, thread or task of a kept node, after a step.
struct BlockedThread {
  std::size_t age = 0;  // the node's steps since it last ran
  std::string place;    // as in "a goroutine at log.go:27 (chan send)"
};

struct CodeReport {
  std::vector<SourceFunction> functions;
  std::vector<CodePath> paths;       // each once
  std::vector<std::size_t> path_of;  // by step; ends where the trace cannot be executed
  std::map<std::size_t, std::vector<std::string>> logs;
  std::vector<ShownStep> shown;
  std::vector<Suspect> suspects;  // the likeliest first, each in another function
  std::uint32_t failing = 0;      // runs that were compared
  std::uint32_t passing = 0;
  std::string note;  // why there are no lines
  std::vector<BlockingField> blocking = {};
  std::vector<BlockingField> breaking = {};
  std::map<std::size_t, std::vector<BlockedThread>> blocked = {};  // by step
};

}  // namespace parley::explain
