#include "sql/schema/table/column_aliases.h"

#include <algorithm>
#include <string_view>

namespace steno::sql {
namespace {

// Removes a printed identifier or a marker from the start of the text.
void SkipPrintedName(std::string_view* text) {
  for (bool quoted = false; !text->empty(); text->remove_prefix(1)) {
    if (text->front() == '"') quoted = !quoted;
    if (!quoted && std::string_view(" ,);").find(text->front()) != std::string_view::npos) return;
  }
}

// `text` is what SqlPrinter has written after the name of a relation.
size_t CountColumnAliases(std::string_view text) {
  const auto skip_name_after = [&text](std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    SkipPrintedName(&text);
    return true;
  };
  if (!skip_name_after(" AS ") || !skip_name_after(" (")) return 0;
  size_t count = 1;
  while (skip_name_after(", ")) ++count;
  return count;
}

}  // namespace

bool MayHaveColumnAliases(const StoredSql& sql) {
  const std::string_view text = sql.bytes();
  for (size_t at = text.find(" AS "); at != std::string_view::npos;
       at = text.find(" AS ", at + 1)) {
    if (CountColumnAliases(text.substr(at)) > 0) return true;
  }
  return false;
}

bool HasAliasForColumn(const StoredSql& sql, const TableDescriptor& table, uint32_t column_id) {
  size_t position = 0;
  for (const ColumnDescriptor& column : table.columns) {
    if (column.id == column_id) break;
    if (!column.hidden && column.state == ElementState::kPublic) ++position;
  }
  const std::string_view text = sql.bytes();
  return std::ranges::any_of(ScanReferences(text), [&](const Occurrence& found) {
    return found.reference.kind == Reference::Kind::kRelation && found.reference.id == table.id &&
           !text.substr(0, found.begin).ends_with("INSERT INTO ") &&
           position < CountColumnAliases(text.substr(found.end));
  });
}

}  // namespace steno::sql
