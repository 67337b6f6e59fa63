// What the documentation says can be done, done: its links lead somewhere, the files it names exist, its commands run.
#include <algorithm>
#include <array>
#include <filesystem>
#include <gtest/gtest.h>
#include <regex>
#include <string>
#include <vector>

#include "tests/cli/playground.hpp"
#include "tests/cli/program.hpp"
#include "tests/cli/temp_folder.hpp"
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

// A document's fenced shell blocks, one after the other.
std::string script_of(const fs::path& document) {
  static const std::regex block("\n```sh\n([^`]*)```");
  std::string script;
  for (const std::string& body : matches(read_text(document), block))
    if (!body.starts_with("./run")) script += body;  // which sets up and builds
  return script;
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

// Names in code type that look like a path of the repository. Those of the tutorial may be the reader's copies.
TEST(Docs, NamedFilesExist) {
  static const std::regex name(
      R"(`((?:bench|checker|cli|docs|examples|faults|gpu|models|net|protocols|tests|tools)/[A-Za-z0-9_./-]*)`)");
  std::size_t names = 0;
  for (const fs::path& file : documents()) {
    for (const std::string& target : matches(read_text(file), name)) {
      const bool copied = file.filename() == "tutorial.md" && fs::exists(kSource / "examples/tutorial" / target);
      EXPECT_TRUE(copied || fs::exists(kSource / target)) << file << " names " << target;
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
                                    undecided + " # exit 1", violated + " # exit 1\nfalse"})
    EXPECT_NE(Playground().failures_of(script), "") << script;
  for (const char* script : {"true # exit 1", "no_such_program", "if"})
    EXPECT_NE(Playground().failures_of(script), "") << script;
}

// Fixed ports are for people; tests run side by side.
std::string with_own_ports(const std::string& script) {
  static const std::regex port("127\\.0\\.0\\.1:1700([0-9])");
  return std::regex_replace(script, port, "127.0.0.1:" + std::to_string(1000 + getpid() % 2000) + "$1");
}

class DocumentedCommands : public testing::TestWithParam<fs::path> {};

TEST_P(DocumentedCommands, ExitAsDocumented) {
  const Playground playground;
  EXPECT_EQ(playground.failures_of(with_own_ports(script_of(GetParam()))), "") << playground.output();
}

// All but those that build the project, or a protocol of the reader's.
std::vector<fs::path> documents_with_commands() {
  std::vector<fs::path> files = documents();
  std::erase_if(files, [](const fs::path& file) {
    const std::string script = script_of(file);
    return file.filename() == "tutorial.md" || script.find("build/parley ") == std::string::npos;
  });
  return files;
}

INSTANTIATE_TEST_SUITE_P(Docs, DocumentedCommands, testing::ValuesIn(documents_with_commands()),
                         [](const auto& document) { return document.param.stem().string(); });

}  // namespace
}  // namespace parley::cli
