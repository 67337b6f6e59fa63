// The guards and events of a node's start, which it shares with `parley node`.
#include <fstream>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/examples/embedded_node.hpp"

namespace parley::runtime {
namespace {

TEST_F(Embedded, ALostLogIsRefusedAndItsTraceStays) {
  const std::filesystem::path data = folder.path() / "data";
  for (const bool has_storage : {false, true}) {
    const auto on_disk = [&] {
      NodeOptions made = options(0);
      made.storage = has_storage ? std::make_shared<DiskStorage>(data) : nullptr;
      made.folder = has_storage ? "" : data;
      made.trace = folder.path() / (has_storage ? "storage.jsonl" : "folder.jsonl");
      return made;
    };
    {
      Notary node(io.get_executor(), on_disk());
      await(node.async_submit(notary::Request{1}, asio::use_future));
      await(node.async_stop(asio::use_future));
    }
    settle();
    const std::uintmax_t traced = file_size(on_disk().trace);
    remove_all(data);
    EXPECT_THROW(Notary(io.get_executor(), on_disk()), InputError);
    EXPECT_EQ(file_size(on_disk().trace), traced);
  }
}

TEST_F(Embedded, TellsWhyItDoesNotConnect) {
  nlohmann::json other = nlohmann::json::parse(std::ifstream(folder.path() / "cluster.json"));
  other["tick_ms"] = 3;
  folder.write("other.json", other.dump());
  std::string told;
  std::promise<void> refusal;
  NodeOptions watched = options(1, "tcp");
  watched.on_event = [&](const Event& event) {
    if (event.text.contains("other_terms") && !told.contains("other_terms")) refusal.set_value();
    told += event.text + "\n";
  };
  NodeOptions stranger = options(0, "tcp");
  stranger.cluster = folder.path() / "other.json";
  const Notary first(io.get_executor(), watched);
  const Notary second(io.get_executor(), stranger);
  await(refusal.get_future());
  EXPECT_TRUE(told.starts_with("node 1 started") && told.contains("node 1 empty_log")) << told;
}

TEST_F(Embedded, ItsConstructorReportsWhatIsWrong) {
  const Notary first(io.get_executor(), options(0, "tcp"));
  EXPECT_THROW(Notary(io.get_executor(), options(0, "tcp")), EnvironmentError);  // the port is taken
  NodeOptions without_log = options(1);
  without_log.storage = nullptr;
  EXPECT_THROW(Notary(io.get_executor(), without_log), InputError);
  NodeOptions with_anothers = options(1);
  with_anothers.storage = storages[0];
  EXPECT_THROW(Notary(io.get_executor(), with_anothers), InputError);
  NodeOptions with_both = options(1);
  with_both.folder = folder.path();
  EXPECT_THROW(Notary(io.get_executor(), with_both), InputError);
}

}  // namespace
}  // namespace parley::runtime
