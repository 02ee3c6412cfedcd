#include "sql/catalog/describe/object_identity.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/describe/definition_names.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/objects/extensions.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/rows/vector_classes.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

using Identity = SystemCatalog::ObjectIdentity;

constexpr uint32_t kOperatorClassCatalog = 2616;
constexpr uint32_t kOperatorFamilyCatalog = 2753;
constexpr uint32_t kDictionaryCatalog = 3600;
constexpr uint32_t kConfigurationCatalog = 3602;
constexpr uint32_t kTemplateCatalog = 3764;

class ObjectIdentifier {
 public:
  ObjectIdentifier(const CatalogSnapshot& snapshot, const SnapshotIndex& index,
                   const SystemCatalog& names)
      : snapshot_(snapshot), index_(index), names_(names) {}

  Identity OfRelation(uint32_t oid, uint32_t column) const {
    const auto named = index_.relations.find(oid);
    if (named == index_.relations.end()) return {.kind = "relation"};
    const auto relation = index_.by_id.find(oid);
    const bool has_columns = relation != index_.by_id.end();
    const std::string_view kind = has_columns                    ? KindOf(relation->second)
                                  : index_.indexes.contains(oid) ? "index"
                                                                 : "table";
    Identity out = InSchema(kind, named->second.schema, named->second.name);
    out.description = fmt::format("{} {}", kind, *names_.NameOf(TypeId::kRegClass, oid));
    if (column == 0) return out;
    const std::string name = has_columns ? ColumnName(relation->second, column) : "";
    if (name.empty()) return {.kind = out.kind + " column"};
    out.kind += " column";
    out.identity += "." + QuoteIdentifier(name);
    out.description = fmt::format("column {} of {}", name, out.description);
    return out;
  }

  Identity OfType(uint32_t oid) const {
    const std::optional<std::string> shown = names_.NameOf(TypeId::kRegType, oid);
    if (!shown.has_value()) return {.kind = "type"};
    const TypeId id{oid};
    const auto own = index_.types.find(static_cast<uint32_t>(EnumOf(id)));
    const auto relation = index_.relations.find(RelationOfRowType(oid));
    SnapshotIndex::Name name;
    if (relation != index_.relations.end()) {
      name = relation->second;
    } else if (own != index_.types.end()) {
      name = {own->second.schema, own->second.type->name};
    } else {
      name = {
          IsExtensionType(id) ? names_.PlaceOfExtension(ExtensionOfType(id)).schema : "pg_catalog",
          std::string(GetType(IsTrueArray(id) ? ElementOf(id) : id).name)};
    }
    Identity out = InSchema("type", name.schema, name.name);
    // The names that the SQL standard gives have no schema.
    const bool is_standard =
        !IsOwnType(id) && !IsBuiltinDomain(oid) &&
        (!shown->starts_with(name.name) || QuoteIdentifier(name.name) != name.name ||
         shown->find(' ') != std::string::npos);
    const bool is_array = IsTrueArray(id) || IsDomainArray(oid);
    if (is_array) {
      out.name = QuoteIdentifier("_" + name.name);
      out.identity += "[]";
    }
    if (is_standard) out.identity = *shown;
    out.description = "type " + *shown;
    const bool is_domain = own != index_.types.end() && own->second.type->is_domain();
    out.base_type = is_domain && !is_array ? Uncollated(own->second.type->base.id) : id;
    return out;
  }

  Identity OfRoutine(uint32_t oid) const {
    const std::optional<std::string> shown = names_.NameOf(TypeId::kRegProcedure, oid);
    if (!shown.has_value()) return {.kind = "routine"};
    const auto own = index_.routines.find(oid);
    const Routine* const routine = own == index_.routines.end() ? nullptr : own->second->Find(oid);
    Identity out{.kind = routine == nullptr               ? "function"
                         : routine->procedure             ? "procedure"
                         : routine->aggregate.has_value() ? "aggregate"
                                                          : "function"};
    out.description = "function " + *shown;
    if (routine == nullptr) {
      out.schema = "pg_catalog";
      out.identity = "pg_catalog." + *shown;
      return out;
    }
    out.schema = QuoteIdentifier(SchemaName(snapshot_, own->second->schema_id));
    std::vector<std::string> types;
    for (const Routine::Parameter& parameter : routine->parameters) {
      if (parameter.mode == 'o' || parameter.mode == 't') continue;
      types.push_back(OfType(static_cast<uint32_t>(Uncollated(parameter.type.id))).identity);
    }
    out.identity = fmt::format("{}.{}({})", out.schema, QuoteIdentifier(RoutineName(*own->second)),
                               fmt::join(types, ","));
    return out;
  }

  Identity OfConstraint(uint32_t oid) const {
    if (const auto found = index_.constraints.find(oid); found != index_.constraints.end()) {
      const auto [table, constraint] = found->second;
      Identity out = OnRelation("constraint", constraint->name, table->id);
      out.kind = "table constraint";
      out.schema = OfRelation(table->id, 0).schema;
      return out;
    }
    for (const auto& [id, own] : index_.types) {
      const auto check = std::ranges::find(own.type->checks, oid, &TypeDescriptor::Check::oid);
      if (check == own.type->checks.end()) continue;
      const Identity domain = OfType(id);
      return {.kind = "domain constraint",
              .schema = domain.schema,
              .identity = fmt::format("{} on {}", QuoteIdentifier(check->name), domain.identity),
              .description = "constraint " + check->name};
    }
    return {.kind = "constraint"};
  }

  Identity OfTrigger(uint32_t oid) const {
    const auto found = index_.triggers.find(oid);
    if (found == index_.triggers.end()) return {.kind = "trigger"};
    const TablePtr table = AsTable(found->second);
    const auto& all = table != nullptr ? table->triggers : AsView(found->second)->triggers;
    return OnRelation("trigger", std::ranges::find(all, oid, &TriggerDescriptor::oid)->name,
                      IdOf(found->second));
  }

  Identity OfRule(uint32_t oid) const {
    for (const auto& [id, relation] : index_.by_id) {
      if (RuleOid(id) == oid && index_.relations.contains(id)) {
        return OnRelation("rule", "_RETURN", id);
      }
    }
    return {.kind = "rule"};
  }

  Identity OfDefault(uint32_t oid) const {
    for (const TablePtr& table : snapshot_.tables) {
      if (!index_.relations.contains(table->id)) continue;
      for (const ColumnDescriptor& column : table->columns) {
        if (DefaultOid(table->id, column.id) != oid || column.default_expr.empty()) continue;
        const Identity owner = OfRelation(table->id, column.id);
        return {.kind = "default value",
                .identity = "for " + owner.identity,
                .description = "default value for " + owner.description};
      }
    }
    return {.kind = "default value"};
  }

  Identity OfPolicy(uint32_t oid) const {
    for (const auto& [table, access] : snapshot_.access) {
      const auto policy = std::ranges::find(access.policies, oid, &Policy::oid);
      if (policy != access.policies.end() && index_.relations.contains(table))
        return OnRelation("policy", policy->name, table);
    }
    return {.kind = "policy"};
  }

  Identity OfCollation(uint32_t oid) const {
    const auto name = CollationNameOf(snapshot_, oid);
    return name.has_value() ? InSchema("collation", name->first, name->second)
                            : Global("collation", "");
  }

  Identity OfEventTrigger(uint32_t oid) const {
    for (const auto& [database, triggers] : snapshot_.event_triggers) {
      const auto found = std::ranges::find(*triggers, oid, &EventTrigger::oid);
      if (found != triggers->end()) return Global("event trigger", found->name);
    }
    return Global("event trigger", "");
  }

  // For a publication, or one of its tables or schemas.
  Identity OfPublished(uint32_t catalog, uint32_t oid) const {
    const std::string kind = catalog == kPublicationClass      ? "publication"
                             : catalog == kPublishedTableClass ? "publication relation"
                                                               : "publication namespace";
    for (const auto& [database, publications] : snapshot_.publications) {
      for (const Publication& one : *publications) {
        if (catalog == kPublicationClass && one.oid == oid) return Global(kind, one.name);
        const auto table = std::ranges::find(one.tables, oid, &Publication::Table::oid);
        const auto schema = std::ranges::find(one.schemas, oid, &Publication::Schema::oid);
        Identity member;
        if (catalog == kPublishedTableClass && table != one.tables.end()) {
          member = OfRelation(table->table, 0);
        } else if (catalog == kPublishedSchemaClass && schema != one.schemas.end()) {
          member = Global("schema", SchemaName(snapshot_, schema->schema));
        }
        if (member.identity.empty()) continue;
        const std::string in = " in publication " + one.name;
        return {.kind = kind,
                .identity = member.identity + in,
                .description = "publication of " + member.description + in};
      }
    }
    return {.kind = kind};
  }

  // For a user-defined operator or cast, which `all` holds.
  Identity OfOperatorOrCast(const DefinitionDescriptor& all, uint32_t oid) const {
    const std::vector<TypeId> types = DeclaredSignature(*all.Find(oid));
    const Identity left = OfType(static_cast<uint32_t>(types.front()));
    const Identity right = OfType(static_cast<uint32_t>(types.back()));
    if (all.definition_class() == DefinitionClass::kCast) {
      const auto shown = [&](TypeId type) {
        return names_.NameOf(TypeId::kRegType, static_cast<uint32_t>(type)).value_or("");
      };
      return {.kind = "cast",
              .identity = fmt::format("({} AS {})", left.identity, right.identity),
              .description = fmt::format("cast from {} to {}", shown(types[0]), shown(types[1]))};
    }
    const std::optional<std::string> shown = names_.NameOf(TypeId::kRegOperator, oid);
    if (!shown.has_value()) return {.kind = "operator"};
    const std::string schema = QuoteIdentifier(SchemaName(snapshot_, all.schema_id));
    return {.kind = "operator",
            .schema = schema,
            .identity = fmt::format("{}.{}({},{})", schema, NameInKey(all.name),
                                    types.size() == 1 ? "NONE" : left.identity, right.identity),
            .description = "operator " + *shown};
  }

  // `type` is regconfig or regdictionary.
  Identity OfSearchObject(TypeId type, uint32_t oid) const {
    const std::string_view kind = NounOf(SearchClassOf(type));
    if (const std::optional<std::string> built_in = SearchNameOf(type, oid)) {
      return oid == kUnaccentDictionary
                 ? InSchema(kind, names_.PlaceOfExtension("unaccent").schema, "unaccent")
                 : InSchema(kind, "pg_catalog", *built_in);
    }
    const std::optional<std::string> shown = names_.NameOf(type, oid);
    if (!shown.has_value()) return Global(kind, "");
    const DefinitionDescriptor& all = *HolderOfDefinition(snapshot_, oid);
    Identity out = InSchema(kind, SchemaName(snapshot_, all.schema_id), NameInKey(all.name));
    out.description = fmt::format("{} {}", kind, *shown);
    return out;
  }

  static Identity OfSearchTemplate(uint32_t oid) {
    constexpr std::string_view kKind = "text search template";
    for (const auto& [name, id] : kSearchTemplates) {
      if (static_cast<uint32_t>(id) != oid) continue;
      return InSchema(kKind, name == "unaccent" ? "public" : "pg_catalog", name);
    }
    return Global(kKind, "");
  }

  // For an operator class or family. `id` is where a class of vectors has that OID.
  template <typename BuiltIn>
  static Identity OfIndexSupport(std::string_view kind, std::span<const BuiltIn> built_in,
                                 uint32_t OperatorClass::* id, uint32_t oid) {
    const auto identify = [&](std::string_view schema, const auto& one) {
      const auto* const method = std::ranges::find(kIndexMethods, one.method, &IndexMethod::oid);
      Identity out = InSchema(kind, schema, one.name);
      out.identity += fmt::format(" USING {}", method->name);
      out.description += fmt::format(" for access method {}", method->name);
      return out;
    };
    for (const OperatorClass& one : VectorClasses()) {
      if (one.*id == oid) return identify("public", one);
    }
    const auto found = std::ranges::find(built_in, oid, &BuiltIn::oid);
    return found == built_in.end() ? Global(kind, "") : identify("pg_catalog", *found);
  }

  // An object that is in no schema. `name` is empty if it does not exist.
  static Identity Global(std::string_view kind, std::string_view name) {
    if (name.empty()) return {.kind = std::string(kind)};
    return {.kind = std::string(kind),
            .name = QuoteIdentifier(name),
            .identity = QuoteIdentifier(name),
            .description = fmt::format("{} {}", kind, name)};
  }

 private:
  static Identity InSchema(std::string_view kind, std::string_view schema, std::string_view name) {
    Identity out = Global(kind, name);
    out.schema = QuoteIdentifier(schema);
    out.identity = out.schema + "." + out.name;
    return out;
  }

  Identity OnRelation(std::string_view kind, std::string_view name, uint32_t relation) const {
    const Identity owner = OfRelation(relation, 0);
    return {.kind = std::string(kind),
            .identity = fmt::format("{} on {}", QuoteIdentifier(name), owner.identity),
            .description = fmt::format("{} {} on {}", kind, name, owner.description)};
  }

  const CatalogSnapshot& snapshot_;
  const SnapshotIndex& index_;
  const SystemCatalog& names_;
};

}  // namespace

SqlResult<Identity> IdentifyObjectAt(const ObjectAddressInCatalog& address,
                                     const CatalogSnapshot& snapshot, const SnapshotIndex& index,
                                     const SystemCatalog& names) {
  const ObjectIdentifier identifier(snapshot, index, names);
  const uint32_t oid = address.oid;
  switch (address.catalog) {
    case kRelationClass:
      return identifier.OfRelation(oid, address.column);
    case kTypeClass:
      return identifier.OfType(oid);
    case kRoutineClass:
      return identifier.OfRoutine(oid);
    case kConstraintClass:
      return identifier.OfConstraint(oid);
    case kTriggerClass:
      return identifier.OfTrigger(oid);
    case kRewriteClass:
      return identifier.OfRule(oid);
    case kAttrdefClass:
      return identifier.OfDefault(oid);
    case kPolicyClass:
      return identifier.OfPolicy(oid);
    case kCollationClass:
      return identifier.OfCollation(oid);
    case kEventTriggerClass:
      return identifier.OfEventTrigger(oid);
    case kPublicationClass:
    case kPublishedTableClass:
    case kPublishedSchemaClass:
      return identifier.OfPublished(address.catalog, oid);
    case kSchemaClass:
      return ObjectIdentifier::Global("schema", SchemaName(snapshot, oid));
    case kDatabaseClass:
      return ObjectIdentifier::Global("database", DatabaseName(snapshot, oid));
    case kTablespaceClass:
      return ObjectIdentifier::Global(
          "tablespace", oid == 0 ? "" : TablespaceName(snapshot, TablespaceWithOid(oid)));
    case kRoleClass:
      return ObjectIdentifier::Global("role", names.RoleName(oid).value_or(""));
    case kExtensionClass: {
      const auto* const found = std::ranges::find_if(kExtensions, [&](const Extension& one) {
        return one.oid == oid || one.shown_oid() == oid;
      });
      return ObjectIdentifier::Global("extension",
                                      found == std::end(kExtensions) ? "" : found->name);
    }
    case kConfigurationCatalog:
      return identifier.OfSearchObject(kRegConfigType, oid);
    case kDictionaryCatalog:
      return identifier.OfSearchObject(kRegDictionaryType, oid);
    case kTemplateCatalog:
      return ObjectIdentifier::OfSearchTemplate(oid);
    case kOperatorClassCatalog:
      return ObjectIdentifier::OfIndexSupport("operator class", OperatorClasses(),
                                              &OperatorClass::oid, oid);
    case kOperatorFamilyCatalog:
      return ObjectIdentifier::OfIndexSupport("operator family", OperatorFamilies(),
                                              &OperatorClass::family, oid);
    case 0:
      return Identity();
    default:
      if (const DefinitionDescriptor* const all = HolderOfDefinition(snapshot, oid);
          all != nullptr && SystemCatalogOf(all->definition_class()) == address.catalog) {
        return identifier.OfOperatorOrCast(*all, oid);
      }
      return errors::FeatureNotSupported(
          fmt::format("identifying objects of catalog {} is not supported", address.catalog));
  }
}

}  // namespace steno::sql
