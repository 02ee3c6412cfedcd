// CREATE, ALTER and DROP ROLE.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "absl/strings/ascii.h"
#include "auth/verifier.h"
#include "sql/catalog/access/builtin_access.h"
#include "sql/catalog/access/initial_settings.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/schema/access/memberships.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/large_object_commands.h"
#include "sql/schema/database/publications.h"
#include "sql/schema/object_address.h"
#include "sql/schema/routine/members.h"
#include "sql/schema/routine/routines.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

SqlError Refused(std::string message) {
  return errors::InsufficientPrivilege(std::move(message));
}

bool IsPredefined(std::string_view name) {
  return name.starts_with("pg_");
}

SqlStatus CheckName(const std::string& name) {
  if (name != "public" && name != "none" && !IsPredefined(name)) return {};
  SqlError reserved = errors::Make("42939", fmt::format("role name \"{}\" is reserved", name));
  if (IsPredefined(name)) reserved.detail = "Role names starting with \"pg_\" are reserved.";
  return reserved;
}

// The options of CREATE ROLE and ALTER ROLE, one after the other.
class RoleOptionReader {
 public:
  RoleOptionReader(RoleDescriptor* role, SchemaContext* context)
      : role_(*role), context_(*context) {}

  SqlStatus Read(const std::vector<ast::Option>& options) {
    for (const ast::Option& option : options) {
      std::string name = option.name;
      const bool off = name.starts_with("no");
      if (off) name.erase(0, 2);
      if (!said_.insert(name == "user" ? "role" : name).second) {
        return errors::SyntaxError("conflicting or redundant options", option.position);
      }
      if (bool* const flag = FlagOf(name)) {
        *flag = !off;
      } else {
        RETURN_IF_ERROR(ReadValue(name, option));
      }
    }
    return {};
  }

  bool Says(const std::string& name) const { return said_.contains(name); }
  bool SaysOnly(const std::string& name) const { return Says(name) && said_.size() == 1; }

  ast::Names groups;  // that the role joins
  ast::Names members;
  ast::Names admins;

 private:
  bool* FlagOf(std::string_view name) {
    if (name == "superuser") return &role_.superuser;
    if (name == "createdb") return &role_.creates_databases;
    if (name == "createrole") return &role_.creates_roles;
    if (name == "replication") return &role_.replicates;
    if (name == "login") return &role_.logs_in;
    if (name == "inherit") return &role_.inherits;
    return name == "bypassrls" ? &role_.bypasses_rows : nullptr;
  }

  SqlStatus ReadValue(std::string_view name, const ast::Option& option) {
    if (name == "password") return SetPassword(option);
    if (name == "valid_until") {
      ASSIGN_OR_RETURN(const Datum until,
                       TextIn(Type{TypeId::kTimestampTz}, option.text, *context_.eval->settings));
      role_.valid_until = until.as_int();
    } else if (name == "connection_limit") {
      const std::string& text = option.text;
      int32_t count = 0;
      const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
      if (error != std::errc() || end != text.data() + text.size() || count < -1) {
        return errors::InvalidParameterValue("invalid connection limit: " + text);
      }
      role_.connections_max = count;
    } else if (name == "in_role") {
      groups = option.list;
    } else if (name == "admin") {
      admins = option.list;
    } else {
      members = option.list;
    }
    return {};
  }

  SqlStatus SetPassword(const ast::Option& option) {
    const std::string& text = option.text;
    if (option.value == ast::Option::Value::kNone) {
      role_.password.clear();
    } else if (auth::IsEmptyPassword(text)) {
      role_.password.clear();
      context_.notice(
          "NOTICE",
          errors::Make("00000", "empty string is not a valid password, clearing password"));
    } else if (text.starts_with("md5") && text.size() == 35 &&
               text.find_first_not_of("0123456789abcdef", 3) == std::string::npos) {
      return errors::FeatureNotSupported("passwords in the form of MD5 are not supported")
          .WithHint(
              "Give the password itself, or set password_encryption to scram-sha-256 where "
              "it comes from.");
    } else {
      role_.password = auth::ParseVerifier(text).has_value() ? text : auth::VerifierFor(text);
    }
    return {};
  }

  RoleDescriptor& role_;
  SchemaContext& context_;
  std::set<std::string> said_;
};

// Since PostgreSQL 16 a role can give these if it has them.
constexpr std::pair<const char*, bool RoleDescriptor::*> kPassedAttributes[] = {
    {"createdb", &RoleDescriptor::creates_databases},
    {"replication", &RoleDescriptor::replicates},
    {"bypassrls", &RoleDescriptor::bypasses_rows}};

SqlError RefusedOnRole(std::string_view verb, std::string detail) {
  return Refused(fmt::format("permission denied to {} role", verb)).WithDetail(std::move(detail));
}

SqlError LacksAttribute(std::string_view verb, const char* attribute) {
  return RefusedOnRole(
      verb, fmt::format("Only a role that has the attribute {} may {} it.",
                        absl::AsciiStrToUpper(attribute), verb == "create" ? "give" : "change"));
}

SqlError LacksAdminOption(std::string_view verb, const RoleDescriptor& role) {
  return RefusedOnRole(
      verb, fmt::format("This needs CREATEROLE, and ADMIN OPTION on role \"{}\".", role.name));
}

SqlStatus MayCreate(const Roles& roles, const RoleRules& rules, const RoleDescriptor& role) {
  const RoleDescriptor& user = *roles.Find(rules.user());
  if (user.superuser) return {};
  if (rules.limited()) {
    if (role.superuser) return LacksAttribute("create", "superuser");
    for (const auto& [name, attribute] : kPassedAttributes) {
      if (role.*attribute && !(user.*attribute)) return LacksAttribute("create", name);
    }
    return {};
  }
  if (role.superuser) return Refused("must be superuser to create superusers");
  if (role.replicates) return Refused("must be superuser to create replication users");
  if (role.bypasses_rows) return Refused("must be superuser to create bypassrls users");
  return {};
}

SqlStatus MayAlter(const Roles& roles, const RoleRules& rules, const RoleDescriptor& role,
                   const RoleOptionReader& options) {
  const DescriptorId user = rules.user();
  if (roles.IsSuperuser(user)) return {};
  const bool own_password = role.id == user && options.SaysOnly("password");
  if (rules.limited()) {
    if (role.superuser || options.Says("superuser")) return LacksAttribute("alter", "superuser");
    if (own_password) return {};
    if (!rules.MayManage(roles, role.id)) return LacksAdminOption("alter", role);
    for (const auto& [name, attribute] : kPassedAttributes) {
      if (options.Says(name) && !(roles.Find(user)->*attribute))
        return LacksAttribute("alter", name);
    }
    return {};
  }
  if (role.superuser || options.Says("superuser")) {
    return Refused("must be superuser to alter superuser roles or change superuser attribute");
  }
  if (role.replicates || options.Says("replication")) {
    return Refused("must be superuser to alter replication roles or change replication attribute");
  }
  if (options.Says("bypassrls")) return Refused("must be superuser to change bypassrls attribute");
  if (own_password || rules.MayManage(roles, role.id)) return {};
  return Refused("permission denied");
}

// What is recorded with a role whose attribute CREATEROLE the statement sets or clears.
// Without the limit, the role could grant itself pg_read_all_data.
RolePower PowerGiven(const RoleDescriptor& role) {
  return role.creates_roles ? RolePower::kAdministered : RolePower::kUnrecorded;
}

// Whether plans that were made for the role would be others now.
bool ChangesPlans(const RoleDescriptor& before, const RoleDescriptor& now) {
  return before.superuser != now.superuser || before.inherits != now.inherits ||
         before.bypasses_rows != now.bypasses_rows;
}

}  // namespace

Task<SqlResult<std::string>> CreateRole(const ast::CreateRoleStatement* create,
                                        SchemaContext* context) {
  RoleDescriptor role;
  role.name = create->name;
  role.logs_in = create->user;
  RoleOptionReader options(&role, context);
  CO_RETURN_IF_ERROR(options.Read(create->options));
  CO_ASSIGN_OR_RETURN(RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const RoleRules rules, co_await RoleRulesOf(context));
  CO_RETURN_IF_ERROR(MayCreate(*roles, rules, role));
  role.role_power = PowerGiven(role);
  CO_RETURN_IF_ERROR(CheckName(role.name));
  if (roles->Find(std::string_view(role.name)) != nullptr) {
    co_return errors::DuplicateObject("role", role.name);
  }
  CO_ASSIGN_OR_RETURN(role.id, co_await AllocateDescriptorIds(context->db, 1));
  PutRole(context->txn, role);
  PutPrivilegeVersion(context->txn, role.id);
  SqlStatus done = co_await ChangeRoles(RolesChange::kAdds, context);
  CO_RETURN_IF_ERROR(done);
  CO_ASSIGN_OR_RETURN(roles, co_await RolesOf(context));
  MembershipChange joins{.members = {role.id}};
  CO_ASSIGN_OR_RETURN(joins.groups, FindRoles(*roles, options.groups, *context));
  MembershipChange takes{.groups = {role.id}};
  CO_ASSIGN_OR_RETURN(takes.members, FindRoles(*roles, options.members, *context));
  MembershipChange appoints{.groups = {role.id}, .admin = true};
  CO_ASSIGN_OR_RETURN(appoints.members, FindRoles(*roles, options.admins, *context));
  CO_RETURN_IF_ERROR(co_await GrantToCreator(role.id, rules, context));
  for (MembershipChange& change : std::array{joins, takes, appoints}) {
    if (change.groups.empty() || change.members.empty()) continue;
    done = co_await ChangeMembers(std::move(change), rules, context);
    CO_RETURN_IF_ERROR(done);
  }
  co_return std::string("CREATE ROLE");
}

Task<SqlResult<std::string>> AlterRole(const ast::AlterRoleStatement* alter,
                                       SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  CO_ASSIGN_OR_RETURN(const DescriptorId id, FindRole(*roles, alter->name, *context));
  const RoleDescriptor before = *roles->Find(id);
  if (IsPredefined(before.name)) {
    co_return errors::Make("42939", fmt::format("role name \"{}\" is reserved", before.name))
        .WithDetail("Cannot alter reserved roles.");
  }
  RoleDescriptor role = before;
  RoleOptionReader options(&role, context);
  CO_RETURN_IF_ERROR(options.Read(alter->options));
  if (options.Says("in_role") || options.Says("admin") ||
      std::ranges::count(alter->options, "role", &ast::Option::name) > 0) {
    co_return errors::SyntaxError("ALTER ROLE has no list of roles", alter->position)
        .WithHint("Use GRANT and REVOKE.");
  }
  CO_ASSIGN_OR_RETURN(const RoleRules rules, co_await RoleRulesOf(context));
  CO_RETURN_IF_ERROR(MayAlter(*roles, rules, before, options));
  if (options.Says("createrole")) role.role_power = PowerGiven(role);
  if (id == kRootRoleId && !(role.superuser && role.logs_in)) {
    co_return errors::FeatureNotSupported("role \"root\" must stay a superuser that may log in");
  }
  if (role.superuser && !before.superuser) {
    CO_RETURN_IF_ERROR(co_await RestrictCreatorsOf(id, context));
  }
  PutRole(context->txn, role);
  Task<SqlStatus> change =
      ChangesPlans(before, role)
          ? ChangePrivilegesOf(roles->WithMembers(id), RolesChange::kAdds, context)
          : ChangeRoles(RolesChange::kAdds, context);
  const SqlStatus done = co_await change;
  CO_RETURN_IF_ERROR(done);
  if (!options.members.empty()) {
    MembershipChange takes{.groups = {id}};
    CO_ASSIGN_OR_RETURN(takes.members, FindRoles(*roles, options.members, *context));
    CO_RETURN_IF_ERROR(co_await ChangeMembers(std::move(takes), rules, context));
  }
  co_return std::string("ALTER ROLE");
}

namespace {

bool Mentions(const Acl& acl, DescriptorId role) {
  return std::ranges::any_of(
      acl, [&](const AclItem& item) { return item.grantee == role || item.grantor == role; });
}

// What would be left without its owner, or with rights of nobody: a line for each.
class Leftovers {
 public:
  Leftovers(const CatalogSnapshot& catalog, DescriptorId role) : catalog_(catalog), role_(role) {}

  std::string Describe() {
    for (const auto& table : catalog_.tables) Add(Relation(table));
    for (const auto& view : catalog_.views) Add(Relation(view));
    for (const auto& sequence : catalog_.sequences) Add(Relation(sequence));
    for (const auto& type : catalog_.types) Add(Relation(type));
    for (const auto& collation : catalog_.collations) Add(Relation(collation));
    for (const Relation& holder : HoldersOfMembers(catalog_)) AddMembers(holder);
    const Roles& roles = *catalog_.roles;
    for (const SchemaDescriptor& schema : catalog_.schemas) Add(schema.id, "schema " + schema.name);
    for (const DatabaseDescriptor& database : catalog_.databases) {
      Add(database.id, "database " + database.name);
      for (const auto& [object, acl] : BuiltinAccessOf(roles, database.id).acls()) {
        if (!Mentions(acl, role_)) continue;
        Line(fmt::format("privileges for {} {} in database {}", KindOfBuiltin(object), object.name,
                         database.name));
      }
      for (const EventTrigger& trigger : EventTriggersOf(catalog_, database.id)) {
        if (trigger.owner == role_) Line("owner of event trigger " + trigger.name);
      }
    }
    for (const auto& [id, tablespace] : catalog_.tablespaces) {
      if (tablespace->owner == role_) {
        Line("owner of tablespace " + tablespace->name);
      } else if (Mentions(tablespace->privileges(), role_)) {
        Line("privileges for tablespace " + tablespace->name);
      }
    }
    for (const Language& language : kLanguages) {
      for (const DatabaseDescriptor& database : catalog_.databases) {
        const Acl acl = roles.AclOfPlace(LanguagePlace(language.oid, database.id));
        if (!Mentions(acl, role_)) continue;
        Line(
            fmt::format("privileges for language {} in database {}", language.name, database.name));
      }
    }
    for (const DefaultPrivileges& one : roles.stored().defaults) {
      if (one.role != role_ && !Mentions(one.acl, role_)) continue;
      Line(fmt::format("privileges for default privileges belonging to role {}",
                       roles.NameOf(one.role)));
    }
    return std::move(lines_);
  }

 private:
  void AddMembers(const Relation& holder) {
    const RelationAccess& access = catalog_.AccessOf(IdOf(holder));
    for (const DescriptorMember& member : MembersOf(holder)) {
      const auto acl = access.columns.find(member.oid());
      const std::string what = DescribeMember(holder, member);
      if (member.object.owner == role_) {
        Line("owner of " + what);
      } else if (acl != access.columns.end() && Mentions(acl->second, role_)) {
        Line("privileges for " + what);
      }
    }
  }
  void Add(DescriptorId place, const std::string& what) {
    const PlaceAccess access = catalog_.roles->PlaceOf(place);
    if (access.owner == role_) {
      Line("owner of " + what);
    } else if (access.acl.has_value() && Mentions(*access.acl, role_)) {
      Line("privileges for " + what);
    }
  }
  void Add(const Relation& relation) {
    const std::string what = fmt::format("{} {}", KindOf(relation), PlainNameOf(relation));
    const RelationAccess& access = catalog_.AccessOf(IdOf(relation));
    if (OwnerOf(relation) == role_) {
      Line("owner of " + what);
    } else {
      if (access.acl.has_value() && Mentions(*access.acl, role_)) Line("privileges for " + what);
      const bool columns = std::ranges::any_of(access.columns, [&](const auto& column) {
        return !LacksColumn(relation, static_cast<int>(column.first)) &&
               Mentions(column.second, role_);
      });
      if (columns) Line("privileges for columns of " + what);
    }
    for (const Policy& policy : access.policies) {
      if (std::ranges::count(policy.roles, role_) == 0) continue;
      Line(fmt::format("target of policy {} on {}", policy.name, what));
    }
  }
  void Line(const std::string& text) { lines_ += (lines_.empty() ? "" : "\n") + text; }

  const CatalogSnapshot& catalog_;
  const DescriptorId role_;
  std::string lines_;
};

SqlStatus MayDrop(const RoleDescriptor& role, const Roles& roles, const RoleRules& rules,
                  const SchemaContext& context) {
  if (role.id == context.scope.user || role.id == context.session_user) {
    return errors::Make(sqlstate::kObjectInUse, role.id == context.scope.user
                                                    ? "current user cannot be dropped"
                                                    : "session user cannot be dropped");
  }
  if (role.superuser && !roles.IsSuperuser(context.scope.user)) {
    return Refused("must be superuser to drop superusers");
  }
  if (!rules.MayManage(roles, role.id)) return LacksAdminOption("drop", role);
  if (role.id != kRootRoleId && !IsPredefined(role.name)) return {};
  return errors::Make(
      sqlstate::kDependentObjectsStillExist,
      fmt::format("cannot drop role {} because it is required by the database system", role.name));
}

// New databases would inherit the role's entries in the lists of release 0.4: see languages.h.
void RemoveFromSharedLanguages(DescriptorId role, const Roles& roles, kv::Txn* txn) {
  for (const Language& language : kLanguages) {
    PlaceAccess place = roles.PlaceOf(language.oid);
    if (!place.acl.has_value() || !Mentions(*place.acl, role)) continue;
    std::erase_if(*place.acl, [role](const AclItem& item) {
      return item.grantee == role || item.grantor == role;
    });
    PutPlace(txn, language.oid, place);
  }
}

Task<SqlStatus> DropRole(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const Roles& roles = *catalog->roles;
  const RoleDescriptor role = *roles.Find(id);
  std::string left = Leftovers(*catalog, id).Describe();
  if (left.empty()) {
    CO_ASSIGN_OR_RETURN(left, co_await DescribeLargeObjectsOf(id, catalog.get(), context->txn));
  }
  if (!left.empty()) {
    co_return errors::Make(
        sqlstate::kDependentObjectsStillExist,
        fmt::format("role \"{}\" cannot be dropped because some objects depend on it", role.name))
        .WithDetail(std::move(left));
  }
  const SqlStatus unowned = co_await CheckOwnsNoReplication(catalog.get(), &role, context);
  CO_RETURN_IF_ERROR(unowned);
  // It has no privileges of its own any more.
  bool changes_plans = role.superuser || role.bypasses_rows || role.creates_roles ||
                       role.creates_databases || !role.member_of.empty();
  for (const auto& [other, descriptor] : roles.all()) {
    RoleDescriptor member = descriptor;
    const size_t gone = std::erase_if(
        member.member_of, [&](const Membership& membership) { return membership.role == id; });
    if (gone == 0) continue;
    PutRole(context->txn, member);
    changes_plans = true;
  }
  RemoveFromSharedLanguages(id, roles, context->txn);
  DeleteRole(context->txn, id);
  PutComment(context->txn, {id}, std::nullopt);
  SqlStatus forgotten = co_await DropInitialSettings(context->txn, id);
  CO_RETURN_IF_ERROR(forgotten);
  Task<SqlStatus> change =
      changes_plans ? ChangePrivilegesOf(roles.WithMembers(id), RolesChange::kAdds, context)
                    : ChangeRoles(RolesChange::kAdds, context);
  CO_RETURN_IF_ERROR(co_await change);
  DeletePrivilegeVersion(context->txn, id);
  co_return SqlStatus();
}

Task<ResolvedObject> ResolveRole(const ObjectCommand* command, const ObjectRef* ref,
                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const SqlResult<DescriptorId> id = FindRole(*roles, ref->name.name, *context);
  if (!id.has_value()) co_return SkipMissing(id.error(), *command, context);
  co_return std::optional(CatalogObject{{ObjectKind::kRole, *id}, roles->NameOf(*id)});
}

SqlStatus MayRename(const RoleDescriptor& role, const std::string& name, const Roles& roles,
                    const RoleRules& rules, const SchemaContext& context) {
  const DescriptorId user = context.scope.user;
  if (role.id == context.session_user || role.id == user) {
    return errors::FeatureNotSupported(role.id == context.session_user
                                           ? "session user cannot be renamed"
                                           : "current user cannot be renamed");
  }
  if (role.id == kRootRoleId) return errors::FeatureNotSupported("role \"root\" cannot be renamed");
  RETURN_IF_ERROR(CheckName(role.name));
  RETURN_IF_ERROR(CheckName(name));
  if (roles.Find(std::string_view(name)) != nullptr) return errors::DuplicateObject("role", name);
  if (role.superuser && !roles.IsSuperuser(user))
    return Refused("must be superuser to rename superusers");
  if (!rules.MayManage(roles, role.id)) return Refused("permission denied to rename role");
  return {};
}

Task<SqlStatus> CheckManagesRole(const ObjectCommand* command, CatalogObject object,
                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  const RoleDescriptor& role = *roles->Find(object.address.id);
  CO_ASSIGN_OR_RETURN(const RoleRules rules, co_await RoleRulesOf(context));
  if (command->verb == ObjectCommand::Verb::kDrop) co_return MayDrop(role, *roles, rules, *context);
  if (command->verb == ObjectCommand::Verb::kRename)
    co_return MayRename(role, command->argument, *roles, rules, *context);
  const DescriptorId user = context->scope.user;
  if (role.superuser && !roles->IsSuperuser(user)) co_return Refused("must be superuser");
  if (rules.MayManage(*roles, role.id)) co_return SqlStatus();
  co_return Refused(rules.limited() ? "permission denied" : "must have CREATEROLE privilege");
}

Task<SqlStatus> DropRoles(const ObjectCommand*, CatalogObjects objects, SchemaContext* context) {
  for (const CatalogObject& object : objects) {
    CO_RETURN_IF_ERROR(co_await DropRole(object.address.id, context));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RenameRole(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  RoleDescriptor role = *roles->Find(object.address.id);
  role.name = std::move(name);
  PutRole(context->txn, role);
  // The role's sessions on other nodes learn the name when their plans fail.
  std::set<DescriptorId> renamed = {role.id};
  co_return co_await ChangePrivilegesOf(std::move(renamed), RolesChange::kAdds, context);
}

}  // namespace

ObjectOperations RoleOperations() {
  return {.noun = "role",
          .resolve = ResolveRole,
          .check = CheckManagesRole,
          .drop = DropRoles,
          .rename = RenameRole,
          .is_shared = true,
          .comment = CommentedObject::Part::kWhole};
}

}  // namespace steno::sql
