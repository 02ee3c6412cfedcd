#include "sql/schema/alter/row_work.h"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/scoped_value.h"
#include "kv/api/keys.h"
#include "sql/exec/write/open_writers.h"
#include "sql/expr/routine_calls.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/move_table.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Such a function may take the whole row, with the columns that the table had.
bool ConvertsByRoutine(const TableWork& work) {
  return std::ranges::any_of(work.values, [&work](const auto& value) {
    return work.changed_columns.contains(value.first) && CallsRoutines(*value.second);
  });
}

// The table for the functions that run while its rows are updated. It reads the stored rows, and
// has the columns of `changed`, for which a function of the whole row is compiled.
TableDescriptor InterimTable(const TableWork& work, const TableDescriptor& changed) {
  TableDescriptor table = work.stored;
  table.version = changed.version;
  if (ConvertsByRoutine(work)) return table;
  // Their expressions may name a dropped column.
  std::erase_if(table.indexes, [&work](const IndexDescriptor& index) {
    return index.partial() || std::ranges::any_of(index.columns, [&work](const IndexColumn& part) {
             const auto ordinal = static_cast<size_t>(work.stored.OrdinalOf(part.column_id));
             return work.stored.columns[ordinal].only_in_indexes();
           });
  });
  DropUnusedComputed(&table);
  for (ColumnDescriptor& column : table.columns) {
    if (changed.OrdinalOf(column.id) >= 0) continue;
    // It may be part of a key, so it stays, but without what has gone with it.
    column = {.id = column.id,
              .name = column.name,
              .type = column.type,
              .hidden = column.hidden,
              .state = column.hidden ? column.state : ElementState::kDeleteOnly,
              .collation_version = column.collation_version};
  }
  std::erase_if(table.constraints, [&changed](const ConstraintDescriptor& constraint) {
    return std::ranges::count(changed.constraints, constraint.oid, &ConstraintDescriptor::oid) == 0;
  });
  table.triggers = changed.triggers;
  for (const ColumnDescriptor& column : changed.columns) {
    if (column.hidden || !work.IsAdded(column)) continue;
    table.columns.push_back(column);
    table.columns.back().not_null = false;
  }
  table.next_column_id = changed.next_column_id;
  return table;
}

// Whether a function that is compiled for `interim` can take the rows of `changed`.
bool HasSameFields(const TableDescriptor& interim, const TableDescriptor& changed) {
  const auto is_text = [](TypeId id) { return id == TypeId::kText || id == TypeId::kVarchar; };
  const auto fields_of = [&](const TableDescriptor& table) {
    std::vector<std::pair<uint32_t, TypeId>> fields;
    for (const ColumnDescriptor& column : table.columns) {
      if (column.hidden || column.state != ElementState::kPublic) continue;
      const TypeId id = column.type.id;
      fields.emplace_back(column.id, IsInteger(id) ? TypeId::kInt8
                                     : is_text(id) ? TypeId::kText
                                                   : id);
    }
    return fields;
  };
  return fields_of(interim) == fields_of(changed);
}

// A function reads a row's fields by position and by the types in the catalog.
SqlStatus CheckRoutinesFitRows(const TableWork& work, const TableDescriptor& changed) {
  const auto passes_row = [](const StoredSql& sql) {
    return sql.Find(Reference::Kind::kWholeRow).has_value() &&
           sql.Find(Reference::Kind::kRoutine).has_value();
  };
  const auto in_index = [&](const ColumnDescriptor& column) {
    return column.only_in_indexes() && passes_row(column.default_expr);
  };
  const auto in_check = [&](const ConstraintDescriptor& check) {
    return work.IsUnproven(check) && passes_row(check.check_expr);
  };
  const bool passes = std::ranges::any_of(changed.columns, in_index) ||
                      std::ranges::any_of(changed.constraints, in_check);
  if (!passes || HasSameFields(InterimTable(work, changed), changed)) return {};
  return errors::FeatureNotSupported(
             "cannot convert the rows of \"" + changed.name +
             "\" while an index or a check passes them to a user-defined function")
      .WithHint("Drop that first, and create it in a later statement.");
}

// The last phase of WithRowWork.
class RowWorkRun {
 public:
  RowWorkRun(RowWork* all, SchemaContext* context) : all_(*all), context_(*context) {
    for (auto& [id, work] : all->tables) {
      const TablePtr table = AsTable(context->relations.at(id));
      tables_.push_back({&work, *table, work.ChangesStorage(*table)});
    }
  }

  Task<SqlStatus> Run() {
    for (const Open& open : tables_) {
      if (open.changes_storage) CO_RETURN_IF_ERROR(CheckRoutinesFitRows(*open.work, open.table));
      CO_RETURN_IF_ERROR(co_await FindOwnKeys(&open));
      CO_RETURN_IF_ERROR(co_await FindKeysTo(&open));
    }
    CO_RETURN_IF_ERROR(co_await UpdateAllRows());
    for (Open& open : tables_) {
      const bool moves = open.table.tablespace != open.work->stored.tablespace;
      if (moves)
        CO_RETURN_IF_ERROR(co_await FinishMove(&open.work->stored, &open.table, &context_));
      if (moves || open.changes_storage) PutTable(open.table, &context_);
    }
    for (const Open& open : tables_) CO_RETURN_IF_ERROR(co_await CheckExclusionsOf(&open));
    for (const auto& [id, oid] : foreign_keys_) {
      CO_ASSIGN_OR_RETURN(const TableDescriptor child, co_await LockTable(id, &context_));
      CO_RETURN_IF_ERROR(co_await CheckForeignKey(&child, oid, &context_));
    }
    co_return SqlStatus();
  }

 private:
  struct Open {
    TableWork* work;
    TableDescriptor table;  // as it is to be
    bool changes_storage;
  };

  // The types of the table's own foreign keys, and which of them its rows may violate.
  Task<SqlStatus> FindOwnKeys(const Open* open) {
    const TableWork& work = *open->work;
    const auto is_changed = [&work](uint32_t id) { return work.changed_columns.contains(id); };
    const auto is_all_null = [&](uint32_t id) {
      const auto& column = open->table.columns[static_cast<size_t>(open->table.OrdinalOf(id))];
      return work.IsAdded(column) && !column.computed && !work.values.contains(id);
    };
    for (const ConstraintDescriptor& key : open->table.constraints) {
      if (key.kind != ConstraintDescriptor::Kind::kForeignKey) continue;
      if (work.IsUnproven(key) && !std::ranges::all_of(key.column_ids, is_all_null)) {
        foreign_keys_.emplace(open->table.id, key.oid);
      }
      if (std::ranges::none_of(key.column_ids, is_changed)) continue;
      CO_ASSIGN_OR_RETURN(const auto parent, co_await LockTable(key.referenced_table, &context_));
      CO_RETURN_IF_ERROR(CheckReferenceTypes(key, open->table, parent, context_.format));
      if (work.rewrites && key.validated) foreign_keys_.emplace(open->table.id, key.oid);
    }
    co_return SqlStatus();
  }

  // The same for the keys to its changed columns, also by way of a table above it.
  Task<SqlStatus> FindKeysTo(const Open* open) {
    const TableWork& work = *open->work;
    if (work.changed_columns.empty()) co_return SqlStatus();
    for (TableDescriptor parent = open->table;;) {
      const auto is_changed = [&](uint32_t id) {
        const std::string& name = parent.columns[static_cast<size_t>(parent.OrdinalOf(id))].name;
        return work.changed_columns.contains(open->table.FindColumn(name)->id);
      };
      for (const DescriptorId id : parent.referencing_tables) {
        CO_ASSIGN_OR_RETURN(const TableDescriptor child, co_await LockTable(id, &context_));
        for (const ConstraintDescriptor& key : child.constraints) {
          if (key.referenced_table != parent.id) continue;
          if (std::ranges::none_of(key.referenced_column_ids, is_changed)) continue;
          CO_RETURN_IF_ERROR(CheckReferenceTypes(key, child, parent, context_.format));
          if (work.rewrites && key.validated) foreign_keys_.emplace(id, key.oid);
        }
      }
      // An open table finds its own.
      if (parent.partition_of == 0 || all_.tables.contains(parent.partition_of)) break;
      CO_ASSIGN_OR_RETURN(parent, co_await LockTable(parent.partition_of, &context_));
    }
    co_return SqlStatus();
  }

  // Dependencies stay those of the changed table, which replaces this descriptor again.
  void PutInterim(Open* open) {
    if (!open->changes_storage) return;
    ++open->table.version;
    PutDescriptor(context_.txn, InterimTable(*open->work, open->table));
  }

  // A function may read any of the tables, but what it changed in one would be lost.
  Task<SqlStatus> UpdateAllRows() {
    std::deque<OpenWriters::Watch> writes;
    for (Open& open : tables_) {
      writes.emplace_back(context_.writers, open.table.id);
      PutInterim(&open);
    }
    for (Open& open : tables_) {
      CO_RETURN_IF_ERROR(co_await SetMissingValues(open.work, &open.table, &context_));
      CO_RETURN_IF_ERROR(co_await CheckInterimStands(&open));
      PutInterim(&open);
    }
    for (Open& open : tables_) {
      CO_RETURN_IF_ERROR(co_await UpdateRows(open.work, &open.table, &context_));
    }
    for (size_t i = 0; i < tables_.size(); ++i) {
      if (tables_[i].changes_storage && writes[i].saw_write())
        co_return WrittenDuringRewrite(tables_[i].table);
      CO_RETURN_IF_ERROR(co_await CheckInterimStands(&tables_[i]));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> CheckInterimStands(const Open* open) {
    if (!open->changes_storage) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(const auto now, co_await Catalog::ReadDescriptor(
                                            context_.txn, open->table.id, /*lock=*/false));
    if (now.has_value() && std::get<TableDescriptor>(*now).version == open->table.version)
      co_return SqlStatus();
    co_return AlteredDuringRewrite(open->table);
  }

  // Rows that were apart may be in each other's way with their new values.
  Task<SqlStatus> CheckExclusionsOf(const Open* open) {
    const TableWork& work = *open->work;
    const bool has_new_values =
        work.changes_whole_rows || (work.rewrites && !work.changed_columns.empty());
    for (const ConstraintDescriptor& constraint : open->table.constraints) {
      const bool excludes = constraint.kind == ConstraintDescriptor::Kind::kExclusion;
      if (!excludes && !constraint.is_deferrable_key()) continue;
      if (!has_new_values && !work.IsUnproven(constraint)) continue;
      CO_RETURN_IF_ERROR(co_await CheckExclusion(&constraint, &open->table, &context_));
    }
    co_return SqlStatus();
  }

  RowWork& all_;
  SchemaContext& context_;
  std::vector<Open> tables_;
  std::set<std::pair<DescriptorId, DescriptorId>> foreign_keys_;  // to check: table, constraint
};

}  // namespace

Task<SqlStatus> WithRowWork(std::function<Task<SqlStatus>()> change, SchemaContext* context) {
  if (context->row_work != nullptr) co_return co_await change();
  RowWork work;
  const ScopedValue collecting(&context->row_work, &work);
  CO_RETURN_IF_ERROR(co_await change());
  RowWorkRun run(&work, context);
  co_return co_await run.Run();
}

TableWork& OpenTable(const TableDescriptor& table, SchemaContext* context) {
  CHECK(context->row_work != nullptr);
  if (TableWork* const work = WorkOfOpenTable(table.id, *context)) return *work;
  const bool was_written =
      context->txn->HasBufferedWriteIn(kv::Span::Point(kv::keys::Descriptor(table.id)));
  return context->row_work->tables[table.id] = {.stored = table, .follows_other_ddl = was_written};
}

TableWork* WorkOfOpenTable(DescriptorId table, const SchemaContext& context) {
  if (context.row_work == nullptr) return nullptr;
  const auto found = context.row_work->tables.find(table);
  return found == context.row_work->tables.end() ? nullptr : &found->second;
}

}  // namespace steno::sql
