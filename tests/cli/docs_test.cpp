// What the documentation says can be done, done: its links lead somewhere, the files it names exist, its commands run.
#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <gtest/gtest.h>
#include <map>
#include <regex>
#include <string>
#include <vector>

#include "tests/cli/playground.hpp"
#include "tests/cli/program.hpp"
#include "tests/cli/temp_folder.hpp"
#include "tests/sample_size.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

namespace fs = std::filesystem;

const fs::path kSource = source_dir();

std::vector<fs::path> documents() {
  std::vector<fs::path> files{kSource / "README.md", kSource / "CONTRIBUTING.md"};
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(kSource / "docs"))
    if (entry.path().extension() == ".md") files.push_back(entry.path());
  std::sort(files.begin(), files.end());
  return files;
}

std::vector<std::string> matches(const std::string& text, const std::regex& pattern) {
  std::vector<std::string> found;
  for (std::sregex_iterator it(text.begin(), text.end(), pattern), end; it != end; ++it) found.push_back((*it)[1]);
  return found;
}

// A document's shell blocks in order, with commands that write the blocks which start with "// File: PATH".
std::string script_of(const fs::path& document) {
  static const std::regex block("\n```(sh|\\w+\n// File: (\\S+))\n([^`]*)```");
  const std::string text = read_text(document);
  std::string script;
  for (std::sregex_iterator it(text.begin(), text.end(), block), end; it != end; ++it) {
    if ((*it)[2].matched) {
      script += it->format("mkdir -p $$(dirname $2)\ncat >$2 <<'END'\n$3END\n");
    } else if (!it->str(3).starts_with("./run")) {  // which sets up and builds
      script += it->str(3);
    }
  }
  return script;
}

// The anchors that GitHub gives to a document's headings.
std::vector<std::string> anchors_of(const fs::path& document) {
  static const std::regex heading("\n#+ ([^\n]+)");
  std::vector<std::string> anchors = matches("\n" + read_text(document), heading);
  for (std::string& anchor : anchors) {
    std::erase_if(anchor, [](unsigned char c) { return std::isalnum(c) == 0 && c != ' ' && c != '-' && c != '_'; });
    for (char& c : anchor) c = c == ' ' ? '-' : static_cast<char>(std::tolower(c));
  }
  return anchors;
}

TEST(Docs, LinkedSectionsExist) {
  static const std::regex link(R"(\]\(((?:[\w./-]+\.md)?#[^)]*)\))");
  for (const fs::path& file : documents())
    for (const std::string& target : matches(read_text(file), link)) {
      const std::size_t hash = target.find('#');
      const auto anchors = anchors_of(hash == 0 ? file : file.parent_path() / target.substr(0, hash));
      EXPECT_GT(std::ranges::count(anchors, target.substr(hash + 1)), 0) << file << " links to " << target;
    }
}

TEST(Docs, LinksLeadSomewhere) {
  static const std::regex link(R"(\]\(((?:\.\./)*[A-Za-z0-9_][A-Za-z0-9_./-]*)(#[^)]*)?\))");
  std::size_t links = 0;
  for (const fs::path& file : documents()) {
    for (const std::string& target : matches(read_text(file), link)) {
      EXPECT_TRUE(fs::exists(file.parent_path() / target)) << file << " links to " << target;
      ++links;
    }
  }
  EXPECT_GT(links, 30U);
}

// The parameters of a study are the members of its struct Parameters.
TEST(Docs, PagesOfStudiesTellAllParameters) {
  static const std::regex member("\n  [A-Za-z][A-Za-z0-9_:<>, ]* (\\w+)(?: =|;)");
  std::size_t parameters = 0;
  for (const char* folder : {"protocols", "studies"})
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(kSource / folder)) {
      const fs::path study = entry.path().parent_path().filename();
      if (entry.path().filename() != "study.hpp" || study == "core") continue;
      const std::string page = read_text(kSource / "docs" / "studies" / (study.string() + ".md"));
      const std::string header = read_text(entry.path());
      const std::size_t begin = header.find("\nstruct Parameters {");
      ASSERT_NE(begin, std::string::npos) << study;
      for (const std::string& name : matches(header.substr(begin, header.find("\n};", begin) - begin), member)) {
        EXPECT_NE(page.find("`" + name + "`"), std::string::npos) << study << ": " << name;
        ++parameters;
      }
    }
  EXPECT_GT(parameters, 200U);
}

// Names in code type that look like a path of the repository.
TEST(Docs, NamedFilesExist) {
  static const std::regex name(
      R"(`((?:bench|checker|cli|docs|examples|experiment|faults|gpu|models|net|protocols|studies|support|tests|tools))"
      R"(/[A-Za-z0-9_./-]*)`)");
  std::size_t names = 0;
  for (const fs::path& file : documents()) {
    for (const std::string& target : matches(read_text(file), name)) {
      EXPECT_TRUE(fs::exists(kSource / target)) << file << " names " << target;
      ++names;
    }
  }
  EXPECT_GT(names, 50U);
}

TEST(Docs, AnUndocumentedStatusFails) {
  const std::string violated = "build/parley attack examples/bracha.json \\\n --set attack/faulty=2";
  const std::string undecided = "build/parley explore examples/bracha.json --max-states 10";
  for (const std::string& script : {violated + "  # exit 1: why", violated + " # slow, exit 1", undecided + " # slow"})
    EXPECT_EQ(Playground().failures_of(script), "") << script;
  for (const std::string& script : {violated, violated + " &", violated + " | cat", violated + " # slow", undecided,
                                    undecided + " # exit 1", undecided + " # slow, exit 1",
                                    violated + " # exit 1\nfalse"})
    EXPECT_NE(Playground().failures_of(script), "") << script;
  for (const char* script : {"true # exit 1", "no_such_program", "if"})
    EXPECT_NE(Playground().failures_of(script), "") << script;
}

// A console block needs other hosts or much time, so it is not run. Its verbs and options must still exist.
TEST(Docs, ConsoleBlocksUseRealOptions) {
  static const std::regex block("\n```console\n([^`]*)```");
  static const std::regex call(R"((?:^|[\s/])parley ([a-z]+ (?:\\\n|[^\n#|&;])*))");
  static const std::regex option(R"([\s,](--[a-z][a-z-]*))");
  const TempFolder folder;
  std::map<std::string, std::vector<std::string>> options_of;
  for (const fs::path& file : documents())
    for (const std::string& commands : matches(read_text(file), block))
      for (const std::string& command : matches(commands, call)) {
        const std::string verb = command.substr(0, command.find(' '));
        if (!options_of.contains(verb)) {
          const std::string help = Program(folder.path(), {verb, "--help"}).wait().out;
          EXPECT_NE(help.find("parley " + verb), std::string::npos) << file << ": " << command;
          options_of[verb] = matches(help, option);
        }
        for (const std::string& name : matches(command, option))
          EXPECT_GT(std::ranges::count(options_of[verb], name), 0) << file << ": " << name << " in " << command;
      }
  EXPECT_GT(options_of.size(), 10U);
}

// Fixed ports are for people; tests run side by side.
std::string with_own_ports(const std::string& script) {
  static const std::regex port("127\\.0\\.0\\.1:1700([0-9])");
  return std::regex_replace(script, port, "127.0.0.1:" + std::to_string(1000 + getpid() % 2000) + "$1");
}

class DocumentedCommands : public testing::TestWithParam<fs::path> {};

TEST_P(DocumentedCommands, ExitAsDocumented) {
  const Playground playground(small_or_whole("0.5", "2"));
  EXPECT_EQ(playground.failures_of(with_own_ports(script_of(GetParam()))), "") << playground.output();
}

// Those that call the program of a checkout, or write a protocol of the reader's.
std::vector<fs::path> documents_with_commands() {
  std::vector<fs::path> files = documents();
  std::erase_if(files, [](const fs::path& file) {
    const std::string script = script_of(file);
    return script.find("<<'END'") == std::string::npos && script.find("build/parley ") == std::string::npos;
  });
  return files;
}

std::string test_name(const testing::TestParamInfo<fs::path>& document) {
  return std::regex_replace(document.param.stem().string(), std::regex("-"), "_");
}

INSTANTIATE_TEST_SUITE_P(Docs, DocumentedCommands, testing::ValuesIn(documents_with_commands()), test_name);

}  // namespace
}  // namespace parley::cli
