// RowSource: reads rows of a table through an index, for scans and lookup joins: gets and scans of
// index entries, the detour over the primary row where the index does not hold all columns, and
// locking. Thread-compatible.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "kv/api/txn.h"
#include "sql/catalog/table_codec.h"
#include "sql/exec/exec.h"

namespace steno::sql {

class RowSource {
 public:
  // What was read: rows of the wanted ordinals, and each row's primary key. Rows whose lock was
  // skipped are left out.
  struct Rows {
    std::vector<Row> rows;
    std::vector<kv::Key> keys;
    // A page has the index's entries, one a row, and the reads of the transaction that gave them
    // and the rows that they lead to (0: the entries were enough).
    kv::ScanReply entries;
    kv::ReadId entries_read = 0;
    kv::ReadId rows_read = 0;
  };

  struct Page {
    Rows rows;
    std::optional<kv::Span> rest;  // of the span, behind the page
  };

  struct Found {
    Rows rows;
    absl::InlinedVector<size_t, 1> places;  // of each row's key among the given keys
    size_t keys_read = 0;
  };

  // `reader`: of the index's entries, for `ordinals`; null: it makes its own.
  RowSource(TablePtr table, uint32_t index_id, const std::vector<int>& ordinals,
            ExecContext* context, std::shared_ptr<const RowReader> reader = nullptr);

  // Reads for a constraint: what is there now, which has to stand until the commit.
  void ReadNewest() { newest_ = true; }

  // The caller will lock every row of the next reads, waiting if it has to; kNone: it may not.
  // Rows of the primary index may then be locked with their page, and rows behind other indexes
  // are locked as they are fetched.
  void WillLockAll(kv::LockStrength strength) { will_lock_ = strength; }
  // Whether the rows of the last read need no Lock.
  bool has_locked() const { return will_lock_ != kv::LockStrength::kNone && !direct(); }

  // Reads the first of the given keys of the index (a unique one): as many as fit in memory, which
  // may be none at first. `lock` also locks absent rows. REQUIRES: is_primary() if it locks.
  Task<SqlResult<Found>> Get(std::vector<kv::Key> keys, LockMode lock);
  // The next Get reads at most so many keys.
  size_t keys_per_get() const;
  // The first page of each span, in one read. The more spans, the smaller the pages.
  Task<SqlResult<std::vector<Page>>> Scan(std::vector<kv::Span> spans, bool reverse,
                                          int64_t max_rows);
  Task<SqlResult<Page>> Scan(kv::Span span, bool reverse, int64_t max_rows);
  // The first `rows` entries of the spans are not wanted. Skip cuts them off, and fetches no row.
  void SkipFirst(int64_t rows) { to_skip_ = rows; }
  bool has_to_skip() const { return to_skip_ > 0; }
  Task<SqlStatus> Skip(std::vector<kv::Span>* spans, bool reverse);
  // The rows of entries that the caller has read itself. Unless direct(), only their keys.
  SqlResult<Rows> Adopt(kv::ScanReply entries, kv::ReadId read) const;
  // Gets the rows that the keys of the pages lead to, until they take `bytes_max`. The pages are
  // cut after the last of them. REQUIRES: !direct().
  Task<SqlStatus> Fetch(std::vector<Page>* pages, const std::vector<kv::Span>* spans, bool reverse,
                        int64_t bytes_max);
  int64_t fetched_bytes() const { return fetched_bytes_; }

  // For kv::Txn::Expect: what Get without a lock, Scan and Fetch read first.
  kv::ExpectedRead ReadOfGet(std::vector<kv::Key> keys) const;
  kv::ExpectedRead ReadOfScan(std::vector<kv::Span> spans, bool reverse, int64_t max_rows) const;
  void ListFetch(const std::vector<Page>& pages, std::vector<kv::ExpectedRead>* reads) const;

  // Locks rows that were read; drops those that are to be skipped, and adds their keys to *skipped
  // (null: nobody asks).
  Task<SqlStatus> Lock(Rows* rows, LockMode lock, std::vector<kv::Key>* skipped = nullptr);
  // Locks rows that were read, by their primary keys. See kv::GetOptions::locks_max.
  Task<kv::KvResult<std::vector<kv::GetResult>>> LockKeys(std::vector<kv::Key> keys, LockMode lock,
                                                          uint32_t locks_max);
  // Tells the transaction how much of a page was looked at: the first `used` rows, and with
  // `to_end` that nothing comes behind them. Rows with the primary keys `skipped` decided nothing.
  void Use(const Rows& page, size_t used, bool to_end, const std::vector<kv::Key>& skipped);

  // Whether Scan now returns fewer rows than a full page, because those behind the index are large
  // or the statement is paced.
  bool shortens_pages() const;

  bool is_primary() const { return index_->primary; }
  // Whether the index's entries have all that is wanted.
  bool direct() const { return is_primary() || reader_->covers(); }

  // From now on Scan gives entries alone, for DecodeSome. REQUIRES: direct().
  void LeaveEncoded() { leaves_encoded_ = true; }
  SqlError Damaged() const;
  // So many entries from `begin` on, column by column.
  SqlStatus DecodeSome(const kv::ScanReply& entries, size_t begin, size_t rows, Batch* out) const;

 private:
  kv::SavepointToken snapshot() const { return newest_ ? 0 : context_->ReadSnapshot(); }
  // Returns how many rows behind the index the next read may fetch.
  int64_t FetchRows() const;
  // Returns only some first rows, or none, if they are larger than expected.
  Task<SqlResult<Rows>> FromEntries(std::vector<kv::Key> primary_keys);
  // Returns the next keys that lack their rows, in the pages from `first` on.
  std::vector<kv::Key> KeysToFetch(const std::vector<Page>& pages, size_t first) const;
  kv::GetOptions OptionsOfFetch() const;
  kv::ScanOptions OptionsOfScan(size_t spans, bool reverse, int64_t max_rows) const;
  SqlStatus Decode(const kv::ScanReply& entries, Rows* rows) const;

  const TablePtr table_;
  const IndexDescriptor* const index_;
  const std::shared_ptr<const RowReader> reader_;  // of the index
  std::optional<const RowReader> primary_;         // of the primary index, for secondary ones
  ExecContext* const context_;
  kv::LockStrength will_lock_ = kv::LockStrength::kNone;
  // So many rows are fetched at once. Until their size is known, that is few enough for large ones.
  int64_t fetch_rows_ = 512;
  int64_t fetched_bytes_ = 0;
  int64_t to_skip_ = 0;
  static constexpr size_t kKeysPerGetMax = 1024;
  size_t keys_per_get_ = kKeysPerGetMax;
  bool newest_ = false;
  bool leaves_encoded_ = false;
};

// Returns the size of their index entries.
int64_t BytesOf(const std::vector<RowSource::Page>& pages);

}  // namespace steno::sql
