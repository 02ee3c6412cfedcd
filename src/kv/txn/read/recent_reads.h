// RecentReads: the last reads of a transaction, whose readers may still tell how much of them they
// have used. What they have told, and all of what came before, is in a SpanSet.
//
//   Scan, MultiGet ─► AddScan, AddKeys ─┬─ Use ─► the used part ──► SpanSet ─► refreshes, commit
//                                       └─ more than kOpenMax ─► all of it ─┘
//
// Until its reader is done a read counts as a whole, since any row of it may still be used.
// Thread-compatible.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>
#include <vector>

#include "kv/api/txn.h"
#include "kv/txn/read/column_reads.h"
#include "kv/txn/span_set.h"

namespace steno::txn {

class RecentReads {
 public:
  static constexpr size_t kOpenMax = 16;

  // `last` is the id of the last read, of this or of others; all outlive it.
  RecentReads(SpanSet* settled, ColumnReads* settled_columns, kv::ReadId* last)
      : settled_(*settled), settled_columns_(*settled_columns), last_(*last) {}

  void AddScan(kv::Span span, bool reverse);
  // Another span of the same MultiScan. All of them stay open until the next read.
  void AddNextSpan(kv::Span span, bool reverse);
  // A read of single keys, which AddKey then names.
  void AddKeys(kv::ColumnMask columns);
  // REQUIRES: the last read was begun by AddKeys. Beyond a few, long keys count as used at once.
  void AddKey(kv::Key key);

  // Without effect for a read that counts as a whole already.
  void Use(kv::ReadId id, const kv::UsedPart& part);

  void Clear() { open_.clear(); }
  bool empty() const;
  void AddTo(SpanSet* spans, ColumnReads* columns) const;

 private:
  struct Read {
    kv::ReadId id = 0;
    bool is_scan = false;
    kv::Span span;
    bool reverse = false;
    std::vector<kv::Key> keys;
    kv::ColumnMask columns = kv::kAllColumns;  // of `keys`
  };
  static void AddWhole(const Read& read, SpanSet* spans, ColumnReads* columns);
  void Add(Read read);
  kv::Span Bounded(kv::Span span);

  SpanSet& settled_;
  ColumnReads& settled_columns_;
  std::deque<Read> open_;
  LongKeyAllowance long_keys_;  // of the last Scan, MultiScan or MultiGet
  kv::ReadId& last_;
};

}  // namespace steno::txn
