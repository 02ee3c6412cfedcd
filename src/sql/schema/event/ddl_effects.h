// What a DDL statement has done, in the terms of event triggers.
//
// Handlers do not report each table, index or constraint. LockRelation and the functions that write
// descriptors record what a relation was before the statement, and ReportEffects compares that with
// the catalog afterwards. So a new path that creates or drops such a part cannot be forgotten.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/expr/function_host.h"
#include "sql/schema/object_address.h"
#include "sql/types/batch.h"

namespace steno::sql {

// The column of the DDL table that says what event triggers learn of a statement.
struct DdlEvents {
  enum class Mode : uint8_t {
    kSilent,   // it fires none: roles, databases, event triggers themselves, TRUNCATE
    kAtomic,   // the triggers and the statement commit together
    kInSteps,  // it may commit by itself, between the triggers of its start and its end
  };
  Mode mode = Mode::kSilent;
  bool may_drop = false;
  // What it changes, unless that is new or its handler calls NoteObjects: a relation or a type, ..
  std::optional<ast::QualifiedName> relation = {};
  // .. or the part of it that has this name afterwards, in the catalog with this OID, ..
  int64_t part_catalog = 0;
  std::string part = {};
  // .. or another object, ..
  std::optional<ObjectRef> object = {};
  // .. or the privileges on objects of this type, such as "TABLE".
  std::string privileges_on = {};
  std::set<std::string> dropped_parts = {};  // the columns and constraints that it names to drop
  std::string tag = {};                      // TG_TAG; DdlRowOf fills in the row's by default
};

// SchemaContext::effects.
struct DdlEffects {
  // The relations that the statement has locked or written; nullopt for those that it has created.
  std::map<DescriptorId, std::optional<Relation>> before;
  CatalogObjects changed;  // as the statement names them
  CatalogObjects dropped;  // likewise
};

// These do nothing unless event triggers wait for the statement.
void NoteObjects(const CatalogObjects& objects, bool dropped, SchemaContext* context);
// Notes the object that `events` names, after the handler has run.
Task<SqlStatus> NoteSubject(const DdlEvents* events, SchemaContext* context);

// Whether ReportEffects needs the catalog from before the statement.
bool NeedsCatalogBefore(const DdlEvents& events, bool reports_drops);

struct DdlReport {
  std::vector<Row> commands;  // of pg_event_trigger_ddl_commands()
  std::vector<Row> dropped;   // of pg_event_trigger_dropped_objects()
};
struct DdlCatalogs {
  const CatalogSnapshot* before;  // null: the report has no dropped objects
  const CatalogSnapshot* after;
};
// Pure.
SqlResult<DdlReport> ReportEffects(const DdlEvents& events, const DdlEffects& effects,
                                   DdlCatalogs catalogs, const FunctionHost& session);

}  // namespace steno::sql
