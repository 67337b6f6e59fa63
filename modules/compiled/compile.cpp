#include "modules/compiled/compile.hpp"

#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include "checker/campaign/probe/counted_copy.hpp"
#include "experiment/result.hpp"
#include "modules/build_cache.hpp"
#include "modules/compiled/diagnostics.hpp"
#include "modules/compiled/enum_definitions.hpp"
#include "modules/compiled/protobuf_library.hpp"
#include "modules/compiled/source_folder.hpp"
#include "modules/installation.hpp"
#include "modules/tool.hpp"
#include "modules/toolchain.hpp"
#include "support/document_file.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/replace.hpp"

namespace parley::modules {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

Words operator+(Words front, const Words& back) {
  front.insert(front.end(), back.begin(), back.end());
  return front;
}

// Whether a copy of the folder would compile to the same code. Debug information, the user's flags and the aliases hold
// absolute paths, and code may ask for its own.
bool is_movable(const SourceFolder& folder, const Dependencies& dependencies, const BuildOptions& options) {
  return !options.debug && !options.sanitize && dependencies.compile_flags.empty() && folder.aliases.empty() &&
         !folder.asks_for_path;
}

std::string include_line(const fs::path& header) {
  return "#include \"" + header.string() + "\"\n";
}

constexpr const char* kInputsSuffix = ".inputs";
constexpr const char* kChecksHeader = "checker/campaign/probe/checked_iterators.hpp";

enum class BuildKind : std::uint8_t { kModule, kProbe, kForEditor };

class ModuleBuild {
 public:
  ModuleBuild(const fs::path& source, BuildKind kind, const BuildOptions& options)
      : source_(source),
        folder_(read_source_folder(source, installation().includes)),
        dependencies_(with_protobuf_library(folder_, read_dependencies(folder_.root))),
        options_(options),
        is_probe_(kind == BuildKind::kProbe),
        is_movable_(kind != BuildKind::kForEditor && is_movable(folder_, dependencies_, options)),
        cache_(is_movable_ ? folder_.root : fs::path()) {
    toolchain_ = describe_toolchain(common_flags());
    const bool is_quick = kind != BuildKind::kForEditor && !options.optimize && !options.debug && !options.sanitize;
    // A header that the user forces would be precompiled ahead of the checks.
    const auto forces_header = [](const std::string& flag) { return flag.starts_with("-include"); };
    if (std::ranges::any_of(dependencies_.compile_flags, forces_header)) return;
    if (is_quick && compiler_ == installation().compiler && kIsBuiltWithGcc) precompiled_ = precompile();
  }

  // Headers get entries too, because a protocol may have nothing else.
  nlohmann::json compile_commands() const {
    nlohmann::json entries = nlohmann::json::array();
    for (const auto& [files, language] : {std::pair{&folder_.headers, "c++-header"}, {&folder_.sources, "c++"}})
      for (const fs::path& file : *files)
        entries.push_back({{"directory", folder_.root.string()},
                           {"file", file.string()},
                           {"arguments", compile_command() + Words{"-x", language, "-c", file}}});
    return entries;
  }

  Words compile_command() const { return compile_flags() + place_flags(); }

  fs::path run() const {
    std::vector<BuildCache::Object> objects;
    // Again if an enumeration was edited meanwhile.
    for (fs::path used, found; (found = write_enum_definitions()) != used; used = found) objects = compile(found);
    Words command = compiler_ + Words{"-shared", "-Wl,--no-undefined", "-Wl,-Bsymbolic"};
    for (const BuildCache::Object& object : objects) command.push_back(object.file);
    Words identities = Words{file_identity(installation().library)} + dependency_digests();
    command.emplace_back("-Wl,--start-group");
    for (const std::string& library : libraries_of(objects)) {
      command.push_back(built_in_library(library));
      identities.push_back(file_identity(command.back()));
    }
    command = command + Words{"-Wl,--end-group", installation().library} + dependencies_.link_flags;
    if (options_.sanitize) command.emplace_back("-fsanitize=address");
    if (is_probe_) identities.push_back(folder_.root);
    const std::string name = digest_of(command + identities) + ".so";
    if (!fs::exists(cache_.entry(name))) {
      run_tools({command + Words{"-o", cache_.draft(name)}}, source_ + ": the protocol does not link",
                [](const std::string& output) { return shorten_link_errors(output); });
      if (is_probe_) {
        cache_.write(name + ".gcno", support::read_file(cache_.notes_of(objects.front())));
        cache_.write(name + faults::kSourceFolderSuffix, folder_.root.native());
      }
      cache_.write(name + kInputsSuffix, digest_of_inputs(objects));
      cache_.publish(name, name);
    }
    return cache_.entry(name);
  }

 private:
  Words dependency_digests() const {
    Words digests;
    for (const fs::path& file : library_files_of(dependencies_, compiler_.front()))
      digests.push_back(digest_of_file(file));
    return digests;
  }

  std::string digest_of_inputs(const std::vector<BuildCache::Object>& objects) const {
    std::set<std::string> parts(precompiled_.contents.begin(), precompiled_.contents.end());
    for (const BuildCache::Object& object : objects) parts.insert(object.contents.begin(), object.contents.end());
    for (const std::string& library : libraries_of(objects)) parts.insert(digest_of_file(built_in_library(library)));
    return digest_of(Words(parts.begin(), parts.end()) + Words{toolchain_.macros} + dependency_digests());
  }

  // How keys and generated code name a file.
  std::string name_of(const fs::path& file) const {
    return is_movable_ && file.native().starts_with((folder_.root / "").native())
               ? file.lexically_relative(folder_.root)
               : file;
  }

  // The flags that say where the folder is. The keys of a movable one leave them out.
  Words place_flags() const {
    Words flags{"-iquote", folder_.root};
    if (is_movable_) flags.push_back("-fmacro-prefix-map=" + (folder_.root / "").string() + "=");
    if (is_probe_) flags.push_back("-DPARLEY_SOURCE_FOLDER=\"" + folder_.root.string() + "\"");
    return flags;
  }

  std::string key_of(const Words& words) const {
    return digest_of(words + Words{toolchain_.identity} + (is_movable_ ? Words{} : place_flags()));
  }

  fs::path write_entry_point() const {
    std::string includes = include_line(name_of(folder_.protocol));
    for (const fs::path& file : is_probe_ ? folder_.sources : folder_.model_maps)
      if (file != folder_.refinement) includes += include_line(name_of(file));
    if (options_.optimize) includes += include_line("modules/hot_loops.hpp");
    std::string text = support::read_file(installation().includes.front() / "modules/compiled" /
                                          (is_probe_ ? "probe_module.cpp.in" : "protocol_module.cpp.in"));
    replace_all(text, "@FOLDER_LITERAL@", "PARLEY_SOURCE_FOLDER");
    replace_all(text, "@NAME@", folder_.protocol.stem().string());
    replace_all(text, "@FAMILY@", "user");
    replace_all(text, "@RELEASE@", PARLEY_VERSION);
    replace_all(text, "@HOT_LOOPS@", options_.optimize ? "&parley::modules::kHotLoops<ExportedProtocol>" : "nullptr");
    replace_all(text, "@INCLUDES@", includes);
    return cache_.write(digest_of({text}) + ".cpp", text);
  }

  Words common_flags(const Words& before_users = {}) const {
    // The probe's branches guide a campaign, so they are the same with --debug.
    const char* level = options_.debug && !is_probe_ ? "-O0" : "-O1";
    Words flags = compiler_ + Words{options_.optimize ? "-O3" : level, "-fPIC", "-fvisibility=hidden"};
    if (options_.debug || options_.sanitize) flags.emplace_back(options_.debug ? "-g" : "-g1");
    // Every build has the same checks, so that no verb passes what another fails. So does cmake/Library.cmake.
    flags.emplace_back("-D_GLIBCXX_ASSERTIONS");
    for (const fs::path& include : installation().includes) flags.push_back("-I" + include.string());
    return flags + before_users + dependencies_.compile_flags;
  }

  static fs::path sanitizer_hooks() {
    return installation().includes.front() / "modules/compiled/sanitizer_module.cpp.in";
  }

  Words sanitizer_flags(const std::string& source) const {
    if (!options_.sanitize) return {};
    if (source == sanitizer_hooks().native()) return {"-x", "c++"};
    return {"-fsanitize=address,signed-integer-overflow,integer-divide-by-zero,shift,bounds",
            "-fsanitize-recover=address", "-fsanitize-coverage=trace-pc", "-fno-omit-frame-pointer",
            "-fno-optimize-sibling-calls"};
  }

  // Parsing Parley's headers is half the work of a build after an edit. GCC reads the header itself if it cannot use
  // the precompiled one beside it.
  BuildCache::Object precompile() const {
    const std::string key = digest_of(common_flags() + Words{precompiled_text(), toolchain_.identity});
    if (BuildCache::Object found = cache_.find_object(key, toolchain_.search_path); !found.file.empty()) return found;
    note_build("precompiling Parley's headers");
    const fs::path source = cache_.write(key + ".hpp", precompiled_text());
    const fs::file_time_type started = cache_.now();
    run_tools({common_flags() + Words{"-MD", "-MT", "object", "-MF", cache_.draft(key + ".d"), "-x", "c++-header",
                                      source, "-o", cache_.draft(key + ".o")}},
              source_ + ": Parley's headers do not compile");
    return cache_.keep_object(key, started, toolchain_.search_path);
  }

  std::string precompiled_text() const {
    return include_line(kChecksHeader) + include_line(is_probe_ ? "protocols/core/erase.hpp" : "modules/module.hpp");
  }

  Words first_header() const {
    const fs::path& compiled = precompiled_.file;
    if (compiled.empty()) return {"-include", kChecksHeader};
    const fs::path header = cache_.write(compiled.stem().string() + ".hpp", precompiled_text());
    std::error_code exists_or_unsupported;
    fs::create_symlink(compiled.filename(), header.string() + ".gch", exists_or_unsupported);
    // Each of GCC's garbage collections walks the whole precompiled header, so the first waits for 512 MB.
    return {"-include", header, "--param=ggc-min-heapsize=524288"};
  }

  Words compile_flags() const {
    // A new header can hide one that was included before, so the list of headers is part of every key.
    Words layout;
    for (const fs::path& header : folder_.headers) layout.push_back(name_of(header));
    for (const auto& [path, header] : folder_.aliases) layout = layout + Words{path, header};
    const fs::path aliases = digest_of(layout);
    for (const auto& [path, header] : folder_.aliases) cache_.write(aliases / path, include_line(header));
    Words flags = common_flags(first_header()) + Words{"-Werror=return-type", "-fmax-errors=3"} +
                  Words{"-iquote", cache_.entry(aliases)};
    if (!is_probe_) return flags;
    // As in cmake/ParleyAddProtocol.cmake.
    return flags + Words{"-w",
                         "--coverage",
                         "-fprofile-info-section=parley_counters",
                         "-fprofile-update=single",
                         "-fsanitize-coverage=trace-cmp",
                         "-fwhole-program"};
  }

  // The cache keeps the header in place of the preprocessor's output.
  fs::path write_enum_definitions() const {
    Words command = compile_flags() + Words{"-w", "-E", write_entry_point()};
    if (!precompiled_.file.empty()) command.emplace_back("-fpch-preprocess");
    const std::string key = key_of(command + Words{enum_definitions_header({})});
    const Words search_path = Words{folder_.root} + toolchain_.search_path;
    fs::path kept = cache_.find_object(key, search_path).file;
    for (int attempt = 0; kept.empty(); ++attempt) {
      check_attempt(attempt);
      const fs::path draft = cache_.draft(key + ".o");
      const fs::file_time_type started = cache_.now();
      run_tools({command + place_flags() + Words{"-MD", "-MT", "object", "-MF", cache_.draft(key + ".d"), "-o", draft}},
                source_ + ": the protocol does not compile");
      std::ostringstream preprocessed;
      preprocessed << std::ifstream(draft).rdbuf();
      experiment::write_text(draft, enum_definitions_header(find_enum_definitions(preprocessed.view())));
      kept = cache_.keep_object(key, started, search_path).file;
    }
    const std::string text = support::read_file(kept);
    return cache_.write(digest_of({text}) + ".hpp", text);
  }

  // The compiler refuses each type only once, and only the field walk knows in which field it lies. So that walk is
  // compiled again by itself.
  std::string explain_errors(std::string output) const {
    if (output.find("static assertion failed: Parley: ") != std::string::npos) {
      const std::string text = source_naming_refused_fields(folder_.protocol);
      const Words alone{"-fsyntax-only", "-fmax-errors=0", "-ftemplate-backtrace-limit=0",
                        cache_.write(digest_of({text}) + ".cpp", text)};
      if (ToolRun run = run_until_stopped(compile_flags() + place_flags() + alone, nullptr);
          run.output.find("kRefusedField") != std::string::npos)
        output = std::move(run.output);
    }
    return shorten_diagnostics(output, folder_.headers);
  }

  void check_attempt(int attempt) const {
    constexpr int kAttempts = 3;
    if (attempt == kAttempts) throw InputError(source_, "", "the files keep changing while they are compiled");
  }

  std::vector<BuildCache::Object> compile(const fs::path& enum_definitions) const {
    const Words flags = compile_flags() + Words{"-include", enum_definitions};
    Words sources{write_entry_point()};
    if (!is_probe_) sources.insert(sources.end(), folder_.sources.begin(), folder_.sources.end());
    if (options_.sanitize) sources.push_back(sanitizer_hooks());
    const Words search_path = Words{folder_.root} + toolchain_.search_path;
    Words keys;
    std::vector<BuildCache::Object> objects;
    for (const std::string& source : sources) {
      keys.push_back(key_of(flags + sanitizer_flags(source) + Words{name_of(source)}));
      objects.push_back(cache_.find_object(keys.back(), search_path));
    }
    for (int attempt = 0;; ++attempt) {
      std::vector<Words> commands;
      for (std::size_t index = 0; index < sources.size(); ++index)
        if (objects[index].file.empty())
          commands.push_back(flags + place_flags() + sanitizer_flags(sources[index]) +
                             Words{"-MD", "-MT", "object", "-MF", cache_.draft(keys[index] + ".d"), "-c",
                                   sources[index], "-o", cache_.draft(keys[index] + ".o")});
      if (commands.empty()) return objects;
      check_attempt(attempt);
      note_build((is_probe_ ? "instrumenting " : "compiling ") + folder_.protocol.stem().string());
      const fs::file_time_type started = cache_.now();
      run_tools(commands,
                source_ + (is_probe_ ? ": GCC must be able to compile all its sources as one file"
                                     : ": the protocol does not compile"),
                [&](const std::string& output) { return explain_errors(output); });
      // Cached objects are looked up again: an edit meanwhile must not mix two versions of a header.
      for (std::size_t index = 0; index < sources.size(); ++index)
        objects[index] = objects[index].file.empty() ? cache_.keep_object(keys[index], started, search_path)
                                                     : cache_.find_object(keys[index], search_path);
    }
  }

  // The built-in code whose headers the user's files include.
  std::set<std::string> libraries_of(const std::vector<BuildCache::Object>& objects) const {
    std::set<std::string> libraries;
    for (const BuildCache::Object& object : objects) {
      for (const std::string& input : object.inputs) {
        if (!input.starts_with(installation().includes.front().native())) continue;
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
  Dependencies dependencies_;
  BuildOptions options_;
  bool is_probe_;
  bool is_movable_;
  Words compiler_ = compiler_command();
  BuildCache cache_;
  Toolchain toolchain_;
  BuildCache::Object precompiled_;
};

}  // namespace

fs::path module_of_source(const fs::path& source, bool optimize) {
  return module_of_source(source, BuildOptions{.optimize = optimize});
}

fs::path module_of_source(const fs::path& source, const BuildOptions& options) {
  if (fs::is_directory(source)) return ModuleBuild(source, BuildKind::kModule, options).run();
  if (source.extension() == ".so" && fs::is_regular_file(source)) return source;
  throw InputError(source.string(), "", "--source expects the folder of a protocol, or a module (.so) built from one");
}

std::string digest_of_module(const fs::path& file) {
  const fs::path inputs = file.string() + kInputsSuffix;
  return digest_of_file(fs::exists(inputs) ? inputs : file);
}

fs::path write_compile_commands(const fs::path& source) {
  if (!fs::is_directory(source))
    throw InputError(source.string(), "", "--compile-commands expects the folder of a protocol");
  fs::path file = source / "compile_commands.json";
  experiment::write_text(
      file, support::write_json(ModuleBuild(source, BuildKind::kForEditor, {}).compile_commands(), 2) + "\n");
  return file;
}

std::vector<std::string> compile_command_of(const fs::path& source) {
  return ModuleBuild(source, BuildKind::kForEditor, {}).compile_command();
}

fs::path probe_of_source(const fs::path& source, const BuildOptions& options) {
  if (options.sanitize) throw EnvironmentError("--sanitize replaces the instrumented build");
  if (fs::is_directory(source)) return ModuleBuild(source, BuildKind::kProbe, {.debug = options.debug}).run();
  return fs::path(source).replace_extension(".probe.so");
}

}  // namespace parley::modules
