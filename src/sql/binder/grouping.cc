#include "sql/binder/grouping.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr/known_row.h"
#include "sql/binder/stored/lookups.h"
#include "sql/expr/function.h"
#include "sql/types/compare.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Whether `e` is the whole row `key` as a record, which TryCoerce makes without a cast node.
bool IsRecordOf(const Expr& e, const Expr& key) {
  if (e.kind != ExprKind::kRow || e.type.id != TypeId::kRecord || !IsComposite(key.type.id))
    return false;
  Expr typed = e;
  typed.type = key.type;
  return Equal(typed, key);
}

// Whether `e` is ROW(..) IS DISTINCT FROM ROW(..), which compares the fields and not the rows.
bool IsDistinctOfFields(const Expr& e) {
  return e.kind == ExprKind::kIsDistinct && std::ranges::all_of(e.args, [](const ExprPtr& arg) {
           return arg->kind == ExprKind::kRow && !IsWholeRowReference(*arg);
         });
}

void RewritePlan(LogicalNode& node, const std::function<ExprPtr(const ExprPtr&)>& replace) {
  ForEachColumnExpr(node, [&](ExprPtr& e) {
    if (e != nullptr) e = Rewrite(e, replace);
  });
  for (LogicalPtr& input : node.inputs) RewritePlan(*input, replace);
}

}  // namespace

void ReserveSystemConstants(BindContext* context, Scope* scope) {
  for (size_t i = 0; i < scope->tables().size(); ++i) {
    const ScopeTable& table = scope->tables()[i];
    if (table.stored == nullptr) continue;
    const auto reserve = [&](std::string_view name, TypeId type) {
      const ColumnId id = context->columns.Add(
          {.name = std::string(name), .table = table.alias, .type = Type{type}});
      scope->SetGroupedConstant(i, name, id);
    };
    // In the other cases the value already depends on a column.
    if (table.stored->tree == nullptr && !table.nullable) reserve("tableoid", TypeId::kOid);
    reserve("xmax", TypeId::kXid);
    reserve("cmin", TypeId::kCid);
    reserve("cmax", TypeId::kCid);
  }
}

void ProjectSystemConstants(const BindContext& context, BoundFrom* from) {
  auto project = std::make_unique<LogicalProject>();
  for (const ScopeTable& table : from->scope.tables()) {
    if (std::ranges::count(context.reads.system_rows, table.first) == 0) continue;
    for (const auto& [name, id] : table.grouped_constants) {
      project->columns.push_back(id);
      project->exprs.push_back(MakeConstant(context.columns.Ref(id)->type,
                                            Datum::Int(name == "tableoid" ? table.oid : 0)));
    }
  }
  if (project->columns.empty()) return;
  for (const ColumnId id : from->plan->columns) {
    project->columns.push_back(id);
    project->exprs.push_back(context.columns.Ref(id));
  }
  project->inputs.push_back(std::move(from->plan));
  from->plan = std::move(project);
}

Grouping::Grouping(BindContext* context, const BoundFrom* from, Pending* pending, bool several_sets)
    : context_(*context),
      from_(*from),
      pending_(*pending),
      local_(from->plan->columns.begin(), from->plan->columns.end()) {
  if (!several_sets) return;
  set_ = context_.columns.Add({.name = "grouping set", .table = {}, .type = Type{TypeId::kInt4}});
}

int Grouping::Add(ExprPtr expr) {
  const std::optional<size_t> known = FindWrittenKey(expr);
  return known.has_value() ? static_cast<int>(*known) : AddSeparate(std::move(expr));
}

std::optional<size_t> Grouping::FindWrittenKey(const ExprPtr& e) const {
  const ExprPtr written = pending_.written.Of(e);
  for (size_t i = 0; i < written_.size(); ++i) {
    if (pending_.repeated.Match(written_[i], written)) return i;
  }
  return std::nullopt;
}

std::optional<size_t> Grouping::FindKey(const ExprPtr& e) const {
  for (ExprPtr step = e; step != nullptr;) {
    if (const std::optional<size_t> number = FindWrittenKey(step)) return number;
    const WrittenForms::Form* const form = pending_.written.Find(step);
    step = form != nullptr ? form->simplified : nullptr;
  }
  if (pending_.written.empty()) return std::nullopt;
  for (const ExprList* keys : {&written_, &exprs_}) {
    for (size_t i = 0; i < keys->size(); ++i) {
      if (pending_.repeated.Match((*keys)[i], e)) return i;
    }
  }
  return std::nullopt;
}

int Grouping::AddItem(const ExprPtr& expr, ExprPtr* item) {
  for (const auto& [number, known] : items_) {
    if (known == item) return number;
  }
  int number = Add(expr);
  if (items_.contains(number)) number = AddSeparate(expr);
  *item = context_.columns.Ref(groups_[static_cast<size_t>(number)]);
  items_[number] = item;
  return number;
}

int Grouping::AddSeparate(ExprPtr expr) {
  const bool plain = expr->kind == ExprKind::kColumn && local_.contains(expr->index) &&
                     std::ranges::count(ids_, expr->index) == 0;
  ids_.push_back(
      plain ? expr->index
            : context_.columns.Add({.name = ToPgText(*expr), .table = {}, .type = expr->type}));
  groups_.push_back(set_ < 0 ? ids_.back()
                             : context_.columns.Add(ColumnInfo(context_.columns.Get(ids_.back()))));
  if (groups_.back() != ids_.back() || !plain) KeepRowShape(&context_, *expr, groups_.back());
  const auto number = static_cast<int>(exprs_.size());
  written_.push_back(pending_.written.Of(expr));
  exprs_.push_back(std::move(expr));
  return number;
}

void Grouping::MarkAsColumn(int number) {
  const Expr& key = *exprs_[static_cast<size_t>(number)];
  const auto is_local = [this](const Expr& e) { return IsLocalColumn(e); };
  if (key.kind != ExprKind::kColumn && AnyNode(key, is_local))
    computed_columns_.insert(static_cast<size_t>(number));
}

void Grouping::SetSets(std::vector<std::vector<int>> sets, bool distinct) {
  for (std::vector<int>& set : sets) {
    std::ranges::sort(set);
    set.erase(std::unique(set.begin(), set.end()), set.end());
    if (!distinct || std::ranges::find(sets_, set) == sets_.end()) sets_.push_back(std::move(set));
  }
}

bool Grouping::DependsOnGroups(ColumnId id) const {
  // It is the same in all rows.
  const auto has_constant = [id](const ScopeTable& table) { return table.IsGroupedConstant(id); };
  if (std::ranges::any_of(from_.scope.tables(), has_constant)) return true;
  const auto grouped = [&](ColumnId c) {
    const auto is_column = [&](int number) {
      const Expr& key = *exprs_[static_cast<size_t>(number)];
      return key.kind == ExprKind::kColumn && key.index == c;
    };
    return std::ranges::count(ids_, c) > 0 &&
           std::ranges::all_of(sets_, [&](const std::vector<int>& set) {
             return std::ranges::any_of(set, is_column);
           });
  };
  for (const TableInstance& instance : from_.tables) {
    const bool here =
        std::find(instance.columns.begin(), instance.columns.end(), id) != instance.columns.end();
    if (!here || instance.table->is_virtual || instance.table->HasHiddenKey()) continue;
    const auto& key = instance.table->primary().columns;
    const bool has_key = std::all_of(key.begin(), key.end(), [&](const IndexColumn& part) {
      return grouped(
          instance.columns[static_cast<size_t>(instance.table->OrdinalOf(part.column_id))]);
    });
    if (has_key && context_.resolutions != nullptr)
      context_.resolutions->NoteAnswer({Reference::Kind::kGroupedByKey, instance.table->id}, {});
    return has_key;
  }
  return false;
}

bool Grouping::IsLocalColumn(const Expr& e) const {
  return e.kind == ExprKind::kColumn && local_.contains(e.index);
}

ColumnId Grouping::Carry(const ExprPtr& value) {
  for (const auto& [column, known] : carried_) {
    if (Equal(*known, *value)) return column;
  }
  const ColumnId column =
      context_.columns.Add(value->kind == ExprKind::kColumn
                               ? ColumnInfo(context_.columns.Get(value->index))
                               : ColumnInfo{.name = "row", .table = {}, .type = value->type});
  KeepRowShape(&context_, *value, column);
  carried_[column] = value;
  return column;
}

std::optional<ColumnId> Grouping::Above(ColumnId id) {
  // An earlier key that was simplified to the column has its place in `ids_`.
  if (const auto own = FindWrittenKey(context_.columns.Ref(id))) return groups_[*own];
  if (const auto key = std::ranges::find(ids_, id); key != ids_.end())
    return groups_[static_cast<size_t>(key - ids_.begin())];
  if (!DependsOnGroups(id)) return std::nullopt;
  if (!IsComparable(context_.columns.Get(id).type.id)) return Carry(context_.columns.Ref(id));
  const int number = Add(context_.columns.Ref(id));
  for (std::vector<int>& set : sets_) set.push_back(number);
  return groups_[static_cast<size_t>(number)];
}

SqlResult<ExprPtr> Grouping::AsKey(const ExprPtr& e, size_t number) const {
  const ExprPtr& key = exprs_[number];
  if (pending_.repeated.Match(key, e)) return context_.columns.Ref(groups_[number]);
  if (!IsRecordOf(*e, *key)) return ExprPtr();
  return CoerceArgument(context_, context_.columns.Ref(groups_[number]), TypeId::kRecord);
}

SqlResult<ExprPtr> Grouping::AsAnyKey(const ExprPtr& e) const {
  if (const auto number = FindKey(e)) return context_.columns.Ref(groups_[*number]);
  for (size_t i = 0; i < exprs_.size(); ++i) {
    if (IsRecordOf(*e, *exprs_[i])) return AsKey(e, i);
  }
  return ExprPtr();
}

SqlResult<ExprPtr> Grouping::AsFieldOfKey(const ExprPtr& e) {
  AbortIfCancelled();
  for (const WrittenForms::Form* form = pending_.written.Find(e); form != nullptr;
       form = pending_.written.Find(form->simplified)) {
    if (form->source->kind != ExprKind::kField) continue;
    const ExprPtr& source_row = form->source->args[0];
    ASSIGN_OR_RETURN(ExprPtr row, AsAnyKey(source_row));
    if (row == nullptr) row = AsDependentRow(source_row);
    if (row == nullptr) {
      ASSIGN_OR_RETURN(row, AsFieldOfKey(source_row));
    }
    if (row == nullptr) continue;
    auto field = std::make_shared<Expr>(*form->source);
    field->args = {std::move(row)};
    return ExprPtr(std::move(field));
  }
  return ExprPtr();
}

ExprPtr Grouping::AsDependentRow(const ExprPtr& e) {
  const bool is_decided = set_ >= 0 && IsWholeRowReference(*e) &&
                          std::ranges::all_of(e->args, [this](const ExprPtr& field) {
                            return IsLocalColumn(*field) && DependsOnGroups(field->index);
                          });
  return is_decided ? context_.columns.Ref(Carry(e)) : nullptr;
}

// As FROM names it, else as where it comes from does.
std::string Grouping::NameOf(ColumnId id) const {
  for (const ScopeColumn& c : from_.scope.columns()) {
    if (c.id == id && !c.table.empty()) return c.table + "." + c.name;
  }
  const ColumnInfo& info = context_.columns.Get(id);
  return info.table.empty() ? info.name : info.table + "." + info.name;
}

// Its plan goes on top of the groups, and so refers to their columns.
SqlStatus Grouping::CheckSubquery(PendingSubquery* subquery, int position) {
  LogicalNode& plan = *subquery->plan;
  for (const PendingGrouping& call : pending_.groupings) {
    if (!FreeColumns(plan).contains(call.column)) continue;
    ASSIGN_OR_RETURN(const ExprPtr bits, ReplaceGrouping(call));
    RewritePlan(plan, [&](const ExprPtr& e) {
      return e->kind == ExprKind::kColumn && e->index == call.column ? bits : nullptr;
    });
  }
  SqlStatus status;
  for (const size_t number : computed_columns_) {
    RewritePlan(plan, [&](const ExprPtr& e) -> ExprPtr {
      SqlResult<ExprPtr> key = AsKey(e, number);
      if (key.has_value()) return *std::move(key);
      status = std::move(key).error();
      return nullptr;
    });
  }
  RETURN_IF_ERROR(status);
  if (set_ >= 0) RewritePlan(plan, [this](const ExprPtr& e) { return AsDependentRow(e); });
  std::map<ColumnId, ColumnId> renamed;
  for (const ColumnId free : FreeColumns(plan)) {
    if (!local_.contains(free) && std::ranges::count(ids_, free) == 0) continue;
    const std::optional<ColumnId> above = Above(free);
    if (!above.has_value()) {
      return errors::Make(sqlstate::kGroupingError, "subquery uses ungrouped column \"" +
                                                        NameOf(free) + "\" from outer query")
          .At(position);
    }
    if (*above != free) renamed[free] = *above;
  }
  if (renamed.empty()) return {};
  RenameColumns(&plan, [&](ColumnId id) { return renamed.contains(id) ? renamed.at(id) : id; });
  return {};
}

SqlStatus Grouping::MoveBelow(PendingSubquery* subquery, int position) const {
  for (const ColumnId free : FreeColumns(*subquery->plan)) {
    const auto number = std::ranges::find(groups_, free) - groups_.begin();
    const auto lacks_it = [number](const std::vector<int>& set) {
      return std::ranges::count(set, number) == 0;
    };
    if (free == set_ || (number < std::ssize(groups_) && std::ranges::any_of(sets_, lacks_it))) {
      return Unsupported("a subquery before WITHIN GROUP that depends on the grouping set is",
                         position);
    }
  }
  RewritePlan(*subquery->plan, [this](const ExprPtr& e) -> ExprPtr {
    if (e->kind != ExprKind::kColumn) return nullptr;
    if (carried_.contains(e->index)) return carried_.at(e->index);
    const auto key = std::ranges::find(groups_, e->index);
    return key == groups_.end() ? nullptr : exprs_[static_cast<size_t>(key - groups_.begin())];
  });
  return {};
}

SqlResult<ExprPtr> Grouping::ReplaceGrouping(const PendingGrouping& call) {
  const Type type{TypeId::kInt4};
  std::vector<size_t> numbers;
  for (const ExprPtr& arg : call.args) {
    const std::optional<size_t> number = FindKey(arg);
    if (!number.has_value()) {
      return errors::Make(sqlstate::kGroupingError,
                          "arguments to GROUPING must be grouping expressions of the associated "
                          "query level")
          .At(arg->position != 0 ? arg->position : call.position);
    }
    numbers.push_back(*number);
  }
  if (set_ < 0) return MakeConstant(type, Datum::Int(0));
  std::vector<Datum> bits;
  for (const std::vector<int>& set : sets_) {
    int64_t left_out = 0;
    for (size_t number : numbers) {
      left_out = left_out * 2 + !std::ranges::binary_search(set, static_cast<int>(number));
    }
    bits.push_back(Datum::Int(left_out));
  }
  auto element = std::make_shared<Expr>();
  element->kind = ExprKind::kSubscript;
  element->type = type;
  element->args = {MakeConstant(Type{TypeId::kInt4Array},
                                Datum::FromArray(ArrayValue::Of(type.id, std::move(bits), 0))),
                   context_.columns.Ref(set_)};
  return ExprPtr(std::move(element));
}

void Grouping::ReplaceDissolvedKeys(const Expr& e, std::vector<SqlResult<ExprPtr>>* args) const {
  const auto is_grouped = [](const SqlResult<ExprPtr>& arg) { return arg.has_value(); };
  const auto same = [this](const ExprPtr& a, const ExprPtr& b) {
    return pending_.repeated.Match(a, b);
  };
  ExprList written = e.args;
  const auto replace = [&](const auto& run, size_t key) {
    const auto first = args->begin() + (run.begin() - written.begin());
    *first = context_.columns.Ref(groups_[key]);
    args->erase(first + 1, first + std::ssize(run));
    written.insert(written.erase(run.begin(), run.end()), exprs_[key]);
  };
  // A grouping set can have the key without its parts. Going backwards tries each condition before
  // those nested in it.
  for (size_t i = pending_.dissolved.size(); i > 0 && set_ >= 0; --i) {
    AbortIfCancelled();
    const ExprPtr& whole = pending_.dissolved[i - 1];
    const auto run = std::ranges::search(written, whole->args);
    if (run.empty() || whole->kind != e.kind) continue;
    const auto key = std::ranges::find_if(exprs_, [&](const ExprPtr& k) { return same(k, whole); });
    if (key != exprs_.end()) replace(run, static_cast<size_t>(key - exprs_.begin()));
  }
  for (size_t i = 0; i < exprs_.size(); ++i) {
    const ExprPtr& key = exprs_[i];
    if (key->kind != e.kind || key->args.size() < 2) continue;
    while (!std::ranges::all_of(*args, is_grouped)) {
      AbortIfCancelled();
      const auto run = std::ranges::search(written, key->args, same);
      if (run.empty()) break;
      replace(run, i);
    }
  }
}

SqlResult<ExprPtr> Grouping::Replace(const ExprPtr& e) {
  if (pending_.written.Find(e) != nullptr && !FindWrittenKey(e).has_value()) {
    ASSIGN_OR_RETURN(ExprPtr field, AsFieldOfKey(e));
    if (field != nullptr) return field;
  }
  ASSIGN_OR_RETURN(ExprPtr key, AsAnyKey(e));
  if (key != nullptr) return key;
  if (ExprPtr row = AsDependentRow(e)) return row;
  if (e->kind == ExprKind::kColumn) {
    for (const PendingGrouping& call : pending_.groupings) {
      if (call.column == e->index) return ReplaceGrouping(call);
    }
    if (local_.contains(e->index)) {
      const std::optional<ColumnId> above = Above(e->index);
      if (!above.has_value()) return errors::Grouping(NameOf(e->index)).At(e->position);
      return context_.columns.Ref(*above);
    }
    const auto subquery = pending_.subqueries.find(e->index);
    if (subquery != pending_.subqueries.end()) {
      RETURN_IF_ERROR(CheckSubquery(&subquery->second, e->position));
    }
    return e;
  }
  // An outer query's whole row has all its fields, whatever the keys are.
  if (e->args.empty() || (IsWholeRowReference(*e) && !IsLocalColumn(*e->args[0]))) return e;
  return ReplaceInArguments(e);
}

SqlResult<ExprPtr> Grouping::ReplaceInArguments(const ExprPtr& e) {
  const bool of_fields = set_ >= 0 && IsDistinctOfFields(*e);
  std::vector<SqlResult<ExprPtr>> args;
  args.reserve(e->args.size());
  for (const ExprPtr& arg : e->args)
    args.push_back(of_fields ? ReplaceInArguments(arg) : ReplaceValue(arg));
  if (e->kind == ExprKind::kAnd || e->kind == ExprKind::kOr) ReplaceDissolvedKeys(*e, &args);
  auto copy = std::make_shared<Expr>(*e);
  copy->args.clear();
  for (SqlResult<ExprPtr>& arg : args) {
    ASSIGN_OR_RETURN(copy->args.emplace_back(), std::move(arg));
  }
  return ExprPtr(std::move(copy));
}

SqlResult<ExprPtr> Grouping::ReplaceValue(const ExprPtr& e) {
  if (e == nullptr || IsConstant(*e)) return e;
  // Like a constant, an uncorrelated subquery keeps its value, even in a set without its key.
  const auto is_subquery = [](const Expr& part) { return part.kind == ExprKind::kExecParam; };
  const bool is_fixed = IsRowIndependent(*e) && !AnyNode(*e, IsVolatileCall) &&
                        (AnyNode(*e, is_subquery) || set_ >= 0);
  return is_fixed ? e : Replace(e);
}

SqlStatus Grouping::ReplaceIn(PendingWindow* window) {
  AggregateCall& call = window->call.call;
  for (ExprPtr& arg : call.args) {
    ASSIGN_OR_RETURN(arg, ReplaceValue(arg));
  }
  ASSIGN_OR_RETURN(call.filter, ReplaceValue(call.filter));
  for (ExprPtr& key : window->partition) {
    ASSIGN_OR_RETURN(key, Replace(key));
  }
  for (AggregateCall::Order& key : window->order) {
    ASSIGN_OR_RETURN(key.expr, Replace(key.expr));
  }
  return {};
}

SqlStatus Grouping::AddDirectArguments(const PendingAggregate& aggregate) {
  ExprList arguments;
  bool has_key = false;
  for (size_t i = 0; i < aggregate.call.direct_args(); ++i) {
    const ExprPtr& written = aggregate.call.args[i];
    SqlResult<ExprPtr> grouped = ReplaceValue(written);
    if (!grouped.has_value()) {
      return std::move(grouped).error().WithDetail(
          "Direct arguments of an ordered-set aggregate must use only grouped columns.");
    }
    std::set<ColumnId> columns;
    CollectColumns(**grouped, &columns);
    for (const ColumnId id : columns) {
      const auto subquery = pending_.subqueries.find(id);
      if (subquery == pending_.subqueries.end()) continue;
      RETURN_IF_ERROR(MoveBelow(&subquery->second, written->position));
    }
    has_key = has_key || !IsRowIndependent(**grouped);
    arguments.push_back(*std::move(grouped));
  }
  if (has_key && set_ >= 0) direct_arguments_[aggregate.column] = std::move(arguments);
  return {};
}

ExprPtr Grouping::InSet(const ExprPtr& grouped, size_t set) const {
  return Rewrite(grouped, [&](const ExprPtr& e) -> ExprPtr {
    if (e->kind != ExprKind::kColumn) return nullptr;
    if (carried_.contains(e->index)) return carried_.at(e->index);
    const auto key = std::ranges::find(groups_, e->index);
    if (key == groups_.end()) return nullptr;
    const auto number = static_cast<int>(key - groups_.begin());
    if (std::ranges::count(sets_[set], number) == 0) return MakeNull(e->type);
    return context_.columns.Ref(ids_[static_cast<size_t>(number)]);
  });
}

ExprPtr Grouping::AddForEachSet(const PendingAggregate& pending,
                                LogicalAggregate* aggregate) const {
  const ExprList& direct = direct_arguments_.at(pending.column);
  const auto same = [](const ExprPtr& a, const ExprPtr& b) { return Equal(*a, *b); };
  const size_t first = aggregate->calls.size();
  auto choice = std::make_shared<Expr>();
  choice->kind = ExprKind::kCase;
  choice->type = pending.call.type;
  for (size_t set = 0; set < sets_.size(); ++set) {
    AggregateCall call = pending.call;
    for (size_t i = 0; i < direct.size(); ++i) call.args[i] = InSet(direct[i], set);
    size_t at = first;
    while (at < aggregate->calls.size() &&
           !std::ranges::equal(aggregate->calls[at].args, call.args, same))
      ++at;
    if (at == aggregate->calls.size()) {
      aggregate->calls.push_back(std::move(call));
      aggregate->columns.push_back(
          context_.columns.Add(ColumnInfo(context_.columns.Get(pending.column))));
    }
    const ExprPtr number = MakeConstant(Type{TypeId::kInt4}, Datum::Int(static_cast<int64_t>(set)));
    choice->args.push_back(MakeFunction(EqualityOf(TypeId::kInt4), Type{TypeId::kBool},
                                        {context_.columns.Ref(set_), number}));
    choice->args.push_back(context_.columns.Ref(aggregate->columns[groups_.size() + at]));
  }
  choice->args.push_back(MakeNull(choice->type));
  return choice;
}

LogicalPtr Grouping::Build(LogicalPtr input, const Pending& pending) const {
  // Grouped expressions are computed below the aggregation.
  const bool computed =
      std::any_of(ids_.begin(), ids_.end(), [&](ColumnId id) { return !local_.contains(id); });
  if (computed) {
    auto project = std::make_unique<LogicalProject>();
    for (ColumnId id : input->columns) {
      project->columns.push_back(id);
      project->exprs.push_back(context_.columns.Ref(id));
    }
    for (size_t i = 0; i < ids_.size(); ++i) {
      if (local_.contains(ids_[i])) continue;
      project->columns.push_back(ids_[i]);
      project->exprs.push_back(exprs_[i]);
    }
    project->inputs.push_back(std::move(input));
    input = std::move(project);
  }
  auto aggregate = std::make_unique<LogicalAggregate>();
  aggregate->groups = ids_;
  aggregate->columns = groups_;
  aggregate->sets = sets_;
  for (const auto& [column, value] : carried_) {
    AggregateCall& call = aggregate->calls.emplace_back();
    call.aggregate = FindAggregates("any_value").front();
    call.type = value->type;
    call.args = {value};
    aggregate->columns.push_back(column);
  }
  auto chosen = std::make_unique<LogicalProject>();
  for (const PendingAggregate& a : pending.aggregates) {
    if (direct_arguments_.contains(a.column)) {
      chosen->columns.push_back(a.column);
      chosen->exprs.push_back(AddForEachSet(a, aggregate.get()));
      continue;
    }
    aggregate->calls.push_back(a.call);
    aggregate->columns.push_back(a.column);
  }
  if (set_ >= 0) aggregate->columns.push_back(set_);
  aggregate->inputs.push_back(std::move(input));
  if (chosen->columns.empty()) return aggregate;
  for (const ColumnId id : aggregate->columns) {
    chosen->columns.push_back(id);
    chosen->exprs.push_back(context_.columns.Ref(id));
  }
  chosen->inputs.push_back(std::move(aggregate));
  return chosen;
}

}  // namespace steno::sql
