#include "sql/catalog/objects/not_null_constraints.h"

#include <algorithm>

#include "sql/parser/parser.h"
#include "sql/types/id_ranges.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

template <typename Constraint>
std::string FreeNotNullName(const std::string& given, const std::vector<Constraint>& others,
                            const std::string& prefix) {
  const auto is_free = [&others](const std::string& name) {
    return std::ranges::count(others, name, &Constraint::name) == 0;
  };
  if (!given.empty() && is_free(given)) return given;
  const std::string stem = prefix + "_not_null";
  std::string name = stem;
  // A number would be cut from a name of full length.
  for (int i = 1; stem.size() < kNameLengthMax && !is_free(name); ++i) {
    name = stem + std::to_string(i);
  }
  return name;
}

}  // namespace

std::string NotNullName(const TableDescriptor& table, const ColumnDescriptor& column) {
  return FreeNotNullName(column.not_null_name, table.constraints, table.name + "_" + column.name);
}

std::string NotNullName(const TypeDescriptor& domain) {
  return FreeNotNullName(domain.not_null_name, domain.checks, domain.name);
}

DescriptorId NotNullOid(DescriptorId table, uint32_t column_id) {
  return kFirstNotNullConstraintId |
         ((table * static_cast<uint32_t>(kColumnsMax) + column_id) & 0x3fff'ffffU);
}

DescriptorId NotNullOid(const TypeDescriptor& domain) {
  return NotNullOid(domain.id, 1);
}

std::optional<std::string> NotNullDefinition(const CatalogSnapshot& snapshot, DescriptorId oid) {
  for (const TablePtr& table : snapshot.tables) {
    const uint32_t column_id = oid - NotNullOid(table->id, 0);
    const int ordinal = column_id < table->next_column_id ? table->OrdinalOf(column_id) : -1;
    if (ordinal < 0) continue;
    const ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
    if (column.not_null) return "NOT NULL " + QuoteIdentifier(column.name);
  }
  return std::nullopt;
}

}  // namespace steno::sql
