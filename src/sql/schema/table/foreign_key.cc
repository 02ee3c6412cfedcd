#include "sql/schema/table/foreign_key.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>

#include "sql/binder/change/foreign_keys.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/catalog/temporary.h"
#include "sql/exec/write/foreign_keys/references.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/database/cron_extension.h"
#include "sql/schema/index/outdated_keys.h"
#include "sql/schema/table/partitions.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

using KeyConstraint = ConstraintDescriptor;

constexpr char kInvalidForeignKey[] = "42830";

char LetterOf(ast::References::Action action) {
  switch (action) {
    case ast::References::Action::kNoAction:
      return 'a';
    case ast::References::Action::kRestrict:
      return 'r';
    case ast::References::Action::kCascade:
      return 'c';
    case ast::References::Action::kSetNull:
      return 'n';
    case ast::References::Action::kSetDefault:
      return 'd';
  }
  return 'a';
}

SqlResult<std::vector<uint32_t>> IdsOf(const TableDescriptor& table, const ast::Names& names) {
  std::vector<uint32_t> ids;
  for (const std::string& name : names) {
    const ColumnDescriptor* column = table.FindColumn(name);
    if (column == nullptr) {
      return errors::Make(
          sqlstate::kUndefinedColumn,
          fmt::format("column \"{}\" referenced in foreign key constraint does not exist", name));
    }
    ids.push_back(column->id);
  }
  return ids;
}

const ColumnDescriptor& ColumnOf(const TableDescriptor& table, uint32_t id) {
  return table.columns[static_cast<size_t>(table.OrdinalOf(id))];
}

// Whether equal values of both have equal keys.
bool HaveEqualKeys(TypeId a, TypeId b) {
  const auto text = [](TypeId type) { return type == TypeId::kText || type == TypeId::kVarchar; };
  return a == b || (IsInteger(a) && IsInteger(b)) || (text(a) && text(b));
}

// The columns of the parent that the constraint names, or its primary key's.
SqlStatus SetReferenced(const ast::References& references, const TableDescriptor& parent,
                        KeyConstraint* made) {
  if (references.columns.empty()) {
    const auto key = std::ranges::find(parent.constraints, KeyConstraint::Kind::kPrimaryKey,
                                       &KeyConstraint::kind);
    if (key == parent.constraints.end()) {
      return errors::Make(
          sqlstate::kUndefinedObject,
          fmt::format("there is no primary key for referenced table \"{}\"", parent.name));
    }
    made->referenced_column_ids = key->column_ids;
  } else {
    ASSIGN_OR_RETURN(made->referenced_column_ids, IdsOf(parent, references.columns));
  }
  if (made->referenced_column_ids.size() != made->column_ids.size()) {
    // PostgreSQL looks for the key first.
    if (references.columns.empty() || ReferencedIndex(parent, made->referenced_column_ids) != 0) {
      return errors::Make(kInvalidForeignKey,
                          "number of referencing and referenced columns for foreign key disagree");
    }
  }
  for (const KeyConstraint& key : parent.constraints) {
    const bool same = std::ranges::is_permutation(key.column_ids, made->referenced_column_ids);
    if (!key.is_deferrable_key() || !same || ReferencedIndex(parent, key.column_ids) != 0) continue;
    return errors::Make(
        sqlstate::kObjectNotInPrerequisiteState,
        fmt::format("cannot use a deferrable unique constraint for referenced table \"{}\"",
                    parent.name));
  }
  if (ReferencedIndex(parent, made->referenced_column_ids) == 0) {
    return errors::Make(kInvalidForeignKey,
                        fmt::format("there is no unique constraint matching given keys for "
                                    "referenced table \"{}\"",
                                    parent.name));
  }
  return {};
}

SqlStatus NameIt(const ast::Constraint& constraint, const ast::Names& columns,
                 const TableDescriptor& table, KeyConstraint* made) {
  const auto taken = [&](const std::string& name) {
    return std::ranges::any_of(table.constraints, [&](const auto& c) { return c.name == name; });
  };
  if (!constraint.name.empty()) {
    made->name = constraint.name;
    if (!taken(made->name)) return {};
    return errors::Make(sqlstate::kDuplicateObject,
                        fmt::format("constraint \"{}\" for relation \"{}\" already exists",
                                    made->name, table.name));
  }
  const NameParts parts = {table.name, fmt::format("{}", fmt::join(columns, "_")), "fkey"};
  int number = 0;
  do {
    made->name = ObjectName(parts, number++);
  } while (taken(made->name));
  return {};
}

bool IsForeign(const KeyConstraint& constraint) {
  return constraint.kind == KeyConstraint::Kind::kForeignKey;
}

// Whether the schema has that name.
Task<SqlResult<bool>> IsIn(std::string schema, DescriptorId id, SchemaContext* context) {
  if (schema == "public" && id == kPublicSchemaId) co_return true;
  CO_ASSIGN_OR_RETURN(const auto entry,
                      co_await Catalog::FindEntry(context->txn, context->scope.database_id,
                                                  std::move(schema), /*lock=*/false));
  co_return entry.has_value() && entry->id == id;
}

Task<SqlResult<std::string>> ReadSchemaName(DescriptorId id, SchemaContext* context) {
  if (IsTemporary(id)) co_return std::string(kTemporarySchema);
  CO_ASSIGN_OR_RETURN(const auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
  const auto* const schema = stored.has_value() ? std::get_if<SchemaDescriptor>(&*stored) : nullptr;
  co_return schema == nullptr ? std::string() : schema->name;
}

// Whether the name stands for the table, which need not be in the catalog or on the search path.
Task<SqlResult<bool>> IsOwnName(const ast::QualifiedName* name, const TableDescriptor* table,
                                SchemaContext* context) {
  if (name->name != table->name) co_return false;
  if (!name->schema.empty()) co_return co_await IsIn(name->schema, table->schema_id, context);
  CO_ASSIGN_OR_RETURN(const auto other, co_await FindRelation(*name, context));
  if (!other.has_value() || other->schema_id == table->schema_id) co_return true;
  CO_ASSIGN_OR_RETURN(const std::string own, co_await ReadSchemaName(table->schema_id, context));
  CO_ASSIGN_OR_RETURN(const std::string rival, co_await ReadSchemaName(other->schema_id, context));
  co_return context->scope.path.Precedes(own, rival);
}

// The parent that a name stands for; the table itself where it is still being made.
Task<SqlResult<TableDescriptor>> FindParent(ast::QualifiedName name, const TableDescriptor* table,
                                            SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const bool itself, co_await IsOwnName(&name, table, context));
  if (itself) co_return *table;
  CO_ASSIGN_OR_RETURN(const auto entry, co_await FindRelation(name, context));
  if (!entry.has_value()) co_return errors::UndefinedTable(Dotted(name));
  TablePtr found;
  if (entry->entry.kind != NamespaceEntry::Kind::kIndex) {
    CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry->entry.id, context));
    found = AsTable(relation);
  }
  if (found == nullptr || found->is_materialized_view()) {
    co_return errors::Make(sqlstate::kWrongObjectType,
                           fmt::format("referenced relation \"{}\" is not a table", name.name));
  }
  if (found->id == table->id) co_return *table;
  co_return *found;
}

// 42501 for who may refer neither to the table nor to each of these columns.
Task<SqlStatus> CheckMayReferTo(const TableDescriptor* parent, const std::vector<uint32_t>* columns,
                                SchemaContext* context) {
  const DescriptorId user = context->scope.user;
  if (user == kRootRoleId) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, parent->id));
  const Relation relation = std::make_shared<const TableDescriptor>(*parent);
  const bool allowed =
      (HeldOnRelation(*roles, user, relation, access).granted & privilege::kReferences) != 0 ||
      std::ranges::all_of(*columns, [&](uint32_t column) {
        return (HeldOnColumn(*roles, user, relation, access, column).granted &
                privilege::kReferences) != 0;
      });
  if (allowed) co_return SqlStatus();
  co_return errors::InsufficientPrivilege("permission denied for table " + parent->name);
}

}  // namespace

bool AddReferencingTable(DescriptorId child, TableDescriptor* parent) {
  std::vector<DescriptorId>& children = parent->referencing_tables;
  if (std::ranges::binary_search(children, child)) return false;
  children.insert(std::ranges::upper_bound(children, child), child);
  return true;
}

SqlStatus CheckReferenceTypes(const KeyConstraint& made, const TableDescriptor& child,
                              const TableDescriptor& parent, ClusterFormat format) {
  for (size_t i = 0; i < made.column_ids.size(); ++i) {
    const ColumnDescriptor& own = ColumnOf(child, made.column_ids[i]);
    const ColumnDescriptor& referenced = ColumnOf(parent, made.referenced_column_ids[i]);
    if (HaveEqualKeys(own.type.id, referenced.type.id)) continue;
    if (IsInteger(own.type.id) && referenced.type.id == TypeId::kNumeric) continue;
    if (HaveEqualKeys(Uncollated(own.type.id), Uncollated(referenced.type.id))) {
      // Under all deterministic collations, the same texts are equal.
      if (!IsDeterministic(CollationOf(own.type.id)) ||
          !IsDeterministic(CollationOf(referenced.type.id)))
        return Unsupported("a foreign key between a nondeterministic collation and another one");
      if (format >= ClusterFormat::kNinth) continue;
      return NeedsFinalizing("a foreign key between columns of different collations");
    }
    const std::optional<Cast> cast = FindCast(own.type.id, referenced.type.id);
    if (cast.has_value() && cast->context == CastContext::kImplicit) {
      return Unsupported(fmt::format("a foreign key from {} to {}", FormatType(own.type),
                                     FormatType(referenced.type)));
    }
    return errors::Make(
               sqlstate::kDatatypeMismatch,
               fmt::format("foreign key constraint \"{}\" cannot be implemented", made.name))
        .WithDetail(fmt::format(
            "Key columns \"{}\" and \"{}\" are of incompatible types: {} and {}.", own.name,
            referenced.name, FormatType(own.type), FormatType(referenced.type)));
  }
  return {};
}

bool TakesPartInForeignKey(const TableDescriptor& table) {
  return !table.referencing_tables.empty() ||
         std::ranges::count(table.constraints, KeyConstraint::Kind::kForeignKey,
                            &KeyConstraint::kind) > 0;
}

// A new key has to be enforced, and a table has one switch for all its keys.
static SqlStatus EnforceNewKey(TableDescriptor* table) {
  if (!TakesPartInForeignKey(*table)) table->enforces_foreign_keys = true;
  if (table->enforces_foreign_keys) return {};
  return errors::FeatureNotSupported(
             fmt::format("cannot add a foreign key while those of \"{}\" are disabled",
                         table->name))
      .WithHint("Run ALTER TABLE ... ENABLE TRIGGER ALL on that table first.");
}

Task<SqlResult<size_t>> AddForeignKey(const ast::Constraint* constraint, ast::Names columns,
                                      TableDescriptor* table, SchemaContext* context) {
  const ast::References& references = constraint->references;
  if (references.match == ast::References::Match::kPartial) {
    co_return errors::FeatureNotSupported("MATCH PARTIAL not yet implemented");
  }
  CO_ASSIGN_OR_RETURN(TableDescriptor parent,
                      co_await FindParent(references.table, table, context));
  if (IsTemporary(parent.id) != IsTemporary(table->id)) {
    co_return errors::Make(
        sqlstate::kInvalidTableDefinition,
        IsTemporary(parent.id)
            ? "constraints on permanent tables may reference only permanent tables"
            : "constraints on temporary tables may reference only temporary tables");
  }
  KeyConstraint made;
  made.kind = KeyConstraint::Kind::kForeignKey;
  CO_ASSIGN_OR_RETURN(made.column_ids, IdsOf(*table, columns));
  made.referenced_table = parent.id;
  CO_RETURN_IF_ERROR(SetReferenced(references, parent, &made));
  if (parent.id != table->id) {
    SqlStatus allowed = co_await CheckMayReferTo(&parent, &made.referenced_column_ids, context);
    CO_RETURN_IF_ERROR(allowed);
    CO_RETURN_IF_ERROR(co_await CheckNotCronTable(&parent, "reference", context));
  }
  CO_RETURN_IF_ERROR(NameIt(*constraint, columns, *table, &made));
  CO_RETURN_IF_ERROR(CheckReferenceTypes(made, *table, parent, context->format));
  made.on_delete = LetterOf(references.on_delete);
  made.on_update = LetterOf(references.on_update);
  CO_ASSIGN_OR_RETURN(made.on_delete_columns, IdsOf(*table, references.on_delete_columns));
  for (size_t i = 0; i < made.on_delete_columns.size(); ++i) {
    if (std::ranges::count(made.column_ids, made.on_delete_columns[i]) > 0) continue;
    co_return errors::Make(
        sqlstate::kInvalidColumnReference,
        fmt::format("column \"{}\" referenced in ON DELETE SET action must be part of foreign key",
                    references.on_delete_columns[i]));
  }
  made.match_full = references.match == ast::References::Match::kFull;
  made.initially_deferred = constraint->attributes.initially_deferred;
  made.deferrable = constraint->attributes.deferrable || made.initially_deferred;
  made.validated = !constraint->attributes.not_valid;
  CO_ASSIGN_OR_RETURN(made.oid, co_await AllocateDescriptorIds(context->db, 1));
  const bool own = parent.id == table->id;
  CO_RETURN_IF_ERROR(EnforceNewKey(table));
  if (!own) CO_RETURN_IF_ERROR(EnforceNewKey(&parent));
  if (AddReferencingTable(table->id, own ? table : &parent) && !own) {
    PutTable(std::move(parent), context);
  }
  table->constraints.push_back(std::move(made));
  co_return table->constraints.size() - 1;
}

Task<SqlStatus> KeepReferenceIndexes(const TableDescriptor* before, TableDescriptor* table,
                                     SchemaContext* context) {
  // Indexes that are still wanted are found first among the hidden ones.
  std::vector<IndexDescriptor> hidden;
  for (const IndexDescriptor& index : table->indexes) {
    if (index.hidden) hidden.push_back(index);
  }
  std::erase_if(table->indexes, [](const IndexDescriptor& index) { return index.hidden; });
  std::vector<uint32_t> added;
  for (const KeyConstraint& constraint : table->constraints) {
    if (!IsForeign(constraint) || IndexBeginningWith(*table, constraint.column_ids) != 0) continue;
    // A key may name a column twice, but the index must begin with all of its columns.
    std::vector<uint32_t> column_ids;
    for (const uint32_t id : constraint.column_ids) {
      if (std::ranges::count(column_ids, id) == 0) column_ids.push_back(id);
    }
    const auto known = std::ranges::find_if(hidden, [&](const IndexDescriptor& index) {
      return index.columns.size() == column_ids.size() &&
             std::ranges::all_of(index.columns, [&](const IndexColumn& column) {
               return std::ranges::count(constraint.column_ids, column.column_id) > 0;
             });
    });
    if (known != hidden.end()) {
      table->indexes.push_back(*known);
      hidden.erase(known);
      continue;
    }
    IndexDescriptor index;
    index.hidden = true;
    index.name = constraint.name;
    CO_ASSIGN_OR_RETURN(index.oid, co_await AllocateDescriptorIds(context->db, 1));
    index.id = index.oid;
    for (const uint32_t id : column_ids) index.columns.push_back({id, false});
    added.push_back(index.id);
    context->changes->AddIndex(table->key_id(), index.id);
    table->indexes.push_back(std::move(index));
  }
  for (const IndexDescriptor& index : hidden)
    context->changes->DropIndex(table->key_id(), index.id);
  // Only a table that the catalog does not have yet is certain to have no rows.
  const bool is_new = before == nullptr && !context->relations.contains(table->id);
  const bool is_open = WorkOfOpenTable(table->id, *context) != nullptr;
  if (is_new || is_open || added.empty()) co_return SqlStatus();
  if (before == nullptr) before = table;
  std::function<SqlStatus(Row*)> same = [](Row*) { return SqlStatus(); };
  co_return co_await FillIndexes(before, table, std::move(added), std::move(same), context);
}

static Task<SqlResult<std::shared_ptr<ForeignKeys>>> LoadOneKey(const TableDescriptor* table,
                                                                DescriptorId constraint_oid,
                                                                SchemaContext* context) {
  const auto child = std::make_shared<const TableDescriptor>(*table);
  const KeyConstraint* constraint = nullptr;
  for (const KeyConstraint& one : child->constraints) {
    if (one.oid == constraint_oid) constraint = &one;
  }
  auto keys = std::make_shared<ForeignKeys>();
  ForeignKey key;
  key.constraint = *constraint;
  key.child = child;
  key.parent = child;
  if (constraint->referenced_table != child->id) {
    CO_ASSIGN_OR_RETURN(TableDescriptor parent,
                        co_await LockTable(constraint->referenced_table, context));
    key.parent = std::make_shared<const TableDescriptor>(std::move(parent));
  }
  CO_ASSIGN_OR_RETURN(key.parent, co_await LoadPartitions(key.parent, context));
  key.child_index = IndexBeginningWith(*child, constraint->column_ids);
  key.parent_index = ReferencedIndex(*key.parent, constraint->referenced_column_ids);
  CO_RETURN_IF_ERROR(CheckCurrentIndex(WithKeyVersions(*child, *context), key.child_index));
  CO_RETURN_IF_ERROR(CheckCurrentIndex(WithKeyVersions(*key.parent, *context), key.parent_index));
  for (const uint32_t id : constraint->column_ids) {
    key.child_ordinals.push_back(child->OrdinalOf(id));
  }
  for (const uint32_t id : constraint->referenced_column_ids) {
    key.parent_ordinals.push_back(key.parent->OrdinalOf(id));
  }
  keys->keys.push_back(std::move(key));
  ChangedTable& changed = keys->tables[child->id];
  changed.table = child;
  changed.references = {0};
  co_return keys;
}

static void ReadThrough(const SchemaContext& context, ExecContext* exec) {
  exec->txn = context.txn;
  exec->eval = context.eval;
  exec->check_cancel = [host = context.host] { return host->CheckCancel(); };
}

Task<SqlStatus> CheckNotReferenced(const TableDescriptor* table, DescriptorId constraint_oid,
                                   DescriptorId detached, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto keys, co_await LoadOneKey(table, constraint_oid, context));
  const ForeignKey& key = keys->keys[0];
  ExecContext exec;
  ReadThrough(*context, &exec);
  for (std::vector<DescriptorId> ids(1, detached); !ids.empty();) {
    CO_ASSIGN_OR_RETURN(const TableDescriptor part, co_await LockTable(ids.back(), context));
    ids.pop_back();
    for (const Partition& below : part.partitioning.partitions) ids.push_back(below.id);
    if (part.is_partitioned()) continue;
    std::function<Task<SqlStatus>(std::vector<Row>)> visit = [&](const std::vector<Row>& rows) {
      std::vector<ReferenceCheck> checks;
      for (const Row& row : rows) {
        Row values;
        for (const int ordinal : key.parent_ordinals) {
          const std::string_view name = key.parent->columns[static_cast<size_t>(ordinal)].name;
          values.push_back(row[static_cast<size_t>(part.OrdinalOf(name))]);
        }
        if (std::ranges::any_of(values, &Datum::is_null)) continue;
        checks.push_back({keys, 0, std::move(values), /*parent_left=*/true});
      }
      return CheckReferences(std::move(checks), &exec);
    };
    CO_RETURN_IF_ERROR(co_await ForEachPage(&part, context, std::move(visit)));
  }
  co_return SqlStatus();
}

Task<SqlStatus> CheckForeignKey(const TableDescriptor* table, DescriptorId constraint_oid,
                                SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto keys, co_await LoadOneKey(table, constraint_oid, context));
  const TablePtr child = keys->keys[0].child;
  ExecContext exec;
  ReadThrough(*context, &exec);
  ReferenceKeeper keeper(std::move(keys), &exec);
  std::function<Task<SqlStatus>(std::vector<Row>)> visit =
      [&](std::vector<Row> rows) -> Task<SqlStatus> {
    co_return co_await keeper.Added(child.get(), rows);
  };
  SqlStatus read = co_await ForEachPage(child.get(), context, std::move(visit));
  CO_RETURN_IF_ERROR(read);
  co_return co_await keeper.Finish();
}

Task<SqlStatus> RemoveForeignKey(TableDescriptor* table, DescriptorId constraint_oid,
                                 TableDescriptor* parent, SchemaContext* context) {
  const auto found = std::ranges::find_if(
      table->constraints, [&](const KeyConstraint& c) { return c.oid == constraint_oid; });
  if (found == table->constraints.end()) co_return SqlStatus();
  const DescriptorId parent_id = found->referenced_table;
  PutComment(context->txn, {table->id, CommentedObject::Part::kConstraint, constraint_oid},
             std::nullopt);
  table->constraints.erase(found);
  // Another key may have shared its index, and then gets one of its own.
  SqlStatus kept = co_await KeepReferenceIndexes(table, table, context);
  CO_RETURN_IF_ERROR(kept);
  const bool still = std::ranges::any_of(table->constraints, [&](const KeyConstraint& c) {
    return IsForeign(c) && c.referenced_table == parent_id;
  });
  if (still) co_return SqlStatus();
  if (parent_id == table->id) parent = table;
  if (parent != nullptr) {
    std::erase(parent->referencing_tables, table->id);
    co_return SqlStatus();
  }
  CO_ASSIGN_OR_RETURN(TableDescriptor other, co_await LockTable(parent_id, context));
  std::erase(other.referencing_tables, table->id);
  PutTable(std::move(other), context);
  co_return SqlStatus();
}

}  // namespace steno::sql
