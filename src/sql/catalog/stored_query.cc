#include "sql/catalog/stored_query.h"

#include <algorithm>
#include <charconv>

#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

constexpr char kBegin = '\x02';
constexpr char kEnd = '\x03';
constexpr char kLabel = 'l';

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
  for (size_t i = 0; i < text.size(); ++i) {
    const bool quote = text[i] == '"' && ((i + 1 < text.size() && text[i + 1] == kBegin) ||
                                          (i > 0 && text[i - 1] == kEnd));
    if (!quote) out += text[i];
  }
  return out;
}

std::string WithoutOwnAliases(std::string_view text) {
  std::string out;
  for (size_t end = text.find(kEnd); end != std::string_view::npos; end = text.find(kEnd)) {
    const size_t begin = text.rfind(kBegin, end);
    const std::string_view marker =
        begin == std::string_view::npos ? "" : text.substr(begin + 1, end - begin - 1);
    out.append(text.substr(0, end + 1));
    text.remove_prefix(end + 1);
    if (!marker.starts_with(static_cast<char>(StoredName::Kind::kRelation))) continue;
    const std::string alias =
        " AS " + ToMarker({StoredName::Kind::kOwnName, ReadMarker(marker).id});
    if (text.starts_with(alias)) text.remove_prefix(alias.size());
  }
  return out.append(text);
}

std::string WithNames(std::string_view text,
                      const std::function<std::string(const StoredName&)>& name_of) {
  std::string out;
  for (;;) {
    const size_t begin = text.find(kBegin);
    const size_t end = begin == std::string_view::npos ? begin : text.find(kEnd, begin);
    if (end == std::string_view::npos) return out.append(text);
    out.append(text.substr(0, begin));
    const std::string_view marker = text.substr(begin + 1, end - begin - 1);
    if (marker.starts_with(kLabel)) {
      out.append(text.substr(begin, end + 1 - begin));
    } else {
      out.append(name_of(ReadMarker(marker)));
    }
    text.remove_prefix(end + 1);
  }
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
