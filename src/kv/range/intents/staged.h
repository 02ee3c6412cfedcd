// What transactions over several ranges leave in a range until they are settled, as bytes: an
// intent at every key that one writes, and a record at the lowest of them. Both are addressed by
// key (keys::ByKey), so a split needs not touch them, and snapshots take them along.
//
// An intent has the value: where the transaction commits it becomes a version, at the timestamp
// that it stands at, and otherwise it goes. So versions are never provisional.
//
// Who writes a key next may make that version itself, once the transaction is known to have
// committed. The record need not say so yet, and recovery would take the intent for one that never
// came: so it leaves a trace, which counts as the intent did, and goes when that would have.
//
// A transaction that writes very much has an intent for a whole span instead, and its writes are
// versions at once. Nobody else sees them, as all wait who would: where it commits the intent goes,
// and that is all. Otherwise its versions go first, piece by piece, from the span's beginning.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "kv/api/messages.h"

namespace steno::range {

// Under keys::Intent; without a value under keys::Trace.
struct Intent {
  kv::TxnId txn;
  kv::Timestamp ts;
  kv::StagedTxn owner;
  std::optional<std::string_view> value;  // none: the key is deleted
  kv::Key end = {};  // of the span that it is for; empty: it is for its key, and has its value
  std::string Encode() const;
  // Views the bytes.
  static std::optional<Intent> Decode(std::string_view bytes);
};

// Under keys::StagedRecord.
struct StagedRecord {
  kv::RecordState state = kv::RecordState::kNone;  // or staged, committed, aborted
  kv::Timestamp ts;
  kv::Timestamp expires_at;
  kv::WriteSet writes;  // empty once no intent is left
  std::string Encode() const;
  static std::optional<StagedRecord> Decode(std::string_view bytes);
};

// Whose record stands under a keys::StagedRecord, or trace under a keys::Trace.
kv::TxnId TxnOfKey(kv::KeyView key);

// What a request makes of a record at the timestamp `ts`. It goes from none to staged, to staged
// at a higher timestamp, to committed or aborted, and never back.
StagedRecord After(const StagedRecord& record, kv::RecordAction action, kv::Timestamp ts);

}  // namespace steno::range
