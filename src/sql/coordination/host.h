// What the parts of a session's coordination share.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "coord/coordination.h"
#include "sql/catalog/access/roles.h"
#include "sql/settings/settings.h"

namespace steno::sql {

class JobLease;
class SessionLocks;
class SharedNotifications;

// What it needs of its session. All outlive it.
struct CoordinationHost {
  coord::Coordination* coordination = nullptr;  // null: everything is refused
  kv::Db* db = nullptr;  // unlike that of `coordination`, it follows the session's interrupt
  const Settings* settings = nullptr;
  // Returns the session's KV transaction, which it begins if necessary.
  std::function<kv::Txn*()> transaction;
  uint32_t database = 0;
  int32_t process = 0;
  std::string label;  // who it is, for others
  // Waits until `woken` is set, but for so many microseconds at most; fails as an interrupt says.
  std::function<Task<SqlStatus>(Promise<bool> woken, int64_t micros)> wait;
  std::function<SqlStatus()> check_cancel;
  // 42501 with that message unless the user is a superuser now.
  std::function<Task<SqlStatus>(std::string message)> check_superuser;
  std::function<Task<SqlResult<RolesPtr>>()> load_roles;  // the current ones
  const kv::ClusterSettings* cluster_settings = nullptr;
  // The client is to be told of notifications. Thread-safe.
  std::function<void()> wake;
  // Disconnects the client. Thread-safe.
  std::function<void()> terminate;
  SharedNotifications* notifications = nullptr;
  SessionLocks* advisory_locks = nullptr;
  const JobLease* job_lease = nullptr;  // null unless the session runs a scheduled job
};

SqlError FromKeysError(const coord::KeysError& error);

inline constexpr size_t kCoordinationNameBytesMax = 1024;
// 22023 if the name of a lock, log or channel is empty or too long.
SqlStatus CheckCoordinationName(std::string_view what, std::string_view name,
                                size_t bytes_max = kCoordinationNameBytesMax);

}  // namespace steno::sql
