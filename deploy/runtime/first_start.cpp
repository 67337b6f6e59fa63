#include "deploy/runtime/first_start.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <fcntl.h>
#include <format>
#include <fstream>
#include <set>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include "net/tcp/file.hpp"
#include "net/tcp/identity.hpp"
#include "net/tcp/noise_primitives.hpp"
#include "support/error.hpp"

namespace parley::deploy {
namespace {

constexpr std::string_view kUnusedMark = ".unused";
constexpr std::string_view kUsedMark = ".used";

std::filesystem::path mark_beside(const std::filesystem::path& key, std::string_view kind) {
  return key.parent_path() / std::format(".{}{}", key.filename().string(), kind);
}

std::filesystem::path usual_key(const tcp::Cluster& cluster, std::uint32_t id) {
  return std::filesystem::weakly_canonical(cluster.file).parent_path() / "keys" / std::format("{}.key", id);
}

// It names the file itself by what no copy keeps. Empty if there is no such file, or it has no time of birth.
std::string expected_mark(const std::filesystem::path& mark, const tcp::VerifyKey& key) {
  struct statx status {};
  if (::statx(AT_FDCWD, mark.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS | STATX_BTIME, &status) != 0) return {};
  if ((status.stx_mask & STATX_BTIME) == 0 || !S_ISREG(status.stx_mode) || status.stx_nlink != 1) return {};
  return std::format("parley-unused-key-1 {} {} {}.{:09}", tcp::to_text(key), status.stx_ino, status.stx_btime.tv_sec,
                     status.stx_btime.tv_nsec);
}

bool is_genuine_mark(const std::filesystem::path& mark, const tcp::VerifyKey& key) {
  std::string found;
  return std::getline(std::ifstream(mark), found) && !found.empty() && found == expected_mark(mark, key);
}

// One new key proves nothing, as it may replace one that was lost with its disk. All must have been made together.
bool was_created_in(const std::filesystem::path& keys, const tcp::Cluster& cluster) {
  for (std::uint32_t id = 0; id < cluster.node_count; ++id) {
    const std::filesystem::path key = keys / std::format("{}.key", id);
    if (!is_genuine_mark(mark_beside(key, kUnusedMark), cluster.keys[id]) &&  // first, as that server may be starting
        !is_genuine_mark(mark_beside(key, kUsedMark), cluster.keys[id]))
      return false;
  }
  return cluster.former_keys.empty();
}

// Above the folder of keys, for when that is read-only. It voids all marks in that folder.
std::filesystem::path start_note_of(const std::filesystem::path& key, const tcp::Cluster& cluster) {
  const std::string first_key = tcp::to_text(cluster.keys[0]);
  const std::string text = std::format("{}:{}", first_key.size(), first_key);
  std::array<unsigned char, 16> digest{};
  tcp::initialise_crypto();
  crypto_generichash(digest.data(), digest.size(), raw(as_bytes(text).data()), text.size(), nullptr, 0);
  std::array<char, 33> hex{};
  sodium_bin2hex(hex.data(), hex.size(), digest.data(), digest.size());
  return key.parent_path().parent_path() / std::format(".started-{:.16}", hex.data());
}

bool proves_first_start(const std::filesystem::path& key, const tcp::Cluster& cluster, std::uint32_t id) {
  std::error_code unreadable;
  return is_genuine_mark(mark_beside(key, kUnusedMark), cluster.keys[id]) &&
         was_created_in(key.parent_path(), cluster) && !exists(start_note_of(key, cluster), unreadable);
}

bool has_used_mark_beside(const std::filesystem::path& key) {
  std::error_code unreadable;
  const std::filesystem::directory_iterator files(std::filesystem::absolute(key).parent_path(), unreadable);
  return unreadable ||
         std::ranges::any_of(files, [](const auto& file) { return file.path().extension() == kUsedMark; });
}

// Evidence that cannot be deleted for good would count again.
bool use_up(const std::filesystem::path& file) {
  return ::unlink(file.c_str()) == 0 && tcp::sync_parent(file.string());
}

bool use_up_mark(const std::filesystem::path& key) {
  const std::string used = mark_beside(key, kUsedMark);
  return ::rename(mark_beside(key, kUnusedMark).c_str(), used.c_str()) == 0 && tcp::sync_parent(used);
}

bool has_log_beside(const std::filesystem::path& file) {
  std::error_code unreadable;
  return !file.empty() && std::filesystem::exists(file.parent_path() / "wal.log", unreadable);
}

// A server must not run while its mark could count later, when the folder is writable again. One that has a log has
// already done so, and is only warned.
std::string void_read_only_mark(const std::filesystem::path& key, const tcp::Cluster& cluster, bool has_log) {
  const std::string note = start_note_of(key, cluster);
  if (tcp::File(::open(note.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644)).is_open() && tcp::sync_parent(note))
    return {};
  std::string text = std::format(
      "cannot record the server's start in {0} or above it, so a new disk could found a second cluster: delete "
      "{0}/.*.unused",
      key.parent_path().string());
  if (!has_log) throw EnvironmentError(text);
  return text;
}

}  // namespace

// Without a mark the server only waits longer, so a failure is no error.
void mark_key_unused(const std::filesystem::path& key, const tcp::VerifyKey& public_key) {
  const std::filesystem::path mark = mark_beside(key, kUnusedMark);
  ::unlink(mark.c_str());
  if (has_used_mark_beside(key)) return;
  const tcp::File file(::open(mark.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  const std::string text = expected_mark(mark, public_key);
  if (text.empty() || !file.write_at(0, std::as_bytes(std::span(text)))) ::unlink(mark.c_str());
}

std::filesystem::path mark_of_use(const std::filesystem::path& key, const tcp::VerifyKey& public_key) {
  const std::filesystem::path mark = mark_beside(weakly_canonical(key), kUsedMark);
  return is_genuine_mark(mark, public_key) ? mark : std::filesystem::path();
}

std::filesystem::path confirmation_in(const std::filesystem::path& log_folder) {
  return log_folder.empty() ? log_folder : log_folder / "first-start";
}

void confirm_first_start(const std::filesystem::path& folder, std::uint32_t server) {
  const std::filesystem::path file = confirmation_in(folder / std::format("data-{}", server));
  if (!has_log_beside(file))
    throw InputError(file.parent_path().string(), "",
                     std::format("expected the log of server {}: start it first, and give its --out", server));
  if (!std::ofstream(file))
    throw EnvironmentError("cannot write " + file.string() + ": check that its folder is writable and has room");
}

FirstStart::FirstStart(const tcp::Cluster& cluster, std::uint32_t id, const std::filesystem::path& key,
                       const std::filesystem::path& log_folder)
    : usual_key_(usual_key(cluster, id)),
      own_key_(weakly_canonical(key)),
      confirmation_(confirmation_in(log_folder)),
      has_unused_key_(id < cluster.node_count && proves_first_start(usual_key_, cluster, id)) {
  if (!has_log_beside(confirmation_)) use_up(confirmation_);  // it was about a log that is lost
}

std::string FirstStart::void_read_only_marks(const tcp::Cluster& cluster, std::uint32_t id) const {
  std::string warning;
  for (const std::filesystem::path& key : std::set{usual_key_, own_key_})
    if (proves_first_start(key, cluster, id) && ::eaccess(key.parent_path().c_str(), W_OK) != 0)
      warning = void_read_only_mark(key, cluster, has_log_beside(confirmation_));
  return warning;
}

bool FirstStart::is_confirmed() {
  if (use_up_mark(usual_key_) && has_unused_key_) is_confirmed_ = true;
  use_up_mark(own_key_);  // it may lie beside another copy of the cluster file
  if (use_up(confirmation_)) is_confirmed_ = true;
  return is_confirmed_;
}

}  // namespace parley::deploy
