#include "support/streams.hpp"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

#include "support/error.hpp"

namespace parley::support {
namespace {

int output_error = 0;  // the first one; standard output is one a program

void note_error() {
  if (output_error == 0) output_error = errno;
}

}  // namespace

void open_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (fcntl(stream, F_GETFD) == -1) static_cast<void>(open("/dev/null", O_RDWR));  // the lowest free number: this one
}

void say_text(std::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size()) note_error();
}

void flush_output() {
  if (std::fflush(stdout) != 0) note_error();
}

void finish_output() {
  flush_output();
  if (output_error != 0 && output_error != EPIPE)
    throw EnvironmentError(std::string("cannot write to standard output: ") +
                           std::generic_category().message(output_error));
}

void complain(std::string text) {
  constexpr std::size_t kLongest = 1000;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool continues = text.compare(at, 3, "\n  ") == 0;  // an indented line cannot pass for another message
    if (!continues && (static_cast<unsigned char>(text[at]) < 0x20 || text[at] == 0x7f)) text[at] = '?';
  }
  if (text.size() > kLongest) text.replace(kLongest / 2, text.size() - kLongest, " ... ");
  fmt::print(stderr, "parley: {}\n", text);
}

}  // namespace parley::support
