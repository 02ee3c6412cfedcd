#include "kv/txn/bulk/bulk_sender.h"

#include <utility>

#include "base/status_macros.h"
#include "kv/txn/bulk/backup_fence.h"
#include "kv/txn/bulk/load_splitter.h"
#include "kv/txn/errors.h"

namespace steno::txn {
namespace {

using kv::KvResult;

Task<void> SplitAhead(LoadSplitter* loads, const kv::SortedRows* rows) {
  LoadSplitter::Batch batch(loads);
  kv::SortedRows::Reader reader(*rows);
  kv::KeyView key;
  std::string_view value;
  while (batch.counts() && reader.Next(&key, &value)) {
    if (batch.Add(key, value.size())) co_await batch.Split(LoadSplitter::Wait::kForPlacement);
  }
}

// The commit must not expect a key that was locked while absent to be absent still.
void ForgetHeld(const kv::SortedRows& rows, HeldKeys* held) {
  const auto first = held->keys().lower_bound(kv::Key(rows.first()));
  if (first == held->keys().end() || first->first > rows.last()) return;
  kv::SortedRows::Reader reader(rows);
  kv::KeyView key;
  std::string_view value;
  while (reader.Next(&key, &value)) held->Reduce(kv::Key(key), /*modes=*/0);
}

}  // namespace

Task<KvResult<bool>> BulkSender::BulkWrite(kv::SortedRows rows, bool must_be_absent) {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  if (rows.empty()) co_return co_await txn_.ChunkArrived();
  locks_.ForgetRows();
  locks_.runs().OnBulkWrite(rows);
  // An exporter must not take its own rows for changes since its snapshot.
  if (txn_.is_weak() || views_.current()->is_past_export()) txn_.bulk().NoteOwn(rows);
  if (txn_.is_weak()) {
    ForgetHeld(rows, &locks_.held());
    // The rows get the time of the current view, and constraints have to see them.
    views_.RenewChecks();
  }
  co_await SplitAhead(context_->loads, &rows);
  std::vector<kv::SortedRows> chunks = kv::CutRows(std::move(rows), kv::kRowsBytes);
  for (kv::SortedRows& chunk : chunks) {
    kv::BulkWriteRequest request{.writes = {}, .must_be_absent = must_be_absent};
    request.rows = std::move(chunk);
    CO_RETURN_IF_ERROR(co_await SendChunk(std::move(request)));
  }
  co_return true;
}

// One is on its way while the caller makes the next.
Task<KvResult<bool>> BulkSender::SendChunk(kv::BulkWriteRequest chunk) {
  CO_RETURN_IF_ERROR(co_await txn_.ChunkArrived());
  const auto send = [](Router* router, kv::BatchRequest batch,
                       Promise<RoutedResponse> response) -> Task<void> {
    response.Set(co_await router->Send(batch));
  };
  views_.BeginTime();
  kv::BatchRequest batch;
  batch.txn = views_.Meta();
  kv::Span span{kv::Key(chunk.rows.first()), kv::Key(chunk.rows.last())};
  span.end.push_back('\0');
  views_.prefetched().Drop(span);
  batch.requests.emplace_back(std::move(chunk));
  txn_.PinBulkWrite(batch.txn.read_ts);
  Promise<RoutedResponse> response = txn_.bulk().BeginChunk(std::move(span), batch.txn.read_ts);
  context_->background->Spawn(context_->executor,
                              send(context_->router, std::move(batch), std::move(response)));
  co_return true;
}

Task<KvResult<bool>> BulkSender::SendAlone(kv::Request request) {
  views_.BeginTime();
  kv::BatchRequest batch;
  batch.txn = views_.Meta();
  batch.requests.push_back(std::move(request));
  const RoutedResponse response = co_await context_->router->Send(batch);
  if (!response.ok()) co_return txn_.Fail(HiddenRefusalToError(response.refusal()));
  co_return true;
}

Task<KvResult<bool>> BulkSender::ClearSpan(kv::Span span) {
  if (auto error = txn_.CheckUsable()) co_return txn_.Fail(*std::move(error));
  CO_RETURN_IF_ERROR(co_await txn_.ChunkArrived());
  locks_.ForgetRows();
  views_.prefetched().Drop(span);
  kv::Request request = kv::ClearSpanRequest{.span = std::move(span)};
  co_return co_await SendAlone(std::move(request));
}

Task<KvResult<bool>> BulkSender::FinishBulkWrites() {
  if (txn_.bulk().oldest().empty()) co_return true;
  CO_RETURN_IF_ERROR(co_await txn_.ChunkArrived());
  if (!txn_.is_weak() && !txn_.writes().empty() &&
      txn_.bulk().floor() > views_.current()->time.read_ts()) {
    CO_RETURN_IF_ERROR(co_await views_.MoveTo(views_.current(), txn_.bulk().floor()));
  }
  views_.NoteReadAt(txn_.bulk().floor());
  co_return co_await CheckBackupFence(context_->db, txn_.bulk().oldest());
}

}  // namespace steno::txn
