#include "sql/catalog/dependencies.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "kv/api/keys.h"
#include "sql/catalog/access/final_access.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/objects/builtin_routines.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/name_formats.h"
#include "sql/catalog/policy_query.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/object_literals.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/errors.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

constexpr std::string_view kNoValue = {"\x01", 1};  // the version of the format

kv::Key KeyOf(const DependencyEntry& entry) {
  return kv::keys::Dependent({.object = entry.object,
                              .object_part = entry.object_part,
                              .kind = static_cast<uint64_t>(entry.kind),
                              .dependent = entry.dependent,
                              .dependent_part = entry.dependent_part});
}

// The functions that users made which the expression calls, the domains and enums that it casts to,
// and the collations and range types that it names.
void AddCalls(std::string_view expr, DependencyKind kind, DescriptorId dependent, uint32_t part,
              std::vector<DependencyEntry>* out) {
  for (const StoredRoutine& routine : RoutinesIn(expr)) {
    if (BuiltinRoutine(routine.all) != nullptr) continue;
    out->push_back({routine.all, routine.oid, kind, dependent, part});
  }
  for (const TypeId type : OwnTypesIn(expr)) {
    const bool is_cast_to =
        IsEnum(type) && expr.find(")::" + TypeMarker(type)) != std::string_view::npos;
    if (IsOwnRangeId(type) || is_cast_to)
      out->push_back({static_cast<DescriptorId>(type), 0, kind, dependent, part});
  }
  for (const DescriptorId collation : CollationsIn(expr)) {
    out->push_back({collation, 0, kind, dependent, part});
  }
}

// The schemas that regnamespace literals name.
void AddSchemas(std::string_view text, DependencyKind kind, DescriptorId dependent, uint32_t part,
                std::vector<DependencyEntry>* out) {
  for (const DescriptorId schema : ObjectsIn(text, TypeId::kRegNamespace)) {
    out->push_back({schema, 0, kind, dependent, part});
  }
}

void AddQuery(const StoredQuery& query, DescriptorId view, std::vector<DependencyEntry>* out) {
  AddSchemas(query.text, DependencyKind::kView, view, 0, out);
  for (const StoredQuery::Use& use : query.uses) {
    for (const uint32_t column : use.column_ids) {
      out->push_back({use.relation, column, DependencyKind::kView, view, 0});
    }
    if (use.column_ids.empty()) out->push_back({use.relation, 0, DependencyKind::kView, view, 0});
  }
}

void AddTriggers(const std::vector<TriggerDescriptor>& triggers, DescriptorId relation,
                 std::vector<DependencyEntry>* out) {
  for (const TriggerDescriptor& trigger : triggers) {
    if (trigger.function >= kFirstUserId) {
      out->push_back({trigger.function, trigger.function_oid, DependencyKind::kTrigger, relation,
                      trigger.oid});
    }
    AddCalls(trigger.condition, DependencyKind::kTrigger, relation, trigger.oid, out);
  }
}

// What the markers of a RETURN or BEGIN ATOMIC body name.
void AddBody(DescriptorId all, const Routine& routine, std::vector<DependencyEntry>* out) {
  AddSchemas(routine.source, DependencyKind::kSignature, all, routine.oid, out);
  WithNames(routine.source, [&](const StoredName& name) {
    const bool has_part = name.kind == StoredName::Kind::kColumn ||
                          name.kind == StoredName::Kind::kRoutine ||
                          (name.kind == StoredName::Kind::kRegClass && name.column != name.id);
    if (name.id >= kFirstUserId) {
      out->push_back(
          {name.id, has_part ? name.column : 0, DependencyKind::kSignature, all, routine.oid});
    }
    return std::string();
  });
}

void AddRoutines(const RoutineDescriptor& routines, std::vector<DependencyEntry>* out) {
  for (const Routine& routine : routines.routines) {
    const auto stored = [](Type type, DescriptorId row_of) {
      return type.id == TypeId::kRecord ? row_of : StoredDomainOf(row_of);
    };
    std::set<DescriptorId> used = {stored(routine.result, routine.result_row_of)};
    const auto add = [&](Type type) {
      if (IsOwnType(type.id)) used.insert(static_cast<DescriptorId>(EnumOf(type.id)));
    };
    add(routine.result);
    if (const auto& aggregate = routine.aggregate) {
      add(aggregate->state);
      for (const auto* function : {&aggregate->step, &aggregate->finish, &aggregate->combine}) {
        AddCalls(function->name, DependencyKind::kSignature, routines.id, routine.oid, out);
      }
    }
    for (const Routine::Parameter& parameter : routine.parameters) {
      used.insert(stored(parameter.type, parameter.row_of));
      add(parameter.type);
      AddCalls(parameter.default_expr, DependencyKind::kSignature, routines.id, routine.oid, out);
    }
    if (routine.standard_body) AddBody(routines.id, routine, out);
    for (const auto& [name, value] : routine.settings) {
      if (!HoldsFunctions(routines))
        AddCalls(value, DependencyKind::kSignature, routines.id, routine.oid, out);
    }
    for (const DescriptorId id : used) {
      if (id == 0) continue;
      out->push_back({id, 0, DependencyKind::kSignature, routines.id, routine.oid});
    }
  }
}

bool Uses(const IndexDescriptor& index, const ColumnDescriptor& column) {
  return index.predicate_column == column.id ||
         std::ranges::any_of(index.columns,
                             [&](const IndexColumn& part) { return part.column_id == column.id; });
}

void AddCallsOfColumn(const TableDescriptor& table, const ColumnDescriptor& column,
                      std::vector<DependencyEntry>* out) {
  if (!column.only_in_indexes()) {
    const DependencyKind kind =
        column.computed ? DependencyKind::kColumnType : DependencyKind::kDefault;
    return AddCalls(column.default_expr, kind, table.id, column.id, out);
  }
  for (const IndexDescriptor& index : table.indexes) {
    if (Uses(index, column))
      AddCalls(column.default_expr, DependencyKind::kIndex, table.id, index.oid, out);
  }
}

void AddTable(const TableDescriptor& table, std::vector<DependencyEntry>* out) {
  AddTriggers(table.triggers, table.id, out);
  AddQuery(table.query, table.id, out);
  if (table.of_type != 0)
    out->push_back({table.of_type, 0, DependencyKind::kTypedTable, table.id, 0});
  for (const ColumnDescriptor& column : table.columns) {
    for (const DescriptorId sequence : RelationsIn(column.default_expr)) {
      out->push_back({sequence, 0, DependencyKind::kDefault, table.id, column.id});
    }
    AddCallsOfColumn(table, column, out);
    DescriptorId type = StoredDomainOf(column.domain);
    if (type == 0 && IsOwnType(column.type.id)) {
      type = static_cast<DescriptorId>(EnumOf(column.type.id));
    }
    // An index depends on a range type through what its expression names.
    if (column.only_in_indexes() && IsOwnRangeId(static_cast<TypeId>(type)) &&
        std::ranges::any_of(table.indexes,
                            [&](const IndexDescriptor& index) { return Uses(index, column); })) {
      type = 0;
    }
    for (const DescriptorId used : {type, column.collation}) {
      if (used < kFirstUserId) continue;
      out->push_back({used, 0, DependencyKind::kColumnType, table.id, column.id});
    }
  }
  for (const ConstraintDescriptor& constraint : table.constraints) {
    AddCalls(constraint.check_expr, DependencyKind::kCheck, table.id, constraint.oid, out);
    if (constraint.kind != ConstraintDescriptor::Kind::kForeignKey) continue;
    out->push_back(
        {constraint.referenced_table, 0, DependencyKind::kForeignKey, table.id, constraint.oid});
  }
}

// A field's part is its place, from 1.
void AddFields(const TypeDescriptor& type, std::vector<DependencyEntry>* out) {
  for (size_t i = 0; i < type.fields.size(); ++i) {
    const TypeField& field = type.fields[i];
    if (field.domain == 0 && !IsOwnType(field.type.id)) continue;
    const DescriptorId used = field.domain != 0 ? StoredDomainOf(field.domain)
                                                : static_cast<DescriptorId>(EnumOf(field.type.id));
    out->push_back({used, 0, DependencyKind::kDomain, type.id, static_cast<uint32_t>(i + 1)});
  }
}

void AddDomain(const TypeDescriptor& type, std::vector<DependencyEntry>* out) {
  AddCalls(type.default_expr, DependencyKind::kDomain, type.id, 0, out);
  if (type.base_domain != 0) {
    out->push_back({StoredDomainOf(type.base_domain), 0, DependencyKind::kDomain, type.id, 0});
  } else if (IsOwnType(type.base.id)) {
    const auto base = static_cast<DescriptorId>(EnumOf(type.base.id));
    out->push_back({base, 0, DependencyKind::kDomain, type.id, 0});
  }
  for (const TypeDescriptor::Check& check : type.checks) {
    AddCalls(check.expr, DependencyKind::kDomain, type.id, check.oid, out);
  }
}

std::vector<DependencyEntry> Sorted(std::vector<DependencyEntry> entries) {
  std::ranges::sort(entries);
  const auto repeated = std::ranges::unique(entries);
  entries.erase(repeated.begin(), repeated.end());
  return entries;
}

void PutEntries(kv::Txn* txn, const std::vector<DependencyEntry>& then,
                const std::vector<DependencyEntry>& now) {
  for (const DependencyEntry& entry : then) {
    if (!std::binary_search(now.begin(), now.end(), entry)) txn->Delete(KeyOf(entry));
  }
  for (const DependencyEntry& entry : now) {
    if (!std::binary_search(then.begin(), then.end(), entry)) {
      txn->Put(KeyOf(entry), std::string(kNoValue));
    }
  }
}

void AddSequence(const SequenceDescriptor& sequence, std::vector<DependencyEntry>* out) {
  if (sequence.owner_table == 0) return;
  const DependencyKind kind =
      sequence.identity ? DependencyKind::kIdentitySequence : DependencyKind::kOwnedSequence;
  out->push_back({sequence.owner_table, sequence.owner_column, kind, sequence.id, 0});
}

}  // namespace

std::vector<DependencyEntry> DependenciesOf(const Relation& relation) {
  std::vector<DependencyEntry> out;
  if (const TablePtr table = AsTable(relation)) AddTable(*table, &out);
  if (const SequencePtr sequence = AsSequence(relation)) AddSequence(*sequence, &out);
  if (const ViewPtr view = AsView(relation)) {
    AddQuery(view->query, view->id, &out);
    AddTriggers(view->triggers, view->id, &out);
  }
  if (const RoutinePtr routines = AsRoutine(relation)) AddRoutines(*routines, &out);
  if (const TypePtr type = AsType(relation)) {
    AddDomain(*type, &out);
    AddFields(*type, &out);
    AddCalls(type->subtype_diff, DependencyKind::kDomain, type->id, 0, &out);
  }
  std::erase_if(out, [](const DependencyEntry& entry) { return IsBuiltinDomain(entry.object); });
  return Sorted(std::move(out));
}

Task<SqlResult<std::vector<DependencyEntry>>> DependentsOf(kv::Txn* txn, DescriptorId object) {
  std::vector<DependencyEntry> out;
  kv::Span span = kv::keys::DependentsOf(object);
  for (;;) {
    kv::Span page_span = span;
    auto page = co_await txn->Scan(std::move(page_span), kv::ScanOptions());
    if (!page.has_value()) co_return FromKvError(page.error());
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      kv::keys::DependentId id;
      if (!kv::keys::DecodeDependent(page->rows.key(i), &id)) {
        co_return errors::DataCorrupted("a dependency in the catalog cannot be read");
      }
      out.push_back({static_cast<DescriptorId>(id.object), static_cast<uint32_t>(id.object_part),
                     static_cast<DependencyKind>(id.kind), static_cast<DescriptorId>(id.dependent),
                     static_cast<uint32_t>(id.dependent_part)});
    }
    if (!page->resume.has_value()) co_return out;
    span.start = *page->resume;
  }
}

void PutRelation(kv::Txn* txn, const std::optional<Relation>& before, const Relation& relation) {
  std::vector<DependencyEntry> then;
  if (before.has_value()) then = DependenciesOf(*before);
  PutEntries(txn, then, DependenciesOf(relation));
  if (before.has_value()) ForgetOldNames(txn, *before, relation);
  PutDescriptor(txn, std::visit([](const auto& r) { return Descriptor(*r); }, relation));
}

void PutDependencies(kv::Txn* txn, const std::vector<DependencyEntry>& before,
                     const std::vector<DependencyEntry>& entries) {
  PutEntries(txn, before, entries);
}

void DeleteRelation(kv::Txn* txn, const Relation& relation) {
  for (const DependencyEntry& entry : DependenciesOf(relation)) txn->Delete(KeyOf(entry));
  RecordFinalAccess(txn, relation);
  DeleteDescriptor(txn, IdOf(relation));
  PutRelationAccess(txn, IdOf(relation), RelationAccess());
}

// Adds what the condition of a policy names: the table itself apart.
static void AddUses(const std::string& condition, DescriptorId table, uint32_t policy,
                    std::vector<DependencyEntry>* out) {
  if (!IsPolicyQuery(condition)) {
    return AddCalls(condition, DependencyKind::kPolicy, table, policy, out);
  }
  AddSchemas(condition, DependencyKind::kPolicy, table, policy, out);
  for (const StoredQuery::Use& use : PolicyQueryOf(condition).uses) {
    if (use.relation == table || IsBuiltinDomain(use.relation)) continue;
    std::vector<uint32_t> parts = use.column_ids;
    if (parts.empty()) parts.push_back(0);
    for (const uint32_t part : parts) {
      out->push_back({use.relation, part, DependencyKind::kPolicy, table, policy});
    }
  }
}

void PutPolicyDependencies(kv::Txn* txn, DescriptorId table, const std::vector<Policy>& before,
                           const std::vector<Policy>& policies) {
  const auto entries = [&](const std::vector<Policy>& all) {
    std::vector<DependencyEntry> out;
    for (const Policy& policy : all) {
      AddUses(policy.visible, table, policy.oid, &out);
      AddUses(policy.allowed, table, policy.oid, &out);
    }
    return Sorted(std::move(out));
  };
  PutEntries(txn, entries(before), entries(policies));
}

}  // namespace steno::sql
