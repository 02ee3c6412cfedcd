// NameLookup: finds relations, types and routines in a snapshot by the names that regclass, regtype
// and regprocedure accept. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/snapshot/snapshot_index.h"
#include "sql/expr/function_host.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class NameLookup {
 public:
  using Name = std::vector<std::string>;  // the parts of a dotted name
  // The input types as pg_type has them; nullopt matches every overload.
  using Inputs = std::optional<std::vector<TypeId>>;

  // `names` locates extensions. All arguments must outlive this object.
  NameLookup(const CatalogSnapshot* snapshot, const SnapshotIndex* index,
             const FunctionHost* session, const RegNames* names)
      : snapshot_(*snapshot), index_(*index), session_(*session), names_(*names) {}

  // These parse `text`, and fail with 42P01, 42704 or 42883.
  SqlResult<uint32_t> RelationOid(std::string_view text) const;
  SqlResult<uint32_t> TypeOid(std::string_view text) const;
  SqlResult<uint32_t> RoutineOid(std::string_view text) const;

  // These return 0 if there is no such object.
  uint32_t FindRelation(const Name& name) const;
  // Searches in the order of BindType, so that a name means the same as in a statement.
  uint32_t FindType(const Name& name, bool array) const;
  // Finds only routines with a descriptor.
  uint32_t FindRoutine(const Name& name, const Inputs& inputs) const;

 private:
  std::vector<std::string> SchemasFor(const Name& name) const;
  // Returns the relations of that name, in the order of the search path.
  std::vector<uint32_t> RelationsNamed(const Name& name) const;
  uint32_t FindOwnType(const Name& name, bool array) const;
  uint32_t FindRowType(const Name& name, bool array) const;
  uint32_t FindBuiltinRoutine(const Name& name, const Inputs& inputs) const;

  const CatalogSnapshot& snapshot_;
  const SnapshotIndex& index_;
  const FunctionHost& session_;
  const RegNames& names_;
  mutable std::optional<std::vector<std::string>> search_path_;
  mutable DescriptorId path_role_ = 0;  // whose privileges have ordered search_path_
};

// Whether PostgreSQL has one function with defaults in place of the overloads of this name.
bool HasDefaultsInPostgres(std::string_view name);

// The types of pg_proc.proargtypes.
std::vector<TypeId> DeclaredInputs(const Routine& routine);

// Prints a function that has no descriptor, as regproc or with `signature` as regprocedure.
std::optional<std::string> BuiltinRoutineName(uint32_t oid, bool signature, const RegNames& names);

}  // namespace steno::sql
