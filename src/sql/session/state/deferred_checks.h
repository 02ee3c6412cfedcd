// DeferredChecks: checks of foreign keys and constraint triggers that wait for the end of a
// transaction, and which ones do: DEFERRABLE, SET CONSTRAINTS.
//
// Their rows spill to disk. Each ends with the number of its kind, which stays in memory and holds
// what many rows share, such as the table and the constraint. Thread-compatible.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "base/memory_pool.h"
#include "sql/exec/write/foreign_keys/references.h"
#include "sql/session/state/run_context.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

// A row for which a constraint trigger is still to fire.
struct DeferredTrigger {
  TablePtr table;
  const TriggerDescriptor* trigger = nullptr;  // of `table`
  char event = 'i';
  std::optional<Row> old_row;
  std::optional<Row> new_row;
  RunContext context;  // in which the row was changed
};

class DeferredChecks {
 public:
  explicit DeferredChecks(RowStorage storage)
      : checks_(storage), triggers_(storage), memory_(storage.memory) {}

  bool IsDeferred(const ConstraintDescriptor& constraint) const;
  bool IsDeferred(const TriggerDescriptor& trigger) const;
  // SET CONSTRAINTS ALL, and of one of them, by its OID.
  void SetAll(bool deferred);
  void Set(DescriptorId constraint, bool deferred) { modes_.one[constraint] = deferred; }

  // These fail if neither memory nor disk has room.
  SqlStatus Add(ReferenceCheck check);
  SqlStatus Add(DeferredTrigger trigger);
  // Marks the first due trigger from *place on as fired and returns it; moves *place behind it.
  // `at_commit`: all are due.
  SqlResult<std::optional<DeferredTrigger>> TakeDue(size_t* place, bool at_commit);
  bool has_triggers() const { return triggers_.size() > fired_.count; }
  size_t check_count() const { return checks_.size(); }
  // Returns the due checks of the chunk at *place, and moves *place behind it. They stay, too: a
  // savepoint may take back what makes them hold, and the commit looks at all.
  SqlResult<std::vector<ReferenceCheck>> DueChecks(size_t* place, bool at_commit) const;
  // Whether a check concerns the table.
  bool Concern(DescriptorId table) const;
  void Clear();

  // For savepoints.
  struct Modes {
    std::optional<bool> all;
    std::map<DescriptorId, bool> one;

    bool operator==(const Modes&) const = default;
  };
  // A trigger fires for its rows in order, so one place tells which of them are done.
  struct Fired {
    size_t count = 0;
    std::map<DescriptorId, size_t> until;  // by the trigger's OID
  };
  struct Mark {
    size_t checks = 0;
    size_t triggers = 0;
    Fired fired;
    Modes modes;
  };
  Mark mark() const { return {checks_.size(), triggers_.size(), fired_, modes_}; }
  bool HasChangedSince(const Mark& mark) const;
  void CutBack(const Mark& mark);

 private:
  template <typename Item, typename Key>
  struct Kinds {
    struct Kind {
      Item item;  // without its rows
      Key key;
      size_t first_place = 0;
    };

    // Returns the kind's number. `place`: of the row that is about to be added.
    Datum Intern(const Key& key, Item item, size_t place);
    const Item& Of(const Row& row) const;
    void CutBack(size_t places);

    std::vector<Kind> list;
    std::map<Key, size_t> numbers;
  };
  using CheckKey = std::tuple<const ForeignKeys*, const TableDescriptor*, size_t, bool, bool>;
  using TriggerKey = std::tuple<const TriggerDescriptor*, char, RunContext>;

  bool IsDeferred(DescriptorId oid, bool initially) const;
  int64_t BytesOfKinds() const;
  SqlStatus Append(Row row, RowBuffer* rows);
  void Truncate(size_t size, RowBuffer* rows);

  RowBuffer checks_;    // the values, the kind
  RowBuffer triggers_;  // the old row, the new row, the old row's width, the kind
  Kinds<ReferenceCheck, CheckKey> check_kinds_;
  Kinds<DeferredTrigger, TriggerKey> trigger_kinds_;
  Fired fired_;
  // A rollback cannot fail. If it could not read its file, later reads do, and so the commit.
  SqlStatus intact_;
  MemoryShare memory_;
  Modes modes_;
};

}  // namespace steno::sql
