// LockedRows: the rows that a transaction has locked exclusively at other nodes.
//
// Nobody else can change them, so reading or locking one again needs no round trip. If a lock was
// lost with a lease, the commit notices, as it does for the first read. The exception is a value
// that its lock does not protect (kv::GetOptions::locks_only_absence), which is known only for the
// time at which it was read. Thread-compatible.
#pragma once

#include <cstddef>
#include <optional>
#include <variant>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "kv/api/messages.h"

namespace steno::txn {

class LockedRows {
 public:
  // Keeps the reply to `request`, if that was an exclusive lock, and while there is room.
  void Add(const kv::Request& request, const kv::Reply& reply, kv::Timestamp read_ts,
           bool locks_only_absence = false) {
    const auto* get = std::get_if<kv::GetRequest>(&request);
    const auto* row = std::get_if<kv::GetReply>(&reply);
    if (get == nullptr || row == nullptr || row->skipped || bytes_ > kBytesMax) return;
    const bool of_key = get->lock == kv::LockStrength::kKeyExclusive;
    if (get->lock != kv::LockStrength::kExclusive && !of_key) return;
    bytes_ += sizeof(Row) + get->key.size() + (row->value.has_value() ? row->value->size() : 0);
    const bool may_change = locks_only_absence && row->value.has_value();
    rows_.insert_or_assign(get->key, Row{*row, read_ts, of_key, may_change});
  }

  // Returns the replies at `read_ts` if all requests are gets of these rows. With `same_time`,
  // only rows that were read at that very time count, since nothing may have validated others.
  std::optional<std::vector<kv::Reply>> Answer(const std::vector<kv::Request>& requests,
                                               kv::Timestamp read_ts, bool same_time) const {
    if (rows_.empty()) return std::nullopt;
    std::vector<kv::Reply> replies;
    for (const kv::Request& request : requests) {
      const auto* get = std::get_if<kv::GetRequest>(&request);
      const auto row = get == nullptr ? rows_.end() : rows_.find(get->key);
      if (row == rows_.end() || row->second.reply.version > read_ts) return std::nullopt;
      if (get->lock == kv::LockStrength::kKeyExclusive && !row->second.of_key) return std::nullopt;
      if ((same_time || row->second.may_change) && row->second.read_ts != read_ts)
        return std::nullopt;
      replies.emplace_back(row->second.reply);
    }
    return replies;
  }

  // Returns the guard that holds while the row is unchanged, if it is one of these.
  std::optional<kv::Guard> GuardOf(const kv::Key& key) const {
    const auto row = rows_.find(key);
    if (row == rows_.end()) return std::nullopt;
    const kv::GetReply& reply = row->second.reply;
    return kv::Guard{key, reply.value.has_value() ? reply.version : kv::Timestamp()};
  }

  void Clear() { *this = {}; }

 private:
  static constexpr size_t kBytesMax = 1 << 20;
  struct Row {
    kv::GetReply reply;
    kv::Timestamp read_ts;
    bool of_key = false;  // locked with kKeyExclusive
    bool may_change = false;
  };
  absl::flat_hash_map<kv::Key, Row> rows_;
  size_t bytes_ = 0;
};

}  // namespace steno::txn
