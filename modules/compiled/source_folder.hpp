// Finds the protocol in a user's folder (--source DIR).
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace parley::modules {

// What a C++ file declares, as far as a scan of its tokens shows. The compiler has the last word.
struct SourceScan {
  bool defines_protocol = false;
  bool defines_model_map = false;
  bool defines_main = false;
  bool defines_refinement = false;
  bool asks_for_path = false;         // its own, which then goes into the code
  std::vector<std::string> includes;  // those in quotes
};

SourceScan scan_source(std::string_view text);

// The paths of files are absolute.
struct SourceFolder {
  std::filesystem::path root;
  std::filesystem::path protocol;  // NAME.hpp, which defines parley::NAME::Protocol
  std::vector<std::filesystem::path> model_maps;
  std::vector<std::filesystem::path> headers;
  std::vector<std::filesystem::path> sources;
  std::vector<std::filesystem::path> schemas;            // .proto files
  std::vector<std::filesystem::path> generated_sources;  // by protoc; they are not among `sources`
  std::vector<std::filesystem::path> included;           // in quotes, as written
  std::filesystem::path refinement;                      // the source that defines parley_refinement; may be empty
  bool asks_for_path = false;                            // some header or source does
  // A protocol that was written in Parley's tree includes its own headers by their paths there.
  std::map<std::string, std::filesystem::path> aliases;
};

// Leaves out hidden files, build trees, tests/, *_test.cpp and programs. `includes` are Parley's include folders.
// Throws InputError unless the folder holds exactly one protocol.
SourceFolder read_source_folder(const std::filesystem::path& folder,
                                const std::vector<std::filesystem::path>& includes);

}  // namespace parley::modules
