// Loads modules and keeps them until the program ends. A name in an experiment or a trace selects only among built-in
// modules and those named on the command line; it is never used as a path.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace parley::experiment {
struct Experiment;
}  // namespace parley::experiment

namespace parley::modules {

struct ProtocolModule;

// Loads the user's protocol, which replaces a built-in one of the same name. Throws InputError.
const ProtocolModule& keep_user_module(const std::filesystem::path& file,
                                       const std::vector<std::filesystem::path>& sources = {});
// The same for a protocol that the program in `file` runs. `code` changes whenever that program's source does.
const ProtocolModule& keep_hosted_module(const ProtocolModule& described, const std::filesystem::path& file,
                                         std::string code);
// The same for a protocol that is linked into the program.
const ProtocolModule& keep_linked_module(const ProtocolModule& described);

// Whether its sources were edited since. They then neither show nor instrument the loaded code.
bool has_user_source_changed();

// REQUIRES: the user's protocol is loaded.
std::string_view user_protocol();

// Null if there is none.
const ProtocolModule* module_named(std::string_view name);
// Throws InputError at /protocol, naming the known ones.
const ProtocolModule& find_module(const experiment::Experiment& experiment);

// The arguments that make a child process load the same user module.
std::vector<std::string> user_module_arguments();
// The same for a process that runs `protocol`: none if that is not the user's.
std::vector<std::string> user_module_arguments(std::string_view protocol);

// The protocols of a sweep. If the user's is one of them, find_module accepts the others beside it.
void compare_protocols(std::vector<std::string> names);

// Changes whenever the code that runs this protocol does.
std::string code_identity(std::string_view protocol);
// digest_of_libraries() of a user's module or program; empty for any other protocol.
std::string libraries_of_protocol(std::string_view protocol);

}  // namespace parley::modules
