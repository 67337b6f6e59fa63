// The study `gradient_coding`, which decodes in floating point, against the handlers of `coded_gradient`, which decode
// in integers.
#include <bit>
#include <gtest/gtest.h>
#include <vector>

#include "protocols/aggregation/coded_gradient/coded_gradient.hpp"
#include "studies/common/driver.hpp"
#include "studies/gradient_coding/training.hpp"

namespace parley::gradient_coding {
namespace {

void compare_step(const coded_gradient::Config& config, Workers answered) {
  Rng unused(0);
  studies::Driver<coded_gradient::Protocol> driver(config, unused);
  driver.start_all();
  driver.run([&](const studies::Packet& packet) {
    return packet.to != coded_gradient::kServer || ((answered >> (packet.key.from.value - 1)) & 1) != 0;
  });
  ASSERT_EQ(driver.outputs().size(), 1U);
  const coded_gradient::StepTaken& step = driver.outputs()[0].output;
  EXPECT_EQ(coded_gradient::bits_of(step.answered), answered);

  std::vector<std::vector<double>> gradients;
  for (std::uint32_t chunk = 0; chunk < coded_gradient::workers_of(config); ++chunk) {
    const coded_gradient::Gradient partial = coded_gradient::partial_gradient(config, chunk, 1, step.model);
    gradients.emplace_back(partial.begin(), partial.end());
  }
  const Code code = coded_gradient::code_of(config);
  const std::vector<double> model = decoded_gradient(code, gradients, answered, decoder_of(code, answered));
  for (std::size_t at = 0; at < config.length; ++at)
    EXPECT_NEAR(static_cast<double>(step.gradient[at]), model[at], 0.51) << "workers " << answered;
}

TEST(GradientDifferential, EveryStragglerSetGivesTheSameEstimate) {
  for (const DesignKind design : {DesignKind::kFano, DesignKind::kCyclic})
    for (const std::uint32_t parts : {1U, 2U, 3U})
      for (Workers answered = 0; answered < 1U << 7; ++answered) {
        const auto stragglers = static_cast<std::uint32_t>(7 - std::popcount(answered));
        if (stragglers > 3) continue;
        compare_step({.n = 8, .t = stragglers, .length = 6, .design = design, .degree = 3, .parts = parts}, answered);
      }
}

}  // namespace
}  // namespace parley::gradient_coding
