#include "python/native/serve.hpp"

#include <span>

#include "modules/hosted/mailbox.hpp"
#include "python/native/calls.hpp"
#include "python/native/package.hpp"

namespace parley::native {
namespace {

hosted::Mailboxes* mailboxes = nullptr;

// It shares values, and needs no preparation.
bool is_usual_request(std::string_view request) {
  constexpr char kSignsOnly = 1;  // as in _wire.py
  constexpr char kShares = 16;
  return request.size() > 1 && (request[1] & ~kSignsOnly) == kShares && !is_true(package.computed.of(package.store)) &&
         attribute(package.comparisons, "watching"_py) == truth(false);
}

// As Server._run. Returns the error, or None.
Ref run_usual(PyObject* calls, PyObject* request) {
  Ref error = Ref::share(none());
  package.ticks.set(package.reply, integer(0));
  package.items.set(package.reply, Ref::steal(PyList_New(0)));
  package.settled.set(package.reply, none());
  package.refusal.set(package.reply, ""_py);
  package.is_open.set(package.reply, truth(true));
  try {
    run_shared(calls, request);
    if (is_true(package.computed.of(package.store))) call(package.require_unchanged_results);
  } catch (const Raised&) {
    error = take_error();
  } catch (const std::bad_alloc&) {
    PyErr_NoMemory();
    error = take_error();
  }
  package.is_open.set(package.reply, truth(false));
  return error;
}

Ref usual_frame(std::string_view ran) {
  constexpr char kRan = 22;  // as in _wire.py
  static std::string frame;
  const Ref defined = package.defined.of(package.store);
  const Ref items = package.items.of(package.reply);
  const bool is_step = package.may_act.in(package.reply) == truth(true);
  frame.clear();
  put(frame, size_of(defined) + size_of(items) + (is_step ? 1 : 0));
  for (PyObject* list : std::array<PyObject*, 2>{defined, items})
    for (Py_ssize_t at = 0, size = size_of(list); at < size; ++at) frame += bytes_in(list_item(list, at));
  if (is_step) put_blob(frame.append({kRan, 0, 0}), ran);
  return bytes(frame);
}

}  // namespace

Ref answer(PyObject* server, PyObject* request) {
  if (!is_usual_request(bytes_in(request))) return call_method(server, "answer"_py, request);
  const auto ran = [] {
    return std::span(PyByteArray_AsString(package.ran), static_cast<std::size_t>(size_of(package.ran)));
  };
  std::ranges::fill(ran(), '\0');
  package.defined.set(package.store, Ref::steal(PyList_New(0)));
  Ref error = run_usual(attribute(server, "calls"_py), request);
  try {
    if (error == none() && package.settled.in(package.reply) == none()) {
      call_method(attribute(server, "globals"_py), "require_unchanged"_py);
      return usual_frame({ran().data(), ran().size()});
    }
  } catch (const Raised&) {
    error = take_error();
  }
  return call_method(server, "frame_after"_py, error);
}

Ref open_mailboxes(PyObject* socket) {
  char first = 0;
  if (const int file = hosted::PacketWithFile(&first, 1).peek(static_cast<int>(integer_in(socket))); file >= 0) {
    mailboxes = hosted::Mailboxes::of_file(file);
    close(file);
  }
  return Ref::share(none());
}

Ref relay(PyObject* reply_to, PyObject* frame) {
  Ref reply = Ref::share(frame);
  while (mailboxes != nullptr) {
    if (reply != none()) {
      mailboxes->requests.reset(true);
      if (!mailboxes->replies.post(bytes_in(reply))) break;
    }
    const std::optional<std::string_view> request = mailboxes->requests.take(mailboxes->yields);
    if (!request) return Ref::share(none());
    reply = call(reply_to, bytes(*request));
  }
  return reply;
}

}  // namespace parley::native
