// Flushes, compactions and ingestions on a real disk, and what they cost other writers.
#include <gtest/gtest.h>
#include <stdlib.h>

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/synchronization/notification.h"
#include "absl/time/time.h"
#include "base/rng.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"

namespace steno::storage {
namespace {

class BackgroundWorkTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(dir_.data()), nullptr);
    auto engine = RocksEngine::Open({.dir = dir_ + "/state"});
    ASSERT_TRUE(engine.ok()) << engine.status();
    engine_ = *std::move(engine);
  }
  void TearDown() override {
    engine_ = nullptr;
    std::filesystem::remove_all(dir_);
  }

  static std::string KeyIn(char index, int row) {
    return absl::StrCat("\x10", std::string(16, index), 100'000 + row);
  }
  // Writes so many rows of 1 KiB, which cannot be compressed.
  void Fill(char index, int rows) {
    WriteBatch batch;
    for (int row = 0; row < rows; ++row) {
      std::string value(1024, '\0');
      for (char& byte : value) byte = static_cast<char>(rng_.Next());
      batch.Put(Cf::kData, EncodeMvccKey(KeyIn(index, row), hlc::Timestamp(5)), value);
    }
    ASSERT_TRUE(engine_->Write(std::move(batch)).ok());
  }
  void IngestRow(char index) {
    const std::unique_ptr<SstWriter> writer = engine_->NewSst();
    ASSERT_TRUE(writer->Add(EncodeMvccKey(KeyIn(index, 0), hlc::Timestamp(5)), "v").ok());
    ASSERT_TRUE(engine_->Ingest(*writer->Finish()).ok());
  }

  std::string dir_ = testing::TempDir() + "steno_background_XXXXXX";
  std::unique_ptr<RocksEngine> engine_;
  Rng rng_{1};
};

TEST_F(BackgroundWorkTest, AFlushPausesOnlyWhileTheNodeIsBusy) {
  engine_->YieldWhile([] { return false; });
  Fill('a', 200);
  ASSERT_TRUE(engine_->Flush().ok());
  EXPECT_EQ(engine_->Stats().yield_micros, 0U);
  engine_->YieldWhile([] { return true; });
  Fill('a', 200);
  ASSERT_TRUE(engine_->Flush().ok());
  EXPECT_GT(engine_->Stats().yield_micros, 0U);
}

TEST_F(BackgroundWorkTest, AFlushThatStopsWritesDoesNotPause) {
  engine_->YieldWhile([] { return true; });
  Fill('a', 200);
  IngestRow('a');
  EXPECT_GT(engine_->Stats().sst_bytes, 200'000U);
  EXPECT_EQ(engine_->Stats().yield_micros, 0U);
}

TEST_F(BackgroundWorkTest, ANewIndexBehindALargeOneBypassesLevel0) {
  Fill('a', 1500);
  Fill('c', 10);
  ASSERT_TRUE(engine_->Flush().ok());
  Fill('a', 1);
  const EngineSpan all{Cf::kData, MvccBound(KeyIn('a', 0)), MvccBound(KeyIn('d', 0))};
  ASSERT_TRUE(engine_->Reclaim(all).ok());
  const uint64_t before = engine_->Stats().level0_files;
  IngestRow('b');
  EXPECT_EQ(engine_->Stats().level0_files, before);
}

TEST_F(BackgroundWorkTest, ReclaimingFreesASpanBesideNewerFiles) {
  const EngineSpan span{Cf::kData, MvccBound(KeyIn('b', 0)), MvccBound(KeyIn('c', 0))};
  Fill('b', 1500);
  ASSERT_TRUE(engine_->Reclaim(span).ok());
  EXPECT_GT(engine_->Stats().sst_bytes, 1'500'000U);
  WriteBatch cleared;
  cleared.DeleteRange(Cf::kData, span.start, span.end);
  ASSERT_TRUE(engine_->Write(std::move(cleared)).ok());
  ASSERT_TRUE(engine_->Flush().ok());
  Fill('a', 10);
  Fill('c', 10);
  ASSERT_TRUE(engine_->Reclaim(span).ok());
  EXPECT_LT(engine_->Stats().sst_bytes, 100'000U);
  const auto kept = engine_->Get(Cf::kData, EncodeMvccKey(KeyIn('c', 9), hlc::Timestamp(5)));
  EXPECT_TRUE(kept.value().has_value());
}

// Each batch writes one number to both families, as a command writes rows and its applied index.
TEST_F(BackgroundWorkTest, ReclaimingBesideWritesFlushesBothFamiliesAtOnePoint) {
  const std::string row = EncodeMvccKey(KeyIn('a', 0), hlc::Timestamp(9));
  const EngineSpan span{Cf::kData, MvccBound(KeyIn('a', 0)), MvccBound(KeyIn('b', 0))};
  Fill('a', 1100);
  ASSERT_TRUE(engine_->Flush().ok());
  std::atomic<int> written = 0;
  absl::Notification done;
  std::thread writer([&] {
    for (; !done.WaitForNotificationWithTimeout(absl::Microseconds(100)); ++written) {
      WriteBatch batch;
      batch.Put(Cf::kData, row, absl::StrCat(written.load()));
      batch.Put(Cf::kLocal, "applied", absl::StrCat(written.load()));
      EXPECT_TRUE(engine_->Write(std::move(batch)).ok());
    }
  });
  while (written == 0) std::this_thread::yield();
  for (int round = 0; round < 5; ++round) {
    EXPECT_TRUE(engine_->Reclaim(span).ok());
    const auto applied = engine_->GetFlushed(Cf::kLocal, "applied").value();
    EXPECT_TRUE(applied.has_value());
    EXPECT_EQ(engine_->GetFlushed(Cf::kData, row).value(), applied);
  }
  done.Notify();
  writer.join();
}

}  // namespace
}  // namespace steno::storage
