#include "kv/storage/rocks_recovery.h"

#include <gtest/gtest.h>
#include <rocksdb/env.h>

#include <atomic>
#include <memory>
#include <string>

#include "kv/storage/rocks_backlog.h"

namespace steno::storage {
namespace {

// Creates no table file while `is_full` is set.
class FullDiskEnv final : public rocksdb::EnvWrapper {
 public:
  using EnvWrapper::EnvWrapper;
  rocksdb::Status NewWritableFile(const std::string& name,
                                  std::unique_ptr<rocksdb::WritableFile>* file,
                                  const rocksdb::EnvOptions& options) override {
    if (is_full && name.ends_with(".sst")) return rocksdb::Status::NoSpace();
    return target()->NewWritableFile(name, file, options);
  }

  std::atomic<bool> is_full = false;
};

class RocksRecoveryTest : public testing::Test {
 protected:
  void SetUp() override {
    rocksdb::Options options;
    options.env = &env_;
    options.create_if_missing = true;
    options.atomic_flush = true;
    options.disable_auto_compactions = true;
    ForbidResumingFlush(&options);
    rocksdb::DB* db = nullptr;
    ASSERT_TRUE(rocksdb::DB::Open(options, "/state", &db).ok());
    db_.reset(db);
  }

  rocksdb::Status WriteAndFlush() {
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    const rocksdb::Status written = db_->Put(options, "key", "value");
    return written.ok() ? db_->Flush({}) : written;
  }

  const std::unique_ptr<rocksdb::Env> memory_{rocksdb::NewMemEnv(rocksdb::Env::Default())};
  FullDiskEnv env_{memory_.get()};
  std::unique_ptr<rocksdb::DB> db_;
};

TEST_F(RocksRecoveryTest, AFailedFlushIsFinal) {
  ASSERT_TRUE(WriteAndFlush().ok());
  env_.is_full = true;
  EXPECT_TRUE(WriteAndFlush().IsNoSpace());
  env_.is_full = false;
  EXPECT_EQ(db_->Resume().severity(), rocksdb::Status::kFatalError);
  EXPECT_TRUE(WriteAndFlush().IsNoSpace());
}

TEST_F(RocksRecoveryTest, ABacklogWithoutWorkIsScheduledAgain) {
  rocksdb::ColumnFamilyHandle* const family = db_->DefaultColumnFamily();
  IdleBacklogWatch watch(db_.get(), family);
  const auto attempts_in = [&watch](int looks) {
    int attempts = 0;
    for (int i = 0; i < looks; ++i) attempts += watch.Look() ? 1 : 0;
    return attempts;
  };
  constexpr int kRound = IdleBacklogWatch::kIdleLooksMax + 1;
  EXPECT_EQ(attempts_in(2 * kRound), 0);
  while (!IsNearStall(db_.get(), family)) ASSERT_TRUE(WriteAndFlush().ok());
  // Waits until the last flush has ended.
  ASSERT_TRUE(db_->PauseBackgroundWork().ok());
  ASSERT_TRUE(db_->ContinueBackgroundWork().ok());
  EXPECT_EQ(attempts_in(kRound - 1), 0);
  EXPECT_EQ(attempts_in(1), 1);
  EXPECT_EQ(attempts_in(kRound), 1);
  ASSERT_TRUE(db_->CompactRange({}, nullptr, nullptr).ok());
  EXPECT_EQ(attempts_in(2 * kRound), 0);
}

}  // namespace
}  // namespace steno::storage
