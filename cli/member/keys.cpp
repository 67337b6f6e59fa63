// Key replacement as edits of a cluster file, which keep the order of its members.
#include <nlohmann/json.hpp>

#include "cli/member/member.hpp"
#include "experiment/result.hpp"
#include "net/tcp/cluster.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

using ClusterDocument = nlohmann::ordered_json;

void edit_process(const std::filesystem::path& file, std::uint32_t process,
                  const std::function<void(ClusterDocument&)>& edit) {
  ClusterDocument document = ClusterDocument::parse(faults::read_file(file));
  const std::size_t nodes = document.at("nodes").size();
  edit(process < nodes ? document["nodes"][process] : document["clients"][process - nodes]);
  const std::string text = document.dump(2) + "\n";
  static_cast<void>(tcp::parse_cluster(text, file.string()));
  // A failed write must leave the old file.
  const std::filesystem::path target = std::filesystem::canonical(file);
  const std::filesystem::path fresh = target.string() + ".new";
  write_text(fresh, text);
  std::filesystem::permissions(fresh, std::filesystem::status(target).permissions());
  std::filesystem::rename(fresh, target);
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

}  // namespace parley::cli
