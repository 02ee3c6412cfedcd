// The audit class, command and objects of a statement, as far as its syntax tells. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sql/audit/entry.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// `tag`: of the statement's row in the statement table.
AuditEntry ClassifyStatement(const ast::Statement& statement, std::string_view tag);

// What a DDL statement creates, changes or drops.
struct DdlTarget {
  enum class Lookup : uint8_t {
    kNone,      // it belongs to no schema
    kNew,       // in the first schema of the search path
    kRelation,  // a table, view, sequence or index
    kType,
    kRoutine,
  };
  std::string type;  // "TABLE"
  ast::QualifiedName name;
  Lookup lookup = Lookup::kNone;
  // An index, trigger or policy; `name` is then its table.
  std::string part = {};
};
// Empty for statements without a named object, such as DROP OWNED.
std::vector<DdlTarget> TargetsOfDdl(const ast::Statement& statement);

// Returns the name of the relation that an INSERT, UPDATE, DELETE or MERGE changes, or "".
std::string NameOfChanged(const ast::Statement& statement);

// Returns the EXECUTE that the statement is, explains or fills a table with, or null.
const ast::ExecuteStatement* ExecuteWithin(const ast::Statement& statement);

}  // namespace steno::sql
