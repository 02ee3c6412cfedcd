#include "kv/range/cache/newest_writes.h"

#include <gtest/gtest.h>

#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"

namespace steno::range {
namespace {

using kv::Timestamp;

TEST(NewestWrites, AreToldByIndex) {
  NewestWrites writes;
  const kv::Span first = kv::keys::IndexSpan(kv::keys::InDefaultTablespace(50), 1);
  const kv::Span second = kv::keys::IndexSpan(kv::keys::InDefaultTablespace(50), 2);
  EXPECT_EQ(writes.NewestIn(first), Timestamp::Max()) << "nothing is known yet";
  writes.Begin(Timestamp(10));
  EXPECT_EQ(writes.NewestIn(first), Timestamp(10));
  storage::WriteBatch command;
  mvcc::Put(&command, second.start + "row", Timestamp(30), "v");
  mvcc::Put(&command, second.start + "other", Timestamp(20), "v");
  mvcc::VersionChanges changes;
  changes.Add(command);
  writes.OnApplied(changes);
  EXPECT_EQ(writes.NewestIn(first), Timestamp(10));
  EXPECT_EQ(writes.NewestIn(second), Timestamp(30));
  EXPECT_EQ(writes.NewestIn(kv::Span::Point(second.start + "third")), Timestamp(30));
  EXPECT_EQ(writes.NewestIn({second.start + "z", second.end}), Timestamp(30));
  EXPECT_EQ(writes.NewestIn(kv::keys::TableSpan(kv::keys::InDefaultTablespace(50))), Timestamp(30));
  EXPECT_EQ(writes.NewestIn(kv::keys::IndexSpan(kv::keys::InDefaultTablespace(51), 1)),
            Timestamp(10));
  changes.cleared.push_back(kv::keys::TableSpan(kv::keys::InDefaultTablespace(50)));
  writes.OnApplied(changes);
  EXPECT_EQ(writes.NewestIn(second), Timestamp(30));
}

}  // namespace
}  // namespace steno::range
