// The verdicts on what the programs of one run say themselves: in their logs, and through an Antithesis SDK.
#pragma once

#include "experiment/result.hpp"
#include "targets/servers/description.hpp"

namespace parley::servers {

class Assertions {
 public:
  explicit Assertions(const Description& description);

  // Both return whether the line is the first to violate some property.
  bool take_log(std::uint32_t node, const std::string& line);
  bool take_sdk_output(std::uint32_t node, std::string_view line);

  std::vector<PropertyVerdict> verdicts() const;
  bool is_violated() const { return is_violated_; }

 private:
  void declare(const std::string& property, bool must_be_seen);
  void witness(const std::string& property, experiment::VerdictReason reason);
  bool violate(const std::string& property, std::string note);

  const std::vector<LogRule>& rules_;
  std::map<std::string, PropertyVerdict> verdicts_;
  std::map<std::string, std::pair<std::string, bool>> kinds_;  // by property: its type, and whether it must be hit
  bool is_violated_ = false;
};

}  // namespace parley::servers
