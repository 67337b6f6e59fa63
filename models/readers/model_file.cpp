#include "models/readers/ta_reader.hpp"
#include "support/document_file.hpp"
#include "support/text_file.hpp"

namespace parley {

// Not read_text_file: a comment may hold a NUL byte, and the lexers name the place of any other.
std::string read_model_text(const std::filesystem::path& path) {
  return support::normalize_text(support::read_file(path));
}

}  // namespace parley
