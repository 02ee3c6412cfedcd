#include "sql/catalog/rows/table_stats.h"

#include <gtest/gtest.h>

#include <memory>

#include "sql/catalog/rows/stats_builder.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

// (k, a, b): primary key k, an index over (a, b).
TablePtr MakeAnalyzedTable() {
  auto t = std::make_shared<TableDescriptor>();
  t->id = 20000;
  t->name = "t";
  for (const char* name : {"k", "a", "b"}) {
    ColumnDescriptor column;
    column.id = t->next_column_id++;
    column.name = name;
    column.type = Type{TypeId::kInt4};
    t->columns.push_back(std::move(column));
  }
  IndexDescriptor primary;
  primary.id = 1;
  primary.unique = primary.primary = true;
  primary.columns = {{1, false}};
  IndexDescriptor index;
  index.id = 2;
  index.columns = {{2, false}, {3, false}};
  t->indexes = {primary, index};
  return t;
}

TEST(TableStats, EncodingReadsBack) {
  TableStats stats;
  stats.rows = 1234.5;
  stats.indexes = {{.id = 1, .distinct = {1234.5}}, {.id = 7, .distinct = {3, 99}}};
  stats.columns = {{.id = 2, .null_part = 0.25, .distinct = 10}};
  const std::string bytes = EncodeTableStats(stats);
  EXPECT_EQ(DecodeTableStats(bytes), stats);
  for (size_t i = 0; i < bytes.size(); ++i) {
    EXPECT_FALSE(DecodeTableStats(std::string_view(bytes).substr(0, i)).has_value()) << i;
  }
  EXPECT_FALSE(DecodeTableStats(bytes + "x").has_value());
  EXPECT_FALSE(DecodeTableStats("\x02" + bytes.substr(1)).has_value());
}

TEST(TableStats, ValuesAreReadBesideTheRest) {
  TableStats stats;
  stats.rows = 10;
  stats.columns.resize(2);
  stats.columns[0].id = 2;
  stats.columns[0].frequent = {{"a", 0.5}, {"b", 0.25}};
  stats.columns[1].id = 5;
  stats.columns[1].bounds = {"c", "dd"};
  const std::string bytes = EncodeValueStats(stats);
  const TableStats before = *DecodeTableStats(EncodeTableStats(stats));
  for (size_t i = 0; i < bytes.size(); ++i) {
    TableStats read = before;
    EXPECT_FALSE(DecodeValueStats(std::string_view(bytes).substr(0, i), &read)) << i;
    EXPECT_EQ(read, before);
  }
  TableStats read = before;
  EXPECT_TRUE(DecodeValueStats(bytes, &read));
  EXPECT_EQ(read, stats);
}

TEST(StatsBuilder, CountsWhatThereIs) {
  constexpr int kRows = 20'000;
  const TablePtr table = MakeAnalyzedTable();
  StatsBuilder builder(table);
  // a has 40 values, of which each comes with 50 of b; a fifth of b is NULL.
  const auto row_at = [](int i) {
    const int b = i / 10 % 50;
    return Row{Datum::Int(i), Datum::Int(i / 500), b < 10 ? Datum::Null() : Datum::Int(b)};
  };
  for (int i = 0; i < kRows; ++i) {
    const Row row = row_at(i);
    builder.AddRow(row);
    builder.AddEntry(1, PrimaryKeyOf(*table, row));
  }
  std::set<std::string> entries;
  for (int i = 0; i < kRows; ++i) {
    entries.insert(IndexEntryOf(*table, table->indexes[1], row_at(i)).key);
  }
  for (const std::string& key : entries) builder.AddEntry(2, key);

  const TableStats stats = builder.Finish();
  EXPECT_EQ(stats.rows, kRows);
  EXPECT_EQ(stats.FindIndex(1)->distinct, std::vector<double>{kRows});
  EXPECT_EQ(stats.FindIndex(2)->distinct, (std::vector<double>{40, 40 * 41}));
  EXPECT_NEAR(stats.FindColumn(1)->distinct, kRows, kRows * 0.1);
  EXPECT_EQ(stats.FindColumn(2)->distinct, 40);
  EXPECT_EQ(stats.FindColumn(3)->distinct, 40);
  EXPECT_DOUBLE_EQ(stats.FindColumn(3)->null_part, 0.2);
}

// Nine rows in ten have 1, every thousandth has 2, the others differ.
TEST(StatsBuilder, KnowsFrequentValuesAndRanges) {
  constexpr int kRows = 100'000;
  const TablePtr table = MakeAnalyzedTable();
  StatsBuilder builder(table);
  for (int i = 0; i < kRows; ++i) {
    const int a = i % 10 != 0 ? 1 : i % 1000 == 0 ? 2 : i;
    builder.AddRow({Datum::Int(i), Datum::Int(a), Datum::Int(i % 4)});
  }
  const TableStats stats = builder.Finish();
  const auto key = [](int value) {
    std::string out;
    EncodeKeyColumn(BytewiseKey(Type{TypeId::kInt4}), Datum::Int(value), /*descending=*/false,
                    &out);
    return out;
  };
  const TableStats::Column& a = *stats.FindColumn(2);
  EXPECT_NEAR(a.PartAt(key(1)), 0.9, 0.02);
  EXPECT_LT(a.PartAt(key(70)), 0.001);
  EXPECT_NEAR(stats.FindColumn(3)->PartAt(key(3)), 0.25, 0.02);
  const TableStats::Column& k = *stats.FindColumn(1);
  EXPECT_LT(k.PartAt(key(5)), 0.0001);
  EXPECT_EQ(k.PartBelow(key(-1)), 0);
  EXPECT_NEAR(*k.PartBelow(key(30'000)), 0.3, 0.02);
  EXPECT_NEAR(*k.PartBelow(key(30'100)) - *k.PartBelow(key(30'000)), 0.001, 0.0005);
  EXPECT_EQ(k.PartBelow(key(200'000)), 1);
}

// As many columns as a table may have, about.
TEST(StatsBuilder, TakesBoundedMemoryWithManyColumns) {
  constexpr int kRows = 10'000;
  constexpr int kColumns = 1500;
  constexpr int64_t kBytesMax = 64 << 20;
  auto table = std::make_shared<TableDescriptor>(*MakeAnalyzedTable());
  for (int i = 3; i < kColumns; ++i) {
    ColumnDescriptor& column = table->columns.emplace_back();
    column.id = table->next_column_id++;
    column.type = Type{TypeId::kText};
  }
  StatsBuilder builder(table);
  Row row(kColumns, Datum::String(std::string(100, 'x')));
  for (int i = 0; i < kRows; ++i) {
    row[0] = Datum::Int(i);
    row[1] = Datum::Int(i % 2);
    row[2] = Datum::Null();
    builder.AddRow(row);
  }
  EXPECT_LT(builder.bytes(), kBytesMax);
  EXPECT_GT(builder.bytes(), kBytesMax / 4) << "there is more to keep";
  const TableStats stats = builder.Finish();
  ASSERT_EQ(stats.FindColumn(2)->frequent.size(), 2u);
  EXPECT_NEAR(stats.FindColumn(2)->frequent[0].part, 0.5, 0.15);
}

}  // namespace
}  // namespace steno::sql
