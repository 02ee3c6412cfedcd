// InterruptibleDb: the kv::Db of the SQL layer. Whatever a statement asks of it, or of a
// transaction that it has begun, ends soon after the statement is interrupted (await_apart.h).
// Outside a statement it only forwards.
//
// An operation that is given up fails with kCancelled, and its transaction is rolled back. A commit
// with writes and a split go on alone, and fail with kAmbiguous. Work that other sessions wait for
// must therefore not run in a statement's own coroutine, but through AwaitApart.
//
// Thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/txn.h"

namespace steno::sql {

class InterruptibleDb final : public kv::Db {
 public:
  // Both outlive it. `scope` holds the operations that were given up.
  InterruptibleDb(kv::Db* db, TaskScope* scope) : db_(*db), scope_(scope) {}

  std::unique_ptr<kv::Txn> Begin(kv::TxnOptions options) override;
  Task<kv::KvResult<int64_t>> AllocateIds(std::string counter, int64_t count) override;
  Task<kv::KvResult<std::vector<kv::RangeInfo>>> Ranges(kv::Span span) override;
  Task<kv::KvResult<bool>> SplitAt(kv::Key key) override;
  Task<kv::KvResult<kv::ChangePage>> Changes(kv::Span span, kv::Timestamp after,
                                             kv::Timestamp upto) override;
  Task<void> AwaitClocksPast(kv::Timestamp ts) override { return db_.AwaitClocksPast(ts); }

  // Fetch keeps its default, which leaves the read to a transaction.
  std::optional<bool> TryGet(kv::KeyView key, std::span<const kv::Guard> guards,
                             std::string* value) override {
    return db_.TryGet(key, guards, value);
  }
  void RaiseCommitFloor(kv::Timestamp ts) override { db_.RaiseCommitFloor(ts); }
  kv::Timestamp Now() override { return db_.Now(); }
  kv::Timestamp RetentionHorizon(int64_t age_us) override { return db_.RetentionHorizon(age_us); }
  int64_t TimeOfDayUs() override { return db_.TimeOfDayUs(); }
  kv::Timestamp StaleReadTime(int64_t max_staleness_us) override {
    return db_.StaleReadTime(max_staleness_us);
  }
  void AnnounceClock() override { db_.AnnounceClock(); }

 private:
  kv::Db& db_;
  TaskScope* const scope_;
};

}  // namespace steno::sql
