#include "protocols/core/print.hpp"

#include "protocols/core/reflect/access.hpp"
#include "protocols/core/reflect/numbers.hpp"

namespace parley::reflect {
namespace {

constexpr std::size_t kMaxShownBytes = 16;
constexpr std::size_t kMaxArrayCharacters = 64;

void print(ConstRef value, std::string& out);

void print_hex(std::uint8_t byte, std::string& out) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  out += kDigits[byte >> 4];
  out += kDigits[byte & 15];
}

void print_digest(const std::string& bytes, std::string& out) {
  const std::uint64_t sum = hash64(bytes);
  out += '#';
  for (int shift = 24; shift >= 0; shift -= 8) print_hex(static_cast<std::uint8_t>(sum >> shift), out);
}

template <class Blob>
void print_blob(const Blob& blob, std::string& out) {
  const std::string bytes(blob.begin(), blob.end());
  const auto is_control = [](unsigned char byte) { return byte < ' ' || byte == 0x7f; };
  if (std::is_same_v<Blob, std::string> && std::none_of(bytes.begin(), bytes.end(), is_control)) {
    const bool is_verbatim = json_object_length(bytes) == bytes.size();
    out += '"';
    for (const char byte : bytes) out.append(!is_verbatim && (byte == '"' || byte == '\\') ? 1 : 0, '\\') += byte;
    out += '"';
  } else if (bytes.size() > kMaxShownBytes) {
    print_digest(bytes, out);
    out.append(" (").append(std::to_string(bytes.size())).append(" bytes)");
  } else {
    for (const char byte : bytes) print_hex(static_cast<std::uint8_t>(byte), out);
    if (bytes.empty()) out += "empty";
  }
}

void print_scalar(ConstRef value, std::string& out) {
  const Type& type = *value.type;
  const std::uint64_t raw = load(value);
  if (type.kind == Kind::kBool) {
    out += raw != 0 ? "true" : "false";
  } else if (type.kind == Kind::kEnum && !type.is_number()) {
    const std::string_view name = type.enumerator_name(raw);
    out += name.empty() ? "?" : name;
  } else {
    if (type.kind == Kind::kProcess) out += 'p';
    out += number_text(raw, type);
  }
}

void print_process_set(const ProcessSet& set, std::string& out) {
  const char* before = "p";
  out += '{';
  set.for_each([&](ProcessId id) { out.append(std::exchange(before, ", p")).append(std::to_string(id.value)); });
  out += '}';
}

void print_parts(ConstRef value, std::string_view open, std::string_view close, std::string& out) {
  const Type& type = *value.type;
  const bool is_map = type.kind == Kind::kOrdered && type.parts.size() == 2;
  std::size_t index = 0;
  bool is_first = true;
  out += open;
  for_each_part(value, [&](ConstRef part) {
    if (part.type->is_added && part.type->count(part.data) == 0) return void(++index);
    if (!std::exchange(is_first, false)) out += is_map && index % 2 == 1 ? ": " : ", ";
    if (type.kind == Kind::kStruct) out.append(type.names[index]).append(": ");
    print(part, out);
    ++index;
  });
  out += close;
}

// A long array of numbers is a digest or a key, of which only equality matters to a reader.
void print_array(ConstRef value, std::string& out) {
  std::string text;
  print_parts(value, "[", "]", text);
  if (text.size() > kMaxArrayCharacters && text.find_first_not_of("[]0123456789, ") == std::string::npos)
    return print_digest(text, out);
  out += text;
}

void print(ConstRef value, std::string& out) {
  const Type& type = *value.type;
  if (type.kind <= Kind::kProcess) return print_scalar(value, out);
  if (is_byte_table(type)) return print_blob(as<PerProcess<std::uint8_t>>(value).values(), out);
  switch (type.kind) {
    case Kind::kProcessSet:
      return print_process_set(as<ProcessSet>(value), out);
    case Kind::kString:
    case Kind::kBytes:
      return with_blob(value, [&](const auto& blob) { print_blob(blob, out); });
    case Kind::kSequence:
    case Kind::kPerProcess:
    case Kind::kPair:
      return print_parts(value, "[", "]", out);
    case Kind::kArray:
      return print_array(value, out);
    case Kind::kOrdered:
      return print_parts(value, "{", "}", out);
    case Kind::kStruct:
      out += type.name;
      if (!type.parts.empty()) print_parts(value, "{", "}", out);
      return;
    case Kind::kSigned:
      print(Fields(value)[0], out);
      out += " signed by ";
      return print(Fields(value)[1], out);
    default:
      if (type.kind == Kind::kOptional && type.count(value.data) == 0) out += "none";
      return print_parts(value, "", "", out);
  }
}

}  // namespace

std::size_t json_object_length(std::string_view text) {
  const std::size_t key = text.find_first_not_of(' ', 1);
  if (!text.starts_with('{') || key == std::string_view::npos || text[key] != '"') return 0;
  const std::size_t key_end = text.find_first_of("\",:", key + 1);
  if (key_end == std::string_view::npos || text[key_end] != '"') return 0;
  std::size_t depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size() && text[at] != '\n'; at += text[at] == '\\' ? 2U : 1U) {
    is_quoted ^= text[at] == '"';
    if (!is_quoted && text[at] == '{') ++depth;
    if (!is_quoted && text[at] == '}' && --depth == 0) return at + 1;
  }
  return 0;
}

std::string text_of(ConstRef value) {
  std::string out;
  print(value, out);
  return out;
}

}  // namespace parley::reflect
