#include "kv/txn/lock/txn_reservations.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "base/checksum.h"
#include "kv/api/keys.h"
#include "kv/txn/read/local_read.h"

namespace steno::txn {
namespace {

// A read of more keys or spans reserves nothing.
constexpr size_t kReservedAtOnceMax = 256;
constexpr size_t kOpenWaitsMax = 16;

uint64_t HashOfIndex(kv::KeyView key) {
  return Checksum(kv::keys::IndexPrefixOf(key));
}

kv::Span SpanOfRead(const kv::Request& request) {
  if (const auto* scan = std::get_if<kv::ScanRequest>(&request)) return scan->span;
  return kv::Span::Point(std::get<kv::GetRequest>(request).key);
}

}  // namespace

TxnReservations::TxnReservations(const TxnContext* context, const kv::TxnId& id,
                                 const kv::TxnOptions& options)
    : context_(*context),
      id_(id),
      may_reserve_(options.isolation == kv::Isolation::kSerializable && !options.read_only) {}

TxnReservations::~TxnReservations() {
  if (is_registered_) {
    Release();
    for (const OpenReservers::Demand& demand : context_.reservers->Forget(id_)) Charge(demand);
  }
  for (const OpenWait& wait : open_waits_) {
    sites_[wait.site].lesson.futile_cost += SiteState::kFutileCost;
  }
  for (Site& site : sites_) {
    const bool has_written_index =
        written_.size() == kWrittenMax || std::ranges::count(written_, site.index) > 0;
    if (!written_.empty()) {
      site.lesson.use = has_written_index ? kv::ReserveMode::kExclusive : kv::ReserveMode::kShared;
    }
    site.lesson.failed = has_failed_;
    site.lesson.read_changed = site.lesson.read_changed && has_failed_;
    context_.contended->Learn(site.id, site.from_start, site.lesson);
  }
}

// Whether a reader's wait for a writing transaction was useful, only the reader can tell.
void TxnReservations::Charge(const OpenReservers::Demand& demand) {
  const uint64_t index = HashOfIndex(demand.index);
  for (Site& site : sites_) {
    if (site.index != index || site.advice.mode == kv::ReserveMode::kOff) continue;
    if (demand.gave_up) {
      site.lesson.futile_cost += SiteState::kGaveUpCost;
    } else if (!has_committed_) {
      site.lesson.futile_cost += SiteState::kFutileCost;
    } else if (demand.by_writer) {
      site.lesson.had_useful_wait = true;
    }
  }
}

void TxnReservations::SetRules(const kv::WaitRules& rules) {
  rules_ = rules;
  if (rules.takes_part && is_registered_) NoteActivity(/*sends=*/false);
}

int64_t TxnReservations::patience_us() const {
  return std::max<int64_t>(0, rules_.patience_us - waited_ns_ / 1000);
}

uint64_t TxnReservations::SiteIdOf(const Read& read) const {
  const bool from_start = rules_.reserves == kv::WaitRules::Reserves::kFromStart;
  const uint64_t index = HashOfIndex(read.key);
  const uint64_t flags = (read.is_scan ? 1U : 0U) | (written_.empty() ? 2U : 0U) |
                         (from_start ? 4U : 0U) | (rules_.in_block ? 8U : 0U);
  const std::array<uint64_t, 4> facts = {index, read.columns, flags, rules_.role};
  const std::string_view bytes(reinterpret_cast<const char*>(facts.data()), sizeof(facts));
  uint64_t id = Checksum(bytes);
  // The first read tells the kinds of transactions apart.
  if (!sites_.empty() && sites_[0].id != id) id = Checksum(bytes, sites_[0].id);
  return id;
}

TxnReservations::Site* TxnReservations::SiteOf(const Read& read) {
  const bool from_start = rules_.reserves == kv::WaitRules::Reserves::kFromStart;
  const uint64_t index = HashOfIndex(read.key);
  const uint64_t id = SiteIdOf(read);
  last_site_ = static_cast<size_t>(std::ranges::find(sites_, id, &Site::id) - sites_.begin());
  if (last_site_ == kSitesMax) return nullptr;
  if (last_site_ == sites_.size()) {
    sites_.push_back({id, index, from_start, context_.contended->Find(id, from_start), {}});
  }
  return &sites_[last_site_];
}

kv::Queueing TxnReservations::ForRead(const Read& read) {
  if (!may_reserve_ || !read.key.starts_with(kv::keys::kTablePrefix)) return {};
  const bool has_site = rules_.takes_part && rules_.reserves != kv::WaitRules::Reserves::kNever;
  // Such a table is seldom written, so its read does not keep the commit from waiting either.
  if (has_site && HasStandingLeases(context_, read.key)) {
    return read.will_lock ? ForLocks() : kv::Queueing();
  }
  const Site* const site = has_site ? SiteOf(read) : nullptr;
  kv::Queueing queueing = ForLocks();
  if (site == nullptr || site->advice.mode == kv::ReserveMode::kOff || !read.may_reserve ||
      read.count > kReservedAtOnceMax || has_changed_reads_) {
    has_unreserved_ = true;
    // A scan may lock its rows on the way.
    return read.will_lock ? queueing : kv::Queueing();
  }
  is_known_to_write_ = is_known_to_write_ || site->advice.is_known_to_write;
  if (site->advice.mode == kv::ReserveMode::kExclusive) is_urgent_ = true;
  queueing.reserve = site->advice.mode;
  queueing.writes = !written_.empty() || site->advice.is_known_to_write;
  queueing.wants_newest = true;
  return queueing;
}

kv::Queueing TxnReservations::ForReadAhead(const Read& read) const {
  const bool has_site = rules_.takes_part && rules_.reserves != kv::WaitRules::Reserves::kNever;
  if (!may_reserve_ || !has_site || !read.may_reserve || read.count > kReservedAtOnceMax ||
      has_changed_reads_ || HasStandingLeases(context_, read.key)) {
    return {};
  }
  const uint64_t id = SiteIdOf(read);
  const auto site = std::ranges::find(sites_, id, &Site::id);
  if (site == sites_.end() && sites_.size() == kSitesMax) return {};
  const bool from_start = rules_.reserves == kv::WaitRules::Reserves::kFromStart;
  const ContendedSites::Advice advice =
      site != sites_.end() ? site->advice : context_.contended->Find(id, from_start);
  if (advice.mode == kv::ReserveMode::kOff) return {};
  return {.takes_part = true,
          .reserve = advice.mode,
          .writes = !written_.empty() || advice.is_known_to_write,
          .wants_newest = true};
}

kv::Queueing TxnReservations::ForLocks() const {
  return {.takes_part = rules_.takes_part, .patience_us = patience_us()};
}

kv::Queueing TxnReservations::BeginCommit(const WriteBuffer& writes) {
  std::erase_if(open_waits_, [&](const OpenWait& wait) {
    const bool is_useful = writes.HasIn(wait.span);
    if (is_useful) sites_[wait.site].lesson.had_useful_wait = true;
    return is_useful;
  });
  // Exclusive reads are mostly of what it writes, and the commit releases them.
  is_urgent_ = waited_ns_ > 0;
  kv::Queueing queueing = ForLocks();
  // After a wait it is validated at the present, where its unreserved reads may have changed.
  if (rules_.in_block && has_unreserved_) queueing.patience_us = 0;
  BeginRequest(queueing);
  if (is_registered_) context_.reservers->NoteCommit(id_);
  return queueing;
}

void TxnReservations::NoteWrite(kv::KeyView key) {
  if (!rules_.takes_part || written_.size() == kWrittenMax) return;
  if (!key.starts_with(kv::keys::kTablePrefix)) return;
  const uint64_t index = HashOfIndex(key);
  if (std::ranges::find(written_, index) == written_.end()) written_.push_back(index);
}

void TxnReservations::NoteActivity(bool sends) {
  is_registered_ = true;
  context_.reservers->NoteActivity(id_, sends, is_known_to_write_ || !written_.empty());
}

void TxnReservations::BeginRequest(const kv::Queueing& queueing) {
  if (queueing.takes_part || is_registered_) NoteActivity(/*sends=*/true);
}

void TxnReservations::EndRequest(const kv::BatchRequest& batch, const RoutedResponse& response,
                                 int64_t sent_ns, kv::Queueing* queueing) {
  if (!is_registered_) return;
  NoteActivity(/*sends=*/false);
  const kv::Queued& queued = response.response.queued;
  if (queued.has_entries) {
    for (const auto& [range, clock] : response.clocks) NoteEntries(range);
    if (response.refused_by.valid()) NoteEntries(response.refused_by);
  }
  has_unreserved_ = has_unreserved_ || queued.unreserved;
  if (queued.unreserved) queueing->patience_us = 0;
  if (queued.wait == kv::WaitOutcome::kNoWait) return;
  const int64_t waited_ns = context_.clock->clock().MonotonicNs() - sent_ns;
  if (batch.queueing.reserves()) {
    NoteWait(SpanOfRead(batch.requests[0]), queued.wait, waited_ns);
  } else {
    waited_ns_ += waited_ns;
  }
  // The repetition of a locking read has its lock.
  queueing->patience_us =
      batch.queueing.reserves() ? std::min(queueing->patience_us, patience_us()) : 0;
}

void TxnReservations::NoteEntries(kv::RangeId range) {
  if (std::ranges::find(ranges_, range) != ranges_.end()) return;
  if (!is_registered_) NoteActivity(/*sends=*/false);
  ranges_.push_back(range);
  context_.reservers->NoteEntries(id_, range);
}

void TxnReservations::NoteWait(kv::Span span, kv::WaitOutcome outcome, int64_t waited_ns) {
  waited_ns_ += waited_ns;
  is_urgent_ = true;
  SiteLesson& lesson = sites_[last_site_].lesson;
  if (outcome == kv::WaitOutcome::kSawWrite) {
    lesson.had_useful_wait = true;
  } else if (outcome == kv::WaitOutcome::kGaveUp) {
    lesson.futile_cost += SiteState::kGaveUpCost;
  } else if (open_waits_.size() < kOpenWaitsMax) {
    open_waits_.push_back({last_site_, std::move(span)});
  }
}

void TxnReservations::NoteChanged(kv::KeyView key) {
  has_changed_reads_ = true;
  const uint64_t index = HashOfIndex(key);
  for (Site& site : sites_) {
    if (site.index == index) site.lesson.read_changed = true;
  }
}

void TxnReservations::OnConflict(kv::KeyView key) {
  NoteChanged(key);
  has_failed_ = true;
}

void TxnReservations::Release(kv::RangeId released) {
  if (is_registered_) context_.reservers->End(id_, released, is_urgent_);
}

}  // namespace steno::txn
