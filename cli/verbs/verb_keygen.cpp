// `keygen`: the identity of a process.
#include "cli/verbs/verbs.hpp"
#include "deploy/runtime/first_start.hpp"
#include "net/tcp/identity.hpp"
#include "support/streams.hpp"

namespace parley::cli {

// A key that is there already stays: whoever runs a script again wants to know its public half.
int run_keygen(const Command& command) {
  const std::string file = command.files.front().string();
  const bool found = std::filesystem::exists(file);
  const tcp::Identity identity = found ? tcp::Identity::load(file) : tcp::Identity::generate();
  if (!found) identity.save(file);
  if (!found) deploy::mark_key_unused(file, identity.public_key());
  if (found && !command.quiet) fmt::print(stderr, "parley: {} exists already; this is its public key\n", file);
  VerbResult result = verbs::empty_result(command.verb, file);
  result.facts["public_key"] = tcp::to_text(identity.public_key());
  if (!command.quiet) support::say("{}\n", result.facts["public_key"]);
  experiment::store(result, command.out, command.json);
  return experiment::kExitHolds;
}

}  // namespace parley::cli
