// SnapshotGaps: the parts of a REPEATABLE READ snapshot that cannot be read at its timestamp.
//
// Constraints are checked in newer views, so a transaction can act on what its snapshot lacks:
//   - It writes a key that another has freed. That write would hide the snapshot's value.
//   - A newer view proves the guard of a table's new definition, whose indexes the snapshot lacks.
//
// Before such a part is read, the snapshot moves past the change, or the transaction fails.
// Thread-compatible.
#pragma once

#include <map>
#include <vector>

#include "kv/txn/read/read_sender.h"

namespace steno::txn {

class SnapshotGaps {
 public:
  SnapshotGaps(TxnState* txn, ReadViews* views, ReadSender* sender)
      : txn_(*txn), views_(*views), sender_(*sender) {}

  void NoteGuard(const kv::Guard& guard);
  // A newer view has found the key absent since `version`.
  void NoteFreed(const kv::Key& key, kv::Timestamp version);
  bool empty() const { return freed_.empty() && definitions_.empty(); }

  // Call one of these before each read, unless empty().
  Task<kv::KvResult<bool>> BeforeGets(std::vector<kv::Key> keys, kv::GetOptions options);
  Task<kv::KvResult<bool>> BeforeScans(std::vector<kv::Span> spans, kv::ScanOptions options);

 private:
  bool SnapshotLacks(kv::Timestamp version) const;
  // `own_writes`: see kv::GetOptions::snapshot.
  Task<kv::KvResult<bool>> MovePast(kv::Span span, kv::SavepointToken own_writes);

  TxnState& txn_;
  ReadViews& views_;
  ReadSender& sender_;
  std::map<kv::Key, kv::Timestamp> freed_;
  std::map<kv::Key, kv::Timestamp> definitions_;
};

}  // namespace steno::txn
