// ReadView: one state of the map that a transaction reads, and what it has read of it.
//
// Most transactions have one. Under READ COMMITTED each statement has its own, and those of open
// cursors go on beside it. At the weaker levels constraints are checked in a view of their own,
// too: they concern what is there now. Thread-compatible.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "kv/api/messages.h"
#include "kv/api/txn.h"
#include "kv/txn/read/column_reads.h"
#include "kv/txn/read/open_reads.h"
#include "kv/txn/read/recent_reads.h"
#include "kv/txn/read_time.h"
#include "kv/txn/span_set.h"

namespace steno::txn {

struct ReadView final : kv::View {
  // `last_read` counts the reads of all views of the transaction, and outlives them.
  ReadView(kv::Timestamp now, int64_t max_offset_us, int64_t spans_max, kv::ReadId* last_read)
      : time(now, max_offset_us),
        reads(spans_max),
        column_reads(spans_max),
        recent(&reads, &column_reads, last_read) {}

  void AddKey(kv::Key key, kv::ColumnMask columns) {
    column_reads.Add(std::move(key), columns, &reads);
  }
  void NoteExport() { exported_at = std::min(exported_at, time.read_ts()); }
  bool is_past_export() const { return exported_at < time.read_ts(); }
  bool has_reads() const { return !reads.empty() || !column_reads.empty() || !recent.empty(); }
  // In these two all columns of every key count.
  std::vector<kv::Span> ReadSpans() const {
    return recent.empty() && column_reads.empty() ? reads.ToSpans() : AllReads().ToSpans();
  }
  SpanSet AllReads() const {
    SpanSet all = reads;
    ColumnReads columns = column_reads;
    recent.AddTo(&all, &columns);
    columns.AddKeysTo(&all);
    return all;
  }
  // Returns what must be unchanged for the view to move to a later time.
  kv::RefreshRequest ToRefresh() const {
    if (recent.empty()) return {reads.ToSpans(), time.read_ts(), {}, column_reads.Outside(reads)};
    SpanSet whole = reads;
    ColumnReads columns = column_reads;
    recent.AddTo(&whole, &columns);
    return {whole.ToSpans(), time.read_ts(), {}, columns.Outside(whole)};
  }

  bool has_begun = false;      // its time is that of the first thing that is sent
  bool asked_clocks = false;   // clock_round.h; once is enough
  bool asked_at_home = false;  // the same, for the ranges at home only
  bool is_fixed = false;       // see kv::Txn::FixReadTime
  bool prefers_fixed = false;  // see kv::ViewTime
  bool fix_is_due = false;     // that has yet to be tried
  bool is_long = false;        // a scan has read a large page, and has more to read
  // While fix_is_due: all that will be read, if that is known and at home.
  std::vector<kv::Span> at_home;
  // Whether a schema change reads in it, and the rows whose reads its commit validates.
  bool defines = false;
  std::vector<kv::Span> validated;
  kv::Timestamp exported_at = kv::Timestamp::Max();  // see kv::ViewTime
  OpenReads::Pin pin;
  ReadTime time;
  SpanSet reads;
  ColumnReads column_reads;
  RecentReads recent;
};

}  // namespace steno::txn
