#include "kv/txn/read/change_reader.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/versions.h"
#include "kv/txn/errors.h"

namespace steno::txn {
namespace {

// The versions of a key come newest first, so each one is the old value of the one before it.
bool AppendChanges(std::string_view versions, kv::Timestamp after, std::vector<kv::Change>* out) {
  kv::VersionReader reader(versions);
  const size_t first = out->size();
  size_t key_begin = first;
  const auto finish_key = [&] {
    std::reverse(out->begin() + static_cast<std::ptrdiff_t>(key_begin), out->end());
    key_begin = out->size();
  };
  for (kv::KeyVersion version; reader.Next(&version);) {
    std::optional<std::string> value(version.value);
    if (out->size() > key_begin && out->back().key == version.key) {
      out->back().old_value = value;
    } else {
      finish_key();
    }
    if (version.ts > after) {
      out->push_back({.key = kv::Key(version.key), .ts = version.ts, .value = std::move(value)});
    }
  }
  finish_key();
  std::erase_if(*out, [](const kv::Change& c) { return !c.value && !c.old_value; });
  return !reader.damaged();
}

// Fails with kTooLarge if the first key of the span has too many versions.
Task<kv::KvResult<kv::ExportPage>> ReadExportPage(Router* router, kv::TxnMeta reader,
                                                  kv::ExportRequest request) {
  const bool of_feed = request.with_previous;
  kv::BatchRequest batch;
  batch.txn = std::move(reader);
  batch.requests.emplace_back(std::move(request));
  RoutedResponse routed = co_await router->Send(batch);
  if (!routed.ok()) {
    kv::Error error = ToError(routed.refusal());
    if (std::holds_alternative<kv::CannotSplit>(routed.refusal())) {
      error.kind = kv::ErrorKind::kTooLarge;
    } else if (of_feed && std::holds_alternative<kv::RefreshFailed>(routed.refusal())) {
      // The span was cleared after the window, or the window is more than a day old.
      error = ToError(kv::SnapshotTooOld{});
    }
    co_return error;
  }
  auto* page = std::get_if<kv::ExportPage>(&routed.response.replies()[0]);
  if (page == nullptr) co_return ReplyOfWrongKind();
  co_return std::move(*page);
}

bool IsTooLarge(const kv::KvResult<kv::ExportPage>& page) {
  return !page.has_value() && page.error().kind == kv::ErrorKind::kTooLarge;
}

}  // namespace

Task<kv::KvResult<kv::ExportPage>> ReadVersions(Router* router, kv::TxnMeta reader, kv::Span span,
                                                kv::Timestamp after) {
  kv::ExportRequest request{.span = span, .after = after};
  kv::KvResult<kv::ExportPage> page = co_await ReadExportPage(router, reader, request);
  if (!IsTooLarge(page)) co_return page;
  // A backup needs all versions of a key in one page. It reads slices of time, newest first.
  request.span.end = span.start + '\0';
  kv::ExportPage whole;
  if (request.span.end != span.end) whole.resume = request.span.end;
  for (uint64_t slice = (reader.read_ts.raw() - after.raw()) / 2; reader.read_ts > after;) {
    slice = std::min(slice, reader.read_ts.raw() - after.raw());
    request.after = kv::Timestamp(reader.read_ts.raw() - slice);
    page = co_await ReadExportPage(router, reader, request);
    if (IsTooLarge(page) && slice > 1) {
      slice /= 2;
      continue;
    }
    CO_RETURN_IF_ERROR(page);
    whole.versions += page->versions;
    whole.cleared = std::max(whole.cleared, page->cleared);
    reader.read_ts = reader.uncertainty_limit = request.after;
    slice *= 2;
  }
  co_return whole;
}

Task<kv::KvResult<kv::ChangePage>> ReadChanges(Router* router, kv::TxnMeta reader, kv::Span span,
                                               kv::Timestamp after) {
  kv::ExportRequest request{.span = std::move(span), .after = after, .with_previous = true};
  auto exported = co_await ReadExportPage(router, std::move(reader), std::move(request));
  CO_RETURN_IF_ERROR(exported);
  if (!exported->cleared.empty()) co_return ToError(kv::SnapshotTooOld{exported->cleared});
  kv::ChangePage page{.resume = std::move(exported->resume)};
  if (!AppendChanges(exported->versions, after, &page.changes)) co_return ReplyOfWrongKind();
  co_return page;
}

}  // namespace steno::txn
