#include "backup/counter_repair.h"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/encoding.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/id_counters.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/stored_query.h"

namespace steno::backup {
namespace {

// A table without a primary key, whose column `n` a sequence numbers.
class CounterRepairTest : public testing::Test {
 protected:
  static constexpr int64_t kObjectIds = 100;

  CounterRepairTest() {
    sequence_.id = sql::kFirstUserId + 5;
    sequence_.name = "s";
    table_.id = sql::kFirstUserId + 4;
    table_.name = "t";
    table_.columns = {{.id = 1, .name = "n", .type = {sql::TypeId::kInt4}},
                      {.id = 2, .name = "rowid", .type = {sql::TypeId::kInt8}, .hidden = true}};
    table_.columns[0].default_expr = sql::NextValueOf(sequence_.id);
    table_.indexes = {{.id = 1, .unique = true, .primary = true, .columns = {{.column_id = 2}}}};
    table_.next_column_id = 3;
    table_.next_index_id = 2;
    EncodeInt64(kObjectIds, &backup_[kv::kDescriptorIds.key()]);
    EncodeInt64(10, &backup_[kv::kRowIds.key()]);
  }

  void Insert(int64_t n, int64_t row_id) {
    const std::vector<sql::Datum> row = {sql::Datum::Int(n), sql::Datum::Int(row_id)};
    backup_[sql::PrimaryKeyOf(table_, row)] = sql::PrimaryValueOf(table_, row);
  }
  void SetSequence(int64_t last) {
    backup_[sql::SequenceKey(sequence_)] = sql::EncodeSequenceValue({last, true});
  }

  std::optional<std::string> RaisedAt(const kv::Key& key) {
    backup_[kv::keys::Descriptor(table_.id)] = sql::EncodeDescriptor(table_);
    backup_[kv::keys::Descriptor(sequence_.id)] = sql::EncodeDescriptor(sequence_);
    CounterRepair repair;
    for (const auto& [stored, value] : backup_) repair.Add({stored, kv::Timestamp(1), value});
    for (const CounterRepair::Raised& raised : repair.Finish()) {
      if (raised.key == key) return raised.value;
    }
    return std::nullopt;
  }
  // These return 0 if the counter stays as it is.
  int64_t RaisedCounter(const kv::IdCounter& counter) {
    const std::string value = RaisedAt(counter.key()).value_or("");
    std::string_view bytes = value;
    int64_t next = 0;
    return DecodeInt64(&bytes, &next) ? next : 0;
  }
  int64_t RaisedSequence() {
    const std::optional<std::string> value = RaisedAt(sql::SequenceKey(sequence_));
    return value.has_value() ? sql::DecodeSequenceValue(*value).value().last : 0;
  }

  sql::SequenceDescriptor sequence_;
  sql::TableDescriptor table_;
  std::map<kv::Key, std::string> backup_;
};

TEST_F(CounterRepairTest, LeavesCountersThatCoverTheirIds) {
  Insert(7, 10);
  SetSequence(7);
  table_.indexes[0].oid = sql::kFirstUserId + kObjectIds - 1;
  EXPECT_EQ(RaisedSequence(), 0);
  EXPECT_EQ(RaisedCounter(kv::kRowIds), 0);
  EXPECT_EQ(RaisedCounter(kv::kDescriptorIds), 0);
}

TEST_F(CounterRepairTest, RaisesCountersThatAreBehind) {
  Insert(8, 2);
  Insert(3, 11);
  SetSequence(7);
  table_.indexes[0].oid = sql::kFirstUserId + kObjectIds;
  EXPECT_EQ(RaisedSequence(), 8);
  EXPECT_EQ(RaisedCounter(kv::kRowIds), 11);
  EXPECT_GT(RaisedCounter(kv::kDescriptorIds), kObjectIds);
}

TEST_F(CounterRepairTest, CountsTheIdsOfRoles) {
  const sql::RoleDescriptor role{.id = sql::kFirstUserId + 5'000, .name = "app"};
  backup_[kv::keys::Access(sql::catalog_records::kRole, role.id)] = sql::EncodeRole(role);
  EXPECT_GT(RaisedCounter(kv::kDescriptorIds), 5'000);
}

TEST_F(CounterRepairTest, RaisesASequenceThatWasNeverWritten) {
  Insert(1, 2);
  EXPECT_EQ(RaisedSequence(), 1);
}

TEST_F(CounterRepairTest, FollowsADescendingSequence) {
  sequence_.increment = sequence_.first = sequence_.start = sequence_.max = -1;
  sequence_.min = INT32_MIN;
  Insert(-9, 2);
  Insert(50, 3);
  SetSequence(-7);
  EXPECT_EQ(RaisedSequence(), -9);
}

TEST_F(CounterRepairTest, DoesNotUseUpASequenceForAMarker) {
  Insert(INT32_MAX, 2);
  SetSequence(7);
  EXPECT_EQ(RaisedSequence(), 0);
}

TEST_F(CounterRepairTest, RaisesASequenceThatIsNearlyUsedUp) {
  Insert(2'000'000'009, 2);
  SetSequence(2'000'000'000);
  EXPECT_EQ(RaisedSequence(), 2'000'000'009);
}

TEST_F(CounterRepairTest, IgnoresTheValuesOfAnotherSite) {
  sequence_.increment = 2;
  Insert(9, 2);
  Insert(100, 3);
  SetSequence(7);
  EXPECT_EQ(RaisedSequence(), 9);
}

TEST_F(CounterRepairTest, LeavesSequencesFromFormat9On) {
  Insert(8, 2);
  SetSequence(7);
  backup_[kv::keys::Setting(kv::kFormat.name)] = "8";
  EXPECT_EQ(RaisedSequence(), 8);
  backup_[kv::keys::Setting(kv::kFormat.name)] = "9";
  EXPECT_EQ(RaisedSequence(), 0);
}

TEST_F(CounterRepairTest, IgnoresValuesThatAreComputedFromASequence) {
  sql::StoredSql& value = table_.columns[0].default_expr;
  value = sql::StoredSql::Expression("(" + value.bytes() + " * 10)");
  Insert(70, 2);
  SetSequence(7);
  EXPECT_EQ(RaisedSequence(), 0);
}

}  // namespace
}  // namespace steno::backup
