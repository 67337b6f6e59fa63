#include "targets/servers/workload.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "support/error.hpp"
#include "targets/foreign/workloads/client.hpp"

namespace parley::servers {

std::unique_ptr<Workload> make_workload(const Description& description, const Plan& plan,
                                        const std::atomic<bool>& stop) {
  const TestSettings& settings = description.settings;
  if (settings.workload == kOwnWorkload) return make_own_workload(description, plan, stop);
  if (settings.workload == "set" || settings.workload == "lock") return make_object_workload(settings, plan);
  return make_maelstrom_workload(settings, plan);
}

void refuse_reply(std::string_view body, const std::string& expected) {
  throw EnvironmentError(
      fmt::format("the client is at fault: it replied {}, expected {}", foreign::excerpt(body), expected));
}

std::optional<std::int64_t> error_in_reply(std::string_view body, const std::string& function) {
  const std::optional<std::string> type = foreign::string_of(foreign::member_of(body, "type"));
  const std::optional<std::int64_t> code = foreign::integer_of(foreign::member_of(body, "code"));
  if (type == function + "_ok") return std::nullopt;
  if (type != "error" || !code) refuse_reply(body, function + "_ok, or an error with an integer code");
  return code;
}

const char* completion_of(std::optional<std::int64_t> error) {
  return !error ? "ok" : foreign::is_definite_error(*error) ? "fail" : "info";
}

}  // namespace parley::servers
