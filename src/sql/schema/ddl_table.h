// The DDL table: one row for each kind of statement that sql/schema runs. A kind without a row does
// not compile, and neither does a row that leaves out a field.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sql/schema/event/ddl_effects.h"
#include "sql/schema/required_privileges.h"

namespace steno::sql {

// What a DDL statement creates, changes or drops.
struct DdlTarget {
  enum class Lookup : uint8_t {
    kNone,          // it belongs to no schema
    kNew,           // in the first schema of the search path
    kNewTemporary,  // `name` has the session's temporary schema
    kRelation,      // a table, view, sequence or index
    kType,
    kRoutine,
  };
  std::string type;  // "TABLE"; a row may leave it empty for the object that its tag names
  ast::QualifiedName name;
  Lookup lookup = Lookup::kNone;
  // An index, trigger or policy; `name` is then its table.
  std::string part = {};
};

// The class of pgaudit.log that selects the statement.
enum class DdlAudit : uint8_t { kDdl, kRole, kWrite, kMisc };

// Whether it may call ChangeRoles, other than with RolesChange::kAddsToPlace.
enum class DdlRoles : uint8_t { kKeeps, kMayChange };

struct DdlRow {
  using Handler = Task<SqlResult<std::string>> (*)(const ast::Statement*, SchemaContext*);

  // At least one requirement, so that no statement is open to all by omission.
  struct Needs {
    explicit Needs(Requirement first, std::vector<Requirement> others = {})
        : all(std::move(others)) {
      all.insert(all.begin(), std::move(first));
    }
    std::vector<Requirement> all;
  };

  DdlRow(std::string command, Handler run, Needs needs, TableLocking locks, DdlAudit audit_class,
         DdlRoles of_roles, std::vector<DdlTarget> named, DdlEvents fires)
      : tag(std::move(command)),
        handler(run),
        privileges(std::move(needs.all)),
        locking(locks),
        audit(audit_class),
        roles(of_roles),
        targets(std::move(named)),
        events(std::move(fires)) {}

  bool CreatesTemporary() const {
    return !targets.empty() && targets[0].lookup == DdlTarget::Lookup::kNewTemporary;
  }

  std::string tag;  // "CREATE TABLE"
  Handler handler;  // returns the tag that the client gets
  std::vector<Requirement> privileges;
  // kOnline is for an ALTER TABLE that only validates. It gets kFirst if the transaction needs it.
  TableLocking locking;
  DdlAudit audit;
  DdlRoles roles;
  std::vector<DdlTarget> targets;  // empty without a named object, as in DROP OWNED
  DdlEvents events;
  bool may_be_temporary = false;  // it creates a kind of object that pg_temp can have
};

// REQUIRES: IsSchemaStatement. The row points into `statement`.
DdlRow DdlRowOf(const ast::Statement& statement);

}  // namespace steno::sql
