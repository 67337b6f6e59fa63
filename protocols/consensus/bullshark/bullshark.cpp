#include "protocols/consensus/bullshark/bullshark.hpp"

#include "protocols/consensus/bullshark/handlers.hpp"
#include "support/overloaded.hpp"

namespace parley::bullshark {
namespace {

using consensus::Client;
using ClientPart = consensus::ClientPart<Config, Context<Protocol>>;

}  // namespace

// Without the signatures' bytes, which a replay does not have.
Digest id_of(const Vertex& vertex) {
  return consensus::digest_of(symbolic(vertex));
}

void apply(Durable& durable, const Record& record) {
  std::visit(Overloaded{[&](const Vertex& own) { durable.own = own; },
                        [&](const Ack& ack) { durable.acked[ack.author] = ack; },
                        [&](const CertifiedVertex& certified) {
                          Layer& layer = durable.dag[certified.vertex.round];
                          layer.authors.insert(certified.vertex.author);
                          layer.vertices[certified.vertex.author] = certified;
                        },
                        [&](const Checkpoint& checkpoint) {
                          durable.checkpoint = checkpoint;
                          durable.dag.erase(durable.dag.begin(), durable.dag.lower_bound(checkpoint.snapshot.round));
                        },
                        [&](const consensus::Pending& pending) { durable.pending = pending; }},
             record);
}

// A client's view selects the validator that it asks first, which spreads the requests over all authors.
Protocol::State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  if (self.value >= config.n) return Client{durable.pending, false, self.value, {}};
  Validator validator;
  validator.kept = durable;
  validator.asked = self;
  validator.has_moved = durable.own.round == 0;  // after a restart, it asks at once what it has missed
  return validator;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) return ClientPart{config, *client, context}.start();
  const Node node{config, std::get<Validator>(state), context};
  restore(node);
  batch_window(node).start(config);
  on_status_due(node);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) {
    if (const auto* reply = std::get_if<consensus::Reply>(&message))
      ClientPart{config, *client, context}.on_reply(from, *reply);
    return;
  }
  const Node node{config, std::get<Validator>(state), context};
  std::visit(
      Overloaded{[&](const consensus::ClientRequest& asked) { node.self.store.admit(config, asked.request, context); },
                 [](const consensus::Reply&) {},
                 [&](const auto& content) {
                   if (from.value < config.n) handle(node, from, content);
                 }},
      message);
  advance(node);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) {
    // An endless count would keep a stall from being an exact cycle.
    if (std::holds_alternative<consensus::RetryDue>(timer)) client->view = (client->view + 1) % config.n;
    return ClientPart{config, *client, context}.on_timer(timer);
  }
  const Node node{config, std::get<Validator>(state), context};
  if (std::holds_alternative<consensus::WindowDue>(timer)) return batch_window(node).on_due(config.n);
  if (std::holds_alternative<RoundTimeout>(timer)) {
    node.self.wait = Wait::kOver;
  } else {
    on_status_due(node);
  }
  advance(node);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.checkpoint_rounds < 2) return ConfigProblem{"checkpoint_rounds", "must be at least 2"};
  if (auto problem = consensus::validate_store(config)) return problem;
  return Committee(config).validate(config.t);
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return Problem::of(config.n, config.clients, config.operations, correct);
}

std::vector<Gauge> Protocol::gauges(const State& state) {
  const auto* self = std::get_if<Validator>(&state);
  if (self == nullptr) return {};
  return {{"round", self->kept.own.round},
          {"last_anchor", self->last_anchor},
          {"kept_rounds", self->kept.dag.size()},
          {"log_end", self->last_anchor}};
}

}  // namespace parley::bullshark
