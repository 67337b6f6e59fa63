// The times of files. The kernel takes them from the real clock, so the Disk keeps its own.
#include "tracer/disk/disk.hpp"

namespace parley::tracer {

void Disk::set_date(Nanos date) {
  const bool is_first = date_.tv_sec == 0;
  date_ = {static_cast<time_t>(date / kSecond), static_cast<long>(date % kSecond)};
  if (!is_first) return;
  // The root is there before any event.
  const mode_t mode = model_.at(DiskModel::kRoot).attributes.mode;
  for (DiskModel* model : {&model_, &checkpoint_})
    model->apply(DiskModel::SetAttributes{DiskModel::kRoot, {mode, date_, date_, date_}});
}

// The virtual calendar may show the real day, but hardly the same nanosecond.
bool Disk::is_real(timespec time) const {
  constexpr std::time_t kLongestRun = std::time_t{7} * 24 * 3600;
  return time.tv_sec >= began_ - 1 && time.tv_sec <= began_ + kLongestRun &&
         !virtual_times_.contains({time.tv_sec, time.tv_nsec});
}

void Disk::note_virtual_time(timespec time) {
  if (is_real(time)) virtual_times_.emplace(time.tv_sec, time.tv_nsec);
}

void Disk::stamp(Id id, bool is_modified) {
  if (id == DiskModel::kNone) return;
  DiskModel::Attributes attributes = model_.at(id).attributes;
  note_virtual_time(date_);
  attributes.changed = date_;
  if (is_modified) attributes.modified = date_;
  record(DiskModel::SetAttributes{id, attributes});
}

std::optional<timespec> Disk::show_times(struct stat& status) const {
  const auto found = ids_.find({status.st_dev, status.st_ino});
  if (found == ids_.end()) return show_times_of_neighbour(status);
  const DiskModel::Attributes& attributes = model_.at(found->second).attributes;
  if (is_real(status.st_mtim)) status.st_mtim = attributes.modified;
  if (is_real(status.st_atim)) status.st_atim = status.st_mtim;
  status.st_ctim = attributes.changed;
  return attributes.born;
}

// Its changes are not followed, so each gets the date at which it is first seen.
std::optional<timespec> Disk::show_times_of_neighbour(struct stat& status) const {
  if (status.st_dev != own_device_) return std::nullopt;
  auto& [real, shown] = neighbours_[status.st_ino];
  if (real.tv_sec != status.st_ctim.tv_sec || real.tv_nsec != status.st_ctim.tv_nsec) shown = date_;
  real = status.st_ctim;
  for (timespec* time : {&status.st_atim, &status.st_mtim, &status.st_ctim})
    if (is_real(*time)) *time = shown;
  return shown;
}

void Disk::own_file_system() {
  struct stat status {};
  if (stat(root_.c_str(), &status) == 0) own_device_ = status.st_dev;
}

}  // namespace parley::tracer
