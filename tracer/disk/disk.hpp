// A real folder whose changes a DiskModel follows. The kernel carries out each call; the tracer then says where to
// look. Paths may be links under /proc, and those that lead out of the folder are ignored. Several disks can exist at
// once.
//
// An event is what one call has changed. A crash may go back to any event since the last checkpoint, so a caller can
// run a node on, and decide later where it was killed.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>

#include "tracer/disk/disk_model.hpp"
#include "tracer/system.hpp"

namespace parley::tracer {

// The pages of an open file that are not as `known`, and its size.
DiskModel::Contents differences(int file, const DiskModel::Contents& known, std::uint64_t begin = 0,
                                std::uint64_t end = DiskModel::kEnd);
// REQUIRES: the file is empty.
void write_contents(int file, const DiskModel::Contents& contents);

class Disk {
 public:
  using Path = std::filesystem::path;

  // Empties the folder. All methods throw EnvironmentError.
  explicit Disk(Path root);

  // Whether writes to this file matter. An int is the tracer's own descriptor, which is much quicker than a path.
  bool holds(int file) const;
  const DiskModel& model() const { return model_; }
  // Whether it lies in the folder.
  bool contains(int file) const { return id_of(file) != DiskModel::kNone; }
  bool contains(const Path& path) const { return id_of(path) != DiskModel::kNone; }
  bool has_maps() const { return !mapped_.empty(); }

  // The calendar time of the changes that follow.
  void set_date(Nanos date);
  // Replaces the times that the kernel took from the real clock. Returns the time of birth; none for a file elsewhere.
  std::optional<timespec> show_times(struct stat& status) const;
  // The folder's file system was made for this run, so show_times() applies to its other files too.
  void own_file_system();

  // These bytes and the size may have changed, at the calendar time `now`.
  void note_write(const Path& file, std::uint64_t begin, std::uint64_t end, Nanos now);
  void note_write(int file, std::uint64_t begin, std::uint64_t end, Nanos now);
  void note_names(const std::vector<Path>& names);
  // A new file elsewhere may be moved in later, with data that was never synced.
  void note_creation(const Path& file);
  void touch(const Path& path, Nanos now);
  // A program has given this time to a file, so it is not from the real clock.
  void note_virtual_time(timespec time);
  void note_attributes(const Path& path);
  // They are durable at once, and no crash goes back before them.
  void note_extended_attributes(const Path& path);
  void note_sync(const Path& path, std::uint64_t begin = 0, std::uint64_t end = DiskModel::kEnd);
  void note_sync(int file, std::uint64_t begin = 0, std::uint64_t end = DiskModel::kEnd);
  // The file may have lost the name by which it was mapped.
  void note_map_sync(const Path& path, ino_t inode, std::uint64_t begin, std::uint64_t end);
  void note_sync_of_all();
  void note_sync_of_names() { record(DiskModel::SyncNames{}); }
  // For a sync that takes time: what `note` syncs is durable only at finish_syncs(), without the writes in between.
  std::vector<DiskModel::Sync> begin_syncs(const std::function<void()>& note);
  void finish_syncs(const std::vector<DiskModel::Sync>& syncs);
  // Whether the file has pages that no sync has begun to write. fail_sync() gives those up, and REQUIRES some.
  bool is_dirty(int file) const;
  void fail_sync(int file);
  // A write through a shared map leaves no sign, so scan_maps() compares such files whole.
  void note_map(const Path& file);
  void scan_maps();
  void end_event();

  std::uint64_t events() const { return checkpoint_events_ + recent_.size(); }
  void checkpoint();
  // Otherwise a power cut keeps changes of names in order, as a journal does.
  void set_reorders_names(bool reorders) { reorders_names_ = reorders; }
  // Rewrites the folder as it was after so many events, and then after a power cut with this seed, if any. Throws
  // Unmodelled if the folder has changed unnoticed. REQUIRES: no process uses it.
  void crash(std::uint64_t events, std::optional<std::uint64_t> power_cut, bool orders_appends = false);
  // These two have the same requirement. The first loses what failed syncs gave up.
  void drop_cache();
  // Forgets all files, so that note_names() takes them as they now are.
  void forget();

 private:
  using Id = DiskModel::Id;
  using Extended = std::map<std::string, std::string>;

  Id id_of(const Path& path) const;
  Id id_of(int file) const;
  Extended extended_of(Id id) const;
  std::uint64_t first_dirty_write(Id id) const;
  Id adopt(const Path& path);
  void record(DiskModel::Change change);
  bool is_real(timespec time) const;
  std::optional<timespec> show_times_of_neighbour(struct stat& status) const;
  void stamp(Id id, bool is_modified);
  int reader_of(Id id, int file);
  void record_write(Id id, int file, std::uint64_t begin, std::uint64_t end);
  void verify(Id id, const Path& path) const;
  void rewrite();
  void write_out(Id id, const Path& path, std::map<Id, Path>& written);

  Path root_;
  DiskModel model_;
  DiskModel checkpoint_;
  std::uint64_t checkpoint_events_ = 0;
  std::vector<std::vector<DiskModel::Change>> recent_;
  std::vector<DiskModel::Change> event_;
  std::map<std::pair<dev_t, ino_t>, Id> ids_;
  std::map<std::pair<dev_t, ino_t>, std::uint64_t> outside_;  // new files elsewhere: their sizes when last synced
  std::map<Id, Descriptor> mapped_;
  std::map<Id, Descriptor> readers_;  // of files that were written lately
  std::map<Id, Extended> extended_;
  std::optional<std::vector<DiskModel::Sync>> begun_;  // within begin_syncs()
  std::map<Id, std::uint64_t> last_syncs_;             // the count of writes when each began
  std::optional<dev_t> own_device_;
  mutable std::map<ino_t, std::pair<timespec, timespec>> neighbours_;  // the real time of change, and the one shown
  Id next_id_ = DiskModel::kRoot + 1;
  timespec date_ = {};
  std::set<std::pair<std::time_t, long>> virtual_times_;  // of files, if they could be taken for real ones
  std::time_t began_ = 0;                                 // by the file system's clock
  bool reorders_names_ = false;
};

}  // namespace parley::tracer
