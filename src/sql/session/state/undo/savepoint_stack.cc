#include "sql/session/state/undo/savepoint_stack.h"

#include <utility>

#include "sql/types/errors.h"

namespace steno::sql {

void SavepointStack::Push(std::string name, SessionTxn* kv) {
  const kv::SavepointToken token = kv->CreateSavepoint();
  stack_.push_back({std::move(name), token, state_.Mark(), changes_, kv->MarkLocks(),
                    parts_.table_uses->Save(), parts_.locks->SaveCounts(), KeptBytes(kv)});
  kv->set_has_savepoint(true);
}

void SavepointStack::Truncate(size_t count, SessionTxn* kv) {
  stack_.resize(count);
  kv->set_has_savepoint(count > 0);
}

SqlResult<size_t> SavepointStack::Find(const std::string& name) const {
  for (size_t level = stack_.size(); level > 0; --level) {
    if (stack_[level - 1].name == name) return level;
  }
  return errors::UndefinedSavepoint(name);
}

void SavepointStack::KeepLocks(size_t level, const SessionLocks::TransactionCounts& before,
                               bool rows, SessionTxn* kv) {
  const kv::LockMarkPtr row_locks = rows ? kv->MarkLocks() : nullptr;
  const SessionLocks::TransactionCounts now = parts_.locks->SaveCounts();
  for (size_t i = level; i < stack_.size(); ++i) {
    if (rows) stack_[i].row_locks = row_locks;
    for (const auto& [lock, count] : now) {
      const auto held = before.find(lock);
      stack_[i].advisory_locks[lock] += count - (held == before.end() ? 0 : held->second);
    }
  }
}

void SavepointStack::Release(size_t level, SessionTxn* kv) {
  if (!kv->dead()) kv->Release(stack_[level - 1].token);
  state_.Release(stack_[level - 1].state);
  Truncate(level - 1, kv);
}

void SavepointStack::RollbackTo(size_t level, SessionTxn* kv) {
  Truncate(level, kv);
  const Entry& savepoint = stack_.back();
  kv->ForgetError();
  kv->RollbackTo(savepoint.token);
  undone_bytes_ = kv->written_bytes() - savepoint.kept_bytes;
  parts_.table_uses->Rewind(savepoint.table_locks, kv, savepoint.row_locks.get());
  parts_.locks->RestoreCounts(savepoint.advisory_locks);
  const SchemaChanges& then = savepoint.changes;
  for (size_t k = then.created.size(); k < changes_.created.size(); ++k) {
    garbage_.push_back(changes_.created[k]);
  }
  const bool changed = changes_.changed;
  changes_ = then;
  changes_.changed = changed;
  state_.RollbackTo(savepoint.state);
}

void SavepointStack::RestoreModes() {
  if (!stack_.empty()) state_.Release(stack_.front().state);
}

int64_t SavepointStack::KeptBytes(const SessionTxn* kv) const {
  return (kv == nullptr ? 0 : kv->written_bytes()) - undone_bytes_;
}

std::vector<kv::Span> SavepointStack::EndTransaction() {
  stack_.clear();
  undone_bytes_ = 0;
  return std::exchange(garbage_, {});
}

}  // namespace steno::sql
