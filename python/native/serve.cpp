#include "python/native/serve.hpp"

#include "targets/hosted/mailbox.hpp"

namespace parley::native {
namespace {

hosted::Mailboxes* mailboxes = nullptr;

}  // namespace

Ref open_mailboxes(PyObject* socket) {
  char first = 0;
  if (const int file = hosted::PacketWithFile(&first, 1).peek(static_cast<int>(integer_in(socket))); file >= 0) {
    mailboxes = hosted::Mailboxes::of_file(file);
    close(file);
  }
  return Ref::share(none());
}

Ref relay(PyObject* answer, PyObject* frame) {
  Ref reply = Ref::share(frame);
  while (mailboxes != nullptr) {
    if (reply != none()) {
      mailboxes->requests.reset(true);
      if (!mailboxes->replies.post(bytes_in(reply))) break;
    }
    const std::optional<std::string_view> request = mailboxes->requests.take();
    if (!request) return Ref::share(none());
    reply = call(answer, bytes(*request));
  }
  return reply;
}

}  // namespace parley::native
