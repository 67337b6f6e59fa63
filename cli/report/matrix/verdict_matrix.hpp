// The verdicts on one protocol as a matrix of properties by engine, with what each engine's verdicts cover.
// verdict_matrix.cpp builds it, and render.cpp draws it for a terminal and for a page.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace parley::cli {

struct VerdictMatrix {
  struct Cell {
    std::string verdict;
    std::string text;  // the verdict, or the bound that a bounded search completed
    std::string note;
  };
  struct Column {
    std::string verb;
    std::string covers;
    std::map<std::string, Cell> cells;  // by property
  };

  std::vector<std::string> properties;  // those of the code first
  std::vector<Column> columns;
  std::vector<std::string> remarks;  // why verdicts are not `holds`
};

// `results` are as --json writes them. The matrix has no columns unless they are of several engines, one result each.
VerdictMatrix verdict_matrix(const std::vector<nlohmann::json>& results);

std::string matrix_text(const VerdictMatrix& matrix, bool has_colour);
std::string matrix_html(const VerdictMatrix& matrix);

}  // namespace parley::cli
