#include "kv/api/codec.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "base/bytes.h"

namespace steno::kv {
namespace {

constexpr uint8_t kVersion = 1;
// A message has the oldest version that holds it.
// Also has ScanReply::computed and the fields that NeedsExtension looks at.
constexpr uint8_t kExtendedVersion = 2;
// Also has column masks.
constexpr uint8_t kColumnsVersion = 3;
// Also has node batches, replies before the quorum, and limits on values and locks.
constexpr uint8_t kShortCommitsVersion = 4;
// Also has the fields for reservations, and BatchRequest::refreshes and companions.
constexpr uint8_t kReservingVersion = 5;
// Also has Unavailable::overloaded and HoldReply::refused.
constexpr uint8_t kOverloadVersion = 6;
// Also has the fields of RangeInfo for placement goals.
constexpr uint8_t kGoalVersion = 7;
// Also has the fields for gap locks.
constexpr uint8_t kGapVersion = 8;
// Also has CommitRequest::earliest. Nodes of release 0.5 cannot read it.
constexpr uint8_t kEarliestVersion = 9;

// Encoder and Decoder are two directions of one description: Fields(archive, message) names the
// fields once, so that both sides cannot disagree.
class Encoder {
 public:
  explicit Encoder(uint8_t version) : version_(version) { Tag(version); }

  uint8_t version() const { return version_; }
  void Value(const bool& v) { w_.U8(v); }
  void Value(const uint32_t& v) { w_.Varint(v); }
  void Value(const uint64_t& v) { w_.Varint(v); }
  void Value(const int64_t& v) { w_.SignedVarint(v); }
  void Value(const Timestamp& v) { w_.U64(v.raw()); }
  void Value(const std::string& v) { w_.String(v); }
  void Value(const SortedRows& v) { w_.String(v.bytes()); }
  void Value(const PlacementGoal& v) { w_.String(v.Encode()); }
  void Count(uint64_t n) { w_.Varint(n); }
  void Tag(uint8_t tag) { w_.U8(tag); }
  // Whether the last field is there; the decoder tells it by what is left.
  bool Continues(bool has_more) const { return has_more; }
  std::string Take() { return w_.Take(); }

 private:
  const uint8_t version_;
  ByteWriter w_;
};

class Decoder {
 public:
  explicit Decoder(std::string_view in) : r_(in) {
    version_ = Tag(kEarliestVersion + 1);
    ok_ = version_ >= kVersion;
  }

  uint8_t version() const { return version_; }
  void Value(bool& v) {
    const uint8_t byte = Tag(2);
    v = byte == 1;
  }
  void Value(uint32_t& v) {
    uint64_t wide = 0;
    Value(wide);
    ok_ = ok_ && wide <= UINT32_MAX;
    v = static_cast<uint32_t>(wide);
  }
  void Value(uint64_t& v) { ok_ = ok_ && r_.Varint(&v); }
  void Value(int64_t& v) { ok_ = ok_ && r_.SignedVarint(&v); }
  void Value(Timestamp& v) {
    uint64_t raw = 0;
    ok_ = ok_ && r_.U64(&raw);
    v = Timestamp(raw);
  }
  void Value(std::string& v) {
    std::string_view view;
    ok_ = ok_ && r_.String(&view);
    if (ok_) v.assign(view);
  }
  void Value(SortedRows& v) {
    std::string bytes;
    Value(bytes);
    std::optional<SortedRows> rows = SortedRows::FromBytes(std::move(bytes));
    ok_ = ok_ && rows.has_value();
    if (ok_) v = *std::move(rows);
  }
  void Value(PlacementGoal& v) {
    std::string bytes;
    Value(bytes);
    std::optional<PlacementGoal> goal = PlacementGoal::Decode(bytes);
    ok_ = ok_ && goal.has_value();
    if (goal.has_value()) v = *std::move(goal);
  }
  // The number of elements that follow; each takes at least one byte.
  uint64_t Count() {
    uint64_t n = 0;
    ok_ = ok_ && r_.Varint(&n) && n <= r_.rest().size();
    return ok_ ? n : 0;
  }
  // A tag below `limit`.
  uint8_t Tag(size_t limit) {
    uint8_t tag = 0;
    ok_ = ok_ && r_.U8(&tag) && tag < limit;
    return ok_ ? tag : 0;
  }
  bool Continues(bool) const { return ok_ && !r_.empty(); }
  bool ok() const { return ok_; }
  bool Done() const { return ok_ && r_.empty(); }

 private:
  ByteReader r_;
  bool ok_ = true;
  uint8_t version_ = 0;
};

// Every message type M has Fields(A&, M&), where M is const for an Encoder.
template <typename A, typename T>
void Put(A& a, T& v);

template <typename A, typename... Ts>
void All(A& a, Ts&... vs) {
  (Put(a, vs), ...);
}

#define STENO_FIELDS(Type, ...)                           \
  template <typename A, typename M>                       \
    requires std::is_same_v<std::remove_const_t<M>, Type> \
  void Fields(A& a, M& m) {                               \
    All(a, __VA_ARGS__);                                  \
  }

STENO_FIELDS(Span, m.start, m.end)
STENO_FIELDS(TxnId, m.high, m.low)
STENO_FIELDS(TxnMeta, m.id, m.read_ts, m.uncertainty_limit, m.can_forward_read_ts, m.label)
STENO_FIELDS(Guard, m.key, m.version)
STENO_FIELDS(Write, m.key, m.value)
STENO_FIELDS(HeldKeys, m.keys, m.since)
STENO_FIELDS(ColumnRead, m.key, m.columns)
STENO_FIELDS(ScanRequest, m.span, m.reverse, m.max_rows, m.max_bytes)
STENO_FIELDS(ExportRequest, m.span, m.after)
STENO_FIELDS(ExportPage, m.versions, m.resume, m.cleared)
STENO_FIELDS(BulkWriteRequest, m.writes, m.must_be_absent)
STENO_FIELDS(ClearSpanRequest, m.span)
STENO_FIELDS(SplitRequest, m.key, m.right)
STENO_FIELDS(DescribeRequest, m.key)
STENO_FIELDS(StagedTxn, m.anchor, m.began, m.expires_at)
STENO_FIELDS(WriteSet, m.spans, m.keys)
STENO_FIELDS(StageRequest, m.owner, m.writes, m.record)
STENO_FIELDS(RecordRequest, m.owner, m.action, m.resolve)
STENO_FIELDS(ProbeRequest, m.spans)
STENO_FIELDS(ResolveRequest, m.spans, m.commit)
STENO_FIELDS(Queueing, m.takes_part, m.patience_us, m.reserve, m.writes, m.wants_newest)
STENO_FIELDS(Queued, m.wait, m.has_entries, m.unreserved, m.passed)
STENO_FIELDS(AnchorRange, m.range, m.leaseholder)
STENO_FIELDS(RangeRefresh, m.range, m.reads)
STENO_FIELDS(HoldRequest, m.guards)
STENO_FIELDS(StageSpansRequest, m.owner, m.spans)
STENO_FIELDS(Settlement, m.txn, m.at, m.request)
STENO_FIELDS(SettleRequest, m.parts)
STENO_FIELDS(CommittedRequest, m.spans, m.unused)
STENO_FIELDS(KeyModes, m.key, m.modes)
STENO_FIELDS(UnlockRequest, m.keys)
STENO_FIELDS(ReserveRequest, m.spans, m.patience_us, m.hold_us)

// What came to some messages later ends the batch, and is left out where it says nothing: nodes
// that do not know it understand all others.
template <typename A, typename M>
void LateFields(A& a, M& m) {
  using Message = std::remove_const_t<M>;
  if constexpr (std::is_same_v<Message, CommitRequest>) {
    const bool holds = !m.held.keys.empty();
    const bool until = !m.latest.empty() || holds;
    if (!a.Continues(!m.present.empty() || m.exact || until)) return;
    Put(a, m.present);
    if (!a.Continues(m.exact || until)) return;
    Put(a, m.exact);
    if (!a.Continues(until)) return;
    Put(a, m.latest);
    if (a.Continues(holds)) Put(a, m.held);
  } else if constexpr (std::is_same_v<Message, RefreshRequest>) {
    if (a.version() < kShortCommitsVersion && a.Continues(!m.held.keys.empty())) Put(a, m.held);
  } else if constexpr (std::is_same_v<Message, ExportRequest>) {
    if (a.Continues(m.with_previous)) Put(a, m.with_previous);
  } else if constexpr (std::is_same_v<Message, HoldRequest>) {
    if (a.Continues(m.from_afar)) Put(a, m.from_afar);
  } else if constexpr (std::is_same_v<Message, BulkWriteRequest>) {
    if (!a.Continues(m.staged || !m.rows.empty())) return;
    Put(a, m.staged);
    if (a.Continues(!m.rows.empty())) Put(a, m.rows);
  } else if constexpr (std::is_same_v<Message, RollbackRequest> ||
                       std::is_same_v<Message, HeartbeatRequest>) {
    if (a.Continues(!m.locks.empty())) Put(a, m.locks);
  }
}

STENO_FIELDS(ScanReply::Row, m.key_offset, m.key_size, m.value_offset, m.value_size, m.version)
STENO_FIELDS(CommitReply, m.commit_ts)
STENO_FIELDS(DescribeReply, m.range)
STENO_FIELDS(RecordReply, m.state, m.ts, m.writes, m.resolved)
STENO_FIELDS(CountReply, m.count)
STENO_FIELDS(WaitsReply, m.waits)
STENO_FIELDS(SettleReply, m.parts)
STENO_FIELDS(NotLeaseholder, m.leaseholder)
STENO_FIELDS(ReadUncertain, m.key, m.version)
STENO_FIELDS(WriteTooOld, m.key, m.version)
STENO_FIELDS(RefreshFailed, m.key, m.version)
STENO_FIELDS(LockConflict, m.key, m.holder)
STENO_FIELDS(Deadlock, m.key, m.cycle)
STENO_FIELDS(GuardFailed, m.key)
STENO_FIELDS(TxnAborted, m.reason)
STENO_FIELDS(DuplicateKey, m.key)
STENO_FIELDS(Ambiguous, m.reason)
STENO_FIELDS(DiskFull, m.reason)
STENO_FIELDS(SnapshotTooOld, m.threshold)
STENO_FIELDS(WrongRange, m.ranges)
STENO_FIELDS(CannotSplit, m.reason)
STENO_FIELDS(NoPlace, m.key, m.floor)
STENO_FIELDS(IntentInWay, m.key, m.txn, m.ts, m.owner, m.yield)
STENO_FIELDS(AwaitedEntry, m.range, m.replica, m.term, m.index)
#undef STENO_FIELDS

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, GetReply>
void Fields(A& a, M& m) {
  All(a, m.value, m.version, m.skipped);
  if (a.version() >= kGapVersion) Put(a, m.gap);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, RangeInfo>
void Fields(A& a, M& m) {
  All(a, m.id, m.span, m.replicas, m.leaseholder, m.bytes, m.generation);
  if (a.version() < kGoalVersion) return;
  All(a, m.goal, m.replication_factor, m.non_voters, m.learners, m.goal_as_of);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, Unavailable>
void Fields(A& a, M& m) {
  Put(a, m.reason);
  if (a.version() >= kOverloadVersion) Put(a, m.overloaded);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, BatchResponse>
void Fields(A& a, M& m) {
  All(a, m.result, m.read_ts, m.observed_now);
  if (a.version() >= kShortCommitsVersion) All(a, m.awaited, m.refusals);
  if (a.version() >= kReservingVersion) Put(a, m.queued);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, RollbackRequest>
void Fields(A& a, M& m) {
  if (a.version() >= kReservingVersion) Put(a, m.reservers);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, WaitsRequest>
void Fields(A& a, M& m) {
  Put(a, m.key);
  if (a.version() >= kReservingVersion) Put(a, m.with_reservations);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, WantsRequest>
void Fields(A& a, M& m) {
  if (a.version() >= kReservingVersion) All(a, m.inquiry, m.key, m.reads);
  if (a.version() >= kGapVersion) Put(a, m.gap);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, LockWait>
void Fields(A& a, M& m) {
  All(a, m.waiter, m.blocker, m.key, m.strength, m.number, m.waiter_label, m.blocker_label);
  if (a.version() >= kReservingVersion) Put(a, m.kind);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, WantsReply>
void Fields(A& a, M& m) {
  All(a, m.keys, m.commits);
  if (a.version() >= kReservingVersion) Put(a, m.status);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, HoldReply>
void Fields(A& a, M& m) {
  Put(a, m.until);
  if (a.version() >= kOverloadVersion) Put(a, m.refused);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, HeartbeatRequest>
void Fields(A&, M&) {}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, GetRequest>
void Fields(A& a, M& m) {
  All(a, m.key, m.lock, m.wait);
  if (a.version() >= kColumnsVersion) Put(a, m.columns);
  if (a.version() >= kGapVersion) All(a, m.gap.number, m.gap.prefix);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, RefreshRequest>
void Fields(A& a, M& m) {
  All(a, m.spans, m.from);
  if (a.version() >= kColumnsVersion) Put(a, m.column_reads);
  // In a node batch it is not the last request.
  if (a.version() >= kShortCommitsVersion) Put(a, m.held);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, CommitRequest>
void Fields(A& a, M& m) {
  All(a, m.writes, m.reads, m.expires_at);
  if (a.version() >= kColumnsVersion) Put(a, m.column_reads);
  if (a.version() >= kEarliestVersion) Put(a, m.earliest);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, ScanReply>
void Fields(A& a, M& m) {
  All(a, m.arena, m.rows, m.resume);
  if (a.version() >= kExtendedVersion) Put(a, m.computed);
}

template <typename A, typename M>
  requires std::is_same_v<std::remove_const_t<M>, BatchRequest>
void Fields(A& a, M& m) {
  if (a.version() >= kExtendedVersion) {
    All(a, m.txn.background, m.txn.can_pass_newer, m.program, m.locks_rows, m.anchor.range,
        m.anchor.leaseholder);
  }
  if (a.version() >= kShortCommitsVersion) {
    All(a, m.ranges, m.completes_quorum, m.value_bytes_max, m.locks_max);
  }
  if (a.version() >= kReservingVersion) All(a, m.queueing, m.refreshes, m.companions);
  All(a, m.range, m.txn, m.guards, m.requests);
  if (m.requests.empty()) return;
  std::visit([&a](auto& last) { LateFields(a, last); }, m.requests.back());
}

template <typename A, typename M>
  requires std::is_empty_v<std::remove_const_t<M>>
void Fields(A&, M&) {}

template <typename T>
struct IsVector : std::false_type {};
template <typename T>
struct IsVector<std::vector<T>> : std::true_type {};
template <typename T>
struct IsOptional : std::false_type {};
template <typename T>
struct IsOptional<std::optional<T>> : std::true_type {};
template <typename T>
struct IsVariant : std::false_type {};
template <typename... Ts>
struct IsVariant<std::variant<Ts...>> : std::true_type {};
template <typename T>
struct IsId : std::false_type {};
template <typename Tag, typename Rep>
struct IsId<StrongId<Tag, Rep>> : std::true_type {};

template <typename T>
concept Plain = requires(Encoder e, const T& v) { e.Value(v); };
// The largest enumerator, for enums that travel.
template <typename E>
constexpr size_t kEnumCount = 0;
template <>
constexpr size_t kEnumCount<LockStrength> = 13;
template <>
constexpr size_t kEnumCount<WaitPolicy> = 3;
template <>
constexpr size_t kEnumCount<RecordAction> = 6;
template <>
constexpr size_t kEnumCount<RecordState> = 5;
template <>
constexpr size_t kEnumCount<ReserveMode> = 3;
template <>
constexpr size_t kEnumCount<WaitOutcome> = 4;
template <>
constexpr size_t kEnumCount<Inquiry> = 6;
template <>
constexpr size_t kEnumCount<TxnStatus> = 4;
template <>
constexpr size_t kEnumCount<WaitKind> = 5;
template <>
constexpr size_t kEnumCount<GapExtent> = 3;

// --- encoding ---
template <typename T>
void PutOut(Encoder& a, const T& v) {
  if constexpr (std::is_enum_v<T>) {
    a.Tag(static_cast<uint8_t>(v));
  } else if constexpr (IsId<T>::value) {
    a.Value(v.value());
  } else if constexpr (IsVector<T>::value) {
    a.Count(v.size());
    for (const auto& element : v) Put(a, element);
  } else if constexpr (IsOptional<T>::value) {
    a.Tag(v.has_value());
    if (v.has_value()) Put(a, *v);
  } else if constexpr (IsVariant<T>::value) {
    a.Tag(static_cast<uint8_t>(v.index()));
    std::visit([&a](const auto& alternative) { Put(a, alternative); }, v);
  } else if constexpr (Plain<T>) {
    a.Value(v);
  } else {
    Fields(a, v);
  }
}

// --- decoding ---
template <typename V, size_t I = 0>
void PutVariant(Decoder& a, size_t tag, V& v) {
  if constexpr (I < std::variant_size_v<V>) {
    if (tag != I) return PutVariant<V, I + 1>(a, tag, v);
    Put(a, v.template emplace<I>());
  }
}

template <typename T>
void PutIn(Decoder& a, T& v) {
  if constexpr (std::is_enum_v<T>) {
    v = static_cast<T>(a.Tag(kEnumCount<T>));
  } else if constexpr (IsId<T>::value) {
    typename T::ValueType raw{};
    a.Value(raw);
    v = T(raw);
  } else if constexpr (IsVector<T>::value) {
    const uint64_t n = a.Count();
    v.clear();
    // Grown as elements arrive: a count may promise more than a small input can hold of large
    // elements.
    for (uint64_t i = 0; i < n && a.ok(); ++i) Put(a, v.emplace_back());
  } else if constexpr (IsOptional<T>::value) {
    if (a.Tag(2) == 1) {
      Put(a, v.emplace());
    } else {
      v.reset();
    }
  } else if constexpr (IsVariant<T>::value) {
    PutVariant(a, a.Tag(std::variant_size_v<T>), v);
  } else if constexpr (Plain<T>) {
    a.Value(v);
  } else {
    Fields(a, v);
  }
}

template <typename A, typename T>
void Put(A& a, T& v) {
  if constexpr (std::is_same_v<A, Encoder>) {
    PutOut(a, v);
  } else {
    PutIn(a, v);
  }
}

// Offsets of rows index an arena of the same message: check them once, here.
bool RowsFit(const ScanReply& scan) {
  for (const ScanReply::Row& row : scan.rows) {
    if (uint64_t{row.key_offset} + row.key_size > scan.arena.size()) return false;
    if (uint64_t{row.value_offset} + row.value_size > scan.arena.size()) return false;
  }
  return true;
}

bool NeedsExtension(const BatchRequest& request) {
  return request.txn.background || request.txn.can_pass_newer || !request.program.empty() ||
         request.locks_rows != LockStrength::kNone || request.anchor.range.valid();
}

bool HasColumnMask(const Request& request) {
  if (const auto* get = std::get_if<GetRequest>(&request)) return get->columns != kAllColumns;
  if (const auto* commit = std::get_if<CommitRequest>(&request)) {
    return !commit->column_reads.empty();
  }
  const auto* refresh = std::get_if<RefreshRequest>(&request);
  return refresh != nullptr && !refresh->column_reads.empty();
}

bool HasEarliest(const Request& request) {
  const auto* commit = std::get_if<CommitRequest>(&request);
  return commit != nullptr && !commit->earliest.empty();
}

bool ConcernsReservations(const Request& request) {
  if (const auto* rollback = std::get_if<RollbackRequest>(&request)) {
    return !rollback->reservers.empty();
  }
  if (const auto* waits = std::get_if<WaitsRequest>(&request)) return waits->with_reservations;
  const auto* wants = std::get_if<WantsRequest>(&request);
  return wants != nullptr && wants->inquiry != Inquiry::kLocks;
}

bool TellsOfReservations(const BatchResponse& response) {
  if (!response.queued.empty()) return true;
  const auto* replies = std::get_if<std::vector<Reply>>(&response.result);
  if (replies == nullptr || replies->empty()) return false;
  if (const auto* wants = std::get_if<WantsReply>(replies->data())) {
    return wants->status != TxnStatus::kEnded;
  }
  const auto* waits = std::get_if<WaitsReply>(replies->data());
  return waits != nullptr && std::ranges::any_of(waits->waits, [](const LockWait& wait) {
           return wait.kind != WaitKind::kForLock;
         });
}

bool ConcernsGap(const BatchRequest& batch) {
  if (batch.requests.empty()) return false;
  if (const auto* get = std::get_if<GetRequest>(batch.requests.data())) return get->gap.number != 0;
  const auto* wants = std::get_if<WantsRequest>(batch.requests.data());
  return wants != nullptr && wants->gap != 0;
}

bool GrantsGap(const BatchResponse& response) {
  const auto* replies = std::get_if<std::vector<Reply>>(&response.result);
  if (replies == nullptr || replies->empty()) return false;
  const auto* get = std::get_if<GetReply>(replies->data());
  return get != nullptr && get->gap != GapExtent::kNone;
}

bool HasGoalFields(const RangeInfo& range) {
  return !range.goal.empty() || !range.non_voters.empty();
}

bool TellsOfGoals(const BatchResponse& response) {
  const auto names_goal = [](const Refusal* refusal) {
    const auto* wrong = std::get_if<WrongRange>(refusal);
    return wrong != nullptr && std::ranges::any_of(wrong->ranges, HasGoalFields);
  };
  const auto* replies = std::get_if<std::vector<Reply>>(&response.result);
  if (replies == nullptr) return names_goal(std::get_if<Refusal>(&response.result));
  // A DescribeRequest travels alone. The refusals of a node batch only help to route.
  const auto* described = replies->empty() ? nullptr : std::get_if<DescribeReply>(replies->data());
  return described != nullptr && HasGoalFields(described->range);
}

bool RefusesSomeHolds(const BatchResponse& response) {
  const auto* replies = std::get_if<std::vector<Reply>>(&response.result);
  if (replies == nullptr || replies->empty()) return false;
  const auto* hold = std::get_if<HoldReply>(replies->data());
  return hold != nullptr && !hold->refused.empty();
}

template <typename M>
std::string Encode(const M& message, uint8_t version = kVersion) {
  Encoder a(version);
  Put(a, message);
  return a.Take();
}

template <typename M>
bool Decode(std::string_view bytes, M* message) {
  Decoder a(bytes);
  if (!a.ok()) return false;
  Put(a, *message);
  return a.Done();
}

}  // namespace

std::string EncodeRequest(const BatchRequest& request) {
  if (std::ranges::any_of(request.requests, HasEarliest)) return Encode(request, kEarliestVersion);
  if (ConcernsGap(request)) return Encode(request, kGapVersion);
  if (request.queueing.takes_part || !request.refreshes.empty() || !request.companions.empty() ||
      std::ranges::any_of(request.requests, ConcernsReservations)) {
    return Encode(request, kReservingVersion);
  }
  if (!request.ranges.empty() || request.completes_quorum.valid() || request.value_bytes_max != 0 ||
      request.locks_max != 0) {
    return Encode(request, kShortCommitsVersion);
  }
  if (std::ranges::any_of(request.requests, HasColumnMask)) return Encode(request, kColumnsVersion);
  return Encode(request, NeedsExtension(request) ? kExtendedVersion : kVersion);
}
bool DecodeRequest(std::string_view bytes, BatchRequest* request) {
  return Decode(bytes, request) &&
         (request->ranges.empty() || request->ranges.size() == request->requests.size());
}

std::string EncodeResponse(const BatchResponse& response) {
  const auto* unavailable = std::get_if<Unavailable>(std::get_if<Refusal>(&response.result));
  if (unavailable != nullptr && unavailable->overloaded) return Encode(response, kOverloadVersion);
  if (GrantsGap(response)) return Encode(response, kGapVersion);
  if (TellsOfGoals(response)) return Encode(response, kGoalVersion);
  if (RefusesSomeHolds(response)) return Encode(response, kOverloadVersion);
  if (TellsOfReservations(response)) return Encode(response, kReservingVersion);
  if (!response.awaited.empty() || !response.refusals.empty()) {
    return Encode(response, kShortCommitsVersion);
  }
  const auto is_computed = [](const Reply& reply) {
    const auto* scan = std::get_if<ScanReply>(&reply);
    return scan != nullptr && !scan->computed.empty();
  };
  const auto* replies = std::get_if<std::vector<Reply>>(&response.result);
  const bool extended = replies != nullptr && std::ranges::any_of(*replies, is_computed);
  return Encode(response, extended ? kExtendedVersion : kVersion);
}
std::string EncodeRange(const RangeInfo& range) {
  return Encode(range, HasGoalFields(range) ? kGoalVersion : kVersion);
}
bool DecodeRange(std::string_view bytes, RangeInfo* range) {
  return Decode(bytes, range);
}

bool DecodeResponse(std::string_view bytes, BatchResponse* response) {
  if (!Decode(bytes, response)) return false;
  if (!response->ok()) return true;
  for (const Reply& reply : response->replies()) {
    const auto* scan = std::get_if<ScanReply>(&reply);
    if (scan != nullptr && !RowsFit(*scan)) return false;
  }
  return true;
}

}  // namespace steno::kv
