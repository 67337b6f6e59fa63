#include "experiment/modules/compile.hpp"

#include <cstdlib>
#include <set>

#include "experiment/modules/build_cache.hpp"
#include "experiment/modules/installation.hpp"
#include "experiment/modules/source_folder.hpp"
#include "experiment/modules/tool.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/replace.hpp"

namespace parley::cli {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

Words operator+(Words front, const Words& back) {
  front.insert(front.end(), back.begin(), back.end());
  return front;
}

std::string include_line(const fs::path& header) {
  return "#include \"" + header.string() + "\"\n";
}

class ModuleBuild {
 public:
  ModuleBuild(const fs::path& source, bool optimize)
      : source_(source), folder_(read_source_folder(source, installation().includes)), optimize_(optimize) {
    if (const char* program = secure_getenv("PARLEY_CXX")) compiler_.front() = program;
  }

  fs::path run() const {
    const std::vector<BuildCache::Object> objects = compile();
    Words command = compiler_ + Words{"-shared", "-Wl,--no-undefined", "-Wl,-Bsymbolic"};
    for (const BuildCache::Object& object : objects) command.push_back(object.file);
    Words identities{file_identity(installation().library)};
    command.emplace_back("-Wl,--start-group");
    for (const std::string& library : libraries_of(objects)) {
      command.push_back(built_in_library(library));
      identities.push_back(file_identity(command.back()));
    }
    command = command + Words{"-Wl,--end-group", installation().library};
    const std::string name = digest_of(command + identities) + ".so";
    if (!fs::exists(cache_.entry(name))) {
      run_tools({command + Words{"-o", cache_.draft(name)}}, source_ + ": the protocol does not link");
      cache_.publish(name, name);
    }
    return cache_.entry(name);
  }

 private:
  fs::path write_entry_point() const {
    std::string includes = include_line(folder_.protocol);
    for (const fs::path& map : folder_.model_maps) includes += include_line(map);
    if (optimize_) includes += include_line("experiment/modules/hot_loops.hpp");
    std::string text = faults::read_file(installation().includes.front() / "experiment/modules/protocol_module.cpp.in");
    replace_all(text, "@NAME@", folder_.protocol.stem().string());
    replace_all(text, "@FAMILY@", "user");
    replace_all(text, "@RELEASE@", PARLEY_VERSION);
    replace_all(text, "@HOT_LOOPS@", optimize_ ? "&parley::cli::kHotLoops<ExportedProtocol>" : "nullptr");
    replace_all(text, "@INCLUDES@", includes);
    return cache_.write(digest_of({text}) + ".cpp", text);
  }

  Words compile_flags() const {
    // A new header can hide one that was included before, so the list of headers is part of every key.
    Words layout(folder_.headers.begin(), folder_.headers.end());
    for (const auto& [path, header] : folder_.aliases) layout = layout + Words{path, header};
    const fs::path aliases = digest_of(layout);
    for (const auto& [path, header] : folder_.aliases) cache_.write(aliases / path, include_line(header));
    Words flags = compiler_ + Words{optimize_ ? "-O3" : "-O1", "-fPIC",          "-fvisibility=hidden",
                                    "-Werror=return-type",     "-fmax-errors=3", "-iquote",
                                    cache_.entry(aliases),     "-iquote",        folder_.root};
    for (const fs::path& include : installation().includes) flags.push_back("-I" + include.string());
    return flags;
  }

  std::vector<BuildCache::Object> compile() const {
    constexpr int kAttempts = 3;
    const Words flags = compile_flags();
    const Words sources = Words{write_entry_point()} + Words(folder_.sources.begin(), folder_.sources.end());
    Words keys;
    std::vector<BuildCache::Object> objects;
    for (const std::string& source : sources) {
      keys.push_back(digest_of(flags + Words{source, file_identity(compiler_.front())}));
      objects.push_back(cache_.find_object(keys.back()));
    }
    for (int attempt = 0;; ++attempt) {
      std::vector<Words> commands;
      for (std::size_t index = 0; index < sources.size(); ++index)
        if (objects[index].file.empty())
          commands.push_back(flags + Words{"-MMD", "-MT", "object", "-MF", cache_.draft(keys[index] + ".d"), "-c",
                                           sources[index], "-o", cache_.draft(keys[index] + ".o")});
      if (commands.empty()) return objects;
      if (attempt == kAttempts) throw InputError(source_, "", "the files keep changing while they are compiled");
      note_build("compiling " + folder_.protocol.stem().string());
      const fs::file_time_type started = cache_.now();
      run_tools(commands, source_ + ": the protocol does not compile");
      // Cached objects are looked up again: an edit meanwhile must not mix two versions of a header.
      for (std::size_t index = 0; index < sources.size(); ++index)
        objects[index] =
            objects[index].file.empty() ? cache_.keep_object(keys[index], started) : cache_.find_object(keys[index]);
    }
  }

  // The built-in code whose headers the user's files include.
  std::set<std::string> libraries_of(const std::vector<BuildCache::Object>& objects) const {
    std::set<std::string> libraries;
    for (const BuildCache::Object& object : objects) {
      for (const std::string& input : object.inputs) {
        if (std::ranges::count(folder_.headers, fs::path(input)) +
                std::ranges::count(folder_.sources, fs::path(input)) >
            0)
          continue;
        const fs::path header = fs::path(input).lexically_relative(installation().includes.front());
        for (const fs::path& unit : {header.parent_path(), header.parent_path() / header.stem()})
          if (const auto found = installation().libraries.find(unit); found != installation().libraries.end())
            libraries.insert(found->second.begin(), found->second.end());
      }
    }
    return libraries;
  }

  std::string source_;
  SourceFolder folder_;
  bool optimize_;
  Words compiler_ = installation().compiler;
  BuildCache cache_;
};

}  // namespace

fs::path module_of_source(const fs::path& source, bool optimize) {
  if (fs::is_directory(source)) return ModuleBuild(source, optimize).run();
  if (source.extension() == ".so" && fs::is_regular_file(source)) return source;
  throw InputError(source.string(), "", "--source expects the folder of a protocol, or a module (.so) built from one");
}

}  // namespace parley::cli
