#include "net/store/gateway/fenced_session.hpp"

#include <utility>

#include "net/tcp/random_seed.hpp"
#include "protocols/consensus/session_fence.hpp"

namespace parley::store {
namespace {

class FencedSession final : public Session {
 public:
  FencedSession(const SessionPool::Open& open, Callbacks callbacks, OnLoss on_loss)
      : callbacks_(std::move(callbacks)),
        on_loss_(std::move(on_loss)),
        inner_(open({.on_ready = [this] { send_fence(); },
                     .on_answer = [this](const Answer& answer) { on_answer(answer); },
                     .on_failure = callbacks_.on_failure})) {}

  void start() override { inner_->start(); }
  bool ask(const Request& request) override { return is_open_ && inner_->ask(request); }
  void stop(std::chrono::milliseconds limit, std::function<void()> done) override {
    inner_->stop(limit, std::move(done));
  }
  tcp::NodeMetrics metrics() const override { return inner_->metrics(); }

 private:
  void send_fence() {
    // Not from --seed: a restart with the same seed must not repeat a token.
    const Request fence{Call::kPut, consensus::make_fence(tcp::random_seed())};
    token_ = fence.text.value;
    // Declined while a request from before the restart is in flight; its answer leads back here.
    static_cast<void>(inner_->ask(fence));
  }

  void on_answer(const Answer& answer) {
    if (const std::uint64_t count = consensus::forgotten_requests(answer); count > 0) {
      const std::string loss = "the cluster has lost " + std::to_string(count) +
                               " of this client's answered requests: it was founded anew or restored from a backup "
                               "(docs/operations/lost_folders.md)";
      const bool is_accepted = on_loss_ && on_loss_(loss, !is_open_);
      // Another fence makes this answer durable, so that a restart does not ask for it again.
      return is_open_ || !is_accepted ? callbacks_.on_failure(loss) : send_fence();
    }
    if (!is_open_) {
      is_open_ = answer.text == token_;
      return is_open_ ? callbacks_.on_ready() : send_fence();
    }
    if (!consensus::is_refusal(answer) && !consensus::is_fence_token(answer.text)) return callbacks_.on_answer(answer);
    callbacks_.on_failure(
        "another process has taken over one of these clients; give each gateway its own with --id and --sessions");
  }

  Callbacks callbacks_;
  OnLoss on_loss_;
  std::string token_;
  bool is_open_ = false;
  std::unique_ptr<Session> inner_;
};

}  // namespace

SessionPool::Open fenced(SessionPool::Open open, OnLoss on_loss) {
  return [open = std::move(open), on_loss = std::move(on_loss)](Session::Callbacks callbacks) {
    return std::make_unique<FencedSession>(open, std::move(callbacks), on_loss);
  };
}

}  // namespace parley::store
