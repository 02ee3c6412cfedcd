#include "sql/schema/database/publications.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "kv/api/keys.h"
#include "sql/binder/check_access.h"
#include "sql/binder/standalone.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/expr/routine_calls.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/name_reader.h"
#include "sql/schema/object_address.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlResult<Publications>> ReadPublications(DescriptorId database, bool lock, kv::Txn* txn) {
  kv::GetOptions options;
  if (lock) options.lock = kv::LockStrength::kExclusive;
  const auto got = co_await txn->Get(kv::keys::Access(kPublicationsKind, database), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return Publications();
  std::optional<Publications> publications = DecodePublications(*got->value);
  if (!publications.has_value()) co_return errors::DataCorrupted("publications cannot be read");
  co_return *std::move(publications);
}

namespace {

using PublicationOp = ast::PublicationStatement::Op;

void PutPublications(DescriptorId database, const Publications& all, SchemaContext* context) {
  kv::Key key = kv::keys::Access(kPublicationsKind, database);
  context->changes->changed = true;
  if (all.empty()) return context->txn->Delete(std::move(key));
  context->txn->Put(std::move(key), EncodePublications(all));
}

SqlResult<uint8_t> ParsePublishedActions(const std::string& list) {
  constexpr std::string_view kNames[] = {"insert", "update", "delete", "truncate"};
  uint8_t actions = 0;
  for (const absl::string_view item : absl::StrSplit(list, ',', absl::SkipWhitespace())) {
    const std::string name = absl::AsciiStrToLower(absl::StripAsciiWhitespace(item));
    const auto* const found = std::ranges::find(kNames, name);
    if (found == std::end(kNames)) {
      return errors::SyntaxError(
          fmt::format("unrecognized value for publication option \"publish\": \"{}\"", name), 0);
    }
    actions |= 1 << (found - kNames);
  }
  return actions;
}

SqlResult<bool> ParseGeneratedOption(const std::string& text) {
  const std::string word = absl::AsciiStrToLower(text);
  if (word == "none" || word == "stored") return word == "stored";
  return errors::SyntaxError(
      fmt::format("publish_generated_columns must be none or stored, not \"{}\"", text), 0);
}

// Applies one statement to one publication.
class PublicationChange {
 public:
  PublicationChange(const ast::PublicationStatement* statement, Publication* publication,
                    RolesPtr roles, SchemaContext* context)
      : statement_(*statement),
        publication_(*publication),
        roles_(std::move(roles)),
        context_(*context) {}

  Task<SqlStatus> Run() {
    CO_RETURN_IF_ERROR(SetOptions());
    if (publication_.all_tables && !(statement_.tables.empty() && statement_.schemas.empty())) {
      co_return errors::Make(
          sqlstate::kObjectNotInPrerequisiteState,
          fmt::format("publication \"{}\" is defined as FOR ALL TABLES", publication_.name));
    }
    const bool adds_schemas =
        !statement_.schemas.empty() && statement_.op != PublicationOp::kRemove;
    if ((statement_.all_tables || adds_schemas) && !roles_->IsSuperuser(context_.scope.user)) {
      co_return errors::InsufficientPrivilege(
          "must be superuser to publish all tables or the tables in a schema");
    }
    if (statement_.op == PublicationOp::kSet) {
      publication_.tables.clear();
      publication_.schemas.clear();
    }
    for (const ast::PublicationTable& table : statement_.tables) {
      const SqlStatus changed = co_await ChangeTable(&table);
      CO_RETURN_IF_ERROR(changed);
    }
    for (const std::string& schema : statement_.schemas) {
      const SqlStatus changed = co_await ChangeSchema(schema);
      CO_RETURN_IF_ERROR(changed);
    }
    co_return co_await CheckEntries();
  }

 private:
  SqlStatus SetOptions() {
    for (const ast::Option& option : statement_.options) {
      if (option.name == "publish") {
        ASSIGN_OR_RETURN(publication_.actions, ParsePublishedActions(option.text));
      } else if (option.name == "publish_via_partition_root") {
        ASSIGN_OR_RETURN(publication_.via_root, BooleanOption(option));
      } else if (option.name == "publish_generated_columns") {
        ASSIGN_OR_RETURN(publication_.with_generated, ParseGeneratedOption(option.text));
        if (publication_.with_generated) RETURN_IF_ERROR(CheckCanPublishGenerated());
      } else {
        return errors::SyntaxError(
            fmt::format("unrecognized publication parameter: \"{}\"", option.name), 0);
      }
    }
    return {};
  }

  // Subscribers leave generated columns out of the initial copy if the publisher is older.
  bool ReportsGeneratedColumns() const {
    return context_.eval->session != nullptr && ReportsVersion18(*context_.eval->session);
  }

  SqlStatus CheckCanPublishGenerated() const {
    if (!ReportsGeneratedColumns()) {
      return errors::FeatureNotSupported("publishing generated columns needs version 18")
          .WithHint("Set steno.postgres_version to 18 for the database.");
    }
    return {};
  }

  SqlStatus SetColumns(const ast::Names& names, const TableDescriptor& table,
                       Publication::Table* entry) const {
    for (const std::string& name : names) {
      const ColumnDescriptor* const column = table.FindColumn(name);
      if (column == nullptr) return errors::UndefinedColumnOfRelation(name, table.name);
      if (column->computed && (column->is_virtual || !ReportsGeneratedColumns())) {
        return errors::Make(
            sqlstate::kInvalidColumnReference,
            fmt::format("cannot use generated column \"{}\" in publication column list", name));
      }
      if (column->computed) RETURN_IF_ERROR(CheckCanPublishGenerated());
      if (std::ranges::count(entry->columns, column->id) > 0) {
        return errors::Make(
            sqlstate::kDuplicateObject,
            fmt::format("duplicate column \"{}\" in publication column list", name));
      }
      entry->columns.push_back(column->id);
    }
    std::ranges::sort(entry->columns);
    return {};
  }

  // Streams evaluate the filter without a transaction, and long after the change.
  SqlStatus SetFilter(const ast::PublicationTable& written, const TableDescriptor& table,
                      Publication::Table* entry) const {
    const FormatSettings& settings = *context_.eval->settings;
    StoredSql text;
    ASSIGN_OR_RETURN(const ExprPtr filter, BindRowCondition(*written.filter, table, settings, &text,
                                                            &entry->filter_columns, context_.view));
    const auto has_own_type = [](const Expr& e) { return IsOwnType(e.type.id); };
    if (VolatilityOf(*filter) != Volatility::kImmutable || CallsRoutines(*filter) ||
        AnyNode(*filter, has_own_type)) {
      return errors::FeatureNotSupported("invalid publication WHERE expression")
          .WithDetail("Only immutable built-in functions and built-in types are allowed.");
    }
    entry->filter = std::move(text);
    return {};
  }

  Task<SqlStatus> ChangeTable(const ast::PublicationTable* written) {
    CO_ASSIGN_OR_RETURN(const auto table, co_await LockTable(written->name, &context_));
    if (!table.has_value()) co_return errors::UndefinedTable(Dotted(written->name));
    std::vector<Publication::Table>& entries = publication_.tables;
    const auto found = std::ranges::find(entries, table->id, &Publication::Table::table);
    const bool plain = written->filter == nullptr && written->columns.empty();
    if (statement_.op == PublicationOp::kRemove) {
      if (!plain) co_return errors::SyntaxError("DROP TABLE takes no columns and no filter", 0);
      if (found == entries.end()) co_return NotPart("relation", table->name);
      entries.erase(found);
      co_return SqlStatus();
    }
    if (!IsPublishable(*table)) {
      co_return errors::InvalidParameterValue(
          fmt::format("cannot add relation \"{}\" to publication", table->name))
          .WithDetail("Temporary tables and materialized views cannot be published.");
    }
    if (found != entries.end()) co_return AlreadyMember("relation", table->name);
    Publication::Table entry;
    entry.table = table->id;
    CO_RETURN_IF_ERROR(SetColumns(written->columns, *table, &entry));
    if (written->filter != nullptr) {
      std::function<SqlStatus()> bind = [&] { return SetFilter(*written, *table, &entry); };
      const SqlStatus bound = co_await BindNames(std::move(bind), &context_);
      CO_RETURN_IF_ERROR(bound);
    }
    CO_ASSIGN_OR_RETURN(entry.oid, co_await AllocateDescriptorIds(context_.db, 1));
    entries.push_back(std::move(entry));
    co_return SqlStatus();
  }

  Task<SqlStatus> ChangeSchema(std::string name) {
    if (name.empty()) {
      CO_ASSIGN_OR_RETURN(name, co_await ReadCreationSchema(&context_));
    }
    CO_ASSIGN_OR_RETURN(const auto schema, co_await Catalog::FindSchema(
                                               context_.txn, context_.scope.database_id, name));
    if (!schema.has_value()) co_return errors::UndefinedSchema(name);
    std::vector<Publication::Schema>& entries = publication_.schemas;
    const auto found = std::ranges::find(entries, schema->id, &Publication::Schema::schema);
    if (statement_.op == PublicationOp::kRemove) {
      if (found == entries.end()) co_return NotPart("schema", schema->name);
      entries.erase(found);
      co_return SqlStatus();
    }
    if (found != entries.end()) co_return AlreadyMember("schema", schema->name);
    CO_ASSIGN_OR_RETURN(const DescriptorId oid, co_await AllocateDescriptorIds(context_.db, 1));
    entries.push_back({oid, schema->id});
    co_return SqlStatus();
  }

  // Refuses column lists and filters that would have no effect.
  Task<SqlStatus> CheckEntries() {
    for (const Publication::Table& entry : publication_.tables) {
      if (entry.columns.empty() && entry.filter.empty()) continue;
      CO_ASSIGN_OR_RETURN(const auto found, co_await Catalog::ReadDescriptor(
                                                context_.txn, entry.table, /*lock=*/false));
      if (!found.has_value()) continue;
      const auto& table = std::get<TableDescriptor>(*found);
      const bool needs_root = table.is_partitioned() && !publication_.via_root;
      if (!needs_root && (entry.columns.empty() || publication_.schemas.empty())) continue;
      co_return errors::InvalidParameterValue(
          fmt::format("cannot use a {} for relation \"{}\" in publication \"{}\"",
                      entry.columns.empty() ? "WHERE clause" : "column list", table.name,
                      publication_.name))
          .WithDetail(needs_root ? "A partitioned table needs publish_via_partition_root for that."
                                 : "The publication also has TABLES IN SCHEMA.");
    }
    co_return SqlStatus();
  }

  static SqlError NotPart(std::string_view kind, const std::string& name) {
    return errors::Make(sqlstate::kUndefinedObject,
                        fmt::format("{} \"{}\" is not part of the publication", kind, name));
  }
  SqlError AlreadyMember(std::string_view kind, const std::string& name) const {
    return errors::Make(sqlstate::kDuplicateObject,
                        fmt::format("{} \"{}\" is already member of publication \"{}\"", kind, name,
                                    publication_.name));
  }

  const ast::PublicationStatement& statement_;
  Publication& publication_;
  const RolesPtr roles_;
  SchemaContext& context_;
};

Task<SqlStatus> ChangePublication(const ast::PublicationStatement* statement, std::string name,
                                  Publications* all, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  auto found = std::ranges::find(*all, name, &Publication::name);
  if (statement->op == PublicationOp::kCreate) {
    if (found != all->end()) co_return errors::DuplicateObject("publication", name);
    found = all->emplace(all->end());
    found->name = name;
    found->owner = context->scope.user;
    found->all_tables = statement->all_tables;
    CO_ASSIGN_OR_RETURN(found->oid, co_await AllocateDescriptorIds(context->db, 1));
  }
  if (found == all->end()) co_return errors::UndefinedObject("publication", name);
  PublicationChange change(statement, &*found, roles, context);
  co_return co_await change.Run();
}

CatalogObject ObjectOfPublication(const Publication& publication) {
  return {{ObjectKind::kPublication, publication.oid},
          publication.name,
          publication.owner,
          "publication " + publication.name};
}

Task<SqlResult<Publications>> LockPublications(SchemaContext* context) {
  return ReadPublications(context->scope.database_id, /*lock=*/true, context->txn);
}

Task<ResolvedObject> ResolvePublication(const ObjectCommand* command, const ObjectRef* ref,
                                        SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Publications all, co_await LockPublications(context));
  const Publication* const found = FindPublication(all, ref->name.name);
  if (found != nullptr) co_return std::optional(ObjectOfPublication(*found));
  co_return SkipMissing(errors::UndefinedObject("publication", ref->name.name), *command, context);
}

Task<SqlResult<CatalogObjects>> ListPublications(ObjectKind, const CatalogSnapshot*,
                                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Publications all, co_await LockPublications(context));
  CatalogObjects objects;
  std::ranges::transform(all, std::back_inserter(objects), ObjectOfPublication);
  co_return objects;
}

Task<SqlStatus> DropPublications(const ObjectCommand*, CatalogObjects objects,
                                 SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(Publications all, co_await LockPublications(context));
  for (const CatalogObject& object : objects) {
    std::erase_if(all, [&](const Publication& one) { return one.oid == object.address.id; });
    PutComment(context->txn, {object.address.id}, std::nullopt);
  }
  PutPublications(context->scope.database_id, all, context);
  co_return SqlStatus();
}

Task<SqlStatus> RenamePublication(CatalogObject object, std::string name, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(Publications all, co_await LockPublications(context));
  if (FindPublication(all, name) != nullptr) co_return errors::DuplicateObject("publication", name);
  std::ranges::find(all, object.address.id, &Publication::oid)->name = std::move(name);
  PutPublications(context->scope.database_id, all, context);
  co_return SqlStatus();
}

Task<SqlStatus> SetPublicationOwner(CatalogObject object, DescriptorId owner,
                                    SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(Publications all, co_await LockPublications(context));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  Publication& publication = *std::ranges::find(all, object.address.id, &Publication::oid);
  if (publication.owner == owner) co_return SqlStatus();
  const bool needs_superuser = publication.all_tables || !publication.schemas.empty();
  if (needs_superuser && !roles->IsSuperuser(owner) && !roles->IsSuperuser(context->scope.user)) {
    co_return errors::InsufficientPrivilege(
        fmt::format("permission denied to change owner of publication \"{}\"", publication.name));
  }
  publication.owner = owner;
  PutPublications(context->scope.database_id, all, context);
  co_return SqlStatus();
}

Task<SqlResult<CatalogObjects>> ListSubscriptions(ObjectKind, const CatalogSnapshot*,
                                                  SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto records, co_await ReadReplicationRecords(context->db));
  CatalogObjects objects;
  for (const Subscription& one : records.subscriptions) {
    objects.push_back({{ObjectKind::kSubscription, one.oid}, one.name, one.owner});
  }
  co_return objects;
}

Task<SqlStatus> SetSubscriptionOwner(CatalogObject object, DescriptorId owner,
                                     SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(auto subscription,
                      co_await LockSubscription(context->txn, object.address.id));
  // The list was read outside of this transaction.
  if (!subscription.has_value() || subscription->owner != object.owner) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesOf(context));
  if (!roles->IsSuperuser(owner)) {
    co_return errors::InsufficientPrivilege("the owner of a subscription must be a superuser");
  }
  subscription->owner = owner;
  co_return co_await PutChangedSubscription(context->txn, &*subscription);
}

}  // namespace

SqlResult<bool> BooleanOption(const ast::Option& option) {
  const std::string value = absl::AsciiStrToLower(option.text);
  if (option.value == ast::Option::Value::kNone) return true;
  if (value == "true" || value == "on" || value == "1") return true;
  if (value == "false" || value == "off" || value == "0") return false;
  return errors::SyntaxError(option.name + " requires a Boolean value", 0);
}

Task<SqlResult<std::string>> RunPublication(const ast::PublicationStatement* statement,
                                            SchemaContext* context) {
  const DescriptorId database = context->scope.database_id;
  CO_ASSIGN_OR_RETURN(Publications all,
                      co_await ReadPublications(database, /*lock=*/true, context->txn));
  const Publications before = all;
  for (const std::string& name : statement->names) {
    const SqlStatus changed = co_await ChangePublication(statement, name, &all, context);
    CO_RETURN_IF_ERROR(changed);
  }
  PutPublications(database, all, context);
  CO_RETURN_IF_ERROR(co_await MarkPublishedTables(&before, context));
  co_return SchemaStatementTag(*statement);
}

SqlStatus SetReplicaIdentity(const ast::AlterTableAction& action, TableDescriptor* table) {
  const IndexDescriptor* const index = table->FindIndex(std::string_view(action.name));
  if (!action.name.empty() && index == nullptr)
    return errors::UndefinedObject("index", action.name);
  table->replica_identity = action.name.empty() ? action.text[0] : 'i';
  table->identity_index = action.name.empty() ? 0 : index->oid;
  if (action.name.empty()) return {};
  const auto is_usable = [&](const IndexColumn& part) {
    const ColumnDescriptor& column =
        table->columns[static_cast<size_t>(table->OrdinalOf(part.column_id))];
    return column.not_null && !column.hidden;
  };
  if (index->unique && !index->partial() && std::ranges::all_of(index->columns, is_usable)) {
    return {};
  }
  return errors::Make(sqlstate::kWrongObjectType,
                      fmt::format("cannot use index \"{}\" as replica identity", action.name))
      .WithDetail("It must be unique, immediate, not partial, and on NOT NULL columns.");
}

Task<SqlStatus> UnpublishColumn(const TableDescriptor* table, uint32_t column,
                                ast::DropBehavior behavior, SchemaContext* context) {
  if (!IsPublishable(*table)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(Publications all,
                      co_await ReadPublications(table->database_id, /*lock=*/false, context->txn));
  const auto uses = [&](const Publication::Table& entry) {
    return entry.table == table->id && (std::ranges::count(entry.columns, column) > 0 ||
                                        std::ranges::count(entry.filter_columns, column) > 0);
  };
  bool changed = false;
  for (Publication& publication : all) {
    if (std::erase_if(publication.tables, uses) == 0) continue;
    const std::string dependent =
        fmt::format("publication of table {} in publication {}", table->name, publication.name);
    if (behavior != ast::DropBehavior::kCascade) {
      const std::string what = fmt::format(
          "column {} of table {}",
          table->columns[static_cast<size_t>(table->OrdinalOf(column))].name, table->name);
      co_return errors::Make(sqlstate::kDependentObjectsStillExist,
                             fmt::format("cannot drop {} because other objects depend on it", what))
          .WithDetail(fmt::format("{} depends on {}", dependent, what))
          .WithHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    context->notice("NOTICE", errors::Make("00000", "drop cascades to " + dependent));
    changed = true;
  }
  if (changed) PutPublications(table->database_id, all, context);
  co_return SqlStatus();
}

Task<SqlResult<std::string>> NameOfPublishedTable(DependencyEntry entry, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const Publications all, co_await LockPublications(context));
  for (const Publication& publication : all) {
    const auto one =
        std::ranges::find(publication.tables, entry.dependent_part, &Publication::Table::oid);
    if (one == publication.tables.end()) continue;
    CO_ASSIGN_OR_RETURN(const auto table,
                        co_await Catalog::ReadDescriptor(context->txn, one->table, /*lock=*/false));
    if (!table.has_value()) break;
    co_return fmt::format("publication of table {} in publication {}",
                          std::get<TableDescriptor>(*table).name, publication.name);
  }
  co_return std::string();
}

Task<SqlStatus> RemovePublishedTable(DependencyEntry entry, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(Publications all, co_await LockPublications(context));
  for (Publication& publication : all) {
    std::erase_if(publication.tables,
                  [&](const Publication::Table& one) { return one.oid == entry.dependent_part; });
  }
  PutPublications(context->scope.database_id, all, context);
  co_return SqlStatus();
}

Task<SqlStatus> CheckNotInRowFilter(const TableDescriptor* table, uint32_t column,
                                    SchemaContext* context) {
  if (!IsPublishable(*table)) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Publications all,
                      co_await ReadPublications(table->database_id, /*lock=*/false, context->txn));
  for (const Publication& publication : all) {
    for (const Publication::Table& entry : publication.tables) {
      if (entry.table != table->id || std::ranges::count(entry.filter_columns, column) == 0)
        continue;
      co_return errors::FeatureNotSupported(
          "cannot alter type of a column used by a publication WHERE clause")
          .WithDetail(fmt::format("Publication {} depends on it.", publication.name));
    }
  }
  co_return SqlStatus();
}

ObjectOperations PublicationOperations() {
  return {.noun = "publication",
          .resolve = ResolvePublication,
          .drop = DropPublications,
          .rename = RenamePublication,
          .set_owner = SetPublicationOwner,
          .list = ListPublications,
          .comment = CommentedObject::Part::kWhole};
}

// sql/replication runs the statements that name a subscription, which are for superusers only.
ObjectOperations SubscriptionOperations() {
  return {.noun = "subscription",
          .set_owner = SetSubscriptionOwner,
          .list = ListSubscriptions,
          .is_shared = true};
}

Task<SqlStatus> PutChangedSubscription(kv::Txn* txn, const Subscription* subscription) {
  CO_ASSIGN_OR_RETURN(const auto stored, co_await LockOrigin(txn, subscription->oid));
  Origin origin = stored.value_or(Origin());
  ++origin.generation;
  // With other options, the publisher would send other commits.
  CO_ASSIGN_OR_RETURN(const auto before, co_await LockSubscription(txn, subscription->oid));
  if (before.has_value() && origin.former_publications.empty() &&
      (before->publications != subscription->publications ||
       before->skips_replicated != subscription->skips_replicated)) {
    origin.former_publications = before->publications;
    origin.formerly_skipped_replicated = before->skips_replicated;
  }
  PutOrigin(txn, subscription->oid, origin);
  PutSubscription(txn, *subscription);
  co_return SqlStatus();
}

Task<SqlStatus> CheckOwnsNoReplication(const CatalogSnapshot* catalog, const RoleDescriptor* role,
                                       SchemaContext* context) {
  std::string owned;
  for (const auto& [database, publications] : catalog->publications) {
    for (const Publication& one : *publications) {
      if (one.owner == role->id) owned = "publication " + one.name;
    }
  }
  CO_ASSIGN_OR_RETURN(const auto records, co_await ReadReplicationRecords(context->db));
  for (const Subscription& one : records.subscriptions) {
    if (one.owner == role->id) owned = "subscription " + one.name;
  }
  if (owned.empty()) co_return SqlStatus();
  co_return errors::Make(
      sqlstate::kDependentObjectsStillExist,
      fmt::format("role \"{}\" cannot be dropped because some objects depend on it", role->name))
      .WithDetail("owner of " + owned);
}

Task<SqlStatus> DropReplicationOf(DescriptorId database, std::string name, SchemaContext* context) {
  const auto in_use = [&](std::string_view by) {
    return errors::Make(sqlstate::kObjectInUse,
                        fmt::format("database \"{}\" is used by {}", name, by));
  };
  CO_ASSIGN_OR_RETURN(const auto records, co_await ReadReplicationRecords(context->db));
  for (const Subscription& subscription : records.subscriptions) {
    if (subscription.database == database) co_return in_use("a logical replication subscription");
  }
  for (const Slot& slot : records.slots) {
    if (slot.database != database) continue;
    if (slot.lease.IsHeld(records.now_us)) co_return in_use("an active logical replication slot");
    DeleteSlot(context->txn, slot.name);
  }
  CO_ASSIGN_OR_RETURN(const Publications all,
                      co_await ReadPublications(database, /*lock=*/true, context->txn));
  for (const Publication& one : all) PutComment(context->txn, {one.oid}, std::nullopt);
  PutPublications(database, {}, context);
  co_return SqlStatus();
}

}  // namespace steno::sql
