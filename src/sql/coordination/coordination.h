// SessionCoordination: what one session has of coord/: its locks, what fences its commits, what it
// listens to, and the answers to steno.lock() and its kin.
//
//   function   ─► SessionCalls ─► Run      waits as long as the call says, or until it is cancelled
//   commit     ─► BeforeCommit ─► revisions for steno.kv and NOTIFY; the session's locks hold
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/coordination/fenced_locks.h"
#include "sql/expr/host_calls.h"
#include "sql/results/notification.h"
#include "sql/services/commit_hooks.h"

namespace steno::sql {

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
  bool has_fences() const { return locks_.has_fences(); }
  // Commits a statement's own transaction under the session's fences. Ends it also on failure.
  Task<SqlStatus> CommitBeside(kv::Txn* txn);

  // --- CommitHooks ---
  Marks Mark() const override { return {listen_changes_.size(), locks_.Mark(), commit_bytes_}; }
  void RollbackTo(Marks mark) override;
  void NoteWrite(kv::KeyView key, size_t value_bytes) override;
  void NoteFencedWrite() override { locks_.NoteFencedWrite(); }
  Task<SqlStatus> BeforeCommit(kv::Txn* txn) override;
  SqlError Explain(SqlError error, const kv::Error& failure) override {
    return locks_.Explain(std::move(error), failure);
  }
  Task<void> AfterEnd(bool committed) override;

 private:
  struct Inbox;
  struct ListenChange {
    std::optional<std::string> channel;  // none: all
    std::optional<int64_t> after;        // the position where LISTEN begins; none: UNLISTEN
  };

  SqlResult<int64_t> GiveRows(SqlResult<std::vector<Row>> rows);
  Task<SqlResult<int64_t>> ReadBehind(CoordinationCall call);
  // The rows behind the position; how far it has looked is put to *upto.
  Task<SqlResult<std::vector<Row>>> ReadRows(CoordinationCall call, int64_t* upto);
  Task<SqlResult<std::vector<Row>>> ReadLog(CoordinationCall call);
  SqlResult<int64_t> Notify(const CoordinationCall& call);
  Task<SqlResult<std::vector<Row>>> ReadNotifications(CoordinationCall call, int64_t* upto);
  // Gives the transaction its revision, or moves its notifications to the outbox.
  Task<SqlStatus> FinishWrites(kv::Txn* txn);
  void ApplyListenChanges(const std::vector<ListenChange>& changes);

  const CoordinationHost host_;
  FencedLocks locks_{&host_};
  SharedRows rows_;
  int64_t commit_bytes_ = 0;    // the memory that coord::Finish will need
  coord::RevisionClaim claim_;  // of the commit that is in flight

  std::set<std::string> channels_;
  std::vector<ListenChange> listen_changes_;  // they apply when the transaction commits
  std::shared_ptr<Inbox> inbox_;              // null: it does not listen
  uint64_t listener_ = 0;
  int64_t next_number_ = 1;   // of its notifications
  int64_t changed_ = 0;       // the revision of the commit that is in flight; 0: none
  int64_t placed_ = 0;        // the same, if it has notifications
  bool uses_outbox_ = false;  // instead of these two
  int64_t sent_ = 0;          // of the last one with notifications that has committed
};

}  // namespace steno::sql
