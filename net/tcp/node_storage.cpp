// The members of NodeCore that recover from its log and write to it.
#include <algorithm>

#include "net/tcp/group_commit.hpp"
#include "net/tcp/node_core.hpp"
#include "net/tcp/stored_types.hpp"
#include "support/error.hpp"

namespace parley::tcp {
namespace {

// With other servers or weights, a quorum can miss all that hold a decision. Certified digests depend on
// checkpoint_bytes. A protocol that guards its folders keeps track of its servers itself.
StoredTypes::Settings lasting_settings(const Cluster& cluster, const nlohmann::json& experiment) {
  StoredTypes::Settings settings;
  if (!experiment.contains("/parameters/guard_folders"_json_pointer))
    settings["n"] = std::to_string(cluster.node_count);
  for (const char* name : {"stake", "checkpoint_bytes"})
    settings[name] = cluster.parameters.contains(name) ? cluster.parameters.at(name).dump() : "unset";
  return settings;
}

}  // namespace

void NodeCore::open_log(const Cluster& cluster, std::string_view protocol, const reflect::Type& snapshot,
                        const reflect::Type& entry, const reflect::ValueOps* erased) {
  const std::string name(protocol);
  const WalIdentity identity{cluster.id + " (" + name + ")", self_.value};
  types_ = std::make_unique<StoredTypes>(
      snapshot, entry, erased,
      self_.value < servers_ ? lasting_settings(cluster, options_.experiment) : StoredTypes::Settings());
  if (options_.storage) return open_storage({identity.cluster_id, self_});
  const std::string& folder = options_.data_folder;
  if (folder.empty()) throw InputError(cluster.file, "/protocol", name + " persists state; expected a data folder");
  WalRecovery recovery;
  WalFile file(folder, identity, recovery);
  recover(recovery.snapshot, recovery.entries, &file.pages());
  if (!types_->changed_setting().empty() && !recovery.has_consent)
    throw InputError(folder, "wal.log",
                     "it was written with " + types_->changed_setting() + ", and a change can undo what was decided; " +
                         "put that back in " + cluster.file + ", or take the risk and create the file " + folder + "/" +
                         std::string(kAcceptLossFile));
  metrics_.opening.is_copy = recovery.is_copy;
  metrics_.opening.cut_bytes = recovery.cut_bytes;
  file.pages().end_recovery();
  durable_sequence_ = recovery.next_sequence - 1;
  recovery.entries.clear();
  auto disk =
      std::make_unique<GroupCommit>(io_, std::move(file), identity, recovery,
                                    [this](WalStatus status, std::uint64_t sequence) { on_durable(status, sequence); });
  disk_ = disk.get();
  log_ = std::move(disk);
}

// Only a log in a folder has `pages`.
void NodeCore::recover(const std::optional<Bytes>& snapshot, const std::vector<Bytes>& entries, PageFiles* pages) {
  const auto accepted = [&](const std::expected<ByteView, std::string>& read) {
    if (read) return *read;
    throw InputError(options_.data_folder, "wal.log",
                     "expected types that fit the stored ones, found " + read.error() +
                         "; start the program that wrote them, and see docs/stored-types.md");
  };
  bool is_first = true;
  const auto value_of = [&](StoredTypes::Root root, ByteView record) {
    if (std::exchange(is_first, false)) record = accepted(types_->read_layout(record));
    if (pages != nullptr) record = load_maps(*pages, record);
    return accepted(types_->read_value(root, record, !incoming_maps_.empty()));
  };
  if (snapshot) handler_.recover_state(value_of(StoredTypes::Root::kSnapshot, *snapshot));
  for (const Bytes& entry : entries) handler_.recover_step(value_of(StoredTypes::Root::kEntry, entry));
  snapshot_size_ = snapshot ? snapshot->size() : 0;
  metrics_.opening.is_empty = is_first;
}

bool NodeCore::has_outdated_log() const {
  return types_->is_outdated();
}

void NodeCore::open_storage(const runtime::Storage::Owner& owner) {
  const runtime::Storage::Records kept = options_.storage->load(owner);
  try {
    recover(kept.snapshot, kept.entries, nullptr);
  } catch (const InputError& error) {
    throw InputError("the storage", "", error.expectation());
  }
  if (!types_->changed_setting().empty())
    throw InputError("the storage", "",
                     "it was written with " + types_->changed_setting() + ", and a change can undo what was decided");
  // It has no file whose absence would tell. One in memory is meant to begin anew with its program.
  if (metrics_.opening.is_empty && dynamic_cast<runtime::MemoryStorage*>(options_.storage.get()) == nullptr &&
      shows_durable_step(options_.trace_file))
    throw lost_log("the storage", options_.trace_file);
  metrics_.opening.is_copy = kept.is_copy;
  log_ = log_in_storage(io_, options_.storage, kept,
                        [this](WalStatus status, std::uint64_t sequence) { on_durable(status, sequence); });
}

// What a client notes when it is answered is needed by its next request alone; keep() sees to what is waited for.
std::uint64_t NodeCore::log(ByteView entry, const LargeMaps& maps) {
  Bytes buffer;
  if (!maps.empty()) {
    const std::uint64_t sequence =
        log_->append(types_->for_writing(StoredTypes::Root::kEntry, encode_reference(maps, entry), buffer));
    refer_to(maps);
    return sequence;
  }
  entry = types_->for_writing(StoredTypes::Root::kEntry, entry, buffer);
  return self_.value >= servers_ ? log_->append_idly(entry) : log_->append(entry);
}

bool NodeCore::wants_snapshot() const {
  return (disk_ != nullptr && disk_->take_snapshot_request()) ||
         log_->bytes_since_snapshot() > std::max(options_.snapshot_bytes, snapshot_size_);
}

std::uint64_t NodeCore::log_snapshot(ByteView state, const LargeMaps& maps) {
  snapshot_size_ = state.size();
  Bytes buffer;
  const std::uint64_t sequence = log_->snapshot(
      types_->for_writing(StoredTypes::Root::kSnapshot, maps.empty() ? state : encode_reference(maps, state), buffer));
  refer_to(maps);
  return sequence;
}

}  // namespace parley::tcp
