// This folder prepares protocols in Rust, which cargo.hpp builds, and in Python. This header tells which file of a
// folder is its protocol in Python. The files are only read, since importing one could run a script.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace parley::modules {

// For each class with bases, the words in its list of bases.
std::map<std::string, std::set<std::string>> python_bases_in(const std::string& text);

// The file with a class that derives from parley.Node, directly or through the classes of its neighbours. A file that
// only provides base classes is not it. Throws InputError if several files qualify.
std::optional<std::filesystem::path> python_protocol_in(const std::filesystem::path& folder);

}  // namespace parley::modules
