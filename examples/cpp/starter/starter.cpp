// The adapter: it keeps one instance of the library in each node, and converts its messages.
#include "../../../kits/cpp/kit.hpp"
#include "starter_library.h"

namespace kit = parley::kit;

struct Announce {
  std::int64_t value;
};
struct Echo {
  std::int64_t value;
};

class Node {
 public:
  struct Config {
    std::uint64_t n = 4;
    std::uint64_t t = 1;
    kit::Id sender;
    std::int64_t value = 1;
  };
  struct View {
    int echoes;
    bool delivered;
  };
  using Message = std::variant<Announce, Echo>;

  explicit Node(const Config& config) {
    library_.n = config.n;
    library_.t = config.t;
    library_.self = kit::self().value;
    library_.sender = config.sender.value;
    library_.send_echo = [](std::int64_t value) { kit::broadcast(Echo{value}); };
    library_.deliver = [](std::int64_t value) { kit::emit(value); };
    if (kit::self() != config.sender) return;
    kit::broadcast(Announce{config.value});
    on_message(config.sender, Announce{config.value});
  }

  void on_message(kit::Id from, const Announce& announce) {
    broadcast_on_announce(&library_, from.value, announce.value);
  }
  void on_message(kit::Id from, const Echo& echo) { broadcast_on_echo(&library_, from.value, echo.value); }
  View view() const { return {std::popcount(library_.echoed), library_.delivered}; }
  // Optional. It lets Parley merge equal states, which explore needs.
  auto fingerprint() const { return std::pair(library_.echoed, std::to_array(library_.echoes)); }

 private:
  broadcast library_{};
};

// The monitor's state.
struct Deliveries {
  std::set<std::int64_t> values;
  std::set<kit::Id> waiting;
  bool is_sender_correct;
};

Deliveries start(const Node::Config& config, const std::vector<kit::Id>& correct) {
  const std::set<kit::Id> waiting(correct.begin(), correct.end());
  return {{}, waiting, waiting.contains(config.sender)};
}

void observe(Deliveries& seen, kit::Id who, const std::int64_t& value) {
  seen.values.insert(value);
  seen.waiting.erase(who);
}

int main(int argc, char** argv) {
  const std::vector properties{
      kit::always<Deliveries>("agreement", "no two correct processes deliver different values",
                              [](const Deliveries& seen) { return seen.values.size() <= 1; }),
      kit::sometimes<Deliveries>("delivery", "some correct process delivers",
                                 [](const Deliveries& seen) { return !seen.values.empty(); }),
      kit::eventually<Deliveries>(
          "validity", "if the sender is correct, every correct process delivers",
          [](const Deliveries& seen) { return !seen.is_sender_correct || seen.waiting.empty(); })};
  kit::Protocol<Node> protocol{"starter", kit::watch<Node::Config>(&start, &observe, properties)};
  protocol.resilience = 3;
  protocol.validate = [](const Node::Config& config) -> std::pair<std::string, std::string> {
    if (config.n > kMostMembers) return {"n", "must be at most 64"};
    return {};
  };
  kit::serve(argc, argv, protocol);
}
