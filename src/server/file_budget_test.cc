#include "server/file_budget.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <string>

#include "net/tcp/limits.h"

namespace steno::server {
namespace {

using ::testing::HasSubstr;

const int64_t kFull = FileBudget().OfServer();
const int64_t kSmall = kSmallFileBudget.OfServer();

TEST(FileBudget, ClientsGetWhatTheStoreLeaves) {
  EXPECT_EQ(FileBudget::For(1 << 20)->connections, kConnectionsMax);
  EXPECT_EQ(FileBudget::For(kFull + kConnectionsMax)->connections, kConnectionsMax);
  EXPECT_EQ(FileBudget::For(kFull + kConnectionsMax - 1)->connections, kConnectionsMax - 1);
  EXPECT_EQ(FileBudget::For(kFull + kConnectionsMin)->connections, kConnectionsMin);
}

TEST(FileBudget, QueuedConnectionsGetWhatSessionsLeave) {
  const auto budget = FileBudget::For(kFull + 5100, /*serves_etcd=*/false, 5000);
  EXPECT_EQ(budget->connections, 5000);
  EXPECT_EQ(budget->queued_connections, 100);
  EXPECT_EQ(FileBudget::For(kFull + kConnectionsMax)->queued_connections, 0);
  EXPECT_EQ(FileBudget::For(1 << 20)->queued_connections, kQueuedConnectionsMax);
}

TEST(FileBudget, ClientsOfEtcdShareWithTheOthers) {
  EXPECT_EQ(FileBudget::For(1 << 20)->etcd_connections, 0);
  const auto large = FileBudget::For(1 << 20, /*serves_etcd=*/true);
  EXPECT_EQ(large->connections, kConnectionsMax);
  EXPECT_EQ(large->etcd_connections, kEtcdConnectionsMax);
  for (const int64_t files : {kSmall + 2 * kConnectionsMin, kFull + 100, kFull + 3000}) {
    const auto budget = FileBudget::For(files, /*serves_etcd=*/true);
    ASSERT_TRUE(budget.ok()) << files;
    EXPECT_LE(budget->OfServer() + budget->connections + budget->etcd_connections, files);
    EXPECT_GE(budget->connections, kConnectionsMin);
    EXPECT_GE(budget->etcd_connections, kConnectionsMin);
  }
  EXPECT_FALSE(FileBudget::For(kSmall + 2 * kConnectionsMin - 1, /*serves_etcd=*/true).ok());
}

TEST(FileBudget, ServerGetsAlongWithLess) {
  for (const int64_t files : {kFull + kConnectionsMin - 1, kSmall + kConnectionsMin}) {
    const auto budget = FileBudget::For(files);
    ASSERT_TRUE(budget.ok()) << files;
    EXPECT_EQ(budget->tables, kSmallFileBudget.tables);
    EXPECT_LE(budget->OfServer() + budget->connections, files);
    EXPECT_GE(budget->connections, kConnectionsMin);
  }
}

TEST(FileBudget, ThreeServersShareTheLeastThatSystemsGive) {
  EXPECT_TRUE(FileBudget::For(1024 / 3).ok());
}

TEST(FileBudget, SaysWhatIsMissing) {
  const auto budget = FileBudget::For(kSmall + kConnectionsMin - 1);
  ASSERT_FALSE(budget.ok());
  EXPECT_THAT(std::string(budget.status().message()), HasSubstr("ulimit -n"));
  EXPECT_THAT(std::string(budget.status().message()),
              HasSubstr(std::to_string(kSmall + kConnectionsMin)));
}

TEST(FileBudget, RaisesWhatMayBeRaised) {
  rlimit before;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  rlimit low = before;
  low.rlim_cur = 100;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
  EXPECT_EQ(RaiseFileLimit(), static_cast<int64_t>(before.rlim_max));
  rlimit after;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &after), 0);
  EXPECT_EQ(after.rlim_cur, before.rlim_max);
}

}  // namespace
}  // namespace steno::server
