// The kinds of input: how each is recognised, which verbs take it, its starter, and the page that shows its findings.
#pragma once

#include <filesystem>
#include <span>
#include <string_view>

#include <nlohmann/json.hpp>

namespace parley::cli {

// What runs an input. Options belong to one or more of these.
enum class Target : std::uint8_t {
  kProtocol,
  kNodes,
  kServers,
  kAutomaton,
  kFirstOrder,
  kSpecification,
  kHistory,
  kStudy
};

struct Glance;

// Lists are separated by spaces.
struct InputKind {
  std::string_view name;
  Target target = Target::kProtocol;
  std::string_view endings;                  // of its name; empty: any
  bool (*matches)(const Glance&) = nullptr;  // its content; null: any
  std::string_view verbs;                    // the first is the one to try first
  std::string_view page;
  std::string_view option = {};                 // that names it beside other files. Only code has one
  std::string_view starter = {};                // in examples/: a folder, or files
  std::string_view kit = {};                    // the library that a starter is given
  bool (*is_finding)(const Glance&) = nullptr;  // for what verbs write
  std::string_view parts = {};                  // endings of files that belong to one, and are no input by themselves

  bool takes(std::string_view verb) const;
  std::string_view first_verb() const { return verbs.substr(0, verbs.find(' ')); }
};

std::span<const InputKind> input_kinds();

// The first row that matches, or null. It runs nothing and leaves pipes unread.
const InputKind* kind_of_input(const std::filesystem::path& path);

// If a verb has written this file for a violation, its path without the ending; else empty.
std::string stem_of_finding(const std::filesystem::path& file);

// The object in the first line of a file, as a trace has one; else null. It leaves pipes unread.
nlohmann::json header_of_trace(const std::filesystem::path& file);

bool lists_word(std::string_view list, std::string_view word);
bool file_mentions(const std::filesystem::path& file, std::string_view text);

}  // namespace parley::cli
