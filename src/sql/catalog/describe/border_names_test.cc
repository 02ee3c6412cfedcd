#include "sql/catalog/describe/border_names.h"

#include <gtest/gtest.h>

#include <memory>

#include "kv/api/keys.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

TablePtr MakeSplitTable() {
  auto t = std::make_shared<TableDescriptor>();
  t->id = 20000;
  const std::pair<const char*, TypeId> columns[] = {{"id", TypeId::kInt4}, {"who", TypeId::kText}};
  for (const auto& [name, type] : columns) {
    ColumnDescriptor column;
    column.id = t->next_column_id++;
    column.name = name;
    column.type = Type{type};
    t->columns.push_back(std::move(column));
  }
  t->indexes = {{.id = 1, .name = "t_pkey", .unique = true, .primary = true, .columns = {{1}}},
                {.id = 2, .name = "by_who", .columns = {{2, true}}}};
  return t;
}

std::string Name(const kv::Key& key) {
  const NamedTableById tables = [](DescriptorId id) -> std::optional<NamedTable> {
    if (id != 20000) return std::nullopt;
    return NamedTable{MakeSplitTable(), "app.t"};
  };
  return BorderName(key, tables, FormatSettings::Default());
}

TEST(BorderName, SaysWhatTheKeyHolds) {
  const TablePtr table = MakeSplitTable();
  const auto entry = [&](const char* who) {
    return Name(
        IndexEntryOf(*table, table->indexes[1], {{Datum::Int(12), Datum::String(who)}}).key);
  };
  EXPECT_EQ(Name(kv::keys::TableSpan(kv::keys::InDefaultTablespace(20000)).start), "/app.t");
  EXPECT_EQ(Name(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20000), 1)), "/app.t/primary");
  EXPECT_EQ(Name(PrimaryKeyOf(*table, {{Datum::Int(12), Datum::Null()}})), "/app.t/primary/12");
  EXPECT_EQ(entry("ann"), "/app.t/by_who/ann/12");
  EXPECT_EQ(entry("a/b'c"), "/app.t/by_who/'a/b''c'/12");
  EXPECT_EQ(entry(""), "/app.t/by_who/''/12");
  EXPECT_EQ(entry(std::string(100, 'x').c_str()),
            "/app.t/by_who/" + std::string(64, 'x') + ".../12");
  EXPECT_EQ(Name(IndexEntryOf(*table, table->indexes[1], {{Datum::Int(1), Datum::Null()}}).key),
            "/app.t/by_who/NULL/1");
}

TEST(BorderName, TakesAnyKey) {
  EXPECT_EQ(Name(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20000), 7)), "/app.t/7");
  EXPECT_EQ(Name(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20000), 1) + "\x01\x80"),
            "/app.t/primary/...");
  EXPECT_EQ(Name(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20001), 1)), "/table/20001/1");
  EXPECT_EQ(Name(kv::keys::Setting("x")),
            "/system/" + kv::Printable(kv::keys::Setting("x").substr(1)));
}

}  // namespace
}  // namespace steno::sql
