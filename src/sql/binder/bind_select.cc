// SELECT: from its parts to a plan, in the order in which they take effect:
//
//   FROM, WHERE, [GROUP BY, HAVING], window functions, set-returning functions, the select list,
//   DISTINCT, ORDER BY, FOR UPDATE, LIMIT
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/grouping.h"
#include "sql/binder/locking.h"
#include "sql/binder/project_sets.h"
#include "sql/binder/query/cursor_keys.h"
#include "sql/binder/query/distinct_on.h"
#include "sql/binder/query/grouping_sets.h"
#include "sql/binder/query/same_item.h"
#include "sql/binder/query/select_parts.h"
#include "sql/binder/query/skipped_rows.h"
#include "sql/binder/query/sort_direction.h"
#include "sql/binder/query/windows.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/result_name.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/expr/collate.h"

namespace steno::sql {

class SelectBinder {
 public:
  SelectBinder(QueryBinder* queries, const ast::Select& select, const ast::Query* tail,
               const Scope* parent, QueryBinder::Options options)
      : queries_(*queries),
        context_(queries->context_),
        select_(select),
        tail_(tail),
        parent_(parent),
        options_(options) {}

  SqlResult<BoundQuery> Bind() {
    RETURN_IF_ERROR(Refuse());
    RETURN_IF_ERROR(CheckLengths());
    RETURN_IF_ERROR(BindFrom());
    RETURN_IF_ERROR(BindWhere());
    if (HasGroupingSets(select_.group_by)) {
      ReserveSystemConstants(&context_, &from_.scope);
      if (!context_.mode.prints()) pending_.written.Enable();
    }
    pending_.named_windows = &select_.windows;
    RETURN_IF_ERROR(BindItems());
    RETURN_IF_ERROR(BindDistinctOn());
    RETURN_IF_ERROR(BindOrderBy());
    RETURN_IF_ERROR(CheckWindows());
    if (select_.having != nullptr) {
      ExprBinder binder = MakeBinder("HAVING", true, false);
      ASSIGN_OR_RETURN(having_, binder.BindBool(*select_.having, "HAVING"));
    }
    RETURN_IF_ERROR(BindLocking());
    if (options_.row_keys && CombiningClause(select_, pending_) == nullptr)
      AddRowKeys(context_, from_, locks_, &items_, &names_);
    for (const ExprPtr& item : items_) item_types_.push_back(DeclaredTypeOf(*item));
    RETURN_IF_ERROR(Group());
    RETURN_IF_ERROR(AddWindows());
    RETURN_IF_ERROR(AddSets());
    RETURN_IF_ERROR(AddProjection());
    RETURN_IF_ERROR(AddDistinctAndSort());
    AddLock();
    if (tail_ != nullptr) RETURN_IF_ERROR(queries_.AddLimit(*tail_, from_.scope, &plan_));
    Trim();
    return BoundQuery{std::move(plan_), std::move(names_)};
  }

 private:
  struct SortRequest {
    ExprPtr expr;  // null: the output column `item`
    size_t item = 0;
    bool descending = false;
    bool nulls_first = false;
    int position = 0;
  };

  SqlStatus Refuse() {
    if (select_.into.has_value()) return Unsupported("SELECT INTO is", select_.position);
    return {};
  }

  // Each key is compared with all of its list.
  SqlStatus CheckLengths() const {
    RETURN_IF_ERROR(CheckColumnCount(select_.items.size()));
    RETURN_IF_ERROR(CheckColumnCount(select_.distinct_on.size()));
    return CheckColumnCount(select_.group_by.size());
  }

  SqlStatus BindFrom() {
    locking_ = std::move(options_.locking);
    if (tail_ != nullptr) {
      locking_.insert(locking_.end(), tail_->locking.begin(), tail_->locking.end());
    }
    locking_ = DistinctClauses(std::move(locking_));
    std::vector<ast::LockingClause> around = std::exchange(queries_.from_locking_, locking_);
    SqlResult<BoundFrom> from = queries_.BindFromList(select_.from, BoundFrom(), parent_);
    queries_.from_locking_ = std::move(around);
    ASSIGN_OR_RETURN(from_, std::move(from));
    return {};
  }

  ExprBinder MakeBinder(std::string_view construct, bool aggregates, bool sets) {
    using Windows = ExprBinder::Options::Windows;
    return ExprBinder(&context_, &from_.scope, &queries_, &pending_,
                      {.construct = construct,
                       .allow_aggregates = aggregates,
                       .allow_sets = sets,
                       .windows = sets ? Windows::kAllowed : Windows::kRefused});
  }

  // The members of WINDOW, whether a function refers to them or not.
  SqlStatus CheckWindows() {
    ExprBinder binder = MakeBinder("WINDOW", true, true);
    for (size_t i = 0; i < select_.windows.size(); ++i) {
      const ast::NamedWindow& window = select_.windows[i];
      const auto last = select_.windows.begin() + static_cast<std::ptrdiff_t>(i);
      const bool twice = std::any_of(select_.windows.begin(), last,
                                     [&](const auto& other) { return other.name == window.name; });
      if (twice) {
        return errors::Make(sqlstate::kWindowingError,
                            "window \"" + window.name + "\" is already defined")
            .At(window.spec.position);
      }
      RETURN_IF_ERROR(binder.CheckWindow(window.spec));
    }
    return {};
  }

  SqlStatus BindWhere() {
    if (select_.where == nullptr) return {};
    ExprBinder binder = MakeBinder("WHERE", false, false);
    ASSIGN_OR_RETURN(ExprPtr where, binder.BindBool(*select_.where, "WHERE"));
    RETURN_IF_ERROR(queries_.AttachWithConditions(&pending_, &from_.plan, {&where}));
    from_.plan = FilterOf(std::move(from_.plan), std::move(where));
    return {};
  }

  // `logged` is the value as the log has it.
  void AddFromStar(const ast::SelectItem& item, std::string name, const ExprPtr& value,
                   ExprPtr logged) {
    if (context_.log != nullptr) context_.log->NoteOutput(item, name, std::move(logged));
    items_.push_back(value);
    names_.push_back(std::move(name));
  }

  SqlStatus BindItems() {
    ExprBinder binder = MakeBinder("SELECT", true, true);
    for (const ast::SelectItem& item : select_.items) {
      // A member of WITH can be bound again.
      if (context_.log != nullptr) context_.log->outputs[&item].clear();
      const bool star =
          item.expr->kind == ast::ExprKind::kColumnRef && ast::As<ast::ColumnRef>(*item.expr).star;
      if (star) {
        const auto& ref = ast::As<ast::ColumnRef>(*item.expr);
        if (ref.names.empty() && select_.from.empty()) {
          return errors::SyntaxError("SELECT * with no tables specified is not valid",
                                     ref.position);
        }
        RETURN_IF_ERROR(CheckQualifiers(context_.view, ref));
        if (!ref.names.empty() && !from_.scope.HasTable(ref.names.back())) {
          ASSIGN_OR_RETURN(std::vector<ExprBinder::NamedField> record,
                           binder.BindRecordFields(ref));
          for (ExprBinder::NamedField& field : record) {
            AddFromStar(item, std::move(field.name), field.value, field.value);
          }
          if (!record.empty()) continue;
        }
        ASSIGN_OR_RETURN(const std::vector<ScopeColumn> columns, from_.scope.Expand(ref));
        NoteStar(context_, ref, columns,
                 ref.names.empty() ? nullptr : from_.scope.FindAlias(ref.names.back()));
        for (const ScopeColumn& c : columns) {
          if (c.is_new) continue;
          context_.reads.columns.push_back(c.id);
          auto column = std::make_shared<Expr>(*context_.columns.Ref(c.id));
          column->position = ref.position;
          AddFromStar(item, c.name, column,
                      context_.log == nullptr
                          ? nullptr
                          : context_.log->NoteColumn(ref, c, from_.scope, column));
        }
        continue;
      }
      if (ShowsAllFields(*item.expr)) {
        ASSIGN_OR_RETURN(std::vector<ExprBinder::NamedField> fields,
                         binder.BindAllFields(ast::As<ast::Indirection>(*item.expr)));
        for (ExprBinder::NamedField& field : fields) {
          AddFromStar(item, std::move(field.name), field.value, field.value);
        }
        continue;
      }
      const size_t system_rows = context_.reads.system_rows.size();
      ASSIGN_OR_RETURN(ExprPtr e, binder.Bind(*item.expr));
      if (context_.reads.system_rows.size() > system_rows) system_items_.insert(items_.size());
      if (options_.resolve_unknown) {
        ASSIGN_OR_RETURN(e, ResolveUnknown(context_, std::move(e)));
      }
      written_items_[items_.size()] = item.expr.get();
      items_.push_back(std::move(e));
      names_.push_back(item.label.empty() ? ResultName(*item.expr, &context_.star_names)
                                          : item.label);
      if (context_.log != nullptr) context_.log->NoteOutput(item, names_.back());
    }
    return {};
  }

  // An expression of ORDER BY, GROUP BY or DISTINCT ON: a position or a label of the select list
  // stands for that item. SQL92's names win over columns in ORDER BY, and lose in GROUP BY.
  SqlResult<std::optional<size_t>> ItemFor(const ast::Expr& e, std::string_view construct,
                                           bool columns_first) {
    if (e.kind == ast::ExprKind::kLiteral) {
      const auto& literal = ast::As<ast::Literal>(e);
      if (literal.type != ast::Literal::Type::kInteger) {
        return errors::SyntaxError("non-integer constant in " + std::string(construct), e.position);
      }
      const size_t n = literal.text.size() > 6 ? 0 : static_cast<size_t>(std::stoll(literal.text));
      if (n < 1 || n > items_.size()) {
        return errors::Make(
                   sqlstate::kInvalidColumnReference,
                   std::string(construct) + " position " + literal.text + " is not in select list")
            .At(e.position);
      }
      return n - 1;
    }
    if (e.kind != ast::ExprKind::kColumnRef) return std::nullopt;
    const auto& ref = ast::As<ast::ColumnRef>(e);
    if (ref.star || ref.names.size() != 1) return std::nullopt;
    if (columns_first && from_.scope.FindHere(ref.names[0]) >= 0) return std::nullopt;
    std::optional<size_t> found;
    for (size_t i = 0; i < names_.size(); ++i) {
      if (names_[i] != ref.names[0]) continue;
      // Unlike in PostgreSQL, a system column does not hide an unrelated item, such as `a AS xmin`.
      if (columns_first && system_items_.contains(i) && from_.scope.HasSystemColumn(ref))
        return std::nullopt;
      if (found.has_value() && !Equal(*items_[*found], *items_[i])) {
        return errors::Make(sqlstate::kAmbiguousColumn,
                            std::string(construct) + " \"" + ref.names[0] + "\" is ambiguous")
            .At(e.position);
      }
      if (!found.has_value()) found = i;
    }
    return found;
  }

  SqlStatus BindDistinctOn() {
    for (const ast::ExprPtr& e : select_.distinct_on) {
      ASSIGN_OR_RETURN(SortRequest key, BindSortExpr(*e, "SELECT DISTINCT ON"));
      distinct_on_.push_back(std::move(key));
    }
    return {};
  }

  SqlResult<SortRequest> BindSortExpr(const ast::Expr& e, std::string_view construct) {
    SortRequest key;
    key.position = StartOf(e);
    ASSIGN_OR_RETURN(std::optional<size_t> item, ItemFor(e, construct, false));
    if (!item.has_value()) item = SameItem(written_items_, e);
    if (item.has_value()) {
      if (context_.log != nullptr) context_.log->items[&e] = *item;
      key.item = *item;
      return key;
    }
    ExprBinder binder = MakeBinder(construct, true, true);
    ASSIGN_OR_RETURN(ExprPtr bound, binder.BindTyped(e));
    RETURN_IF_ERROR(CheckDecided(*bound));
    if (context_.log == nullptr) bound = OrderedBy(std::move(bound));
    for (size_t i = 0; i < items_.size(); ++i) {
      const bool needs_item = select_.distinct == ast::Select::Distinct::kDistinct;
      if (needs_item ? Equal(*items_[i], *bound) : pending_.written.AreSame(items_[i], bound)) {
        key.item = i;
        return key;
      }
    }
    const auto repeated = std::ranges::find_if(distinct_on_, [&](const SortRequest& other) {
      return other.expr != nullptr && pending_.repeated.Match(other.expr, bound);
    });
    key.expr = repeated == distinct_on_.end() ? std::move(bound) : repeated->expr;
    return key;
  }

  SqlStatus BindOrderBy() {
    if (tail_ == nullptr) return {};
    for (const ast::SortItem& item : tail_->order_by) {
      ASSIGN_OR_RETURN(SortRequest key, BindSortExpr(*item.expr, "ORDER BY"));
      const Expr& sorted = key.expr != nullptr ? *key.expr : *items_[key.item];
      ASSIGN_OR_RETURN(key.descending, IsDescending(item, sorted.type.id));
      key.nulls_first = item.nulls == ast::SortItem::Nulls::kDefault
                            ? key.descending
                            : item.nulls == ast::SortItem::Nulls::kFirst;
      const bool outside =
          select_.distinct == ast::Select::Distinct::kDistinct && key.expr != nullptr;
      if (outside) {
        return errors::Make(sqlstate::kInvalidColumnReference,
                            "for SELECT DISTINCT, ORDER BY expressions must appear in select list")
            .At(key.position);
      }
      order_by_.push_back(std::move(key));
    }
    return {};
  }

  // Sets that are grouped by are made below the groups, all others above them.
  SqlStatus ProjectGrouped(const ExprList& keys) {
    ASSIGN_OR_RETURN(const std::vector<PendingSet> grouped, TakeGroupedSets(keys, &pending_));
    if (grouped.empty()) return {};
    ExprList calls;
    for (const PendingSet& set : grouped) calls.push_back(set.call);
    RETURN_IF_ERROR(queries_.Attach(&pending_, &from_.plan, calls));
    ProjectSets(grouped, &from_.plan);
    ReuseGroupedSets(grouped, keys, ItemsAndKeys(), &pending_.sets);
    return {};
  }

  SqlResult<Grouping> BindGroupBy() {
    ASSIGN_OR_RETURN(GroupBy group_by, ExpandGroupBy(select_.group_by));
    RETURN_IF_ERROR(CheckColumnCount(group_by.keys.size()));
    ExprList keys;
    for (const ast::Expr* e : group_by.keys) {
      ASSIGN_OR_RETURN(keys.emplace_back(), BindGroupKey(*e));
    }
    ProjectSystemConstants(context_, &from_);
    RETURN_IF_ERROR(ProjectGrouped(keys));
    const bool several_sets = group_by.sets.size() > 1;
    Grouping grouping(&context_, &from_, &pending_, several_sets);
    std::vector<ExprPtr*> items;  // by key; null unless it must be told from equal items
    for (size_t i = 0; i < keys.size(); ++i) {
      ASSIGN_OR_RETURN(const auto named, ItemFor(*group_by.keys[i], "GROUP BY", true));
      const auto is_key = [&](const ExprPtr& item) {
        return pending_.written.AreSame(item, keys[i]);
      };
      const size_t item = named.value_or(std::ranges::find_if(items_, is_key) - items_.begin());
      const bool may_differ = several_sets || AnyNode(*keys[i], IsVolatileCall);
      items.push_back(may_differ && item < items_.size() ? &items_[item] : nullptr);
      if (named.has_value() && written_items_.contains(*named))
        group_by.keys[i] = written_items_.at(*named);
    }
    std::vector<int> numbers(keys.size());
    for (size_t i = 0; i < keys.size(); ++i) {
      numbers[i] =
          items[i] != nullptr ? grouping.AddItem(keys[i], items[i]) : grouping.Add(keys[i]);
      if (group_by.keys[i]->kind == ast::ExprKind::kColumnRef) grouping.MarkAsColumn(numbers[i]);
    }
    if (!several_sets) return grouping;
    for (std::vector<int>& set : group_by.sets) {
      for (int& key : set) key = numbers[static_cast<size_t>(key)];
    }
    grouping.SetSets(std::move(group_by.sets), select_.group_by_distinct);
    return grouping;
  }

  SqlStatus Group() {
    const bool grouped = !select_.group_by.empty() || !pending_.aggregates.empty() ||
                         !pending_.groupings.empty() || having_ != nullptr;
    if (!grouped) {
      plan_ = std::move(from_.plan);
      return {};
    }
    if (!pending_.aggregates.empty() &&
        std::ranges::any_of(from_.scope.tables(), &ScopeTable::recursive)) {
      return errors::Make(
                 sqlstate::kInvalidRecursion,
                 "aggregate functions are not allowed in a recursive query's recursive term")
          .At(pending_.aggregates[0].position);
    }
    ASSIGN_OR_RETURN(Grouping grouping, BindGroupBy());
    for (const PendingAggregate& aggregate : pending_.aggregates) {
      RETURN_IF_ERROR(grouping.AddDirectArguments(aggregate));
    }
    for (ExprPtr& e : items_) {
      ASSIGN_OR_RETURN(e, grouping.ReplaceValue(e));
    }
    for (std::vector<SortRequest>* list : {&order_by_, &distinct_on_}) {
      for (SortRequest& key : *list) {
        if (key.expr == nullptr) continue;
        ASSIGN_OR_RETURN(key.expr, grouping.Replace(key.expr));
      }
    }
    for (PendingSet& set : pending_.sets) {
      ASSIGN_OR_RETURN(set.call, grouping.Replace(set.call));
    }
    for (PendingWindow& window : pending_.windows) RETURN_IF_ERROR(grouping.ReplaceIn(&window));
    ASSIGN_OR_RETURN(having_, grouping.ReplaceValue(having_));
    ExprList below = grouping.keys();
    for (const PendingAggregate& aggregate : pending_.aggregates) {
      for (ExprPtr& e : ExprsOf(aggregate.call)) below.push_back(std::move(e));
    }
    RETURN_IF_ERROR(queries_.Attach(&pending_, &from_.plan, below));
    plan_ = grouping.Build(std::move(from_.plan), pending_);
    if (having_ != nullptr) {
      RETURN_IF_ERROR(queries_.AttachWithConditions(&pending_, &plan_, {&having_}));
      plan_ = FilterOf(std::move(plan_), having_);
    }
    return {};
  }

  SqlResult<ExprPtr> BindGroupKey(const ast::Expr& e) {
    ASSIGN_OR_RETURN(std::optional<size_t> item, ItemFor(e, "GROUP BY", true));
    if (!item.has_value()) item = SameItem(written_items_, e);
    if (!item.has_value()) {
      ExprBinder binder(&context_, &from_.scope, &queries_, &pending_,
                        {.construct = "GROUP BY", .allow_sets = true});
      return binder.BindTyped(e);
    }
    if (context_.log != nullptr) context_.log->items[&e] = *item;
    const ExprPtr& expr = items_[*item];
    const bool window = AnyNode(*expr, [&](const Expr& n) {
      return n.kind == ExprKind::kColumn &&
             std::ranges::any_of(pending_.windows,
                                 [&](const PendingWindow& w) { return w.column == n.index; });
    });
    if (window) {
      return errors::Make(sqlstate::kWindowingError, "window functions are not allowed in GROUP BY")
          .At(expr->position != 0 ? expr->position : e.position);
    }
    const auto is_aggregate = [this](ColumnId id) {
      return std::ranges::count(pending_.aggregates, id, &PendingAggregate::column) > 0 ||
             std::ranges::count(pending_.groupings, id, &PendingGrouping::column) > 0;
    };
    const bool aggregate = AnyNode(*expr, [&](const Expr& n) {
      if (n.kind != ExprKind::kColumn) return false;
      const auto subquery = pending_.subqueries.find(n.index);
      if (subquery == pending_.subqueries.end()) return is_aggregate(n.index);
      return std::ranges::any_of(FreeColumns(*subquery->second.plan), is_aggregate);
    });
    if (aggregate) {
      return errors::Make(sqlstate::kGroupingError,
                          "aggregate functions are not allowed in GROUP BY")
          .At(expr->position != 0 ? expr->position : e.position);
    }
    return expr;
  }

  std::vector<ExprPtr*> ItemsAndKeys() {
    std::vector<ExprPtr*> slots;
    for (ExprPtr& item : items_) slots.push_back(&item);
    for (auto* list : {&distinct_on_, &order_by_}) {
      for (SortRequest& key : *list) {
        if (key.expr != nullptr) slots.push_back(&key.expr);
      }
    }
    return slots;
  }

  SqlStatus AddWindows() {
    ShareSubqueryKeys(&pending_, ItemsAndKeys());
    RETURN_IF_ERROR(queries_.Attach(&pending_, &plan_, ExprsOf(pending_.windows)));
    ComputeWindows(&context_, pending_.windows, ItemsAndKeys(), &plan_);
    Pending frames{.subqueries = std::move(pending_.frame_subqueries)};
    return queries_.AttachBefore(&frames, &plan_, pending_.frame_offsets);
  }

  SqlStatus AddSets() {
    if (pending_.sets.empty()) return {};
    ExprList calls;
    for (const PendingSet& set : pending_.sets) calls.push_back(set.call);
    RETURN_IF_ERROR(queries_.Attach(&pending_, &plan_, calls));
    ExprList keys;
    for (const auto* list : {&distinct_on_, &order_by_}) {
      for (const SortRequest& key : *list) keys.push_back(key.expr ? key.expr : items_[key.item]);
    }
    // With ORDER BY, DISTINCT ON chooses its rows before the functions that no key needs.
    if (!distinct_on_.empty() && !order_by_.empty() && CanPostponeSets(keys, items_, pending_)) {
      postponed_sets_ = pending_.sets;
    } else {
      ProjectSets(pending_.sets, &plan_);
    }
    return {};
  }

  // A volatile item that is no sort key is computed after ORDER BY and LIMIT: in the order of the
  // result, and for no row past the limit.
  bool IsPostponed(size_t item) const {
    if (UsesSets(*items_[item], postponed_sets_, pending_)) return true;
    const auto is_key = [item](const SortRequest& key) {
      return key.expr == nullptr && key.item == item;
    };
    return !order_by_.empty() && select_.distinct != ast::Select::Distinct::kDistinct &&
           VolatilityOf(*items_[item]) == Volatility::kVolatile &&
           std::ranges::none_of(order_by_, is_key) && std::ranges::none_of(distinct_on_, is_key);
  }

  SqlStatus AttachForProjection() {
    if (pending_.subqueries.empty()) return {};
    const std::vector<ExprPtr*> slots = ItemsAndKeys();
    bool calls_after_sort = false;
    for (size_t i = 0; i < items_.size(); ++i) {
      calls_after_sort |= IsPostponed(i) && AnyNode(*items_[i], IsVolatileCall);
    }
    if (!calls_after_sort) return queries_.AttachWithConditions(&pending_, &plan_, slots);
    ExprList all(slots.size());
    std::ranges::transform(slots, all.begin(), [](const ExprPtr* slot) { return *slot; });
    return queries_.Attach(&pending_, &plan_, all);
  }

  ColumnId AddComputedColumn(const Expr& e, const std::string& name, DeclaredType type) {
    type.base = e.type;
    const ColumnId id = context_.columns.Add(ColumnOfType(name, type));
    KeepRowShape(&context_, e, id);
    return id;
  }

  // The select list, then what ORDER BY, DISTINCT ON and FOR need beyond it.
  SqlStatus AddProjection() {
    RETURN_IF_ERROR(AttachForProjection());
    const std::set<ColumnId> available(plan_->columns.begin(), plan_->columns.end());
    auto project = std::make_unique<LogicalProject>();
    const auto add = [&](const ExprPtr& e, const std::string& name,
                         const DeclaredType* type = nullptr) {
      const auto is_declared = [type](const ColumnInfo& column) {
        return type == nullptr ||
               (column.domain == type->domain && column.collation == type->collation);
      };
      const bool passes = e->kind == ExprKind::kColumn && available.contains(e->index) &&
                          is_declared(context_.columns.Get(e->index));
      const ColumnId id =
          passes ? e->index : AddComputedColumn(*e, name, type == nullptr ? DeclaredType() : *type);
      project->columns.push_back(id);
      project->exprs.push_back(e);
      return id;
    };
    std::set<ColumnId> needed_later;
    for (const PendingSet& set : postponed_sets_) CollectColumns(*set.call, &needed_later);
    for (size_t i = 0; i < items_.size(); ++i) {
      if (!IsPostponed(i)) {
        output_.push_back(add(items_[i], names_[i], &item_types_[i]));
        continue;
      }
      CollectColumns(*items_[i], &needed_later);
      output_.push_back(AddComputedColumn(*items_[i], names_[i], item_types_[i]));
    }
    // A key of DISTINCT ON that ORDER BY has too is one column.
    std::vector<std::pair<ExprPtr, ColumnId>> made;
    const auto column_of = [&](const SortRequest& key) {
      if (key.expr == nullptr) return output_[key.item];
      for (const auto& [e, id] : made) {
        if (Equal(*e, *key.expr)) return id;
      }
      made.emplace_back(key.expr, add(key.expr, "?column?"));
      return made.back().second;
    };
    for (const SortRequest& key : distinct_on_)
      distinct_keys_.push_back({column_of(key), key.position});
    for (const SortRequest& key : order_by_) {
      sort_keys_.push_back({column_of(key), key.descending, key.nulls_first});
    }
    RETURN_IF_ERROR(CheckColumnCount(project->columns.size()));
    for (const ColumnId id : needed_later) {
      const bool is_missing =
          available.contains(id) && std::ranges::count(project->columns, id) == 0;
      if (is_missing) add(context_.columns.Ref(id), {});
    }
    for (const LogicalLock::Target& target : locks_) {
      for (ColumnId id : target.key) add(context_.columns.Ref(id), {});
    }
    project->inputs.push_back(std::move(plan_));
    plan_ = std::move(project);
    return {};
  }

  SqlStatus AddDistinctAndSort() {
    const bool on = select_.distinct == ast::Select::Distinct::kOn;
    if (select_.distinct == ast::Select::Distinct::kDistinct) AddDistinct(output_);
    if (on) RETURN_IF_ERROR(OrderForDistinctOn(distinct_keys_, &sort_keys_));
    if (!sort_keys_.empty()) {
      auto sort = std::make_unique<LogicalSort>();
      sort->columns = plan_->columns;
      sort->keys = sort_keys_;
      sort->inputs.push_back(std::move(plan_));
      plan_ = std::move(sort);
    }
    if (on) {
      std::vector<ColumnId> columns;
      for (const DistinctKey& key : distinct_keys_) columns.push_back(key.column);
      AddDistinct(std::move(columns));
    }
    ProjectSets(postponed_sets_, &plan_);
    return {};
  }

  void AddDistinct(std::vector<ColumnId> on) {
    auto distinct = std::make_unique<LogicalDistinct>();
    distinct->columns = plan_->columns;
    distinct->on = std::move(on);
    distinct->inputs.push_back(std::move(plan_));
    plan_ = std::move(distinct);
  }

  SqlStatus BindLocking() {
    if (locking_.empty()) return {};
    if (const char* const clause = CombiningClause(select_, pending_)) {
      return errors::FeatureNotSupported(NameOf(locking_[0].strength) + " is not allowed with " +
                                         clause);
    }
    context_.traits.read_only = false;
    ASSIGN_OR_RETURN(locks_, sql::BindLocking(locking_, select_.from, from_));
    // Locks are for who may change some column at least, and of rows that he may change.
    for (const LogicalLock::Target& target : locks_) {
      for (RelationUse& use : context_.access.uses) {
        if (use.columns.contains(target.key[0])) use.updates = true;
      }
      if (LogicalScan* const scan = ScanOf(from_.plan.get(), target.key[0])) {
        RETURN_IF_ERROR(SecureRows(&context_, 'w', scan));
      }
    }
    PullUpLocks(context_.columns, &queries_.inherited_locks_, &from_.plan, &locks_);
    return {};
  }

  void AddLock() {
    if (locks_.empty()) return;
    const bool is_inherited = tail_ == nullptr || tail_->locking.empty();
    if (is_inherited && sort_keys_.empty()) queries_.inherited_locks_.insert(locks_[0].key[0]);
    plan_ = WithLocks(std::move(locks_), std::move(plan_));
  }

  // Leaves the select list alone.
  void Trim() {
    if (plan_->columns == output_) return;
    auto project = std::make_unique<LogicalProject>();
    project->columns = output_;
    for (size_t i = 0; i < output_.size(); ++i) {
      project->exprs.push_back(IsPostponed(i) ? items_[i] : context_.columns.Ref(output_[i]));
    }
    project->inputs.push_back(std::move(plan_));
    plan_ = std::move(project);
    ComputeSkippedRows(&plan_);
  }

  QueryBinder& queries_;
  BindContext& context_;
  const ast::Select& select_;
  const ast::Query* tail_;
  const Scope* parent_;
  QueryBinder::Options options_;

  BoundFrom from_;
  Pending pending_;
  LogicalPtr plan_;
  ExprList items_;
  std::vector<DeclaredType> item_types_;              // before grouping replaces them by equal keys
  std::map<size_t, const ast::Expr*> written_items_;  // by position; not those of `*`
  std::set<size_t> system_items_;  // the positions of those that read a system column
  std::vector<std::string> names_;
  ExprPtr having_;
  std::vector<SortRequest> distinct_on_;
  std::vector<SortRequest> order_by_;
  std::vector<PendingSet> postponed_sets_;
  std::vector<ast::LockingClause> locking_;
  std::vector<LogicalLock::Target> locks_;
  std::vector<ColumnId> output_;
  std::vector<DistinctKey> distinct_keys_;
  std::vector<LogicalSortKey> sort_keys_;
};

SqlResult<BoundQuery> QueryBinder::BindSelect(const ast::Select& select, const ast::Query* tail,
                                              const Scope* parent, Options options) {
  return SelectBinder(this, select, tail, parent, options).Bind();
}

}  // namespace steno::sql
