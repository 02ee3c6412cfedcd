// What the binder records about the relations and columns of a statement, for privilege checks
// (check_access.h) and dependencies. Internal to the module.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/plan/logical.h"

namespace steno::sql {

// What a statement does with a relation, by one mention of it.
struct RelationUse {
  Relation relation;
  DescriptorId user = kNoRole;  // whose privileges count: in a view, its owner's
  bool queried = true;          // it stands in FROM, and is read even where no column is named
  bool deletes = false;
  bool inserts = false;
  bool updates = false;
  // Columns by their numbers: those that are written, and those that are read without their name.
  std::set<uint32_t> inserted = {};
  std::set<uint32_t> updated = {};
  std::set<uint32_t> read = {};
  // What names stand for: the number of the column.
  std::map<ColumnId, uint32_t> columns = {};
  // If the relation is written through the view of the use before this one: the columns that this
  // view reads. They count as read if the statement reads any column of that view.
  std::optional<std::set<uint32_t>> read_by_view = {};
};

// The uses whose privileges are checked against one catalog. AS OF SYSTEM TIME has its own.
struct AccessToCheck {
  std::vector<RelationUse> uses;
  // Policies with subqueries, by role and text, and what these subqueries use.
  std::map<std::pair<DescriptorId, std::string>, ExprPtr> policies;
  std::vector<RelationUse> policy_uses;
};

// What the text bound so far reads. Unlike AccessToCheck, it is recorded for root too.
struct BoundReads {
  // Whether a column of the relation is named, or one of its system columns.
  bool HasColumnOf(const RelationUse& use) const {
    const auto is_own = [&use](ColumnId id) { return use.columns.contains(id); };
    return std::ranges::any_of(columns, is_own) || std::ranges::any_of(system_rows, is_own);
  }

  std::vector<Relation> relations;
  std::vector<ColumnId> columns;      // named by the statement
  std::vector<ColumnId> in_views;     // named by the queries of its views
  std::vector<ColumnId> system_rows;  // the first columns of rows whose system columns are read
};

}  // namespace steno::sql
