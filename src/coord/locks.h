// Locks and elections, in the form that etcd's clients give them: who wants the lock `job` makes
// the key "job/<its lease>", and whose was made first holds it. So all faces exclude each other.
//
// The revision at which the holder's key was made is the lock's token: no other holder, of any
// lock, ever has it, and later ones have higher ones. A transaction is fenced by it if its commit
// relies on that very key (Fence): an end of the lease comes before the commit, which then fails,
// or after it.
//
// Nothing here waits for a lock. Who does is woken by the feed (feed.h) where the place before his
// ends, and nobody else is. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "coord/keys.h"
#include "coord/leases.h"

namespace steno::coord {

struct Lock {
  std::string name;
  std::string key;
  int64_t lease = 0;
  int64_t token = 0;
  int64_t entered = 0;    // the revision at which EnterWith has written the key
  bool was_held = false;  // its lease already held the lock then
};

class Locks {
 public:
  // All outlive it; what it has begun ends with `scope`.
  Locks(kv::Db* db, Keys* keys, Leases* leases, Executor* executor, TaskScope* scope)
      : db_(db), keys_(keys), leases_(leases), executor_(executor), scope_(scope) {}

  // Takes the last place in the line, with a lease of its own; `value` tells others who it is.
  Task<KeysResult<Lock>> Enter(std::string name, std::string value, int64_t ttl_ms,
                               LeaseOwner owner = LeaseOwner::kEtcdClient);
  // The same with a lease that is there, which keeps the place that it has, with the new value.
  Task<KeysResult<Lock>> EnterWith(std::string name, std::string value, int64_t lease);
  struct Line {
    // Keys, each made at the revision that is its token. The first one holds the lock, and
    // only it has its value.
    std::vector<KeyRecord> places;
    int64_t revision = 0;  // as of which
    // Null: the place is lost.
    const KeyRecord* Find(int64_t token) const;
    bool IsFirst(int64_t token) const {
      return !places.empty() && places[0].create_revision == token;
    }
    // The keys whose ends concern who has the place: his own, and the one before it.
    std::vector<KeyRange> Concerning(int64_t token) const;
  };
  Task<KeysResult<Line>> Look(std::string name);
  // Changes what others are told, while the place lasts. False: it is lost.
  Task<KeysResult<bool>> SetValue(Lock lock, std::string value);
  // Returns nothing if the place is lost. Unlike Look, it does not wait for changes of other keys.
  Task<KeysResult<std::optional<std::string>>> ReadValue(Lock lock);
  // Ends the lease of a place from Enter. False: it had ended. After a failure, this and Withdraw
  // keep trying in the background, so that no place outlasts an outage without its client.
  Task<KeysResult<bool>> Leave(Lock lock);
  // Leaves the places with these leases, all at once. Waits only briefly, so that cleaning up after
  // a timeout does not take another one.
  Task<void> Abandon(std::vector<int64_t> leases);
  // Gives up a place from EnterWith, unless another call with its lease has taken it over since.
  Task<KeysResult<bool>> Withdraw(Lock lock);
  // Ends the place that has the token. False: nobody has it.
  Task<KeysResult<bool>> Break(std::string name, int64_t token);

 private:
  using Removal = std::function<Task<KeysResult<bool>>()>;
  Task<KeysResult<bool>> Remove(Removal removal);

  kv::Db* const db_;
  Keys* const keys_;
  Leases* const leases_;
  Executor* const executor_;
  TaskScope* const scope_;
};

// Whether the key is more than a lock that all roles share: it is not a place, or an etcd client
// has published a value in it.
bool IsData(const KeyRecord& record);
// Whether a place of the lock would lie below a leading slash, or below a first path segment that
// has data.
Task<KeysResult<bool>> IsAmongData(kv::Db* db, std::string name);

// What a commit relies on so that it fails once the lock is lost.
kv::Key FenceOf(const Lock& lock);
// Whether that is what the key is about.
bool IsFence(kv::KeyView key);
// False: the lock is lost.
Task<kv::KvResult<bool>> Fence(kv::Txn* txn, kv::Key fence);

}  // namespace steno::coord
