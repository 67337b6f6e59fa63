#include "net/store/gateway/patient_request.hpp"

#include <fmt/format.h>
#include <utility>

namespace parley::store {

// The pending wait owns `done`, so that it goes with the context at the latest; a wait that is cancelled drops it.
void PatientRequest::ask(Request request, Done done) {
  const auto owned = std::make_shared<Done>(std::move(done));
  const auto ticket = pool_.submit(std::move(request), [this, known = std::weak_ptr(owned)](const Answer& answer) {
    const auto waiting = known.lock();
    if (!waiting) return;
    const Done call = std::exchange(*waiting, nullptr);
    if (!call) return;
    timer_.cancel();
    call(answer, {});
  });
  timer_.expires_after(patience_);
  timer_.async_wait([this, owned, ticket](boost::system::error_code error) {
    const Done call = std::exchange(*owned, nullptr);
    if (error || !call) return;
    const bool never = pool_.give_up(ticket);
    const char* const fate = never ? "it was not executed" : "it may have been executed, or may be later";
    call(std::nullopt, fmt::format("no answer from the cluster within {} ms; {}", patience_.count(), fate));
  });
}

}  // namespace parley::store
