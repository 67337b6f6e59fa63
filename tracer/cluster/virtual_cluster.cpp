// A cluster in virtual time: a Machine for each program, of which one runs at a time. A Machine's clock may be a little
// ahead of the cluster's, because reading it takes time.
#include "tracer/cluster/cluster.hpp"
#include "tracer/kernel/machine.hpp"
#include "tracer/process/scheduling.hpp"

namespace parley::tracer {
namespace {

class VirtualCluster : public Cluster {
 public:
  VirtualCluster(const SandboxOptions& options, CallLog log)
      : Cluster(options), log_(std::move(log)), seed_(options.seed), tcp_(links_, kSocketFolder) {
    struct sigaction interrupts {};
    interrupts.sa_handler = [](int) {};
    sigaction(SIGALRM, &interrupts, nullptr);
    const bool has_ipv6 =
        options.edition != foreign::Edition::kFirst && Descriptor(socket(AF_INET6, SOCK_STREAM, 0)).get() >= 0;
    for (std::uint32_t host = 0; host <= servers_; ++host) {
      sites_.push_back({{host, &tcp_, [this, host] { enter(host); }, [this, host] { return begin_sync(host); },
                         [this](pid_t process) { fix_process_facts(process, now_); }},
                        Disk(foreign::host_folder(host))});
      sites_.back().host.has_servers = host < servers_;
      sites_.back().host.writes = &writes_[host];
      sites_.back().host.inet_socket = packets_.socket_in(host);
      sites_.back().host.has_ipv6 = has_ipv6;
      sites_.back().clock_shift = (options.date - foreign::kFirstEditionDate) * std::int64_t{kSecond};
      sites_.back().disk.own_file_system();
    }
  }

 private:
  struct Site {
    Host host;
    Disk disk;
    std::int64_t clock_shift = 0;
  };
  struct Program {
    std::uint32_t host = 0;
    std::unique_ptr<Machine> machine;
    Nanos due = 0;
    std::string input = {};
  };

  // It runs at once, because until it executes its program the process holds copies of our descriptors.
  void start(std::uint32_t host, std::uint32_t number, char* const* command) override {
    Site& site = sites_[host];
    Program& program = programs_[number] = {
        host, std::make_unique<Machine>(command, Rng::stream(seed_, number).next(), now_, &site.disk, &site.host)};
    program.machine->log_calls(log_, foreign::host_name(host, servers_));
    program.machine->shift_date(site.clock_shift);
    tcp_.release_held(now_);
    step(number, program);
  }

  void feed(std::uint32_t number, const std::string& text) override {
    if (!programs_.contains(number)) return;
    programs_[number].input += text;
    programs_[number].due = now_;
  }

  void terminate(std::uint32_t number) override {
    if (!programs_.contains(number)) return;
    programs_[number].machine->terminate();
    programs_[number].due = now_;
  }

  void flush_output(std::uint32_t host) override {
    for (auto& [number, program] : programs_)
      for (std::string* printed : {&program.machine->errors(), &program.machine->output()})
        if (program.host == host) report_lines(Report::kLog, number, *printed, /*has_ended=*/true);
  }

  void advance(Nanos until) override {
    auto first = programs_.end();
    for (auto entry = programs_.begin(); entry != programs_.end(); ++entry) {
      Program& program = entry->second;
      if (links_.ends[program.host].is_stirred) program.due = std::min(program.due, now_);
      if (pauses_[program.host] == 0 && (first == programs_.end() || program.due < first->second.due)) first = entry;
    }
    for (Links::End& end : links_.ends) end.is_stirred = false;
    const Nanos due = first == programs_.end() ? kForever : first->second.due;
    now_ = std::max(now_, std::min({due, until, tcp_.next_due(), packets_.next_due()}));
    tcp_.deliver(now_);
    packets_.deliver(now_);
    if (due <= now_) step(first->first, first->second);
  }

  void step(std::uint32_t number, Program& program) {
    constexpr Nanos kNeighbourDelay = 50 * kMicrosecond;
    Machine& machine = *program.machine;
    Site& site = sites_[active_ = program.host];
    const bool has_run = machine.wake_at(now_, std::exchange(program.input, {}));
    // The programs of a server's host may share pipes, locks and Unix sockets, and signal each other.
    for (auto& [other_number, other] : programs_)
      if (has_run && other.host == active_ && active_ != servers_)
        other.due = std::min(other.due, now_ + kNeighbourDelay);
    program.due = machine.next_due();
    site.disk.checkpoint();
    if (site.host.uses_udp) packets_.collect(now_);
    const std::optional<int> status = machine.exit_status();
    for (const std::string& error : site.host.disk_errors.take_errors()) report(Report::kDiskError, active_, error);
    report_lines(Report::kLog, number, machine.errors(), status.has_value());
    report_lines(kind_of_output(active_), number, machine.output(), status.has_value());
    for (const std::string& what : std::exchange(site.host.refusals, {})) report_refusal(number, what);
    if (!status) return;
    if (!machine.doubtful_call().empty()) report(Report::kDoubt, number, std::string(machine.doubtful_call()));
    report_exit(number, *status);
    programs_.erase(number);
    tcp_.collect(now_);
  }

  void affect(Order order, std::uint32_t host, std::int64_t value) override {
    Site& site = sites_[host];
    if (order == Order::kJoin || order == Order::kDeafen) tcp_.release_held(now_);
    if (order == Order::kReset) tcp_.reset_connections(host, now_);
    if (order == Order::kStallDisk) site.host.disk_stalled_until = kBeginning + static_cast<Nanos>(value);
    if (order == Order::kResume && pauses_[host] == 0) {
      for (auto& [number, program] : programs_)
        if (program.host == host) program.machine->interrupt_as_after_stop();
      links_.ends[host].is_stirred = true;
    }
    if (order == Order::kDropJournal) site.host.has_journal = false;
    if (order == Order::kFillDisk) site.host.disk_errors.fill(static_cast<int>(value));
    if (order == Order::kFailSync) site.host.disk_errors.fail_sync_of(static_cast<std::size_t>(value));
    if (order == Order::kDropCache) site.disk.drop_cache();
    if (order == Order::kRestoreDisk || order == Order::kRewriteFile || order == Order::kFlipBit) site.disk.forget();
    if (order == Order::kShiftClock) {
      site.clock_shift += value;
      for (auto& [number, program] : programs_)
        if (program.host == host) program.machine->shift_date(value);
    }
    if (order != Order::kKill && order != Order::kCutPower) return;
    std::erase_if(programs_, [host](const auto& entry) { return entry.second.host == host; });
    if (order == Order::kKill) return void(tcp_.collect(now_));
    tcp_.cut_power(host, now_);
    site.disk.scan_maps();
    site.disk.set_reorders_names(!site.host.has_journal);
    site.disk.crash(site.disk.events(), static_cast<std::uint64_t>(value), /*orders_appends=*/site.host.has_journal);
  }

  void sync_disk(std::uint32_t host) override {
    Disk& disk = sites_[host].disk;
    disk.note_names({std::filesystem::directory_iterator(foreign::host_folder(host)), {}});
    disk.scan_maps();
    disk.note_sync_of_all();
    disk.end_event();
  }

  void digest_files(foreign::RunDigest& digest) override {
    for (const Site& site : sites_)
      for (const DiskModel::Id id : site.disk.model().named())
        for (const auto& [number, page] : site.disk.model().at(id).cached.contents.pages)
          digest.add({page->data(), page->size()});
    for (std::uint32_t host = 0; host <= servers_; ++host)
      report_files(host, DiskModel::kRoot, foreign::host_name(host, servers_) + ":{data}");
  }

  void report_files(std::uint32_t host, DiskModel::Id id, const std::string& path) {
    const DiskModel::Version& file = sites_[host].disk.model().at(id).cached;
    foreign::RunDigest digest;
    for (const auto& [number, page] : file.contents.pages)
      digest.add(std::hash<std::string_view>()({page->data(), page->size()}));
    report({Report::kFile, host, static_cast<std::int64_t>(digest.value), path});
    for (const auto& [name, child] : file.names) report_files(host, child, std::filesystem::path(path) / name);
  }

  CorePin pin_;
  WatchdogTimer watchdog_;
  CallLog log_;
  std::uint64_t seed_;
  Tcp tcp_;
  std::deque<Site> sites_;
  std::map<std::uint32_t, Program> programs_;
};

}  // namespace

std::unique_ptr<Cluster> make_virtual_cluster(const SandboxOptions& options, CallLog log) {
  return std::make_unique<VirtualCluster>(options, std::move(log));
}

}  // namespace parley::tracer
