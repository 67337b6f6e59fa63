// Words for the commands that `up --ssh` prints.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace parley::cluster {

// A DNS name (underscores allowed), an IPv4 address, or an IPv6 address with an optional zone. Neither a shell nor ssh
// gives such a word another meaning.
bool is_host_name(std::string_view host);

// A line that a POSIX shell splits into exactly these words. Words that need no quotes get none.
std::string shell_line(const std::vector<std::string>& words);

}  // namespace parley::cluster
