// What GROUP BY does to expressions above it: grouped expressions become the group's columns, and
// every other column of FROM is an error. With several grouping sets a column is NULL in the groups
// of a set that it does not belong to, and so is another column than the one below.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/binder/query_binder.h"

namespace steno::sql {

// `xmax`, `cmin`, `cmax` and an unpartitioned table's `tableoid` are constants, but must become
// NULL in the grouping sets that lack them. This gives each one a column.
void ReserveSystemConstants(BindContext* context, Scope* scope);
// Computes those columns for the tables whose system columns the query reads.
void ProjectSystemConstants(const BindContext& context, BoundFrom* from);

class Grouping {
 public:
  // `several_sets`: SetSets will follow.
  Grouping(BindContext* context, const BoundFrom* from, Pending* pending, bool several_sets);

  // Adds a grouped expression; its number.
  int Add(ExprPtr expr);
  // The same for an item of the select list. Equal items are different keys: they may be volatile,
  // or a grouping set may lack one. *item becomes the value of its own key.
  int AddItem(const ExprPtr& expr, ExprPtr* item);
  // Notes that the key was written as a column's name. A subquery may then use it although it is
  // computed from other columns, as `ctid` or a whole row is.
  void MarkAsColumn(int number);
  // The combinations to group by, of numbers that Add gave.
  void SetSets(std::vector<std::vector<int>> sets, bool distinct);
  // `e` in terms of the groups. 42803 `column "t.a" must appear in the GROUP BY clause or be used
  // in an aggregate function`.
  SqlResult<ExprPtr> Replace(const ExprPtr& e);
  // The same, but a value without columns does not become NULL with an equal key. Takes null.
  SqlResult<ExprPtr> ReplaceValue(const ExprPtr& e);
  SqlStatus ReplaceIn(PendingWindow* window);

  // Checks the arguments before WITHIN GROUP, which have the values of the group. 42803.
  SqlStatus AddDirectArguments(const PendingAggregate& aggregate);

  // What is grouped by.
  const ExprList& keys() const { return exprs_; }
  // Puts the aggregation on top of `input`. To be called last: Replace may add to the groups.
  LogicalPtr Build(LogicalPtr input, const Pending& pending) const;

 private:
  // Returns the number of the key that is written like `e`: see WrittenForms.
  std::optional<size_t> FindWrittenKey(const ExprPtr& e) const;
  // The same, or else of a key that equals `e` once both are simplified. It tries each step of that
  // simplification, and then prefers a key that was not simplified.
  std::optional<size_t> FindKey(const ExprPtr& e) const;
  // As Replace, but `e` itself is not taken for a key.
  SqlResult<ExprPtr> ReplaceInArguments(const ExprPtr& e);
  int AddSeparate(ExprPtr expr);
  std::string NameOf(ColumnId id) const;
  bool IsLocalColumn(const Expr& e) const;
  // Returns the column that has the value of `id` above the aggregation, and adds one if the groups
  // decide that value. Returns nothing if `id` is ungrouped.
  std::optional<ColumnId> Above(ColumnId id);
  // Returns the column of an aggregate that passes `value` on, which is the same in a whole group.
  ColumnId Carry(const ExprPtr& value);
  // Returns the group's value if `e` is the key of that number, or else null.
  SqlResult<ExprPtr> AsKey(const ExprPtr& e, size_t number) const;
  // The same for any key.
  SqlResult<ExprPtr> AsAnyKey(const ExprPtr& e) const;
  // The same if `e` was simplified from a field of a key, or of a row that the keys decide.
  SqlResult<ExprPtr> AsFieldOfKey(const ExprPtr& e);
  // A whole row that its primary key decides keeps the fields that a grouping set lacks. Returns
  // null for other expressions.
  ExprPtr AsDependentRow(const ExprPtr& e);
  // Whether the column's table is grouped by its primary key, which decides the column too.
  bool DependsOnGroups(ColumnId id) const;
  SqlStatus CheckSubquery(PendingSubquery* subquery, int position);
  // Makes a checked subquery read the input rows again, as an aggregate's argument must.
  SqlStatus MoveBelow(PendingSubquery* subquery, int position) const;
  // AND and OR are flattened, which may have dissolved keys among the arguments of `e`. `args` are
  // the results of Replace for these. A key takes the place of its parts if they were written as
  // one condition, or while an argument has failed.
  void ReplaceDissolvedKeys(const Expr& e, std::vector<SqlResult<ExprPtr>>* args) const;
  // GROUPING(..): the number whose bits say which arguments the group's set leaves out.
  SqlResult<ExprPtr> ReplaceGrouping(const PendingGrouping& call);
  // `grouped`, which Replace has returned, in terms of the input rows of one grouping set.
  ExprPtr InSet(const ExprPtr& grouped, size_t set) const;
  // Adds the call once for each form that its direct arguments have in the grouping sets. Returns
  // the expression that picks the group's own.
  ExprPtr AddForEachSet(const PendingAggregate& pending, LogicalAggregate* aggregate) const;

  BindContext& context_;
  const BoundFrom& from_;
  Pending& pending_;
  std::set<ColumnId> local_;
  std::map<int, const ExprPtr*> items_;  // by the number of their key
  std::vector<ExprPtr> exprs_;
  std::vector<ExprPtr> written_;       // of `exprs_`
  std::set<size_t> computed_columns_;  // numbers of keys; see MarkAsColumn
  std::vector<ColumnId> ids_;          // below the aggregation
  std::vector<ColumnId> groups_;       // above it
  // By their column above the aggregation: values that a primary key decides but that cannot be
  // keys, for example because `json` has no equality.
  std::map<ColumnId, ExprPtr> carried_;
  std::vector<std::vector<int>> sets_;
  std::map<ColumnId, ExprList> direct_arguments_;  // that depend on the set, by their aggregate
  ColumnId set_ = -1;  // the number of the group's set; -1: there are no sets
};

}  // namespace steno::sql
