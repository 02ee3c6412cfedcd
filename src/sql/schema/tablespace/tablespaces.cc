#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "kv/api/operation_log_keys.h"
#include "sql/catalog/objects/tablespace_options.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/object_address.h"
#include "sql/schema/own_transaction.h"
#include "sql/schema/tablespace/placement_wait.h"
#include "sql/schema/tablespace/statements.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using TablespaceOp = ast::TablespaceStatement::Op;

SqlStatus ApplyTablespaceOptions(const ast::TablespaceStatement& statement,
                                 Tablespace* tablespace) {
  using Value = ast::Option::Value;
  std::set<std::string> seen;
  for (const ast::Option& option : statement.options) {
    if (statement.op == TablespaceOp::kReset) {
      if (option.value != Value::kNone) {
        return errors::SyntaxError("RESET must not include values for parameters", 0);
      }
      ResetTablespaceOption(option.name, tablespace);
      continue;
    }
    if (!seen.insert(option.name).second) {
      return errors::InvalidParameterValue(
          fmt::format("parameter \"{}\" specified more than once", option.name));
    }
    RETURN_IF_ERROR(SetTablespaceOption(option.name, option.text, tablespace));
  }
  return {};
}

bool NamesPlacementOption(const ast::TablespaceStatement& statement) {
  return std::ranges::any_of(statement.options, IsPlacementOption, &ast::Option::name);
}

// Whether `other` inherits an option that the statement on pg_default names. The value need not
// change, since a repeated statement waits again.
bool InheritsNamedOption(const Tablespace& other, const ast::TablespaceStatement& statement,
                         const kv::PlacementGoal& defaults) {
  return std::ranges::any_of(statement.options, [&](const ast::Option& option) {
    if (option.name == "home" && !other.goal.Allows(defaults.home)) return false;
    Tablespace without = other;
    ResetTablespaceOption(option.name, &without);
    return IsPlacementOption(option.name) && without.goal == other.goal;
  });
}

void NoteWhatHasNoEffect(const ast::TablespaceStatement& statement, SchemaContext* context) {
  if (!statement.location.value_or("").empty()) {
    context->notice("NOTICE", errors::Make("00000", "LOCATION has no effect in Steno"));
  }
  for (const ast::Option& option : statement.options) {
    if (statement.op == TablespaceOp::kReset || IsPlacementOption(option.name)) continue;
    context->notice("NOTICE", errors::Make("00000", option.name + " has no effect in Steno"));
  }
}

void WarnOfEmptyRegions(const kv::PlacementGoal& goal, const std::vector<std::string>& localities,
                        SchemaContext* context) {
  for (const std::string& region : goal.regions) {
    if (std::ranges::count(localities, region, kv::RegionOf) > 0) continue;
    context->notice("WARNING", errors::Make("01000", "no node is in region \"" + region + "\""));
  }
}

SqlStatus CheckGoalCanBeMet(const std::string& name, const kv::PlacementGoal& goal,
                            const std::vector<std::string>& localities) {
  const std::optional<std::string> why = kv::WhyUnmeetable(goal, localities);
  if (!why.has_value()) return {};
  return errors::InvalidParameterValue(
             fmt::format("the placement of tablespace \"{}\" cannot be met", name))
      .WithDetail(*why);
}

// No tablespace is served without range 1, which stays in the regions of pg_default.
SqlStatus CheckFirstRangeCanSurvive(const Tablespace& tablespace, const kv::PlacementGoal& defaults,
                                    const std::vector<std::string>& localities) {
  if (tablespace.goal.survive != kv::Survive::kRegion || defaults.regions.empty()) return {};
  const std::optional<std::string> why =
      kv::WhyUnmeetable({.survive = kv::Survive::kRegion, .regions = defaults.regions}, localities);
  if (!why.has_value()) return {};
  return errors::InvalidParameterValue(
             fmt::format("the placement of tablespace \"{}\" cannot be met", tablespace.name))
      .WithDetail("It needs the catalog, which stays in the regions of pg_default. " + *why)
      .WithHint("Give pg_default three regions, or do not ask this tablespace to survive one.");
}

Task<SqlStatus> LockNewTablespaceName(std::string name, SchemaContext* context) {
  if (name.starts_with("pg_")) {
    co_return errors::Make(sqlstate::kReservedName, "unacceptable tablespace name \"" + name + "\"")
        .WithDetail("The prefix \"pg_\" is reserved for system tablespaces.");
  }
  CO_ASSIGN_OR_RETURN(const auto taken,
                      co_await FindTablespaceId(context->txn, name, kv::LockStrength::kExclusive));
  if (taken.has_value()) co_return errors::DuplicateObject("tablespace", name);
  co_return SqlStatus();
}

CatalogObject ObjectOfTablespace(const Tablespace& tablespace) {
  return {{ObjectKind::kTablespace, tablespace.oid()}, tablespace.name, tablespace.owner};
}

// Unlike for the objects of a database, its owner is no member of pg_database_owner here.
Task<SqlStatus> CheckOwnsTablespace(const ObjectCommand* /*command*/, CatalogObject object,
                                    SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (roles->Inherits(context->scope.user, object.owner)) co_return SqlStatus();
  co_return errors::InsufficientPrivilege("must be owner of tablespace " + object.name);
}

// One CREATE or ALTER.
class TablespaceChange {
 public:
  TablespaceChange(const ast::TablespaceStatement* statement, SchemaContext* context)
      : statement_(*statement), context_(*context), places_(NamesPlacementOption(*statement)) {}

  Task<SqlStatus> Run() {
    const bool creates = statement_.op == TablespaceOp::kCreate;
    if (!creates && !places_) co_return co_await Alter();
    if (!context_.alone) {
      co_return errors::ActiveTransaction(creates ? "CREATE TABLESPACE" : "ALTER TABLESPACE");
    }
    if (places_) {
      CO_ASSIGN_OR_RETURN(localities_, co_await AwaitLocalities(&context_));
    }
    SchemaStep store = [this, creates] { return creates ? Create() : Alter(); };
    CO_RETURN_IF_ERROR(co_await CommitAtLast(std::move(store), {}, &context_));
    // Without a goal of its own, its span is where pg_default's tables are.
    if (!places_) co_return SqlStatus();
    WarnOfEmptyRegions(stored_.goal, localities_, &context_);
    CO_RETURN_IF_ERROR(co_await AwaitPlacement(stored_.id, stored_.name, unaffected_, &context_));
    if (stored_.placed) co_return SqlStatus();
    SchemaStep mark = [this] { return MarkPlaced(); };
    co_return co_await CommitAtLast(std::move(mark), {}, &context_);
  }

 private:
  Task<SqlStatus> Create() {
    stored_ = {.name = statement_.name, .owner = context_.scope.user, .placed = !places_};
    CO_RETURN_IF_ERROR(co_await LockNewTablespaceName(statement_.name, &context_));
    if (!statement_.owner.empty()) {
      CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(&context_));
      CO_ASSIGN_OR_RETURN(stored_.owner, FindRole(*roles, statement_.owner, context_));
    }
    std::set<DescriptorId> owners = {stored_.owner};
    CO_RETURN_IF_ERROR(co_await DependOnRoles(context_.txn, std::move(owners)));
    CO_RETURN_IF_ERROR(ApplyTablespaceOptions(statement_, &stored_));
    if (places_) CO_RETURN_IF_ERROR(co_await CheckOwnGoal());
    CO_ASSIGN_OR_RETURN(stored_.id, co_await AllocateDescriptorIds(context_.db, 1));
    PutTablespace(context_.txn, stored_);
    PutTablespaceName(context_.txn, stored_.name, stored_.id);
    co_return SqlStatus();
  }

  Task<SqlStatus> Alter() {
    CO_ASSIGN_OR_RETURN(const Tablespace before,
                        co_await LockTablespace(statement_.name, &context_));
    CO_RETURN_IF_ERROR(
        co_await CheckOwnsTablespace(nullptr, ObjectOfTablespace(before), &context_));
    stored_ = before;
    CO_RETURN_IF_ERROR(ApplyTablespaceOptions(statement_, &stored_));
    const bool is_default = before.id == kv::kDefaultTablespace;
    if (is_default ? places_ : stored_.goal.regions != before.goal.regions) {
      std::string denial = fmt::format("must be superuser to change the {} of tablespace {}",
                                       is_default ? "placement" : "regions", before.name);
      CO_RETURN_IF_ERROR(co_await CheckIsSuperuser(std::move(denial), &context_));
    }
    if (places_) CO_RETURN_IF_ERROR(co_await (is_default ? CheckAllGoals() : CheckOwnGoal()));
    PutTablespace(context_.txn, stored_);
    if (is_default || stored_.goal.regions == before.goal.regions) co_return SqlStatus();
    co_return co_await RemarkConfinedTables(&context_);
  }

  Task<SqlStatus> CheckOwnGoal() {
    CO_ASSIGN_OR_RETURN(const kv::PlacementGoal defaults,
                        co_await ReadEffectiveGoal(context_.txn, kv::kDefaultTablespace));
    CO_RETURN_IF_ERROR(CheckGoalCanBeMet(stored_.name, stored_.goal.Or(defaults), localities_));
    co_return CheckFirstRangeCanSurvive(stored_, defaults, localities_);
  }

  // For pg_default: its own, and those that change with it.
  Task<SqlStatus> CheckAllGoals() {
    CO_RETURN_IF_ERROR(CheckGoalCanBeMet(stored_.name, stored_.goal, localities_));
    CO_ASSIGN_OR_RETURN(const Tablespaces all, co_await ReadTablespaces(context_.txn));
    unaffected_.clear();
    for (const auto& [id, other] : all) {
      if (id == kv::kDefaultTablespace) continue;
      if (!InheritsNamedOption(other, statement_, stored_.goal)) unaffected_.insert(id);
      if (stored_.goal.regions != all.at(kv::kDefaultTablespace).goal.regions) {
        CO_RETURN_IF_ERROR(CheckFirstRangeCanSurvive(other, stored_.goal, localities_));
      }
      const kv::PlacementGoal goal = other.goal.Or(stored_.goal);
      if (goal == EffectiveGoal(all, id)) continue;
      CO_RETURN_IF_ERROR(CheckGoalCanBeMet(other.name, goal, localities_));
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> MarkPlaced() {
    CO_ASSIGN_OR_RETURN(Tablespace now,
                        co_await ReadTablespace(context_.txn, stored_.id, /*lock=*/true));
    // Whoever has changed the goal meanwhile waits for it too.
    if (now.goal != stored_.goal) co_return SqlStatus();
    now.placed = true;
    PutTablespace(context_.txn, now);
    co_return SqlStatus();
  }

  const ast::TablespaceStatement& statement_;
  SchemaContext& context_;
  const bool places_;
  std::vector<std::string> localities_;
  Tablespace stored_;
  std::set<kv::TablespaceId> unaffected_;  // by a change of pg_default
};

Task<ResolvedObject> ResolveTablespaceObject(const ObjectCommand* command, const ObjectRef* ref,
                                             SchemaContext* context) {
  const bool drops = command->verb == ObjectCommand::Verb::kDrop;
  if (drops && !context->alone) co_return errors::ActiveTransaction("DROP TABLESPACE");
  const bool frees_name = drops || command->verb == ObjectCommand::Verb::kRename;
  const auto lock = frees_name ? kv::LockStrength::kExclusive : kv::LockStrength::kShared;
  const SqlResult<Tablespace> found = co_await LockTablespace(ref->name.name, context, lock);
  if (found.has_value()) co_return std::optional(ObjectOfTablespace(*found));
  if (found.error().sqlstate != sqlstate::kUndefinedObject) co_return found.error();
  co_return SkipMissing(found.error(), *command, context);
}

Task<SqlResult<CatalogObjects>> ListTablespaces(ObjectKind /*kind*/, const CatalogSnapshot* catalog,
                                                SchemaContext* /*context*/) {
  CatalogObjects objects;
  for (const auto& [id, tablespace] : catalog->tablespaces) {
    objects.push_back(ObjectOfTablespace(*tablespace));
  }
  co_return objects;
}

// The databases that are in the tablespace, or have relations in it.
std::vector<std::string> DatabasesUsing(const CatalogSnapshot& catalog, kv::TablespaceId id) {
  std::set<DescriptorId> users;
  for (const Relation& relation : RelationsInTablespace(catalog, id)) {
    users.insert(std::visit([](const auto& one) { return one->database_id; }, relation));
  }
  std::vector<std::string> names;
  for (const DatabaseDescriptor& database : catalog.databases) {
    if (database.tablespace == id || users.contains(database.id)) names.push_back(database.name);
  }
  return names;
}

// The statement names one tablespace. Its commit validates the scan of the catalog, and that of a
// CREATE TABLE validates the tablespace, so only one of them can succeed.
Task<SqlStatus> DropTablespace(const ObjectCommand* /*drop*/, CatalogObjects objects,
                               SchemaContext* context) {
  const kv::TablespaceId id = TablespaceWithOid(objects[0].address.id);
  if (id == kv::kDefaultTablespace) {
    co_return errors::InsufficientPrivilege("permission denied for tablespace " + objects[0].name);
  }
  CO_ASSIGN_OR_RETURN(const Tablespace tablespace, co_await ReadTablespace(context->txn, id));
  CO_ASSIGN_OR_RETURN(const auto catalog, co_await context->catalog->LoadSnapshot(context->txn));
  const std::vector<std::string> users = DatabasesUsing(*catalog, id);
  if (!users.empty()) {
    co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                           fmt::format("tablespace \"{}\" is not empty", tablespace.name))
        .WithDetail("These databases use it: " + absl::StrJoin(users, ", ") + ".");
  }
  DeleteTablespace(context->txn, tablespace);
  // Its operation logs hold rows. Their span must stay in the regions until it is cleared.
  if (context->format >= ClusterFormat::kNinth && !tablespace.goal.regions.empty()) {
    context->changes->dropped.push_back(kv::OperationLogsIn(id));
  }
  co_return SqlStatus();
}

Task<SqlStatus> RenameTablespace(CatalogObject object, std::string name, SchemaContext* context) {
  const kv::TablespaceId id = TablespaceWithOid(object.address.id);
  if (id == kv::kDefaultTablespace) co_return Unsupported("renaming the tablespace " + object.name);
  CO_RETURN_IF_ERROR(co_await LockNewTablespaceName(name, context));
  CO_ASSIGN_OR_RETURN(Tablespace tablespace, co_await ReadTablespace(context->txn, id));
  PutTablespaceName(context->txn, tablespace.name, std::nullopt);
  tablespace.name = std::move(name);
  PutTablespaceName(context->txn, tablespace.name, id);
  PutTablespace(context->txn, tablespace);
  co_return SqlStatus();
}

Task<SqlStatus> SetTablespaceOwner(CatalogObject object, DescriptorId owner,
                                   SchemaContext* context) {
  const kv::TablespaceId id = TablespaceWithOid(object.address.id);
  CO_ASSIGN_OR_RETURN(Tablespace tablespace,
                      co_await ReadTablespace(context->txn, id, /*lock=*/true));
  if (tablespace.owner == owner) co_return SqlStatus();
  if (tablespace.acl.has_value())
    tablespace.acl = WithOwner(*tablespace.acl, tablespace.owner, owner);
  tablespace.owner = owner;
  PutTablespace(context->txn, tablespace);
  co_return SqlStatus();
}

}  // namespace

Task<SqlResult<Tablespace>> LockTablespace(std::string name, SchemaContext* context,
                                           kv::LockStrength name_lock) {
  CO_ASSIGN_OR_RETURN(const auto id, co_await FindTablespaceId(context->txn, name, name_lock));
  if (!id.has_value()) co_return errors::UndefinedObject("tablespace", name);
  co_return co_await ReadTablespace(context->txn, *id, /*lock=*/true);
}

Task<SqlResult<std::string>> RunTablespace(const ast::TablespaceStatement* statement,
                                           SchemaContext* context) {
  TablespaceChange change(statement, context);
  CO_RETURN_IF_ERROR(co_await change.Run());
  NoteWhatHasNoEffect(*statement, context);
  co_return SchemaStatementTag(*statement);
}

ObjectOperations TablespaceOperations() {
  return {.noun = "tablespace",
          .resolve = ResolveTablespaceObject,
          .check = CheckOwnsTablespace,
          .drop = DropTablespace,
          .rename = RenameTablespace,
          .set_owner = SetTablespaceOwner,
          .list = ListTablespaces,
          .is_shared = true,
          .comment = CommentedObject::Part::kWhole};
}

}  // namespace steno::sql
