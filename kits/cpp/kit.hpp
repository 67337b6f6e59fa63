// Gives a library in C or C++ Parley's adversary and model checker (docs/cpp-kit.md). The library's state is never
// copied: Parley restores a node by repeating its inputs.
//
// A node is a class with these members:
//   Config                    a struct that begins with `std::uint64_t n, t`; its other fields are parameters
//   Message                   a std::variant of structs
//   Node(const Config&)       runs at the start, and after each restart
//   on_message(Id from, M)    for each alternative M
//   view()                    a struct of what guides the search, what findings show and what invariants read
// and optionally:
//   Durable                   the type that persist takes
//   on_timer(std::string)     for the timers of set_timer
//   write(std::uint64_t)      with Protocol::write_every: a client's new value, on a thread of its own
//   wants_writes()            false ends that client
//   fingerprint()             any value; nodes with equal views and fingerprints must behave alike for ever
#pragma once

#include "context.hpp"
#include "monitor.hpp"

namespace parley::kit {

template <class Node>
struct Protocol {
  using Config = typename Node::Config;
  using View = std::remove_cvref_t<decltype(std::declval<Node&>().view())>;

  std::string name;
  Monitor<Config> monitor;
  std::vector<Invariant<View>> invariants = {};
  std::uint32_t resilience = 0;  // it needs n > resilience * t
  bool crash_only = false;       // faulty processes are not Byzantine
  // A parameter that is not supported and what it must be, or two empty texts.
  std::function<std::pair<std::string, std::string>(const Config&)> validate = {};
  std::chrono::nanoseconds write_every{};  // if set, each node has a client
  std::chrono::nanoseconds tick = std::chrono::milliseconds(1);
  bool files = false;  // in place of Durable: the node recovers from its files
  // The names of global or static variables of which each node needs its own. None may own memory when main begins.
  std::vector<std::string> node_globals = {};
};

namespace detail {

template <class Node>
concept Writer = requires(Node node) {
  node.write(std::uint64_t{});
  node.wants_writes();
};

template <class Node>
class Adapted final : public AnyNode {
 public:
  explicit Adapted(std::string_view config) : config_(load<typename Node::Config>(config)), node_(config_) {}

  // A message that no decoder would give is dropped.
  void on_message(Id from, std::string_view bytes) override {
    Reader in{bytes};
    auto message = take<typename Node::Message>(in);
    if (!in.has_failed && !in.is_impossible) std::visit([&](auto& one) { node_.on_message(from, one); }, message);
  }
  void on_timer([[maybe_unused]] const std::string& name) override {
    if constexpr (requires { node_.on_timer(name); }) {
      node_.on_timer(name);
    } else {
      refuse(name_of<Node>() + " sets a timer, so it needs on_timer(const std::string& name)");
    }
  }
  void write([[maybe_unused]] std::uint64_t value) override {
    if constexpr (Writer<Node>) node_.write(value);
  }
  bool wants_writes() override {
    if constexpr (Writer<Node>) return node_.wants_writes();
    refuse("with write_every, " + name_of<Node>() + " needs write(std::uint64_t value) and wants_writes()");
  }
  std::string view() override { return encoding_of(node_.view()); }
  std::optional<std::string> fingerprint() override {
    if constexpr (requires { node_.fingerprint(); }) return encoding_of(node_.fingerprint());
    return std::nullopt;
  }

 private:
  typename Node::Config config_;  // the node may keep a reference to it
  Node node_;
};

template <class View>
AnyInvariant erased(const Invariant<View>& invariant) {
  return {invariant.entry, [holds = invariant.holds](std::string_view bytes) {
            std::vector<View> views;
            for (Reader in{bytes}; !in.rest.empty(); in.blob()) views.push_back(take<View>(in));
            return holds(views);
          }};
}

template <class Node>
void declare_types(Program& made) {
  using Config = typename Node::Config;
  using View = typename Protocol<Node>::View;
  made.config = declare<Config>(made.types);
  made.view = declare<View>(made.types);
  made.message = role_of(made.types, static_cast<typename Node::Message*>(nullptr));
  made.defaults = encoding_of(Config{});
  made.first_view = encoding_of(View{});
  if constexpr (requires { typename Node::Durable; }) {
    made.durable = Role{declare<typename Node::Durable>(made.types), &typeid(typename Node::Durable)};
    made.skip_durable = [](Reader& in) { take<typename Node::Durable>(in); };
  }
}

}  // namespace detail

// Answers Parley's requests until Parley ends. Call it from main.
template <class Node>
[[noreturn]] void serve(int argc, char** argv, const Protocol<Node>& protocol) {
  using Config = typename Node::Config;
  detail::Program made{protocol.name, protocol.resilience,  protocol.crash_only,
                       protocol.tick, protocol.write_every, protocol.monitor.erased};
  made.has_files = protocol.files;
  made.node_globals = protocol.node_globals;
  detail::declare_types<Node>(made);
  for (const auto& invariant : protocol.invariants) made.invariants.push_back(detail::erased(invariant));
  made.start = [](std::string_view config) -> std::unique_ptr<detail::AnyNode> {
    return std::make_unique<detail::Adapted<Node>>(config);
  };
  if constexpr (requires(Config config) { config.random_seeds; })
    made.random_seeds = [](std::string_view config) -> std::uint64_t {
      return detail::load<Config>(config).random_seeds;
    };
  if (protocol.validate)
    made.validate = [&protocol](std::string_view config) { return protocol.validate(detail::load<Config>(config)); };
  detail::serve_program(std::move(made), argc, argv);
}

}  // namespace parley::kit
