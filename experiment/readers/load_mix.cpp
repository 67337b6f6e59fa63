#include "experiment/readers/load_mix.hpp"

#include <charconv>

#include "support/error.hpp"

namespace parley::experiment {

store::Mix read_mix(const LoadSection& load) {
  store::Mix mix;
  mix.keys = load.keys;
  mix.skew = load.skew;
  mix.value_bytes = load.value_bytes;
  std::string_view rest = load.mix;
  for (std::uint32_t* const share : {&mix.gets, &mix.puts, &mix.swaps}) {
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), *share);
    const bool last = share == &mix.swaps;
    const bool ends = end == rest.data() + rest.size();
    if (error != std::errc() || *share > 1'000'000 || last != ends || (!ends && *end != ':'))
      throw InputError("command line", "--mix", "expected shares GET:SET:CAS, such as 50:40:10, found " + load.mix);
    rest.remove_prefix(std::min(rest.size(), static_cast<std::size_t>(end - rest.data()) + 1));
  }
  if (mix.gets + mix.puts + mix.swaps == 0)
    throw InputError("command line", "--mix", "expected a share above 0, found " + load.mix);
  return mix;
}

}  // namespace parley::experiment
