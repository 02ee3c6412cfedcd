// BulkWrites: what a transaction has written outside of its commit (kv::BulkWriteRequest), and the
// chunk that is still on its way. Thread-compatible.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "kv/api/messages.h"
#include "kv/txn/router.h"
#include "runtime/task.h"

namespace steno::txn {

class BulkWrites {
 public:
  // A chunk for `span` is sent at `ts`. Returns where its response goes. REQUIRES: !is_sending().
  Promise<RoutedResponse> BeginChunk(kv::Span span, kv::Timestamp ts);
  bool is_sending() const { return chunk_.has_value(); }
  // Whether one of the requests touches the span of the chunk that is on its way.
  bool IsSendingTo(const std::vector<kv::Request>& requests) const;
  // Waits for that chunk, and returns its refusal, if any.
  Task<std::optional<kv::Refusal>> AwaitChunk();

  // Empty if there was no bulk write.
  kv::Timestamp oldest() const { return oldest_; }
  // The commit must not be below it.
  kv::Timestamp floor() const { return floor_; }

  // Notes that the rows are loaded into indexes that only this transaction knows. At the weaker
  // levels they get times of their own, and so look like changes to what was read there before.
  void NoteOwn(const kv::SortedRows& rows);
  bool has_own() const { return !own_.empty(); }
  // Returns the spans without those indexes, which nobody else can have changed.
  std::vector<kv::Span> WithoutOwn(std::vector<kv::Span> spans) const;

 private:
  struct Chunk {
    kv::Span span;
    Future<RoutedResponse> response;
    kv::Timestamp written_at;
  };

  std::optional<Chunk> chunk_;
  kv::Timestamp oldest_;
  kv::Timestamp floor_;
  std::set<kv::Key> own_;
};

}  // namespace steno::txn
