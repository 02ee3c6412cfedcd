#include "sql/stored/reference.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"

namespace steno::sql {
namespace {

using Kind = Reference::Kind;

constexpr char kBegin = '\x02';
constexpr char kEnd = '\x03';
constexpr std::string_view kMarkerLetters = "rncxytlkfvbpeuwo";
constexpr size_t kNone = std::string_view::npos;

constexpr uint32_t kRegClassOid = 2205;
constexpr std::pair<std::string_view, uint32_t> kObjectTypes[] = {
    {"regproc", 24},        {"regprocedure", 2202},     {"regoper", 2203},
    {"regoperator", 2204},  {"regclass", kRegClassOid}, {"regtype", 2206},
    {"regnamespace", 4089}, {"regrole", 4096},          {"regcollation", 4191}};
// Queries store their argument without a cast.
constexpr std::string_view kSequenceCalls[] = {"nextval(", "currval(", "setval(",
                                               "pg_sequence_last_value(", "pg_get_sequence_data("};

bool IsDigit(char c) {
  return absl::ascii_isdigit(static_cast<unsigned char>(c));
}

bool IsWordByte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return absl::ascii_isalnum(byte) || c == '_' || c == '$' || !absl::ascii_isascii(byte);
}

bool TakePrefix(std::string_view* text, std::string_view prefix) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

bool TakeNumber(std::string_view* text, uint32_t* number) {
  const auto read = std::from_chars(text->data(), text->data() + text->size(), *number);
  if (read.ec != std::errc()) return false;
  text->remove_prefix(static_cast<size_t>(read.ptr - text->data()));
  return true;
}

bool BeginsLikeMarker(std::string_view text) {
  return text.size() > 2 && text[0] == kBegin &&
         absl::ascii_islower(static_cast<unsigned char>(text[1])) && IsDigit(text[2]);
}

bool IsHexBytes(std::string_view text) {
  return text.size() % 2 == 0 && text.find_first_not_of("0123456789abcdef") == kNone;
}

std::optional<Occurrence> MarkerAt(std::string_view text, size_t at) {
  if (!BeginsLikeMarker(text.substr(at)) || kMarkerLetters.find(text[at + 1]) == kNone)
    return std::nullopt;
  const size_t end = text.find(kEnd, at);
  if (end == kNone) return std::nullopt;
  Occurrence found{.reference = {.kind = Kind{text[at + 1]}}, .begin = at, .end = end + 1};
  Reference& reference = found.reference;
  std::string_view rest = text.substr(at + 2, end - at - 2);
  if (!TakeNumber(&rest, &reference.id)) return std::nullopt;
  if (reference.kind == Kind::kLabel || reference.kind == Kind::kOwnColumn) {
    if (!TakePrefix(&rest, ".") || !IsHexBytes(rest)) return std::nullopt;
    reference.detail = absl::HexStringToBytes({rest.data(), rest.size()});
    return found;
  }
  if (TakePrefix(&rest, ".") && !TakeNumber(&rest, &reference.part)) return std::nullopt;
  if (reference.kind == Kind::kRoutine && TakePrefix(&rest, ".")) {
    reference.detail = rest;
    return found;
  }
  if (!rest.empty()) return std::nullopt;
  return found;
}

// Returns the end of the literal or quoted name that begins at `at`, or `at` if none begins there.
size_t EndOfQuoted(std::string_view text, size_t at) {
  const char quote = text[at];
  if (quote == '$' && (at == 0 || !IsWordByte(text[at - 1]))) {
    size_t end = at + 1;
    while (end < text.size() && text[end] != '$' && IsWordByte(text[end])) ++end;
    if (end == text.size() || text[end] != '$' || IsDigit(text[at + 1])) return at;
    const std::string_view tag = text.substr(at, end + 1 - at);
    const size_t close = text.find(tag, end + 1);
    return close == kNone ? at : close + tag.size();
  }
  if (quote != '\'' && quote != '"') return at;
  const bool has_escapes = quote == '\'' && at > 0 && (text[at - 1] | 0x20) == 'e' &&
                           (at == 1 || !IsWordByte(text[at - 2]));
  for (size_t i = at + 1; i < text.size(); ++i) {
    const bool is_doubled = text[i] == quote && i + 1 < text.size() && text[i + 1] == quote;
    if (is_doubled || (has_escapes && text[i] == '\\')) {
      ++i;
    } else if (text[i] == quote) {
      return i + 1;
    }
  }
  return text.size();
}

// Returns the OID of a literal's type if that is regclass or a similar type, or else 0.
uint32_t ObjectTypeOfLiteral(std::string_view before, std::string_view after) {
  if (!TakePrefix(&after, "::")) {
    const auto is_called = [before](std::string_view call) {
      return before.ends_with(call) &&
             (before.size() == call.size() || !IsWordByte(before[before.size() - call.size() - 1]));
    };
    return std::ranges::any_of(kSequenceCalls, is_called) ? kRegClassOid : 0;
  }
  TakePrefix(&after, "pg_catalog.");
  TakePrefix(&after, ToMarker({Kind::kBuiltIn}) + ".");
  TakePrefix(&after, "_");  // the name of an array type
  const std::string_view name(after.begin(), std::ranges::find_if_not(after, IsWordByte));
  for (const auto& [known, oid] : kObjectTypes) {
    if (name == known) return oid;
  }
  return 0;
}

// Returns the OID that is the whole literal which opens at `open`, or one of its elements.
std::optional<Occurrence> OidAt(std::string_view text, size_t at, size_t open, uint32_t type) {
  const bool in_array = text[open + 1] == '{';
  if (in_array ? text[at - 1] != '{' && text[at - 1] != ',' : at != open + 1) return std::nullopt;
  std::string_view rest = text.substr(at);
  uint32_t oid = 0;
  if (!TakeNumber(&rest, &oid) || rest.find_first_of(in_array ? ",}" : "'") != 0)
    return std::nullopt;
  return Occurrence{{Kind::kOid, oid, type}, at, text.size() - rest.size()};
}

}  // namespace

bool NeedsItsObject(Kind kind) {
  return kind == Kind::kOid || kind == Kind::kItemColumn ||
         kMarkerLetters.find(static_cast<char>(kind)) != kNone;
}

std::string ToMarker(const Reference& reference) {
  const auto& [kind, id, part, detail] = reference;
  if (kind == Kind::kOid) return std::to_string(id);
  std::string out = {kBegin, static_cast<char>(kind)};
  out += std::to_string(id);
  const bool has_part = part != 0 || kind == Kind::kColumn || kind == Kind::kConstraint ||
                        kind == Kind::kCollation || kind == Kind::kRoutine || kind == Kind::kObject;
  if (has_part) out += "." + std::to_string(part);
  if (kind == Kind::kLabel || kind == Kind::kOwnColumn) {
    out += "." + absl::BytesToHexString(detail);
  } else if (!detail.empty() && detail.find(kEnd) == std::string::npos) {
    out += "." + detail;
  }
  return out + kEnd;
}

std::vector<Occurrence> ScanReferences(std::string_view text) {
  std::vector<Occurrence> all;
  size_t open = 0;  // the last quoted text
  size_t close = 0;
  uint32_t literal_type = 0;
  for (size_t at = 0; at < text.size();) {
    std::optional<Occurrence> found;
    if (text[at] == kBegin) {
      found = MarkerAt(text, at);
    } else if (at >= close) {
      open = at;
      close = EndOfQuoted(text, at);
      literal_type =
          text[at] == '\'' ? ObjectTypeOfLiteral(text.substr(0, at), text.substr(close)) : 0;
    } else if (literal_type != 0) {
      found = OidAt(text, at, open, literal_type);
    }
    if (!found.has_value()) {
      ++at;
      continue;
    }
    found->literal_type = at < close ? literal_type : 0;
    found->is_element = at > 0 && (text[at - 1] == '{' || text[at - 1] == ',');
    found->in_name = at < close && text[open] == '"';
    found->is_quoted = at < close;
    at = found->end;
    all.push_back(*std::move(found));
  }
  return all;
}

std::string PrintOccurrences(
    std::string_view text,
    const std::function<std::optional<std::string>(const Occurrence&)>& print) {
  std::string out;
  size_t copied = 0;
  for (const Occurrence& found : ScanReferences(text)) {
    const std::optional<std::string> printed = print(found);
    if (!printed.has_value()) continue;
    out.append(text.substr(copied, found.begin - copied)).append(*printed);
    copied = found.end;
  }
  return out.append(text.substr(copied));
}

std::vector<size_t> FindCastTypes(std::string_view text) {
  std::vector<size_t> all;
  for (size_t at = 0; at < text.size();) {
    if (text.substr(at).starts_with("::")) all.push_back(at + 2);
    const std::optional<Occurrence> marker = text[at] == kBegin ? MarkerAt(text, at) : std::nullopt;
    at = marker.has_value() ? marker->end : std::max(at + 1, EndOfQuoted(text, at));
  }
  return all;
}

std::string PrintReferences(std::string_view text, const ReferencePrinter& print) {
  return PrintOccurrences(text, [&](const Occurrence& found) { return print(found.reference); });
}

std::string WithoutMarkerQuotes(std::string_view text) {
  std::string out;
  size_t copied = 0;
  for (const Occurrence& found : ScanReferences(text)) {
    if (found.begin <= copied || text[found.begin - 1] != '"' ||
        !text.substr(found.end).starts_with('"'))
      continue;
    out.append(text.substr(copied, found.begin - 1 - copied));
    out.append(text.substr(found.begin, found.end - found.begin));
    copied = found.end + 1;
  }
  return out.append(text.substr(copied));
}

bool ResemblesMarker(std::string_view text) {
  if (text.find(kBegin) == kNone) return false;
  // The literal of an array or a row is stored without the quoting that it does not need.
  std::string plain(text);
  std::erase_if(plain, [](char c) { return c == '\\' || c == '"'; });
  for (size_t at = plain.find(kBegin); at != kNone; at = plain.find(kBegin, at + 1)) {
    if (BeginsLikeMarker(std::string_view(plain).substr(at)) && Kind{plain[at + 1]} != Kind::kLabel)
      return true;
  }
  return false;
}

bool IsEndOfMarker(char c) {
  return c == kEnd;
}

}  // namespace steno::sql
