#include "sql/binder/query/search_cycle.h"

#include <algorithm>
#include <utility>

#include "base/scoped_value.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/scope.h"
#include "sql/parser/ast_print.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

// Makes $1 and $2 the values of the mark.
class CycleMarks final : public VariableNames {
 public:
  explicit CycleMarks(const ExprList* marks) : marks_(*marks) {}
  SqlResult<ExprPtr> Find(const ast::Names& /*names*/) override { return ExprPtr(); }
  SqlResult<ExprPtr> FindParameter(int number) override {
    return marks_[static_cast<size_t>(number - 1)];
  }

 private:
  const ExprList& marks_;
};

SqlResult<ExprList> BindCycleMarks(BindContext* context, const ast::CycleClause& cycle) {
  ExprList marks = {MakeBool(true), MakeBool(false)};
  if (cycle.value == nullptr) return marks;
  Pending pending;
  ExprBinder binder(context, nullptr, nullptr, &pending, {.construct = "CYCLE"});
  ASSIGN_OR_RETURN(marks[0], binder.Bind(*cycle.value));
  ASSIGN_OR_RETURN(marks[1], binder.Bind(*cycle.otherwise));
  RETURN_IF_ERROR(UnifyTypes(*context, &marks, "CYCLE"));
  return marks;
}

// An expression that is written here: errors point to the clause that asks for it.
// Its functions and operators need their schema, because it may be part of another role's view.
SqlResult<ExprPtr> BindText(BindContext* context, const Scope& scope, const std::string& text,
                            const ExprList& marks, int position) {
  ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseExpression(text, TextOrigin::kInternal));
  Pending pending;
  ExprBinder binder(context, &scope, nullptr, &pending, {.construct = "WITH RECURSIVE"});
  const Unnoted unnoted(context);
  CycleMarks names(&marks);
  const ScopedValue<VariableNames*> with_marks(&context->variables, &names);
  SqlResult<ExprPtr> bound = binder.BindTyped(*parsed);
  if (bound.has_value()) return bound;
  SqlError error = std::move(bound).error();
  error.position = position;
  return error;
}

Scope ScopeOver(const std::vector<std::string>& names, const std::vector<ColumnId>& ids) {
  Scope scope;
  for (size_t i = 0; i < names.size(); ++i)
    scope.Add({.name = names[i], .table = {}, .id = ids[i]});
  return scope;
}

class WayBinder {
 public:
  WayBinder(BindContext* context, const std::vector<std::string>& names, const LogicalNode& first)
      : context_(*context), names_(names), scope_(ScopeOver(names, first.columns)) {}

  SqlStatus Add(const ast::SearchClause& search) {
    ASSIGN_OR_RETURN(const std::string fields, FieldsOf(search.columns, "search", search.position));
    RETURN_IF_ERROR(CheckNew(search.sequence, "search sequence", search.position));
    const std::string name = QuoteIdentifier(search.sequence);
    if (search.depth_first) {
      return Add(search.sequence, "ARRAY[ROW(" + fields + ")]",
                 "pg_catalog.array_append(" + name + ", ROW(" + fields + "))", search.position);
    }
    return Add(search.sequence, "ROW(0::bigint, " + fields + ")",
               "ROW((" + name + ").f1 OPERATOR(pg_catalog.+) 1, " + fields + ")", search.position);
  }

  SqlStatus Add(const ast::CycleClause& cycle) {
    ASSIGN_OR_RETURN(const std::string fields, FieldsOf(cycle.columns, "cycle", cycle.position));
    RETURN_IF_ERROR(CheckNew(cycle.mark, "cycle mark", cycle.position));
    RETURN_IF_ERROR(CheckNew(cycle.path, "cycle path", cycle.position));
    ASSIGN_OR_RETURN(marks_, BindCycleMarks(&context_, cycle));
    const std::string path = QuoteIdentifier(cycle.path);
    RETURN_IF_ERROR(Add(cycle.mark, "CASE WHEN false THEN $1 ELSE $2 END",
                        "CASE WHEN ROW(" + fields + ") OPERATOR(pg_catalog.=) ANY (" + path +
                            ") THEN $1 ELSE $2 END",
                        cycle.position));
    return Add(cycle.path, "ARRAY[ROW(" + fields + ")]",
               "pg_catalog.array_append(" + path + ", ROW(" + fields + "))", cycle.position);
  }

  std::vector<WayColumn> Take() { return std::move(way_); }

 private:
  SqlResult<std::string> FieldsOf(const ast::Names& columns, const std::string& what,
                                  int position) const {
    std::string fields;
    for (const std::string& column : columns) {
      if (std::ranges::find(names_, column) == names_.end()) {
        return errors::SyntaxError(
            what + " column \"" + column + "\" not in WITH query column list", position);
      }
      fields += (fields.empty() ? "" : ", ") + QuoteIdentifier(column);
    }
    return fields;
  }

  SqlStatus CheckNew(const std::string& name, const std::string& what, int position) const {
    const bool taken = std::ranges::find(names_, name) != names_.end() ||
                       std::ranges::find(way_, name, &WayColumn::name) != way_.end();
    if (!taken) return {};
    return errors::SyntaxError(
        what + " column name \"" + name + "\" already used in WITH query column list", position);
  }

  SqlStatus Add(const std::string& name, const std::string& first, std::string next, int position) {
    ASSIGN_OR_RETURN(ExprPtr bound, BindText(&context_, scope_, first, marks_, position));
    way_.push_back({name, std::move(bound), std::move(next), marks_});
    return {};
  }

  BindContext& context_;
  const std::vector<std::string>& names_;
  const Scope scope_;
  ExprList marks_;
  std::vector<WayColumn> way_;
};

// Makes the tree give columns of the work table as well; false where a node is in between that
// gives no row of it as it comes.
bool PassUp(const ColumnTable& columns, const std::vector<ColumnId>& ids, LogicalNode* node) {
  const bool there = std::ranges::all_of(
      ids, [&](ColumnId id) { return std::ranges::count(node->columns, id) > 0; });
  if (there) return true;
  const auto from = [&](size_t input) { return PassUp(columns, ids, node->inputs[input].get()); };
  switch (node->kind) {
    case LogicalKind::kProject: {
      if (!from(0)) return false;
      auto& project = As<LogicalProject>(*node);
      for (const ColumnId id : ids) {
        project.columns.push_back(id);
        project.exprs.push_back(columns.Ref(id));
      }
      return true;
    }
    case LogicalKind::kFilter:
      if (!from(0)) return false;
      node->columns = node->inputs[0]->columns;
      return true;
    case LogicalKind::kJoin:
    case LogicalKind::kApply: {
      const bool adds_one = node->kind == LogicalKind::kApply &&
                            As<LogicalApply>(*node).mode != ApplyNode::Mode::kInner &&
                            As<LogicalApply>(*node).mode != ApplyNode::Mode::kLeft;
      const ColumnId last = adds_one ? node->columns.back() : -1;
      if (!from(0) && (adds_one || !from(1))) return false;
      node->columns = node->inputs[0]->columns;
      if (adds_one) {
        node->columns.push_back(last);
      } else {
        node->columns.insert(node->columns.end(), node->inputs[1]->columns.begin(),
                             node->inputs[1]->columns.end());
      }
      return true;
    }
    default:
      return false;
  }
}

const LogicalNode* FindScan(const LogicalNode& node, int work_table) {
  if (node.kind == LogicalKind::kWorkTableScan &&
      As<LogicalWorkTableScan>(node).work_table == work_table) {
    return &node;
  }
  for (const LogicalPtr& input : node.inputs) {
    if (const LogicalNode* found = FindScan(*input, work_table)) return found;
  }
  return nullptr;
}

// Puts a projection on the plan: its columns `ids`, and the way's.
void Extend(BindContext* context, const std::vector<ColumnId>& ids,
            const std::vector<WayColumn>& way, ExprList values, LogicalPtr* plan) {
  auto project = std::make_unique<LogicalProject>();
  project->columns = ids;
  for (const ColumnId id : ids) project->exprs.push_back(context->columns.Ref(id));
  for (size_t i = 0; i < way.size(); ++i) {
    project->columns.push_back(
        context->columns.Add({.name = way[i].name, .table = {}, .type = values[i]->type}));
    KeepRowShape(context, *values[i], project->columns.back());
    project->exprs.push_back(std::move(values[i]));
  }
  project->inputs.push_back(std::move(*plan));
  *plan = std::move(project);
}

}  // namespace

SqlResult<std::vector<WayColumn>> WayColumnsOf(BindContext* context,
                                               const ast::CommonTableExpr& member,
                                               const std::vector<std::string>& names,
                                               const LogicalNode& first) {
  WayBinder binder(context, names, first);
  if (member.search.has_value()) RETURN_IF_ERROR(binder.Add(*member.search));
  if (member.cycle.has_value()) RETURN_IF_ERROR(binder.Add(*member.cycle));
  return binder.Take();
}

SqlStatus AddWayColumns(BindContext* context, const ast::CommonTableExpr& member,
                        const std::vector<std::string>& names, const std::vector<WayColumn>& way,
                        int work_table, LogicalPtr* first, LogicalPtr* second) {
  const LogicalNode* const scan = FindScan(**second, work_table);
  const std::vector<ColumnId> ids = (*second)->columns;
  std::vector<ColumnId> before;
  if (scan != nullptr) {
    before.assign(scan->columns.end() - static_cast<std::ptrdiff_t>(way.size()),
                  scan->columns.end());
  }
  if (scan == nullptr || !PassUp(context->columns, before, second->get())) {
    return errors::FeatureNotSupported(
        "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"" + member.name +
        "\" must be at the top level of its right-hand SELECT");
  }
  Scope scope = ScopeOver(names, ids);
  for (size_t i = 0; i < way.size(); ++i) {
    KeepRowShape(context, *way[i].first, before[i]);
    scope.Add({.name = way[i].name, .table = {}, .id = before[i]});
  }
  if (member.cycle.has_value()) {
    const ast::CycleClause& cycle = *member.cycle;
    ASSIGN_OR_RETURN(const ExprList marks, BindCycleMarks(context, cycle));
    auto filter = std::make_unique<LogicalFilter>();
    ASSIGN_OR_RETURN(
        filter->predicate,
        BindText(context, scope, QuoteIdentifier(cycle.mark) + " OPERATOR(pg_catalog.<>) $1", marks,
                 cycle.position));
    filter->columns = (*second)->columns;
    filter->inputs.push_back(std::move(*second));
    *second = std::move(filter);
  }
  ExprList values;
  for (const WayColumn& one : way) {
    ASSIGN_OR_RETURN(values.emplace_back(), BindText(context, scope, one.next, one.marks, 0));
  }
  Extend(context, ids, way, std::move(values), second);
  ExprList begin;
  for (const WayColumn& one : way) begin.push_back(one.first);
  Extend(context, (*first)->columns, way, std::move(begin), first);
  return {};
}

}  // namespace steno::sql
