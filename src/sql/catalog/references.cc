#include "sql/catalog/references.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "sql/catalog/objects/event_triggers.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

using OwnColumns = ReferenceOwner::Columns;

ReferenceOwner PartOwner(DependencyKind kind, uint32_t part,
                         OwnColumns columns = OwnColumns::kNone) {
  return {.parts = {{kind, part}}, .columns = columns};
}

void VisitWhole(const ReferenceOwner& owner, DescriptorId* id, ReferenceVisitor* visitor) {
  uint32_t whole = 0;
  visitor->VisitObject(owner, id, &whole);
}

void VisitIdentity(DescriptorId* id, DescriptorId* schema, DescriptorId* database,
                   ReferenceVisitor* visitor) {
  visitor->VisitId(id);
  visitor->VisitContainer(schema);
  visitor->VisitContainer(database);
}

// A hidden computed column belongs to the indexes or the partition key that use it.
ReferenceOwner OwnerOfExpression(const TableDescriptor& table, const ColumnDescriptor& column) {
  if (!column.computed) return PartOwner(DependencyKind::kDefault, column.id);
  if (!column.hidden) return PartOwner(DependencyKind::kColumnType, column.id, OwnColumns::kByName);
  ReferenceOwner owner{.parts = {}, .columns = OwnColumns::kByName};
  for (const IndexDescriptor& index : table.indexes) {
    if (index.predicate_column == column.id ||
        std::ranges::count(index.columns, column.id, &IndexColumn::column_id) > 0)
      owner.parts.push_back({DependencyKind::kIndex, index.oid});
  }
  if (std::ranges::count(table.partitioning.column_ids, column.id) > 0)
    owner.parts.push_back({DependencyKind::kPartitionKey});
  return owner;
}

void VisitColumn(const TableDescriptor& table, ColumnDescriptor* column,
                 ReferenceVisitor* visitor) {
  auto& [id, name, type, not_null, hidden, default_expr, computed, is_virtual, state, identity,
         identity_sequence, domain, collation, collation_version, not_null_name, has_old_patterns,
         missing_value] = *column;
  const ReferenceOwner of_expression = OwnerOfExpression(table, *column);
  const ReferenceOwner of_column = PartOwner(DependencyKind::kColumnType, id);
  // An index depends on a range type through what its expression names.
  const bool is_indexed_range = IsOwnRangeId(type.id) && domain == 0 &&
                                std::ranges::count(of_expression.parts, DependencyKind::kIndex,
                                                   &ReferenceOwner::Part::kind) > 0;
  visitor->VisitType(is_indexed_range ? ReferenceOwner() : of_column, &type, &domain);
  VisitWhole(of_column, &collation, visitor);
  visitor->VisitSql(of_expression, &default_expr);
  visitor->VisitId(&identity_sequence);  // the sequence depends on the column
}

void VisitIndex(IndexDescriptor* index, ReferenceVisitor* visitor) {
  auto& [id, oid, name, unique, primary, columns, state, hidden, included, predicate_column,
         inverted, nulls_not_distinct, inherited_from, options, filled, method, stale] = *index;
  visitor->VisitId(&oid);
  visitor->VisitId(&inherited_from);
}

void VisitConstraint(ConstraintDescriptor* constraint, ReferenceVisitor* visitor) {
  auto& [oid, kind, name, column_ids, index_id, check_expr, referenced_table, referenced_column_ids,
         on_delete, on_update, on_delete_columns, match_full, deferrable, initially_deferred,
         validated, operators, inherited_from] = *constraint;
  visitor->VisitId(&oid);
  visitor->VisitId(&inherited_from);
  visitor->VisitSql(PartOwner(DependencyKind::kCheck, oid, OwnColumns::kByName), &check_expr);
  VisitWhole(PartOwner(DependencyKind::kForeignKey, oid), &referenced_table, visitor);
}

void VisitTrigger(TriggerDescriptor* trigger, ReferenceVisitor* visitor) {
  auto& [oid, name, function, function_oid, timing, each_row, inserts, updates, deletes, truncates,
         columns, condition, arguments, old_table, new_table, enabled, constraint, deferrable,
         initially_deferred, inherited_from] = *trigger;
  visitor->VisitId(&oid);
  visitor->VisitId(&inherited_from);
  const ReferenceOwner owner = PartOwner(DependencyKind::kTrigger, oid, OwnColumns::kOfOldAndNew);
  visitor->VisitObject(owner, &function, &function_oid);
  visitor->VisitSql(owner, &condition);
}

void VisitPartitioning(Partitioning* partitioning, ReferenceVisitor* visitor) {
  auto& [strategy, column_ids, partitions] = *partitioning;
  for (auto& [id, is_default, values, lower, upper, modulus, remainder] : partitions)
    visitor->VisitId(&id);
}

void VisitAggregate(const ReferenceOwner& owner, Routine::Aggregate* aggregate,
                    ReferenceVisitor* visitor) {
  auto& [step, finish, combine, state, initial, finish_takes_arguments] = *aggregate;
  DescriptorId no_domain = 0;
  visitor->VisitType(owner, &state, &no_domain);
  for (Routine::Aggregate::Function* const function : {&step, &finish, &combine}) {
    auto& [name, oid, strict] = *function;
    visitor->VisitSql(owner, &name);
    visitor->VisitId(&oid);
  }
}

void VisitRoutine(Routine* routine, ReferenceVisitor* visitor) {
  auto& [oid, role, procedure, plpgsql, parameters, result, result_row_of, returns_set, volatility,
         parallel, strict, security_definer, leakproof, cost, rows, settings, source, body,
         aggregate] = *routine;
  visitor->VisitId(&oid);
  ReferenceOwner owner = PartOwner(DependencyKind::kSignature, oid);
  owner.routine = routine;
  for (auto& [name, type, row_of, mode, default_expr] : parameters) {
    visitor->VisitType(owner, &type, &row_of);
    visitor->VisitSql(owner, &default_expr);
  }
  visitor->VisitType(owner, &result, &result_row_of);
  visitor->VisitSql(owner, &body);
  if (aggregate.has_value()) VisitAggregate(owner, &*aggregate, visitor);
}

struct DefinitionReferences {
  void operator()(OperatorDefinition& op) const {
    auto& [operands, result, function, commutator, negator, restrict_estimator, join_estimator,
           merges, hashes] = op;
    for (auto& [type, declared] : operands) visitor->VisitType(owner, &type, &declared);
    visitor->VisitType(owner, &result.type, &result.declared);
    visitor->VisitSql(owner, &function);
  }
  void operator()(CastDefinition& cast) const {
    auto& [source, target, context, method, function] = cast;
    visitor->VisitType(owner, &source.type, &source.declared);
    visitor->VisitType(owner, &target.type, &target.declared);
    visitor->VisitSql(owner, &function);
  }
  void operator()(SearchConfigurationDefinition& configuration) const {
    auto& [mappings] = configuration;
    for (auto& [token_type, dictionary] : mappings) {
      DescriptorId descriptor = dictionary;
      visitor->VisitObject(owner, &descriptor, &dictionary);
    }
  }
  void operator()(SearchDictionaryDefinition& dictionary) const {
    [[maybe_unused]] auto& [template_name, options] = dictionary;
  }
  void operator()(SearchListEntry&) const {}

  ReferenceOwner owner;
  ReferenceVisitor* visitor = nullptr;
};

}  // namespace

void VisitReferences(TableDescriptor* table, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, columns, indexes, constraints,
         next_column_id, next_index_id, options, referencing_tables, query, populated, triggers,
         partitioning, partition_of, of_type, replica_identity, identity_index, truncations,
         streamed, logs_in_tablespace, enforces_foreign_keys, tablespace, text_rules, tree, is_view,
         is_virtual, as_of, stored_order] = *table;
  // A tablespace belongs to no database, so it keeps its id in a copy and is no dependency.
  VisitIdentity(&id, &schema_id, &database_id, visitor);
  for (ColumnDescriptor& column : columns) VisitColumn(*table, &column, visitor);
  for (IndexDescriptor& index : indexes) VisitIndex(&index, visitor);
  for (ConstraintDescriptor& constraint : constraints) VisitConstraint(&constraint, visitor);
  for (DescriptorId& referencing : referencing_tables) visitor->VisitId(&referencing);
  for (TriggerDescriptor& trigger : triggers) VisitTrigger(&trigger, visitor);
  visitor->VisitQuery(PartOwner(DependencyKind::kView, 0), &query);
  VisitPartitioning(&partitioning, visitor);
  visitor->VisitId(&partition_of);
  VisitWhole(PartOwner(DependencyKind::kTypedTable, 0), &of_type, visitor);
  visitor->VisitId(&identity_index);
}

void VisitReferences(SequenceDescriptor* sequence, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, type, start, increment, min, max, cache,
         cycle, value_id, first, owner_table, owner_column, identity, tablespace] = *sequence;
  VisitIdentity(&id, &schema_id, &database_id, visitor);
  const auto kind = identity ? DependencyKind::kIdentitySequence : DependencyKind::kOwnedSequence;
  visitor->VisitObject(PartOwner(kind, 0), &owner_table, &owner_column);
}

void VisitReferences(ViewDescriptor* view, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, columns, query, check, updatable,
         triggers] = *view;
  VisitIdentity(&id, &schema_id, &database_id, visitor);
  uint32_t number = 0;
  for (auto& [column_name, type, default_expr, domain, collation] : columns) {
    visitor->VisitType({}, &type, &domain);
    visitor->VisitSql(PartOwner(DependencyKind::kViewDefault, ++number), &default_expr);
  }
  visitor->VisitQuery(PartOwner(DependencyKind::kView, 0), &query);
  for (TriggerDescriptor& trigger : triggers) VisitTrigger(&trigger, visitor);
}

void VisitReferences(TypeDescriptor* type, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, labels, base, base_domain, not_null,
         composite, default_expr, checks, fields, subtype_diff, range_collation, not_null_name,
         column_ids, dropped_field_ids] = *type;
  VisitIdentity(&id, &schema_id, &database_id, visitor);
  const ReferenceOwner whole = PartOwner(DependencyKind::kDomain, 0);
  visitor->VisitType(whole, &base, &base_domain);
  visitor->VisitSql(whole, &default_expr);
  visitor->VisitSql(whole, &subtype_diff);
  VisitWhole(whole, &range_collation, visitor);
  for (auto& [oid, check_name, expr, validated] : checks) {
    visitor->VisitId(&oid);
    visitor->VisitSql(PartOwner(DependencyKind::kDomain, oid, OwnColumns::kValue), &expr);
  }
  uint32_t number = 0;
  for (auto& [field_name, field_type, domain, collation] : fields)
    visitor->VisitType(PartOwner(DependencyKind::kDomain, ++number), &field_type, &domain);
}

void VisitReferences(RoutineDescriptor* all, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, routines] = *all;
  VisitIdentity(&id, &schema_id, &database_id, visitor);
  for (Routine& routine : routines) VisitRoutine(&routine, visitor);
}

void VisitReferences(CollationDescriptor* collation, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, provider, locale, deterministic, rules,
         rules_version] = *collation;
  VisitIdentity(&id, &schema_id, &database_id, visitor);
}

void VisitReferences(DefinitionDescriptor* all, ReferenceVisitor* visitor) {
  auto& [id, schema_id, database_id, name, role, version, definitions] = *all;
  VisitIdentity(&id, &schema_id, &database_id, visitor);
  for (auto& [oid, owner, details, stored_order] : definitions) {
    visitor->VisitId(&oid);
    std::visit(DefinitionReferences{PartOwner(DependencyKind::kSignature, oid), visitor}, details);
  }
}

void VisitReferences(Policy* policy, ReferenceVisitor* visitor) {
  auto& [oid, name, command, permissive, roles, visible, allowed] = *policy;
  visitor->VisitId(&oid);
  const ReferenceOwner owner = PartOwner(DependencyKind::kPolicy, oid, OwnColumns::kByMarker);
  visitor->VisitSql(owner, &visible);
  visitor->VisitSql(owner, &allowed);
}

void VisitReferences(Publication* publication, ReferenceVisitor* visitor) {
  auto& [oid, name, role, all_tables, via_root, with_generated, actions, tables, schemas] =
      *publication;
  visitor->VisitId(&oid);
  // An entry outlives its table or schema, so these are no dependencies.
  for (auto& [entry, table, columns, filter, filter_columns] : tables) {
    visitor->VisitId(&entry);
    visitor->VisitId(&table);
    visitor->VisitSql(PartOwner(DependencyKind::kPublication, entry, OwnColumns::kByMarker),
                      &filter);
  }
  for (auto& [entry, schema] : schemas) {
    visitor->VisitId(&entry);
    visitor->VisitContainer(&schema);
  }
}

void VisitReferences(EventTrigger* trigger, ReferenceVisitor* visitor) {
  auto& [oid, name, role, event, tags, function, function_oid, enabled] = *trigger;
  visitor->VisitId(&oid);
  visitor->VisitObject(PartOwner(DependencyKind::kEventTrigger, oid), &function, &function_oid);
}

Relation VisitReferences(const Relation& relation, ReferenceVisitor* visitor) {
  return std::visit(
      [visitor]<typename T>(const std::shared_ptr<const T>& before) -> Relation {
        auto copy = std::make_shared<T>(*before);
        VisitReferences(copy.get(), visitor);
        return std::shared_ptr<const T>(std::move(copy));
      },
      relation);
}

}  // namespace steno::sql
