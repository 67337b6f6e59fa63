// The kinds of input: how each is recognised, which target opens it, which verbs take it, its starter, and the page
// that shows its findings. Each target has a subfolder that implements targets/core/target.hpp, and load_source.hpp
// loads the protocol that --source names.
#pragma once

#include <algorithm>
#include <filesystem>
#include <span>
#include <string_view>

#include "experiment/glance.hpp"
#include "targets/core/target.hpp"

namespace parley::targets {

// What a row may look at to recognise a file.
struct Glance {
  std::filesystem::path path;
  std::string start = {};
  nlohmann::json object = {};  // the file's, or that of its first line
  std::string stem = {};

  bool has(const char* member) const { return object.contains(member); }
  bool mentions(std::string_view text) const { return experiment::file_mentions(path, text); }
  bool is_binary() const { return start.starts_with("\177ELF"); }
  // Whether it is such a file, or a folder with one.
  bool holds(std::string_view ending) const {
    std::error_code no_folder;
    return (!is_directory(path) && path.native().ends_with(ending)) ||
           std::ranges::any_of(std::filesystem::directory_iterator(path, no_folder),
                               [&](const auto& entry) { return entry.path().native().ends_with(ending); });
  }
};

// Lists are separated by spaces.
struct InputKind {
  std::string_view name;
  const TargetType* target = nullptr;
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

// Puts a row before the others, for a program that brings a kind of its own. Call it from main(), before run_command().
void add_input_kind(const InputKind& kind);

// In the order in which they declare their options.
std::span<const TargetType* const> target_types();

// The target that the command's options name, or else that of its file. Throws InputError.
Target open_target(Command command);

// The target that a verb has if no file says otherwise.
const TargetType& usual_target(std::string_view verb);

// The first row that matches, or null. It runs nothing and leaves pipes unread.
const InputKind* kind_of_input(const std::filesystem::path& path);

// If a verb has written this file for a violation, its path without the ending; else empty.
std::string stem_of_finding(const std::filesystem::path& file);

}  // namespace parley::targets
