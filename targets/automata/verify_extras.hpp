// What `verify` tells beside its verdicts: certificates, vacuity, tightest resilience conditions.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "verbs/command/listener.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {

struct VerifyExtras {
  bool vacuity = false;
  bool tightest = false;
  // A folder; or a file that ends in .smt2, for one specification.
  std::optional<std::filesystem::path> certificate = std::nullopt;

  bool any() const { return vacuity || tightest || certificate.has_value(); }
};

// Throws InputError when the certificates of several specifications are to go into one file. Before any work.
void check_extras(const VerifyExtras& extras, const std::vector<verbs::ModelResult>& models,
                  const VerifyOptions& options);

// Tells what was found, and adds it to the notes and facts of `result`, which to_verb_result made of the
// same models. Changes no verdict, and ends with the options' end and stop. Throws EnvironmentError when a certificate
// cannot be written.
void add_extras(const VerifyExtras& extras, const std::vector<verbs::ModelResult>& models, const VerifyOptions& options,
                verbs::Listener& listener, VerbResult& result);

}  // namespace parley::targets
