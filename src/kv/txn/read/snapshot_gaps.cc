#include "kv/txn/read/snapshot_gaps.h"

#include <utility>
#include <variant>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/lock_modes.h"
#include "kv/txn/errors.h"

namespace steno::txn {

bool SnapshotGaps::SnapshotLacks(kv::Timestamp version) const {
  // No client sees the snapshot of a job.
  if (txn_.options().isolation != kv::Isolation::kRepeatableRead || txn_.options().background)
    return false;
  return views_.current()->has_begun && version > views_.current()->time.read_ts();
}

void SnapshotGaps::NoteGuard(const kv::Guard& guard) {
  // A transaction that only reads proves all guards in its snapshot.
  if (guard.if_changed == kv::Guard::IfChanged::kFail && SnapshotLacks(guard.version)) {
    definitions_[guard.key] = guard.version;
  }
}

void SnapshotGaps::NoteFreed(const kv::Key& key, kv::Timestamp version) {
  if (SnapshotLacks(version) && key.starts_with(kv::keys::kTablePrefix)) freed_[key] = version;
}

Task<kv::KvResult<bool>> SnapshotGaps::BeforeGets(std::vector<kv::Key> keys,
                                                  kv::GetOptions options) {
  if (options.newest || options.only_presence || kv::IsOfTable(options.lock)) co_return true;
  for (kv::Key& key : keys) {
    CO_RETURN_IF_ERROR(co_await MovePast(kv::Span::Point(std::move(key)), options.snapshot));
  }
  co_return true;
}

Task<kv::KvResult<bool>> SnapshotGaps::BeforeScans(std::vector<kv::Span> spans,
                                                   kv::ScanOptions options) {
  if (options.newest) co_return true;
  for (kv::Span& span : spans) {
    CO_RETURN_IF_ERROR(co_await MovePast(std::move(span), options.snapshot));
  }
  co_return true;
}

Task<kv::KvResult<bool>> SnapshotGaps::MovePast(kv::Span span, kv::SavepointToken own_writes) {
  const auto table = definitions_.find(kv::keys::Descriptor(kv::keys::TableIdOf(span.start)));
  if (table != definitions_.end() && SnapshotLacks(table->second)) {
    CO_RETURN_IF_ERROR(co_await views_.MoveTo(views_.current(), table->second));
  }
  for (auto it = freed_.lower_bound(span.start); it != freed_.end() && span.Contains(it->first);) {
    if (!SnapshotLacks(it->second) || txn_.writes().Find(it->first, own_writes) == nullptr) {
      ++it;
      continue;
    }
    // The key may have been both taken and freed since the snapshot.
    std::vector<kv::Request> requests;
    requests.emplace_back(kv::GetRequest{.key = it->first});
    CO_ASSIGN_OR_RETURN(const std::vector<kv::Reply> replies,
                        co_await sender_.SendReads(views_.current(), std::move(requests)));
    const auto* const hidden = std::get_if<kv::GetReply>(replies.data());
    if (hidden == nullptr) co_return txn_.Fail(ReplyOfWrongKind());
    if (hidden->value.has_value() && SnapshotLacks(it->second)) {
      CO_RETURN_IF_ERROR(co_await views_.MoveTo(views_.current(), it->second));
    }
    it = freed_.erase(it);
  }
  co_return true;
}

}  // namespace steno::txn
