// The commit of a SQL transaction that has written to steno.kv, or sent notifications: it gets its
// revision as the last thing before it commits, so that nobody waits for it while it is open.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "coord/keys.h"

namespace steno::coord {

struct Finished {
  int64_t revision = 0;  // 0: the transaction did neither
  bool notifies = false;
  std::optional<KeysError> refused;  // why it may not commit
  RevisionClaim claim;               // to be kept until the transaction ends
};
// Puts the revision into what `txn` has buffered, and adds the history.
Task<kv::KvResult<Finished>> Finish(kv::Db* db, Keys* keys, kv::Txn* txn,
                                    AwaitTurn await = nullptr);
bool ChangesKeys(const kv::Txn& txn);
bool Notifies(const kv::Txn& txn);
// Removes the notifications that `txn` has buffered, and returns the distinct ones in their order.
std::vector<NotificationRecord> TakeNotifications(kv::Txn* txn);
void PlaceNotifications(std::vector<NotificationRecord> sent, int64_t revision, int64_t now_us,
                        kv::Txn* txn);
// Estimates the memory that Finish needs for a buffered write, even if that has spilled.
int64_t FinishBytes(kv::KeyView key, size_t value_bytes);

}  // namespace steno::coord
