#include "deploy/fleet/bundle.hpp"

#include <algorithm>
#include <dlfcn.h>
#include <fstream>
#include <map>
#include <sstream>
#include <sys/utsname.h>
#include <zlib.h>

#include "deploy/fleet/runtime.hpp"
#include "gpu/cuda/library.hpp"
#include "modules/build_cache.hpp"
#include "modules/installation.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/error.hpp"
#include "verbs/core/hosted.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr const char* kHostedProgram = "protocol";

// Arguments: the architecture, then digest, size and name of each file, then "end" and the agent's arguments. Files are
// kept under their digests and linked into a private folder, so hosts may share a home folder, and builds cannot mix.
// It is one line, because the login shell may be csh. $ORIGIN keeps the libraries from the host's own programs.
constexpr const char* kInstallScript =
    R"sh([ "$(uname -sm)" = "$1" ] || { echo "it is $(uname -sm), not $1" >&2; exit 2; }; )sh"
    R"sh(echo; echo '{"logged_in":true}'; IFS= read -r f || exit 2; )sh"
    R"sh(umask 077; cd; mkdir -p -- "$f/files" && cd -P -- "$f" && r=$(mktemp -d "$PWD/run-XXXXXX") || exit 2; )sh"
    R"sh(trap 'rm -rf "$r"' EXIT; trap 'exit 2' HUP INT PIPE TERM; shift; )sh"
    // ssh buffers megabytes, so only the host can tell that a slow copy moves. It prints a line while its folder grows.
    R"sh((while sleep 1 >/dev/null 2>&1 && s=$(ls -ln "$r" 2>/dev/null); do [ "$s" = "$o" ] || echo; o=$s; done) & )sh"
    R"sh(w=$!; z=false; command -v gzip >/dev/null && z=true; )sh"
    R"sh(until [ "$1" = end ]; do [ -f "files/$1" ] || { echo "{\"wants\":\"$1\",\"gzip\":$z}"; read -r n && )sh"
    R"sh(if $z; then head -c "$n" >"$r/part.gz" && gzip -d "$r/part.gz"; else head -c "$n" >"$r/part"; fi && )sh"
    R"sh([ $(wc -c <"$r/part") -eq "$2" ] && chmod 700 "$r/part" && )sh"
    // Hosts may share the folder, and a link to a file fails while another host replaces that file.
    R"sh({ ln "$r/part" "files/$1" 2>/dev/null || [ -f "files/$1" ] || mv "$r/part" "files/$1"; } && )sh"
    R"sh(rm -f "$r/part"; } || exit 2; )sh"
    R"sh(d=$r/$3; { [ -d "${d%/*}" ] || mkdir -p "${d%/*}"; } && ln "files/$1" "$d" || exit 2; shift 3; done; )sh"
    R"sh(kill $w 2>/dev/null; wait $w 2>/dev/null; shift; cd "$r" && )sh"
    R"sh(LD_LIBRARY_PATH='$ORIGIN'"${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" ./parley agent --out "$r/work" "$@")sh";

std::filesystem::path file_holding(const void* address) {
  Dl_info found{};
  if (dladdr(address, &found) == 0) throw EnvironmentError("cannot locate the code that the hosts need");
  return std::filesystem::canonical(found.dli_fname);
}

BundleFile bundle_file(std::string name, std::string bytes) {
  std::string digest = modules::digest_of({bytes});
  return {std::move(name), std::move(bytes), std::move(digest)};
}

// A device's driver is the host's. It may ask for parts of the C library that this program has not loaded.
void add_libraries(std::map<std::string, std::filesystem::path>& files) {
  for (const auto& library : loaded_libraries()) {
    const auto is_it = [&](const auto& file) { return equivalent(file.second, library.second); };
    if (std::ranges::none_of(files, is_it) && library.second.parent_path() != modules::installation().modules)
      files.insert(library);
  }
  const std::string cuda = gpu::find_cuda_library();
  if (cuda.empty() || !files.contains("libc.so.6")) return;
  files[gpu::kCudaLibraryFile] = cuda;
  for (const char* name : {"libdl.so.2", "libpthread.so.0", "librt.so.1"})
    if (const auto part = files.at("libc.so.6").parent_path() / name; exists(part)) files[name] = part;
}

// A compiled program lies beside the libraries, which it then finds too.
std::string name_on_hosts(const std::filesystem::path& source) {
  if (verbs::hosted_protocol() == nullptr) return "protocol.so";
  return source.extension() == ".py" ? "source/" + source.filename().string() : kHostedProgram;
}

// What the program imports from outside its folder must be installed on the hosts.
void add_python(const std::filesystem::path& source, std::map<std::string, std::filesystem::path>& files) {
  for (const std::string& name : verbs::hosted_protocol()->files)
    if (!name.starts_with("../")) files["source/" + name] = source.parent_path() / name;
  for (const auto& file : std::filesystem::directory_iterator(modules::installation().data / "python/parley"))
    if (file.path().extension() == ".py") files["python/parley/" + file.path().filename().string()] = file;
}

// An installation that can build nothing.
std::string agent_settings() {
  const nlohmann::json none = nlohmann::json::array();
  const nlohmann::json settings{{"data", "."},
                                {"includes", none},
                                {"compiler", none},
                                {"build", none},
                                {"builds_studies", false},
                                {"protocols", modules::installation().protocols},
                                {"studies", none},
                                {"libraries", nlohmann::json::object()}};
  return settings.dump();
}

}  // namespace

std::string read_bytes(const std::filesystem::path& file) {
  const std::ifstream in(file, std::ios::binary);
  if (!in) throw EnvironmentError("cannot read " + file.string());
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return std::move(bytes).str();
}

// The fastest level: the default one takes three times as long for a tenth less.
std::string gzipped(std::string bytes) {
  constexpr int kGzipFrame = 16;
  z_stream stream{};
  if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, MAX_WBITS + kGzipFrame, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY) !=
      Z_OK)
    throw EnvironmentError("no memory to compress the program");
  std::string packed(deflateBound(&stream, bytes.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(bytes.data());
  stream.avail_in = static_cast<uInt>(bytes.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  const int status = deflate(&stream, Z_FINISH);
  deflateEnd(&stream);
  if (status != Z_STREAM_END) throw EnvironmentError("cannot compress the program");
  return packed.substr(0, stream.total_out);
}

Bundle make_bundle(const std::vector<SweepPoint>& points, bool is_shipped) {
  std::map<std::string, std::filesystem::path> files{{"parley", "/proc/self/exe"},
                                                     {kLibraryName, modules::installation().library}};
  const auto add_module = [&](const std::filesystem::path& file) {
    files["modules/" + file.filename().string()] = file;
  };
  for (const auto& [name, file] : loaded_libraries())
    if (name.starts_with("plugin_")) add_module(file);
  const std::vector<std::string> source = modules::user_module_arguments();
  if (!source.empty()) files[name_on_hosts(source[1])] = source[1];
  if (verbs::hosted_protocol() != nullptr && source[1].ends_with(".py")) add_python(source[1], files);
  for (const SweepPoint& point : points) {
    if (!modules::user_module_arguments(point.experiment.protocol).empty()) continue;
    const std::filesystem::path file = file_holding(modules::loaded_module(point.experiment.protocol).table);
    add_module(file);
    if (file.stem() != point.experiment.protocol) add_module(modules::built_in_module("catalog"));
  }
  if (is_shipped) add_libraries(files);
  Bundle bundle{bundle_file("parley.json", agent_settings())};
  for (const auto& [name, file] : files)
    bundle.push_back(bundle_file(name, is_shipped && (name == "parley" || name == kHostedProgram)
                                           ? with_own_loader(read_bytes(file))
                                           : read_bytes(file)));
  return bundle;
}

std::vector<std::string> ssh_command(const Host& host) {
  std::vector<std::string> words{"ssh", "-T", "-o", "BatchMode=yes", "-o", "RemoteCommand=none"};
  if (host.ssh_port != 0) words.insert(words.end(), {"-p", std::to_string(host.ssh_port)});
  if (!host.identity_file.empty()) words.insert(words.end(), {"-i", host.identity_file});
  words.push_back(host.user.empty() ? host.name : host.user + "@" + host.name);
  return words;
}

std::vector<std::string> launch_command(const Host& host, const HostsCommand& given, const Bundle& bundle,
                                        const std::filesystem::path& out) {
  std::vector<std::string> source = modules::user_module_arguments();
  if (host.name.empty()) {
    source.insert(source.begin(),
                  {std::filesystem::read_symlink("/proc/self/exe"), "agent", "--out", out / ".parley-work"});
    return source;
  }
  if (source.size() > 2) throw InputError("command line", "--sanitize", "cannot be used on other hosts");
  utsname system{};
  uname(&system);
  std::vector<std::string> words{"sh", "-c", kInstallScript, "sh",
                                 std::string(std::data(system.sysname)) + " " + std::data(system.machine)};
  for (const BundleFile& file : bundle)
    words.insert(words.end(), {file.digest, std::to_string(file.bytes.size()), file.name});
  words.emplace_back("end");
  if (!source.empty()) words.insert(words.end(), {"--source", name_on_hosts(source[1])});
  if (given.launcher == "ssh") {
    std::vector<std::string> login = ssh_command(host);
    login.push_back(cluster::shell_line(words));
    return login;
  }
  if (!host.user.empty() || host.ssh_port != 0 || !host.identity_file.empty())
    throw InputError("command line", "--launcher", "expected ssh for a host with a user name, port or key");
  // Both would otherwise confine all nodes of the host to one core.
  if (given.launcher == "mpirun") {
    words.insert(words.begin(), {"mpirun", "--bind-to", "none", "-n", "1", "--host", host.name});
  } else {
    words.insert(words.begin(), {"srun", "--nodes=1", "--ntasks=1", "--overlap", "--cpu-bind=none", "--unbuffered",
                                 "--nodelist=" + host.name});
  }
  return words;
}

}  // namespace parley::deploy::hosts
