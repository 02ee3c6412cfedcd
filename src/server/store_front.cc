#include "server/store_front.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/id_counters.h"
#include "kv/api/limits.h"
#include "kv/api/node_batch.h"
#include "kv/api/request_info.h"
#include "kv/range/eval/fits_sst.h"
#include "server/compound_requests.h"
#include "sql/exec/pushdown/scan_program.h"

namespace steno::server {
namespace {

// The gateway can cancel a scan only between two replies.
constexpr int64_t kReplyWithinNs = 100'000'000;
constexpr int kPagesPerReplyMax = 256;
// A program that takes longer for one page is left to the gateway, which can cancel it.
constexpr int64_t kProgramPageMaxNs = 500'000'000;
// The remaining pieces of a bulk write follow without pauses, because its gateway is waiting.
constexpr int64_t kPiecePausesWithinNs = 1'000'000'000;
// Commits wait behind a reply on the link and at its decoding, so a busy node sends smaller ones.
constexpr int64_t kBusyRepliesPerPage = 4;

// `run` has the output if there is a program, and `page` otherwise.
bool IsFullReply(const sql::ScanProgramRun* run, const kv::ScanReply& page, int64_t page_bytes,
                 bool is_busy) {
  const int64_t parts = is_busy ? kBusyRepliesPerPage : 1;
  if (run != nullptr) return run->bytes() >= page_bytes / parts;
  return std::ssize(page.rows) >= kScanPageRows / parts ||
         std::ssize(page.arena) >= page_bytes / parts;
}

// Refreshes are no sign of load: one report sends enough of them to make its own node busy.
bool OnlyRefreshes(const kv::BatchRequest& request) {
  return std::ranges::all_of(request.requests, [](const kv::Request& one) {
    return std::holds_alternative<kv::RefreshRequest>(one);
  });
}

}  // namespace

StoreFront::StoreFront(Context context, const store::Tuning& tuning)
    : context_(context),
      tuning_(tuning),
      admission_(tuning.busy_rate, static_cast<int64_t>(tuning.shards)),
      pacer_(&admission_, context.clock) {
  context_.engine->YieldWhile([this] { return pacer_.IsBusy(); });
}

StoreFront::~StoreFront() {
  context_.engine->YieldWhile({});
}

void StoreFront::NoteSent(const kv::BatchRequest& request) {
  context_.store->NoteSent(request);
  // One report begins many scans and lookups a second, and must not make its own gateway busy.
  const bool reads_one_key =
      request.requests.size() == 1 && std::holds_alternative<kv::GetRequest>(request.requests[0]);
  if (OnlyRefreshes(request)) return;
  if (IsBackground(request) || (kv::IsPlainRead(request) && !reads_one_key)) return;
  admission_.CountForeground();
}

void StoreFront::Execute(kv::BatchRequest request, Done done, std::optional<kv::NodeId> from) {
  const auto execute = [this, from](kv::BatchRequest part, Done respond) {
    Execute(std::move(part), std::move(respond), from);
  };
  if (!request.ranges.empty()) {
    return tasks_.Start(context_.executor,
                        kv::ServeNodeBatch(std::move(request), execute, std::move(done)));
  }
  if (refuses_ids_ && request.txn.label == kv::kIdAllocationLabel) {
    kv::BatchResponse response;
    response.result = kv::Refusal(kv::Unavailable{"the id counters are being recovered"});
    response.read_ts = request.txn.read_ts;
    return done(std::move(response));
  }
  if (kv::IsForwardedUpdate(request)) {
    admission_.CountForeground();
    ++forwarded_updates_;
    return ServeForwardedUpdate(context_, std::move(request), std::move(done), from);
  }
  if (request.locks_max > 0) {
    admission_.CountForeground();
    return tasks_.Start(context_.executor,
                        ServeSpareLocks(context_, std::move(request), std::move(done), from));
  }
  if (request.program.empty() && !IsBackground(request)) {
    if (!OnlyRefreshes(request)) admission_.CountForeground();
    if (request.locks_rows != kv::LockStrength::kNone) {
      return ServeLockingScan(context_, std::move(request), std::move(done), from);
    }
    if (!request.refreshes.empty()) {
      return ServeRefreshingLock(context_, std::move(request), std::move(done), from, execute);
    }
    return context_.store->Execute(std::move(request), std::move(done), from);
  }
  // Not on the caller's thread, which may be that of the connections between nodes.
  tasks_.Spawn(context_.executor, ServeLong(std::move(request), std::move(done), from));
}

Task<kv::BatchResponse> StoreFront::ExecutePaced(kv::BatchRequest request,
                                                 std::optional<kv::NodeId> from) {
  const bool is_paced = IsBackground(request) && pacer_.IsBusy();
  const bool in_pieces = is_paced && NeedsPieces(request);
  request.txn.background = is_paced;
  // Others may be waiting for a commit, so the job's next read takes the pause.
  const kv::Request* const first = request.requests.empty() ? nullptr : request.requests.data();
  const auto* bulk = std::get_if<kv::BulkWriteRequest>(first);
  const bool may_wait = kv::IsPlainRead(request) ||
                        std::get_if<kv::ExportRequest>(first) != nullptr ||
                        (bulk != nullptr && !bulk->staged);
  if (is_paced && may_wait) co_await pacer_.Pause();
  if (in_pieces) co_return co_await WriteInPieces(std::move(request), from);
  co_return co_await ExecuteCharged(std::move(request), from);
}

Task<kv::BatchResponse> StoreFront::ExecuteCharged(kv::BatchRequest request,
                                                   std::optional<kv::NodeId> from) {
  const bool is_paced = request.txn.background;
  const int64_t began_ns = context_.clock->MonotonicNs();
  const Promise<kv::BatchResponse> answered;
  context_.store->Execute(
      std::move(request),
      [answered](kv::BatchResponse response) { answered.Set(std::move(response)); }, from);
  kv::BatchResponse response = co_await answered.GetFuture();
  if (!is_paced) co_return response;
  const int64_t now_ns = context_.clock->MonotonicNs();
  admission_.ChargeRequest(now_ns - began_ns, now_ns);
  co_return response;
}

bool StoreFront::NeedsPieces(const kv::BatchRequest& request) const {
  if (!request.txn.background || request.requests.size() != 1) return false;
  const auto* bulk = std::get_if<kv::BulkWriteRequest>(request.requests.data());
  // After a refusal the gateway sends all rows again, so they must not have to be absent.
  if (bulk == nullptr || bulk->staged || bulk->must_be_absent) return false;
  if (bulk->rows.bytes().size() <= 2 * tuning_.apply_here_bytes_max) return false;
  // A large write waits for a backlog to end, and pieces would not.
  if (context_.engine->HasBacklog()) return false;
  // If the engine cannot be read, the evaluation reports that.
  return !range::FitsSst(bulk->rows, *context_.engine, tuning_.sst_bytes_min).value_or(true);
}

// Each piece is a command of its own, so writers of the same range get their turns in between.
Task<kv::BatchResponse> StoreFront::WriteInPieces(kv::BatchRequest request,
                                                  std::optional<kv::NodeId> from) {
  const int64_t pauses_until_ns = context_.clock->MonotonicNs() + kPiecePausesWithinNs;
  const auto rows_of = [](kv::BatchRequest* batch) -> kv::SortedRows& {
    return std::get<kv::BulkWriteRequest>(batch->requests[0]).rows;
  };
  std::vector<kv::SortedRows> pieces =
      kv::CutRows(std::exchange(rows_of(&request), {}),
                  static_cast<int64_t>(std::max<uint64_t>(tuning_.apply_here_bytes_max, 1)));
  kv::BatchResponse response;
  kv::Timestamp closed_below;
  for (kv::SortedRows& rows : pieces) {
    if (context_.clock->MonotonicNs() < pauses_until_ns) co_await pacer_.Pause();
    kv::BatchRequest piece = request;
    rows_of(&piece) = std::move(rows);
    response = co_await ExecuteCharged(std::move(piece), from);
    if (!response.ok()) co_return response;
    closed_below = std::max(closed_below, response.read_ts);
  }
  response.read_ts = closed_below;
  co_return response;
}

Task<void> StoreFront::ServeLong(kv::BatchRequest request, Done done,
                                 std::optional<kv::NodeId> from) {
  kv::BatchRequest next{.range = request.range,
                        .txn = request.txn,
                        .guards = {},
                        .requests = {},
                        .program = std::exchange(request.program, {})};
  std::vector<std::pair<size_t, kv::ScanRequest>> scans;
  for (size_t i = 0; i < request.requests.size(); ++i) {
    const auto* scan = std::get_if<kv::ScanRequest>(&request.requests[i]);
    if (scan != nullptr && scan->max_rows == 0) scans.emplace_back(i, *scan);
  }
  kv::BatchResponse response = co_await ExecutePaced(std::move(request), from);
  // The first page has fixed the timestamp.
  next.txn.read_ts = response.read_ts;
  next.txn.can_forward_read_ts = false;
  next.txn.background = true;
  if (!next.txn.is_historical()) {
    next.txn.uncertainty_limit = std::max(next.txn.uncertainty_limit, response.read_ts);
  }
  for (auto& [i, scan] : scans) {
    if (!response.ok()) break;
    next.requests.assign(1, std::move(scan));
    auto* page = std::get_if<kv::ScanReply>(&response.replies()[i]);
    if (page != nullptr) co_await Extend(next, from, page);
  }
  done(std::move(response));
}

Task<void> StoreFront::Extend(kv::BatchRequest next, std::optional<kv::NodeId> from,
                              kv::ScanReply* page) {
  const Clock* const clock = context_.clock;
  const int64_t began_ns = clock->MonotonicNs();
  // A node of a later release may send a program that this one cannot read.
  std::unique_ptr<sql::ScanProgramRun> run =
      sql::ScanProgramRun::Decode(std::exchange(next.program, {}));
  if (run != nullptr && !from.has_value() && !run->drops_rows()) run = nullptr;
  const auto add = [&](const kv::ScanReply& rows) {
    ++pushed_down_pages_;
    const int64_t until_ns = clock->MonotonicNs() + kProgramPageMaxNs;
    return run->TryAdd(rows, context_.memory, [=] { return clock->MonotonicNs() > until_ns; });
  };
  const auto charge = [&](int64_t since_ns) {
    const int64_t now_ns = clock->MonotonicNs();
    if (admission_.IsBusy(now_ns)) admission_.ChargeComputing(now_ns - since_ns, now_ns);
  };
  // If the program fails, the first page stays as it is, and the gateway finds the error itself.
  if (run != nullptr && !add(*page)) co_return;
  auto& scan = std::get<kv::ScanRequest>(next.requests[0]);
  std::optional<kv::Key> resume = page->resume;
  // A scan that ends with its first page may never pause, so it is not charged.
  if (resume.has_value()) charge(began_ns);
  for (int pages = 1; resume.has_value() && pages < kPagesPerReplyMax; ++pages) {
    if (IsFullReply(run.get(), *page, tuning_.sizes.page_bytes, pacer_.IsBusy())) break;
    if (clock->MonotonicNs() - began_ns > kReplyWithinNs) break;
    (scan.reverse ? scan.span.end : scan.span.start) = *resume;
    if (scan.span.start >= scan.span.end) break;
    kv::BatchResponse more = co_await ExecutePaced(next, from);
    // The gateway gets the same refusal when it continues.
    auto* rows = more.ok() ? std::get_if<kv::ScanReply>(more.replies().data()) : nullptr;
    if (rows == nullptr) break;
    const int64_t read_ns = clock->MonotonicNs();
    if (run != nullptr && !add(*rows)) co_return;
    for (size_t i = 0; run == nullptr && i < rows->rows.size(); ++i) {
      page->Append(rows->key(i), rows->value(i), rows->rows[i].version);
    }
    charge(read_ns);
    resume = std::move(rows->resume);
  }
  if (run != nullptr && !run->TryFinish(context_.memory, page)) co_return;
  page->resume = std::move(resume);
}

}  // namespace steno::server
