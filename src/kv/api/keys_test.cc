#include "kv/api/keys.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <type_traits>
#include <vector>

namespace steno::kv::keys {
namespace {

TEST(Keys, SortOrderIsTheOneDocumented) {
  const std::vector<Key> in_order = {
      RangeApplied(RangeId(1)),
      RangeDescriptor(RangeId(1)),
      TxnRecord(RangeId(1), TxnId{1, 2}),
      TxnRecord(RangeId(1), TxnId{2, 1}),
      RangeApplied(RangeId(2)),
      kGlobalMin,
      DroppedSpan(IndexPrefix(InDefaultTablespace(52), 1)),
      DroppedSpan(IndexPrefix(InDefaultTablespace(52), 2)),
      IdCounter("descriptor"),
      NodeEntry(NodeId(1)),
      Setting("x"),
      Descriptor(100),
      Namespace(1, "a"),
      Namespace(1, "b"),
      IndexPrefix(InDefaultTablespace(52), 1),
      IndexPrefix(InDefaultTablespace(52), 2),
      IndexPrefix(InDefaultTablespace(53), 1),
      kGlobalMax,
  };
  EXPECT_TRUE(std::is_sorted(in_order.begin(), in_order.end()));
}

TEST(Keys, SpansHoldWhatTheyName) {
  EXPECT_TRUE(TxnRecords(RangeId(3)).Contains(TxnRecord(RangeId(3), TxnId{~0ull, ~0ull})));
  EXPECT_FALSE(TxnRecords(RangeId(3)).Contains(TxnRecord(RangeId(4), TxnId{0, 0})));
  EXPECT_TRUE(IndexSpan(InDefaultTablespace(52), 1)
                  .Contains(IndexPrefix(InDefaultTablespace(52), 1) + "row"));
  EXPECT_FALSE(
      IndexSpan(InDefaultTablespace(52), 1).Contains(IndexPrefix(InDefaultTablespace(52), 2)));
  EXPECT_TRUE(TableSpan(InDefaultTablespace(52)).Contains(IndexPrefix(InDefaultTablespace(52), 2)));
  EXPECT_TRUE(DroppedSpans().Contains(DroppedSpan(IndexPrefix(InDefaultTablespace(52), 2))));
  EXPECT_TRUE(NamespaceOf(1).Contains(Namespace(1, "t")));
}

TEST(Keys, IndexPrefixes) {
  EXPECT_EQ(IndexPrefixOf(IndexPrefix(InDefaultTablespace(52), 1) + "row"),
            IndexPrefix(InDefaultTablespace(52), 1));
  EXPECT_EQ(IndexPrefixOf(Descriptor(52)), IndexPrefixOf(Descriptor(53)));
  EXPECT_NE(IndexPrefixOf(Descriptor(52)), IndexPrefixOf(Namespace(52, "t")));
}

TEST(Keys, PrettyPrinted) {
  EXPECT_EQ(PrettyKey(IndexPrefix(InDefaultTablespace(52), 1) + "ab"), "/table/52/1/ab");
  EXPECT_EQ(PrettyKey(Descriptor(100)), "/descriptor/100");
  EXPECT_EQ(PrettyKey(IndexPrefix({16400, 52}, 1) + "ab"), "/table/52@16400/1/ab");
  EXPECT_EQ(PrettyKey(TablespaceSpan(16400).start), "/tablespace/16400");
}

TEST(Keys, TablespaceIsOneSpan) {
  static_assert(!std::is_constructible_v<TableKeyId, uint32_t>);
  EXPECT_EQ(IndexPrefix(InDefaultTablespace(52), 1),
            Key("\x10\0\0\0\0\0\0\0\x34\0\0\0\0\0\0\0\x01", 17));
  EXPECT_EQ(TablespaceOf(Descriptor(52)), kDefaultTablespace);
  EXPECT_EQ(TablespaceOf(kGlobalMax), kDefaultTablespace);
  EXPECT_EQ(TablespaceOf(Key{kTablePrefix}), kDefaultTablespace);
  for (const TablespaceId tablespace : {0U, 1U, 0x40ffU, 0x4100U, UINT32_MAX}) {
    const TableKeyId table(tablespace, 0x41ff);
    const Key row = IndexPrefix(table, 1) + "row";
    EXPECT_EQ(TableKeyIdOf(row), table);
    EXPECT_EQ(NamedTablespaces().Contains(row), tablespace != kDefaultTablespace);
    // A split can choose any prefix of a key.
    for (size_t size = 1; size <= row.size(); ++size) {
      const Key key = row.substr(0, size);
      EXPECT_EQ(TablespaceOf(key) == tablespace,
                TablespaceSpan(tablespace).Contains(key) || (tablespace == 0 && size < 9))
          << Printable(key);
    }
  }
}

TEST(Span, OverlapAndContainment) {
  const Span point = Span::Point("b");
  const Span range{"a", "c"};
  EXPECT_TRUE(range.Overlaps(point));
  EXPECT_TRUE(point.Overlaps(range));
  EXPECT_FALSE(Span::Point("c").Overlaps(range));
  EXPECT_TRUE(Span::Point("a").Overlaps(range));
  EXPECT_FALSE((Span{"c", "d"}).Overlaps(range));
  EXPECT_TRUE(point.Overlaps(point));
  EXPECT_FALSE(point.Overlaps(Span::Point("b\x01")));
}

}  // namespace
}  // namespace steno::kv::keys
