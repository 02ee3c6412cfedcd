#include "kv/txn/bulk/bulk_writes.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"

namespace steno::txn {

Promise<RoutedResponse> BulkWrites::BeginChunk(kv::Span span, kv::Timestamp ts) {
  if (oldest_.empty() || ts < oldest_) oldest_ = ts;
  Promise<RoutedResponse> response;
  chunk_.emplace(Chunk{std::move(span), response.GetFuture(), ts});
  return response;
}

bool BulkWrites::IsSendingTo(const std::vector<kv::Request>& requests) const {
  if (!chunk_.has_value()) return false;
  const kv::Span& span = chunk_->span;
  bool reads = false;
  for (const kv::Request& request : requests) {
    kv::VisitSpans(request, [&](kv::KeyView start, kv::KeyView end) {
      reads = reads || (end.empty() ? span.Contains(start) : start < span.end && span.start < end);
    });
  }
  return reads;
}

Task<std::optional<kv::Refusal>> BulkWrites::AwaitChunk() {
  if (!chunk_.has_value()) co_return std::nullopt;
  Future<RoutedResponse> future = std::move(chunk_->response);
  const kv::Timestamp written_at = chunk_->written_at;
  chunk_.reset();
  const RoutedResponse response = co_await std::move(future);
  if (!response.ok()) co_return response.refusal();
  // The range had closed that time, so its followers have these rows only for later reads.
  if (response.response.read_ts > written_at) floor_ = std::max(floor_, response.response.read_ts);
  co_return std::nullopt;
}

void BulkWrites::NoteOwn(const kv::SortedRows& rows) {
  const kv::KeyView last = kv::keys::IndexPrefixOf(rows.last());
  own_.emplace(last);
  if (kv::keys::IndexPrefixOf(rows.first()) == last) return;
  kv::SortedRows::Reader reader(rows);
  kv::KeyView key;
  std::string_view value;
  while (reader.Next(&key, &value)) own_.emplace(kv::keys::IndexPrefixOf(key));
}

std::vector<kv::Span> BulkWrites::WithoutOwn(std::vector<kv::Span> spans) const {
  for (const kv::Key& index : own_) {
    const kv::Key end = PrefixEnd(index);
    std::vector<kv::Span> rest;
    for (kv::Span& span : spans) {
      const bool apart =
          span.point() ? !span.start.starts_with(index) : span.end <= index || span.start >= end;
      if (apart) {
        rest.push_back(std::move(span));
        continue;
      }
      if (span.point()) continue;
      if (span.start < index) rest.push_back({span.start, index});
      if (end < span.end) rest.push_back({end, std::move(span.end)});
    }
    spans = std::move(rest);
  }
  return spans;
}

}  // namespace steno::txn
