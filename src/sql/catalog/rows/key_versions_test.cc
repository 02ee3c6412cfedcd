#include "sql/catalog/rows/key_versions.h"

#include <gtest/gtest.h>

#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// A table by id, with an index over a text by German rules.
TableDescriptor TableAt(std::string version) {
  const Collation german = IcuCollation("de", /*deterministic=*/true).value();
  TableDescriptor table;
  table.name = "word";
  ColumnDescriptor id;
  id.id = 1;
  id.name = "id";
  id.type = Type{TypeId::kInt4};
  ColumnDescriptor text;
  text.id = 2;
  text.name = "text";
  text.type = Type{WithCollation(TypeId::kText, german)};
  text.collation_version = std::move(version);
  table.columns = {id, text};
  IndexDescriptor primary;
  primary.id = 1;
  primary.name = "word_pkey";
  primary.unique = primary.primary = true;
  primary.columns = {{.column_id = 1}};
  IndexDescriptor by_text;
  by_text.id = 2;
  by_text.name = "word_text_idx";
  by_text.columns = {{.column_id = 2}};
  table.indexes = {primary, by_text};
  return table;
}

TEST(KeyVersions, AreCurrentByTheSameLibrary) {
  const TypeId type = TableAt("").columns[1].type.id;
  const TableDescriptor table = TableAt(CollationVersion(CollationOf(type)));
  EXPECT_TRUE(HasCurrentKeys(table, table.indexes[1]));
  EXPECT_TRUE(CheckCurrentKeys(table, /*writes=*/true).has_value());
}

TEST(KeyVersions, CloseWhatAnotherVersionHasSorted) {
  TableDescriptor table = TableAt("1.2.3");
  EXPECT_TRUE(HasCurrentKeys(table, table.indexes[0]));
  EXPECT_FALSE(HasCurrentKeys(table, table.indexes[1]));
  // The rows can be read by their own key, but not written.
  EXPECT_TRUE(CheckCurrentKeys(table, /*writes=*/false).has_value());
  const SqlStatus written = CheckCurrentKeys(table, /*writes=*/true);
  ASSERT_FALSE(written.has_value());
  EXPECT_EQ(written.error().sqlstate, "55000");
  EXPECT_EQ(written.error().message,
            "index \"word_text_idx\" is sorted by version 1.2.3 of its collation's rules");

  table.indexes[0].columns = {{.column_id = 2}};
  EXPECT_FALSE(CheckCurrentKeys(table, /*writes=*/false).has_value());
}

}  // namespace
}  // namespace steno::sql
