#include "sql/schema/table/view_queries.h"

#include <fmt/format.h>

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "sql/binder/routine/check_routine.h"
#include "sql/binder/stored/define_view.h"
#include "sql/catalog/stored_query.h"
#include "sql/schema/routine/routines.h"
#include "sql/schema/scoped_view.h"
#include "sql/schema/table/column_aliases.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Question = std::function<SqlResult<bool>(CatalogView*)>;

// Returns nullopt for a query that can no longer be bound.
Task<SqlResult<std::optional<bool>>> Ask(Question question, SchemaContext* context) {
  ScopedView catalog(context);
  const CatalogView::ActingAs unchecked(catalog.get(), kRootRoleId);
  bool answer = false;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(answer, question(catalog.get()));
    return {};
  };
  const SqlStatus bound = co_await BindNames(std::move(bind), context);
  if (bound.has_value()) co_return std::optional(answer);
  // A failed read of the catalog fails the statement.
  if (catalog.get()->has_needs()) co_return bound.error();
  co_return std::optional<bool>();
}

const StoredQuery& QueryOfView(const Relation& view) {
  return AsView(view) != nullptr ? AsView(view)->query : AsTable(view)->query;
}

Task<SqlResult<bool>> AskOr(Question question, bool if_invalid, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::optional<bool> answer, co_await Ask(std::move(question), context));
  co_return answer.value_or(if_invalid);
}

// A part of a relation that may have column aliases, and the question whether they would shift.
using AliasQuestion = std::pair<DependencyEntry, Question>;

Task<SqlResult<std::vector<AliasQuestion>>> AliasQuestionsOf(Relation user,
                                                             const DroppedField* field,
                                                             SchemaContext* context) {
  std::vector<AliasQuestion> questions;
  const auto add = [&](DependencyKind kind, uint32_t part, Question question) {
    const DependencyEntry entry{.kind = kind, .dependent = IdOf(user), .dependent_part = part};
    questions.emplace_back(entry, std::move(question));
  };
  const auto add_query = [&](DependencyKind kind, uint32_t part, const StoredQuery& query) {
    if (!query.text.is_query() || !MayHaveColumnAliases(query.text)) return;
    add(kind, part, std::bind_front(ShiftsAliasOfQuery, query, *field));
  };
  if (const RoutinePtr all = AsRoutine(user)) {
    for (const Routine& routine : all->routines) {
      if (!routine.has_standard_body() || !MayHaveColumnAliases(routine.body)) continue;
      add(DependencyKind::kSignature, routine.oid,
          std::bind_front(ShiftsAliasOfBody, routine, std::string(RoutineName(*all)), *field));
    }
  }
  if (AsTable(user) == nullptr && AsView(user) == nullptr) co_return questions;
  add_query(DependencyKind::kView, 0, QueryOfView(user));
  if (AsTable(user) == nullptr) co_return questions;
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, IdOf(user)));
  for (const Policy& policy : access.policies) {
    add_query(DependencyKind::kPolicy, policy.oid, WithUses(policy.visible));
    add_query(DependencyKind::kPolicy, policy.oid, WithUses(policy.allowed));
  }
  co_return questions;
}

// It may be unaffected, so it must not block the drop, and CASCADE must not take it along.
Task<SqlStatus> WarnOfUncheckedAliases(Relation user, DependencyEntry part,
                                       SchemaContext* context) {
  std::string name = fmt::format("{} {}", KindOf(user), ShownName(user));
  if (part.kind != DependencyKind::kView) {
    CO_ASSIGN_OR_RETURN(name, co_await NameOfUser(part, context));
  }
  context->notice(
      "WARNING",
      errors::Make("01000", fmt::format("column aliases in {} may now name other columns", name))
          .WithDetail("Its definition is invalid, so its aliases could not be checked.")
          .WithHint("Define it again."));
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context) {
  Question question = [view, table](CatalogView* catalog) -> SqlResult<bool> {
    ASSIGN_OR_RETURN(const auto tables, TablesGroupedByKey(QueryOfView(view), catalog));
    return tables.contains(table);
  };
  return AskOr(std::move(question), /*if_invalid=*/false, context);
}

Task<SqlResult<bool>> ReadsColumn(Relation view, DescriptorId table, uint32_t column,
                                  SchemaContext* context) {
  Question question = [view, table, column](CatalogView* catalog) {
    return QueryReadsColumn(QueryOfView(view), table, column, catalog);
  };
  return AskOr(std::move(question), /*if_invalid=*/true, context);
}

Task<SqlResult<std::vector<DependencyEntry>>> PartsWithShiftedAliases(Relation user,
                                                                      const DroppedField* field,
                                                                      SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto questions, co_await AliasQuestionsOf(user, field, context));
  std::vector<DependencyEntry> parts;
  std::optional<uint32_t> warned;
  for (const AliasQuestion& one : questions) {
    const DependencyEntry& part = one.first;
    // A policy has two conditions.
    if (!parts.empty() && parts.back().dependent_part == part.dependent_part) continue;
    CO_ASSIGN_OR_RETURN(const std::optional<bool> shifts, co_await Ask(one.second, context));
    if (shifts.value_or(false)) parts.push_back(part);
    if (shifts.has_value() || std::exchange(warned, part.dependent_part) == part.dependent_part)
      continue;
    CO_RETURN_IF_ERROR(co_await WarnOfUncheckedAliases(user, part, context));
  }
  co_return parts;
}

}  // namespace steno::sql
