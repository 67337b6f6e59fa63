// The executor of an embedded node: a strand whose handlers also hold a mutex. A thread that is not on the strand can
// then end the node between two handlers, whether or not anybody runs the executor. Only that thread ever waits.
//
// Asio copies an executor several times for each operation. This one is a single shared pointer, which fits into an
// any_io_executor, so a copy allocates nothing. It tracks no work; its owner keeps the user's executor busy.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/strand.hpp>

namespace parley::runtime::detail {

class LockedStrand {
 public:
  struct Turn;
  struct Entrance {
    Turn* turn = nullptr;
    boost::asio::strand<boost::asio::any_io_executor> strand;
  };
  struct Turn {
    explicit Turn(const boost::asio::any_io_executor& executor)
        : dispatching{this, boost::asio::make_strand(executor)},
          posting{this, boost::asio::require(dispatching.strand, boost::asio::execution::blocking.never)} {}

    Entrance dispatching;
    Entrance posting;                    // to the same strand
    std::recursive_mutex mutex;          // a handler may dispatch another
    int depth = 0;                       // guarded: the handlers that are running
    std::function<void()> on_exception;  // called with the mutex, before the exception leaves the outermost handler
  };

  explicit LockedStrand(const std::shared_ptr<Turn>& turn) : entrance_(turn, &turn->dispatching) {}

  template <class Work>
  void execute(Work&& work) const {
    entrance_->strand.execute([entrance = entrance_, work = std::forward<Work>(work)]() mutable {
      Turn& turn = *entrance->turn;
      const std::lock_guard lock(turn.mutex);
      ++turn.depth;
      try {
        std::decay_t<Work>(std::move(work))();  // what it holds is also destroyed under the mutex
      } catch (...) {
        if (--turn.depth == 0) turn.on_exception();
        throw;
      }
      --turn.depth;
    });
  }

  boost::asio::execution_context& query(boost::asio::execution::context_t context) const {
    return boost::asio::query(entrance_->strand, context);
  }
  LockedStrand require(boost::asio::execution::blocking_t::never_t /*never*/) const {
    return {*this, entrance_->turn->posting};
  }
  LockedStrand require(boost::asio::execution::blocking_t::possibly_t /*possibly*/) const {
    return {*this, entrance_->turn->dispatching};
  }

  friend bool operator==(const LockedStrand&, const LockedStrand&) noexcept = default;

 private:
  LockedStrand(const LockedStrand& other, const Entrance& entrance) : entrance_(other.entrance_, &entrance) {}

  std::shared_ptr<const Entrance> entrance_;
};

}  // namespace parley::runtime::detail
