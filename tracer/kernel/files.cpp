#include "tracer/kernel/files.hpp"

#include <cstring>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <sys/un.h>

namespace parley::tracer {
namespace {

// A call without a position of its own may have changed any byte.
std::pair<Word, Word> written_range(const Thread& thread, int file, Word count, bool appends) {
  const long call = thread.call();
  if (call == SYS_ftruncate) return {0, 0};
  const bool has_offset = call == SYS_pwrite64 || call == SYS_pwritev || call == SYS_pwritev2;
  if (!has_offset && call != SYS_write && call != SYS_writev && call != SYS_sendfile) return {0, DiskModel::kEnd};
  if (has_offset && !appends && thread.argument(3) != ~Word{0}) return {thread.argument(3), thread.argument(3) + count};
  struct stat status {};
  fstat(file, &status);
  const auto end = static_cast<Word>(appends ? status.st_size : lseek(file, 0, SEEK_CUR));
  return {end - count, end};
}

// Making a short write in the thread's place saves the stop at its return. None if the thread must make it itself.
std::optional<long> write_for(const Thread& thread, int file) try {
  constexpr Word kMostBytes = 1 << 15;
  if ((thread.call() != SYS_write && thread.call() != SYS_pwrite64) || thread.argument(2) > kMostBytes)
    return std::nullopt;
  std::string bytes(thread.argument(2), '\0');
  thread.read(thread.argument(1), bytes.data(), bytes.size());
  const long count = syscall(thread.call(), file, bytes.data(), bytes.size(), thread.argument(3));
  return count < 0 ? std::nullopt : std::optional(count);
} catch (const BadAddress&) {
  return std::nullopt;
}

std::vector<Disk::Path> changed_names(const Thread& thread) {
  switch (thread.call()) {
    case SYS_rename:
      return {thread.path(0), thread.path(1)};
    case SYS_renameat:
    case SYS_renameat2:
      return {thread.path_at(0), thread.path_at(2)};
    case SYS_link:
    case SYS_symlink:
      return {thread.path(1)};
    case SYS_linkat:
      return {thread.path_at(2)};
    case SYS_symlinkat:
      return {thread.path_at(1)};
    case SYS_mkdirat:
    case SYS_mknodat:
    case SYS_unlinkat:
      return {thread.path_at(0)};
    default:
      return {thread.path(0)};
  }
}

void sync_maps(const Thread& thread, Disk& disk) {
  const Word first = thread.argument(0);
  const Word last = first + thread.argument(1);
  for (const Thread::SharedMap& map : thread.shared_maps())
    if (map.begin < last && first < map.end)
      disk.note_map_sync(map.path, map.inode, map.offset + std::max(first, map.begin) - map.begin,
                         map.offset + std::min(last, map.end) - map.begin);
}

Word open_flags(const Thread& thread) {
  if (thread.call() == SYS_creat) return O_CREAT | O_WRONLY | O_TRUNC;
  const Word flags = thread.argument(thread.call() == SYS_open ? 1 : 2);
  return thread.call() == SYS_openat2 ? thread.get<Word>(flags) : flags;
}

void hold_fifo_end(Thread& thread, int access) {
  const std::string path = thread.call() == SYS_open ? thread.path(0) : thread.path_at(0);
  thread.fifo_ends.emplace_back(open(path.c_str(), access | O_NONBLOCK | O_CLOEXEC));
}

// Whether the call sets the time of modification to the present.
bool touches(const Thread& thread) {
  if (thread.call() == SYS_utimes) return thread.argument(1) == 0;
  return thread.call() == SYS_utimensat &&
         (thread.argument(2) == 0 || thread.get<timespec>(thread.argument(2) + sizeof(timespec)).tv_nsec == UTIME_NOW);
}

std::array<timespec, 2> given_times(const Thread& thread) {
  const bool has_microseconds = thread.call() == SYS_utimes;
  const Word address = has_microseconds ? thread.argument(1) : thread.call() == SYS_utimensat ? thread.argument(2) : 0;
  if (address == 0) return {};
  auto times = thread.get<std::array<timespec, 2>>(address);
  for (timespec& time : times) time.tv_nsec *= has_microseconds ? 1000 : 1;
  return times;
}

void show_times(const Disk& disk, struct statx& extended) {
  struct stat status {};
  status.st_dev = makedev(extended.stx_dev_major, extended.stx_dev_minor);
  status.st_ino = extended.stx_ino;
  status.st_atim = {extended.stx_atime.tv_sec, extended.stx_atime.tv_nsec};
  status.st_mtim = {extended.stx_mtime.tv_sec, extended.stx_mtime.tv_nsec};
  status.st_ctim = {extended.stx_ctime.tv_sec, extended.stx_ctime.tv_nsec};
  const std::optional<timespec> born = disk.show_times(status);
  if (!born) return;
  const auto stamp = [](timespec time) { return statx_timestamp{time.tv_sec, static_cast<unsigned>(time.tv_nsec), 0}; };
  extended.stx_atime = stamp(status.st_atim);
  extended.stx_mtime = stamp(status.st_mtim);
  extended.stx_ctime = stamp(status.st_ctim);
  extended.stx_btime = stamp(*born);
}

}  // namespace

int Files::written_file(const Thread& thread) {
  return thread.int_argument(thread.call() == SYS_copy_file_range || thread.call() == SYS_splice ? 2 : 0);
}

// Puts what was printed, and what was written through maps, before whatever comes next.
void Files::order_effects() {
  disk_->set_date(clock_.date());
  if (host_ != nullptr) return;  // its disk is never taken back to an earlier event
  streams_.read_printed();
  disk_->scan_maps();
}

void Files::change_disk(Thread& thread, std::function<void(long)> on_success) {
  if (disk_ == nullptr) return;
  order_effects();
  thread.on_return.emplace_back([this, note = std::move(on_success)](long result) {
    if (result >= 0) note(result);
    disk_->end_event();
  });
}

// Answers a plain fallocate. A hole reads the same as reserved space, and costs no memory.
bool Files::allocates_hole(Thread& thread, int file) {
  if (thread.call() != SYS_fallocate || (thread.int_argument(1) & ~FALLOC_FL_KEEP_SIZE) != 0) return false;
  struct stat status {};
  fstat(file, &status);
  const auto end = static_cast<off_t>(thread.argument(2) + thread.argument(3));
  if (thread.int_argument(1) == 0 && end > status.st_size && ftruncate(file, end) != 0) return false;
  if (thread.int_argument(1) != 0) host_->disk_errors.note_reservation(status.st_ino, static_cast<Word>(end));
  disk_->note_write(file, 0, 0, clock_.date());
  disk_->end_event();
  thread.answer(0);
  return true;
}

// On a host a sync takes time, and covers only what was written before it began (fsync(2)).
void Files::sync(Thread& thread, const std::function<void()>& note) {
  if (host_ == nullptr) return note();
  thread.syncs = disk_->begin_syncs(note);
  thread.sync_due = clock_.now() + host_->begin_sync();
  thread.is_syncing = true;
}

// Only the thread that syncs waits, and nothing is durable before its call returns.
bool Files::awaits_disk(Thread& thread) {
  if (!thread.is_syncing) return false;
  const Nanos due = std::max(host_->disk_stalled_until, thread.sync_due);
  thread.is_syncing = due > clock_.now();
  if (thread.is_syncing) return scheduler_.block(thread, Awaited::kPreemption, due), true;
  finish_syncs(thread.syncs);
  return false;
}

// A journalling file system commits all earlier changes of names too.
void Files::finish_syncs(const std::vector<DiskModel::Sync>& syncs) {
  if (host_->has_journal) disk_->note_sync_of_names();
  disk_->finish_syncs(syncs);
}

// A fault may be waiting to strike before a send or a change to the disk. The thread then outwaits this step.
bool Files::awaits_fault(Thread& thread, CallKind kind) {
  if (host_ == nullptr || host_->writes->left == 0) return false;
  if (kind == CallKind::kWrite) {
    const Descriptor file = thread.borrow(written_file(thread));
    struct stat status {};
    if (fstat(file.get(), &status) != 0 || (!S_ISSOCK(status.st_mode) && !disk_->holds(file.get()))) return false;
  } else if (kind != CallKind::kOpen && kind != CallKind::kNames) {
    return false;
  }
  host_->writes->note();
  if (host_->writes->left == 0) scheduler_.preempt(thread, Scheduler::kLongestStep + kMillisecond);
  return host_->writes->left == 0;
}

void Files::write_file(Thread& thread, int file) {
  std::optional<long> count = write_to_full_disk(thread, file);
  if (count && *count < 0) return thread.answer(*count);
  if (host_ != nullptr && allocates_hole(thread, file)) return;
  if (!disk_->holds(file)) return disk_->has_maps() ? order_effects() : void();
  if (host_ != nullptr && !count) count = write_for(thread, file);
  if (count) {
    thread.answer(note_write(thread, file, *count));
    return disk_->end_event();
  }
  change_disk(thread, [this, &thread, number = written_file(thread)](long done) {
    if (const long result = note_write(thread, thread.borrow(number).get(), done); result < 0)
      thread.set_result(result);
  });
}

// Writes the part that fits, and returns the call's result. None if all of it fits.
std::optional<long> Files::write_to_full_disk(const Thread& thread, int file) {
  const long call = thread.call();
  if (host_ == nullptr || !host_->disk_errors.is_full() || call == SYS_ftruncate) return std::nullopt;
  const auto room = [&](Word offset, Word size) { return host_->disk_errors.room(*disk_, file, offset, size); };
  const auto all_or_none = [&](Word offset, Word size) {
    return room(offset, size) == size ? std::nullopt : std::optional<long>(-ENOSPC);
  };
  if (call == SYS_fallocate)
    return (thread.argument(1) & FALLOC_FL_PUNCH_HOLE) != 0 ? std::nullopt
                                                            : all_or_none(thread.argument(2), thread.argument(3));
  const bool is_vector = call == SYS_writev || call == SYS_pwritev || call == SYS_pwritev2;
  if (!is_vector && call != SYS_write && call != SYS_pwrite64) return all_or_none(DiskModel::kEnd, 1);  // a copy
  const int own = call == SYS_pwritev2 ? thread.int_argument(5) : 0;
  std::string bytes = thread.gather(thread.buffers(thread.argument(1), thread.argument(2), is_vector));
  const bool appends = (fcntl(file, F_GETFL) & O_APPEND) != 0 || (own & RWF_APPEND) != 0;
  const iovec part{bytes.data(), room(written_range(thread, file, 0, appends).first, bytes.size())};
  if (part.iov_len == bytes.size()) return std::nullopt;
  if (part.iov_len == 0) return -ENOSPC;
  const off_t offset = call == SYS_write || call == SYS_writev ? -1 : static_cast<off_t>(thread.argument(3));
  const long count = pwritev2(file, &part, 1, offset, own);
  return count < 0 ? -errno : count;
}

bool Files::fails_sync(int file) {
  return host_ != nullptr && host_->disk_errors.fails_sync(*disk_, file);
}

// Returns the call's result.
long Files::note_write(Thread& thread, int file, long count) {
  const int flags = fcntl(file, F_GETFL);
  const int own = thread.call() == SYS_pwritev2 ? thread.int_argument(5) : 0;
  const std::pair range =
      written_range(thread, file, static_cast<Word>(count), (flags & O_APPEND) != 0 || (own & RWF_APPEND) != 0);
  disk_->note_write(file, range.first, range.second, clock_.date());
  if (thread.call() == SYS_ftruncate) disk_->touch("/proc/self/fd/" + std::to_string(file), clock_.date());
  if ((flags & O_DSYNC) == 0 && (own & (RWF_DSYNC | RWF_SYNC)) == 0) return count;  // O_SYNC includes O_DSYNC
  disk_->end_event();  // the power can fail during the call
  if (fails_sync(file)) return -EIO;
  sync(thread, [&] { disk_->note_sync(file, range.first, range.second); });
  return count;
}

void Files::on_open(Thread& thread) {
  if (host_ == nullptr) identities_.on_path(thread);
  if (!thread.fifo_ends.empty()) {
    retry_fifo(thread);
    thread.on_return.emplace_back([](long) {});  // the stop at its return closes the ends
  }
  const Word flags = open_flags(thread);
  if ((flags & (O_CREAT | O_TRUNC)) == 0 && (flags & O_TMPFILE) != O_TMPFILE) return;
  change_disk(thread, [this, &thread, flags](long number) {
    const Disk::Path file = thread.path_of(static_cast<int>(number));
    disk_->note_names({read_symlink(file)});
    disk_->note_creation(file);
    disk_->note_write(file, 0, 0, clock_.date());
    if ((flags & O_TRUNC) != 0) disk_->touch(file, clock_.date());  // also if it was empty
  });
}

// Each end of a FIFO waits in open for the other (fifo(7)), but only one thread at a time is in the kernel. So the
// tracer stands in for a reader that waits.
void Files::await_fifo_writer(Thread& thread) {
  const bool opens = thread.call() == SYS_open || thread.call() == SYS_openat || thread.call() == SYS_openat2;
  if (!opens || !thread.fifo_ends.empty() || (open_flags(thread) & O_ACCMODE) != O_RDONLY) return;
  hold_fifo_end(thread, O_RDONLY);
  scheduler_.note_progress();
}

// A writer that has come and gone in the meantime ends the wait too.
void Files::retry_fifo(Thread& thread) {
  pollfd reader{thread.fifo_ends.front().get(), POLLIN, 0};
  if (TEMP_FAILURE_RETRY(poll(&reader, 1, 0)) > 0) hold_fifo_end(thread, O_WRONLY);
}

// The name of a Unix socket stays until it is unlinked (unix(7)).
void Files::on_bind(Thread& thread) {
  sockaddr_un address{};
  thread.read(thread.argument(1), &address, std::min<Word>(static_cast<socklen_t>(thread.argument(2)), sizeof address));
  const std::string name(address.sun_path, strnlen(address.sun_path, sizeof address.sun_path));
  if (address.sun_family != AF_UNIX || name.empty()) return;
  change_disk(thread, [this, path = thread.resolved(AT_FDCWD, name)](long) { disk_->note_names({path}); });
}

void Files::on_names(Thread& thread) {
  if (host_ != nullptr && (thread.call() == SYS_mkdir || thread.call() == SYS_mkdirat) &&
      host_->disk_errors.refuses_folder(*disk_, changed_names(thread)[0]))
    return thread.answer(-ENOSPC);
  change_disk(thread, [this, names = changed_names(thread)](long) { disk_->note_names(names); });
}

void Files::on_attributes(Thread& thread) {
  change_disk(thread, [this, &thread, call = thread.call()](long) {
    if (call == SYS_truncate) return disk_->note_write(thread.path(0), 0, 0, clock_.date());
    if (call == SYS_fchmod) return disk_->note_attributes(thread.path_of(thread.int_argument(0)));
    const Disk::Path path = call == SYS_fchmodat || call == SYS_utimensat ? thread.path_at(0) : thread.path(0);
    for (const timespec time : given_times(thread)) disk_->note_virtual_time(time);
    touches(thread) ? disk_->touch(path, clock_.date()) : disk_->note_attributes(path);
  });
}

void Files::on_extended_attributes(Thread& thread) {
  const bool has_file = thread.call() == SYS_fsetxattr || thread.call() == SYS_fremovexattr;
  change_disk(thread, [this, path = has_file ? thread.path_of(thread.int_argument(0)) : thread.path(0)](long) {
    disk_->note_extended_attributes(path);
  });
}

// No call can set a file's time of change, so the result is corrected instead.
void Files::on_status(Thread& thread) {
  const long call = thread.call();
  if (call != SYS_fstat && host_ == nullptr) identities_.on_path(thread);
  if (disk_ == nullptr) return;
  const Word address = thread.argument(call == SYS_statx ? 4 : call == SYS_newfstatat ? 2 : 1);
  thread.on_return.emplace_back([this, &thread, call, address](long result) {
    if (result != 0) return;
    if (call == SYS_statx) {
      auto extended = thread.get<struct statx>(address);
      show_times(*disk_, extended);
      thread.put(address, extended);
    } else if (auto status = thread.get<struct stat>(address); disk_->show_times(status)) {
      thread.put(address, status);
    }
  });
}

// Only shared maps are trapped. A map without any rights is about to get some.
void Files::on_map(Thread& thread) {
  if (thread.argument(2) == PROT_READ || (thread.argument(3) & MAP_ANONYMOUS) != 0) return;
  change_disk(thread, [this, &thread](long) { disk_->note_map(thread.path_of(thread.int_argument(4))); });
}

void Files::on_sync(Thread& thread) {
  const long call = thread.call();
  if (call == SYS_msync) {
    if ((thread.argument(2) & MS_SYNC) == 0) return;
    if (host_ != nullptr) disk_->scan_maps();
    return change_disk(thread, [this, &thread](long) { sync(thread, [&] { sync_maps(thread, *disk_); }); });
  }
  const Descriptor file = thread.borrow(thread.int_argument(0));
  struct stat status {};
  fstat(file.get(), &status);
  if (call != SYS_sync && !S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) return;  // the kernel refuses
  if (call != SYS_sync && (fcntl(file.get(), F_GETFL) & O_PATH) != 0) return;
  thread.answer(0);
  if (disk_ == nullptr) return;
  order_effects();
  if (host_ != nullptr) disk_->scan_maps();
  if ((call == SYS_fsync || call == SYS_fdatasync) && fails_sync(file.get())) return thread.answer(-EIO);
  sync(thread,
       [&] { call == SYS_sync || call == SYS_syncfs ? disk_->note_sync_of_all() : disk_->note_sync(file.get()); });
  disk_->end_event();
}

}  // namespace parley::tracer
