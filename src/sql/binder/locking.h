// FOR UPDATE, FOR SHARE and their kin: what they lock of a FROM list, as PostgreSQL has it.
//
// Tables are locked by the query that names them. A clause that applies to a query in FROM is put
// into that query, as one without names. A WITH query or a function is passed over, and cannot be
// named; the side of an outer join that may be missing cannot be locked. A table that several
// clauses lock is locked once.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sql/binder/query_binder.h"
#include "sql/parser/ast.h"
#include "sql/plan/logical.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// The `clauses` that apply to the member of FROM with this alias, as they are put into it.
std::vector<ast::LockingClause> LockingInside(const std::vector<ast::LockingClause>& clauses,
                                              const std::string& alias);

// The clauses without those that another one says already, table by table.
std::vector<ast::LockingClause> DistinctClauses(std::vector<ast::LockingClause> clauses);

// "FOR UPDATE", "FOR KEY SHARE", ...
std::string NameOf(ast::LockingClause::Strength strength);

// The tables of `from`, bound from `refs` and filtered by WHERE, that the clauses lock. 42P01 for a
// name that is none of FROM's; 0A000 for what cannot be locked.
SqlResult<std::vector<LogicalLock::Target>> BindLocking(
    const std::vector<ast::LockingClause>& clauses, const std::vector<ast::TableRefPtr>& refs,
    const BoundFrom& from);

LogicalPtr WithLocks(std::vector<LogicalLock::Target> targets, LogicalPtr input);

// Moves the locks of simple views and subqueries out of a FROM list's plan into `targets`, so that
// they apply only to the rows that the outer query returns. The plan then also gives their keys.
// `inherited` lists the locks that may move, each by its first key column, and loses those that do.
void PullUpLocks(const ColumnTable& columns, std::set<ColumnId>* inherited, LogicalPtr* plan,
                 std::vector<LogicalLock::Target>* targets);

}  // namespace steno::sql
