#include "kv/txn/read/expected_reads.h"

#include <algorithm>
#include <list>
#include <tuple>
#include <utility>
#include <variant>

#include "kv/api/limits.h"
#include "kv/api/request_info.h"
#include "kv/txn/lock/txn_reservations.h"
#include "kv/txn/long_keys.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {
namespace {

bool IsSameRead(const kv::Request& sent, const kv::Request& wanted) {
  if (sent.index() != wanted.index()) return false;
  if (const auto* const a = std::get_if<kv::GetRequest>(&sent)) {
    const auto& b = std::get<kv::GetRequest>(wanted);
    return a->key == b.key && a->columns == b.columns;
  }
  const auto& a = std::get<kv::ScanRequest>(sent);
  const auto& b = std::get<kv::ScanRequest>(wanted);
  return std::tie(a.span, a.reverse, a.max_rows, a.max_bytes) ==
         std::tie(b.span, b.reverse, b.max_rows, b.max_bytes);
}

// A reader that has set any limit of bytes copes with skipped keys.
bool CanStandIn(const kv::BatchRequest& sent, const kv::BatchRequest& wanted) {
  return std::ranges::equal(sent.requests, wanted.requests, IsSameRead) &&
         sent.program == wanted.program &&
         (sent.value_bytes_max > 0) == (wanted.value_bytes_max > 0);
}

kv::KeyView FirstKeyRead(const kv::BatchRequest& batch) {
  const auto* const get = std::get_if<kv::GetRequest>(batch.requests.data());
  return get != nullptr ? get->key : std::get<kv::ScanRequest>(batch.requests[0]).span.start;
}

TxnReservations::Read ReservedReadOf(const kv::BatchRequest& batch) {
  const auto is_long = [](const kv::Request& request) {
    const auto* const one = std::get_if<kv::GetRequest>(&request);
    return (one != nullptr ? LongBytesOf(one->key)
                           : LongBytesOf(std::get<kv::ScanRequest>(request).span)) > 0;
  };
  const auto* const get = std::get_if<kv::GetRequest>(batch.requests.data());
  return {.key = FirstKeyRead(batch),
          .count = batch.requests.size(),
          .is_scan = get == nullptr,
          .columns = get != nullptr ? get->columns : kv::kAllColumns,
          .may_reserve = std::ranges::none_of(batch.requests, is_long)};
}

// An estimate that is seldom too low.
int64_t ResponseBytesOf(const kv::BatchRequest& batch) {
  constexpr int64_t kRowBytes = 16 << 10;
  int64_t rows = 0;
  for (const kv::Request& request : batch.requests) {
    const auto* const scan = std::get_if<kv::ScanRequest>(&request);
    rows += scan == nullptr ? 1 : scan->max_rows > 0 ? scan->max_rows : kScanPageRows;
  }
  const int64_t pages = batch.program.empty() ? 1 : std::ssize(batch.requests);
  return std::min(rows * kRowBytes, pages * kScanPageBytes);
}

}  // namespace

Task<void> SendPrefetch(Router* router, kv::BatchRequest batch, std::optional<ReadTime> time,
                        Promise<RoutedResponse> response) {
  response.Set(co_await router->Send(batch, time.has_value() ? &*time : nullptr));
}

Task<RoutedResponse> AwaitPrefetch(Future<RoutedResponse> prefetched, Router* router,
                                   const kv::BatchRequest* batch, const ReadTime* time) {
  RoutedResponse response = co_await std::move(prefetched);
  const bool lacks_reservation = batch->queueing.reserves() && response.response.queued.unreserved;
  if (response.ok() && !lacks_reservation) co_return response;
  // The reason for the refusal may be gone by now.
  co_return co_await router->Send(*batch, time);
}

kv::BatchRequest BatchOfGets(const TxnContext& context, std::vector<kv::Key> keys,
                             kv::ColumnMask columns, int64_t bytes_max) {
  kv::BatchRequest batch;
  if (keys.size() > 1) batch.value_bytes_max = std::min(bytes_max, kScanPageBytes);
  keys.resize(std::min(keys.size(), context.thresholds.batch_keys));
  for (kv::Key& key : keys) {
    batch.requests.emplace_back(kv::GetRequest{.key = std::move(key), .columns = columns});
  }
  return batch;
}

class ExpectedReads::Group final : public kv::Expectation {
 public:
  Group(const TxnContext* context, const ReadTime* time, MemoryPool* memory)
      : context_(context), time_(time), memory_(memory) {}

  size_t size() const { return reads_.size(); }
  bool IsOf(const ReadTime* time) const { return time == time_; }

  // Half of the node's memory is left to those who cannot do without.
  void AddIfRoom(kv::BatchRequest batch) {
    const int64_t bytes = ResponseBytesOf(batch);
    if (memory_ != nullptr && memory_->used_bytes() + bytes > memory_->limit_bytes() / 2) return;
    Read& read = reads_.emplace_back();
    read.is_far = !context_->router->IsNear(FirstKeyRead(batch));
    read.batch = std::move(batch);
    read.share.DrawOn(memory_);
    if (!read.share.Add(bytes)) reads_.pop_back();
  }

  // Forgets the read that `batch` repeats. Returns its response if that can stand in.
  std::optional<Future<RoutedResponse>> Take(const kv::BatchRequest& batch) {
    const auto read = std::ranges::find_if(
        reads_, [&batch](const Read& one) { return CanStandIn(one.batch, batch); });
    if (read == reads_.end()) return std::nullopt;
    std::optional<Future<RoutedResponse>> response;
    if (read->Serves(batch.txn.read_ts, batch.queueing)) response = std::move(read->response);
    reads_.erase(read);
    return response;
  }

  // Sends the reads whose responses would be of use at the timestamp of `next`.
  void SendBeside(const kv::BatchRequest& next, const ReadTime* time,
                  TxnReservations* reservations) {
    // The group of a suspended cursor would follow every move of its transaction.
    constexpr int kSendsMax = 8;
    if (sends_ == kSendsMax) return;
    const bool may_reserve = has_reserved_;
    has_reserved_ = has_reserved_ || next.queueing.reserves();
    std::optional<ReadTime> limits;
    bool has_sent = false;
    for (Read& read : reads_) {
      // A near one would probably reserve too.
      if (!read.is_far && next.queueing.reserves()) continue;
      kv::Queueing queueing;
      if (read.is_far && has_reserved_)
        queueing = reservations->ForReadAhead(ReservedReadOf(read.batch));
      if ((queueing.reserves() && !may_reserve) || read.Serves(next.txn.read_ts, queueing))
        continue;
      if (queueing.reserves()) {
        reservations->NoteEntries(context_->router->ranges().RangeOf(FirstKeyRead(read.batch)));
      }
      if (!std::exchange(has_sent, true) && time != nullptr) limits = *time;
      read.batch.txn = next.txn;
      read.batch.txn.can_forward_read_ts = false;
      read.batch.queueing = queueing;
      const Promise<RoutedResponse> response;
      read.response = response.GetFuture();
      context_->background->Spawn(context_->executor,
                                  SendPrefetch(context_->router, read.batch, limits, response));
    }
    if (has_sent) ++sends_;
  }

 private:
  struct Read {
    kv::BatchRequest batch;
    std::optional<Future<RoutedResponse>> response;
    MemoryShare share{nullptr};
    bool is_far = false;

    bool Serves(kv::Timestamp read_ts, const kv::Queueing& wanted) const {
      return response.has_value() && batch.txn.read_ts == read_ts &&
             (!wanted.reserves() || batch.queueing.reserve >= wanted.reserve);
    }
  };

  const TxnContext* const context_;
  const ReadTime* const time_;  // only compared
  MemoryPool* const memory_;
  std::list<Read> reads_;
  bool has_reserved_ = false;  // a read that it has seen
  int sends_ = 0;
};

kv::ExpectationPtr ExpectedReads::Add(const TxnContext* context, const ReadTime* time,
                                      MemoryPool* memory, std::vector<kv::BatchRequest> batches) {
  constexpr size_t kReadsMax = 64;
  auto group = std::make_shared<Group>(context, time, memory);
  for (kv::BatchRequest& batch : batches) {
    if (batch.requests.empty() || group->size() == kReadsMax) continue;
    // A read at this node has no round trip to save.
    if (context->router->ranges().FindServedBy(context->node, FirstKeyRead(batch))) continue;
    group->AddIfRoom(std::move(batch));
  }
  if (group->size() == 0) return nullptr;
  std::erase_if(groups_, [](const std::weak_ptr<Group>& other) { return other.expired(); });
  groups_.push_back(group);
  return group;
}

Task<RoutedResponse> ExpectedReads::Send(Router* router, const kv::BatchRequest& batch,
                                         const ReadTime* time, TxnReservations* reservations) {
  if (groups_.empty() || !kv::IsPlainRead(batch) || batch.locks_rows != kv::LockStrength::kNone) {
    return router->Send(batch, time);
  }
  std::optional<Future<RoutedResponse>> response;
  for (const std::weak_ptr<Group>& held : groups_) {
    const std::shared_ptr<Group> group = held.lock();
    if (group == nullptr || !group->IsOf(time)) continue;
    if (!response.has_value()) response = group->Take(batch);
    group->SendBeside(batch, time, reservations);
  }
  if (!response.has_value() || !batch.guards.empty()) {
    return router->Send(batch, time);
  }
  return AwaitPrefetch(*std::move(response), router, &batch, time);
}

}  // namespace steno::txn
