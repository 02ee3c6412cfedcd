#include "sql/schema/table/joins_by_name.h"

#include <set>
#include <utility>

#include "sql/binder/routine/check_routine.h"
#include "sql/binder/stored/define_view.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/stored_query.h"

namespace steno::sql {
namespace {

Task<SqlResult<StoredQuery>> KeptQuery(StoredQuery before, const ColumnRename* rename,
                                       SchemaContext* context) {
  StoredQuery query;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    const CatalogView::ActingAs unchecked(context->view, kRootRoleId);
    ASSIGN_OR_RETURN(query,
                     KeepJoinColumns(before, *rename, *context->eval->settings, context->view));
    return {};
  };
  CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
  co_return query;
}

Task<SqlStatus> KeepJoinsInView(DescriptorId id, const ColumnRename* rename,
                                SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation dependent, co_await LockRelation(id, context));
  const ViewPtr view = AsView(dependent);
  const StoredQuery before = view != nullptr ? view->query : AsTable(dependent)->query;
  CO_ASSIGN_OR_RETURN(StoredQuery query, co_await KeptQuery(before, rename, context));
  if (query == before) co_return SqlStatus();
  if (view != nullptr) {
    ViewDescriptor changed = *view;
    changed.query = std::move(query);
    PutChanged(std::make_shared<const ViewDescriptor>(std::move(changed)), context);
  } else {
    TableDescriptor changed = *AsTable(dependent);
    changed.query = std::move(query);
    PutTable(std::move(changed), context);
  }
  co_return SqlStatus();
}

Task<SqlStatus> KeepJoinsInPolicies(DescriptorId id, const ColumnRename* rename,
                                    SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(RelationAccess access, co_await ReadRelationAccess(context->txn, id));
  bool changed = false;
  for (Policy& policy : access.policies) {
    for (StoredSql* const condition : {&policy.visible, &policy.allowed}) {
      if (!condition->is_query()) continue;
      CO_ASSIGN_OR_RETURN(StoredQuery kept,
                          co_await KeptQuery(WithUses(*condition), rename, context));
      changed = changed || kept.text != *condition;
      *condition = std::move(kept.text);
    }
  }
  if (!changed) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(TableDescriptor table, co_await LockTable(id, context));
  PutRelationAccess(context->txn, id, access);
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

Task<SqlStatus> KeepJoinsInBodies(DescriptorId id, const ColumnRename* rename,
                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Relation dependent, co_await LockRelation(id, context));
  const RoutinePtr before = AsRoutine(dependent);
  RoutineDescriptor all = *before;
  bool changed = false;
  for (Routine& routine : all.routines) {
    StoredSql source;
    std::function<SqlStatus()> bind = [&]() -> SqlStatus {
      const CatalogView::ActingAs unchecked(context->view, kRootRoleId);
      ASSIGN_OR_RETURN(source, KeepJoinColumnsInBody(routine, RoutineName(*before), *rename,
                                                     *context->eval->settings, context->view));
      return {};
    };
    CO_RETURN_IF_ERROR(co_await BindNames(std::move(bind), context));
    changed = changed || source != routine.body;
    routine.body = std::move(source);
  }
  if (changed) PutChanged(std::make_shared<const RoutineDescriptor>(std::move(all)), context);
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> KeepJoinsByName(Relation relation, const ast::RenameStatement* rename,
                                SchemaContext* context) {
  const ColumnRename column{relation, ColumnNumberOf(relation, rename->sub_name), rename->new_name};
  if (column.column == 0) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, IdOf(relation)));
  // A table's policies have no entry for the table itself.
  std::set<std::pair<DependencyKind, DescriptorId>> dependents = {
      {DependencyKind::kPolicy, IdOf(relation)}};
  for (const DependencyEntry& entry : entries) dependents.emplace(entry.kind, entry.dependent);
  for (const auto& [kind, id] : dependents) {
    SqlStatus kept;
    if (kind == DependencyKind::kView) {
      kept = co_await KeepJoinsInView(id, &column, context);
    } else if (kind == DependencyKind::kPolicy) {
      kept = co_await KeepJoinsInPolicies(id, &column, context);
    } else if (kind == DependencyKind::kSignature) {
      kept = co_await KeepJoinsInBodies(id, &column, context);
    }
    CO_RETURN_IF_ERROR(kept);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
