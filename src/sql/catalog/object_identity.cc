#include "sql/catalog/object_identity.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/catalog/extensions.h"
#include "sql/catalog/type_names.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

using Identity = SystemCatalog::ObjectIdentity;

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
      name = {IsExtensionType(id) ? "public" : "pg_catalog",
              std::string(GetType(IsTrueArray(id) ? ElementOf(id) : id).name)};
    }
    Identity out = InSchema("type", name.schema, name.name);
    // The names that the SQL standard gives have no schema.
    const bool is_standard = !IsOwnType(id) && (!shown->starts_with(name.name) ||
                                                QuoteIdentifier(name.name) != name.name ||
                                                shown->find(' ') != std::string::npos);
    if (IsTrueArray(id)) {
      out.name = QuoteIdentifier("_" + name.name);
      out.identity += "[]";
    }
    if (is_standard) out.identity = *shown;
    out.description = "type " + *shown;
    const bool is_domain = own != index_.types.end() && own->second.type->is_domain();
    out.base_type = is_domain && !IsTrueArray(id) ? Uncollated(own->second.type->base.id) : id;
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
    case kSchemaClass:
      return ObjectIdentifier::Global("schema", SchemaName(snapshot, oid));
    case kDatabaseClass:
      return ObjectIdentifier::Global("database", DatabaseName(snapshot, oid));
    case kRoleClass:
      return ObjectIdentifier::Global("role", names.RoleName(oid).value_or(""));
    case kExtensionClass: {
      const auto* const found = std::ranges::find_if(kExtensions, [&](const Extension& one) {
        return one.oid == oid || one.shown_oid() == oid;
      });
      return ObjectIdentifier::Global("extension",
                                      found == std::end(kExtensions) ? "" : found->name);
    }
    case 0:
      return Identity();
    default:
      return errors::FeatureNotSupported(
          fmt::format("identifying objects of catalog {} is not supported", address.catalog));
  }
}

}  // namespace steno::sql
