// What goes with others: sequences with the column that owns them; defaults and foreign keys of
// tables that stay, and views, if CASCADE says so.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "sql/binder/change/foreign_keys.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/catalog/temporary.h"
#include "sql/parser/parser.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/table/column_users.h"
#include "sql/schema/table/foreign_key.h"
#include "sql/schema/table/partitions.h"
#include "sql/schema/table/view_queries.h"
#include "sql/schema/type/dropped_collations.h"
#include "sql/types/errors.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

Task<SqlResult<std::string>> KindAndName(Relation relation, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(SchemaOf(relation), context));
  co_return fmt::format("{} {}{}", KindOf(relation), prefix, ShownName(relation));
}

std::string ColumnName(const TableDescriptor& table, uint32_t id) {
  const int ordinal = table.OrdinalOf(id);
  return ordinal < 0 ? std::to_string(id) : table.columns[static_cast<size_t>(ordinal)].name;
}

bool IsOwned(const DependencyEntry& entry) {
  return entry.kind == DependencyKind::kOwnedSequence ||
         entry.kind == DependencyKind::kIdentitySequence;
}

// Whether the dependent part is one that NameOfUser and RemoveUser handle.
bool IsUser(const DependencyEntry& entry) {
  return entry.kind == DependencyKind::kTrigger || entry.kind == DependencyKind::kEventTrigger ||
         entry.kind == DependencyKind::kSignature || entry.kind == DependencyKind::kPolicy ||
         entry.kind == DependencyKind::kDomain || entry.kind == DependencyKind::kViewDefault ||
         entry.kind == DependencyKind::kPublication;
}

// Whether the dependent goes as a whole: a view, a typed table, a table with its partition key, or
// a domain with its default.
bool GoesWhole(const DependencyEntry& entry) {
  return entry.kind == DependencyKind::kView || entry.kind == DependencyKind::kTypedTable ||
         entry.kind == DependencyKind::kPartitionKey ||
         (entry.kind == DependencyKind::kDomain && entry.dependent_part == 0);
}

const ConstraintDescriptor* FindConstraint(const TableDescriptor& table, DescriptorId oid) {
  const auto it = std::find_if(table.constraints.begin(), table.constraints.end(),
                               [&](const ConstraintDescriptor& c) { return c.oid == oid; });
  return it == table.constraints.end() ? nullptr : &*it;
}

// A part of a table that stays, or a view, which depends on something that goes.
struct Part {
  DependencyEntry entry;
  std::string name;    // "constraint c_fkey on table c"
  std::string object;  // what it depends on: "table p"
};

// `prefix`: of the table's schema.
std::string NameOfPart(const DependencyEntry& entry, const TableDescriptor& table,
                       const std::string& prefix) {
  const std::string table_name = prefix + QuoteIdentifier(table.name);
  if (entry.kind == DependencyKind::kDefault) {
    return fmt::format("default value for column {} of table {}",
                       QuoteIdentifier(ColumnName(table, entry.dependent_part)), table_name);
  }
  if (entry.kind == DependencyKind::kColumnType) {
    return fmt::format("column {} of table {}",
                       QuoteIdentifier(ColumnName(table, entry.dependent_part)), table_name);
  }
  if (entry.kind == DependencyKind::kIndex) {
    const auto index =
        std::ranges::find(table.indexes, entry.dependent_part, &IndexDescriptor::oid);
    return "index " + (index == table.indexes.end() ? "" : prefix + QuoteIdentifier(index->name));
  }
  const ConstraintDescriptor* constraint = FindConstraint(table, entry.dependent_part);
  return fmt::format("constraint {} on table {}",
                     constraint == nullptr ? "" : QuoteIdentifier(constraint->name), table_name);
}

class Dropping {
 public:
  // `open`: a table that the caller is changing, or null.
  Dropping(TableDescriptor* open, SchemaContext* context) : open_(open), context_(*context) {}

  // Sequences go with their owner, and views with what they show, if that is allowed.
  Task<SqlStatus> Add(std::vector<Relation> relations) {
    std::set<DescriptorId> asked;
    for (const Relation& relation : relations) asked.insert(IdOf(relation));
    while (!relations.empty()) {
      const Relation relation = std::move(relations.back());
      relations.pop_back();
      const DescriptorId id = IdOf(relation);
      if (!going_.emplace(id, relation).second) continue;
      order_.push_back(id);
      SqlStatus below = co_await AddPartitions(AsTable(relation), &relations);
      CO_RETURN_IF_ERROR(below);
      if (IsOwnRangeId(id)) {
        CO_ASSIGN_OR_RETURN(relations.emplace_back(),
                            co_await LockRelation(RangePartnerOf(id), &context_));
      }
      CO_ASSIGN_OR_RETURN(auto entries, co_await DependentsOf(context_.txn, id));
      if (AsTable(relation) != nullptr || AsView(relation) != nullptr) {
        CO_ASSIGN_OR_RETURN(const auto of_type, co_await DependentsOf(context_.txn, RowTypeId(id)));
        entries.insert(entries.end(), of_type.begin(), of_type.end());
      }
      if (entries.empty()) continue;
      CO_ASSIGN_OR_RETURN(const std::string name, co_await KindAndName(relation, &context_));
      for (const DependencyEntry& entry : entries) {
        const bool view = GoesWhole(entry);
        if (!IsOwned(entry) && !view) {
          AddPart(entry, name);
          continue;
        }
        if (view && (asked.contains(entry.dependent) || going_.contains(entry.dependent))) continue;
        CO_ASSIGN_OR_RETURN(Relation next, co_await LockRelation(entry.dependent, &context_));
        if (view) {
          SqlStatus added = co_await AddView(entry, next, name);
          CO_RETURN_IF_ERROR(added);
        }
        relations.push_back(std::move(next));
      }
    }
    co_return SqlStatus();
  }

  // What depends on a function that goes, `what` in words.
  Task<SqlStatus> AddUsersOf(DescriptorId all, DescriptorId oid, std::string what) {
    routines_.insert(oid);
    CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context_.txn, all));
    std::vector<Relation> whole;
    for (const DependencyEntry& entry : entries) {
      const bool is_going =
          going_.contains(entry.dependent) ||
          (entry.kind == DependencyKind::kSignature && routines_.contains(entry.dependent_part));
      if (entry.object_part != oid || is_going) continue;
      if (!GoesWhole(entry)) {
        AddPart(entry, what);
        continue;
      }
      CO_ASSIGN_OR_RETURN(whole.emplace_back(), co_await LockRelation(entry.dependent, &context_));
      CO_RETURN_IF_ERROR(co_await AddView(entry, whole.back(), what));
    }
    co_return co_await Add(std::move(whole));
  }

  // What depends on `object`, which goes.
  void AddPart(const DependencyEntry& entry, std::string object) {
    entries_.push_back({entry, std::move(object)});
  }

  // A view that nobody asked to drop, and what it shows.
  Task<SqlStatus> AddView(DependencyEntry entry, Relation view, std::string object) {
    const bool known = std::ranges::any_of(
        views_, [&](const Part& part) { return part.entry.dependent == entry.dependent; });
    if (known) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(std::string name, co_await KindAndName(std::move(view), &context_));
    views_.push_back({entry, std::move(name), std::move(object)});
    co_return SqlStatus();
  }

  // The views that go, and the parts of tables that stay. `column`: of *open, goes too.
  Task<SqlResult<std::vector<Part>>> PartsOfOthers(uint32_t column) {
    CO_RETURN_IF_ERROR(co_await FollowRoutines());
    CO_RETURN_IF_ERROR(co_await AddRowFilters());
    std::vector<Part> parts = views_;
    std::set<std::tuple<DependencyKind, DescriptorId, uint32_t>> seen;
    for (const auto& [entry, object] : entries_) {
      // A part may depend on several of the objects that go.
      if (!seen.emplace(entry.kind, entry.dependent, entry.dependent_part).second) continue;
      if (going_.contains(entry.dependent)) continue;
      const bool open = open_ != nullptr && entry.dependent == open_->id;
      if (IsUser(entry)) {
        CO_ASSIGN_OR_RETURN(const std::string name, co_await NameOfUser(entry, &context_));
        if (!name.empty()) parts.push_back({entry, name, object});
        continue;
      }
      TableDescriptor table;
      if (open) {
        table = *open_;
      } else {
        CO_ASSIGN_OR_RETURN(table, co_await LockTable(entry.dependent, &context_));
      }
      if (GoesWithColumn(entry, table, open ? column : 0)) continue;
      CO_ASSIGN_OR_RETURN(const bool inherited, co_await IsDefaultBelow(entry, &table, column));
      if (inherited) continue;
      CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(table.schema_id, &context_));
      parts.push_back({entry, NameOfPart(entry, table, prefix), object});
    }
    co_return parts;
  }

  // From now on, the open table is changed in the catalog like any other.
  void StoreOpenTable() { PutTable(*std::exchange(open_, nullptr), &context_); }

  Task<SqlStatus> Remove(std::vector<Part> parts) {
    for (const Part& part : parts) {
      if (GoesWhole(part.entry)) continue;
      if (IsUser(part.entry)) {
        SqlStatus removed = co_await RemoveUser(part.entry, &context_);
        CO_RETURN_IF_ERROR(removed);
        continue;
      }
      const bool open = open_ != nullptr && part.entry.dependent == open_->id;
      if (open) {
        SqlStatus removed = co_await RemovePart(part.entry, open_);
        CO_RETURN_IF_ERROR(removed);
        continue;
      }
      CO_ASSIGN_OR_RETURN(const auto owner, co_await LockIfThere(part.entry.dependent, &context_));
      // A materialized view is dropped with a column that it reads, which may be an earlier part.
      if (!owner.has_value()) continue;
      TableDescriptor table = *AsTable(*owner);
      SqlStatus removed = co_await RemovePart(part.entry, &table);
      CO_RETURN_IF_ERROR(removed);
      PutTable(std::move(table), &context_);
    }
    for (const DescriptorId id : order_) {
      SqlStatus removed = co_await RemoveRelation(going_.at(id));
      CO_RETURN_IF_ERROR(removed);
    }
    co_return SqlStatus();
  }

 private:
  // Whether the entry is of a default or a check that is dropped with a column anyway. `asked`: a
  // column of the table that the caller drops, or 0.
  bool GoesWithColumn(const DependencyEntry& entry, const TableDescriptor& table,
                      uint32_t asked) const {
    const auto goes = [&](uint32_t column) {
      return column == asked || std::ranges::any_of(entries_, [&](const auto& other) {
               return other.first.kind == DependencyKind::kColumnType &&
                      other.first.dependent == table.id && other.first.dependent_part == column;
             });
    };
    if (entry.kind == DependencyKind::kDefault) return goes(entry.dependent_part);
    if (entry.kind != DependencyKind::kCheck) return false;
    const ConstraintDescriptor* const check = FindConstraint(table, entry.dependent_part);
    return check == nullptr || std::ranges::any_of(check->column_ids, goes);
  }

  // Whether the entry is of the default that a partition has for the dropped column of *open_.
  Task<SqlResult<bool>> IsDefaultBelow(DependencyEntry entry, const TableDescriptor* table,
                                       uint32_t column) {
    if (column == 0 || entry.kind != DependencyKind::kDefault ||
        ColumnName(*table, entry.dependent_part) != ColumnName(*open_, column))
      co_return false;
    DescriptorId above = table->partition_of;
    while (above != 0 && above != open_->id) {
      CO_ASSIGN_OR_RETURN(const TableDescriptor parent, co_await LockTable(above, &context_));
      above = parent.partition_of;
    }
    co_return above != 0;
  }

  // The dependencies of publications have no entries in KV.
  Task<SqlStatus> AddRowFilters() {
    if (std::ranges::all_of(order_, IsTemporary)) co_return SqlStatus();
    CO_ASSIGN_OR_RETURN(Publications all, co_await ReadPublications(context_.scope.database_id,
                                                                    /*lock=*/false, context_.txn));
    for (Publication& publication : all) {
      std::erase_if(publication.tables,
                    [this](const Publication::Table& one) { return going_.contains(one.table); });
      for (const DependencyEntry& entry : DependenciesOf(publication)) {
        if (!going_.contains(entry.object)) continue;
        CO_ASSIGN_OR_RETURN(std::string name,
                            co_await KindAndName(going_.at(entry.object), &context_));
        AddPart(entry, std::move(name));
      }
    }
    co_return SqlStatus();
  }

  // A function that goes with something else takes its own users along.
  Task<SqlStatus> FollowRoutines() {
    for (size_t next = 0; next < entries_.size();) {
      const DependencyEntry entry = entries_[next++].first;
      if (entry.kind != DependencyKind::kSignature || going_.contains(entry.dependent) ||
          routines_.contains(entry.dependent_part))
        continue;
      CO_ASSIGN_OR_RETURN(std::string name, co_await NameOfUser(entry, &context_));
      CO_RETURN_IF_ERROR(
          co_await AddUsersOf(entry.dependent, entry.dependent_part, std::move(name)));
    }
    co_return SqlStatus();
  }

  // `table` may be null.
  Task<SqlStatus> AddPartitions(TablePtr table, std::vector<Relation>* relations) {
    if (table == nullptr) co_return SqlStatus();
    for (const Partition& partition : table->partitioning.partitions) {
      CO_ASSIGN_OR_RETURN(relations->emplace_back(),
                          co_await LockRelation(partition.id, &context_));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> RemovePart(DependencyEntry entry, TableDescriptor* table) {
    if (entry.kind == DependencyKind::kColumnType) {
      RemoveIndexesOfHidden(entry.dependent_part, table);
      if (table->OrdinalOf(entry.dependent_part) < 0) {  // went with another
        co_return co_await KeepReferenceIndexes(table, table, &context_);
      }
      AlterAction drop;
      drop.type = AlterAction::Type::kDropColumn;
      drop.name = ColumnName(*table, entry.dependent_part);
      drop.behavior = ast::DropBehavior::kCascade;
      // Partitions depend on the type themselves, but a key cannot lose a column.
      CO_RETURN_IF_ERROR(co_await CheckNotInPartitionKey(&drop, table, &context_));
      co_return co_await DropColumn(&drop, table, &context_);
    }
    if (entry.kind == DependencyKind::kDefault) {
      const int ordinal = table->OrdinalOf(entry.dependent_part);
      if (ordinal >= 0) table->columns[static_cast<size_t>(ordinal)].default_expr.clear();
      co_return SqlStatus();
    }
    if (entry.kind == DependencyKind::kIndex) {
      RemoveIndex(entry.dependent_part, table);
      co_return co_await KeepReferenceIndexes(table, table, &context_);
    }
    if (entry.kind == DependencyKind::kCheck) {
      PutComment(context_.txn,
                 {table->id, CommentedObject::Part::kConstraint, entry.dependent_part},
                 std::nullopt);
      std::erase_if(table->constraints, [&](const ConstraintDescriptor& constraint) {
        return constraint.oid == entry.dependent_part;
      });
      co_return SqlStatus();
    }
    // The parent goes as well, or is the caller's: its list is not to be written here.
    TableDescriptor going;
    TableDescriptor* parent = open_ != nullptr && entry.object == open_->id ? open_ : &going;
    co_return co_await RemoveForeignKey(table, entry.dependent_part, parent, &context_);
  }

  // The hidden column of an index expression goes with the last index that uses it.
  void RemoveIndexesOfHidden(uint32_t column_id, TableDescriptor* table) {
    const int ordinal = table->OrdinalOf(column_id);
    if (ordinal < 0 || !table->columns[static_cast<size_t>(ordinal)].only_in_indexes()) return;
    std::vector<DescriptorId> oids;
    for (const IndexDescriptor& index : table->indexes) {
      if (std::ranges::count(index.columns, column_id, &IndexColumn::column_id) > 0)
        oids.push_back(index.oid);
    }
    for (const DescriptorId oid : oids) RemoveIndex(oid, table);
  }

  // One on an expression or a condition. An exclusion constraint goes with its index.
  void RemoveIndex(DescriptorId oid, TableDescriptor* table) {
    const auto index = std::ranges::find(table->indexes, oid, &IndexDescriptor::oid);
    if (index == table->indexes.end()) return;
    PutComment(context_.txn, {table->id, CommentedObject::Part::kIndex, oid}, std::nullopt);
    DeleteNamespaceEntry(context_.txn, table->schema_id, index->name);
    context_.changes->DropIndex(table->key_id(), index->id);
    const auto constraint =
        std::ranges::find(table->constraints, index->id, &ConstraintDescriptor::index_id);
    if (constraint != table->constraints.end()) {
      PutComment(context_.txn, {table->id, CommentedObject::Part::kConstraint, constraint->oid},
                 std::nullopt);
      table->constraints.erase(constraint);
    }
    table->indexes.erase(index);
    DropUnusedComputed(table);
  }

  Task<SqlStatus> RemoveRelation(Relation relation) {
    kv::Txn* const txn = context_.txn;
    if (const TablePtr table = AsTable(relation)) {
      CO_ASSIGN_OR_RETURN(const RelationAccess access, co_await ReadRelationAccess(txn, table->id));
      PutPolicyDependencies(txn, table->id, access.policies, {});
      SqlStatus left = co_await LeaveReferenced(*table);
      if (left.has_value() && table->partition_of != 0 && !going_.contains(table->partition_of)) {
        left = co_await LeaveParent(table, &context_);
      }
      CO_RETURN_IF_ERROR(left);
      DeleteNamespaceEntry(txn, table->schema_id, table->name);
      // A tablespace must become empty before it is forgotten.
      if (table->key_id().tablespace != kv::kDefaultTablespace)
        context_.changes->dropped.push_back(TableStatsSpan(table->key_id()));
      for (const IndexDescriptor& index : table->indexes) {
        context_.changes->DropIndex(table->key_id(), index.id);
        if (!table->IsNamed(index)) continue;
        DeleteNamespaceEntry(txn, table->schema_id, index.name);
      }
    } else {
      DeleteNamespaceEntry(txn, SchemaOf(relation), NameOf(relation));
    }
    if (const SequencePtr sequence = AsSequence(relation)) {
      context_.changes->DropIndex(sequence->key_id(), sequence->value_id);
    }
    context_.changes->changed = true;
    SqlStatus silent = co_await DeleteComments(txn, IdOf(relation));
    CO_RETURN_IF_ERROR(silent);
    DeleteRelation(txn, relation);
    co_return SqlStatus();
  }

  // Tables that it had foreign keys to need not look for its rows any more.
  Task<SqlStatus> LeaveReferenced(TableDescriptor table) {
    std::set<DescriptorId> referenced;
    for (const ConstraintDescriptor& c : table.constraints) {
      const bool foreign = c.kind == ConstraintDescriptor::Kind::kForeignKey;
      if (foreign && !going_.contains(c.referenced_table)) referenced.insert(c.referenced_table);
    }
    for (const DescriptorId id : referenced) {
      if (open_ != nullptr && id == open_->id) {
        std::erase(open_->referencing_tables, table.id);
        continue;
      }
      CO_ASSIGN_OR_RETURN(TableDescriptor parent, co_await LockTable(id, &context_));
      std::erase(parent.referencing_tables, table.id);
      PutTable(std::move(parent), &context_);
    }
    co_return SqlStatus();
  }

  TableDescriptor* open_;
  SchemaContext& context_;
  std::map<DescriptorId, Relation> going_;
  std::vector<DescriptorId> order_;
  std::set<DescriptorId> routines_;  // the OIDs of those whose users were added
  std::vector<std::pair<DependencyEntry, std::string>> entries_;  // that others have on them
  std::vector<Part> views_;                                       // among those that go
};

std::string Lines(const std::vector<Part>& parts,
                  const std::function<std::string(const Part&)>& line) {
  std::string out;
  for (const Part& part : parts) out += (out.empty() ? "" : "\n") + line(part);
  return out;
}

// 2BP01, or a notice of what goes too.
SqlStatus CheckBehavior(const std::vector<Part>& parts, const std::string& what,
                        ast::DropBehavior behavior, SchemaContext* context) {
  if (parts.empty()) return {};
  if (behavior != ast::DropBehavior::kCascade) {
    const std::string message =
        what.empty() ? "cannot drop desired object(s) because other objects depend on them"
                     : "cannot drop " + what + " because other objects depend on it";
    return errors::Make(sqlstate::kDependentObjectsStillExist, message)
        .WithDetail(
            Lines(parts, [](const Part& part) { return part.name + " depends on " + part.object; }))
        .WithHint("Use DROP ... CASCADE to drop the dependent objects too.");
  }
  SqlError notice = errors::Make("00000", "drop cascades to " + parts[0].name);
  if (parts.size() > 1) {
    notice.message = fmt::format("drop cascades to {} other objects", parts.size());
    notice.detail = Lines(parts, [](const Part& part) { return "drop cascades to " + part.name; });
  }
  context->notice("NOTICE", notice);
  return {};
}

// An identity column's sequence is a part of it.
Task<SqlStatus> RefuseIdentity(std::vector<Relation> relations, SchemaContext* context) {
  for (const Relation& relation : relations) {
    const SequencePtr sequence = AsSequence(relation);
    if (sequence == nullptr || !sequence->identity) continue;
    const bool goes_too = std::ranges::any_of(
        relations, [&](const Relation& other) { return IdOf(other) == sequence->owner_table; });
    if (goes_too) continue;
    CO_ASSIGN_OR_RETURN(const TableDescriptor table,
                        co_await LockTable(sequence->owner_table, context));
    const std::string column = fmt::format(
        "column {} of table {}", QuoteIdentifier(ColumnName(table, sequence->owner_column)),
        QuoteIdentifier(table.name));
    co_return errors::Make(sqlstate::kDependentObjectsStillExist,
                           fmt::format("cannot drop sequence {} because {} requires it",
                                       QuoteIdentifier(sequence->name), column))
        .WithHint("You can drop " + column + " instead.");
  }
  co_return SqlStatus();
}

// `views`: those among the relations that go only if `behavior` says so. `inside`: those that go
// because of what they are in, in words.
Task<SqlStatus> Drop(std::vector<Relation> relations, std::string what, ast::DropBehavior behavior,
                     TableDescriptor* open, uint32_t column, std::vector<DependencyEntry> views,
                     std::vector<std::string> inside, SchemaContext* context) {
  Dropping dropping(open, context);
  for (const DependencyEntry& entry : views) {
    if (IsUser(entry)) {
      dropping.AddPart(entry, what);
      continue;
    }
    const auto view = std::ranges::find(relations, entry.dependent,
                                        [](const Relation& relation) { return IdOf(relation); });
    SqlStatus noted = co_await dropping.AddView(entry, *view, what);
    CO_RETURN_IF_ERROR(noted);
  }
  SqlStatus added = co_await dropping.Add(std::move(relations));
  CO_RETURN_IF_ERROR(added);
  CO_ASSIGN_OR_RETURN(std::vector<Part> parts, co_await dropping.PartsOfOthers(column));
  std::vector<Part> told;
  told.reserve(inside.size() + parts.size());
  for (std::string& name : inside) {
    told.push_back({{.kind = DependencyKind::kView}, std::move(name), what});
  }
  told.insert(told.end(), parts.begin(), parts.end());
  CO_RETURN_IF_ERROR(CheckBehavior(told, what, behavior, context));
  if (open == nullptr || parts.empty()) co_return co_await dropping.Remove(std::move(parts));
  // A cascade can come back to the open table, for example through a function to its trigger.
  dropping.StoreOpenTable();
  CO_RETURN_IF_ERROR(co_await dropping.Remove(std::move(parts)));
  CO_ASSIGN_OR_RETURN(const auto left, co_await LockIfThere(open->id, context));
  if (!left.has_value()) co_return Unsupported("a cascade that drops the table being altered");
  *open = *AsTable(*left);
  co_return SqlStatus();
}

Task<SqlResult<std::vector<Relation>>> LockViewsAmong(std::vector<DependencyEntry> entries,
                                                      SchemaContext* context) {
  std::vector<Relation> views;
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kView) continue;
    CO_ASSIGN_OR_RETURN(views.emplace_back(), co_await LockRelation(entry.dependent, context));
  }
  co_return views;
}

}  // namespace

Task<SqlStatus> DropUsersOfField(TypePtr type, std::string field, ast::DropBehavior behavior,
                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto users, co_await QueriesOverField(type, field, context));
  if (users.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(auto views, co_await LockViewsAmong(users, context));
  std::string what = fmt::format("column {} of composite type {}", QuoteIdentifier(field),
                                 QuoteIdentifier(type->name));
  CO_RETURN_IF_ERROR(co_await Drop(std::move(views), std::move(what), behavior, nullptr, 0,
                                   std::move(users), {}, context));
  CO_ASSIGN_OR_RETURN(const auto left, co_await LockIfThere(type->id, context));
  if (left.has_value() && AsType(*left)->fields == type->fields) co_return SqlStatus();
  co_return Unsupported("a cascade that changes the type being altered");
}

Task<SqlStatus> DropViewsOverKey(TableDescriptor* table, std::string what,
                                 ast::DropBehavior behavior, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  std::set<DescriptorId> seen;
  std::vector<Relation> going;
  std::vector<DependencyEntry> views;
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kView || !seen.insert(entry.dependent).second) continue;
    CO_ASSIGN_OR_RETURN(Relation view, co_await LockRelation(entry.dependent, context));
    CO_ASSIGN_OR_RETURN(const bool depends, co_await GroupsByKey(view, table->id, context));
    if (!depends) continue;
    going.push_back(std::move(view));
    views.push_back(entry);
  }
  if (going.empty()) co_return SqlStatus();
  co_return co_await Drop(std::move(going), std::move(what), behavior, table, 0, std::move(views),
                          {}, context);
}

Task<SqlStatus> DropUsersOf(DescriptorId all, DescriptorId oid, std::string what, bool alone,
                            ast::DropBehavior behavior, SchemaContext* context) {
  Dropping dropping(nullptr, context);
  CO_RETURN_IF_ERROR(co_await dropping.AddUsersOf(all, oid, what));
  CO_ASSIGN_OR_RETURN(std::vector<Part> parts, co_await dropping.PartsOfOthers(0));
  CO_RETURN_IF_ERROR(CheckBehavior(parts, alone ? what : "", behavior, context));
  co_return co_await dropping.Remove(std::move(parts));
}

Task<SqlStatus> DropWithDependents(std::vector<Relation> relations, std::string what,
                                   ast::DropBehavior behavior, SchemaContext* context,
                                   std::vector<std::string> inside) {
  SqlStatus allowed = co_await RefuseIdentity(relations, context);
  CO_RETURN_IF_ERROR(allowed);
  std::set<Collation> rules;
  for (const Relation& relation : relations) {
    if (const CollationPtr collation = AsCollation(relation)) rules.insert(collation->rules);
  }
  SqlStatus dropped = co_await Drop(std::move(relations), what, behavior, nullptr, 0, {},
                                    std::move(inside), context);
  CO_RETURN_IF_ERROR(dropped);
  co_return co_await CheckRulesKeepName(std::move(rules), std::move(what), behavior, context);
}

Task<SqlStatus> DropReferencesWithoutIndex(const TableDescriptor* without, TableDescriptor* table,
                                           std::string what, std::string part,
                                           ast::DropBehavior behavior, SchemaContext* context) {
  if (table->referencing_tables.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  std::vector<Part> parts;
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kForeignKey) continue;
    TableDescriptor child = *table;
    if (entry.dependent != table->id) {
      CO_ASSIGN_OR_RETURN(child, co_await LockTable(entry.dependent, context));
    }
    const ConstraintDescriptor* constraint = FindConstraint(child, entry.dependent_part);
    // One of the table's own may have been dropped by the same statement.
    if (constraint == nullptr) continue;
    if (ReferencedIndex(*without, constraint->referenced_column_ids) != 0) continue;
    CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(child.schema_id, context));
    parts.push_back({entry, NameOfPart(entry, child, prefix), part});
  }
  CO_RETURN_IF_ERROR(CheckBehavior(parts, what, behavior, context));
  Dropping dropping(table, context);
  co_return co_await dropping.Remove(std::move(parts));
}

Task<SqlStatus> DropIdentitySequence(Relation sequence, TableDescriptor* table,
                                     SchemaContext* context) {
  // The same statement may have dropped a default that used it.
  PutTable(*table, context);
  CO_ASSIGN_OR_RETURN(std::string what, co_await KindAndName(sequence, context));
  std::vector<Relation> going = {std::move(sequence)};
  co_return co_await Drop(std::move(going), std::move(what), ast::DropBehavior::kRestrict, table, 0,
                          {}, {}, context);
}

Task<SqlStatus> DropOwnedBy(TableDescriptor* table, uint32_t column_id, ast::DropBehavior behavior,
                            SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  const std::string column = ColumnName(*table, column_id);
  std::vector<DependencyEntry> views;
  std::vector<Relation> owned;
  for (const DependencyEntry& entry : entries) {
    if (entry.object_part != column_id) continue;
    if (entry.kind == DependencyKind::kView || IsUser(entry)) views.push_back(entry);
    if (IsUser(entry)) continue;
    CO_ASSIGN_OR_RETURN(Relation relation, co_await LockRelation(entry.dependent, context));
    owned.push_back(std::move(relation));
  }
  if (owned.empty() && views.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const std::string prefix, co_await PrefixOf(table->schema_id, context));
  const std::string what = fmt::format("column {} of table {}{}", QuoteIdentifier(column), prefix,
                                       QuoteIdentifier(table->name));
  co_return co_await Drop(std::move(owned), what, behavior, table, column_id, std::move(views), {},
                          context);
}

Task<SqlStatus> DropUsersOfExtension(std::string extension, std::vector<DependencyEntry> users,
                                     ast::DropBehavior behavior, SchemaContext* context) {
  Dropping dropping(nullptr, context);
  std::vector<Relation> views;
  for (const DependencyEntry& entry : users) {
    if (!GoesWhole(entry)) {
      dropping.AddPart(entry, "type " + extension);
      continue;
    }
    CO_ASSIGN_OR_RETURN(views.emplace_back(), co_await LockRelation(entry.dependent, context));
    CO_RETURN_IF_ERROR(co_await dropping.AddView(entry, views.back(), "type " + extension));
  }
  CO_RETURN_IF_ERROR(co_await dropping.Add(std::move(views)));
  CO_ASSIGN_OR_RETURN(std::vector<Part> parts, co_await dropping.PartsOfOthers(0));
  CO_RETURN_IF_ERROR(CheckBehavior(parts, "extension " + extension, behavior, context));
  co_return co_await dropping.Remove(std::move(parts));
}

}  // namespace steno::sql
