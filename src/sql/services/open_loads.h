// OpenLoads: gives the large bulk loads of one transaction their records (load_records.h).
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "kv/api/txn.h"
#include "sql/services/dropped_rows.h"

namespace steno::sql {

class OpenLoads {
 public:
  // `created`: the indexes that only this transaction's commit makes reachable. Both outlive it.
  OpenLoads(const DroppedRows* dropped_rows, const std::vector<kv::Span>* created)
      : dropped_rows_(dropped_rows), created_(created) {}

  // Txn::BulkWrite, after any record that is due. The task may outlive this object, but not `txn`.
  Task<kv::KvResult<bool>> Write(const std::shared_ptr<kv::Txn>& txn, kv::SortedRows rows,
                                 bool must_be_absent);
  bool has_records() const { return !recorded_.empty(); }
  // Claims the loads, and commits.
  Task<kv::KvResult<kv::Timestamp>> Commit(kv::Txn* txn) const;

 private:
  bool IsCreated(const kv::Key& index) const;

  const DroppedRows* dropped_rows_;
  const std::vector<kv::Span>* created_;
  std::map<kv::Key, int64_t> bytes_;  // by index prefix
  std::vector<kv::Key> recorded_;     // also if writing the record has failed, as it may exist
};

}  // namespace steno::sql
