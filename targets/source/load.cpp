#include "targets/source/load.hpp"

#include "experiment/modules/hosted.hpp"
#include "experiment/modules/installation.hpp"
#include "experiment/modules/loaded.hpp"
#include "experiment/modules/module.hpp"
#include "experiment/modules/probes.hpp"
#include "targets/compiled/compile.hpp"
#include "targets/compiled/source_folder.hpp"

namespace parley::cli {

void load_user_module(const std::filesystem::path& file, const std::filesystem::path& source) {
  offer_probe(*keep_user_module(file).table, [from = source.empty() ? file : source] { return probe_of_source(from); });
}

void load_user_source(const std::filesystem::path& source, const BuildOptions& options) {
  if (const auto hosted = hosted_source(source)) return keep_hosted(host_protocol(*hosted), *hosted);
  const std::filesystem::path file = module_of_source(source, options);
  std::vector<std::filesystem::path> files;
  if (std::filesystem::is_directory(source)) {
    const SourceFolder folder = read_source_folder(source, installation().includes);
    files = folder.headers;
    files.insert(files.end(), folder.sources.begin(), folder.sources.end());
  }
  offer_probe(*keep_user_module(file, files).table, [source, options] { return probe_of_source(source, options); });
}

}  // namespace parley::cli
