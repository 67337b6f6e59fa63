// Runs `attack --bin` and `replay --bin` on nodes that a test writes or patches.
#pragma once

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "support/replace.hpp"
#include "tests/cli/program.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {

class ForeignTest : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  std::string script(const std::string& text) const {
    const std::filesystem::path file = folder_.write("node", text);
    permissions(file, std::filesystem::perms::owner_all);
    return file;
  }

  // A copy of a file of the project, with one piece of text replaced.
  std::string patched(const std::string& source, const std::string& old = "", const std::string& fresh = "") const {
    std::string text = read_text(source_dir() + "/" + source);
    EXPECT_NE(text.find(old), std::string::npos) << old;
    if (!old.empty()) replace_all(text, old, fresh);
    return script(text);
  }

  Finished run(const Words& words) const { return Program(folder_.path(), words).wait(); }

  // `options` are separated by spaces.
  Words command(Words words, const std::string& options) const {
    std::istringstream in(options);
    for (std::string word; in >> word;) words.push_back(word);
    words.insert(words.end(), {"--out", path("out"), "--json", path("result.json")});
    return words;
  }
  Finished attack(const std::string& bin, const std::string& options) const {
    return run(command({"attack", "--bin", bin}, options));
  }
  Finished replay(const std::string& bin, const std::string& options = "") const {
    return run(command({"replay", trace(), "--bin", bin}, options));
  }

  std::string path(const std::string& name) const { return folder_.path() / name; }
  std::string trace() const { return path("out/attack-counterexample.trace.jsonl"); }
  nlohmann::json result() const { return nlohmann::json::parse(read_text(path("result.json"))); }
  double metric(const std::string& name) const { return result().at("metrics").at(name); }

  std::string verdict(const std::string& property) const {
    const nlohmann::json found = result();
    for (const nlohmann::json& each : found.at("verdicts"))
      if (each.at("property") == property) return each.at("verdict");
    return "absent";
  }

  static void expect(const Finished& finished, int status, const std::string& text = "") {
    const std::string said = finished.out + finished.err;
    EXPECT_EQ(finished.status, status) << said;
    EXPECT_NE(said.find(text), std::string::npos) << said;
  }

  TempFolder folder_;
};

}  // namespace parley::cli
