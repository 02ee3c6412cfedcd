#include "sql/binder/stored/query_log.h"

#include <algorithm>
#include <charconv>

#include "sql/binder/stored/table_oid.h"
#include "sql/expr/expr_printer.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/own_types.h"

namespace steno::sql {
namespace {

// Finds what the binder has put aside for the plan. False: it is a plain column.
bool FindPending(const Pending& pending, ColumnId column, QueryLog::Part* part) {
  const auto aggregate = std::ranges::find(pending.aggregates, column, &PendingAggregate::column);
  if (aggregate != pending.aggregates.end()) {
    part->call = aggregate->call;
    return true;
  }
  const auto window = std::ranges::find(pending.windows, column, &PendingWindow::column);
  if (window != pending.windows.end()) {
    part->call = window->call.call;
    part->frame = window->frame;
    return true;
  }
  const auto set = std::ranges::find(pending.sets, column, &PendingSet::column);
  if (set != pending.sets.end()) part->bound = set->call;
  return set != pending.sets.end() ||
         std::ranges::count(pending.groupings, column, &PendingGrouping::column) > 0;
}

// (a, b) = (SELECT ..), which is bound as comparisons with the fields of the subquery's row.
bool ComparesRowWithQuery(const ast::Expr& written) {
  if (written.kind != ast::ExprKind::kBinaryOp) return false;
  const auto& e = ast::As<ast::BinaryOp>(written);
  return e.left->kind == ast::ExprKind::kRow && e.right->kind == ast::ExprKind::kSubquery &&
         ast::As<ast::SubqueryExpr>(*e.right).type == ast::SubqueryExpr::Type::kScalar;
}

}  // namespace

const QueryLog::Part& QueryLog::PartOf(const Expr& e) const {
  size_t number = 0;
  std::from_chars(e.name.data() + 1, e.name.data() + e.name.size(), number);
  return parts.at(number);
}

bool QueryLog::IsWholeRow(const Expr& e) const {
  if (!e.name.starts_with(kWrittenPart)) return false;
  const Part& part = PartOf(e);
  return part.written->kind == ast::ExprKind::kRow ||
         (part.written->kind == ast::ExprKind::kColumnRef && part.column.empty());
}

ExprPtr QueryLog::AsPart(const Expr& bound, Part part) {
  auto out = std::make_shared<Expr>(bound);
  out->name = kWrittenPart + std::to_string(parts.size());
  parts.push_back(std::move(part));
  return out;
}

ExprPtr QueryLog::NoteRowList(const ast::RowExpr& written, const ExprPtr& bound) {
  ast::Names order;
  for (const ExprPtr& field : bound->args) order.push_back(PartOf(*field).column);
  if (order.empty() || (column_order.has_value() && order != *column_order)) return bound;
  return AsPart(*bound, {.written = &written, .bound = bound, .row = PartOf(*bound->args[0]).row});
}

// Whether the bound form has lost the call's name, or the names of its arguments.
bool QueryLog::IsPrintedAsWritten(const ast::FunctionCall& call, const Expr& bound) {
  if (arguments.contains(&call) && IsRoutineCall(bound)) return true;
  arguments.erase(&call);
  const std::string& name = call.name.back();
  if (name != "merge_action" && name.find("populate_record") == std::string::npos) return false;
  if (IsAnyCall(bound) && bound.function->name == name) return false;
  ExprList values;
  for (const ast::FunctionCall::Argument& argument : call.args) {
    const auto value = exprs.find(argument.value.get());
    if (value == exprs.end()) return false;
    values.push_back(value->second);
  }
  arguments[&call] = std::move(values);
  return true;
}

void QueryLog::NoteArguments(const ast::FunctionCall& written, const ExprList& values,
                             const std::vector<size_t>& places) {
  // Named arguments come last.
  if (written.args.empty() || written.args.back().name.empty()) return;
  ExprList in_order;
  for (size_t i = 0; i < written.args.size(); ++i) in_order.push_back(values[places[i]]);
  arguments[&written] = std::move(in_order);
}

void QueryLog::NoteAssigned(const ast::Expr& written, const ExprPtr& value) {
  const auto bound = exprs.find(&written);
  if (bound == exprs.end() || bound->second->name.starts_with(kWrittenPart)) return;
  // The conversion of a row has also read its literals, and has arranged its fields.
  const Expr& before = *bound->second;
  const bool has_rows = (before.kind == ExprKind::kRow || before.kind == ExprKind::kArray) &&
                        IsOwnType(value->type.id);
  if (before.type.id == TypeId::kUnknown || has_rows) bound->second = value;
}

ExprPtr QueryLog::Note(const ast::Expr& written, ExprPtr bound, const Pending& pending) {
  if (IsTableOid(*bound)) bound = MakeColumn(0, bound->type, bound->name);
  if (written.kind == ast::ExprKind::kRow && written.resolved == nullptr &&
      IsRowList(ast::As<ast::RowExpr>(written)))
    bound = NoteRowList(ast::As<ast::RowExpr>(written), bound);
  Part part{.written = &written, .bound = bound};
  // A call may come to its argument, which is a part already: date(max(d)).
  const bool is_call = written.kind == ast::ExprKind::kFunctionCall &&
                       bound->kind == ExprKind::kColumn && !bound->name.starts_with(kWrittenPart);
  const bool is_part = written.kind == ast::ExprKind::kSubquery ||
                       written.kind == ast::ExprKind::kCollate ||
                       (is_call && FindPending(pending, bound->index, &part));
  const bool as_written = written.kind == ast::ExprKind::kFunctionCall && !part.call.has_value() &&
                          IsPrintedAsWritten(ast::As<ast::FunctionCall>(written), *part.bound);
  if (ComparesRowWithQuery(written)) {
    // An enclosing AND or OR would absorb the comparisons, and lose the part.
    Expr whole;
    whole.kind = ExprKind::kCoalesce;
    whole.type = bound->type;
    whole.args = {bound};
    bound = AsPart(whole, std::move(part));
  } else if (is_part || as_written) {
    bound = AsPart(*bound, std::move(part));
  }
  exprs[&written] = bound;
  return bound;
}

ExprPtr QueryLog::NoteColumn(const ast::ColumnRef& written, const ScopeColumn& column,
                             const Scope& scope, const ExprPtr& bound) {
  Part part{
      .written = &written, .bound = bound, .column = column.field_name(), .row = column.table};
  const auto own = [&](const ScopeColumn& one) {
    const auto owner = owners_.find({one.table, one.id});
    if (owner == owners_.end()) return;
    part.table = owner->second.table;
    part.ordinal = owner->second.ordinal;
    part.column = one.field_name();
  };
  own(column);
  // What USING merged is still one side's, unless it is computed from both.
  for (const Scope* at = &scope; at != nullptr && part.table == nullptr; at = at->parent()) {
    for (const ScopeColumn& side : at->columns()) {
      if (side.id == column.id && part.table == nullptr) own(side);
    }
  }
  return AsPart(*bound, std::move(part));
}

ExprPtr QueryLog::NoteRow(const ast::ColumnRef& written, const ScopeColumn& any,
                          const ExprPtr& bound) {
  const auto owner = owners_.find({any.table, any.id});
  const ast::TableRef* const table = owner == owners_.end() ? nullptr : owner->second.table;
  return AsPart(*bound, {.written = &written, .bound = bound, .table = table, .row = any.table});
}

ExprPtr QueryLog::NoteDomain(const ast::TypeCast& written, DescriptorId domain,
                             const ExprPtr& value) {
  return WithDomain(AsPart(*value, {.written = &written, .bound = value, .domain = domain}),
                    domain);
}

void QueryLog::NoteMember(const ast::TableRef& ref, const Scope& scope,
                          const ColumnTable& columns) {
  if (ref.kind == ast::TableRefKind::kJoin || scope.tables().empty()) return;
  const ScopeTable& table = scope.tables()[0];
  const bool has_own_name = ref.alias.name.empty() && !table.relation.empty();
  Member member{has_own_name ? table.relation : table.alias, {}, table.alias};
  for (const ScopeColumn& column : scope.columns()) {
    owners_[{column.table, column.id}] = {&ref, static_cast<int>(member.columns.size())};
    member.columns.push_back({column.field_name(), columns.Get(column.id).type,
                              column.source.relation == 0, column.is_new, column.name});
  }
  // For its system columns, since it may have no others.
  const std::pair first(table.alias, scope.tables()[0].first);
  if (first.second >= 0 && owners_[first].table != &ref) owners_[first] = {&ref};
  owners_[{table.alias, kNoColumn}] = {&ref};
  members[&ref] = std::move(member);
}

}  // namespace steno::sql
