#include "protocols/aggregation/coded_gradient/coding.hpp"

#include <algorithm>
#include <cmath>

#include "protocols/aggregation/gradient_coding/message.hpp"
#include "support/check.hpp"

namespace parley::coded_gradient {

namespace {

using gradient_coding::Wide;

constexpr std::uint64_t kData = 1;  // the round whose samples are the data: they stay the same
constexpr std::int64_t kMostCoded = std::int64_t{1} << 50;

void add_to(Gradient& sum, const Gradient& summand) {
  for (std::size_t at = 0; at < sum.size(); ++at) sum[at] += summand[at];
}

std::int64_t rounded(Wide numerator, Wide denominator) {
  constexpr Wide kMost = Wide{1} << 62;  // reached by what a liar sends alone
  const Wide half = numerator < 0 ? -denominator / 2 : denominator / 2;
  return static_cast<std::int64_t>(std::clamp((numerator + half) / denominator, -kMost, kMost));
}

}  // namespace

gradient_coding::Workers bits_of(const ProcessSet& workers) {
  gradient_coding::Workers bits = 0;
  workers.for_each([&](ProcessId id) { bits |= gradient_coding::Workers{1} << (id.value - 1); });
  return bits;
}

gradient_coding::Code code_of(const Config& config) {
  using gradient_coding::Encoding;
  return gradient_coding::build_code(
      gradient_coding::build_design(config.design, workers_of(config), config.degree, config.edition),
      config.parts == 1 ? Encoding::kEqual : Encoding::kWhole, config.parts, config.edition, 0);
}

Gradient partial_gradient(const Config& config, std::uint32_t chunk, std::uint64_t round, const Model& model) {
  if (config.regression) return aggregation::gradient({config.length, config.edition}, ProcessId{chunk}, kData, model);
  return aggregation::mean_of(
      aggregation::input_of(aggregation::workload_of(config), ProcessId{chunk}, round, aggregation::LastSum{}), 1);
}

Gradient full_gradient(const Config& config, std::uint64_t round, const Model& model) {
  Gradient sum(config.length, 0);
  for (std::uint32_t chunk = 0; chunk < workers_of(config); ++chunk)
    add_to(sum, partial_gradient(config, chunk, round, model));
  return sum;
}

std::uint32_t coded_length(const Config& config) {
  return (config.length + config.parts - 1) / config.parts;
}

bool is_coded(const Config& config, const Gradient& coded) {
  return coded.size() == coded_length(config) && std::all_of(coded.begin(), coded.end(), [](std::int64_t number) {
           return -kMostCoded <= number && number <= kMostCoded;
         });
}

Gradient encode(const Config& config, ProcessId worker, std::uint64_t round, const Model& model) {
  return gradient_coding::coded_message<std::int64_t>(
      code_of(config), worker.value - 1, coded_length(config),
      [&](std::uint32_t chunk) { return partial_gradient(config, chunk, round, model); });
}

Gradient decode(const Config& config, const std::map<ProcessId, Gradient>& answers) {
  ProcessSet answered;
  for (const auto& [id, coded] : answers) answered.insert(id);
  if (config.stale_decoder)
    for (std::uint32_t id = 1; id < config.n; ++id) answered.insert(ProcessId{id});
  const auto decoder = gradient_coding::exact_decoder(code_of(config), bits_of(answered));
  check(decoder.has_value(), "a valid code has a decoder for all sets of answers");
  const std::size_t length = coded_length(config);
  Gradient estimate(config.length);
  for (std::size_t at = 0; at < estimate.size(); ++at) {
    Wide sum = 0;
    for (const auto& [id, coded] : answers) sum += decoder->weights[id.value - 1][at / length] * coded[at % length];
    estimate[at] = rounded(sum, decoder->denominator);
  }
  return estimate;
}

}  // namespace parley::coded_gradient
