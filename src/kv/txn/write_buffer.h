// WriteBuffer: the writes of a transaction until it commits, with savepoints.
//
//   Put(a,1)  S1  Put(a,2) Put(a,3) Delete(b)  S2  Put(b,4)      undo log:  S1│ a:1, b:-  S2│ b:x
//                                                                RollbackTo(S1) plays it backwards
//
// One entry a key: the newest write. The undo log holds what each entry was before its first change
// after a savepoint, so it grows with the keys that are written, not with the writes; without a
// savepoint there is none.
//
// The buffer lies over what the transaction reads from ranges: Overlay puts it over a page of a
// scan, in either direction. A read may name a savepoint as its `snapshot`; it then follows the
// undo log back to the writes from before that savepoint.
//
// What takes more memory than a transaction may have goes to a file (overflow.h), the parts of each
// savepoint by themselves; keys that are not in tables stay. Where that fails failure() says so,
// and the answers of the buffer are worth nothing from then on.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "kv/api/limits.h"
#include "kv/api/messages.h"
#include "kv/api/txn.h"
#include "kv/txn/bulk/overflow.h"

namespace steno::txn {

struct WriteBufferOptions {
  OverflowSpace* space = nullptr;  // outlives the buffer; null: all writes stay in memory
  int64_t memory_bytes_max = kTxnMemoryBytesMax;
  // An entry takes over 100 bytes besides its key and value.
  size_t memory_keys_max = SIZE_MAX;
  // What Overlay adds to a page from the file at most, and a write more.
  int64_t page_bytes_max = 4 << 20;
};

class WriteBuffer {
 public:
  explicit WriteBuffer(WriteBufferOptions options = {}) : options_(options) {}

  // No value: delete.
  void Write(kv::Key key, std::optional<std::string> value);
  bool empty() const { return entries_.empty() && !has_overflow(); }
  // Bytes of keys and values in memory, the undo log's included.
  int64_t bytes() const { return has_overflow() ? bytes_ + overflow_->memory_bytes() : bytes_; }
  bool has_overflow() const { return overflow_ != nullptr && !overflow_->empty(); }
  // Keys that are written, of those in memory.
  size_t size() const { return entries_.size(); }
  // From the first of them to the last. REQUIRES: size() > 0.
  kv::Span Bounds() const {
    return {entries_.begin()->first, std::prev(entries_.end())->first + '\0'};
  }
  // Visits them in their order.
  void VisitKeys(absl::FunctionRef<void(kv::KeyView)> visit) const {
    for (const auto& [key, entry] : entries_) visit(key);
  }
  // Counts all writes that no rollback to a savepoint has undone.
  size_t longest_key_bytes() const { return longest_key_bytes_; }
  const std::optional<kv::Error>& failure() const { return failure_; }

  // The buffered write of `key`, or null. Valid until the next call.
  const std::optional<std::string>* Find(kv::KeyView key, kv::SavepointToken snapshot = 0) const;
  bool HasIn(const kv::Span& span) const;
  std::vector<kv::Write> In(const kv::Span& span) const;

  // Merges the buffered writes of `span` into `page`, what a scan of `span` found in the range, and
  // cuts it after `max_rows` (0: does not). REQUIRES: `span` is not a point.
  kv::ScanPage Overlay(const kv::Span& span, bool reverse, int64_t max_rows, kv::ScanReply page,
                       kv::SavepointToken snapshot = 0) const;

  kv::SavepointToken CreateSavepoint();
  // REQUIRES: the savepoint exists. It stays; those made after it go.
  void RollbackTo(kv::SavepointToken savepoint);
  // Forgets it and those made after it; their writes stay.
  void Release(kv::SavepointToken savepoint);

  // Every write, by key. The buffer is empty afterwards. REQUIRES: !has_overflow().
  std::vector<kv::Write> TakeAll();
  // The same, as a file. REQUIRES: !empty(), and that there is space for files.
  std::unique_ptr<Overflow> TakeOverflow();

 private:
  struct Entry {
    std::optional<std::string> value;
    // The newest savepoint when it was written (0: none): what was there before that savepoint is
    // in the undo log.
    kv::SavepointToken savepoint = 0;
    size_t undo = 0;  // its position in the undo log, as long as that or an older savepoint exists
  };
  using Entries = absl::btree_map<kv::Key, Entry>;
  struct Undo {
    kv::Key key;
    std::optional<Entry> before;
  };
  struct Savepoint {
    kv::SavepointToken token;
    size_t undo_size;
    size_t longest_key_bytes;
  };

  static int64_t BytesOf(const kv::Key& key, const Entry& entry);
  // Returns the version of the entry that `snapshot` sees; null if none is in memory.
  const Entry* VersionAt(const Entries::value_type& newest, kv::SavepointToken snapshot) const;
  kv::ScanPage Merge(const Entries& entries, const kv::Span& span, bool reverse, int64_t max_rows,
                     kv::ScanReply page, kv::SavepointToken snapshot) const;
  // Writes everything from `from` on to the file.
  void Spill(const kv::Key& from);
  kv::SavepointToken NewestSavepoint(kv::SavepointToken at_most) const;
  // What Find looks for in the file.
  const std::optional<std::string>* FindInOverflow(kv::KeyView key,
                                                   kv::SavepointToken snapshot) const;
  // Cuts `page` where it would take more from the file than it may, and gives all writes up to
  // there.
  Entries EntriesFor(const kv::Span& span, bool reverse, kv::ScanReply* page,
                     kv::SavepointToken snapshot) const;
  size_t IndexOf(kv::SavepointToken savepoint) const;

  const WriteBufferOptions options_;
  Entries entries_;
  std::vector<Savepoint> savepoints_;
  std::vector<Undo> undo_;
  kv::SavepointToken last_token_ = 0;
  int64_t bytes_ = 0;
  size_t longest_key_bytes_ = 0;
  size_t unspillable_keys_ = 0;  // that the last Spill has left
  std::unique_ptr<Overflow> overflow_;
  mutable std::optional<std::string> found_;  // in the file, last
  mutable std::optional<kv::Error> failure_;
};

}  // namespace steno::txn
