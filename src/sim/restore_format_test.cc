// A restore must not give a cluster data that one of its nodes cannot read.
#include <gmock/gmock.h>

#include <cstdint>
#include <string>
#include <utility>

#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/api/versions.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class RestoreBeforeFinalizing : public ThreeNodesTest {
 protected:
  RestoreBeforeFinalizing()
      : ThreeNodesTest(
            {.tuning = {}, .format = kv::kFormat.highest - 1, .segment_bytes = 1 << 20}) {}

  static Task<void> Send(server::BackupService* backups, std::string versions,
                         absl::Status* status) {
    *status = co_await backups->Restore("", /*last=*/false);
    if (status->ok()) *status = co_await backups->Restore(std::move(versions), /*last=*/false);
  }

  // Returns the answer to the part of a backup that has its cluster format.
  std::string Offer(int64_t format) {
    Wait(10 * kNsPerSecond);
    const kv::Key key = kv::keys::Setting(kv::kFormat.name);
    const std::string value = std::to_string(format);
    std::string versions;
    kv::AppendVersion({key, kv::Timestamp(1), value}, &versions);
    absl::Status status;
    Run(0, Send(&cluster_.node(0).backups(), std::move(versions), &status));
    return status.ToString();
  }
};

TEST_F(RestoreBeforeFinalizing, RefusesABackupOfALaterRelease) {
  EXPECT_THAT(Offer(kv::kFormat.highest + 1), testing::HasSubstr("needs a later release"));
}

TEST_F(RestoreBeforeFinalizing, RefusesABackupOfTheNextFormat) {
  EXPECT_THAT(Offer(kv::kFormat.highest), testing::HasSubstr("steno cluster finalize"));
  EXPECT_EQ(Offer(kv::kFormat.highest - 1), "OK");
}

}  // namespace
}  // namespace steno::sim
