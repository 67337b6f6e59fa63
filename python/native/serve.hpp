// The turns of _serve.py, for as long as Parley's mailboxes carry them.
#pragma once

#include "python/native/object.hpp"

namespace parley::native {

// As Server.answer.
Ref answer(PyObject* server, PyObject* request);

// Waits for the first request, and leaves it in the socket.
Ref open_mailboxes(PyObject* socket);
// Sends `frame` unless it is None, and has `reply_to` answer further requests. Returns a frame that must go through the
// socket, or None if the next request comes from there.
Ref relay(PyObject* reply_to, PyObject* frame);

}  // namespace parley::native
