// TxnReservations: decides which requests of a transaction reserve and wait (ADR 26), and teaches
// the gateway's sites when it is destroyed. Thread-compatible, except where it says otherwise.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "kv/txn/lock/open_reservers.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

class TxnReservations {
 public:
  // `context` outlives it.
  TxnReservations(const TxnContext* context, const kv::TxnId& id, const kv::TxnOptions& options);
  ~TxnReservations();
  TxnReservations(const TxnReservations&) = delete;

  void SetRules(const kv::WaitRules& rules);

  struct Read {
    kv::KeyView key;  // the first one
    size_t count = 1;
    bool is_scan = false;
    kv::ColumnMask columns = kv::kAllColumns;
    bool may_reserve = true;
    bool will_lock = false;
  };
  // These return BatchRequest::queueing.
  kv::Queueing ForRead(const Read& read);
  kv::Queueing ForLocks() const;
  // What ForRead would probably return, but without patience. It changes nothing.
  kv::Queueing ForReadAhead(const Read& read) const;
  kv::Queueing BeginCommit(const WriteBuffer& writes);
  // The transaction writes the key, or locks it in order to.
  void NoteWrite(kv::KeyView key);

  // Call them around each request that has such a queueing. The second updates it for a repetition.
  void BeginRequest(const kv::Queueing& queueing);
  void EndRequest(const kv::BatchRequest& batch, const RoutedResponse& response, int64_t sent_ns,
                  kv::Queueing* queueing);
  void NoteEntries(kv::RangeId range);

  // Returns a time after `read_ts` that these writes cannot commit before, if a commit that has
  // passed one of its reservations says so.
  std::optional<kv::Timestamp> FindOvertaker(const WriteBuffer& writes,
                                             kv::Timestamp read_ts) const {
    if (ranges_.empty() || writes.empty()) return std::nullopt;
    return context_.reservers->FindOvertaker(id_, writes, read_ts);
  }
  // What it has read of `key` has changed, so it cannot move any more.
  void NoteChanged(kv::KeyView key);
  // It has failed because `key` has changed.
  void OnConflict(kv::KeyView key);
  void OnCommitted() { has_committed_ = true; }
  // The transaction has failed or ended. A commit has released those in `released`. Thread-safe.
  void Release(kv::RangeId released = {});

 private:
  static constexpr size_t kSitesMax = 64;
  static constexpr size_t kWrittenMax = 64;
  struct Site {
    uint64_t id = 0;
    uint64_t index = 0;
    bool from_start = false;
    ContendedSites::Advice advice;
    SiteLesson lesson;
  };
  // A wait that is futile unless the transaction writes in the span.
  struct OpenWait {
    size_t site = 0;
    kv::Span span;
  };

  uint64_t SiteIdOf(const Read& read) const;
  Site* SiteOf(const Read& read);
  int64_t patience_us() const;
  void NoteActivity(bool sends);
  // The last read has waited for this span.
  void NoteWait(kv::Span span, kv::WaitOutcome outcome, int64_t waited_ns);
  void Charge(const OpenReservers::Demand& demand);

  const TxnContext& context_;
  const kv::TxnId id_;
  const bool may_reserve_;
  kv::WaitRules rules_;
  int64_t waited_ns_ = 0;

  absl::InlinedVector<Site, 2> sites_;
  size_t last_site_ = 0;
  std::vector<OpenWait> open_waits_;
  absl::InlinedVector<uint64_t, 4> written_;  // hashes of indexes
  OpenReservers::Ranges ranges_;
  bool is_known_to_write_ = false;
  bool has_unreserved_ = false;
  bool has_changed_reads_ = false;
  bool has_failed_ = false;
  bool has_committed_ = false;
  std::atomic<bool> is_registered_ = false;
  // Others may be waiting, or the session's next transaction would.
  std::atomic<bool> is_urgent_ = false;
};

}  // namespace steno::txn
