// SnapshotNames: the resolver over a snapshot, for the reg* types and the functions that print
// names. It uses the path and the role that the session has at the time of each call. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/names/resolver.h"
#include "sql/catalog/snapshot/snapshot_index.h"
#include "sql/expr/function_host.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class SnapshotNames {
 public:
  using Name = std::vector<std::string>;  // the parts of a dotted name
  // The input types as pg_type has them; nullopt matches every overload.
  using Inputs = std::optional<std::vector<TypeId>>;

  // All arguments must outlive this object.
  SnapshotNames(const CatalogSnapshot* snapshot, const SnapshotIndex* index,
                const FunctionHost* session)
      : snapshot_(*snapshot), index_(*index), session_(*session) {}

  // As Resolver has them.
  SqlResult<SchemaEntry> Find(NameKind kind, std::string_view schema, std::string_view key) const;
  SqlResult<std::vector<SchemaEntry>> Candidates(std::string_view schema,
                                                 std::string_view key) const;
  std::optional<size_t> CatalogRank(std::string_view schema) const;
  bool IsVisible(NameKind kind, std::string_view schema, std::string_view key) const;
  std::string Show(NameKind kind, std::string_view schema, std::string_view key) const;
  std::vector<std::string> UsableSchemas(bool with_implicit) const;
  // Equal for two sessions only if they print all names of the snapshot alike.
  std::string Viewpoint() const;

  // How to print the members of a built-in extension, so that the names lead back to them.
  ExtensionPlace PlaceOfExtension(std::string_view extension) const;
  // As RegNames has it.
  bool IsHidden(const BuiltInCall& call) const;

  // These parse `text`, and fail with 42P01, 42704, 42883 or 42501.
  SqlResult<uint32_t> RelationOid(std::string_view text) const;
  SqlResult<uint32_t> TypeOid(std::string_view text) const;
  SqlResult<uint32_t> RoutineOid(std::string_view text) const;

  // Returns 0 unless the name means a routine with a descriptor.
  SqlResult<uint32_t> FindRoutine(const Name& name, const Inputs& inputs) const;

 private:
  class Source;

  // Returns the rank of the built-in function with exactly this signature, if the name reaches one.
  std::optional<size_t> RankOfBuiltIn(const Name& name, const std::vector<TypeId>& inputs) const;
  uint32_t FindBuiltinRoutine(const Name& name, const Inputs& inputs) const;

  const CatalogSnapshot& snapshot_;
  const SnapshotIndex& index_;
  const FunctionHost& session_;
};

// Whether PostgreSQL has one function with defaults in place of the overloads of this name.
bool HasDefaultsInPostgres(std::string_view name);

// The types of pg_proc.proargtypes.
std::vector<TypeId> DeclaredInputs(const Routine& routine);

// Prints a function that has no descriptor, as regproc or with `signature` as regprocedure.
std::optional<std::string> BuiltinRoutineName(uint32_t oid, bool signature, const RegNames& names);

}  // namespace steno::sql
