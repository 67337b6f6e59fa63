// Runs a protocol inside your program, on your Boost.Asio executor (docs/embedding.md). Link Parley::runtime.
// The headers below are supported (docs/public-api.md).
#pragma once

#include <utility>

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "deploy/runtime/embedded.hpp"
#include "net/runtime/storage.hpp"
#include "net/runtime/transport.hpp"
#include "parley/protocol.hpp"
#include "support/error.hpp"

namespace parley::runtime {
namespace detail {

// Completes on the handler's own executor, and never within the call that began it.
template <class Handler, class... Result>
class PendingHandler : public Operation {
 public:
  PendingHandler(Handler handler, const boost::asio::any_io_executor& otherwise)
      : work_(boost::asio::get_associated_executor(handler, otherwise)), handler_(std::move(handler)) {}

  void complete(boost::system::error_code error, [[maybe_unused]] void* result) override {
    boost::asio::post(work_.get_executor(),
                      [handler = std::move(handler_), error,
                       ... values = result == nullptr ? Result{} : std::move(*static_cast<Result*>(result))]() mutable {
                        boost::asio::get_associated_cancellation_slot(handler).clear();
                        std::move(handler)(error, std::move(values)...);
                      });
    work_.reset();
  }

 private:
  boost::asio::executor_work_guard<boost::asio::associated_executor_t<Handler, boost::asio::any_io_executor>> work_;
  Handler handler_;
};

}  // namespace detail

// Any thread may call it, and any number of threads may run its executor. Each operation takes a completion token.
template <Process P>
class Node {
 public:
  using Message = typename P::Message;
  using Output = typename P::Output;
  using executor_type = boost::asio::any_io_executor;

  // Recovers from the log and listens. The first step runs on the executor. Throws InputError or EnvironmentError.
  Node(executor_type executor, NodeOptions options)
      : executor_(std::move(executor)),
        node_(std::make_unique<detail::EmbeddedNode>(executor_, modules::describe_module<P>("user"),
                                                     std::move(options))) {
    detail::ParleyWasBuiltWithAnotherBoostThan<BOOST_VERSION>::check();
  }

  executor_type get_executor() const { return executor_; }
  ProcessId self() const { return node_->self(); }

  // Gives `request` to on_message as a message from the node itself. Completes with (error_code) once the handler has
  // run, which waits while the disk, the peers or the reader of outputs are behind.
  template <class Token>
  auto async_submit(Message request, Token&& token) {
    return initiate<>(std::forward<Token>(token), [request = std::move(request)](auto& node, auto operation) mutable {
      node.submit(Erased::Message::moved_from(TableOf<P>::kTable, &request), std::move(operation));
    });
  }

  // Completes with (error_code, Output): the next output, which is as durable as a message that is sent.
  template <class Token>
  auto async_receive(Token&& token) {
    return initiate<Output>(std::forward<Token>(token),
                            [](auto& node, auto waiter) { node.receive(std::move(waiter)); });
  }

  // Completes with (error_code, NodeCounters).
  template <class Token>
  auto async_count(Token&& token) {
    return initiate<NodeCounters>(std::forward<Token>(token),
                                  [](auto& node, auto waiter) { node.count(std::move(waiter)); });
  }

  // Takes no more input, writes and sends what is pending, and closes the log and the sockets. Completes with
  // (error_code). Without it, destroying the node is like a crash. That waits for a step on another thread, and closes
  // the log and the sockets before it returns.
  template <class Token>
  auto async_stop(Token&& token) {
    return initiate<>(std::forward<Token>(token), [](auto& node, auto waiter) { node.stop(std::move(waiter)); });
  }

 private:
  template <class... Result, class Token, class Begin>
  auto initiate(Token&& token, Begin begin) {
    // NOLINTNEXTLINE(performance-unnecessary-value-param): a request is moved out of `start`
    const auto initiation = [node = node_.get(), executor = executor_]<class Handler>(Handler handler, Begin start) {
      auto slot = boost::asio::get_associated_cancellation_slot(handler);
      const auto operation = std::make_shared<detail::PendingHandler<Handler, Result...>>(std::move(handler), executor);
      // An operation that is aborted has had no effect, which satisfies every type of cancellation.
      if (slot.is_connected())
        slot.assign([cancel = node->canceller(operation)](boost::asio::cancellation_type type) {
          if (type != boost::asio::cancellation_type::none) cancel();
        });
      start(*node, operation);
    };
    return boost::asio::async_initiate<Token, void(boost::system::error_code, Result...)>(initiation, token,
                                                                                          std::move(begin));
  }

  executor_type executor_;
  std::unique_ptr<detail::EmbeddedNode> node_;
};

}  // namespace parley::runtime
