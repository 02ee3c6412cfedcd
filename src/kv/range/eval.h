// Evaluation: what a request does to a state, as a pure function of the state and the request.
//
// One command a file (cmd_get.cc, cmd_scan.cc, ...). Reads give a Reply. Writes also fill a batch,
// which goes through the log; nothing is written here. Who evaluates holds the request's latches.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "kv/api/messages.h"
#include "kv/concurrency/concurrency_manager.h"
#include "kv/concurrency/timestamp_cache.h"
#include "kv/range/budget.h"
#include "kv/range/intents/staged.h"
#include "kv/range/leases/quiet_keys.h"
#include "kv/range/range_state.h"
#include "kv/storage/engine.h"

namespace steno::range {

struct EvalContext {
  const storage::Reader* reader = nullptr;
  // Evaluation changes nothing replicated, but may hold reads back in the intent table.
  RangeState* state = nullptr;
  // The state's own, except in tests that compare it with an empty one.
  RowCache* cache = nullptr;
  // Makes SSTs for bulk writes of at least so many bytes; null: these are written as others.
  const storage::Engine* ssts = nullptr;
  uint64_t sst_bytes_min = 0;
  RequestSizes sizes = {};
  const kv::TxnMeta* txn = nullptr;
  // Marks of the reads that were served; evaluation adds its own.
  concurrency::TimestampCache* timestamps = nullptr;
  // Locks that were granted at or below that time were lost with an earlier lease; those of a
  // transaction that was silent for too long, too.
  kv::Timestamp lease_began;
  bool lost_locks = false;
  const concurrency::ConcurrencyManager* locks = nullptr;  // null: nothing is locked
  // The gateway has released locks of the rows that it writes in bulk (BatchRequest::locks_rows).
  bool writes_unlocked = false;
  // What nobody may change yet, and up to when an earlier leaseholder may have promised the same of
  // any key; null: nothing was ever promised.
  QuietKeys* quiet = nullptr;
  kv::Timestamp quiet_before;
  bool may_promise = false;  // REQUIRES: `quiet`
  // The range's HLC time, not below any timestamp in `txn` or in the data.
  kv::Timestamp now;
  // Nothing above may be read or written.
  kv::Timestamp until;
  // How far clocks may be apart; and the monotonic clock.
  int64_t max_offset_us = 0;
  int64_t wall_us = 0;
  int64_t now_ns = 0;
  // The end of this slice of the strand's time.
  mvcc::Deadline deadline = {};
  // If null, every write changes all columns.
  kv::ColumnComparer compare_columns = nullptr;
  int64_t round_trip_ns = 0;                        // see ReplicaHost
  const OldestSnapshot* oldest_snapshot = nullptr;  // null: reads may be of any age
};

// A failed Status is damage or a failing disk: the request is refused, nothing is known of its
// data.
using Answer = std::variant<kv::Reply, kv::Refusal>;
using EvalResult = absl::StatusOr<Answer>;

// What may be about very many keys is evaluated in pieces, so that heartbeats and other requests
// go on in between. Its latches keep what it has looked at as it was.
class Evaluation {
 public:
  virtual ~Evaluation() = default;
  // Looks at about `steps` more keys; nullopt: that was not the last piece. Not to be called again
  // after the answer, or an error, was given. REQUIRES: steps > 0.
  virtual absl::StatusOr<std::optional<Answer>> Go(const EvalContext& context, int64_t steps) = 0;
};
// The pieces' size, in keys, where a key takes a few microseconds.
inline constexpr int64_t kEvaluationSteps = 1024;

// Reads. They mark what they read in `timestamps`, at txn.read_ts. SnapshotTooOld where that is
// below the threshold, RefreshFailed where something was cleared since (cleared_spans.h).
EvalResult EvalGet(const kv::GetRequest& request, const EvalContext& context);
EvalResult EvalScan(const kv::ScanRequest& request, const EvalContext& context);
EvalResult EvalExport(const kv::ExportRequest& request, const EvalContext& context);
// `request` outlives the evaluation.
std::unique_ptr<Evaluation> EvaluateRefresh(const kv::RefreshRequest* request);
// What stands under a key of keys::ByKey.
absl::StatusOr<std::optional<std::string>> ReadByKey(kv::KeyView local, const EvalContext& context);
// The value of the intent at `key`. Nothing: it deletes the key.
absl::StatusOr<std::optional<std::string>> ReadIntentValue(kv::KeyView key,
                                                           const IntentTable::Held& held,
                                                           const EvalContext& context);
// What the intent of a committed transaction stands for at `key`: its newest version. Nothing:
// there is none, or nobody has said that it has committed.
absl::StatusOr<std::optional<kv::GetReply>> ReadCommittedIntent(kv::KeyView key,
                                                                const EvalContext& context);
// Makes a version and a trace of such an intent, as somebody else is about to write there, and
// `batch` takes the intent away, or puts another in its place.
absl::Status SettleInPassing(kv::KeyView key, const EvalContext& context,
                             storage::WriteBatch* batch);
// The newest version of `key`, with its value or without. It is not kept, so that long lists of
// keys do not take the place of what is asked for often.
absl::StatusOr<NewestVersions::Newest> NewestOf(kv::KeyView key, const EvalContext& context);
// The newest version of `key`, as the engine has it; others will ask for it next, and need not.
absl::StatusOr<kv::GetReply> ReadNewest(kv::KeyView key, const EvalContext& context);
// `key` has no version: where its table seems to grow there, what comes next will be known.
absl::Status NoteAbsent(kv::KeyView key, const EvalContext& context);
// Whether nothing was written in the span after `ts`, as far as that is known.
bool IsQuietSince(const kv::Span& span, kv::Timestamp ts, const EvalContext& context);
// Why what the versions up to `ts` were cannot be told any more; otherwise nothing.
std::optional<kv::Refusal> WhyBelowThreshold(kv::Timestamp ts, const EvalContext& context);
// Why nothing can be read in `span` at txn.read_ts; otherwise nothing.
std::optional<kv::Refusal> WhyTooOld(const kv::Span& span, const EvalContext& context);
// Whether the guard is right about the newest version.
bool IsStill(const kv::Guard& guard, const NewestVersions::Newest& newest);
// The same for one of HeldKeys, which may be kAssumedAbsent.
bool IsStillHeld(const kv::Guard& key, const NewestVersions::Newest& newest,
                 const EvalContext& context);
// Whether the transaction has had all of its locks since it says so.
bool HasLocks(const kv::HeldKeys& held, const EvalContext& context);
EvalResult EvalGuard(const kv::Guard& guard, const EvalContext& context);
EvalResult EvalHold(const kv::HoldRequest& request, const EvalContext& context);
EvalResult EvalProbe(const kv::ProbeRequest& request, const EvalContext& context);

// The lowest timestamp at which the transaction may make the write, if that is above txn.read_ts.
absl::StatusOr<kv::Timestamp> FloorOf(const kv::Write& write, const EvalContext& context);
// What is written to the key has to stand above that time; and why it has to wait, if it has.
kv::Timestamp QuietUntil(kv::KeyView key, const EvalContext& context);
kv::Timestamp QuietUntil(const kv::Span& span, const EvalContext& context);
std::optional<kv::Refusal> WhyQuiet(const std::vector<kv::Span>& spans, const EvalContext& context);
std::optional<kv::Refusal> WhyQuiet(const std::vector<kv::Write>& writes,
                                    const EvalContext& context);
// txn.read_ts is below the key's `floor`: nothing is written there at it any more. Reads from the
// floor on are held back for a moment, so that the transaction finds its place when it comes again.
void RefuseForEver(kv::KeyView key, kv::Timestamp floor, const EvalContext& context);
// What is known of the transaction in the range of its anchor.
absl::StatusOr<StagedRecord> ReadRecord(const kv::StagedTxn& owner, const EvalContext& context);
// Whether what was answered ends the transaction, and its locks here.
bool EndsTxn(const kv::Request& request, const kv::Reply& reply);

// Writes. With a Reply, `batch` holds what to replicate before it is given; an empty batch means
// that there is nothing to replicate and the reply is final.
// `request` and `batch` outlive the evaluation.
std::unique_ptr<Evaluation> EvaluateCommit(const kv::CommitRequest* request,
                                           storage::WriteBatch* batch);
std::unique_ptr<Evaluation> EvaluateStage(const kv::StageRequest* request,
                                          storage::WriteBatch* batch);
EvalResult EvalBulkWrite(const kv::BulkWriteRequest& request, const EvalContext& context,
                         storage::WriteBatch* batch);
// The same for request->rows, which is not empty. It fills `batch`, or `sst` with an encoded
// SstCommand.
std::unique_ptr<Evaluation> EvaluateBulkRows(const kv::BulkWriteRequest* request,
                                             storage::WriteBatch* batch, std::string* sst);
EvalResult EvalStageSpans(const kv::StageSpansRequest& request, const EvalContext& context,
                          storage::WriteBatch* batch);
EvalResult EvalRecord(const kv::RecordRequest& request, const EvalContext& context,
                      storage::WriteBatch* batch);
EvalResult EvalResolve(const kv::ResolveRequest& request, const EvalContext& context,
                       storage::WriteBatch* batch);
EvalResult EvalSettle(const kv::SettleRequest& request, const EvalContext& context,
                      storage::WriteBatch* batch);
EvalResult EvalClearSpan(const kv::ClearSpanRequest& request, const EvalContext& context,
                         storage::WriteBatch* batch);

}  // namespace steno::range
