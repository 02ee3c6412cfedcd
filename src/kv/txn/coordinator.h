// Coordinator: kv::Txn at the gateway. It lays the transaction's own writes over what it reads, and
// notes what was read. The rest is done by its parts, each of which uses only those below it:
//
//   Committer                 validates and commits
//   SnapshotGaps              what a REPEATABLE READ snapshot cannot show
//   ReadSender, BulkSender    send reads, and writes outside of the commit
//   TxnLocks                  row and table locks
//   ReadViews                 read timestamps and refreshes
//   TxnState                  the write buffer, failure and end
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "kv/api/txn.h"
#include "kv/txn/commit/committer.h"
#include "kv/txn/read/snapshot_gaps.h"

namespace steno::txn {

class Coordinator final : public kv::Txn {
 public:
  Coordinator(const TxnContext* context, kv::TxnId id, kv::TxnOptions options);
  ~Coordinator() override;

  Task<kv::KvResult<kv::GetResult>> Get(kv::Key key, kv::GetOptions options) override;
  std::optional<bool> TryGet(kv::KeyView key, kv::ColumnMask columns,
                             std::span<const kv::Guard> guards, std::string* value) override;
  Task<kv::KvResult<std::vector<kv::GetResult>>> MultiGet(std::vector<kv::Key> keys,
                                                          kv::GetOptions options) override;
  Task<kv::KvResult<kv::ScanPage>> Scan(kv::Span span, kv::ScanOptions options) override;
  Task<kv::KvResult<std::vector<kv::ScanPage>>> MultiScan(std::vector<kv::Span> spans,
                                                          kv::ScanOptions options) override;
  void PrefetchScan(std::vector<kv::Span> spans, kv::ScanOptions options) override;
  kv::ExpectationPtr Expect(std::vector<kv::ExpectedRead> reads) override;
  bool IsNear(kv::KeyView key) const override { return txn_.context()->router->IsNear(key); }
  bool MayForwardUpdate(kv::KeyView key) const override { return committer_.MayForwardUpdate(key); }
  Task<kv::KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key key,
                                                               std::string program) override {
    return committer_.ForwardUpdate(std::move(key), std::move(program));
  }
  std::vector<kv::Span> CutAtRanges(kv::Span span, size_t parts) const override {
    return txn_.context()->router->ranges().Cut(std::move(span), parts);
  }
  void SetWaitRules(const kv::WaitRules& rules) override { txn_.reservations().SetRules(rules); }
  void HideReads(bool hidden) override { sender_.deferred().Allow(hidden); }
  kv::ViewPtr BeginView(kv::ViewTime time, std::span<const kv::Span> only_in) override;
  void UseView(kv::ViewPtr view) override {
    views_.SetView(std::static_pointer_cast<ReadView>(view));
  }
  kv::ReadId last_read() const override { return views_.last_read(); }
  void Use(kv::ReadId read, kv::UsedPart part) override { views_.Use(read, std::move(part)); }
  void AddGuard(kv::Guard guard) override {
    gaps_.NoteGuard(guard);
    sender_.AddGuard(std::move(guard));
  }
  void RelyOnGuards() override { sender_.RelyOnGuards(); }

  void Put(kv::Key key, std::string value) override;
  void Delete(kv::Key key) override;
  int64_t buffered_bytes() const override { return txn_.writes().bytes(); }
  bool HasBufferedWriteIn(const kv::Span& span) const override { return txn_.writes().HasIn(span); }
  std::vector<kv::Write> BufferedWritesIn(const kv::Span& span) const override {
    return txn_.writes().In(span);
  }

  Task<kv::KvResult<bool>> BulkWrite(kv::SortedRows rows, bool must_be_absent) override {
    return bulk_sender_.BulkWrite(std::move(rows), must_be_absent);
  }
  Task<kv::KvResult<bool>> ClearSpan(kv::Span span) override {
    return bulk_sender_.ClearSpan(std::move(span));
  }

  Task<kv::KvResult<bool>> CatchUp(kv::Span kept) override {
    return views_.CatchUp(std::move(kept));
  }
  void ValidateReadsIn(kv::Span rows) override { views_.ValidateReadsIn(std::move(rows)); }
  Task<void> StopWaiting() override { return locks_.StopWaiting(); }
  Task<void> LockBeside(kv::Key key, kv::LockStrength lock) override {
    return locks_.LockBeside(std::move(key), lock);
  }
  Task<kv::KvResult<kv::Timestamp>> FixReadTime() override { return views_.FixReadTime(); }

  kv::SavepointToken CreateSavepoint() override { return txn_.writes().CreateSavepoint(); }
  void RollbackTo(kv::SavepointToken savepoint) override { txn_.writes().RollbackTo(savepoint); }
  void Release(kv::SavepointToken savepoint) override { txn_.writes().Release(savepoint); }
  kv::LockMarkPtr MarkLocks() override { return locks_.MarkLocks(); }
  void ReleaseLocksSince(const kv::LockMark& mark, const kv::TableModesInUse& tables) override {
    locks_.ReleaseLocksSince(mark, tables);
  }

  void SetLastStep(kv::CommitStep step) override { committer_.SetLastStep(std::move(step)); }
  Task<kv::KvResult<kv::Timestamp>> Commit() override { return committer_.Commit(); }
  Task<void> Rollback() override;

  kv::Timestamp read_timestamp() const override { return views_.current()->time.read_ts(); }
  const kv::TxnId& id() const override { return txn_.id(); }
  kv::TxnCosts costs() const override { return txn_.costs(); }
  bool has_read() const override { return txn_.has_read(); }

 private:
  // `*counts`: whether the value itself has to stand for as long as the view does.
  kv::KvResult<kv::GetResult> TakeGet(const ReadView& view, const kv::Key& key,
                                      const kv::GetOptions& options, kv::Reply* reply,
                                      bool* counts);
  // Reads keys[i] into (*results)[i] for each i of `asked`, in batches.
  Task<kv::KvResult<bool>> SendGets(std::vector<kv::Key> keys, std::vector<size_t> asked,
                                    kv::GetOptions options, bool at_once,
                                    std::vector<kv::GetResult>* results);

  LongKeyAllowance reserved_keys_;
  TxnState txn_;
  ReadViews views_{&txn_};
  TxnLocks locks_{&txn_, &views_};
  ReadSender sender_{&txn_, &views_, &locks_};
  BulkSender bulk_sender_{&txn_, &views_, &locks_};
  SnapshotGaps gaps_{&txn_, &views_, &sender_};
  Committer committer_{&txn_, &views_, &locks_, &sender_, &bulk_sender_};
};

}  // namespace steno::txn
