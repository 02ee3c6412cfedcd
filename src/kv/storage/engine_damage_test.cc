// A store on disk whose files are damaged: whoever reads gets what was written, or an error.
#include <gtest/gtest.h>
#include <stdlib.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/rng.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_engine.h"
#include "kv/storage/snapshot.h"

namespace steno::storage {
namespace {

namespace fs = std::filesystem;

std::string NewEngineDirectory() {
  std::string path = testing::TempDir() + "steno_damage_XXXXXX";
  EXPECT_NE(mkdtemp(path.data()), nullptr);
  return path;
}

absl::StatusOr<std::unique_ptr<RocksEngine>> Open(const fs::path& dir) {
  return RocksEngine::Open({.dir = dir, .cache_bytes = 1 << 20, .memtable_bytes = 1 << 20});
}

std::string Row(int i) {
  return absl::StrCat("row", 10'000 + i);
}

void PutRows(Engine* engine, int from, int to) {
  WriteBatch batch;
  for (int i = from; i < to; ++i) {
    batch.Put(Cf::kData, EncodeMvccKey(Row(i), hlc::Timestamp(5)), std::string(100, 'a' + i % 26));
  }
  ASSERT_TRUE(engine->Write(std::move(batch)).ok());
}

constexpr int kFiles = 6;
constexpr int kRowsPerFile = 200;

// Rows in several files of the lowest level, each with a range tombstone, as snapshots leave them;
// and some above them.
void WriteStore(const fs::path& dir) {
  const fs::path source_dir = NewEngineDirectory();
  auto source = Open(source_dir);
  ASSERT_TRUE(source.ok()) << source.status();
  PutRows(source->get(), 0, kFiles * kRowsPerFile);
  auto engine = Open(dir);
  ASSERT_TRUE(engine.ok()) << engine.status();
  for (int file = 0; file < kFiles; ++file) {
    const std::vector<EngineSpan> spans = {{Cf::kData, MvccBound(Row(file * kRowsPerFile)),
                                            MvccBound(Row((file + 1) * kRowsPerFile))}};
    SnapshotExporter exporter(source->get(), spans, 1 << 20);
    auto ingester = (*engine)->NewIngester(spans);
    ASSERT_TRUE(ingester.ok()) << ingester.status();
    ASSERT_TRUE((*ingester)->Add(**exporter.Next()).ok());
    ASSERT_TRUE((*ingester)->Commit().ok());
  }
  source->reset();
  fs::remove_all(source_dir);
  PutRows(engine->get(), kFiles * kRowsPerFile, (kFiles + 1) * kRowsPerFile);
  WriteBatch cleared;
  cleared.DeleteRange(Cf::kData, MvccBound(Row(150)), MvccBound(Row(250)));
  cleared.Put(Cf::kLocal, "applied", "7");
  ASSERT_TRUE((*engine)->Write(std::move(cleared)).ok());
  ASSERT_TRUE((*engine)->Flush().ok());
}

// All that the store holds, read to the end or from there, or what went wrong.
absl::StatusOr<std::string> Read(const Engine& engine, bool backwards) {
  std::string out;
  for (const Cf cf : {Cf::kLocal, Cf::kData}) {
    const auto iter = engine.NewIterator(cf, {});
    if (backwards) {
      iter->SeekForPrev(cf == Cf::kData ? MvccBound("s") : "s");
    } else {
      iter->Seek(cf == Cf::kData ? MvccBound("") : "");
    }
    std::vector<std::string> rows;
    for (; iter->Valid(); backwards ? iter->Prev() : iter->Next()) {
      rows.push_back(absl::StrCat(std::string(iter->key()), "=", std::string(iter->value()), "\n"));
    }
    if (!iter->status().ok()) return iter->status();
    if (backwards) std::reverse(rows.begin(), rows.end());
    for (const std::string& row : rows) out += row;
  }
  return out;
}

void FlipBit(const fs::path& file, uint64_t offset, int bit) {
  std::fstream stream(file, std::ios::in | std::ios::out | std::ios::binary);
  stream.seekg(static_cast<std::streamoff>(offset));
  const int byte = stream.get();
  stream.seekp(static_cast<std::streamoff>(offset));
  stream.put(static_cast<char>(byte ^ (1 << bit)));
  ASSERT_TRUE(stream.good()) << file;
}

std::vector<fs::path> Files(const fs::path& dir) {
  std::vector<fs::path> files;
  for (const auto& entry : fs::directory_iterator(dir)) {
    if (entry.is_regular_file() && entry.file_size() > 0) files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  return files;
}

class EngineDamage : public testing::Test {
 protected:
  void SetUp() override {
    WriteStore(whole_);
    const auto engine = Open(whole_);
    ASSERT_TRUE(engine.ok()) << engine.status();
    const auto content = Read(**engine, /*backwards=*/false);
    ASSERT_TRUE(content.ok()) << content.status();
    content_ = *content;
    ASSERT_EQ(std::count(content_.begin(), content_.end(), '\n'), (kFiles + 1) * kRowsPerFile - 99);
  }
  void TearDown() override {
    fs::remove_all(whole_);
    fs::remove_all(damaged_);
  }
  // The store with one bit flipped in `file`.
  void Damage(const fs::path& file, uint64_t offset, int bit) {
    fs::remove_all(damaged_);
    fs::copy(whole_, damaged_, fs::copy_options::recursive);
    FlipBit(damaged_ / file.filename(), offset, bit);
  }

  const fs::path whole_ = NewEngineDirectory();
  const fs::path damaged_ = NewEngineDirectory();
  std::string content_;
};

// The first block of a file: where RocksDB's own iterators leave out the file, and those behind it
// in the same level, without a word.
TEST_F(EngineDamage, AFileThatCannotBeReadIsAnErrorOfTheScan) {
  int unread = 0;
  for (const fs::path& file : Files(whole_)) {
    if (file.extension() != ".sst") continue;
    Damage(file, 50, 3);
    const auto engine = Open(damaged_);
    if (!engine.ok()) continue;  // it reads the newest files at once
    EXPECT_TRUE((*engine)->ReadError().ok());
    const auto read = Read(**engine, /*backwards=*/false);
    // What is deleted need not be read.
    if (read.ok()) EXPECT_TRUE(*read == content_) << file;
    EXPECT_EQ((*engine)->ReadError().ok(), read.ok());
    EXPECT_TRUE(absl::IsDataLoss((*engine)->VerifyChecksums()));
    unread += read.ok() ? 0 : 1;
  }
  EXPECT_GE(unread, kFiles - 1);
}

TEST_F(EngineDamage, AStoreWithoutItsCurrentFileIsNoNewOne) {
  fs::remove(whole_ / "CURRENT");
  EXPECT_TRUE(absl::IsDataLoss(Open(whole_).status()));
}

TEST_F(EngineDamage, AFlippedBitGivesTheRightRowsOrAnError) {
  Rng rng(20);
  int noticed = 0;
  const std::vector<fs::path> files = Files(whole_);
  for (int i = 0; i < 150; ++i) {
    const fs::path& file = files[static_cast<size_t>(i) % files.size()];
    const uint64_t offset = rng.Below(fs::file_size(file));
    Damage(file, offset, static_cast<int>(rng.Below(8)));
    const auto engine = Open(damaged_);
    const auto read = engine.ok() ? Read(**engine, rng.Chance(1, 2)) : engine.status();
    if (!read.ok()) {
      ++noticed;
    } else {
      ASSERT_TRUE(*read == content_) << file << " at " << offset;
    }
  }
  EXPECT_GT(noticed, 50);
}

TEST_F(EngineDamage, ACacheMissIsNoReadError) {
  const auto engine = Open(whole_);
  ASSERT_TRUE(engine.ok()) << engine.status();
  const CachedOnlyReader cached_only(engine->get());
  const auto it = cached_only.NewIterator(Cf::kData, {});
  it->Seek(EncodeMvccKey(Row(1), hlc::Timestamp::Max()));
  while (it->Valid()) it->Next();
  EXPECT_EQ(it->status(), NotCachedError());
  EXPECT_TRUE((*engine)->ReadError().ok()) << (*engine)->ReadError();
}

// RocksDB opens only 16 table files at its start.
TEST(EngineCachedOnly, DoesNotEndAtAFileThatIsNotOpenYet) {
  constexpr int kSmallFiles = 30;
  const auto key = [](int i) { return EncodeMvccKey(Row(i), hlc::Timestamp(5)); };
  const fs::path dir = NewEngineDirectory();
  {
    const auto engine = Open(dir);
    ASSERT_TRUE(engine.ok()) << engine.status();
    for (int i = 0; i < kSmallFiles; ++i) {
      const std::unique_ptr<SstWriter> sst = (*engine)->NewSst();
      ASSERT_TRUE(sst->Add(key(i), "value").ok());
      ASSERT_TRUE((*engine)->Ingest(*sst->Finish()).ok());
    }
  }
  {
    const auto engine = Open(dir);
    ASSERT_TRUE(engine.ok()) << engine.status();
    const CachedOnlyReader cached_only(engine->get());
    for (int i = 0; i + 1 < kSmallFiles; ++i) {
      ASSERT_TRUE((*engine)->Get(Cf::kData, key(i)).ok());  // caches the file's only block
      const auto it = cached_only.NewIterator(Cf::kData, {});
      it->Seek(key(i));
      if (it->Valid()) it->Next();
      EXPECT_TRUE(it->Valid() || it->status() == NotCachedError()) << "after file " << i;
    }
    EXPECT_TRUE((*engine)->ReadError().ok()) << (*engine)->ReadError();
  }
  fs::remove_all(dir);
}

TEST(EngineIngest, TakesAnSstNextToACorruptBlockAndReportsTheCorruption) {
  const fs::path dir = NewEngineDirectory();
  {
    const auto engine = Open(dir);
    ASSERT_TRUE(engine.ok()) << engine.status();
    PutRows(engine->get(), 0, kRowsPerFile);
    ASSERT_TRUE((*engine)->Flush().ok());
  }
  for (const fs::path& file : Files(dir)) {
    if (file.extension() == ".sst") FlipBit(file, 500, 0);
  }
  const auto engine = Open(dir);
  ASSERT_TRUE(engine.ok()) << engine.status();
  const std::string key = EncodeMvccKey(Row(1), hlc::Timestamp(9));
  const std::unique_ptr<SstWriter> sst = (*engine)->NewSst();
  ASSERT_TRUE(sst->Add(key, "new").ok());
  const absl::Status ingested = (*engine)->Ingest(*sst->Finish());
  EXPECT_TRUE(ingested.ok()) << ingested;
  EXPECT_TRUE(absl::IsDataLoss((*engine)->ReadError())) << (*engine)->ReadError();
  EXPECT_EQ(*(*engine)->Get(Cf::kData, key), "new");
  fs::remove_all(dir);
}

}  // namespace
}  // namespace steno::storage
