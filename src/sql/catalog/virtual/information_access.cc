#include "sql/catalog/virtual/information_access.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "sql/catalog/virtual/information_facts.h"
#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {
namespace {

enum class Listed : uint8_t { kRelation, kConstraint, kRoutine, kSchema };

constexpr Privileges kOwnerOnly = 0;
constexpr Privileges kAnyPrivilege = ~Privileges{0};
constexpr Privileges kBeyondSelect = ~privilege::kSelect;
constexpr Privileges kOnColumns =
    privilege::kSelect | privilege::kInsert | privilege::kUpdate | privilege::kReferences;

// Which object a row of a view is about, and which privileges reveal it.
struct ListingRule {
  std::string_view view;
  std::string_view schema;  // the view's columns that name the object
  std::string_view name;
  Privileges enough = kAnyPrivilege;
  Listed listed = Listed::kRelation;
  std::string_view column = {};
  std::string_view definition = {};  // NULL for all but the owner
};

// clang-format off
constexpr ListingRule kListingRules[] = {
    {"schemata", "schema_name", "schema_name", kAnyPrivilege, Listed::kSchema},
    {"tables", "table_schema", "table_name"},
    {"views", "table_schema", "table_name", kAnyPrivilege, Listed::kRelation, "", "view_definition"},
    {"columns", "table_schema", "table_name", kOnColumns, Listed::kRelation, "column_name"},
    {"key_column_usage", "table_schema", "table_name", kOnColumns, Listed::kRelation, "column_name"},
    {"element_types", "object_schema", "object_name", kOnColumns},
    {"table_constraints", "table_schema", "table_name", kBeyondSelect},
    {"referential_constraints", "constraint_schema", "constraint_name", kBeyondSelect, Listed::kConstraint},
    {"check_constraints", "constraint_schema", "constraint_name", kOwnerOnly, Listed::kConstraint},
    {"constraint_column_usage", "table_schema", "table_name", kOwnerOnly},
    {"constraint_table_usage", "table_schema", "table_name", kOwnerOnly},
    {"view_column_usage", "table_schema", "table_name", kOwnerOnly},
    {"view_table_usage", "table_schema", "table_name", kOwnerOnly},
    {"column_udt_usage", "table_schema", "table_name", kOnColumns, Listed::kRelation, "column_name"},
    {"column_domain_usage", "domain_schema", "domain_name", kOwnerOnly},
    {"triggers", "event_object_schema", "event_object_table", kBeyondSelect, Listed::kRelation, "", "action_condition"},
    {"triggered_update_columns", "event_object_schema", "event_object_table", kOnColumns & kBeyondSelect, Listed::kRelation, "event_object_column"},
    {"sequences", "sequence_schema", "sequence_name"},
    {"domains", "domain_schema", "domain_name", privilege::kUsage},
    {"domain_constraints", "domain_schema", "domain_name", privilege::kUsage},
    {"domain_udt_usage", "domain_schema", "domain_name", privilege::kUsage},
    {"user_defined_types", "user_defined_type_schema", "user_defined_type_name", privilege::kUsage},
    {"routines", "specific_schema", "specific_name", privilege::kExecute, Listed::kRoutine, "", "routine_definition"},
    {"parameters", "specific_schema", "specific_name", privilege::kExecute, Listed::kRoutine, "", "parameter_default"},
};
// clang-format on

class ListingFilter {
 public:
  enum class Access : uint8_t { kNone, kPrivilege, kOwner };

  ListingFilter(const ListingRule& rule, const VirtualContext& context, DescriptorId user)
      : rule_(rule), catalog_(context.snapshot), roles_(*catalog_.roles), user_(user) {
    const auto add = [&](const auto& relations) {
      for (const auto& one : relations) {
        if (one->database_id == context.database_id) Add(one);
      }
    };
    add(catalog_.tables);
    add(catalog_.views);
    add(catalog_.sequences);
    add(catalog_.types);
    add(catalog_.routines);
    for (const SchemaDescriptor& schema : catalog_.schemas) {
      if (schema.database_id == context.database_id) schemas_[schema.name] = schema.id;
    }
  }

  // Built-in objects are public.
  Access AccessTo(const std::string& schema, const std::string& name,
                  std::string_view column) const {
    if (rule_.listed == Listed::kSchema) return AccessToSchema(name);
    const auto [first, last] = objects_.equal_range({schema, name});
    // Constraints of different tables may share a name.
    Access access = first == last ? Access::kPrivilege : Access::kNone;
    for (auto it = first; it != last; ++it) {
      const auto& [relation, routine] = it->second;
      access = std::max(access, routine != nullptr ? AccessToRoutine(IdOf(relation), *routine)
                                                   : AccessToRelation(relation, column));
    }
    return access;
  }

 private:
  void Add(const Relation& relation) {
    const std::string schema = SchemaName(catalog_, SchemaOf(relation));
    const auto add = [&](const std::string& name, const Routine* routine = nullptr) {
      objects_.emplace(std::pair(schema, name), std::pair(relation, routine));
    };
    if (rule_.listed == Listed::kRelation) add(NameOf(relation));
    if (const RoutinePtr all = AsRoutine(relation);
        all != nullptr && rule_.listed == Listed::kRoutine) {
      for (const Routine& routine : all->routines) {
        add(std::string(RoutineName(*all)) + "_" + std::to_string(routine.oid), &routine);
      }
    }
    if (rule_.listed != Listed::kConstraint) return;
    if (const TablePtr table = AsTable(relation)) {
      for (const ConstraintDescriptor& constraint : table->constraints) add(constraint.name);
      ForEachNotNull(*table, [&](const std::string& name, const std::string&) { add(name); });
    } else if (const TypePtr type = AsType(relation)) {
      for (const TypeDescriptor::Check& check : type->checks) add(check.name);
    }
  }

  Access ByPrivileges(Privileges held) const {
    return (held & rule_.enough) != 0 ? Access::kPrivilege : Access::kNone;
  }

  Access AccessToSchema(const std::string& name) const {
    const auto found = schemas_.find(name);
    const bool visible = found == schemas_.end() || roles_.OwnsPlace(user_, found->second) ||
                         roles_.MayUse(user_, found->second, privilege::kUsage) ||
                         roles_.MayUse(user_, found->second, privilege::kCreate);
    return visible ? Access::kPrivilege : Access::kNone;
  }

  Access AccessToRoutine(DescriptorId all, const Routine& routine) const {
    if (roles_.Inherits(user_, routine.owner)) return Access::kOwner;
    const RelationAccess& access = catalog_.AccessOf(all);
    const auto acl = access.columns.find(routine.oid);
    if (acl == access.columns.end()) return Access::kPrivilege;
    return ByPrivileges(roles_.HeldBy(user_, routine.owner, acl->second).granted);
  }

  // Without a `column`, a privilege on any column counts.
  Access AccessToRelation(const Relation& relation, std::string_view column) const {
    if (roles_.Inherits(user_, OwnerOf(relation))) return Access::kOwner;
    const RelationAccess& access = catalog_.AccessOf(IdOf(relation));
    Privileges held = HeldOnRelation(roles_, user_, relation, access).granted;
    for (const auto& [number, acl] : access.columns) {
      if (!column.empty() && number != ColumnNumberOf(relation, column)) continue;
      held |= HeldOnColumn(roles_, user_, relation, access, number).granted;
    }
    return ByPrivileges(held);
  }

  const ListingRule& rule_;
  const CatalogSnapshot& catalog_;
  const Roles& roles_;
  const DescriptorId user_;
  std::multimap<std::pair<std::string, std::string>, std::pair<Relation, const Routine*>> objects_;
  std::map<std::string, DescriptorId> schemas_;
};

}  // namespace

void HideInaccessibleRows(const VirtualTable& table, const VirtualContext& context,
                          std::vector<Row>* rows) {
  if (table.schema_id != kInformationSchemaId) return;
  const auto* const rule = std::ranges::find(kListingRules, table.name, &ListingRule::view);
  const RoleDescriptor* const role = context.snapshot.roles->Find(context.session.user_id());
  if (rule == std::end(kListingRules) || (role != nullptr && role->superuser)) return;
  const auto position = [&](std::string_view column) {
    return static_cast<size_t>(std::ranges::find(table.columns, column, &VirtualColumn::name) -
                               table.columns.begin());
  };
  const auto text = [&](const Row& row, std::string_view column) {
    return column.empty() ? std::string() : std::string(row.at(position(column)).as_string());
  };
  const ListingFilter filter(*rule, context, role == nullptr ? kPublicRole : role->id);
  std::vector<Row> visible;
  for (Row& row : *rows) {
    const ListingFilter::Access access =
        filter.AccessTo(text(row, rule->schema), text(row, rule->name), text(row, rule->column));
    if (access == ListingFilter::Access::kNone) continue;
    if (access != ListingFilter::Access::kOwner && !rule->definition.empty()) {
      row.at(position(rule->definition)) = Datum::Null();
    }
    visible.push_back(std::move(row));
  }
  *rows = std::move(visible);
}

}  // namespace steno::sql
