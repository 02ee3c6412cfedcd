#include "kv/range/cache/scan_cache.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "base/rng.h"
#include "kv/range/random_commands_test_util.h"
#include "kv/storage/rocks_engine.h"
#include "testing/scaled_count.h"

namespace steno::range {
namespace {

// An engine, and the rows that are known of it.
class CachedRows {
 public:
  explicit CachedRows(size_t bytes_max) : memory_(bytes_max) {
    auto engine =
        storage::RocksEngine::Open({.dir = "/s", .memory_disk = &disk_, .cache_bytes = 1 << 20});
    EXPECT_TRUE(engine.ok()) << engine.status();
    engine_ = *std::move(engine);
  }

  // `elsewhere`: while others may scan.
  void Apply(storage::WriteBatch batch, bool elsewhere) {
    if (elsewhere) {
      rows_.Forget(SpanOfVersions(batch));
    } else {
      rows_.OnApplied(batch);
    }
    EXPECT_TRUE(engine_->Write(std::move(batch)).ok());
  }

  // All rows, page by page, or why there are none.
  std::string Scan(bool known, kv::Span span, const mvcc::ScanOptions& options) {
    std::string out;
    for (;;) {
      auto read = known ? rows_.Scan(*engine_, span, options) : mvcc::Scan(*engine_, span, options);
      EXPECT_TRUE(read.ok()) << read.status();
      if (const auto* uncertain = std::get_if<kv::ReadUncertain>(&*read)) {
        return absl::StrCat("uncertain ", uncertain->key);
      }
      const auto& page = std::get<kv::ScanReply>(*read);
      if (options.max_rows > 0) EXPECT_LE(page.rows.size(), options.max_rows);
      for (size_t i = 0; i < page.rows.size(); ++i) {
        out.append(page.key(i)).append("=").append(page.value(i)).append("@");
        out.append(page.rows[i].version.ToString()).append(" ");
      }
      if (!page.resume.has_value()) return out;
      (options.reverse ? span.end : span.start) = *page.resume;
    }
  }

  storage::Engine& engine() { return *engine_; }
  ScanCache& rows() { return rows_; }

 private:
  storage::MemoryDisk disk_;
  std::unique_ptr<storage::RocksEngine> engine_;
  VersionMemory memory_;
  ScanCache rows_{&memory_};
};

TEST(ScanCache, AreWhatTheEngineHolds) {
  for (uint64_t seed = 1; seed <= ScaledCount(20); ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    CachedRows known(rng.Chance(1, 2) ? 3'000 : NewestVersions::kBytesMax);
    for (int64_t now = 100; now < 1'100; ++now) {
      known.Apply(RandomCommand(known.engine(), now, 60, &rng), rng.Chance(1, 10));
      for (int i = 0; i < 3; ++i) {
        kv::Span span{KeyOf(rng.Below(40)), KeyOf(rng.Below(40))};
        if (span.start > span.end) std::swap(span.start, span.end);
        mvcc::ScanOptions options;
        // Versions below the newest may be gone 40 ticks later.
        options.ts = Timestamp::FromWall(now - static_cast<int64_t>(rng.Chance(1, 3)));
        if (rng.Chance(1, 3)) options.uncertainty_limit = Timestamp::FromWall(now);
        options.max_rows = static_cast<int64_t>(rng.Chance(1, 2) ? rng.Below(6) : 0);
        options.reverse = rng.Chance(1, 3);
        ASSERT_EQ(known.Scan(true, span, options), known.Scan(false, span, options))
            << now << " " << span.ToString() << (options.reverse ? " reverse" : "");
      }
    }
  }
}

// Counts how often the engine is asked.
class Counting final : public storage::Reader {
 public:
  explicit Counting(const storage::Reader& engine) : engine_(engine) {}
  absl::StatusOr<std::optional<std::string>> Get(storage::Cf cf,
                                                 std::string_view key) const override {
    return engine_.Get(cf, key);
  }
  std::unique_ptr<storage::Iterator> NewIterator(storage::Cf cf,
                                                 storage::IterOptions options) const override {
    ++asked;
    return engine_.NewIterator(cf, std::move(options));
  }
  mutable int asked = 0;

 private:
  const storage::Reader& engine_;
};

std::string RowKey(uint64_t i) {
  return absl::StrCat("row", 100'000 + i);
}

TEST(ScanCache, AreReadWithoutTheEngineWhateverIsWritten) {
  constexpr uint64_t kRows = 3'000;
  CachedRows known(NewestVersions::kBytesMax);
  storage::WriteBatch batch;
  for (uint64_t i = 0; i < kRows; ++i) mvcc::Put(&batch, RowKey(i), Timestamp(1), "value");
  known.Apply(std::move(batch), false);
  const kv::Span all{"row", "s"};
  known.Scan(true, all, {{.ts = Timestamp(1)}});
  for (uint64_t i = 0; i < kRows; ++i) {
    storage::WriteBatch more;
    mvcc::Put(&more, RowKey(kRows + i), Timestamp(2 + i), "more");
    mvcc::Put(&more, RowKey(i), Timestamp(2 + i), "longer than before");
    mvcc::Put(&more, RowKey(i) + "a", Timestamp(2 + i), "between");
    known.Apply(std::move(more), false);
  }
  for (const bool reverse : {false, true}) {
    mvcc::ScanOptions options{{.ts = Timestamp(9'000)}};
    options.reverse = reverse;
    const Counting engine(known.engine());
    auto read = known.rows().Scan(engine, all, options);
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(engine.asked, 0);
    const auto& page = std::get<kv::ScanReply>(*read);
    EXPECT_EQ(page.rows.size(), 8'192);
    EXPECT_EQ(page.key(0), reverse ? RowKey(2 * kRows - 1) : RowKey(0));
    EXPECT_EQ(page.value(1), reverse ? "more" : "between");
  }
  EXPECT_LT(known.rows().bytes(), 3 * kRows * 120);
}

// A part of what does not fit is known the next time.
TEST(ScanCache, KeepToTheirBytes) {
  constexpr size_t kBytesMax = 200'000;
  CachedRows known(kBytesMax);
  storage::WriteBatch batch;
  for (uint64_t i = 0; i < 8'000; ++i) mvcc::Put(&batch, RowKey(i), Timestamp(1), "value");
  known.Apply(std::move(batch), false);
  for (int round = 0; round < 5; ++round) {
    known.Scan(true, {"row", "s"}, {{.ts = Timestamp(1)}});
    EXPECT_LE(known.rows().bytes(), kBytesMax);
    EXPECT_GT(known.rows().bytes(), kBytesMax / 2);
  }
  const kv::Span first{RowKey(0), RowKey(500)};
  const Counting engine(known.engine());
  EXPECT_TRUE(known.rows().Scan(engine, first, {{.ts = Timestamp(1)}}).ok());
  EXPECT_EQ(engine.asked, 0);
}

}  // namespace
}  // namespace steno::range
