// What all parts of binding one statement share. Internal to the module.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/binder/bind_limits.h"
#include "sql/binder/parameter_inference.h"
#include "sql/binder/relation_uses.h"
#include "sql/binder/result_name.h"
#include "sql/binder/routine/routine_result.h"
#include "sql/catalog/catalog_view.h"
#include "sql/plan/logical.h"
#include "sql/plan/lookup_needs.h"
#include "sql/types/errors.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

class ResolutionLog;  // stored/lookups.h
struct QueryLog;      // query_log.h
class VariableNames;  // variables.h

struct RowField {
  std::string name;
  DeclaredType type;
};

class ExprBinder;  // expr_binder.h
class Scope;       // scope.h

// An expression in which the subquery stands that is being bound. What belongs to a query around it
// goes there: see ExprBinder::BindAggregate.
struct SubqueryPlace {
  const Scope* scope = nullptr;
  ExprBinder* binder = nullptr;
};

// How the SQL that is being bound relates to the catalog.
struct TextMode {
  enum class Purpose : uint8_t {
    kStatement,  // a statement, which runs
    kDefine,     // an expression that is about to be stored
    kRun,        // a stored expression, which is evaluated
    kInspect,    // stored SQL that is only examined or shown
    kRewrite,    // the same, but the casts of ARRAY[..] in old text stay where they are
  };
  Purpose purpose = Purpose::kStatement;
  // Varies by node, since a statement can include stored SQL: see ast::Expr::is_stored.
  bool in_stored_text = false;
  // Likewise: the innermost node that is being bound, if it is of a stored tree.
  const Resolved* tree = nullptr;

  // Whether its names were resolved, and the right to use them checked, when it was defined.
  bool in_definition() const { return in_stored_text || tree != nullptr; }

  // If true, user-defined functions are not inlined, and print as their markers.
  bool prints() const { return purpose != Purpose::kStatement && purpose != Purpose::kRun; }
  bool from_catalog() const {
    return purpose != Purpose::kStatement && purpose != Purpose::kDefine;
  }
};

// The plans that run beside the statement's tree, and the numbers given out to refer to them.
struct Subplans {
  std::vector<LogicalInitPlan> init_plans;
  std::vector<LogicalCte> ctes;
  int exec_params = 0;
  int work_tables = 0;  // of recursive queries
};

// What the session has to know to run and cache the plan: see PlannedStatement.
struct PlanTraits {
  // For an expression that was bound in a context of its own, and becomes part of this plan.
  void Add(const PlanTraits& part) {
    const auto& [catalog, topics, is_cacheable, only_reads] = part;
    Add(LookupNeeds{.catalog = catalog, .topics = topics});
    cacheable &= is_cacheable;
    read_only &= only_reads;
  }
  void Add(LookupNeeds needs) {
    needs_system_catalog |= needs.catalog;
    server_topics |= needs.topics;
  }

  bool needs_system_catalog = false;
  uint16_t server_topics = 0;
  bool cacheable = true;
  bool read_only = true;
};

struct BindContext {
  // Binds with the privileges of the view's role.
  explicit BindContext(CatalogView* view)
      : view(view), user(view == nullptr ? kNoRole : view->scope().user), invoker(user) {}

  CatalogView* view;  // null where no relation can be named (defaults, checks)
  const FormatSettings* settings = &FormatSettings::Default();
  ColumnTable columns;
  Subplans subplans;
  PlanTraits traits;
  ParameterInference parameters;
  BindLimits limits;
  // The fields of columns that hold rows, as far as they are known.
  std::map<ColumnId, std::vector<RowField>> row_shapes;
  // What functions that users made give, by their OIDs, as far as they are called.
  std::map<uint32_t, RoutineResult> routine_results;
  // The checks of each domain and base type that values were coerced to: see domain.cc.
  std::map<std::pair<DescriptorId, TypeId>, ExprPtr> domain_checks;
  StarNames star_names;
  VariableNames* variables = nullptr;  // null: there are none
  bool calls_procedure = false;        // the next call that is bound is CALL's
  bool may_inline = true;              // the bodies of SQL functions
  std::vector<SubqueryPlace> places;   // the innermost one last
  ColumnId merge_action = -1;          // set within RETURNING of a MERGE
  TextMode mode;
  bool will_run = true;                  // false: it is only checked or described
  ResolutionLog* resolutions = nullptr;  // null unless a tree is being defined
  QueryLog* log = nullptr;  // likewise; what is bound with one is only written out, never run
  // The role whose privileges count for what is bound now. root needs none, and nothing is noted.
  DescriptorId user;
  DescriptorId invoker;            // that of the statement: for views with security_invoker
  DescriptorId granted_table = 0;  // see BindOptions
  AccessToCheck access;
  BoundReads reads;
};

// While it lives nobody notes what is bound: a text of the binder's own, whose tree goes at once.
class Unnoted {
 public:
  explicit Unnoted(BindContext* context)
      : context_(*context),
        resolutions_(std::exchange(context->resolutions, nullptr)),
        log_(std::exchange(context->log, nullptr)) {}
  ~Unnoted() {
    context_.resolutions = resolutions_;
    context_.log = log_;
  }
  Unnoted(const Unnoted&) = delete;
  Unnoted& operator=(const Unnoted&) = delete;

 private:
  BindContext& context_;
  ResolutionLog* const resolutions_;
  QueryLog* const log_;
};

// For an expression that the catalog stores, which the session's user has computed. `view` may be
// null where it names nothing.
inline BindContext ContextOfStored(CatalogView* view,
                                   TextMode::Purpose purpose = TextMode::Purpose::kRun) {
  BindContext context(view);
  context.mode = {purpose, /*in_stored_text=*/true};
  return context;
}

inline SqlError Unsupported(std::string what, int position) {
  return errors::FeatureNotSupported(std::move(what) + " not supported").At(position);
}

// `error` with the position, unless it has one.
inline SqlError Positioned(SqlError error, int position) {
  if (error.position == 0) error.position = position;
  return error;
}

// RETURN_IF_ERROR's and ASSIGN_OR_RETURN's companions: failures get a position.
template <typename T>
SqlResult<T> WithPosition(SqlResult<T> result, int position) {
  if (!result.has_value()) return Positioned(std::move(result).error(), position);
  return result;
}

// 54011 for more columns than a result or a row may have: PostgreSQL's MaxTupleAttributeNumber.
inline SqlStatus CheckColumnCount(size_t count, std::string_view what = "target lists") {
  constexpr size_t kResultColumnsMax = 1664;
  if (count <= kResultColumnsMax) return {};
  return errors::Make(
      sqlstate::kTooManyColumns,
      std::string(what) + " can have at most " + std::to_string(kResultColumnsMax) + " entries");
}

// Sets TextMode::tree for its lifetime.
class TreeScope {
 public:
  TreeScope(BindContext* context, const ast::Resolution& node)
      : context_(*context), outer_(std::exchange(context->mode.tree, node.get())) {}
  TreeScope(const TreeScope&) = delete;
  ~TreeScope() { context_.mode.tree = outer_; }

 private:
  BindContext& context_;
  const Resolved* const outer_;
};

// Sets TextMode::in_stored_text for its lifetime.
class StoredTextScope {
 public:
  StoredTextScope(BindContext* context, bool is_stored)
      : context_(*context), outer_(std::exchange(context->mode.in_stored_text, is_stored)) {}
  StoredTextScope(const StoredTextScope&) = delete;
  ~StoredTextScope() { context_.mode.in_stored_text = outer_; }

 private:
  BindContext& context_;
  const bool outer_;
};

}  // namespace steno::sql
