#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_join.h"
#include "sql/catalog/access/asked_privileges.h"
#include "sql/catalog/access/database_owner.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/describe/definition_names.h"
#include "sql/catalog/describe/definition_texts.h"
#include "sql/catalog/describe/object_identity.h"
#include "sql/catalog/describe/relation_facts.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/routine_text.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/names/snapshot_names.h"
#include "sql/catalog/objects/builtin_triggers.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/snapshot/snapshot_index.h"
#include "sql/catalog/virtual/builtin_privilege_rows.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/extension_names.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/extension_types.h"
#include "sql/types/own_types.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

class SnapshotCatalog final : public SystemCatalog {
 public:
  SnapshotCatalog(const CatalogSnapshot* snapshot, const FunctionHost* session,
                  QueryTextsMaker texts)
      : snapshot_(*snapshot),
        database_id_(session->database_id()),
        session_(*session),
        make_texts_(texts),
        index_(SnapshotIndex::Of(*snapshot, database_id_)),
        lookup_(snapshot, index_.get(), session) {}

  const std::vector<EnumLabel>* LabelsOf(TypeId type) const override {
    const auto it = index_->types.find(static_cast<uint32_t>(type));
    return it == index_->types.end() || it->second.type->is_domain() ? nullptr
                                                                     : &it->second.type->labels;
  }
  const std::vector<TypeField>* FieldsOf(TypeId type) const override {
    const auto it = index_->types.find(static_cast<uint32_t>(EnumOf(type)));
    return it == index_->types.end() || !it->second.type->composite ? nullptr
                                                                    : &it->second.type->fields;
  }
  std::string OwnTypeName(TypeId type) const override {
    const DescriptorId relation = RelationOfRowType(static_cast<uint32_t>(type));
    if (index_->relations.contains(relation)) return RowTypeName(relation);
    const auto it = index_->types.find(static_cast<uint32_t>(EnumOf(type)));
    if (it == index_->types.end())
      return definitions().OwnCollationName(static_cast<uint32_t>(type)).value_or("");
    return lookup_.Show(NameKind::kType, it->second.schema, it->second.type->name);
  }

  std::optional<std::string> NameOf(TypeId reg_type, uint32_t oid) const override {
    switch (reg_type) {
      case TypeId::kRegClass: {
        const auto it = index_->relations.find(oid);
        if (it == index_->relations.end()) return NameOfStenoRelation(oid);
        return lookup_.Show(NameKind::kRelation, it->second.schema, it->second.name);
      }
      case TypeId::kRegNamespace: {
        const std::string name = SchemaName(snapshot_, oid);
        if (name.empty()) return std::nullopt;
        return QuoteIdentifier(name);
      }
      case TypeId::kRegRole: {
        const std::optional<std::string> name = RoleName(oid);
        if (!name.has_value()) return std::nullopt;
        return QuoteIdentifier(*name);
      }
      case TypeId::kRegType:
        return TypeNameOf(TypeId{oid});
      case TypeId::kRegProc:
      case TypeId::kRegProcedure: {
        const bool signature = reg_type == TypeId::kRegProcedure;
        const std::optional<std::string> builtin = BuiltinRoutineName(oid, signature, *this);
        return builtin.has_value() ? builtin : NameOfRoutine(oid, signature);
      }
      default:
        return definitions().NameOf(reg_type, oid, *this);
    }
  }

  SqlResult<uint32_t> OidOf(TypeId reg_type, std::string_view name) const override {
    const std::vector<std::string> parts = SplitRelationName(name);
    // Errors show names without their quotes.
    const std::string shown = absl::StrJoin(parts, ".");
    switch (reg_type) {
      case TypeId::kRegClass:
        return lookup_.RelationOid(name);
      case TypeId::kRegNamespace:
        for (const SchemaDescriptor& s : snapshot_.schemas) {
          if (s.name == parts.back() && s.database_id == database_id_) return s.id;
        }
        if (parts.back() == "pg_catalog") return kPgCatalogId;
        if (parts.back() == "information_schema") return kInformationSchemaId;
        return errors::UndefinedSchema(shown);
      case TypeId::kRegRole:
        if (const auto oid = RoleOid(parts.back()); oid.has_value()) return *oid;
        return errors::UndefinedRole(shown);
      case TypeId::kRegType:
        return lookup_.TypeOid(name);
      case TypeId::kRegProc:
      case TypeId::kRegProcedure:
        return lookup_.RoutineOid(name);
      default:
        return definitions().OidOf(reg_type, name, *this);
    }
  }

  bool IsVisible(uint32_t relation_oid) const override {
    const auto it = index_->relations.find(relation_oid);
    return it != index_->relations.end() &&
           lookup_.IsVisible(NameKind::kRelation, it->second.schema, it->second.name);
  }

  bool IsDefinitionVisible(uint32_t oid) const override {
    return oid < kFirstUserId || definitions().IsVisible(oid);
  }

  ExtensionPlace PlaceOfExtension(std::string_view extension) const override {
    return lookup_.PlaceOfExtension(extension);
  }

  bool IsHidden(const BuiltInCall& call) const override { return lookup_.IsHidden(call); }

  bool IsTypeVisible(uint32_t type_oid) const override {
    if (IsExtensionType(TypeId{type_oid}))
      return PlaceOfExtension(ExtensionOfType(TypeId{type_oid})).visible;
    if (const DescriptorId relation = RelationOfRowType(type_oid)) {
      const auto it = index_->relations.find(relation);
      return it != index_->relations.end() &&
             lookup_.IsVisible(NameKind::kType, it->second.schema, it->second.name);
    }
    // An array type is where its elements are.
    const auto it = index_->types.find(static_cast<uint32_t>(EnumOf(TypeId{type_oid})));
    if (it == index_->types.end())
      return !IsOwnType(TypeId{type_oid}) && !IsHiddenBuiltIn(TypeId{type_oid});
    return lookup_.IsVisible(NameKind::kType, it->second.schema, it->second.type->name);
  }

  std::optional<std::string> IndexDefinition(uint32_t index_oid, int column,
                                             bool pretty) const override {
    const auto it = index_->indexes.find(index_oid);
    if (it == index_->indexes.end()) return std::nullopt;
    const auto& [table, index] = it->second;
    return IndexDefinitionOf(snapshot_, *table, *index, column, pretty, texts(),
                             pretty && IsVisible(table->id));
  }

  std::optional<std::string> ConstraintDefinition(uint32_t constraint_oid,
                                                  bool pretty) const override {
    const auto it = index_->constraints.find(constraint_oid);
    if (it == index_->constraints.end()) return DomainCheckOrNotNull(constraint_oid, pretty);
    return ConstraintDefinitionOf(snapshot_, *it->second.first, *it->second.second, pretty,
                                  texts());
  }

  std::optional<std::string> RoutineText(uint32_t oid, RoutinePart part) const override {
    const RoutineDescriptor* const all = FindRoutines(oid);
    if (all == nullptr) return BuiltinRoutineText(oid, part, *this);
    const Routine& routine = *all->Find(oid);
    const bool none = (part == RoutinePart::kBody && !routine.has_standard_body()) ||
                      (part == RoutinePart::kResult && routine.procedure);
    if (none) return std::nullopt;
    return RoutineTextOf(*all, routine, part, SchemaName(snapshot_, all->schema_id), texts(),
                         [this](TypeId type, DescriptorId row_of) {
                           if (row_of != 0) return RowTypeName(row_of);
                           return WithOwnNames(QualifiedType(type, *this), *this,
                                               MarkerContext::kSql);
                         });
  }

  std::optional<std::string> TriggerDefinition(uint32_t oid, bool pretty) const override {
    std::optional<std::string> out;
    const auto look = [&](const sql::Relation& relation,
                          const std::vector<TriggerDescriptor>& triggers) {
      for (const TriggerDescriptor& trigger : triggers) {
        if (trigger.oid != oid) continue;
        const SnapshotIndex::Name& table = index_->relations.at(IdOf(relation));
        std::string name = QuoteIdentifier(table.name);
        if (!pretty || !IsVisible(IdOf(relation))) {
          name.insert(0, QuoteIdentifier(table.schema) + ".");
        }
        out = TriggerTextOf(trigger, relation, name,
                            BuiltinTrigger(trigger.function) != nullptr
                                ? std::string(RoutineName(*BuiltinTrigger(trigger.function)))
                                : NameOfRoutine(trigger.function_oid, false).value_or(""),
                            texts(), pretty);
      }
    };
    const auto relation = index_->triggers.find(oid);
    if (relation == index_->triggers.end()) return out;
    const TablePtr table = AsTable(relation->second);
    look(relation->second, table != nullptr ? table->triggers : AsView(relation->second)->triggers);
    return out;
  }

  std::optional<std::string> ViewDefinition(uint32_t oid, bool pretty) const override {
    if (!index_->by_id.contains(oid)) return std::nullopt;  // the snapshot has all databases
    std::vector<std::string> columns;
    for (const ViewPtr& view : snapshot_.views) {
      if (view->id != oid) continue;
      for (const ViewDescriptor::Column& column : view->columns) columns.push_back(column.name);
      return texts().Query(oid, view->query, columns, pretty);
    }
    const TableDescriptor* const table = FindTableById(snapshot_, oid);
    if (table == nullptr || !table->is_materialized_view()) return std::nullopt;
    for (const ColumnDescriptor& column : table->columns) {
      if (IsShown(column)) columns.push_back(column.name);
    }
    return texts().Query(oid, table->query, columns, pretty);
  }

  std::optional<std::string> RuleDefinition(uint32_t oid, bool pretty) const override {
    for (const auto& [id, relation] : index_->relations) {
      const auto query = RuleOid(id) == oid ? ViewDefinition(id, pretty) : std::nullopt;
      const bool bare = pretty && IsVisible(id);
      if (query.has_value()) return RuleText(bare ? "" : relation.schema, relation.name, *query);
    }
    return std::nullopt;
  }

  std::optional<std::string> RoleName(uint32_t oid) const override {
    const RoleDescriptor* const role = snapshot_.roles->Find(oid);
    return role == nullptr ? std::nullopt : std::optional(role->name);
  }

  std::optional<uint32_t> RoleOid(std::string_view name) const override {
    if (name == "public") return kPublicRole;
    const RoleDescriptor* const role = snapshot_.roles->Find(name);
    return role == nullptr ? std::nullopt : std::optional(role->id);
  }

  SqlResult<bool> HasRole(std::optional<uint32_t> role, uint32_t of,
                          std::string_view how) const override {
    ASSIGN_OR_RETURN(const std::vector<AskedRole> asked, AskedRoles(how));
    const Roles& roles = *snapshot_.roles;
    const DescriptorId who = role.value_or(CurrentRole());
    return std::ranges::any_of(asked, [&](const AskedRole& one) {
      return one.admin   ? roles.Administers(who, of)
             : one.usage ? InheritsInDatabase(roles, session_.database_id(), who, of)
             : one.set   ? MayBecomeInDatabase(roles, session_.database_id(), who, of)
                         : IsMemberInDatabase(roles, session_.database_id(), who, of);
    });
  }

  SqlResult<std::optional<bool>> HasPrivilege(const PrivilegeQuestion& question) const override {
    ASSIGN_OR_RETURN(const std::vector<AskedPrivilege> asked,
                     AskedPrivileges(question.privileges, question.kind));
    const bool of_relation = question.kind == 'r' || question.kind == 's' || question.kind == 'c';
    return of_relation ? HasOnRelation(question, asked) : HasElsewhere(question, asked);
  }

  static std::optional<bool> HoldsAny(const Roles::Held& held,
                                      const std::vector<AskedPrivilege>& asked) {
    return std::ranges::any_of(asked, [&](const AskedPrivilege& one) {
      return ((one.grantable ? held.grantable : held.granted) & one.privilege) != 0;
    });
  }

  SqlResult<std::optional<bool>> HasElsewhere(const PrivilegeQuestion& question,
                                              const std::vector<AskedPrivilege>& asked) const {
    const auto any = [&](const Roles::Held& held) { return HoldsAny(held, asked); };
    const Roles& roles = *snapshot_.roles;
    const DescriptorId role = question.role.value_or(CurrentRole());
    switch (question.kind) {
      case 'd':
      case 'n': {
        ASSIGN_OR_RETURN(const std::optional<DescriptorId> place, PlaceFor(question));
        if (!place.has_value()) return std::optional<bool>();
        if (*place == kPgCatalogId || *place == kInformationSchemaId)
          return any(HeldOnBuiltin(roles, database_id_, role, BuiltinSchemaObject(*place)));
        // As it is asked for everywhere else.
        const PlaceAccess at = roles.PlaceOf(*place);
        auto held = HeldInDatabase(roles, at.database, role, at.owner, roles.AclOfPlace(*place));
        for (const AskedPrivilege& one : asked) {
          if (roles.MayUse(role, *place, one.privilege)) held.granted |= one.privilege;
        }
        return any(held);
      }
      case 'f': {
        uint32_t function = question.oid;
        if (!question.object.empty()) {
          ASSIGN_OR_RETURN(function, OidOf(TypeId::kRegProcedure, question.object));
        }
        const RoutineDescriptor* const all = FindRoutines(function);
        if (all != nullptr) return any(HeldOnRoutine(role, *all, function));
        const BuiltinFunction* const builtin = FindBuiltinFunction(function);
        if (builtin == nullptr) return std::optional(true);
        return any(HeldOnBuiltin(roles, database_id_, role, builtin->object));
      }
      case 'T': {
        uint32_t type = question.oid;
        if (!question.object.empty()) {
          ASSIGN_OR_RETURN(type, OidOf(TypeId::kRegType, question.object));
        }
        const TypeNamed named = TypeOf(type);
        if (!named.known) return std::optional<bool>();
        if (named.own != nullptr) return any(HeldOnType(role, *named.own));
        if (IsBuiltinDomain(type)) return std::optional(true);
        const TypeId id = IsTrueArray(TypeId{type}) ? ElementOf(TypeId{type}) : TypeId{type};
        return any(HeldOnBuiltin(roles, database_id_, role, BuiltinTypeObject(id)));
      }
      case 'l': {
        const Language* const language =
            question.object.empty() ? FindLanguage(question.oid) : FindLanguage(question.object);
        if (language != nullptr) {
          const DescriptorId place = LanguagePlace(language->oid, session_.database_id());
          return any(roles.HeldBy(role, kRootRoleId, roles.AclOfPlace(place)));
        }
        if (question.object.empty()) return std::optional<bool>();
        return errors::Make(sqlstate::kUndefinedObject,
                            "language \"" + question.object + "\" does not exist");
      }
      default:
        return HasOnTablespace(snapshot_, role, question.object, question.oid, asked);
    }
  }

  SqlResult<std::optional<bool>> HasOnRelation(const PrivilegeQuestion& question,
                                               const std::vector<AskedPrivilege>& asked) const {
    const auto any = [&](const Roles::Held& held) { return HoldsAny(held, asked); };
    const Roles& roles = *snapshot_.roles;
    const DescriptorId role = question.role.value_or(CurrentRole());
    uint32_t oid = question.oid;
    if (!question.object.empty()) {
      ASSIGN_OR_RETURN(oid, lookup_.RelationOid(question.object));
    }
    const std::optional<sql::Relation> relation = FindRelation(oid);
    if (!relation.has_value()) return std::optional<bool>();
    if (LacksColumn(*relation, question.column_number)) return std::optional<bool>();
    const RelationAccess& access = AccessInDatabase(snapshot_, database_id_, oid);
    Roles::Held held = HeldOnRelation(roles, role, *relation, access);
    if (InheritsInDatabase(roles, database_id_, role, OwnerOf(*relation)) ||
        roles.Inherits(role, kMaintainRole))
      held.granted |= kAskedMaintain;
    if (question.kind != 'c') return any(held);
    const bool any_column = question.column.empty() && question.column_number == 0;
    auto number = static_cast<uint32_t>(question.column_number);
    if (!question.column.empty()) {
      number = ColumnNumberOf(*relation, question.column);
      if (number == 0) {
        return errors::UndefinedColumnOfRelation(question.column, sql::NameOf(*relation));
      }
    }
    std::vector<uint32_t> columns;
    for (const auto& [column, acl] : access.columns) columns.push_back(column);
    if (const TablePtr table = AsTable(*relation); table != nullptr && table->is_virtual) {
      for (const ColumnDescriptor& column : table->columns) columns.push_back(column.id);
    }
    for (const uint32_t column : columns) {
      if (!any_column && column != number) continue;
      const Roles::Held more = HeldOnColumn(roles, role, *relation, access, column);
      held = {held.granted | more.granted, held.grantable | more.grantable};
    }
    return any(held);
  }

  std::optional<std::string> DatabaseName(uint32_t oid) const override {
    std::string name = sql::DatabaseName(snapshot_, oid);
    return name.empty() ? std::nullopt : std::optional(std::move(name));
  }

  std::optional<std::string> Comment(uint32_t oid, std::string_view catalog,
                                     int column) const override {
    const VirtualTable* const wanted = FindVirtualTable(kPgCatalogId, catalog);
    if (!catalog.empty() && wanted == nullptr) return std::nullopt;
    const auto [first, end] = index_->comments.equal_range({oid, column});
    for (auto it = first; it != end; ++it) {
      if (catalog.empty() || it->second.object_class == wanted->id) return it->second.text;
    }
    return std::nullopt;
  }

  SqlResult<std::optional<std::string>> SerialSequence(std::string_view table_name,
                                                       std::string_view column) const override {
    ASSIGN_OR_RETURN(const uint32_t oid, lookup_.RelationOid(table_name));
    const TableDescriptor* table = FindTableById(snapshot_, oid);
    const ColumnDescriptor* found = table == nullptr ? nullptr : table->FindColumn(column);
    if (found == nullptr) {
      // Columns of views have none.
      const std::optional<sql::Relation> relation = FindRelation(oid);
      const bool known = relation.has_value() && ColumnNumberOf(*relation, column) != 0;
      if (known) return std::optional<std::string>();
      return errors::UndefinedColumnOfRelation(column, index_->relations.at(oid).name);
    }
    const auto sequence = index_->serial_sequences.find({oid, found->id});
    if (sequence == index_->serial_sequences.end()) return std::optional<std::string>();
    return std::optional(QuoteIdentifier(SchemaName(snapshot_, sequence->second->schema_id)) + "." +
                         QuoteIdentifier(sequence->second->name));
  }

  SqlResult<ObjectIdentity> Identify(uint32_t catalog, uint32_t oid,
                                     uint32_t column) const override {
    return IdentifyObjectAt({catalog, oid, column}, snapshot_, *index_, *this);
  }

  const RelationFacts* relation_facts() const override {
    const DefinitionTexts& current = texts();
    if (facts_ == nullptr)
      facts_ = MakeRelationFacts(&snapshot_, index_.get(), make_texts_, &current);
    return facts_.get();
  }

  const DefinitionTexts* definition_texts() const override { return &texts(); }

  std::optional<std::string> ExpressionText(std::string_view tree, bool pretty) const override {
    return texts().NodeTree(tree, database_id_, pretty);
  }

  std::vector<std::string> CurrentSchemas(bool with_implicit) const override {
    return lookup_.UsableSchemas(with_implicit);
  }

 private:
  DefinitionNames definitions() const { return {&snapshot_, database_id_, &lookup_}; }

  // Whether a user's type or table has taken the name of a type of pg_catalog.
  bool IsHiddenBuiltIn(TypeId type) const {
    const TypeInfo* const info = FindType(IsTrueArray(type) ? ElementOf(type) : type);
    if (info == nullptr || IsExtensionType(type)) return false;
    // format_type() asks for each column, and few databases have such a name.
    const auto [has_rival, is_new] = types_with_rivals_.try_emplace(type, false);
    if (is_new) {
      has_rival->second = std::ranges::any_of(index_->schemas, [&](const auto& schema) {
        return index_->names.contains({schema.second, std::string(info->name)});
      });
    }
    return has_rival->second &&
           lookup_.Find(NameKind::kType, "", info->name)->state == SchemaEntry::State::kStored;
  }

  const DefinitionTexts& texts() const {
    if (!texts_.has_value()) {
      const bool always_qualifies = session_.setting("server_version").value_or("15") < "16";
      texts_.emplace(&snapshot_, this, make_texts_, always_qualifies);
    }
    // A function can change the role or the search path within a statement.
    if (make_texts_ != nullptr) texts_->Share(database_id_, lookup_.Viewpoint());
    return *texts_;
  }

  DescriptorId CurrentRole() const {
    const RoleDescriptor* const role = snapshot_.roles->Find(session_.user_id());
    return role == nullptr ? kPublicRole : role->id;
  }

  // The schema or the database; nullopt: there is none with the OID.
  SqlResult<std::optional<DescriptorId>> PlaceFor(const PrivilegeQuestion& question) const {
    const auto find = [&](const auto& places) -> std::optional<DescriptorId> {
      for (const auto& place : places) {
        if (question.object.empty() ? place.id == question.oid : place.name == question.object) {
          return place.id;
        }
      }
      return std::nullopt;
    };
    const bool database = question.kind == 'd';
    std::optional<DescriptorId> found;
    if (database) {
      found = find(snapshot_.databases);
    } else {
      std::vector<SchemaDescriptor> schemas = {{kPgCatalogId, 0, "pg_catalog"},
                                               {kInformationSchemaId, 0, "information_schema"}};
      for (const SchemaDescriptor& schema : snapshot_.schemas) {
        if (schema.database_id == database_id_) schemas.push_back(schema);
      }
      found = find(schemas);
    }
    if (found.has_value() || question.object.empty()) return found;
    return database ? errors::UndefinedDatabase(question.object)
                    : errors::UndefinedSchema(question.object);
  }

  std::optional<sql::Relation> FindRelation(DescriptorId id) const {
    if (const VirtualTable* table = FindVirtualTable(id)) return DescriptorOf(*table);
    const auto found = index_->by_id.find(id);
    return found == index_->by_id.end() ? std::nullopt : std::optional(found->second);
  }

  // All functions of the name that the one with the OID has; null: there is none.
  const RoutineDescriptor* FindRoutines(uint32_t oid) const {
    const auto found = index_->routines.find(oid);
    return found == index_->routines.end() ? nullptr : found->second;
  }

  Roles::Held HeldOnRoutine(DescriptorId role, const RoutineDescriptor& all, uint32_t oid) const {
    const RelationAccess& access = snapshot_.AccessOf(all.id);
    const auto acl = access.columns.find(oid);
    const DescriptorId owner = all.Find(oid)->owner;
    const bool usual = acl == access.columns.end();
    return HeldInDatabase(*snapshot_.roles, all.database_id, role, owner,
                          usual ? DefaultAcl(ObjectClass::kFunction, owner) : acl->second);
  }

  std::optional<std::string> NameOfRoutine(uint32_t oid, bool signature) const {
    const RoutineDescriptor* const all = FindRoutines(oid);
    if (all == nullptr) return std::nullopt;
    const std::string name = QuoteIdentifier(RoutineName(*all));
    std::string shown = signature ? *RoutineText(oid, RoutinePart::kSignature) : name;
    const auto is_found = [&](const SnapshotNames::Inputs& inputs) {
      return all->Find(*lookup_.FindRoutine({std::string(RoutineName(*all))}, inputs)) != nullptr;
    };
    if (is_found(DeclaredInputs(*all->Find(oid))) && (signature || is_found(std::nullopt)))
      return shown;
    return QuoteIdentifier(SchemaName(snapshot_, all->schema_id)) + "." + shown;
  }

  struct TypeNamed {
    bool known = false;
    const TypeDescriptor* own = nullptr;  // who made it may say who uses it
  };
  // An array has the rights of its elements.
  TypeNamed TypeOf(uint32_t oid) const {
    const TypeId id{oid};
    if (!IsOwnType(id)) return {.known = FindType(id) != nullptr || IsBuiltinDomain(oid)};
    const auto own = index_->types.find(static_cast<uint32_t>(EnumOf(id)));
    return own == index_->types.end() ? TypeNamed() : TypeNamed{true, own->second.type};
  }
  Roles::Held HeldOnType(DescriptorId role, const TypeDescriptor& type) const {
    const Acl acl =
        snapshot_.AccessOf(type.id).acl.value_or(DefaultAcl(ObjectClass::kType, type.owner));
    return HeldInDatabase(*snapshot_.roles, type.database_id, role, type.owner, acl);
  }

  // The name of a relation or a domain.
  std::string RowTypeName(DescriptorId id) const {
    if (index_->types.contains(id)) return OwnTypeName(TypeId{id});
    if (index_->types.contains(StoredDomainOf(id))) return OwnTypeName(TypeId{id}) + "[]";
    const auto found = index_->relations.find(id);
    if (found == index_->relations.end()) return "record";
    return lookup_.Show(NameKind::kType, found->second.schema, found->second.name);
  }

  std::optional<std::string> DomainCheckOrNotNull(uint32_t oid, bool pretty) const {
    for (const auto& [type, own] : index_->types) {
      if (own.type->not_null && NotNullOid(*own.type) == oid) return "NOT NULL";
      for (const TypeDescriptor::Check& check : own.type->checks) {
        if (check.oid != oid) continue;
        return CheckText(
            texts().Expression(check.expr, DefinitionPlace::In(*own.type), {.pretty = pretty}),
            check.validated);
      }
    }
    return NotNullDefinition(snapshot_, oid);
  }

  std::optional<std::string> TypeNameOf(TypeId id) const {
    if (const auto oid = static_cast<uint32_t>(id); IsBuiltinDomain(oid)) return RowTypeName(oid);
    if (!IsOwnType(id)) {
      if (FindType(id) == nullptr) return std::nullopt;
      const std::string name = QualifiedType(id, *this);
      if (!IsHiddenBuiltIn(id)) return name;
      // The grammar's own words, such as integer, always mean the built-in type.
      const SqlResult<ast::TypeName> read = ParseTypeName(name);
      return read.has_value() && read->names.size() == 1 ? "pg_catalog." + name : name;
    }
    const std::string name = OwnTypeName(EnumOf(id));
    if (name.empty() || FindType(id) == nullptr) return std::nullopt;
    return ElementOf(id) == TypeId::kInvalid ? name : name + "[]";
  }

  const CatalogSnapshot& snapshot_;
  DescriptorId database_id_;
  const FunctionHost& session_;
  const QueryTextsMaker make_texts_;
  mutable std::optional<DefinitionTexts> texts_;  // made on first use
  mutable std::unique_ptr<RelationFacts> facts_;
  mutable std::map<TypeId, bool> types_with_rivals_;  // see IsHiddenBuiltIn
  const std::shared_ptr<const SnapshotIndex> index_;
  const SnapshotNames lookup_;
};

}  // namespace

std::unique_ptr<SystemCatalog> MakeSystemCatalog(const CatalogSnapshot* snapshot,
                                                 const FunctionHost* session,
                                                 QueryTextsMaker texts) {
  return std::make_unique<SnapshotCatalog>(snapshot, session, texts);
}

}  // namespace steno::sql
