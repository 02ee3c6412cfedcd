#include "kv/store/replicas/replica_set.h"

#include <algorithm>

#include "base/check.h"
#include "kv/range/key_bounds.h"

namespace steno::store {
namespace {

void AddClaims(const RangeRecord& record, std::vector<const kv::Span*>* claims) {
  if (record.installing.has_value()) claims->push_back(&*record.installing);
  if (record.starting != nullptr) claims->push_back(&record.starting->split.right.span);
  if (record.replica != nullptr && record.replica->initialized()) {
    claims->push_back(&record.replica->descriptor().span);
  }
}

bool IsAbsorbedBy(const RangeRecord& record, const range::RangeDescriptor& left) {
  if (record.phase() != RangePhase::kActive) return false;
  const range::RangeDescriptor& right = record.replica->descriptor();
  return right.frozen.has_value() && right.frozen->left == left.id && left.Supersedes(right);
}

}  // namespace

RangePhase RangeRecord::phase() const {
  if (remains.has_value()) return RangePhase::kDestroying;
  if (starting != nullptr) return RangePhase::kStarting;
  if (replica == nullptr) return awaits_split ? RangePhase::kAwaitingSplit : RangePhase::kAbsent;
  if (installing.has_value()) return RangePhase::kInstallingSnapshot;
  return replica->initialized() ? RangePhase::kActive : RangePhase::kUninitialized;
}

ReplicaSet::ReplicaSet(Strand* strand, size_t row_cache_bytes) : strand_(strand) {
  const auto budget =
      std::make_shared<range::VersionMemory::Budget>(row_cache_bytes, strand->shards());
  while (row_cache_memory_.size() < strand->shards()) row_cache_memory_.emplace_back(budget);
}

const RangeRecord* ReplicaSet::Lookup(kv::RangeId range) const {
  CHECK(strand_->HoldsAll() || strand_->Holds(ShardOf(range))) << "range " << range;
  const auto it = records_.find(range);
  return it == records_.end() ? nullptr : &it->second;
}

range::Replica* ReplicaSet::Find(kv::RangeId range) const {
  const RangeRecord* const record = Lookup(range);
  return record == nullptr ? nullptr : record->replica.get();
}

range::Replica* ReplicaSet::Find(ReplicaHandle handle) const {
  const RangeRecord* const record = Lookup(handle.range);
  return record != nullptr && record->serial == handle.serial ? record->replica.get() : nullptr;
}

ReplicaHandle ReplicaSet::HandleOf(kv::RangeId range) const {
  const RangeRecord* const record = Lookup(range);
  CHECK(record != nullptr) << "range " << range;
  return {range, record->serial};
}

RangeRecord* ReplicaSet::FindRecord(kv::RangeId range) {
  return const_cast<RangeRecord*>(Lookup(range));
}

RangeRecord& ReplicaSet::RecordOf(kv::RangeId range) {
  if (RangeRecord* const record = FindRecord(range)) return *record;
  CHECK(strand_->HoldsAll());
  return records_[range];
}

const std::vector<range::Replica*>& ReplicaSet::all() const {
  CHECK(strand_->HoldsAll());
  return all_;
}

const std::vector<range::Replica*>& ReplicaSet::awake() const {
  CHECK(strand_->HoldsAll());
  return awake_;
}

void ReplicaSet::TrimRowCache() {
  CHECK(strand_->HoldsAll());
  for (range::VersionMemory& memory : row_cache_memory_) memory.MakeRoom();
}

void ReplicaSet::SetAwake(range::Replica* replica, bool awake) {
  const auto at = std::ranges::lower_bound(awake_, replica->range(), {}, &range::Replica::range);
  const bool listed = at != awake_.end() && *at == replica;
  if (awake && !listed) awake_.insert(at, replica);
  if (!awake && listed) awake_.erase(at);
}

RangePhase ReplicaSet::PhaseOf(kv::RangeId range) const {
  const RangeRecord* const record = Lookup(range);
  return record == nullptr ? RangePhase::kAbsent : record->phase();
}

bool ReplicaSet::AnyRecord(absl::FunctionRef<bool(kv::RangeId, const RangeRecord&)> matches) const {
  CHECK(strand_->HoldsAll());
  return std::ranges::any_of(
      records_, [matches](const auto& entry) { return matches(entry.first, entry.second); });
}

range::Replica* ReplicaSet::Add(ReplicaHandle handle, std::unique_ptr<range::ReplicaHost> host,
                                std::unique_ptr<range::Replica> replica) {
  CHECK(strand_->HoldsAll());
  RangeRecord& record = records_[handle.range];
  CHECK(record.replica == nullptr) << "range " << handle.range << " has a replica already";
  record.serial = handle.serial;
  record.host = std::move(host);
  record.replica = std::move(replica);
  all_.insert(std::ranges::lower_bound(all_, handle.range, {}, &range::Replica::range),
              record.replica.get());
  SetAwake(record.replica.get(), true);
  return record.replica.get();
}

void ReplicaSet::Remove(kv::RangeId range) {
  CHECK(strand_->HoldsAll());
  auto node = records_.extract(range);
  if (node.empty()) return;
  RangeRecord& removed = node.mapped();
  std::erase(all_, removed.replica.get());
  std::erase(awake_, removed.replica.get());
  if (removed.starting != nullptr || removed.awaits_split) {
    RangeRecord& kept = records_[range];
    kept.starting = std::move(removed.starting);
    kept.awaits_split = removed.awaits_split;
  }
  if (removed.replica != nullptr) removed.replica->Close();
}

void ReplicaSet::FindRanges(kv::BatchRequest request, kv::NodeId self,
                            absl::AnyInvocable<void(std::vector<kv::RangeInfo>)> done) const {
  strand_->Escalate([this, request = std::move(request), self, done = std::move(done)]() mutable {
    done(RangesWith(range::KeyBounds(request), self));
  });
}

std::vector<kv::RangeInfo> ReplicaSet::RangesWith(const range::KeyBounds& keys,
                                                  kv::NodeId self) const {
  std::vector<kv::RangeInfo> found;
  for (const range::Replica* replica : all_) {
    if (!replica->initialized() || !keys.Overlap(replica->descriptor().span)) continue;
    const range::RangeView view = replica->View();
    found.push_back(replica->descriptor().Info(view.leads ? self : view.leader_node));
  }
  for (const auto& [range, record] : records_) {
    if (record.starting == nullptr) continue;
    const range::Split& split = record.starting->split;
    if (!keys.Overlap(split.right.span)) continue;
    found.push_back(split.right.Info(split.served_until.has_value() ? self : kv::NodeId()));
  }
  return found;
}

bool ReplicaSet::Overlaps(const range::RangeDescriptor& descriptor) const {
  CHECK(strand_->HoldsAll());
  const kv::Span& span = descriptor.span;
  const auto overlaps = [&span](const kv::Span& other) { return other.Overlaps(span); };
  if (std::ranges::any_of(reserved_, overlaps)) return true;
  std::vector<const kv::Span*> claims;
  for (const auto& [range, other] : records_) {
    if (range != descriptor.id && !IsAbsorbedBy(other, descriptor)) AddClaims(other, &claims);
  }
  return std::ranges::any_of(claims, [&](const kv::Span* claim) { return overlaps(*claim); });
}

std::vector<kv::RangeId> ReplicaSet::AbsorbedBy(const range::RangeDescriptor& descriptor) const {
  CHECK(strand_->HoldsAll());
  std::vector<kv::RangeId> absorbed;
  for (const auto& [range, record] : records_) {
    if (IsAbsorbedBy(record, descriptor)) absorbed.push_back(range);
  }
  return absorbed;
}

std::vector<kv::Span> ReplicaSet::ReserveUnclaimed(std::vector<kv::Span> spans) {
  CHECK(strand_->HoldsAll());
  reserved_.clear();
  if (spans.empty()) return {};
  std::vector<const kv::Span*> claims;
  for (const auto& [range, record] : records_) AddClaims(record, &claims);
  std::ranges::sort(claims, {}, &kv::Span::start);
  std::ranges::sort(spans, {}, &kv::Span::start);
  kv::Key next;  // everything below it is claimed or reserved
  auto claim = claims.begin();
  for (const kv::Span& span : spans) {
    next = std::max(next, span.start);
    for (; claim != claims.end() && (*claim)->start < span.end; ++claim) {
      if (next < (*claim)->start) reserved_.push_back({next, (*claim)->start});
      next = std::max(next, (*claim)->end);
    }
    if (next < span.end) reserved_.push_back({std::exchange(next, span.end), span.end});
  }
  return reserved_;
}

bool ReplicaSet::AnyAwaitsSplit() const {
  return AnyRecord([](kv::RangeId, const RangeRecord& record) { return record.awaits_split; });
}

bool ReplicaSet::IsWritingSplit() const {
  return std::ranges::any_of(awake(), &range::Replica::writes_split);
}

}  // namespace steno::store
