#include "tracer/cluster/serve.hpp"

#include <iostream>

#include "tracer/cluster/cluster.hpp"

namespace parley::tracer {
namespace {

void send_reports(std::string_view bytes) {
  while (!bytes.empty()) {
    const long sent = TEMP_FAILURE_RETRY(write(STDIN_FILENO, bytes.data(), bytes.size()));
    if (sent <= 0) return;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
}

void obey_all(Cluster& cluster) {
  cluster.send_early_with(send_reports);
  std::string received;
  std::array<char, 1 << 16> buffer{};
  for (long got = 0; (got = TEMP_FAILURE_RETRY(read(STDIN_FILENO, buffer.data(), buffer.size()))) > 0;) {
    std::string_view rest = received.append(buffer.data(), static_cast<std::size_t>(got));
    while (const auto order = foreign::Frame<Order>::take_from(rest)) {
      cluster.obey(*order);
      if (order->kind == Order::kRun || order->kind == Order::kFinish) send_reports(cluster.take_reports());
    }
    received.erase(0, received.size() - rest.size());
  }
}

}  // namespace

int serve_cluster(const std::vector<std::string>& arguments) {
  if (arguments.size() != 7) return std::cerr << "parley attack --servers runs this\n", 2;
  std::unique_ptr<Cluster> cluster;
  foreign::Frame<Report> failure{Report::kUnmodelled};
  try {
    const SandboxOptions options{arguments[0] == "virtual",
                                 static_cast<std::uint32_t>(std::stoul(arguments[1])),
                                 std::stoull(arguments[2]),
                                 arguments[3],
                                 arguments[4],
                                 static_cast<foreign::Edition>(std::stoi(arguments[5])),
                                 std::stoll(arguments[6])};
    close_range(STDERR_FILENO + 1, ~0U, 0);
    CallLog log;  // while the machine's files can be written
    enter_sandbox(options);
    if (!options.is_virtual) {
      cluster = make_real_cluster(options);
    } else if constexpr (kHasVirtualTime) {
      cluster = make_virtual_cluster(options, std::move(log));
    }
    obey_all(*cluster);
    _exit(0);
  } catch (const Unmodelled& call) {
    failure.text = cluster->active_host() + " used " + call.what() + ", which virtual time does not model";
  } catch (const BadAddress&) {
    failure.text = cluster->active_host() + " passed an address that the tracer could not follow";
  } catch (const std::exception& error) {
    if (!cluster || dynamic_cast<const SandboxRefused*>(&error) != nullptr) failure.kind = Report::kRefused;
    failure.text = (failure.kind == Report::kRefused ? "" : cluster->active_host() + ' ') + error.what();
  }
  std::string reports = cluster ? cluster->take_reports() : "";
  failure.append_to(reports);
  send_reports(reports);
  _exit(2);
}

}  // namespace parley::tracer
