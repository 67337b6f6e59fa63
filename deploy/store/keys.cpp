// Key replacement as edits of a cluster file, which keep the order of its members.
#include "deploy/store/keys.hpp"

#include <cerrno>
#include <cstdlib>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "experiment/readers/section_reader.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/coin_keys.hpp"
#include "net/tcp/file.hpp"
#include "protocols/core/coin_threshold.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::deploy {
namespace {

using ClusterDocument = nlohmann::ordered_json;

// A failure or a crash leaves the old file or the new one, with the same owner and mode.
void replace_durably(const std::string& target, const std::string& text) {
  std::string fresh = target + ".XXXXXX";
  const tcp::File file(::mkstemp(fresh.data()));
  const auto require = [&](bool succeeded, const std::string& action) {
    if (succeeded) return;
    const std::string reason = std::generic_category().message(errno);
    if (file.is_open()) ::unlink(fresh.c_str());
    throw EnvironmentError("cannot " + action + " " + target + ": " + reason);
  };
  struct stat old {};
  require(file.is_open() && ::stat(target.c_str(), &old) == 0, "write beside");
  require(::fchown(file.descriptor(), old.st_uid, old.st_gid) == 0, "keep the owner of");
  require(::fchmod(file.descriptor(), old.st_mode & ALLPERMS) == 0, "keep the mode of");
  require(file.write_at(0, std::as_bytes(std::span(text))) && ::fsync(file.descriptor()) == 0, "write");
  require(::rename(fresh.c_str(), target.c_str()) == 0 && tcp::sync_parent(target), "replace");
}

void edit_process(const std::filesystem::path& file, std::uint32_t process,
                  const std::function<void(ClusterDocument&)>& edit) {
  ClusterDocument document = ClusterDocument::parse(support::normalize_text(support::read_file(file)));
  const std::size_t nodes = document.at("nodes").size();
  edit(process < nodes ? document["nodes"][process] : document["clients"][process - nodes]);
  const std::string text = document.dump(2) + "\n";
  static_cast<void>(tcp::parse_cluster(text, file.string()));
  replace_durably(std::filesystem::canonical(file), text);
}

}  // namespace

void replace_key(const std::filesystem::path& cluster, std::uint32_t process, const std::string& public_key) {
  if (!tcp::parse_public_key(public_key))
    throw InputError("command line", "replace-key", "expected 64 hexadecimal digits, as `parley keygen` prints them");
  edit_process(cluster, process, [&](ClusterDocument& entry) {
    const std::string old_key = entry.at("public_key");
    if (tcp::parse_public_key(old_key) == tcp::parse_public_key(public_key)) return;  // a repeated command
    entry["retired_keys"].push_back(old_key);
    entry["public_key"] = public_key;
  });
}

void revoke_keys(const std::filesystem::path& cluster, std::uint32_t process) {
  edit_process(cluster, process, [&](ClusterDocument& entry) {
    const ClusterDocument retired = entry.value("retired_keys", ClusterDocument::array());
    if (retired.empty())
      throw InputError(cluster.string(), "", "expected retired keys of process " + std::to_string(process));
    for (const ClusterDocument& key : retired) entry["revoked_keys"].push_back(key);
    entry.erase("retired_keys");
  });
}

// Without a t, each server would get the whole secret.
std::uint32_t deal_coin(const std::filesystem::path& cluster) {
  const tcp::Cluster read = tcp::read_cluster(cluster.string());
  const support::Place parameters(read.parameters, read.file, "/parameters");
  std::vector<std::uint64_t> weights;
  if (const auto stake = parameters.find("stake"))
    for (const support::Place& weight : stake->elements()) weights.push_back(weight.whole(1));
  const auto servers = static_cast<std::uint32_t>(read.node_count);
  if (check_weights(weights, servers))
    parameters.fail_at("stake", "expected a weight for each server, at most 2^60 in all");
  const CoinScheme scheme(weights, parameters.require("t").whole(0, weights.empty() ? INT32_MAX : kMaxTotalStake));
  if (scheme.threshold > scheme.first(servers))
    parameters.fail_at("t", "expected a bound that leaves a correct server");
  ClusterDocument document = ClusterDocument::parse(support::normalize_text(support::read_file(cluster)));
  document["coin"] = tcp::deal_coin(read, scheme);
  replace_durably(std::filesystem::canonical(cluster), document.dump(2) + "\n");
  return scheme.threshold;
}

}  // namespace parley::deploy
