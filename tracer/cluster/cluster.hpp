// Carries out Parley's orders (orders.hpp) for one run of a cluster. This is the part that both modes share.
#pragma once

#include <functional>
#include <memory>

#include "tracer/call_log.hpp"
#include "tracer/cluster/assertion_file.hpp"
#include "tracer/cluster/packets.hpp"
#include "tracer/cluster/sandbox.hpp"

namespace parley::tracer {

using foreign::Order;
using foreign::Report;

class Cluster {
 public:
  explicit Cluster(const SandboxOptions& options);
  virtual ~Cluster() = default;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // Throws EnvironmentError, whose text continues the name of active_host().
  void obey(const foreign::Frame<Order>& order);
  std::string take_reports() { return std::exchange(reports_, {}).substr(std::exchange(sent_early_, 0)); }
  // For the reports of an order that takes long, which an interrupt would lose.
  void send_early_with(std::function<void(std::string_view)> send) { send_early_ = std::move(send); }
  std::string active_host() const { return foreign::host_name(active_, servers_); }

 protected:
  virtual void start(std::uint32_t host, std::uint32_t program, char* const* command) = 0;
  virtual void feed(std::uint32_t program, const std::string& text) = 0;
  virtual void terminate(std::uint32_t program) = 0;
  // Reports all that the host's programs have printed, unfinished lines too.
  virtual void flush_output(std::uint32_t host) = 0;
  // Does what is due, or waits until something is, but not beyond `until`.
  virtual void advance(Nanos until) = 0;
  // The orders for a host that depend on the mode, after the members below have changed.
  virtual void affect(Order order, std::uint32_t host, std::int64_t value) = 0;
  // Takes the host's files as they are to be durable.
  virtual void sync_disk(std::uint32_t host) = 0;
  virtual void digest_files(foreign::RunDigest& /*digest*/) {}

  void report(Report kind, std::uint32_t subject, std::string text = {});
  void report(const foreign::Frame<Report>& frame) { frame.append_to(reports_); }
  // Removes whole lines from what a program has printed, and all of it once the program has ended.
  void report_lines(Report kind, std::uint32_t program, std::string& printed, bool has_ended);
  // Nothing if `what` is empty.
  void report_refusal(std::uint32_t program, std::string what);
  void report_exit(std::uint32_t program, int status);
  Report kind_of_output(std::uint32_t host) const { return host == servers_ ? Report::kOutput : Report::kLog; }
  // Returns how long it takes.
  Nanos begin_sync(std::uint32_t host);
  void enter(std::uint32_t host) const { enter_host(host, servers_, packets_.namespace_of(host)); }

  std::uint32_t servers_;
  Links links_;
  PacketSwitch packets_;
  std::vector<int> pauses_;  // by host
  std::vector<Watch> writes_;
  Nanos now_ = kBeginning;
  std::uint32_t active_ = 0;

 private:
  void run(Nanos until);
  void finish();
  void change_folder(const foreign::Frame<Order>& order);
  void change(Order order, std::uint32_t host, std::int64_t value);

  Variables own_entries_ = own_list_entries();
  std::vector<Watch> syncs_;
  Nanos sync_time_ = 0;
  std::string reports_;
  std::size_t sent_early_ = 0;  // bytes of those
  std::function<void(std::string_view)> send_early_;
  std::map<std::uint32_t, AssertionFile> assertions_;  // by program
  bool reads_assertions_ = false;
  bool must_stop_ = false;
};

std::unique_ptr<Cluster> make_virtual_cluster(const SandboxOptions& options, CallLog log);
std::unique_ptr<Cluster> make_real_cluster(const SandboxOptions& options);

}  // namespace parley::tracer
