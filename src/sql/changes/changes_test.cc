#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "base/rng.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/changes/confirmations.h"
#include "sql/changes/log_merger.h"
#include "sql/changes/pgoutput_reader.h"
#include "sql/changes/replication_protocol.h"
#include "sql/changes/upgrade/catalog_commit.h"
#include "sql/changes/upgrade/net_effects.h"
#include "sql/changes/upgrade/unlogged_history.h"
#include "sql/testing/test_catalog.h"

namespace steno::sql {
namespace {

// One published table of (id, u), both unique.
class ChangesTest : public testing::Test {
 protected:
  ChangesTest() {
    TestCatalog ddl;
    CHECK(ddl.Run("CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE)").has_value());
    descriptor_ = *ddl.tables().at("t");
    catalog_ = CatalogOf(descriptor_);
  }

  static std::shared_ptr<const StreamCatalog> CatalogOf(const TableDescriptor& table) {
    auto snapshot = std::make_shared<CatalogSnapshot>();
    snapshot->tables.push_back(std::make_shared<const TableDescriptor>(table));
    Publications all(1);
    all[0].all_tables = true;
    return *StreamCatalog::Make(snapshot, table.database_id, all, FormatSettings());
  }

  kv::Change Update(int64_t id, int64_t from, int64_t to, uint64_t ts = 10) const {
    const Row before = {Datum::Int(id), Datum::Int(from)};
    const Row after = {Datum::Int(id), Datum::Int(to)};
    return {PrimaryKeyOf(descriptor_, before), kv::Timestamp(ts),
            PrimaryValueOf(descriptor_, before), PrimaryValueOf(descriptor_, after)};
  }
  const StreamTable* table() const { return catalog_->tables().data(); }

  TableDescriptor descriptor_;
  std::shared_ptr<const StreamCatalog> catalog_;
};

// Applies the changes as a consumer would, to a map from u to id. Returns false on a duplicate.
bool ApplyChecked(const std::vector<RowChange>& changes, std::map<int64_t, int64_t>* ids) {
  for (const RowChange& change : changes) {
    if (change.op != RowOp::kInsert && ids->erase(change.old_row[1].as_int()) != 1) return false;
    if (change.op == RowOp::kDelete) continue;
    if (!ids->emplace(change.new_row[1].as_int(), change.new_row[0].as_int()).second) return false;
  }
  return true;
}

TEST_F(ChangesTest, AnyPermutationOfUniqueValuesAppliesRowByRow) {
  constexpr int64_t kRows = 6;
  Rng rng(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<int64_t> values(kRows + 2);
    std::iota(values.begin(), values.end(), 0);
    for (size_t i = 1; i < values.size(); ++i) std::swap(values[i], values[rng.Next() % (i + 1)]);
    std::map<int64_t, int64_t> whole, expected;
    std::vector<StreamChange> changes;
    std::vector<kv::Change> raw;
    for (int64_t id = 0; id < kRows; ++id) {
      whole[id] = expected[values[id]] = id;
      raw.push_back(Update(id, id, values[id]));
      changes.push_back({table(), raw.back()});
    }
    std::map<int64_t, int64_t> in_passes = whole;
    ASSERT_TRUE(ApplyChecked(*OrderTransaction(changes), &whole));
    EXPECT_EQ(whole, expected);
    for (const RowOp pass : kApplyOrder) {
      ASSERT_TRUE(ApplyChecked(*ChangesOfPass(*table(), raw, pass), &in_passes));
    }
    EXPECT_EQ(in_passes, expected);
  }
}

TEST_F(ChangesTest, AChainOfUpdatesStaysUpdates) {
  const std::vector<StreamChange> chain = {{table(), Update(1, 1, 2)}, {table(), Update(2, 2, 3)}};
  const std::vector<RowChange> rows = *OrderTransaction(chain);
  ASSERT_EQ(rows.size(), 2);
  EXPECT_EQ(rows[0].old_row[0].as_int(), 2);
}

TEST(LogParser, ReadsEntriesThatAreCutAnywhere) {
  std::string bytes;
  AppendLogEntry({.tables = {7}, .key = "k", .value = std::string(200, 'v')}, &bytes);
  AppendLogEntry({.kind = LogEntry::Kind::kTruncate, .tables = {7, 8}}, &bytes);
  for (size_t cut = 1; cut < bytes.size(); ++cut) {
    LogParser parser;
    std::vector<LogEntry> entries;
    for (const std::string& chunk : {bytes.substr(0, cut), bytes.substr(cut)}) {
      parser.Add(chunk);
      while (std::optional<LogEntry> entry = *parser.Next()) entries.push_back(*entry);
    }
    ASSERT_EQ(entries.size(), 2);
    EXPECT_EQ(entries[0].value.size(), 200);
    EXPECT_THAT(entries[1].tables, testing::ElementsAre(7, 8));
    EXPECT_TRUE(parser.Finish().has_value());
    parser.Add(bytes.substr(0, 1));
    EXPECT_FALSE(parser.Finish().has_value());
  }
}

TEST(LogMerger, JoinsLogsInOrderAndFollowsReferences) {
  const auto chunk = [](kv::TablespaceId log, uint64_t number, std::string text) {
    return kv::Change{LogChunkKey({7, log}, kv::Timestamp(1), {}, number), {}, {}, std::move(text)};
  };
  kv::Change reference = chunk(0, 3, "");
  reference.key = LogReferenceKey(reference.key, 20);
  std::map<kv::TablespaceId, std::vector<kv::Change>> logs = {
      {0, {chunk(0, 1, "b"), reference, chunk(0, 6, "e")}},
      {10, {chunk(10, 0, "a"), chunk(10, 5, "d")}},
      {20, {chunk(20, 2, "unpublished"), chunk(20, 4, "c")}}};
  std::string joined;
  for (LogMerger merger({0, 10});;) {
    if (const auto needed = merger.NeededPage()) {
      const auto& log = logs.at(needed->log);
      const auto next = std::ranges::lower_bound(log, needed->from, {}, &kv::Change::key);
      merger.Add(needed->log,
                 next == log.end() ? kv::ChangePage() : kv::ChangePage{{*next}, next->key + '\0'});
    } else if (const auto text = merger.Take()) {
      joined += *text;
    } else {
      break;
    }
  }
  EXPECT_EQ(joined, "abcde");
}

TEST_F(ChangesTest, AWindowShrinksByWholeCommits) {
  ChangeWindow window(kv::Timestamp(9), kv::Timestamp(100));
  window.Add(table(),
             {Update(1, 0, 0, 30), Update(2, 0, 0, 10), Update(3, 0, 0, 20), Update(4, 0, 0, 20)});
  window.Halve();
  EXPECT_EQ(window.upto().raw(), 19);
  window.Add(table(), {Update(5, 0, 0, 20), Update(6, 0, 0, 10)});
  window.Halve();
  EXPECT_TRUE(window.collapsed());
  EXPECT_THAT(window.Take(), testing::IsEmpty());
}

TEST_F(ChangesTest, RowsOfANamedTablespacePrecedeTheLog) {
  descriptor_.tablespace = 16400;
  ChangeWindow window(kv::Timestamp(1), kv::Timestamp(20));
  window.Add(nullptr, {kv::Change{.key = OperationLogs().start, .ts = kv::Timestamp(10)}});
  window.Add(table(), {Update(1, 1, 2)});
  EXPECT_EQ(window.Take().front().table, table());
}

TEST_F(ChangesTest, ReadsVersionsInTheCommitThatRemovesAMark) {
  descriptor_.streamed = true;
  const auto marked = CatalogOf(descriptor_);
  EXPECT_THAT(PlanCatalogCommit(*marked, *marked).kept, testing::IsEmpty());
  EXPECT_EQ(PlanCatalogCommit(*marked, *catalog_).kept.size(), 1);
}

TEST_F(ChangesTest, FindsTablesThatHadNoMarkBetweenTwoLooks) {
  const DescriptorId database = descriptor_.database_id;
  const auto replaced = [](kv::Key key, std::optional<std::string> old_value, uint64_t commit) {
    return kv::Change{std::move(key), kv::Timestamp(commit), std::move(old_value), {}};
  };
  const auto unmarked_before = [&](uint64_t commit) {
    return replaced(kv::keys::Descriptor(descriptor_.id), EncodeDescriptor(descriptor_), commit);
  };
  const auto published_before = [&](const Publications& publications, uint64_t commit) {
    return replaced(kv::keys::Access(kPublicationsKind, database), EncodePublications(publications),
                    commit);
  };
  Publications all(1);
  all[0].all_tables = true;
  CatalogSnapshot present;
  const auto last = [&](const std::vector<kv::Change>& changes, Capture capture) {
    return LastUnloggedTime({present, kv::Timestamp(9), changes}, database, capture)->raw();
  };
  constexpr Capture kPublished = Capture::kPublishedTables;

  // The table was dropped.
  EXPECT_EQ(last({unmarked_before(5)}, Capture::kAllTables), 5U);
  EXPECT_EQ(last({unmarked_before(5)}, kPublished), 0U);
  // It was published for a while.
  present.tables.push_back(std::make_shared<const TableDescriptor>(descriptor_));
  EXPECT_EQ(last({}, Capture::kAllTables), 9U);
  EXPECT_EQ(last({}, kPublished), 0U);
  EXPECT_EQ(last({published_before(all, 6), published_before({}, 5)}, kPublished), 6U);
  // It got its mark with the publication, or only afterwards.
  TableDescriptor marked = descriptor_;
  marked.streamed = true;
  present.tables[0] = std::make_shared<const TableDescriptor>(marked);
  present.publications[database] = std::make_shared<const Publications>(all);
  EXPECT_EQ(last({unmarked_before(5), published_before({}, 5)}, kPublished), 0U);
  EXPECT_EQ(last({unmarked_before(6), published_before({}, 5)}, kPublished), 6U);
}

TEST_F(ChangesTest, OnlyInheritedRegionsAllowTheDefaultLog) {
  descriptor_.tablespace = 16400;
  Tablespaces all;
  all[kv::kDefaultTablespace].goal.regions = {"eu"};
  all[16400].goal.home = "eu";
  EXPECT_FALSE(NeedsLogInTablespace(descriptor_, all));
  all[16400].goal.regions = {"eu"};
  EXPECT_TRUE(NeedsLogInTablespace(descriptor_, all));
}

TEST_F(ChangesTest, TellsARewriteFromTruncate) {
  ++descriptor_.indexes[0].id;
  const auto rewritten = CatalogOf(descriptor_);
  CatalogCommit plan = PlanCatalogCommit(*catalog_, *rewritten);
  EXPECT_EQ(std::tuple(plan.replaced.size(), plan.kept.size(), plan.filled.size()),
            std::tuple(1, 1, 0));
  ++descriptor_.truncations;
  const auto truncated = CatalogOf(descriptor_);
  plan = PlanCatalogCommit(*catalog_, *truncated);
  EXPECT_EQ(std::tuple(plan.truncated.size(), plan.kept.size(), plan.filled.size()),
            std::tuple(1, 0, 1));
}

TEST_F(ChangesTest, PgoutputReadsBackAndRefusesEveryPrefix) {
  const auto plugin =
      *MakeOutputPlugin("pgoutput", {{"proto_version", "1"}, {"publication_names", "p"}});
  const std::vector<StreamChange> changes = {{table(), Update(1, 2, 3)}};
  MessageQueue queue;
  ASSERT_TRUE(plugin->Change(*catalog_, OrderTransaction(changes)->at(0), &queue).has_value());
  queue.EndTransaction();
  const std::vector<StreamMessage> messages = queue.Take();
  EXPECT_EQ(ReadPgoutput(messages.at(0).data)->relation.columns.at(1).name, "u");
  EXPECT_EQ(ReadPgoutput(messages.at(1).data)->new_row.at(1).text, "3");
  for (const StreamMessage& message : messages) {
    for (size_t size = 0; size < message.data.size(); ++size) {
      EXPECT_FALSE(ReadPgoutput(message.data.substr(0, size)).has_value());
    }
  }
}

TEST_F(ChangesTest, AWindowKeepsItsFirstCommitAndOrdersItByKey) {
  ChangeWindow window(kv::Timestamp(9), kv::Timestamp(100));
  window.Add(table(), {Update(3, 0, 0), Update(4, 0, 0, 20)});
  window.Add(table(), {Update(1, 0, 0), Update(2, 0, 0)});
  window.Halve();
  EXPECT_FALSE(window.has_several_commits());
  const std::vector<StreamChange> changes = window.Take();
  ASSERT_EQ(changes.size(), 3);
  EXPECT_EQ(changes[0].change.key, Update(1, 0, 0).key);
}

constexpr kv::Timestamp kSomeCommit = kv::Timestamp::FromWall(1'700'000'000'000'000);

// Returns the LSNs of a transaction of so many messages, without those of descriptions.
std::vector<uint64_t> LsnsOfTransaction(size_t count, size_t bytes, bool describes) {
  MessageQueue queue;
  for (size_t i = 0; i < count; ++i) {
    if (describes) queue.AddDescription(kSomeCommit, "R");
    queue.Add(kSomeCommit, std::string(bytes, 'x'));
  }
  queue.EndTransaction();
  std::vector<uint64_t> lsns;
  for (const StreamMessage& message : queue.Take()) {
    if (!message.describes) lsns.push_back(message.lsn);
  }
  return lsns;
}

TEST(MessageQueue, LsnsAscendRepeatAndLeaveRoomForTheirMessages) {
  constexpr std::pair<size_t, size_t> kShapes[] = {{3, 1}, {100, 251}, {20'000, 9}, {3, 5 << 20}};
  for (const auto& [count, bytes] : kShapes) {
    const std::vector<uint64_t> lsns = LsnsOfTransaction(count, bytes, false);
    ASSERT_EQ(lsns.size(), count);
    EXPECT_EQ(std::ranges::adjacent_find(lsns, std::greater_equal()), lsns.end());
    EXPECT_GE(lsns.front(), kSomeCommit.raw() - kChangeLsnSpan);
    EXPECT_LE(lsns[count - 2] + bytes, kSomeCommit.raw());
    EXPECT_EQ(lsns.back(), kSomeCommit.raw() + 1);
    EXPECT_EQ(lsns, LsnsOfTransaction(count, bytes, true));
  }
}

TEST(Confirmations, AnLsnPlusALengthCoversNoLaterCommit) {
  Confirmations confirmations;
  const auto send = [&](uint64_t commit) {
    confirmations.NoteSent({commit + 1, kv::Timestamp(commit), std::string(26, 'C')});
  };
  send(100);
  confirmations.Confirm(101 + 26);
  send(102);
  send(200);
  confirmations.Confirm(101 + 26);
  EXPECT_EQ(confirmations.confirmed(), 101);
  EXPECT_EQ(confirmations.FirstNeeded(0), 102);
  confirmations.Confirm(103);
  EXPECT_EQ(confirmations.FirstNeeded(0), 200);
  confirmations.Confirm(999);
  EXPECT_EQ(confirmations.confirmed(), 201);
}

TEST(Pgoutput, PublicationNamesNeedNotBeIdentifiers) {
  const auto plugin =
      MakePgoutput({{"proto_version", "1"}, {"publication_names", R"(Shop-cdc, "A, b",1st)"}});
  ASSERT_TRUE(plugin.has_value());
  EXPECT_THAT((*plugin)->required_publications(), testing::ElementsAre("shop-cdc", "A, b", "1st"));
}

TEST(ReplicationCommand, Parses) {
  const auto start = ParseReplicationCommand(
      "start_replication SLOT \"s\" LOGICAL 1A/0F (\"a-b\" 'it''s', flag) ;");
  ASSERT_TRUE(start.has_value());
  EXPECT_EQ(start->start, 0x1A0000000F);
  EXPECT_EQ(start->options, (PluginOptions{{"a-b", "it's"}, {"flag", std::nullopt}}));
  for (const char* text :
       {"START_REPLICATION SLOT s LOGICAL", "START_REPLICATION 0/0", "DROP_REPLICATION_SLOT \"s",
        "IDENTIFY_SYSTEM x", "CREATE_REPLICATION_SLOT s LOGICAL p (SNAPSHOT 'x')"}) {
    EXPECT_FALSE(ParseReplicationCommand(text).has_value()) << text;
  }
}

}  // namespace
}  // namespace steno::sql
