// A backlog of changes that is several times as large as a frame.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "sim/three_nodes_test_util.h"
#include "sim/workload.h"

namespace steno::sim {
namespace {

class SmallFrames : public ThreeNodesTest {
 protected:
  static constexpr int64_t kPageBytes = 256;
  static constexpr int kValues = 200;

  SmallFrames()
      : ThreeNodesTest({.tuning = {.sizes = {.page_bytes = kPageBytes}}, .gc_ttl_ms = 600'000}) {
    network_.LimitReplies(kPagesPerFrame * kPageBytes,
                          [](const std::string& what) { FAIL() << what; });
  }

  static Task<void> Overwrite(kv::Db* db) {
    for (int i = 0; i < kValues; ++i) {
      const bool written = co_await WriteRows(db, 1, 1, [](int) { return std::string(1000, 'x'); });
      EXPECT_TRUE(written);
    }
  }
  // As a change feed does, it halves a window that is refused.
  static Task<void> CountChanges(kv::Db* db, kv::Timestamp after, size_t* count) {
    const kv::Timestamp now = db->Now();
    for (kv::Timestamp upto = now; after < now;) {
      const auto page = co_await db->Changes(WorkloadSpan(1), after, upto);
      if (page.has_value() && !page->resume.has_value()) {
        *count += page->changes.size();
        after = std::exchange(upto, now);
      } else if (page.has_value() || page.error().kind == kv::ErrorKind::kTooLarge) {
        upto = kv::Timestamp(after.raw() + (upto.raw() - after.raw()) / 2);
      } else {
        co_return;
      }
    }
  }
};

TEST_F(SmallFrames, CarryTheHistoryOfAHotRow) {
  const int gateway = Follower();
  const kv::Timestamp before = cluster_.node(gateway).db()->Now();
  Run(gateway, Overwrite(cluster_.node(gateway).db()));
  size_t count = 0;
  const int reader = Follower();
  Run(reader, CountChanges(cluster_.node(reader).db(), before, &count));
  EXPECT_EQ(count, kValues);
}

}  // namespace
}  // namespace steno::sim
