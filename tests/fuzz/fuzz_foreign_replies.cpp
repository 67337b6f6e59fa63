// The clients and monitors of kafka and the txn workloads take any results, and explain what they reject.
#include "net/foreign/json_scan.hpp"
#include "support/text_file.hpp"
#include "targets/foreign/workloads/monitor.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {
using namespace parley;
}  // namespace

// Each line has a digit for every choice of the request, a space, and the result.
std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {input_of("0 3\n0 5\n01 {\"0\":[[3,0],[5,1]],\"1\":null}\n06 0\n07 {\"0\":5}\n"),
          input_of("0 [[\"append\",0,1]]\n0001 [[\"r\",0,[1]]]\n"), input_of("0 [[\"w\",0,1]]\n0001 [[\"r\",0,1]]\n")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace foreign;
  for (const char* workload : {"kafka", "txn-list-append", "txn-rw-register"}) {
    Settings settings;
    settings.workload = workload;
    settings.ids_per_client = settings.deterministic = true;
    const Instance instance = instance_of(settings, 1);
    WorkloadMonitor monitor = WorkloadMonitor::of(instance);
    Client client;
    for (std::string_view text = fuzz::text_of(data, size); !text.empty();) {
      const std::string_view line = support::take_line(text);
      const std::string_view digits = line.substr(0, line.find(' '));
      Choices choices = Choices::lenient({digits.begin(), digits.end()});
      const Request request = client.next(instance, 0, false, choices);
      monitor.observe({1}, request);
      std::string body = R"({"in_reply_to":)" + std::to_string(client.awaited) + R"(,"type":")";
      body.append(type_of(instance.workload, request.function)).append("_ok\",\"");
      body.append(result_name(instance.workload, request.function)).append("\":").append(line.substr(digits.size())) +=
          '}';
      if (!for_each_member(body, [](std::string_view, std::string_view) {})) continue;
      PropertySet tested;
      observe_output(monitor, {1}, Output(Response{body}), tested);
      client.accept(read_reply(instance.workload, body));
    }
    for (std::size_t index = 0; index < WorkloadMonitor::kProperties.size(); ++index)
      check(!monitor.explain(index).empty() || !monitor.broken().contains(index), "a violation has a reason");
  }
  return 0;
}
