#include "sql/catalog/virtual/virtual_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>

#include "sql/catalog/snapshot/snapshot_memo.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// The tables that grow with the schema and whose fillers use nothing of the session, except that
// pg_class prints partition bounds in its time zone, and pg_constraint and pg_attribute
// depend on its version.
bool IsSharedBetweenSessions(const VirtualTable& table) {
  constexpr std::string_view kShared[] = {
      "pg_attrdef",  "pg_attribute",   "pg_class", "pg_collation", "pg_constraint",
      "pg_depend",   "pg_description", "pg_enum",  "pg_index",     "pg_inherits",
      "pg_sequence", "pg_trigger",     "pg_type"};
  return table.schema_id == kPgCatalogId && std::ranges::count(kShared, table.name) > 0;
}

uint64_t LookupHash(const Datum& value) {
  if (value.is_null()) return 0;
  if (value.kind() == Datum::Kind::kInt) return static_cast<uint32_t>(value.as_int());
  return std::hash<std::string_view>()(value.as_string());
}

}  // namespace

std::shared_ptr<const VirtualRows> VirtualRows::Of(const VirtualTable& table,
                                                   const VirtualContext& context) {
  const auto fill = [&] {
    return std::make_shared<const VirtualRows>(table, FillVirtualTable(table, context));
  };
  if (!IsSharedBetweenSessions(table)) return fill();
  const std::string setting =
      table.name == "pg_class" ? context.session.setting("timezone").value_or("")
      : table.name == "pg_constraint" || table.name == "pg_attribute" || table.name == "pg_database"
          ? context.session.setting("steno.postgres_version").value_or("")
          : "";
  return Memoized<VirtualRows>(context.snapshot, context.database_id,
                               fmt::format("rows {} {}", table.name, setting), fill);
}

VirtualRows::VirtualRows(const VirtualTable& table, std::vector<Row> rows) : size_(rows.size()) {
  for (const VirtualColumn& column : table.columns)
    columns_.emplace_back(Type{column.type}).Reserve(size_);
  for (Row& row : rows) {
    for (size_t i = 0; i < columns_.size(); ++i) columns_[i].Append(std::move(row[i]));
    Row().swap(row);
  }
}

int64_t VirtualRows::bytes() const {
  size_t bytes = 0;
  for (const Column& column : columns_) {
    for (size_t row = 0; row < size_; ++row) bytes += sizeof(Datum) + column.Get(row).HeapBytes();
  }
  return static_cast<int64_t>(bytes);
}

bool VirtualRows::CanLookUp(TypeId column, TypeId value) {
  const auto is_number = [](TypeId type) {
    return type == TypeId::kOid || IsReg(type) || IsInteger(type);
  };
  const auto is_text = [](TypeId type) {
    return type == TypeId::kName ||
           (Uncollated(type) == TypeId::kText && ComparesBytes(CollationOf(type)));
  };
  return (is_number(column) && is_number(value)) || (is_text(column) && is_text(value));
}

std::vector<uint32_t> VirtualRows::LookUp(size_t column, const Datum& value) const {
  absl::MutexLock lock(&mu_);
  auto found = indexes_.find(column);
  if (found == indexes_.end()) {
    Index index;
    index.reserve(size_);
    for (uint32_t row = 0; row < size_; ++row)
      index.emplace_back(LookupHash(Get(column, row)), row);
    std::ranges::sort(index);
    found = indexes_.emplace(column, std::move(index)).first;
  }
  std::vector<uint32_t> rows;
  for (const auto& [hash, row] :
       std::ranges::equal_range(found->second, LookupHash(value), {}, &Index::value_type::first)) {
    rows.push_back(row);
  }
  return rows;
}

}  // namespace steno::sql
