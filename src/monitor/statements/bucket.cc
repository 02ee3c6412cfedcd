#include "monitor/statements/bucket.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "base/utf8.h"

namespace steno::monitor {
namespace {

constexpr uint8_t kBucketVersion = 1;

std::string Abbreviate(std::string_view text, size_t bytes_max) {
  constexpr std::string_view kEllipsis = " ...";
  if (text.size() <= bytes_max) return std::string(text);
  return std::string(utf8::Truncate(text, bytes_max - kEllipsis.size())).append(kEllipsis);
}

std::string EncodeWithTexts(const StatementBucket& bucket, size_t text_bytes_max) {
  ByteWriter out;
  out.U8(kBucketVersion);
  out.SignedVarint(bucket.start_s);
  out.SignedVarint(bucket.interval_s);
  for (const auto& [key, entry] : bucket.tallies.entries()) {
    out.U8(key.is_transaction ? 1 : 0);
    out.U32(key.user);
    out.U32(key.database);
    out.U64(static_cast<uint64_t>(key.query_id));
    out.String(Abbreviate(entry.text, text_bytes_max));
    entry.tally.Encode(&out);
  }
  return out.Take();
}

}  // namespace

void StatementTallies::Add(const StatementKey& key, std::string_view text, const Tally& tally) {
  if (tally.empty()) return;
  StatementEntry& entry = entries_[key];
  if (std::min(text.size(), kStatementTextBytesMax) > entry.text.size()) {
    entry.text = Abbreviate(text, kStatementTextBytesMax);
  }
  entry.tally.Add(tally);
  if (entries_.size() > limit_ + limit_ / 2) Condense(limit_);
}

void StatementTallies::Add(const StatementTallies& more) {
  for (const auto& [key, entry] : more.entries_) Add(key, entry.text, entry.tally);
}

void StatementTallies::Condense(size_t statements) {
  constexpr size_t kStatementsPerTransaction = 5;
  Keep(statements, /*of_transactions=*/false);
  Keep(statements / kStatementsPerTransaction, /*of_transactions=*/true);
}

void StatementTallies::Keep(size_t count, bool of_transactions) {
  std::vector<Entries::iterator> ranked;
  for (auto it = entries_.begin(); it != entries_.end(); ++it) {
    if (it->first.is_transaction == of_transactions && !it->first.is_rest()) ranked.push_back(it);
  }
  if (ranked.size() <= count) return;
  // A quarter of the places go to the statements that fail most, as they often take no time.
  std::ranges::stable_sort(ranked, std::greater(), [](Entries::iterator it) {
    return std::pair(it->second.tally.ErrorCount(), it->second.tally.total_us);
  });
  std::ranges::stable_sort(ranked.begin() + static_cast<ptrdiff_t>(count / 4), ranked.end(),
                           std::greater(),
                           [](Entries::iterator it) { return it->second.tally.total_us; });
  Tally& rest = entries_[{.is_transaction = of_transactions}].tally;
  for (size_t i = count; i < ranked.size(); ++i) {
    rest.Add(ranked[i]->second.tally);
    entries_.erase(ranked[i]);
  }
}

std::string EncodeBucket(StatementBucket bucket) {
  constexpr size_t kTextBytesMin = 100;
  for (size_t statements = kBucketStatementsMax;; statements = statements * 3 / 4) {
    bucket.tallies.Condense(statements);
    for (size_t text = kStatementTextBytesMax; text >= kTextBytesMin; text = text * 3 / 4) {
      std::string bytes = EncodeWithTexts(bucket, text);
      if (bytes.size() <= kBucketBytesMax) return bytes;
    }
  }
}

std::optional<StatementBucket> DecodeBucket(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version = 0;
  StatementBucket bucket;
  if (!in.U8(&version) || version != kBucketVersion || !in.SignedVarint(&bucket.start_s) ||
      !in.SignedVarint(&bucket.interval_s)) {
    return std::nullopt;
  }
  while (!in.empty()) {
    uint8_t kind = 0;
    StatementKey key;
    uint64_t query_id = 0;
    std::string_view text;
    Tally tally;
    if (!in.U8(&kind) || kind > 1 || !in.U32(&key.user) || !in.U32(&key.database) ||
        !in.U64(&query_id) || !in.String(&text) || !tally.Decode(&in)) {
      return std::nullopt;
    }
    key.is_transaction = kind == 1;
    key.query_id = static_cast<int64_t>(query_id);
    if (key.is_rest() && key != StatementKey{.is_transaction = key.is_transaction}) {
      return std::nullopt;
    }
    bucket.tallies.Add(key, text, tally);
  }
  return bucket;
}

}  // namespace steno::monitor
