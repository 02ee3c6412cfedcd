// A bucket of the statement history: the tallies of the statements that ran in one interval. It is
// bounded, because it keeps the costliest and the failing statements and sums up the others.
// Pure; thread-compatible.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "monitor/statements/tally.h"

namespace steno::monitor {

inline constexpr size_t kBucketBytesMax = 36'340;
inline constexpr size_t kBucketStatementsMax = 100;
inline constexpr size_t kStatementTextBytesMax = 1024;

struct StatementKey {
  // The tally is of the transaction blocks that began with the statement.
  bool is_transaction = false;
  uint32_t user = 0;
  uint32_t database = 0;
  int64_t query_id = 0;

  // Whether it stands for all statements, or transactions, that have no entry of their own.
  bool is_rest() const { return user == 0; }
  auto operator<=>(const StatementKey&) const = default;
};

struct StatementEntry {
  std::string text;  // without constants and comments; may be truncated
  Tally tally;
};

class StatementTallies {
 public:
  using Entries = std::map<StatementKey, StatementEntry>;

  // Keeps at least `statements` entries, and not many more.
  explicit StatementTallies(size_t statements = 4 * kBucketStatementsMax) : limit_(statements) {}

  const Entries& entries() const { return entries_; }
  void Add(const StatementKey& key, std::string_view text, const Tally& tally);
  void Add(const StatementTallies& more);
  // Moves all but `statements` statements, and a fifth as many transactions, to the rest.
  void Condense(size_t statements);

 private:
  void Keep(size_t count, bool of_transactions);

  size_t limit_;
  Entries entries_;
};

struct StatementBucket {
  int64_t start_s = 0;
  int64_t interval_s = 0;
  StatementTallies tallies;
};

// Returns at most kBucketBytesMax bytes (docs/format.md). Condenses the bucket and truncates its
// texts as far as that requires.
std::string EncodeBucket(StatementBucket bucket);
// Returns nullopt if the bytes are corrupt or have an unknown version.
std::optional<StatementBucket> DecodeBucket(std::string_view bytes);

}  // namespace steno::monitor
