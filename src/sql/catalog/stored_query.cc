#include "sql/catalog/stored_query.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr char kBegin = '\x02';
constexpr char kEnd = '\x03';
constexpr char kLabel = 'l';

bool BeginsLikeMarker(std::string_view text) {
  return text.size() > 2 && text[0] == kBegin &&
         absl::ascii_islower(static_cast<unsigned char>(text[1])) &&
         absl::ascii_isdigit(static_cast<unsigned char>(text[2]));
}

// Returns where the first marker begins, or npos.
size_t FindMarker(std::string_view text) {
  for (size_t at = text.find(kBegin); at != std::string_view::npos;
       at = text.find(kBegin, at + 1)) {
    if (!BeginsLikeMarker(text.substr(at))) continue;
    // Only that of a function has more than numbers: its name.
    const size_t end = text[at + 1] == static_cast<char>(StoredName::Kind::kRoutine)
                           ? text.find(kEnd, at)
                           : text.find_first_not_of("0123456789abcdef.", at + 2);
    if (end != std::string_view::npos && text[end] == kEnd) return at;
  }
  return std::string_view::npos;
}

// Takes the first marker, with its two signs, and all before it off `*text`, and appends what was
// before it to `*out`. Returns an empty view if there is none; then all of the text is appended.
std::string_view TakeMarker(std::string_view* text, std::string* out) {
  const size_t begin = FindMarker(*text);
  if (begin == std::string_view::npos) {
    out->append(*text);
    return {};
  }
  const size_t end = text->find(kEnd, begin);
  out->append(text->substr(0, begin));
  const std::string_view marker = text->substr(begin, end + 1 - begin);
  text->remove_prefix(end + 1);
  return marker;
}

std::string_view Inside(std::string_view marker) {
  return marker.substr(1, marker.size() - 2);
}

// What stands between the two signs of a marker.
StoredName ReadMarker(std::string_view marker) {
  StoredName name;
  name.kind = static_cast<StoredName::Kind>(marker[0]);
  const char* const end = marker.data() + marker.size();
  const auto id = std::from_chars(marker.data() + 1, end, name.id);
  if (id.ptr != end) std::from_chars(id.ptr + 1, end, name.column);
  return name;
}

// Whether its id alone does not say all of it.
bool IsPair(const StoredName& name) {
  if (name.kind == StoredName::Kind::kRelation) return name.column != 0;
  return name.kind == StoredName::Kind::kRoutine || name.kind == StoredName::Kind::kCollation;
}

}  // namespace

std::string ToMarker(const StoredName& name) {
  std::string out = {kBegin, static_cast<char>(name.kind)};
  out += std::to_string(name.id);
  const bool in_parts = name.kind == StoredName::Kind::kColumn ||
                        name.kind == StoredName::Kind::kRegClass ||
                        name.kind == StoredName::Kind::kConstraint || IsPair(name);
  if (in_parts) out += "." + std::to_string(name.column);
  return out + kEnd;
}

std::string WithoutMarkerQuotes(std::string_view text) {
  std::string out;
  for (auto marker = TakeMarker(&text, &out); !marker.empty(); marker = TakeMarker(&text, &out)) {
    if (out.ends_with('"') && text.starts_with('"')) {
      out.pop_back();
      text.remove_prefix(1);
    }
    out.append(marker);
  }
  return out;
}

std::string WithoutOwnAliases(std::string_view text) {
  std::string out;
  for (auto marker = TakeMarker(&text, &out); !marker.empty(); marker = TakeMarker(&text, &out)) {
    out.append(marker);
    const StoredName name = ReadMarker(Inside(marker));
    if (name.kind != StoredName::Kind::kRelation) continue;
    const std::string alias = " AS " + ToMarker({StoredName::Kind::kOwnName, name.id});
    if (text.starts_with(alias)) text.remove_prefix(alias.size());
  }
  return out;
}

SqlStatus CheckNoMarker(std::string_view text) {
  if (text.find(kBegin) == std::string_view::npos) return {};
  // The literal of an array or a row is stored without the quoting that it does not need.
  std::string plain(text);
  std::erase_if(plain, [](char c) { return c == '\\' || c == '"'; });
  for (size_t at = plain.find(kBegin); at != std::string::npos; at = plain.find(kBegin, at + 1)) {
    if (!BeginsLikeMarker(std::string_view(plain).substr(at)) || plain[at + 1] == kLabel) continue;
    return errors::FeatureNotSupported(
               "a stored definition cannot have the byte 0x02 before a letter and a digit")
        .WithHint("Write chr(2) instead.");
  }
  return {};
}

std::string WithNames(std::string_view text,
                      const std::function<std::string(const StoredName&)>& name_of) {
  std::string out;
  for (auto marker = TakeMarker(&text, &out); !marker.empty(); marker = TakeMarker(&text, &out)) {
    if (marker[1] == kLabel) {
      out.append(marker);
    } else {
      out.append(name_of(ReadMarker(Inside(marker))));
    }
  }
  return out;
}

std::string NameInRelation(const Relation& relation, const StoredName& name) {
  if (name.kind == StoredName::Kind::kOwnName) return QuoteIdentifier(NameOf(relation));
  if (name.kind == StoredName::Kind::kColumn) {
    return QuoteIdentifier(ColumnName(relation, name.column));
  }
  const TablePtr table = AsTable(relation);
  if (table == nullptr) return QuoteIdentifier("?");
  const auto found =
      std::ranges::find(table->constraints, name.column, &ConstraintDescriptor::index_id);
  return QuoteIdentifier(found == table->constraints.end() ? "?" : found->name);
}

std::string NameById(const StoredName& name) {
  std::string id = std::to_string(name.id);
  if (IsPair(name)) id += "." + std::to_string(name.column);
  std::string out = "\"";
  out.append(kByIdSchema).append("\".\"").append(id);
  return out + '"';
}

uint32_t LastColumnIn(std::string_view name_by_id) {
  return ReadMarker(static_cast<char>(StoredName::Kind::kRelation) + std::string(name_by_id))
      .column;
}

std::string ToParsable(std::string_view stored_expr) {
  return WithNames(stored_expr, NameById);
}

}  // namespace steno::sql
