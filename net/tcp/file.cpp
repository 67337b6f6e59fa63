#include "net/tcp/file.hpp"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace parley::tcp {

File::~File() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::optional<std::uint64_t> File::size() const {
  struct stat info {};
  if (::fstat(descriptor_, &info) != 0) return std::nullopt;
  return static_cast<std::uint64_t>(info.st_size);
}

FileOrigin File::origin() const {
  constexpr std::uint64_t kNanoseconds = 1'000'000'000;
  struct statx status {};
  if (!is_open() || ::statx(descriptor_, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &status) != 0) return {};
  const std::uint64_t seconds = static_cast<std::uint64_t>(status.stx_btime.tv_sec);
  return {status.stx_ino, (status.stx_mask & STATX_BTIME) == 0 ? 0 : seconds * kNanoseconds + status.stx_btime.tv_nsec};
}

std::optional<std::size_t> File::read_at(std::uint64_t offset, MutableByteView into) const {
  std::size_t done = 0;
  while (done < into.size()) {
    const ssize_t count =
        ::pread(descriptor_, into.data() + done, into.size() - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return std::nullopt;
    if (count == 0) break;
    done += static_cast<std::size_t>(count);
  }
  return done;
}

bool File::write_at(std::uint64_t offset, ByteView bytes) const {
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t count =
        ::pwrite(descriptor_, bytes.data() + done, bytes.size() - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    done += static_cast<std::size_t>(count);
  }
  return true;
}

bool File::truncate(std::uint64_t size) const {
  return ::ftruncate(descriptor_, static_cast<off_t>(size)) == 0;
}

bool File::sync() const {
  return ::fdatasync(descriptor_) == 0;
}

bool sync_folder(const std::string& folder) {
  const File handle(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return handle.is_open() && ::fsync(handle.descriptor()) == 0;
}

bool sync_parent(const std::string& path) {
  const std::filesystem::path parent = std::filesystem::path(path).parent_path();
  return sync_folder(parent.empty() ? "." : parent.string());
}

bool sync_ancestors(const std::string& folder, const std::function<bool(const std::string&)>& sync) {
  std::error_code error;
  std::filesystem::path path = std::filesystem::canonical(folder, error);
  struct stat own {};
  if (error || ::stat(path.c_str(), &own) != 0) return false;
  while (path.has_relative_path()) {
    path = path.parent_path();
    struct stat above {};
    if (::stat(path.c_str(), &above) != 0 || above.st_dev != own.st_dev) break;
    // A folder that this process may not read or write is not one that it has changed.
    if (!sync(path.string()) && errno != EACCES && errno != EROFS) return false;
  }
  return true;
}

}  // namespace parley::tcp
