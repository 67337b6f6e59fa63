// runtime::DiskStorage: the write-ahead log behind the public interface.
#include <condition_variable>
#include <thread>
#include <utility>

#include "net/runtime/storage.hpp"
#include "net/tcp/wal.hpp"
#include "support/check.hpp"
#include "support/error.hpp"

namespace parley::runtime {

class DiskStorage::Writer {
 public:
  Writer(const std::string& folder, const tcp::WalIdentity& identity, tcp::WalRecovery& recovery)
      : desk_(std::make_shared<Desk>(folder, identity, recovery)), thread_([desk = desk_] { serve(*desk); }) {}

  // Finishes the write that is under way. A `done` may hold the last reference to the storage.
  ~Writer() {
    {
      const std::lock_guard lock(desk_->mutex);
      desk_->is_ending = true;
    }
    desk_->wake.notify_one();
    thread_.get_id() == std::this_thread::get_id() ? thread_.detach() : thread_.join();
  }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  void write(Records records, std::function<void(std::error_code)> done) const {
    const std::lock_guard lock(desk_->mutex);
    check(!desk_->job, "a storage gets one write at a time");
    desk_->job = Job{std::move(records), std::move(done)};
    desk_->wake.notify_one();
  }

 private:
  struct Job {
    Records records;
    std::function<void(std::error_code)> done;
  };

  struct Desk {
    Desk(const std::string& folder, const tcp::WalIdentity& identity, tcp::WalRecovery& recovery)
        : wal(folder, identity, recovery) {}

    tcp::Wal wal;  // the thread's
    std::mutex mutex;
    std::condition_variable wake;
    std::optional<Job> job;  // guarded
    bool is_ending = false;  // guarded
  };

  static std::optional<Job> next_job(Desk& desk) {
    std::unique_lock lock(desk.mutex);
    desk.wake.wait(lock, [&] { return desk.job || desk.is_ending; });
    return std::exchange(desk.job, std::nullopt);
  }

  static std::error_code commit(Desk& desk) {
    constexpr std::chrono::milliseconds kTryAgain{100};  // as the log of a folder does
    for (;;) {
      const tcp::WalStatus status = desk.wal.commit();
      if (status == tcp::WalStatus::kOk) return {};
      if (status == tcp::WalStatus::kFailed) return std::make_error_code(std::errc::io_error);
      std::unique_lock lock(desk.mutex);
      if (desk.wake.wait_for(lock, kTryAgain, [&] { return desk.is_ending; }))
        return std::make_error_code(std::errc::no_space_on_device);
    }
  }

  static void serve(Desk& desk) {
    while (const std::optional<Job> job = next_job(desk)) {
      if (job->records.snapshot) desk.wal.snapshot(*job->records.snapshot);
      for (const Bytes& entry : job->records.entries) desk.wal.append(entry);
      job->done(commit(desk));
    }
  }

  std::shared_ptr<Desk> desk_;
  std::thread thread_;
};

DiskStorage::DiskStorage(std::filesystem::path folder) : folder_(std::move(folder)) {}

DiskStorage::~DiskStorage() = default;

Storage::Records DiskStorage::load(const Owner& owner) {
  writer_.reset();
  tcp::WalRecovery recovery;
  auto writer = std::make_unique<Writer>(folder_, tcp::WalIdentity{owner.cluster, owner.node.value}, recovery);
  for (const std::filesystem::directory_entry& file : std::filesystem::directory_iterator(folder_))
    if (file.path().filename().string().starts_with("pages-"))
      throw InputError(folder_.string(), "", "its log keeps large maps in other files; open it as NodeOptions::folder");
  writer_ = std::move(writer);
  return {std::move(recovery.snapshot), std::move(recovery.entries), recovery.is_copy};
}

void DiskStorage::write(Records records, std::function<void(std::error_code)> done) {
  check(writer_ != nullptr, "a storage is loaded before it is written");
  writer_->write(std::move(records), std::move(done));
}

}  // namespace parley::runtime
