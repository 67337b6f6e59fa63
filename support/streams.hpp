// Writing to standard output and standard error.
#pragma once

#include <fmt/format.h>
#include <string>
#include <string_view>
#include <utility>

namespace parley::support {

// Makes sure that standard input, output and error are open, be it on nothing: else the next file to be opened would
// become one of them. Before anything else.
void open_streams();

// Writes to standard output. Never throws: a full disk must not cost the results that go elsewhere, and a reader that
// has seen enough (`| head`) is no error at all. finish_output() tells.
void say_text(std::string_view text);

template <class... Values>
void say(fmt::format_string<Values...> format, Values&&... values) {
  say_text(fmt::format(format, std::forward<Values>(values)...));
}

// Writes out what was said so far, for whoever watches. Never throws.
void flush_output();

// Writes out what is left. Throws EnvironmentError when something that was said could not be written.
void finish_output();

// One message on standard error, whatever names and values `text` holds: they must not begin another, nor reach the
// terminal as a command, nor fill it. Only an indented line continues it.
void complain(std::string text);

}  // namespace parley::support
