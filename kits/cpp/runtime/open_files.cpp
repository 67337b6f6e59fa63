// Answers a node's system calls on the files that it has opened.
#include <algorithm>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <span>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "files.hpp"
#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

constexpr int kFirstFileDescriptor = 1 << 16;  // above those of events.cpp

void require_small_file(std::int64_t size) {
  if (size > kMostFileBytes)
    refuse("a node's file would have " + std::to_string(size) + " bytes at " + places_in(stack_here()) +
           ", and the limit is " + std::to_string(kMostFileBytes) + "; configure smaller ones");
}

bool is_plain_file(const OpenFile& open) {
  return open.file != 0 && !own_disk().is_folder(open.file);
}

// At the file's own offset if none is given.
long transfer(OpenFile& open, std::span<const iovec> parts, std::optional<std::int64_t> given, bool reads) {
  if ((open.flags & O_ACCMODE) == (reads ? O_WRONLY : O_RDONLY)) return -EBADF;
  if (!is_plain_file(open)) return -EISDIR;
  const Bytes& data = own_disk().inode(open.file).data;
  std::int64_t begin = given.value_or(open.offset);
  if (begin < 0) return -EINVAL;
  if (!reads && (open.flags & O_APPEND) != 0) begin = std::ssize(data);
  std::int64_t end = begin;
  Bytes written;
  for (const iovec& part : parts) {
    auto* const bytes = static_cast<std::uint8_t*>(part.iov_base);
    const auto wanted = static_cast<std::int64_t>(part.iov_len);
    const std::int64_t count = reads ? std::clamp<std::int64_t>(std::ssize(data) - end, 0, wanted) : wanted;
    if (reads && count > 0) std::copy_n(data.begin() + end, count, bytes);
    end += count;
    if (reads) continue;
    require_small_file(end);
    written.insert(written.end(), bytes, bytes + count);
  }
  if (!written.empty())
    own_disk().change({DiskAction::kWrite, open.file, {}, {}, begin, std::move(written), (open.flags & O_DSYNC) != 0});
  if (!given && end > begin) open.offset = end;
  return end - begin;
}

long seek(OpenFile& open, std::int64_t offset, int whence) {
  if (whence < SEEK_SET || whence > SEEK_END) return -EINVAL;
  offset += whence == SEEK_SET ? 0 : whence == SEEK_CUR ? open.offset : status_of(open.file).st_size;
  return offset < 0 ? -EINVAL : open.offset = offset;
}

std::uint64_t inode_of(const OpenFile& open) {
  return open.file != 0 ? open.file : own_disk().root_of(open.path);
}

std::vector<std::string> names_in(const OpenFile& open) {
  std::set<std::string> names{".", ".."};
  if (open.file == 0 && open.path != kOwnTempFolder)
    if (const long real = on_machine({SYS_openat, {AT_FDCWD, word_of(open.path.c_str()), O_DIRECTORY}}); real >= 0) {
      DIR* folder = fdopendir(static_cast<int>(real));
      // NOLINTNEXTLINE(concurrency-mt-unsafe): the stream is this call's own
      while (const dirent* entry = readdir(folder)) names.insert(entry->d_name);
      closedir(folder);
    }
  if (const std::uint64_t folder = inode_of(open); folder != 0)
    for (const auto& [name, file] : own_disk().inode(folder).names) names.insert(name);
  return {names.begin(), names.end()};
}

long list_folder(OpenFile& open, std::span<char> out) {
  if (is_plain_file(open)) return -ENOTDIR;
  if (open.offset == 0) open.listed = names_in(open);
  std::size_t size = 0;
  for (; open.offset < std::ssize(open.listed); ++open.offset) {
    const std::string& name = open.listed[static_cast<std::size_t>(open.offset)];
    const std::size_t length =
        (offsetof(dirent64, d_name) + name.size() + alignof(dirent64)) / alignof(dirent64) * alignof(dirent64);
    if (length > std::min(out.size() - size, sizeof(dirent64))) return size > 0 ? static_cast<long>(size) : -EINVAL;
    dirent64 entry{1, open.offset + 1, static_cast<std::uint16_t>(length), DT_UNKNOWN, {}};
    if (const std::uint64_t folder = inode_of(open); folder != 0 && own_disk().inode(folder).names.contains(name)) {
      entry.d_ino = own_disk().inode(folder).names[name];
      entry.d_type = own_disk().is_folder(entry.d_ino) ? DT_DIR : DT_REG;
    }
    name.copy(entry.d_name, name.size());
    std::memcpy(&out[size], &entry, length);
    size += length;
  }
  return static_cast<long>(size);
}

// A second mapping of the file's mirror, so it shows each write, and munmap needs no help.
long map_file(const OpenFile& open, const SystemCall& call) {
  if (!is_plain_file(open)) return -ENODEV;
  if ((call.words[2] & PROT_WRITE) != 0 || (call.words[3] & MAP_FIXED) != 0 || call.words[5] >= kMostFileBytes)
    refuse("a node's disk cannot see writes to a mapping of " + open.path + ", or place one, at " +
           places_in(stack_here()) + "; map it for reading only");
  if (call.words[1] == 0 || call.words[5] % getpagesize() != 0) return -EINVAL;
  Inode& file = own_disk().inode(open.file);
  if (file.mirror == nullptr) {
    void* shared =
        mmap(nullptr, kMostFileBytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (shared == MAP_FAILED) refuse("there is no room to map " + open.path);
    file.mirror = {static_cast<std::uint8_t*>(shared), [](void* mirror) { munmap(mirror, kMostFileBytes); }};
    std::ranges::copy(file.data, file.mirror.get());
  }
  const auto size = static_cast<std::size_t>(call.words[1]);
  void* mapped = mremap(file.mirror.get() + call.words[5], 0, size, MREMAP_MAYMOVE);
  if (mapped == MAP_FAILED || mprotect(mapped, size, PROT_READ) != 0) refuse("there is no room to map " + open.path);
  return word_of(mapped);
}

// No other process has this disk, so every lock is granted.
long control_file(const std::shared_ptr<OpenFile>& open, const SystemCall& call) {
  const int command = static_cast<int>(call.words[1]);
  if (command == F_DUPFD || command == F_DUPFD_CLOEXEC) return add_descriptor(open);
  if (command == F_GETFL) return open->flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC);
  if (command == F_SETFL) open->flags = (open->flags & ~O_APPEND) | static_cast<int>(call.words[2] & O_APPEND);
  if (command == F_GETLK || command == F_OFD_GETLK) pointer_at<struct flock>(call, 2)->l_type = F_UNLCK;
  return 0;
}

long sync_file(std::uint64_t file) {
  own_disk().change({DiskAction::kSync, file});
  point_after_effect();
  return 0;
}

long allocate_file(const OpenFile& open, const SystemCall& call) {
  const int mode = static_cast<int>(call.words[1]);
  if (mode != 0) return mode == FALLOC_FL_KEEP_SIZE ? 0 : -EOPNOTSUPP;
  return resize_file(open.file, std::max<std::int64_t>(call.words[2] + call.words[3], status_of(open.file).st_size));
}

std::optional<long> use_open_file(const std::shared_ptr<OpenFile>& shared, const SystemCall& call) {
  OpenFile& open = *shared;
  const iovec one{pointer_at<void>(call, 1), static_cast<std::size_t>(call.words[2])};
  const auto several = [&] {
    return std::span(pointer_at<const iovec>(call, 1), static_cast<unsigned>(call.words[2]));
  };
  switch (call.number) {
    // clang-format off
    case SYS_read: case SYS_write: return transfer(open, {&one, 1}, {}, call.number == SYS_read);
    case SYS_pread64: case SYS_pwrite64: return transfer(open, {&one, 1}, call.words[3], call.number == SYS_pread64);
    case SYS_readv: case SYS_writev: return transfer(open, several(), {}, call.number == SYS_readv);
    case SYS_preadv: case SYS_pwritev: return transfer(open, several(), call.words[3], call.number == SYS_preadv);
    case SYS_lseek: return seek(open, call.words[1], static_cast<int>(call.words[2]));
    case SYS_getdents64: return list_folder(open, {pointer_at<char>(call, 1), one.iov_len});
    case SYS_mmap: return map_file(open, call);
    case SYS_ftruncate: return (open.flags & O_ACCMODE) == O_RDONLY ? -EINVAL : resize_file(open.file, call.words[1]);
    case SYS_fallocate: return allocate_file(open, call);
    case SYS_fsync: case SYS_fdatasync: return inode_of(open) != 0 ? sync_file(inode_of(open)) : 0;
    case SYS_syncfs: return sync_file(0);
    case SYS_fcntl: return control_file(shared, call);
    case SYS_dup: return add_descriptor(shared);
    case SYS_flock: case SYS_fchmod: case SYS_fchown: case SYS_fadvise64: case SYS_sync_file_range: return 0;
      // clang-format on
    case SYS_fstat:
      *pointer_at<struct stat>(call, 1) = status_of(open.file);
      return 0;
    case SYS_ioctl:
      if (call.words[1] != FIONREAD) return -ENOTTY;
      *pointer_at<int>(call, 2) = static_cast<int>(status_of(open.file).st_size - open.offset);
      return 0;
    default:
      return std::nullopt;
  }
}

}  // namespace

struct stat status_of(std::uint64_t file) {
  constexpr blksize_t kBlockBytes = 4096;
  const bool is_folder = file == 0 || own_disk().is_folder(file);
  struct stat status {};
  status.st_ino = file;
  status.st_nlink = 1;
  status.st_uid = geteuid();
  status.st_mode = is_folder ? S_IFDIR | S_IRWXU : S_IFREG | S_IRUSR | S_IWUSR;
  status.st_blksize = kBlockBytes;
  status.st_size = is_folder ? 0 : std::ssize(own_disk().inode(file).data);
  return status;
}

long resize_file(std::uint64_t file, std::int64_t size) {
  if (file == 0 || own_disk().is_folder(file)) return -EISDIR;
  if (size < 0) return -EINVAL;
  require_small_file(size);
  if (size != status_of(file).st_size)
    own_disk().change({.action = DiskAction::kTruncate, .file = file, .offset = size});
  return 0;
}

long add_descriptor(std::shared_ptr<OpenFile> file) {
  int number = kFirstFileDescriptor;
  while (own_disk().open_files.contains(number)) ++number;
  own_disk().open_files[number] = std::move(file);
  return number;
}

std::optional<long> answer_descriptor_call(const SystemCall& call) {
  if (call.number == SYS_sync) return sync_file(0);
  if (call.number == SYS_sendfile || call.number == SYS_copy_file_range) return -ENOSYS;  // callers then read and write
  const int number = static_cast<int>(call.words[call.number == SYS_mmap ? 4 : 0]);
  const auto found = own_disk().open_files.find(number);
  if (found == own_disk().open_files.end()) {
    // What a file that is closed, or whose opening has failed, gets. Other calls may take no descriptor at all.
    constexpr std::array kCommon{SYS_read,  SYS_write, SYS_pread64,   SYS_pwrite64,  SYS_lseek, SYS_fstat,
                                 SYS_close, SYS_fsync, SYS_fdatasync, SYS_ftruncate, SYS_fcntl};
    const bool is_bad = (number < 0 || number >= kFirstFileDescriptor) && std::ranges::count(kCommon, call.number) > 0;
    return is_bad ? std::optional<long>(-EBADF) : std::nullopt;
  }
  if (call.number != SYS_close) return use_open_file(std::shared_ptr(found->second), call);
  own_disk().open_files.erase(found);
  return 0;
}

}  // namespace parley::kit::detail
