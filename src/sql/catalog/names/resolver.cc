#include "sql/catalog/names/resolver.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/status_macros.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/objects/builtin_domains.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/temporary.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

using EntryState = SchemaEntry::State;

// Another name for the built-in schema steno, which no user's schema can have.
constexpr std::string_view kStenoAlias = "pg_steno";

bool HasOnlyBuiltIns(std::string_view schema) {
  return IsBuiltInSchema(schema) || schema == "information_schema" || schema == kStenoAlias;
}

// Otherwise the caller of a SECURITY DEFINER function could choose which code it runs.
bool IsSkippedUnlessNamed(NameKind kind, std::string_view schema) {
  return schema == kTemporarySchema && kind != NameKind::kRelation && kind != NameKind::kType;
}

bool IsInNamespace(NameKind kind, const SchemaEntry& found) {
  using enum NamespaceEntry::Kind;
  const NamespaceEntry::Kind stored = found.entry.kind;
  if (kind == NameKind::kType) return stored != kIndex && stored != kSequence;
  // The keys of the other kinds have a prefix.
  return kind != NameKind::kRelation || stored != kType || AsType(*found.object)->composite;
}

SchemaEntry BuiltInWithId(DescriptorId id) {
  return {.state = EntryState::kBuiltIn,
          .entry = {.kind = NamespaceEntry::Kind::kType, .id = id},
          .schema_id = kPgCatalogId};
}

SchemaEntry BuiltInEntry(NameKind kind, std::string_view schema, std::string_view key) {
  if (kind == NameKind::kRoutine) return {};
  const bool in_catalog = IsBuiltInSchema(schema);
  if (kind == NameKind::kCollation) {
    const NamedCollation* const known = in_catalog ? FindNamedCollation(NameInKey(key)) : nullptr;
    return known == nullptr ? SchemaEntry() : BuiltInWithId(known->oid);
  }
  if (schema == kStenoSchema || schema == kStenoAlias) {
    std::optional<Relation> relation = FindStenoRelation(key);
    if (!relation.has_value()) return {};
    return SchemaEntry::Of(*std::move(relation), EntryState::kBuiltIn);
  }
  if (kind == NameKind::kType && in_catalog) {
    const TypeId type = FindBuiltInType(schema, key);
    if (type != TypeId::kInvalid && !IsExtensionType(type)) return EntryOfBuiltInType(type);
  } else if (kind == NameKind::kType) {
    if (TypePtr domain = BuiltinDomain(key))
      return SchemaEntry::Of(std::move(domain), EntryState::kBuiltIn);
  }
  const VirtualTable* const table =
      FindVirtualTable(in_catalog ? kPgCatalogId : kInformationSchemaId, key);
  if (table == nullptr) return {};
  return SchemaEntry::Of(DescriptorToBind(*table), EntryState::kBuiltIn);
}

}  // namespace

SchemaEntry SchemaEntry::Of(Relation object, State state) {
  SchemaEntry out{.state = state, .entry = NamespaceEntryOf(object), .schema_id = SchemaOf(object)};
  out.object = std::move(object);
  return out;
}

TypeId FindBuiltInType(std::string_view schema, std::string_view name) {
  // The parser turns the keyword CHAR into bpchar, so this is the type of one byte.
  const TypeId type = name == "char" ? TypeId::kChar : TypeByName(name).value_or(TypeId::kInvalid);
  const bool is_there =
      schema.empty() || IsBuiltInSchema(schema) || (schema == "public" && IsExtensionType(type));
  return is_there ? type : TypeId::kInvalid;
}

SchemaEntry EntryOfBuiltInType(TypeId type) {
  return BuiltInWithId(static_cast<DescriptorId>(type));
}

SqlResult<SchemaEntry> Resolver::LookIn(NameKind kind, std::string_view schema,
                                        std::string_view key, bool is_qualified) const {
  SchemaEntry found;
  if (!is_qualified && IsSkippedUnlessNamed(kind, schema)) return found;
  if (HasOnlyBuiltIns(schema)) {
    found = BuiltInEntry(kind, schema, key);
    // As in PostgreSQL, an unqualified name always reaches pg_catalog.
    const bool needs_usage =
        schema == "information_schema" || (is_qualified && schema == "pg_catalog");
    if (kind == NameKind::kRelation && found.exists() && needs_usage) {
      ASSIGN_OR_RETURN(const bool is_open, source_.MayUseBuiltInSchema(found.schema_id));
      if (!is_open) found = {.state = EntryState::kClosed};
    }
  } else {
    ASSIGN_OR_RETURN(found, source_.Look(schema, key));
    if (found.exists() && !IsInNamespace(kind, found)) found = {};
    // Users may have a schema of that name, whose objects come first.
    if (is_qualified && schema == kStenoSchema && !found.exists()) {
      SchemaEntry built_in = BuiltInEntry(kind, schema, key);
      if (built_in.exists()) found = std::move(built_in);
    }
  }
  if (is_qualified && found.state == EntryState::kClosed)
    return errors::InsufficientPrivilege("permission denied for schema " + std::string(schema));
  if (!found.exists()) return is_qualified ? found : SchemaEntry();
  found.schema = schema;
  found.rank = is_qualified ? 0 : *path_.RankOf(schema);
  return found;
}

SqlResult<SchemaEntry> Resolver::FindFirst(NameKind kind, std::string_view schema,
                                           std::string_view key) const {
  if (!schema.empty()) return LookIn(kind, schema, key, /*is_qualified=*/true);
  for (const std::string& one : path_.searched_) {
    ASSIGN_OR_RETURN(SchemaEntry found, LookIn(kind, one, key, /*is_qualified=*/false));
    if (found.exists()) return found;
  }
  return SchemaEntry();
}

SqlResult<SchemaEntry> Resolver::FindType(std::string_view schema, std::string_view name) const {
  ASSIGN_OR_RETURN(SchemaEntry found, FindFirst(NameKind::kType, schema, name));
  if (found.state == EntryState::kBuiltIn) return found;
  if (!found.exists() && name.size() > 1 && name[0] == '_') {
    ASSIGN_OR_RETURN(found, FindFirst(NameKind::kType, schema, name.substr(1)));
    // The built-in arrays have names of their own.
    if (found.exists() && !found.object.has_value()) return SchemaEntry();
    found.is_array = found.exists();
  }
  const TypeId member = FindBuiltInType("", name);
  if (!IsExtensionType(member)) return found;
  // Where the extension is matters only if the name competes, or has another schema than public.
  if (!found.exists() && FindBuiltInType(schema, name) == member) return EntryOfBuiltInType(member);
  ASSIGN_OR_RETURN(const std::optional<size_t> rank,
                   ExtensionRank(schema, ExtensionOfType(member)));
  const bool comes_first = rank.has_value() && (!found.exists() || *rank <= found.rank);
  return comes_first ? EntryOfBuiltInType(member) : found;
}

SqlResult<SchemaEntry> Resolver::Find(NameKind kind, std::string_view schema,
                                      std::string_view key) const {
  return kind == NameKind::kType ? FindType(schema, key) : FindFirst(kind, schema, key);
}

SqlResult<std::vector<SchemaEntry>> Resolver::Candidates(NameKind kind, std::string_view schema,
                                                         std::string_view key) const {
  std::vector<SchemaEntry> all;
  // All that is missing is asked for at once.
  bool needs_loading = false;
  const std::string named(schema);
  for (const std::string& one : named.empty() ? std::span(path_.searched_) : std::span(&named, 1)) {
    SqlResult<SchemaEntry> found = LookIn(kind, one, key, !schema.empty());
    if (!found.has_value() && !IsNeedsLoading(found.error())) return std::move(found).error();
    needs_loading = needs_loading || !found.has_value();
    if (found.has_value() && found->state == EntryState::kStored) all.push_back(*std::move(found));
  }
  if (needs_loading) return NeedsLoading();
  return all;
}

std::optional<size_t> Resolver::CatalogRank(std::string_view schema) const {
  if (schema.empty()) return path_.RankOf("pg_catalog");
  return IsBuiltInSchema(schema) ? std::optional<size_t>(0) : std::nullopt;
}

SqlResult<std::optional<size_t>> Resolver::ExtensionRank(std::string_view schema,
                                                         std::string_view extension) const {
  ASSIGN_OR_RETURN(const std::string place, source_.ExtensionSchema(extension));
  if (place.empty()) return std::optional<size_t>();
  if (schema.empty()) return path_.RankOf(place);
  return schema == place ? std::optional<size_t>(0) : std::nullopt;
}

SqlResult<bool> Resolver::IsUsable(std::string_view schema) const {
  if (schema.empty() || schema == kStenoAlias) return false;
  if (HasOnlyBuiltIns(schema)) return true;
  ASSIGN_OR_RETURN(const SchemaEntry found, source_.Look(schema, ""));
  return found.state != EntryState::kNoSchema && found.state != EntryState::kClosed;
}

SqlResult<std::string> Resolver::CreationSchema() const {
  for (const std::string& schema : path_.listed_) {
    // It is made when it is first needed.
    if (schema == kTemporarySchema) return schema;
    ASSIGN_OR_RETURN(const bool is_usable, IsUsable(schema));
    if (is_usable) return schema;
  }
  return std::string();
}

SqlResult<std::vector<std::string>> Resolver::UsableSchemas(bool with_implicit) const {
  ASSIGN_OR_RETURN(const std::string first, CreationSchema());
  std::vector<std::string> schemas;
  for (const std::string& schema : path_.searched_) {
    if (!with_implicit && std::ranges::count(path_.listed_, schema) == 0) continue;
    ASSIGN_OR_RETURN(const bool is_usable, IsUsable(schema));
    if (is_usable || schema == first) schemas.push_back(schema);
  }
  return schemas;
}

SqlResult<bool> Resolver::IsVisible(NameKind kind, std::string_view schema,
                                    std::string_view key) const {
  ASSIGN_OR_RETURN(const SchemaEntry found, Find(kind, "", key));
  return found.exists() && !found.is_array && found.schema == schema;
}

SqlResult<std::string> Resolver::Show(NameKind kind, std::string_view schema,
                                      std::string_view key) const {
  ASSIGN_OR_RETURN(const bool is_visible, IsVisible(kind, schema, key));
  return (is_visible ? "" : QuoteIdentifier(schema) + ".") + QuoteIdentifier(NameInKey(key));
}

}  // namespace steno::sql
