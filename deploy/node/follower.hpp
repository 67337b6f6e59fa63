// A node that steps only on its launcher's cues (cue.hpp). Its links, signatures and log are those of any node.
#pragma once

#include <cstdlib>
#include <fstream>
#include <optional>
#include <string>

#include "deploy/node/cue.hpp"
#include "faults/acts.hpp"
#include "net/tcp/node.hpp"
#include "support/streams.hpp"

namespace parley::deploy {

template <Process M>
class Follower {
 public:
  Follower(boost::asio::io_context& io, std::filesystem::path cue_file, ProcessId self, const reflect::ValueOps* erased)
      : cue_file_(std::move(cue_file)), self_(self), erased_(erased), alarm_(io, [this] { look(); }) {}

  // Before the node is made.
  void take_over(typename tcp::Node<M>::Callbacks& callbacks) {
    callbacks.is_held = [](const TimerType<M>&) { return true; };
    callbacks.may_fire = [](const TimerType<M>&) { return true; };
    callbacks.first_choices = [](const tcp::LogOpening&) { return std::vector<std::uint64_t>(); };
    callbacks.on_arrival = [this](world::MessageKey key, typename M::Message message) {
      if (key.sequence < arrival_key_.sequence) return;  // a copy of an earlier one
      arrival_key_ = key;
      arrival_ = std::move(message);
    };
    callbacks.on_step = [this](const world::Event<M>& event, const Effects<M>& effects) { describe(event, effects); };
    callbacks.on_failed_handler = [this](world::FailedStep failed) {
      failed.step.message = cue_.step.message;
      tell({.step = failed.step, .failure = failed.what});
      std::_Exit(EXIT_FAILURE);
    };
  }

  // `node` must outlive all further work of the io_context.
  void start(tcp::Node<M>& node) {
    node_ = &node;
    alarm_.set(tcp::Clock::now());
  }

 private:
  void look() {
    constexpr std::chrono::milliseconds kPause{4};  // a step takes two looks; more of them only burden a small machine
    std::string text;
    if (std::getline(std::ifstream(cue_file_), text) && text != cue_text_) {
      cue_ = read_cue(cue_text_ = text);
      is_own_turn_ = cue_.step.process == self_.value && cue_.step.kind != world::EventKind::kCrash;
      next_sending_ = tcp::Clock::now();
    }
    send_payload();
    if (is_own_turn_) try_step();
    if (report_ && node_->make_durable()) tell(*std::exchange(report_, std::nullopt));
    alarm_.set(tcp::Clock::now() + kPause);
  }

  // Again and again, since a link is down for a while after a crash at either end.
  void send_payload() {
    constexpr std::chrono::milliseconds kResend{250};
    if (cue_.payload.empty() || cue_.step.from != self_.value || tcp::Clock::now() < next_sending_) return;
    next_sending_ = tcp::Clock::now() + kResend;
    node_->send_numbered(ProcessId{cue_.step.process}, cue_.number, world::from_hex(cue_.payload).value_or(Bytes()));
  }

  void try_step() {
    std::optional<world::Event<M>> event = world::event_of<M>(cue_.step, erased_);
    if (event && !cue_.payload.empty()) {
      if (!arrival_ || arrival_key_ != world::MessageKey{ProcessId{cue_.step.from}, cue_.number}) return;
      event->message = std::exchange(arrival_, std::nullopt);
    }
    is_own_turn_ = false;
    if (!event) return tell({.refusal = "the event is none of this protocol"});
    if (const world::Refusal refusal = node_->follow(*std::move(event)); refusal != world::Refusal::kNone)
      tell({.refusal = std::string(to_string(refusal))});
  }

  void describe(const world::Event<M>& event, const Effects<M>& effects) {
    report_ = CueReport{world::describe_step<M>(0, event, node_->local(), effects, cue_.first_sequence)};
    for (const auto& payload : faults::sends_of<M>(effects))
      report_->payloads.push_back(world::to_hex(encode(payload.message)));
  }

  void tell(const CueReport& report) const {
    support::say("{}{}\n", kReportPrefix, write_cue_report(cue_.number, report));
    support::flush_output();
  }

  std::filesystem::path cue_file_;
  ProcessId self_;
  const reflect::ValueOps* erased_;
  tcp::Alarm alarm_;
  tcp::Node<M>* node_ = nullptr;
  std::string cue_text_;
  Cue cue_;
  bool is_own_turn_ = false;
  tcp::TimePoint next_sending_;
  world::MessageKey arrival_key_;
  std::optional<typename M::Message> arrival_;
  std::optional<CueReport> report_;  // until the step is durable
};

}  // namespace parley::deploy
