// TemporaryStore: the temporary relations of a session: descriptors, names and rows, under the keys
// that they would have in the replicated map. Rows may spill to disk (temporary_rows.h).
//
// TemporaryTxn, which the session puts around each KV transaction, sends every operation here whose
// key belongs to one of them (sql/catalog/temporary.h), so that whoever defines, plans, reads and
// writes tables need not know. What a transaction writes here is undone with it, and with its
// savepoints. Nothing is locked or validated: nobody else sees it.
//
// Thread-compatible: belongs to one session.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/memory_pool.h"
#include "kv/api/txn.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/catalog/temporary.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class TemporaryRows;  // temporary_rows.h

class TemporaryStore {
 public:
  enum class OnCommit { kKeep, kDeleteRows, kDrop };
  using Entries = std::map<kv::Key, std::string, std::less<>>;

  explicit TemporaryStore(RowStorage storage);
  ~TemporaryStore();

  // Makes the schema, once. Before that there is nothing here.
  void Open(DescriptorId database_id);
  bool is_open() const { return next_id_ != kFirstTemporaryId; }
  // The names that stand for something here, with their kinds, as part of a key. Empty if there are
  // none; nullopt if there are many.
  std::optional<std::string> NamesAsKey() const;
  // Changes with whatever may change what a statement means.
  uint64_t version() const { return version_; }
  // Counts the changes to definitions that are neither committed nor rolled back.
  size_t catalog_changes() const { return undo_.size(); }
  // `count` ids that nothing else in the session has: the first.
  DescriptorId AllocateIds(uint32_t count) { return std::exchange(next_id_, next_id_ + count); }
  void SetOnCommit(DescriptorId table, OnCommit action) { on_commit_[table] = action; }
  OnCommit OnCommitOf(DescriptorId table) const {
    const auto found = on_commit_.find(table);
    return found == on_commit_.end() ? OnCommit::kKeep : found->second;
  }

  // What a committed ANALYZE has found in a table; null: there was none.
  StatsPtr StatsOf(DescriptorId table) const;
  void KeepStats(DescriptorId table, StatsPtr stats);

  // The transaction, with what is here among its keys. Outlives it.
  std::unique_ptr<kv::Txn> Wrap(std::unique_ptr<kv::Txn> txn);

  // Whether the key belongs to a temporary relation.
  bool Owns(kv::KeyView key) const;
  // `snapshot`: as in kv::GetOptions.
  kv::KvResult<kv::GetResult> Get(const kv::Key& key, kv::SavepointToken snapshot = 0) const;
  // No value: delete.
  void Write(const kv::Key& key, std::optional<std::string> value);
  kv::KvResult<bool> Clear(kv::Span span);
  // Drops all relations.
  void DropAll();
  kv::KvResult<kv::ScanPage> Scan(const kv::Span& span, kv::ScanOptions options) const;
  // What is here of a part of the catalog; of all other spans: nothing.
  Entries CatalogEntries(const kv::Span& span) const;

  void MarkSavepoint(kv::SavepointToken token) {
    savepoints_.push_back({token, undo_.size(), row_writes_});
  }
  void RollbackTo(kv::SavepointToken token);
  void Release(kv::SavepointToken token);
  void Commit();
  void Rollback();

  // What the open transaction has added to the memory that is accounted for. Rows are charged by
  // themselves, but each write counts as a byte: callers tell by this whether anything was written.
  int64_t pending_bytes() const;

 private:
  struct Change {
    kv::Key key;
    std::optional<std::string> before;
  };
  // By key, the position in undo_ of its first change since a savepoint.
  using FirstChanges = std::map<kv::Key, size_t, std::less<>>;
  struct Savepoint {
    kv::SavepointToken token = 0;
    size_t undo_size = 0;
    int64_t row_writes = 0;
    // Filled on demand by the reads that use the savepoint as their snapshot.
    mutable FirstChanges first_changes = {};
    mutable size_t indexed = undo_size;
  };

  const FirstChanges& ChangesSince(kv::SavepointToken snapshot) const;
  // The depth of the rows that a read sees; without a snapshot, also of writes.
  size_t DepthOf(kv::SavepointToken snapshot) const;
  void DropRows(DescriptorId table);
  void NoteChange(const kv::Key& key);
  void Undo(size_t size);
  void Erase(const kv::Span& span);
  std::set<DescriptorId> GoWith(DescriptorId relation);
  void Drop(DescriptorId relation);
  // Rows of tables and indexes that are there no more.
  void CollectGarbage();

  const std::unique_ptr<TemporaryRows> rows_;
  int64_t row_writes_ = 0;  // of the open transaction
  Entries entries_;         // the catalog
  std::vector<Change> undo_;
  std::vector<Savepoint> savepoints_;
  std::map<DescriptorId, OnCommit> on_commit_;
  std::map<DescriptorId, StatsPtr> stats_;
  kv::Key schema_entry_;
  DescriptorId next_id_ = kFirstTemporaryId;
  uint64_t version_ = 0;
  int64_t bytes_ = 0;
  int64_t undo_bytes_ = 0;
  int64_t charged_bytes_ = 0;
  MemoryShare memory_;
};

// The Db for statements that make temporary relations: ids come from the store.
class TemporaryDb final : public kv::Db {
 public:
  TemporaryDb(kv::Db* db, TemporaryStore* store) : db_(*db), store_(*store) {}

  std::unique_ptr<kv::Txn> Begin(kv::TxnOptions options) override {
    return db_.Begin(std::move(options));
  }
  Task<kv::KvResult<int64_t>> AllocateIds(std::string counter, int64_t count) override;
  Task<kv::KvResult<std::vector<kv::RangeInfo>>> Ranges(kv::Span span) override {
    return db_.Ranges(std::move(span));
  }
  Task<kv::KvResult<bool>> SplitAt(kv::Key key) override { return db_.SplitAt(std::move(key)); }
  void RaiseCommitFloor(kv::Timestamp ts) override { db_.RaiseCommitFloor(ts); }
  kv::Timestamp Now() override { return db_.Now(); }
  kv::Timestamp RetentionHorizon(int64_t age_us) override { return db_.RetentionHorizon(age_us); }

 private:
  kv::Db& db_;
  TemporaryStore& store_;
};

}  // namespace steno::sql
