// HistoricalTxn: a read-only kv::Txn at a fixed time in the past.
//
// Nothing is uncertain for it, so it never refreshes and never conflicts. The router sends its
// reads to the nearest replica first. Thread-compatible.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "kv/txn/read/expected_reads.h"
#include "kv/txn/txn_context.h"

namespace steno::txn {

class HistoricalTxn final : public kv::Txn {
 public:
  HistoricalTxn(const TxnContext* context, kv::TxnId id, kv::TxnOptions options);

  Task<kv::KvResult<kv::GetResult>> Get(kv::Key key, kv::GetOptions options) override;
  Task<kv::KvResult<std::vector<kv::GetResult>>> MultiGet(std::vector<kv::Key> keys,
                                                          kv::GetOptions options) override;
  Task<kv::KvResult<kv::ScanPage>> Scan(kv::Span span, kv::ScanOptions options) override;
  Task<kv::KvResult<std::vector<kv::ScanPage>>> MultiScan(std::vector<kv::Span> spans,
                                                          kv::ScanOptions options) override;
  std::vector<kv::Span> CutAtRanges(kv::Span span, size_t parts) const override {
    return context_->router->ranges().Cut(std::move(span), parts);
  }
  kv::ExpectationPtr Expect(std::vector<kv::ExpectedRead> reads) override;
  bool IsNear(kv::KeyView key) const override { return context_->router->IsNear(key); }
  void AddGuard(kv::Guard guard) override;
  void RelyOnGuards() override { relied_ = guards_.size(); }

  // It takes no shortcuts, and waits for nobody.
  std::optional<bool> TryGet(kv::KeyView /*key*/, kv::ColumnMask /*columns*/,
                             std::span<const kv::Guard> /*guards*/,
                             std::string* /*value*/) override {
    return std::nullopt;
  }
  void PrefetchScan(std::vector<kv::Span> /*spans*/, kv::ScanOptions /*options*/) override {}
  void SetWaitRules(const kv::WaitRules& /*rules*/) override {}
  void HideReads(bool /*hidden*/) override {}

  // There is one view, and nothing to validate or to undo.
  kv::ViewPtr BeginView(kv::ViewTime /*time*/, std::span<const kv::Span> /*only_in*/) override {
    return nullptr;
  }
  void UseView(kv::ViewPtr /*view*/) override {}
  kv::ReadId last_read() const override { return 0; }
  void Use(kv::ReadId /*read*/, kv::UsedPart /*part*/) override {}
  Task<kv::KvResult<bool>> CatchUp(kv::Span /*kept*/) override { co_return true; }
  Task<void> LockBeside(kv::Key /*key*/, kv::LockStrength /*lock*/) override { co_return; }
  void ValidateReadsIn(kv::Span /*rows*/) override {}
  Task<void> StopWaiting() override { co_return; }
  kv::LockMarkPtr MarkLocks() override { return std::make_shared<kv::LockMark>(); }
  void ReleaseLocksSince(const kv::LockMark& /*mark*/,
                         const kv::TableModesInUse& /*tables*/) override {}
  Task<kv::KvResult<kv::Timestamp>> FixReadTime() override { co_return meta_.read_ts; }
  kv::SavepointToken CreateSavepoint() override { return 0; }
  void RollbackTo(kv::SavepointToken /*savepoint*/) override {}
  void Release(kv::SavepointToken /*savepoint*/) override {}

  // A write fails the transaction, which its next operation reports.
  void Put(kv::Key /*key*/, std::string /*value*/) override { RefuseWrite(); }
  void Delete(kv::Key /*key*/) override { RefuseWrite(); }
  Task<kv::KvResult<bool>> BulkWrite(kv::SortedRows /*rows*/, bool /*must_be_absent*/) override {
    co_return RefuseWrite();
  }
  Task<kv::KvResult<bool>> ClearSpan(kv::Span /*span*/) override { co_return RefuseWrite(); }
  bool MayForwardUpdate(kv::KeyView /*key*/) const override { return false; }
  Task<kv::KvResult<std::optional<std::string>>> ForwardUpdate(kv::Key /*key*/,
                                                               std::string /*program*/) override {
    co_return RefuseWrite();
  }
  void SetLastStep(kv::CommitStep /*step*/) override {}  // only a commit with writes runs it
  int64_t buffered_bytes() const override { return 0; }
  bool HasBufferedWriteIn(const kv::Span& /*span*/) const override { return false; }
  std::vector<kv::Write> BufferedWritesIn(const kv::Span& /*span*/) const override { return {}; }

  Task<kv::KvResult<kv::Timestamp>> Commit() override;
  Task<void> Rollback() override;

  kv::Timestamp read_timestamp() const override { return meta_.read_ts; }
  const kv::TxnId& id() const override { return meta_.id; }
  kv::TxnCosts costs() const override { return costs_; }
  bool has_read() const override { return costs_.requests > 0; }

 private:
  kv::Error RefuseWrite();
  // Sends the requests together with reads of the unproven guards. Returns one reply per request.
  Task<kv::KvResult<std::vector<kv::Reply>>> Send(std::vector<kv::Request> requests,
                                                  std::string program = {},
                                                  int64_t value_bytes_max = 0);
  // Proves the guards without a request, if the gateway has promises about all of them.
  void TakeHeldGuards();
  void NoteGuardsProven();
  std::optional<kv::Error> CheckGuards(std::span<const kv::Reply> replies);

  const TxnContext* const context_;
  MemoryPool* const memory_;
  kv::TxnMeta meta_;
  OpenReads::Owner pins_{/*may_write=*/false};
  OpenReads::Pin pin_;
  std::vector<kv::Guard> guards_;  // not proven yet
  size_t relied_ = 0;              // how many of the first of them were relied on
  std::vector<kv::Guard> proven_;
  kv::TxnCosts costs_;
  ExpectedReads expected_;
  std::optional<kv::Error> failure_;
};

}  // namespace steno::txn
