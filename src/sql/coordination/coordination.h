// SessionCoordination: what one session has of coord/: its locks, what fences its commits, what it
// listens to, and the answers to steno.lock() and its kin.
//
//   function   ─► SessionCalls ─► Run      waits as long as the call says, or until it is cancelled
//   commit     ─► BeforeCommit ─► revisions for steno.kv and NOTIFY; the session's locks hold
//
// A lock that was taken without a time to live is renewed in the background for as long as the
// session lives, and one with a time by its holder, who takes it again. Either way a commit that
// writes anything fails with ST001 once the lock is lost, until the session gives it up itself:
// it takes more than a lost connection to write in somebody's place.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "coord/coordination.h"
#include "sql/expr/sequence_calls.h"
#include "sql/results/notification.h"
#include "sql/services/commit_hooks.h"
#include "sql/settings/settings.h"

namespace steno::sql {

class SharedNotifications;

// What it needs of its session. All outlive it.
struct CoordinationHost {
  coord::Coordination* coordination = nullptr;  // null: everything is refused
  const Settings* settings = nullptr;
  // Returns the session's KV transaction, which it begins if necessary.
  std::function<kv::Txn*()> transaction;
  uint32_t database = 0;
  int32_t process = 0;
  std::string label;  // who it is, for others
  // Waits until `woken` is set, but for so many microseconds at most; fails as an interrupt says.
  std::function<Task<SqlStatus>(Promise<bool> woken, int64_t micros)> wait;
  // 42501 with that message unless the user is a superuser now.
  std::function<Task<SqlStatus>(std::string message)> check_superuser;
  // The client is to be told of notifications. Thread-safe.
  std::function<void()> wake;
  // Disconnects the client. Thread-safe.
  std::function<void()> terminate;
  SharedNotifications* notifications = nullptr;
};

class SessionCoordination final : public CommitHooks {
 public:
  explicit SessionCoordination(CoordinationHost host) : host_(std::move(host)) {}
  ~SessionCoordination() override;

  // 0 stands for no, and for nothing in time.
  Task<SqlResult<int64_t>> Run(CoordinationCall call);
  // What the last Run has given beside that; null: nothing.
  SharedRows TakeRows() { return std::exchange(rows_, nullptr); }

  // LISTEN and UNLISTEN; without a channel: all.
  Task<SqlStatus> Listen(std::string channel);
  void Unlisten(std::optional<std::string> channel);
  // Waits for what the session has sent itself.
  Task<void> CatchUp();
  std::vector<Notification> TakeNotifications();

  // Gives up the locks: DISCARD ALL, and the end of the session.
  Task<void> ReleaseAll();

  // Whether a commit with writes has to prove that locks are still held.
  bool has_fences() const;

  // --- CommitHooks ---
  size_t Mark() const override { return listen_changes_.size(); }
  void RollbackTo(size_t mark) override;
  Task<SqlStatus> BeforeCommit(kv::Txn* txn) override;
  SqlError Explain(SqlError error, const kv::Error& failure) override;
  void AfterEnd(bool committed) override;

 private:
  struct Held {
    coord::Lock lock;
    bool is_share = false;  // in a group: it holds no lock
    // Its renewals are to end; null: its holder renews it.
    std::shared_ptr<std::atomic<bool>> ended;
  };
  struct Inbox;
  struct ListenChange {
    bool listens = false;
    std::optional<std::string> channel;  // none: all
  };

  Task<SqlResult<int64_t>> Lock(CoordinationCall call);
  // Until the lock is held. False: no time is left.
  Task<SqlResult<bool>> WaitInLine(coord::Lock lock, int64_t ttl_ms,
                                   std::optional<int64_t> wait_ms);
  Task<SqlResult<int64_t>> TakeAgain(CoordinationCall call, Held held);
  Task<SqlResult<int64_t>> Unlock(std::string name);
  Task<SqlResult<int64_t>> Leader(std::string name);
  Task<SqlResult<int64_t>> Share(CoordinationCall call);
  Task<SqlResult<int64_t>> ReadBehind(CoordinationCall call);
  // The rows behind the position; how far it has looked is put to *upto.
  Task<SqlResult<std::vector<Row>>> ReadRows(CoordinationCall call, int64_t* upto);
  Task<SqlResult<std::vector<Row>>> ReadLog(CoordinationCall call);
  SqlResult<int64_t> Notify(const CoordinationCall& call);
  // Renews it for as long as the session lives, or no longer.
  void KeepAlive(Held* held, bool keeps);

  // The fences of the setting steno.fence.
  Task<SqlResult<std::vector<kv::Key>>> NamedFences();
  Task<SqlError> LockLost(std::string name);

  const CoordinationHost host_;
  std::map<std::string, Held> held_;  // by name
  SharedRows rows_;
  std::map<std::string, kv::Key> fences_;  // by "name:token", once they were found
  std::map<kv::Key, std::string> names_;   // of the locks that the last commit relied on

  std::set<std::string> channels_;
  std::vector<ListenChange> listen_changes_;  // they apply when the transaction commits
  std::optional<int64_t> listen_after_;
  std::shared_ptr<Inbox> inbox_;  // null: it does not listen
  uint64_t listener_ = 0;
  int64_t next_number_ = 1;  // of its notifications
  int64_t changed_ = 0;      // the revision of the commit that is under way; 0: none
  int64_t placed_ = 0;       // the same, if it has notifications
  int64_t sent_ = 0;         // of the last one with notifications that has committed
};

SqlError FromKeysError(const coord::KeysError& error);

}  // namespace steno::sql
