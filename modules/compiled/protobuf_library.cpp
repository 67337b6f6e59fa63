#include "modules/compiled/protobuf_library.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "modules/build_cache.hpp"
#include "modules/installation.hpp"
#include "modules/libraries.hpp"
#include "modules/tool.hpp"
#include "modules/toolchain.hpp"
#include "support/document_file.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"

namespace parley::modules {
namespace {

class ProtobufBuild {
 public:
  using Path = std::filesystem::path;
  using Command = std::vector<std::string>;

  ProtobufBuild(const SourceFolder& folder, Dependencies dependencies)
      : folder_(folder), dependencies_(std::move(dependencies)), sources_(folder.generated_sources) {
    for (const Path& schema : folder.schemas)
      if (lacks_header(schema)) schemas_.push_back(schema);
  }

  Dependencies run() {
    const auto is_included = [&](const Path& schema) {
      return std::ranges::count(folder_.included, header_of(schema).filename(), &Path::filename) > 0;
    };
    const bool generates = std::ranges::any_of(schemas_, is_included);
    find_archived_schemas();
    if (!generates && sources_.empty() && archived_.empty()) return dependencies_;
    const BuildCache cache;
    if (generates) generate(cache);
    add_protobuf();
    for (const auto* inputs : {&folder_.schemas, &folder_.generated_sources})  // for the module's digest
      dependencies_.library_files.insert(dependencies_.library_files.end(), inputs->begin(), inputs->end());
    const Path library = compile(cache);
    dependencies_.link_flags.insert(dependencies_.link_flags.begin(), library);
    return dependencies_;
  }

 private:
  static bool is_protobuf(const Path& flag) {
    return flag.native().starts_with("-lprotobuf") || flag.filename().native().starts_with("libprotobuf");
  }

  // protoc defines a descriptor table for each .proto file, in the object that has its classes.
  void find_archived_schemas() {
    for (const Path& file : library_files_of(dependencies_, compiler_command().front())) {
      if (file.extension() != ".a" || is_protobuf(file)) continue;
      std::istringstream symbols(run_until_stopped({"nm", "-g", "--defined-only", "-P", file}, nullptr).output);
      for (std::string line; std::getline(symbols, line);) {
        if (!line.starts_with("descriptor_table_")) continue;
        archived_.insert("-Wl,--undefined=" + line.substr(0, line.find(' ')));
        archives_.insert(file);
      }
    }
  }

  // Generated code also needs the libraries that Protobuf does, such as Abseil. It is the Protobuf that the user names,
  // or else that of protoc.
  void add_protobuf() {
    std::string search = "PKG_CONFIG_PATH=";
    for (const std::string& flag : dependencies_.link_flags) {
      if (flag.starts_with("-L")) search += flag.substr(2) + "/pkgconfig:";
      if (flag.starts_with('/') && is_protobuf(flag)) search += Path(flag).parent_path().string() + "/pkgconfig:";
    }
    search += program_on_path("protoc").parent_path().string() + "/../lib/pkgconfig:" + variable_or("PKG_CONFIG_PATH");
    const bool is_named = std::ranges::any_of(dependencies_.link_flags, is_protobuf);
    const ToolRun found = run_until_stopped({"env", search, "pkg-config", "--cflags", "--libs", "protobuf"}, nullptr);
    std::istringstream words(found.status == 0 ? found.output : "-lprotobuf");  // enough before release 22
    for (std::string word; words >> word;) {
      const bool compiles = word.starts_with("-I") || word.starts_with("-D");
      if (is_named && is_protobuf(word)) continue;
      (compiles ? dependencies_.compile_flags : dependencies_.link_flags).push_back(word);
      if (word.starts_with("-L")) dependencies_.link_flags.push_back("-Wl,-rpath," + word.substr(2));
    }
  }

  Path header_of(const Path& schema) const {
    return schema.lexically_relative(folder_.root).replace_extension(".pb.h");
  }

  bool lacks_header(const Path& schema) const {
    const Path header = header_of(schema);
    const auto has_it = [&](const std::string& flag) {
      return flag.starts_with("-I") && (exists(flag.substr(2) / header) || exists(flag.substr(2) / header.filename()));
    };
    return std::ranges::count(folder_.headers, header.filename(), &Path::filename) == 0 &&
           std::ranges::none_of(dependencies_.compile_flags, has_it);
  }

  // protoc takes milliseconds, so it always runs, and its output names the cache's entry.
  void generate(const BuildCache& cache) {
    const Path out = cache.draft("protoc");
    create_directories(out);
    Command command{"protoc", "--proto_path=" + folder_.root.string(), "--cpp_out=" + out.string()};
    command.insert(command.end(), schemas_.begin(), schemas_.end());
    run_tools({command}, folder_.root.string() + ": the .proto files do not compile");
    std::vector<Path> files;
    Command digests;
    for (const Path& schema : schemas_)
      for (const char* ending : {".h", ".cc"}) {
        files.push_back(header_of(schema).replace_extension(ending));
        digests.push_back(files.back().string() + digest_of_file(out / files.back()));
      }
    const Path entry = digest_of(digests);
    for (const Path& file : files) {
      const Path kept = cache.write(entry / file, support::read_file(out / file));
      if (file.extension() == ".cc") sources_.push_back(kept);
    }
    dependencies_.compile_flags.push_back("-I" + cache.entry(entry).string());
  }

  Path compile(const BuildCache& cache) const {
    const Command compiler = compiler_command();
    Command flags = compiler;
    flags.insert(flags.end(), {"-O1", "-fPIC", "-w", "-I" + folder_.root.string()});
    flags.insert(flags.end(), dependencies_.compile_flags.begin(), dependencies_.compile_flags.end());
    const Toolchain toolchain = describe_toolchain(flags);
    Command link = compiler;
    link.emplace_back("-shared");
    for (const Path& source : sources_) link.push_back(object_of(source, flags, toolchain, cache));
    link.append_range(archived_);
    // Protobuf itself may be a static library, of which the process must have one copy.
    link.insert(link.end(), dependencies_.link_flags.begin(), dependencies_.link_flags.end());
    Command inputs = link;
    for (const Path& archive : archives_) inputs.push_back(digest_of_file(archive));
    const std::string name = digest_of(inputs) + ".so";
    if (!exists(cache.entry(name))) {
      link.insert(link.end(), {"-o", cache.draft(name)});
      run_tools({link}, folder_.root.string() + ": the Protobuf code does not link");
      cache.publish(name, name);
    }
    return cache.entry(name);
  }

  static Path object_of(const Path& source, Command command, const Toolchain& toolchain, const BuildCache& cache) {
    command.insert(command.end(), {"-c", source});
    const std::string key = digest_of({digest_of(command), toolchain.identity});
    if (Path found = cache.find_object(key, toolchain.search_path).file; !found.empty()) return found;
    note_build("compiling " + source.filename().string());
    command.insert(command.end(),
                   {"-MD", "-MT", "object", "-MF", cache.draft(key + ".d"), "-o", cache.draft(key + ".o")});
    const std::filesystem::file_time_type started = cache.now();
    run_tools({command}, source.string() + " does not compile");
    Path kept = cache.keep_object(key, started, toolchain.search_path).file;
    if (kept.empty()) throw InputError(source.string(), "", "the file changed while it was compiled");
    return kept;
  }

  const SourceFolder& folder_;
  Dependencies dependencies_;
  std::vector<Path> sources_;
  std::vector<Path> schemas_;       // that have no header yet
  std::set<Path> archives_;         // static libraries with generated classes
  std::set<std::string> archived_;  // the linker's flags that take those classes from them
};

}  // namespace

Dependencies with_protobuf_library(const SourceFolder& folder, Dependencies dependencies) {
  return ProtobufBuild(folder, std::move(dependencies)).run();
}

}  // namespace parley::modules
