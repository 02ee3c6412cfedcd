#include "sql/activity/cluster_view.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "kv/api/keys.h"

namespace steno::sql {
namespace {

constexpr auto kShared = kv::LockStrength::kShared;
constexpr auto kExclusive = kv::LockStrength::kExclusive;

ServerView Sample() {
  ServerView view;
  BackendInfo& backend = view.backends.emplace_back();
  backend.process_id = 1 << 20 | 5;
  backend.query = "SELECT 1";
  backend.wait_type = "Client";
  backend.tls_version = "TLSv1.3";
  backend.backend_start = -7;
  view.locks.push_back({.process_id = 5, .relation = 100, .row = ~0ull, .granted = false});
  view.locks[0].blockers = {7, 8};
  view.databases[100] = {.commits = 3, .rollbacks = 1};
  StatementInfo& statement = view.statements.emplace_back();
  statement.query = "SELECT $1";
  statement.query_id = INT64_MIN;
  statement.total_ms = 1.5;
  view.tables[16384] = {.inserted = 1, .updated = 2, .deleted = 3, .rows = 1e9};
  view.bytes[{16384, 1}] = 1ull << 40;
  return view;
}

TEST(ServerViewCodec, AddsUp) {
  ServerView view;
  ASSERT_TRUE(DecodeServerView(EncodeServerView(Sample()), &view));
  ASSERT_TRUE(DecodeServerView(EncodeServerView(Sample()), &view));
  ASSERT_EQ(view.backends.size(), 2u);
  EXPECT_EQ(view.backends[1].process_id, 1 << 20 | 5);
  EXPECT_EQ(view.backends[1].backend_start, -7);
  EXPECT_EQ(view.backends[1].tls_version, "TLSv1.3");
  EXPECT_EQ(view.locks[1].row, ~0ull);
  EXPECT_FALSE(view.locks[1].granted);
  EXPECT_EQ(view.BlockersOf(5), (std::vector<int32_t>{7, 8}));
  EXPECT_EQ(view.databases[100].commits, 6u);
  EXPECT_EQ(view.statements[0].query_id, INT64_MIN);
  EXPECT_EQ(view.tables[16384].deleted, 6u);
  EXPECT_EQ(view.tables[16384].rows, 1e9);
  EXPECT_EQ((view.bytes[{16384, 1}]), 2ull << 40);
}

TEST(ServerViewCodec, KeepsProgressAndRoles) {
  ServerView view = Sample();
  view.progress.push_back({.process_id = 7,
                           .database_id = 100,
                           .database = "shop",
                           .user = {7, "ada"},
                           .command = ProgressInfo::Command::kCreateIndex,
                           .relation = 16384,
                           .counts = {1ll << 40, -1}});
  ServerView read;
  ASSERT_TRUE(DecodeServerView(EncodeServerView(view), &read));
  view.progress[0].user.id = 8;
  ASSERT_TRUE(DecodeServerView(EncodeServerView(view), &read));
  ASSERT_EQ(read.progress.size(), 2u);
  EXPECT_EQ(read.progress[0].user.name, "ada");
  EXPECT_EQ(read.progress[0].user.id, 7U);
  EXPECT_EQ(read.progress[1].user.id, 8U);
  EXPECT_EQ(read.progress[0].command, ProgressInfo::Command::kCreateIndex);
  EXPECT_EQ(read.progress[0].relation, 16384u);
  EXPECT_EQ(read.progress[0].counts, (std::vector<int64_t>{1ll << 40, -1}));
}

TEST(ServerViewCodec, RefusesDamage) {
  const std::string whole = EncodeServerView(Sample());
  for (size_t size = 0; size < whole.size(); ++size) {
    ServerView view;
    EXPECT_FALSE(DecodeServerView(whole.substr(0, size), &view)) << size;
  }
  ServerView view;
  EXPECT_FALSE(DecodeServerView(whole + "x", &view));
  EXPECT_FALSE(DecodeServerView("\x7f" + whole.substr(1), &view));
}

TEST(LocksFrom, NamesWhoBlocksWhom) {
  const kv::Key a = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(100), 1) + "a";
  const kv::Key b = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(100), 1) + "b";
  const std::vector<ServerLock> locks = LocksFrom({{a, "psql (pid 1)", kShared, true},
                                                   {a, "x (pid 9) (pid 2)", kShared, true},
                                                   {a, "psql (pid 3)", kExclusive, false},
                                                   {a, "psql (pid 4)", kShared, false},
                                                   {b, "psql (pid 4)", kExclusive, true},
                                                   {b, "statistics", kExclusive, false},
                                                   {"\x06"
                                                    "d",
                                                    "psql (pid 4)", kExclusive, true}});
  ASSERT_EQ(locks.size(), 5u);
  EXPECT_EQ(locks[1].process_id, 2);
  EXPECT_EQ(locks[2].blockers, (std::vector<int32_t>{1, 2}));
  EXPECT_EQ(locks[3].blockers, (std::vector<int32_t>{3}));
  EXPECT_EQ(locks[0].row, locks[3].row);
  EXPECT_NE(locks[0].row, locks[4].row);
  EXPECT_EQ(locks[4].relation, 100u);
}

}  // namespace
}  // namespace steno::sql
