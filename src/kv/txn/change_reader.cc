#include "kv/txn/change_reader.h"

#include <algorithm>
#include <utility>
#include <variant>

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

}  // namespace

Task<kv::KvResult<kv::ChangePage>> ReadChanges(Router* router, kv::TxnMeta reader, kv::Span span,
                                               kv::Timestamp after) {
  kv::BatchRequest batch;
  batch.txn = std::move(reader);
  batch.requests.emplace_back(
      kv::ExportRequest{.span = std::move(span), .after = after, .with_previous = true});
  RoutedResponse routed = co_await router->Send(batch);
  if (!routed.ok()) co_return ToError(routed.refusal());
  auto* exported = std::get_if<kv::ExportPage>(&routed.response.replies()[0]);
  if (exported == nullptr) co_return ReplyOfWrongKind();
  if (!exported->cleared.empty()) co_return ToError(kv::SnapshotTooOld{exported->cleared});
  kv::ChangePage page{.resume = std::move(exported->resume)};
  if (!AppendChanges(exported->versions, after, &page.changes)) co_return ReplyOfWrongKind();
  co_return page;
}

}  // namespace steno::txn
