#include "modules/hosted/config.hpp"

#include <fmt/format.h>
#include <numeric>

#include "modules/hosted/host.hpp"

namespace parley::hosted {
namespace {

constexpr std::uint64_t kMostLinks = 1'000'000;

void write_topology(const modules::ConfigSource& source, reflect::Ref lists) {
  const Topology& topology = source.topology;
  if ((topology.is_complete() ? std::uint64_t{source.n} * source.n : topology.link_count()) > kMostLinks)
    refuse_program(fmt::format("the topology has more than {} links, which is too many for a parameter", kMostLinks));
  clear_elements(lists.data);
  for (ProcessId id; id.value < source.n; ++id.value) {
    void* list = append_element(lists.data);
    const Neighbours neighbours = topology.neighbours(id, source.n);
    for (std::uint32_t at = 0; at < neighbours.size(); ++at)
      reflect::store({lists.type->parts[0]->parts[0], append_element(list)}, neighbours[at].value);
  }
}

// The program always gets a weight for each server.
std::vector<std::uint64_t> complete_stake(std::uint32_t n, reflect::Ref list) {
  std::vector<std::uint64_t> given;
  for_each_part(to_const(list), [&](reflect::ConstRef weight) { given.push_back(load(weight)); });
  for (std::uint32_t id = 0; id < n && given.empty(); ++id)
    reflect::store({list.type->parts[0], append_element(list.data)}, 1);
  return given;
}

std::optional<ConfigProblem> check_faulty_share(const Config& config, std::uint32_t resilience) {
  if (config.stake.empty()) return check_resilience(config.n, static_cast<std::uint32_t>(config.t), resilience);
  const std::uint64_t total = std::reduce(config.stake.begin(), config.stake.end());
  if (resilience == 0 || config.t <= (total - 1) / resilience) return std::nullopt;
  return ConfigProblem{"t", fmt::format("must be below 1/{} of the total stake of {}", resilience, total), true};
}

}  // namespace

ErasedConfig configure_hosted(const modules::ConfigSource& source, const ProtocolTable& table) {
  const Schema& schema = hosted_schema();
  const Box value(*schema.default_config.ref().type, schema.default_config.data());
  const reflect::Fields fields(value.ref());
  reflect::store(fields[0], source.n);
  reflect::store(fields[1], source.t);
  source.read_parameters(*schema.parameters, value.data());
  const auto config = std::make_shared<Config>(Config{{}, source.n, source.t});
  for (std::size_t index = 0; index < fields.size(); ++index) {
    const std::string_view name = schema.parameters->names[index];
    if (name == "clients") config->clients = load(to_const(fields[index]));
    if (name == schema.stake) config->stake = complete_stake(source.n, fields[index]);
    if (name == schema.topology) write_topology(source, fields[index]);
  }
  config->bytes = encoding_of(value.view());
  return {&table, config, source.n, source.t, static_cast<std::uint32_t>(config->clients), config->stake};
}

std::optional<ConfigProblem> validate_hosted(const void* erased) {
  const Schema& schema = hosted_schema();
  const Config& config = config_at(erased);
  if (config.clients > kMostHostedProcesses / 2) return ConfigProblem{"clients", "must be from 0 to 1000000"};
  if (config.t > UINT32_MAX && config.stake.empty()) return ConfigProblem{"t", "must be a number of processes"};
  if (auto problem = check_weights(config.stake, config.n)) return problem;
  const Item result = *call_host({CallKind::kValidate, config.bytes}).result;
  const auto names = schema.parameters->names;
  if (result.number > names.size()) refuse_program("validate names no parameter");
  if (result.number > 0) return ConfigProblem{std::string(names[result.number - 1]), result.data};
  // Engines take an empty list for all servers.
  if (config.t > 0 && schema.offers("fallible") && fallible_processes(erased).empty())
    return ConfigProblem{"t", "must be 0, since no process is fallible"};
  return check_faulty_share(config, schema.resilience);
}

std::vector<ProcessId> fallible_processes(const void* config) {
  WireReader reader(call_host({CallKind::kFallible, config_at(config).bytes}).result->data);
  std::vector<ProcessId> ids;
  for (std::uint64_t left = reader.number(); left > 0 && !reader.has_failed(); --left)
    ids.push_back({static_cast<std::uint32_t>(std::min<std::uint64_t>(reader.number(), UINT32_MAX))});
  if (!reader.is_done()) refuse_program("a reply breaks the interface: expected a list of fallible processes");
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  return ids;
}

}  // namespace parley::hosted
