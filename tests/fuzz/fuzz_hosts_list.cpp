// Any text: hosts whose parts are harmless as words of a command, or an InputError.
#include "deploy/fleet/ansible_files.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of("a\n  me@b.example=10.0.0.2:7000 # the second\n\nc=[::1]:80\nd=fe80::1%eth0\r\n"),
          input_of("all:\n  vars: &v {u: me, ansible_user: '{{ u }}'}\n  children:\n    a:\n      hosts:\n        "
                   "w[1:2]: {<<: *v}\n"),
          input_of("[defaults]\nremote_user = 'me' ; who\nremote_port: 22\n[ssh_connection]\nssh_args=-C\n"),
          input_of("n[01-03,7],m slots=2\nk:4\n"),
          input_of("[a]\nw[a:c]:22 ansible_host='x' parley_listen=y\n[b:children]\na\n[b:vars]\nansible_user = u\n")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  for (const auto& [name, variable] :
       deploy::hosts::parse_ansible_config(fuzz::text_of(data, size), "fuzz", [](const auto&) {}))
    check(!variable.value.value_or("").empty() && variable.origin.line > 0, "a default has a value and a line");
  try {
    for (const deploy::hosts::Host& host : deploy::hosts::parse_host_file(fuzz::text_of(data, size), "fuzz")) {
      check(cluster::is_host_name(host.name), "a host has a name");
      check(host.user.empty() || deploy::hosts::is_user_name(host.user), "a user is no option");
      for (const std::string& part : {host.address, host.listen})
        check(part.empty() || cluster::is_host_name(part), "no part is an option or has a meaning for a shell");
    }
  } catch (const InputError& error) {
    check(error.file() == "fuzz" && !error.expectation().empty(), "the error names file and expectation");
  }
  return 0;
}
