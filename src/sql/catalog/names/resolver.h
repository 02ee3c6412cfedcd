// Resolver: what a name means, by PostgreSQL's rules, for statements, DDL and the reg* types alike
// (docs/adr/0037-one-resolver.md). It never waits: a source that has yet to read a name fails with
// NeedsLoading(). Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/names/search_path.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// The namespaces. A table, a view and a composite type are in both of the first two.
enum class NameKind : uint8_t {
  kRelation,
  kType,
  kCollation,
  kRoutine,  // also operators and the other definitions
};

// What one schema has under a name.
struct SchemaEntry {
  enum class State : uint8_t {
    kMissing,
    kNoSchema,
    kClosed,  // the role may not use the schema
    kStored,
    kBuiltIn,
  };
  State state = State::kMissing;
  NamespaceEntry entry = {};  // of a built-in type or collation, only the id
  DescriptorId schema_id = 0;
  // Always set for a type that has a descriptor. A source may omit other descriptors.
  std::optional<Relation> object = {};

  // The resolver sets the rest.
  std::string schema = {};  // empty for a member of an extension, which answers to several
  size_t rank = 0;          // SearchPath::RankOf the schema; 0 for a qualified name
  bool is_array = false;    // the name is that of the type's array: _mood

  static SchemaEntry Of(Relation object, State state = State::kStored);
  bool exists() const { return state == State::kStored || state == State::kBuiltIn; }
};

// The stored names of one database, as one role sees them.
class NameSource {
 public:
  virtual ~NameSource() = default;
  virtual const SearchPath& path() const = 0;
  // `key` is a name as the namespace has it (NameInKey). An empty one asks only about the schema.
  virtual SqlResult<SchemaEntry> Look(std::string_view schema, std::string_view key) = 0;
  // For pg_catalog and information_schema. Only a statement that reads their tables needs USAGE.
  virtual SqlResult<bool> MayUseBuiltInSchema(DescriptorId /*schema*/) { return true; }
  // Returns the schema of a built-in extension, or "" if the database has not created it.
  virtual SqlResult<std::string> ExtensionSchema(std::string_view extension) = 0;
};

// Each `schema` is empty for an unqualified name. A qualified one fails with 42501 if the role may
// not use the schema; the search path skips such schemas.
class Resolver {
 public:
  explicit Resolver(NameSource* source) : source_(*source), path_(source->path()) {}

  // The state of the result is kNoSchema only for a qualified name, and never kClosed.
  // REQUIRES: `kind` is not kRoutine, unless `key` is qualified.
  SqlResult<SchemaEntry> Find(NameKind kind, std::string_view schema, std::string_view key) const;
  // Returns every stored object that the name reaches, in order. Callers that choose among
  // overloads place the built-in ones by CatalogRank and ExtensionRank.
  SqlResult<std::vector<SchemaEntry>> Candidates(NameKind kind, std::string_view schema,
                                                 std::string_view key) const;
  // These return nullopt if the name does not reach that schema.
  std::optional<size_t> CatalogRank(std::string_view schema) const;
  SqlResult<std::optional<size_t>> ExtensionRank(std::string_view schema,
                                                 std::string_view extension) const;

  // Returns where an object with an unqualified name is created; "" if the path has no such schema.
  SqlResult<std::string> CreationSchema() const;
  // As current_schemas().
  SqlResult<std::vector<std::string>> UsableSchemas(bool with_implicit) const;

  // Whether the bare name finds the object that `schema` has.
  SqlResult<bool> IsVisible(NameKind kind, std::string_view schema, std::string_view key) const;
  // Returns its name as SQL, with the schema unless it is visible.
  SqlResult<std::string> Show(NameKind kind, std::string_view schema, std::string_view key) const;

 private:
  // One step of a search.
  SqlResult<SchemaEntry> LookIn(NameKind kind, std::string_view schema, std::string_view key,
                                bool is_qualified) const;
  SqlResult<SchemaEntry> FindFirst(NameKind kind, std::string_view schema,
                                   std::string_view key) const;
  SqlResult<SchemaEntry> FindType(std::string_view schema, std::string_view name) const;
  SqlResult<bool> IsUsable(std::string_view schema) const;

  NameSource& source_;
  const SearchPath& path_;
};

// Returns the type that the name means if no stored object competes; kInvalid if there is none.
// The types of extensions answer to a bare name, to pg_catalog and to public.
TypeId FindBuiltInType(std::string_view schema, std::string_view name);
SchemaEntry EntryOfBuiltInType(TypeId type);

// Returns the part before the last one, or "".
inline std::string_view SchemaInName(const std::vector<std::string>& name) {
  return name.size() > 1 ? std::string_view(name[name.size() - 2]) : std::string_view();
}

}  // namespace steno::sql
