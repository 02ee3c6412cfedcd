// DeferredChecks: checks of foreign keys and constraint triggers that wait for the end of a
// transaction, and which ones do: DEFERRABLE, SET CONSTRAINTS. Thread-compatible.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "base/memory_pool.h"
#include "sql/exec/references.h"

namespace steno::sql {

// A row for which a constraint trigger is still to fire.
struct DeferredTrigger {
  TablePtr table;
  const TriggerDescriptor* trigger = nullptr;  // of `table`
  char event = 'i';
  std::optional<Row> old_row;
  std::optional<Row> new_row;
  DescriptorId role = kNoRole;  // that has changed the row, and that the trigger runs as
  bool fired = false;
};

class DeferredChecks {
 public:
  // `memory` may be null: no limit.
  explicit DeferredChecks(MemoryPool* memory) : memory_(memory) {}

  bool IsDeferred(const ConstraintDescriptor& constraint) const;
  bool IsDeferred(const TriggerDescriptor& trigger) const;
  // SET CONSTRAINTS ALL, and of one of them, by its OID.
  void SetAll(bool deferred);
  void Set(DescriptorId constraint, bool deferred) { modes_.one[constraint] = deferred; }

  // 53200.
  SqlStatus Add(ReferenceCheck check);
  SqlStatus Add(DeferredTrigger trigger);
  // Marks the first due trigger from *place on as fired and returns it; moves *place behind it.
  // `at_commit`: all are due.
  std::optional<DeferredTrigger> TakeDue(size_t* place, bool at_commit);
  bool has_triggers() const { return triggers_.size() > fired_.size(); }
  // Checks that are not deferred any more. They stay, too: a savepoint may take back what makes
  // them hold, and the commit looks at all.
  std::vector<ReferenceCheck> Due() const;
  const std::vector<ReferenceCheck>& all() const { return checks_; }
  // Whether a check concerns the table.
  bool Concern(DescriptorId table) const;
  void Clear();

  // For savepoints.
  struct Modes {
    std::optional<bool> all;
    std::map<DescriptorId, bool> one;
  };
  struct Mark {
    size_t checks = 0;
    size_t triggers = 0;
    size_t fired = 0;
    Modes modes;
  };
  Mark mark() const { return {checks_.size(), triggers_.size(), fired_.size(), modes_}; }
  void CutBack(const Mark& mark);

 private:
  bool IsDeferred(DescriptorId oid, bool initially) const;

  std::vector<ReferenceCheck> checks_;
  std::vector<DeferredTrigger> triggers_;
  std::vector<size_t> fired_;  // places in triggers_, in the order in which they fired
  int64_t bytes_ = 0;
  MemoryShare memory_;
  Modes modes_;
};

}  // namespace steno::sql
