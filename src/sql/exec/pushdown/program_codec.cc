#include "sql/exec/pushdown/program_codec.h"

#include <algorithm>

#include "sql/catalog/rows/missing_value.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// No table has this id. In its place it announces a tablespace and the id. Tables of pg_default
// have only their id.
constexpr uint32_t kTablespaceFollows = UINT32_MAX;
// Likewise, and before all else, for TextRules other than the default.
constexpr uint32_t kTextRulesFollow = UINT32_MAX - 2;

std::string VersionOfTextRules(TextRules rules) {
  return CollationVersion(rules.sorts_by_language() ? rules.order : rules.letters);
}

// A node with another version of ICU leaves the work to the gateway.
bool DecodeTextRules(ByteReader* in, TextRules* rules) {
  uint32_t order = 0;
  uint32_t letters = 0;
  std::string_view version;
  if (!in->U32(&order) || !in->U32(&letters) || !in->String(&version)) return false;
  *rules = {Collation{order}, Collation{letters}};
  return AreKnownRules(rules->order) && AreKnownRules(rules->letters) &&
         version == VersionOfTextRules(*rules);
}

// Before either, it announces that each column has its missing value. That needs cluster format 9,
// as those values do.
constexpr uint32_t kWithMissingValues = UINT32_MAX - 1;

bool DecodeLayoutHead(ByteReader* in, TableDescriptor* table, bool* has_missing) {
  if (!in->U32(&table->id)) return false;
  if (table->id == kTextRulesFollow &&
      (!DecodeTextRules(in, &table->text_rules) || !in->U32(&table->id)))
    return false;
  *has_missing = table->id == kWithMissingValues;
  if (*has_missing && !in->U32(&table->id)) return false;
  return table->id != kTablespaceFollows || (in->U32(&table->tablespace) && in->U32(&table->id));
}

bool ReadMissingValue(ByteReader* in, ColumnDescriptor* column) {
  std::string_view bytes;
  if (!in->String(&bytes)) return false;
  column->missing_value = bytes;
  return DecodeMissingValue(bytes).has_value();
}

}  // namespace

bool HasPortableKey(const TableDescriptor& table, const IndexDescriptor& index) {
  return std::ranges::all_of(index.columns, [&table](const IndexColumn& part) {
    return IsPortable(table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))].type.id);
  });
}

bool DecodeFlag(ByteReader* in, bool* flag) {
  uint8_t byte = 0;
  if (!in->U8(&byte)) return false;
  *flag = byte != 0;
  return true;
}

void EncodeLayout(const TableDescriptor& table, const IndexDescriptor& read, ByteWriter* out) {
  if (table.text_rules != TextRules()) {
    out->U32(kTextRulesFollow);
    out->U32(static_cast<uint32_t>(table.text_rules.order));
    out->U32(static_cast<uint32_t>(table.text_rules.letters));
    out->String(VersionOfTextRules(table.text_rules));
  }
  const bool has_missing = std::ranges::any_of(
      table.columns, [](const ColumnDescriptor& column) { return !column.missing_value.empty(); });
  if (has_missing) out->U32(kWithMissingValues);
  if (table.tablespace != kv::kDefaultTablespace) {
    out->U32(kTablespaceFollows);
    out->U32(table.tablespace);
  }
  out->U32(table.id);
  EncodeList(table.columns, out, [out, has_missing](const ColumnDescriptor& column) {
    out->U32(column.id);
    EncodeType(column.type, out);
    if (has_missing) out->String(column.missing_value);
  });
  std::vector<const IndexDescriptor*> indexes = {&table.primary()};
  if (!read.primary) indexes.push_back(&read);
  EncodeList(indexes, out, [out](const IndexDescriptor* index) {
    out->U32(index->id);
    EncodeList(index->columns, out, [out](const IndexColumn& part) {
      out->U32(part.column_id);
      out->U8(part.descending ? 1 : 0);
    });
  });
}

std::shared_ptr<TableDescriptor> DecodeLayout(ByteReader* in) {
  auto table = std::make_shared<TableDescriptor>();
  bool has_missing = false;
  const auto column = [&](ColumnDescriptor* c) {
    return in->U32(&c->id) && DecodeType(in, &c->type) && (!has_missing || ReadMissingValue(in, c));
  };
  const auto part = [&](IndexColumn* c) {
    return in->U32(&c->column_id) && DecodeFlag(in, &c->descending) &&
           table->OrdinalOf(c->column_id) >= 0;
  };
  const auto index = [&](IndexDescriptor* i) {
    return in->U32(&i->id) && DecodeList(in, &i->columns, part);
  };
  if (!DecodeLayoutHead(in, table.get(), &has_missing) ||
      !DecodeList(in, &table->columns, column) || !DecodeList(in, &table->indexes, index) ||
      table->indexes.empty()) {
    return nullptr;
  }
  table->indexes[0].primary = true;
  return table;
}

void EncodeOptional(const ExprPtr& e, ByteWriter* out) {
  out->U8(e == nullptr ? 0 : 1);
  if (e != nullptr) EncodeExpr(*e, out);
}

}  // namespace steno::sql
