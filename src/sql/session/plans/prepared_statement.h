// Parsed statements with their plans, and those that a session keeps by name.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/memory_pool.h"
#include "sql/binder/routine/variables.h"
#include "sql/catalog/objects/named_type.h"
#include "sql/expr/function_host.h"
#include "sql/optimizer/planner.h"
#include "sql/parser/parser.h"
#include "sql/results/result_sink.h"
#include "sql/services/for_values.h"
#include "sql/services/statement_stats.h"
#include "sql/session/plans/table_owners.h"
#include "sql/session/state/lookups/function_path.h"

namespace steno::sql {

class QuickPoint;  // sql/exec/quick_point.h

// The variables of a function, as the parameters of one of its statements.
class StatementVariables : public VariableNames {
 public:
  // Returns one value for each parameter.
  virtual std::vector<Datum> Values() const = 0;
  virtual std::vector<Type> Types() const = 0;
  // Whether the text may mean the value at `index` by one of these $n or names.
  virtual bool IsAmong(size_t index, const std::set<int>& numbers,
                       const std::set<std::string>& names) const = 0;
};

// A statement that was parsed, under a name or not. `plan` is kept from one execution to the next.
struct PreparedStatement {
  // The whole text that it came with, and when. All statements of a Query() share it: a copy for
  // each would take memory by the square of their number.
  std::shared_ptr<const std::string> source;
  int64_t made_micros = 0;
  bool from_sql = false;
  // Made by Session::ParseOwn: `source` has names where the tree has ids, and is only for display.
  bool is_own = false;
  std::optional<TableOwners> owners;  // of OwnStatement::table
  ParsedStatement parsed;             // no statement: an empty text
  // Of a statement in the plan cache (services/plan_cache.h): the tree that all sessions share, its
  // key there, and this text's literals.
  std::shared_ptr<const ParsedStatement> shared;
  std::string cache_key;
  std::vector<Datum> literals;
  std::vector<TypeId> declared;
  // A statement in a function has that one's variables as its parameters.
  StatementVariables* variables = nullptr;
  bool takes_parameters = true;  // false: from Query(), which has no place for their values
  PlanPtr plan;
  std::shared_ptr<const QuickPoint> quick;  // what the plan comes to; null: no such thing
  std::vector<NamedType> types;             // the user-defined types that the plan uses
  uint64_t plan_epoch = 0;
  PlanMethods planned_methods;
  DescriptorId planned_for = kNoRole;  // the role whose privileges the plan has checked
  kv::Timestamp planned_as_of;         // Transaction::as_of
  std::optional<FunctionPath> planned_path;
  uint64_t stats_epoch = 0;  // of the statistics and built-in privileges
  ForValues for_values;
  uint64_t temporary_version = 0;  // of the session's temporary relations
  // As the client was told; a later plan must agree.
  bool described = false;
  std::vector<Type> parameters;
  std::vector<ResultColumn> columns;
  bool returns_rows = false;
  StatementCountsPtr counts;  // null: it has not run yet
  // Charge for `parsed`, where nobody else keeps it.
  MemoryShare memory;

  // Returns `literals` as values of the plan's parameters.
  SqlResult<std::vector<Datum>> ReadLiterals(const FormatSettings& settings) const;
  // Returns the values of its variables if it has any, and otherwise `bound`.
  std::vector<Datum> ValuesOr(const std::vector<Datum>& bound) const {
    return variables == nullptr ? bound : variables->Values();
  }
  const ast::Statement* statement() const {
    return shared != nullptr ? shared->statement.get() : parsed.statement.get();
  }
};
using PreparedPtr = std::shared_ptr<PreparedStatement>;

// Parses `sql`; `memory` keeps what its trees take. 53200 where the node has none for them.
SqlResult<std::vector<ParsedStatement>> ParseWithin(MemoryShare* memory, std::string_view sql,
                                                    TextOrigin origin = TextOrigin::kUser);
// The same for the text of a message, outside a coroutine that would catch exceptions.
SqlResult<std::vector<ParsedStatement>> ParseSent(MemoryShare* memory, std::string_view sql,
                                                  TextOrigin origin = TextOrigin::kUser);

// Whether it is SELECT, INSERT, UPDATE, DELETE, MERGE or CALL.
bool IsPlanned(const ast::Statement& statement);
std::vector<ResultColumn> ColumnsOf(const PlannedStatement& plan);
// Fails with 0A000 if the columns differ from those that the client was told.
SqlStatus CheckSameColumns(const std::vector<ResultColumn>& columns,
                           const std::vector<ResultColumn>& told);

// The statements of PREPARE and of the protocol's Parse. Those of ParseOwn have a namespace that
// SQL cannot reach, because users' triggers run in the same session. Thread-compatible.
class PreparedStatements {
 public:
  // Returns null if there is none.
  PreparedPtr Find(std::string_view name) const;
  // The same, but fails with 26000.
  SqlResult<PreparedPtr> Get(const std::string& name) const;
  // For the protocol's Bind: as Find, but it prefers a statement of ParseOwn.
  PreparedPtr FindToBind(std::string_view name) const;
  // Replaces one of the same name. 53200 if the session has many, and the node no memory for more.
  SqlStatus Keep(const std::string& name, PreparedPtr statement);
  void Erase(const std::string& name) { statements_.erase(name); }
  // For the protocol's Close: erases what FindToBind returns.
  void Close(const std::string& name);
  void Clear() { statements_.clear(); }
  // Makes each statement plan again before its next run.
  void InvalidatePlans();
  std::vector<FunctionHost::PreparedInfo> List() const;

 private:
  std::map<std::string, PreparedPtr, std::less<>> statements_;
  std::map<std::string, PreparedPtr, std::less<>> own_statements_;
};

}  // namespace steno::sql
