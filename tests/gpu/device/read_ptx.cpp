#include <algorithm>
#include <cctype>
#include <charconv>
#include <set>
#include <unordered_map>
#include <utility>

#include "tests/gpu/device/program.hpp"

namespace parley::gpu::device {
namespace {

constexpr std::uint64_t kPoisonWord = 0x0101010101010101U * std::uint64_t{kPoison};

// Words and single marks. Commas count as space.
class Tokens {
 public:
  explicit Tokens(std::string_view text) : rest_(text) { advance(); }

  std::string_view peek() const { return next_; }
  std::string_view take() {
    const std::string_view token = next_;
    if (token.empty()) throw Fault("the PTX ends too early");
    advance();
    return token;
  }
  bool skip(std::string_view token) {
    if (next_ != token) return false;
    advance();
    return true;
  }
  void expect(std::string_view token) {
    if (!skip(token)) throw Fault("expected " + std::string(token) + ", found " + std::string(next_));
  }

 private:
  static bool is_of_word(unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '$' || c == '%' || c == '.' || c == '-';
  }
  void drop(std::size_t count) { rest_.remove_prefix(std::min(count, rest_.size())); }
  void advance() {
    constexpr std::string_view kSpace = " \t\r\n,";
    for (drop(rest_.find_first_not_of(kSpace)); rest_.starts_with("//"); drop(rest_.find_first_not_of(kSpace)))
      drop(rest_.find('\n'));
    const auto length = static_cast<std::size_t>(std::ranges::find_if_not(rest_, is_of_word) - rest_.begin());
    next_ = rest_.substr(0, std::max<std::size_t>(length, 1));
    drop(next_.size());
  }

  std::string_view rest_;
  std::string_view next_;
};

std::uint64_t number_in(std::string_view token) {
  if (token.starts_with('-')) return 0 - number_in(token.substr(1));
  if (token.ends_with('U')) token.remove_suffix(1);
  const bool is_hex = token.starts_with("0x");
  const char* const end = token.data() + token.size();
  std::uint64_t value = 0;
  const auto read = std::from_chars(token.data() + (is_hex ? 2 : 0), end, value, is_hex ? 16 : 10);
  if (read.ec != std::errc{} || read.ptr != end) throw Fault("unknown operand " + std::string(token));
  return value;
}

class FunctionReader {
 public:
  FunctionReader(Tokens& tokens, Program& program) : tokens_(tokens), program_(program) {
    for (const std::string_view name : kSpecialRegisters) bind(name, 0);
  }

  void read() {
    function_.results = parameter_list();
    const std::string name(tokens_.take());
    function_.parameters = parameter_list();
    if (tokens_.skip(";")) return;  // only declared
    if (tokens_.skip(".maxntid")) {
      function_.most_threads = 1;
      for (int axis = 0; axis < 3; ++axis) function_.most_threads *= number_in(tokens_.take());
    }
    if (tokens_.skip(".minnctapersm")) tokens_.take();
    tokens_.expect("{");
    block();
    function_.body.push_back({.kind = Statement::Kind::kReturn});
    program_.functions[name] = std::move(function_);
  }

 private:
  std::uint32_t bind(std::string_view name, std::uint64_t value) {
    function_.registers.push_back(value);
    return names_[name] = static_cast<std::uint32_t>(function_.registers.size() - 1);
  }
  std::uint32_t register_of(std::string_view token) {
    if (const auto known = names_.find(token); known != names_.end()) return known->second;
    const std::string_view family = token.substr(0, token.find_last_not_of("0123456789") + 1);
    const bool is_name = token.starts_with('$') || declared_.contains(token) || declared_.contains(family);
    return bind(token, is_name ? kPoisonWord : number_in(token));
  }

  // [.align N] .TYPE NAME [ [N] ]
  std::span<std::byte> variable(Memory& memory) {
    const std::size_t alignment = tokens_.skip(".align") ? number_in(tokens_.take()) : 1;
    const std::size_t element = number_in(tokens_.take().substr(2)) / 8;
    const std::string_view name = tokens_.take();
    std::size_t count = 1;
    if (tokens_.skip("[")) {
      count = number_in(tokens_.take());
      tokens_.expect("]");
    }
    const std::span<std::byte> bytes = memory.reserve(count * element, std::max(alignment, element));
    memory.make_live(bytes.data());
    bind(name, address_of(bytes.data()));
    return variables_[name] = bytes;
  }
  Variables parameter_list() {
    Variables list;
    if (!tokens_.skip("(")) return list;
    while (tokens_.skip(".param")) list.push_back(variable(program_.parameters));
    tokens_.expect(")");
    return list;
  }
  Variables argument_list() {
    Variables list;
    if (!tokens_.skip("(")) return list;
    while (!tokens_.skip(")")) list.push_back(variables_.at(tokens_.take()));
    return list;
  }

  void block() {
    while (!tokens_.skip("}")) {
      if (tokens_.skip("{")) {
        block();
      } else if (tokens_.peek().starts_with('$')) {
        const std::uint32_t label = register_of(tokens_.take());
        function_.registers[label] = function_.body.size();
        tokens_.expect(":");
      } else {
        line();
        tokens_.expect(";");
      }
    }
  }
  void line() {
    if (tokens_.skip(".reg")) {
      tokens_.take();
      while (tokens_.peek() != ";" && tokens_.peek() != "<") declared_.insert(tokens_.take());
      while (tokens_.peek() != ";") tokens_.take();
    } else if (tokens_.skip(".pragma")) {
      while (tokens_.peek() != ";") tokens_.take();
    } else if (tokens_.skip(".local")) {
      function_.locals.push_back(variable(program_.local));
    } else if (tokens_.skip(".param")) {
      variable(program_.parameters);
    } else {
      function_.body.push_back(statement());
    }
  }
  Statement statement() {
    Statement made;
    if (tokens_.skip("@")) {
      made.is_guard_negated = tokens_.skip("!");
      made.guard = register_of(tokens_.take());
    }
    if (tokens_.skip("ret")) {
      made.kind = Statement::Kind::kReturn;
    } else if (tokens_.skip("bra") || tokens_.skip("bra.uni")) {
      made.kind = Statement::Kind::kBranch;
      made.operands[0] = register_of(tokens_.take());
    } else if (tokens_.skip("call") || tokens_.skip("call.uni")) {
      made.kind = Statement::Kind::kCall;
      made.operands[0] = static_cast<std::uint32_t>(function_.calls.size());
      Call& call = function_.calls.emplace_back();
      call.results = argument_list();
      call.callee = tokens_.take();
      call.arguments = argument_list();
    } else {
      computation(made);
    }
    return made;
  }
  void computation(Statement& made) {
    std::string opcode(tokens_.take());
    std::vector<std::string_view> operands;
    while (tokens_.peek() != ";") {
      if (tokens_.skip("[")) {
        operands.push_back(tokens_.take());
        operands.push_back(tokens_.skip("+") ? tokens_.take() : "0");
        tokens_.expect("]");
      } else if (tokens_.skip("{")) {
        if (opcode.starts_with("mov.")) opcode.replace(0, 3, operands.empty() ? "unpack" : "pack");
        while (!tokens_.skip("}")) operands.push_back(tokens_.take());
      } else {
        operands.push_back(tokens_.take());
      }
    }
    made.execute = find_instruction(opcode, operands.size());
    if (made.execute == nullptr) throw Fault("unknown instruction " + opcode);
    for (std::size_t i = 0; i < operands.size(); ++i) made.operands.at(i) = register_of(operands[i]);
  }

  Tokens& tokens_;
  Program& program_;
  Function function_;
  std::set<std::string_view> declared_{"_"};  // registers, and the stems of numbered ones
  std::unordered_map<std::string_view, std::uint32_t> names_;
  std::unordered_map<std::string_view, std::span<std::byte>> variables_;
};

}  // namespace

Program read_ptx(std::string_view text) {
  Tokens tokens(text);
  for (const std::string_view directive : {".version", ".target", ".address_size"}) {
    tokens.expect(directive);
    tokens.take();
  }
  Program program;
  while (!tokens.peek().empty()) {
    tokens.skip(".visible");
    if (!tokens.skip(".func")) tokens.expect(".entry");
    FunctionReader(tokens, program).read();
  }
  return program;
}

}  // namespace parley::gpu::device
