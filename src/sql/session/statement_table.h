// The statement table: one row for each kind of statement, with its handler and the rules that
// StatementRunner and TxnDriver apply to it. A kind without a row does not compile.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "sql/session/utility/handlers.h"

namespace steno::sql {

// What handlers can ask for, by the types of their parameters.
using SessionParts =
    std::tuple<const SessionServices*, SessionState*, Transaction*, Settings*, Identity*, Notices*,
               SessionLocks*, SessionCoordination*, SessionTables*, PreparedStatements*, Portals*,
               SessionCatalog*, SessionPlanner*, QueryRunner*, Committer*, RoutineRunner*,
               SourceQueries*, Auditor*>;

namespace statement_rule {
enum : uint16_t {
  // Refused in a read-only transaction (25006). For statements with a plan, the plan decides.
  kWrites = 1 << 0,
  kOutsideBlock = 1 << 1,     // 25001 otherwise
  kInsideBlock = 1 << 2,      // 25P01 otherwise
  kEndsFailedBlock = 1 << 3,  // all others get 25P02 there
  // It changes what the session's own user runs or hears later, so code that runs as another role
  // without being asked to gets 42501.
  kUnrestrictedOnly = 1 << 4,
  // It cannot be retried, or changes how values print: earlier results go to the client first.
  kFlushes = 1 << 5,
  kReplayable = 1 << 6,     // a block may be replayed with it
  kWithoutEffect = 1 << 7,  // before the first query, a block may be replayed without it
  kMayBeQuery = 1 << 8,     // steno.max_staleness applies, if its plan has no side effects
  kUsesSettings = 1 << 9,   // and nothing else
  kCommits = 1 << 10,
  kMayBeginBlock = 1 << 11,
  // A restore goes on as root, and names the objects that it has created. So the code of other
  // roles that a tool runs gets 42501: it must not replace those objects or add to them.
  kNotForTools = 1 << 12,
  // The new object could hide what the session's later statements name: 42501 in restricted code.
  kCreatesTemporary = 1 << 13,
};
}  // namespace statement_rule

struct StatementRow {
  Task<Outcome> (*handler)(const StatementCall* call, const SessionParts* parts,
                           std::string_view tag) = nullptr;
  std::string_view tag;  // for DDL, see SchemaStatementTag
  uint16_t rules = 0;
  std::string_view name = {};  // in errors, if it differs from the tag

  bool Has(uint16_t any_of) const { return (rules & any_of) != 0; }
};

StatementRow RowOf(const ast::Statement& statement);
// A cursor has the row of a query. REQUIRES: the statement is not empty.
StatementRow RowOf(const StatementCall& call);

}  // namespace steno::sql
