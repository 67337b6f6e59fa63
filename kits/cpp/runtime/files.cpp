// Answers a node's system calls on paths from its own disk. It can also read the files of the machine, but not change
// them. The filter of sandbox.cpp brings the calls here, so those within the C library arrive too.
#include "files.hpp"

#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/syscall.h>
#include <unistd.h>

#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

// What a path leads to.
struct Target {
  FolderEntry entry = {};  // its folder is 0 for one of the machine in which the node has made nothing
  std::string path = {};
  std::uint64_t file = 0;  // 0 unless the node has made it
  mode_t real_kind = 0;    // 0 unless it is the machine's
  int error = 0;

  bool exists() const { return file != 0 || real_kind != 0; }
};

const char* text_at(const SystemCall& call, std::size_t at) {
  return pointer_at<const char>(call, at);
}

std::string folder_above(const std::string& path) {
  const std::string above = std::filesystem::path(path).parent_path();
  return above.empty() ? "." : above;
}

// A path within the working folder is relative, so that a journal means the same in any other.
std::string plain_path(const std::filesystem::path& given) {
  static const std::string working = std::filesystem::current_path() / "";
  std::string path = (given / "").lexically_normal();
  if (working != "/" && path.starts_with(working) && !path.starts_with(std::string(kOwnTempFolder) + '/'))
    path.erase(0, working.size());
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path.empty() ? "." : path;
}

Target find_path(const std::string& path) {
  Disk& disk = own_disk();
  Target found{{0, std::filesystem::path(path).filename()}, path};
  const std::string above = folder_above(path);
  if (above != path && found.entry.name != "..") {
    const Target parent = find_path(above);
    if (!parent.exists()) return {.error = parent.error != 0 ? parent.error : ENOENT};
    if (parent.real_kind != S_IFDIR && !disk.is_folder(parent.file)) return {.error = ENOTDIR};
    found.entry.folder = parent.file != 0 ? parent.file : disk.root_of(above);
    if (found.entry.folder != 0 && disk.inode(found.entry.folder).names.contains(found.entry.name))
      found.file = disk.inode(found.entry.folder).names[found.entry.name];
    if (found.file != 0 || parent.file != 0) return found;
  }
  struct stat status {};
  if (path == kOwnTempFolder)
    found.real_kind = S_IFDIR;
  else if (above != kOwnTempFolder &&
           on_machine({SYS_newfstatat, {AT_FDCWD, word_of(path.c_str()), word_of(&status)}}) == 0)
    found.real_kind = status.st_mode & S_IFMT;
  return found;
}

// Of the arguments from `at` on: a folder's descriptor and a path.
Target target_at(const SystemCall& call, std::size_t at) {
  const int base = static_cast<int>(call.words[at]);
  const std::string name = text_at(call, at + 1) != nullptr ? text_at(call, at + 1) : "";
  if (name.empty()) return {.error = ENOENT};
  if (name[0] == '/' || base == AT_FDCWD) return find_path(plain_path(name));
  const auto folder = own_disk().open_files.find(base);
  if (folder == own_disk().open_files.end())
    refuse("a node uses " + name + " within a folder that it has not opened, at " + places_in(stack_here()));
  return find_path(plain_path(std::filesystem::path(folder->second->path) / name));
}

FolderEntry entry_for(Target target) {
  if (target.real_kind != 0)
    refuse("a node would change " + target.path + ", which belongs to the machine, at " + places_in(stack_here()) +
           "; give it a path within " + std::string(kOwnTempFolder));
  if (target.entry.folder == 0) target.entry.folder = own_disk().root_of(folder_above(target.path));
  if (target.entry.folder == 0) target.entry.folder = own_disk().change({.to = {0, folder_above(target.path)}});
  return target.entry;
}

long open_path(Target target, int flags) {
  constexpr int kExclusive = O_CREAT | O_EXCL;
  const bool writes = (flags & (O_ACCMODE | O_TRUNC)) != O_RDONLY;
  const bool is_folder = target.real_kind == S_IFDIR || own_disk().is_folder(target.file);
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;
  if (target.exists() && (flags & kExclusive) == kExclusive) return -EEXIST;
  if (!target.exists() && (flags & O_CREAT) == 0) return -ENOENT;
  if (is_folder && (writes || (flags & O_CREAT) != 0)) return -EISDIR;
  if (!is_folder && (flags & O_DIRECTORY) != 0) return -ENOTDIR;
  if (!is_folder && target.real_kind != 0 &&
      (!writes || target.real_kind == S_IFCHR || target.path.starts_with("/dev/std")))
    return on_machine({SYS_openat, {AT_FDCWD, word_of(target.path.c_str()), flags & ~(O_CREAT | O_TRUNC)}});
  if (!is_folder && target.file == 0)
    target.file = own_disk().change({.action = DiskAction::kCreate, .to = entry_for(target)});
  if (!is_folder && (flags & O_TRUNC) != 0) resize_file(target.file, 0);
  return add_descriptor(std::make_shared<OpenFile>(OpenFile{target.file, target.path, flags}));
}

int why_irremovable(std::uint64_t file, bool as_folder) {
  if (as_folder != own_disk().is_folder(file)) return as_folder ? ENOTDIR : EISDIR;
  return own_disk().inode(file).names.empty() ? 0 : ENOTEMPTY;
}

long remove_name(const Target& target, bool as_folder) {
  if (target.real_kind == S_IFDIR) return as_folder ? -EBUSY : -EISDIR;
  const FolderEntry entry = entry_for(target);
  if (const int error = why_irremovable(target.file, as_folder); error != 0) return -error;
  own_disk().change({DiskAction::kRemove, target.file, entry});
  return 0;
}

long give_name(const Target& from, const Target& to, bool keeps_old) {
  Disk& disk = own_disk();
  const FolderEntry old = entry_for(from);
  if (to.error != 0) return -to.error;
  if (keeps_old && to.exists()) return -EEXIST;
  if (keeps_old && disk.is_folder(from.file)) return -EPERM;
  if (from.file == to.file) return 0;
  if (to.path.starts_with(from.path + '/')) return -EINVAL;
  if (const int error = to.file != 0 ? why_irremovable(to.file, disk.is_folder(from.file)) : 0; error != 0)
    return -error;
  disk.change(
      {keeps_old ? DiskAction::kLink : DiskAction::kRename, from.file, keeps_old ? FolderEntry{} : old, entry_for(to)});
  return 0;
}

long use_target(const SystemCall& call, const Target& target) {
  if (target.error != 0) return -target.error;
  if (call.number == SYS_openat) return open_path(target, static_cast<int>(call.words[2]));
  if (call.number == SYS_mkdirat) {
    if (target.exists()) return -EEXIST;
    own_disk().change({.action = DiskAction::kMkdir, .to = entry_for(target)});
    return 0;
  }
  if (!target.exists()) return -ENOENT;
  const bool is_own = target.file != 0 || target.path == kOwnTempFolder;
  switch (call.number) {
    case SYS_newfstatat:
      if (!is_own && target.real_kind != S_IFDIR) break;
      *pointer_at<struct stat>(call, 2) = status_of(target.file);
      return 0;
    case SYS_readlinkat:
      if (is_own) return -EINVAL;
      break;
    case SYS_truncate:
      if (target.real_kind != S_IFDIR) entry_for(target);
      return resize_file(target.file, call.words[2]);
    case SYS_unlinkat:
      return remove_name(target, (call.words[2] & AT_REMOVEDIR) != 0);
    case SYS_renameat2:
      return static_cast<int>(call.words[4]) != 0 ? -EINVAL : give_name(target, target_at(call, 2), false);
    case SYS_linkat:
      return give_name(target, target_at(call, 2), true);
    default:  // permissions and times, which the disk does not have
      return 0;
  }
  return on_machine({call.number, {AT_FDCWD, word_of(target.path.c_str()), call.words[2], call.words[3]}});
}

// As a call that takes a folder's descriptor before each path. None if it takes no path.
std::optional<SystemCall> with_folders(const SystemCall& call) {
  const auto [first, second, third, fourth, fifth, sixth] = call.words;
  switch (call.number) {
    // clang-format off
    case SYS_openat: case SYS_mkdirat: case SYS_unlinkat: case SYS_renameat2: case SYS_linkat: case SYS_newfstatat:
    case SYS_readlinkat: case SYS_faccessat: case SYS_faccessat2: case SYS_fchmodat: case SYS_fchownat:
    case SYS_utimensat: case SYS_statx: return call;
    case SYS_renameat: return {{SYS_renameat2, {first, second, third, fourth}}};
    case SYS_truncate: return {{SYS_truncate, {AT_FDCWD, first, second}}};
#ifdef SYS_open
    case SYS_open: return {{SYS_openat, {AT_FDCWD, first, second}}};
    case SYS_creat: return {{SYS_openat, {AT_FDCWD, first, O_WRONLY | O_CREAT | O_TRUNC}}};
    case SYS_mkdir: return {{SYS_mkdirat, {AT_FDCWD, first}}};
    case SYS_unlink: return {{SYS_unlinkat, {AT_FDCWD, first}}};
    case SYS_rmdir: return {{SYS_unlinkat, {AT_FDCWD, first, AT_REMOVEDIR}}};
    case SYS_rename: return {{SYS_renameat2, {AT_FDCWD, first, AT_FDCWD, second}}};
    case SYS_link: return {{SYS_linkat, {AT_FDCWD, first, AT_FDCWD, second}}};
    case SYS_stat: return {{SYS_newfstatat, {AT_FDCWD, first, second}}};
    case SYS_lstat: return {{SYS_newfstatat, {AT_FDCWD, first, second, AT_SYMLINK_NOFOLLOW}}};
    case SYS_readlink: return {{SYS_readlinkat, {AT_FDCWD, first, second, third}}};
    case SYS_access: return {{SYS_faccessat, {AT_FDCWD, first, second}}};
    case SYS_chmod: return {{SYS_fchmodat, {AT_FDCWD, first}}};
    case SYS_chown: return {{SYS_fchownat, {AT_FDCWD, first}}};
#endif
    default: return std::nullopt;
      // clang-format on
  }
}

bool only_reads(const SystemCall& call) {
  if (call.number == SYS_openat) return (call.words[2] & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY;
  return call.number == SYS_newfstatat || call.number == SYS_statx || call.number == SYS_readlinkat ||
         call.number == SYS_faccessat || call.number == SYS_faccessat2;
}

}  // namespace

Disk& own_disk() {
  return *step.node->disk;
}

long on_machine(const SystemCall& call) {
  static const auto real = replaced<long(long, ...)>("syscall");
  const auto& words = call.words;
  const long result = real(call.number, words[0], words[1], words[2], words[3], words[4], long{kOnTheMachine});
  return result < 0 ? -errno : result;
}

std::optional<long> answer_file_call(const SystemCall& call) {
  const bool has_disk = step.thread != nullptr && step.node->disk != nullptr && fatal_signal == 0;
  if (const std::optional<long> result = answer_device_call(call)) return result;
  const std::optional<SystemCall> on_path = with_folders(call);
  if (!on_path) return has_disk ? answer_descriptor_call(call) : std::nullopt;
  const char* path = text_at(*on_path, 1);
  if (const std::optional<long> device = on_path->number == SYS_openat ? open_device(path) : std::nullopt)
    return device;
  const int base = static_cast<int>(on_path->words[0]);
  const bool is_of_descriptor = base != AT_FDCWD && (path == nullptr || *path == '\0');
  // A sanitizer's report reads these, and must not allocate. What a global's initialisation does belongs to no node.
  const bool is_outside =
      !has_disk || (is_of_descriptor ? base < kFirstDescriptor
                                     : quiet_depth > 0 || (path != nullptr &&
                                                           std::strncmp(path, "/proc/", std::strlen("/proc/")) == 0));
  if (is_outside) return only_reads(*on_path) ? std::optional(on_machine(*on_path)) : std::nullopt;
  if (call.number == SYS_statx) return -ENOSYS;  // callers then use fstatat
  if (!is_of_descriptor) return use_target(*on_path, target_at(*on_path, 0));
  return answer_descriptor_call({call.number == SYS_newfstatat ? SYS_fstat : SYS_fchmod, {base, call.words[2]}});
}

namespace {

// The C library would take a name from the real clock and from addresses.
bool fill_template(char* pattern) {
  constexpr std::string_view kBlank = "XXXXXX";
  constexpr std::uint64_t kNames = 1'000'000;
  if (!std::string_view(pattern).ends_with(kBlank)) {
    errno = EINVAL;
    return false;
  }
  do {
    const std::string digits = std::to_string(kNames + ++own_disk().temporary_names % kNames);
    std::copy(digits.begin() + 1, digits.end(), pattern + std::strlen(pattern) - kBlank.size());
  } while (access(pattern, F_OK) == 0);
  return true;
}

bool is_in_node_with_disk() {
  return step.thread != nullptr && step.node->disk != nullptr;
}

}  // namespace

// These labels keep the definitions apart from the C library's declarations, whose names depend on macros.
int make_temporary_file(char* pattern, int flags) asm("mkostemp");
int make_temporary_file64(char* pattern, int flags) asm("mkostemp64");
int make_plain_temporary_file(char* pattern) asm("mkstemp");
int make_plain_temporary_file64(char* pattern) asm("mkstemp64");
char* make_temporary_folder(char* pattern) asm("mkdtemp");
int flush_stream(std::FILE* stream) asm("fflush");

int make_temporary_file(char* pattern, int flags) {
  if (!is_in_node_with_disk()) return replaced<int(char*, int)>("mkostemp")(pattern, flags);
  return fill_template(pattern) ? open(pattern, flags | O_RDWR | O_CREAT | O_EXCL, S_IRUSR | S_IWUSR) : -1;
}

int make_temporary_file64(char* pattern, int flags) {
  return make_temporary_file(pattern, flags);
}

int make_plain_temporary_file(char* pattern) {
  return make_temporary_file(pattern, 0);
}

int make_plain_temporary_file64(char* pattern) {
  return make_temporary_file(pattern, 0);
}

char* make_temporary_folder(char* pattern) {
  if (!is_in_node_with_disk()) return replaced<char*(char*)>("mkdtemp")(pattern);
  return fill_template(pattern) && mkdir(pattern, S_IRWXU) == 0 ? pattern : nullptr;
}

// The streams of all nodes are in one list, so this node's disk would get what the others have buffered.
int flush_stream(std::FILE* stream) {
  static const auto real = replaced<int(std::FILE*)>("fflush");
  if (stream == nullptr && is_in_node_with_disk() && !own_disk().open_files.empty()) refuse_call("fflush(NULL)");
  return real(stream == nullptr && is_in_node_with_disk() ? stdout : stream);
}

}  // namespace parley::kit::detail
