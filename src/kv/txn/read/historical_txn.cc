#include "kv/txn/read/historical_txn.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/txn/errors.h"
#include "kv/txn/read/local_read.h"
#include "kv/txn/read/scan_requests.h"

namespace steno::txn {
namespace {

kv::Error HistoricalError(const kv::Refusal& refusal) {
  // RefreshFailed: the span was cleared, or the time is more than a day ago.
  if (std::holds_alternative<kv::SnapshotTooOld>(refusal) ||
      std::holds_alternative<kv::RefreshFailed>(refusal)) {
    return {.kind = kv::ErrorKind::kHistoryGone,
            .message = "the rows of that time have been garbage collected"};
  }
  return ToError(refusal);
}

bool IsSkippedGet(const kv::Reply& reply) {
  const auto* get = std::get_if<kv::GetReply>(&reply);
  return get != nullptr && get->skipped;
}

}  // namespace

HistoricalTxn::HistoricalTxn(const TxnContext* context, kv::TxnId id, kv::TxnOptions options)
    : context_(context),
      memory_(options.memory),
      meta_{.id = id,
            .read_ts = options.as_of,
            .uncertainty_limit = kv::kHistorical,
            .label = std::move(options.label),
            .background = options.low_priority} {
  context_->open_reads->BeginAt(meta_.read_ts, &pins_, &pin_);
}

kv::Error HistoricalTxn::RefuseWrite() {
  failure_ = {.kind = kv::ErrorKind::kReadOnly,
              .message = "cannot write or lock in a transaction that reads the past"};
  return *failure_;
}

void HistoricalTxn::AddGuard(kv::Guard guard) {
  const auto same = [&guard](const kv::Guard& other) {
    return other.version == guard.version && other.key == guard.key;
  };
  if (std::ranges::none_of(proven_, same)) guards_.push_back(std::move(guard));
}

std::optional<kv::Error> HistoricalTxn::CheckGuards(std::span<const kv::Reply> replies) {
  for (size_t i = 0; i < replies.size(); ++i) {
    const auto* get = std::get_if<kv::GetReply>(&replies[i]);
    if (get == nullptr) return ReplyOfWrongKind();
    if ((get->value.has_value() ? get->version : kv::Timestamp()) == guards_[i].version) continue;
    kv::Key key = guards_[i].key;
    if (i < relied_) return failure_ = ReliedGuardFailed(std::move(key));
    guards_.resize(relied_);
    return ToError(kv::GuardFailed{std::move(key)});
  }
  NoteGuardsProven();
  return std::nullopt;
}

void HistoricalTxn::NoteGuardsProven() {
  proven_.insert(proven_.end(), guards_.begin(), guards_.end());
  guards_.clear();
  relied_ = 0;
}

void HistoricalTxn::TakeHeldGuards() {
  // An absent key is promised only if it has been absent for so long (kv/range/eval/cmd_hold.cc).
  constexpr int64_t kAbsentForUs = 10'000'000;
  hlc::HybridClock& clock = *context_->clock;
  if (meta_.read_ts < clock.Now().Plus(clock.max_offset_us() - kAbsentForUs)) return;
  std::vector<kv::Guard> left = guards_;
  KnownGuards known;
  context_->guard_holds->Take(meta_.read_ts, &left, &known);
  if (left.empty()) NoteGuardsProven();
}

Task<kv::KvResult<std::vector<kv::Reply>>> HistoricalTxn::Send(std::vector<kv::Request> requests,
                                                               std::string program,
                                                               int64_t value_bytes_max) {
  if (failure_.has_value()) co_return *failure_;
  // The time may come from a node whose clock is ahead. A read ahead of all clocks would push
  // writers into the future.
  for (kv::Timestamp now; (now = context_->clock->Now()) < meta_.read_ts;) {
    constexpr int64_t kSleepUsMax = 1'000'000;  // the clock may step meanwhile
    co_await Sleep(std::min(meta_.read_ts.wall_us() - now.wall_us() + 1, kSleepUsMax) * 1000);
  }
  const size_t count = requests.size();
  kv::BatchRequest batch{.txn = meta_,
                         .requests = std::move(requests),
                         .program = std::move(program),
                         .value_bytes_max = value_bytes_max};
  // The catalog may have no replica in this region.
  if (!guards_.empty() && HasLocalReads(context_->goals, batch)) TakeHeldGuards();
  for (const kv::Guard& guard : guards_) {
    batch.requests.emplace_back(kv::GetRequest{.key = guard.key});
  }
  const int64_t sent_ns = context_->clock->clock().MonotonicNs();
  RoutedResponse routed = co_await expected_.Send(context_->router, batch, nullptr, nullptr);
  costs_.requests += std::max<int64_t>(1, static_cast<int64_t>(routed.clocks.size()));
  costs_.waited_ns += context_->clock->clock().MonotonicNs() - sent_ns;
  if (!routed.ok()) co_return HistoricalError(routed.refusal());
  std::vector<kv::Reply>& replies = routed.response.replies();
  if (replies.size() != batch.requests.size()) co_return ReplyOfWrongKind();
  const auto of_guards = std::span(replies).subspan(count);
  if (value_bytes_max > 0 && std::ranges::any_of(of_guards, IsSkippedGet)) {
    CO_RETURN_IF_ERROR(co_await Send(std::vector<kv::Request>()));
  } else if (auto error = CheckGuards(of_guards)) {
    co_return *std::move(error);
  }
  replies.resize(count);
  co_return std::move(replies);
}

Task<kv::KvResult<kv::GetResult>> HistoricalTxn::Get(kv::Key key, kv::GetOptions options) {
  std::vector<kv::Key> keys;
  keys.push_back(std::move(key));
  CO_ASSIGN_OR_RETURN(std::vector<kv::GetResult> results,
                      co_await MultiGet(std::move(keys), options));
  co_return std::move(results[0]);
}

Task<kv::KvResult<std::vector<kv::GetResult>>> HistoricalTxn::MultiGet(std::vector<kv::Key> keys,
                                                                       kv::GetOptions options) {
  if (options.lock != kv::LockStrength::kNone) co_return RefuseWrite();
  std::vector<kv::GetResult> results;
  const bool is_limited = options.bytes_max > 0 && keys.size() > 1;
  int64_t bytes_left = options.bytes_max;
  while (results.size() < keys.size() && (!is_limited || bytes_left > 0)) {
    const size_t end = std::min(results.size() + context_->thresholds.batch_keys, keys.size());
    std::vector<kv::Request> requests;
    for (size_t i = results.size(); i < end; ++i) {
      requests.emplace_back(kv::GetRequest{.key = std::move(keys[i])});
    }
    CO_ASSIGN_OR_RETURN(
        std::vector<kv::Reply> replies,
        co_await Send(std::move(requests), std::string(), is_limited ? bytes_left : 0));
    for (kv::Reply& reply : replies) {
      auto* get = std::get_if<kv::GetReply>(&reply);
      if (get == nullptr) co_return ReplyOfWrongKind();
      const kv::Timestamp version = get->value.has_value() ? get->version : kv::Timestamp();
      if (get->value.has_value()) bytes_left -= std::ssize(*get->value);
      results.push_back(
          {.value = std::move(get->value), .version = version, .skipped = get->skipped});
    }
  }
  results.resize(keys.size(), {.skipped = true});
  co_return results;
}

Task<kv::KvResult<kv::ScanPage>> HistoricalTxn::Scan(kv::Span span, kv::ScanOptions options) {
  std::vector<kv::Span> spans;
  spans.push_back(std::move(span));
  CO_ASSIGN_OR_RETURN(std::vector<kv::ScanPage> pages,
                      co_await MultiScan(std::move(spans), options));
  co_return std::move(pages[0]);
}

Task<kv::KvResult<std::vector<kv::ScanPage>>> HistoricalTxn::MultiScan(std::vector<kv::Span> spans,
                                                                       kv::ScanOptions options) {
  std::vector<kv::Request> requests = ScanRequests(&spans, &options);
  CO_ASSIGN_OR_RETURN(std::vector<kv::Reply> replies,
                      co_await Send(std::move(requests), ProgramToSend(*context_, spans, options)));
  std::vector<kv::ScanPage> pages;
  for (kv::Reply& reply : replies) {
    auto* rows = std::get_if<kv::ScanReply>(&reply);
    if (rows == nullptr) co_return ReplyOfWrongKind();
    if (options.max_rows == 0 && IsLongPage(*rows)) meta_.background = true;
    std::optional<kv::Key> resume = rows->resume;
    pages.push_back({std::move(*rows), std::move(resume)});
  }
  co_return pages;
}

kv::ExpectationPtr HistoricalTxn::Expect(std::vector<kv::ExpectedRead> reads) {
  std::vector<kv::BatchRequest> batches;
  for (kv::ExpectedRead& read : reads) {
    if (read.keys.empty()) {
      kv::BatchRequest& batch = batches.emplace_back();
      batch.requests = ScanRequests(&read.spans, &read.scan);
      batch.program = ProgramToSend(*context_, read.spans, read.scan);
    } else {
      batches.push_back(
          BatchOfGets(*context_, std::move(read.keys), kv::kAllColumns, read.get.bytes_max));
    }
  }
  return expected_.Add(context_, nullptr, memory_, std::move(batches));
}

Task<void> HistoricalTxn::Rollback() {
  context_->open_reads->End(&pins_);
  co_return;
}

Task<kv::KvResult<kv::Timestamp>> HistoricalTxn::Commit() {
  context_->open_reads->End(&pins_);
  if (failure_.has_value()) co_return *failure_;
  co_return meta_.read_ts;
}

}  // namespace steno::txn
