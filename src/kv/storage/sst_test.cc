// SSTs: made by one engine, taken in by others, through crashes.
#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"

namespace steno::storage {
namespace {

using hlc::Timestamp;

// The parameter: on disk, or in memory.
class SstTest : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    if (!GetParam()) return;
    dir_ = testing::TempDir() + "steno_sst_XXXXXX";
    ASSERT_NE(mkdtemp(dir_.data()), nullptr);
  }
  void TearDown() override {
    if (GetParam()) std::filesystem::remove_all(dir_);
  }

  std::unique_ptr<RocksEngine> Open(const std::string& name) {
    auto engine = RocksEngine::Open({.dir = dir_ + "/" + name,
                                     .memory_disk = GetParam() ? nullptr : &disk_,
                                     .cache_bytes = 1 << 20});
    EXPECT_TRUE(engine.ok()) << engine.status();
    return *std::move(engine);
  }
  static std::string Sst(const Engine& engine, const std::vector<std::string>& keys,
                         const std::string& value) {
    const std::unique_ptr<SstWriter> writer = engine.NewSst();
    for (const std::string& key : keys) {
      EXPECT_TRUE(writer->Add(EncodeMvccKey(key, Timestamp(5)), value).ok());
    }
    auto sst = writer->Finish();
    EXPECT_TRUE(sst.ok()) << sst.status();
    return *std::move(sst);
  }
  static void Write(Engine* engine, const std::string& key, const std::string& value) {
    WriteBatch batch;
    batch.Put(Cf::kData, EncodeMvccKey(key, Timestamp(5)), value);
    ASSERT_TRUE(engine->Write(std::move(batch)).ok());
  }
  static void Clear(Engine* engine, const std::string& start, const std::string& end) {
    WriteBatch batch;
    batch.DeleteRange(Cf::kData, MvccBound(start), MvccBound(end));
    ASSERT_TRUE(engine->Write(std::move(batch)).ok());
  }
  // "k=v …"
  static std::string Content(const Reader& reader) {
    std::string out;
    const auto iter = reader.NewIterator(Cf::kData, {});
    for (iter->Seek(""); iter->Valid(); iter->Next()) {
      out.append(MvccUserKey(iter->key())).append("=").append(iter->value()).append(" ");
    }
    EXPECT_TRUE(iter->status().ok()) << iter->status();
    return out;
  }

  MemoryDisk disk_;
  std::string dir_;
};

TEST_P(SstTest, OtherEnginesTakeThemIn) {
  const auto maker = Open("maker");
  const auto taker = Open("taker");
  const std::string sst = Sst(*maker, {"b", "c"}, "new");
  EXPECT_EQ(Content(*maker), "");
  Write(taker.get(), "a", "old");
  const auto before = taker->NewSnapshot();
  ASSERT_TRUE(taker->Ingest(sst).ok());
  EXPECT_EQ(Content(*taker), "a=old b=new c=new ");
  EXPECT_EQ(Content(*before), "a=old ");
  EXPECT_EQ(*taker->Get(Cf::kData, EncodeMvccKey("c", Timestamp(5))), "new");
  EXPECT_TRUE(taker->VerifyChecksums().ok());
  EXPECT_FALSE(taker->Ingest(sst.substr(0, sst.size() / 2)).ok());
  EXPECT_EQ(Content(*taker), "a=old b=new c=new ");
}

// A crash takes what was not flushed, and leaves the SST. The log is replayed then.
TEST_P(SstTest, AReplayAfterACrashEndsAsBefore) {
  auto engine = Open("engine");
  const std::string sst = Sst(*engine, {"b", "c", "d"}, "new");
  const auto replay = [&] {
    Write(engine.get(), "b", "old");
    Clear(engine.get(), "a", "z");
    ASSERT_TRUE(engine->Ingest(sst).ok());
    Clear(engine.get(), "c", "d");
    Write(engine.get(), "d", "newer");
  };
  replay();
  EXPECT_EQ(Content(*engine), "b=new d=newer ");
  engine.reset();
  engine = Open("engine");
  EXPECT_EQ(Content(*engine), "b=new c=new d=new ");
  replay();
  EXPECT_EQ(Content(*engine), "b=new d=newer ");
  ASSERT_TRUE(engine->Flush().ok());
  engine.reset();
  engine = Open("engine");
  EXPECT_EQ(Content(*engine), "b=new d=newer ");
}

// Each file overlaps the one before, so it fits into no level below that one.
TEST_P(SstTest, ABurstStaysBelowTheLevel0FilesThatStallWrites) {
  const auto engine = Open("engine");
  for (int i = 10; i < 70; ++i) {
    const std::string key = "k" + std::to_string(i);
    ASSERT_TRUE(engine->Ingest(Sst(*engine, {"a", key, "z"}, key)).ok());
    ASSERT_LT(engine->Stats().level0_files, 20U);
  }
  std::string expected = "a=k69 ";
  for (int i = 10; i < 70; ++i) absl::StrAppend(&expected, "k", i, "=k", i, " ");
  EXPECT_EQ(Content(*engine), expected + "z=k69 ");
}

TEST_P(SstTest, AReplayMayWriteWhatWasIngestedAndTheReverse) {
  auto engine = Open("engine");
  const auto replay = [&](bool writes_first) {
    engine->SimulateBacklog(writes_first);
    ASSERT_TRUE(engine->Ingest(Sst(*engine, {"a", "b"}, "1")).ok());
    Clear(engine.get(), "a", "b");
    engine->SimulateBacklog(!writes_first);
    ASSERT_TRUE(engine->Ingest(Sst(*engine, {"b", "c"}, "2")).ok());
  };
  for (const bool writes_first : {false, true, false}) {
    replay(writes_first);
    EXPECT_EQ(Content(*engine), "b=2 c=2 ");
    engine.reset();
    engine = Open("engine");
  }
  engine->SimulateBacklog(true);
  const std::string sst = Sst(*engine, {"x"}, "3");
  EXPECT_FALSE(engine->Ingest(sst.substr(0, sst.size() / 2)).ok());
}

TEST_P(SstTest, SimulatedOnesRepeat) {
  if (GetParam()) return;
  const auto engine = Open("engine");
  const std::string sst = Sst(*engine, {"b", "c"}, "v");
  EXPECT_EQ(Sst(*engine, {"b", "c"}, "v"), sst);
  EXPECT_NE(Sst(*engine, {"b", "d"}, "v"), sst);
}

INSTANTIATE_TEST_SUITE_P(Places, SstTest, testing::Bool(),
                         [](const auto& info) { return info.param ? "Disk" : "Memory"; });

}  // namespace
}  // namespace steno::storage
