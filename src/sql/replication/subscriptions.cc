#include "sql/replication/subscriptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "kv/api/history_epoch.h"
#include "sql/changes/output_plugin.h"
#include "sql/replication/source.h"
#include "sql/schema/access/privileges.h"
#include "sql/schema/database/publications.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

using SubscriptionOp = ast::SubscriptionStatement::Op;

SqlError NotPrepared(std::string message) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState, std::move(message));
}

SqlError SubscriptionChanged() {
  return NotPrepared("the subscription was changed or dropped, or another worker has advanced it");
}

SqlError SwappedAtOneEnd(const Subscription::Table& table) {
  return NotPrepared(fmt::format("table \"{}.{}\" has the rows of another table of the publisher",
                                 table.schema, table.name))
      .WithHint(
          "Rename the tables as at the publisher. To pair them by their names without changing "
          "their rows, use copy_data = false.");
}

Task<SqlStatus> DisableIn(kv::Txn* txn, DescriptorId oid) {
  CO_ASSIGN_OR_RETURN(auto subscription, co_await LockSubscription(txn, oid));
  if (!subscription.has_value()) co_return SqlStatus();
  subscription->enabled = false;
  co_return co_await PutChangedSubscription(txn, &*subscription);
}

// Runs one statement.
class SubscriptionChange {
 public:
  SubscriptionChange(const ast::SubscriptionStatement* statement, SchemaContext* context,
                     const ReplicationEnv& env)
      : statement_(*statement), context_(*context), env_(env) {}

  Task<SqlStatus> Run() {
    CO_ASSIGN_OR_RETURN(roles_, co_await RolesOf(&context_));
    CO_ASSIGN_OR_RETURN(const DescriptorId oid, co_await Find(statement_.name));
    if (oid == 0 && statement_.op != SubscriptionOp::kCreate) {
      co_return SkipOrFail(errors::UndefinedObject("subscription", statement_.name),
                           statement_.if_exists, &context_);
    }
    if (!roles_->IsSuperuser(context_.scope.user)) {
      co_return errors::InsufficientPrivilege("must be superuser to use subscriptions");
    }
    if (env_.sources == nullptr)
      co_return errors::FeatureNotSupported("this node cannot subscribe");
    if (statement_.op == SubscriptionOp::kDrop) co_return co_await Drop(oid);
    SqlStatus status;
    if (statement_.op != SubscriptionOp::kCreate) {
      status = co_await Alter(oid);
    } else if (oid == 0) {
      status = co_await Create();
    } else {
      status = errors::DuplicateObject("subscription", statement_.name);
    }
    CO_RETURN_IF_ERROR(status);
    PutSubscriptionName(context_.txn, subscription_);
    co_return co_await PutChangedSubscription(context_.txn, &subscription_);
  }

 private:
  // Returns 0 if there is none.
  Task<SqlResult<DescriptorId>> Find(std::string name) {
    return FindSubscription(context_.txn, context_.scope.database_id, std::move(name));
  }

  SqlStatus ReadOptions(std::initializer_list<std::string_view> allowed) {
    for (const ast::Option& option : statement_.options) {
      constexpr std::string_view kMissing[] = {"failover", "run_as_owner", "password_required"};
      if (std::ranges::count(kMissing, option.name) > 0) {
        return errors::FeatureNotSupported(
            fmt::format("subscription parameter \"{}\" is not supported", option.name));
      }
      if (std::ranges::count(allowed, option.name) == 0) {
        return errors::SyntaxError(
            fmt::format("unrecognized subscription parameter: \"{}\"", option.name), 0);
      }
      const bool none = absl::AsciiStrToLower(option.text) == "none";
      if (option.name == "slot_name") {
        subscription_.slot = none ? "" : option.text;
      } else if (option.name == "origin") {
        ASSIGN_OR_RETURN(subscription_.skips_replicated,
                         IsOriginNone(absl::AsciiStrToLower(option.text)));
      } else if (option.name == "lsn") {
        ASSIGN_OR_RETURN(const Datum lsn, ParseLsn(none ? "0/0" : option.text));
        subscription_.skip_lsn = ToLsn(lsn);
      } else if (option.name == "synchronous_commit") {
        context_.notice("NOTICE",
                        errors::Make("00000", "synchronous_commit has no effect in Steno"));
      } else {
        ASSIGN_OR_RETURN(switches_[option.name], BooleanOption(option));
      }
    }
    for (const char* name : {"binary", "streaming", "two_phase"}) {
      if (!Switch(name, false)) continue;
      return errors::FeatureNotSupported(
          fmt::format("the subscription parameter {} is not supported", name));
    }
    subscription_.disable_on_error = Switch("disable_on_error", subscription_.disable_on_error);
    return {};
  }
  bool Switch(const std::string& name, bool otherwise) const {
    const auto found = switches_.find(name);
    return found == switches_.end() ? otherwise : found->second;
  }

  SqlStatus CheckEnabledHasSlot() const {
    if (!subscription_.enabled || !subscription_.slot.empty()) return {};
    return NotPrepared("an enabled subscription needs a slot name");
  }

  Task<SqlStatus> Connect() {
    SourceOptions options;
    options.connection = subscription_.connection;
    options.application_name = subscription_.name;
    options.replication = true;
    options.check_cancel = [host = context_.host] { return host->CheckCancel(); };
    CO_ASSIGN_OR_RETURN(source_, co_await env_.sources->Connect(std::move(options)));
    co_return SqlStatus();
  }

  Task<SqlStatus> CheckPublicationsExist() {
    CO_ASSIGN_OR_RETURN(const SourceRows found,
                        co_await source_->Query("SELECT pubname FROM pg_catalog.pg_publication"));
    for (const std::string& name : subscription_.publications) {
      if (std::ranges::any_of(found, [&](const auto& row) { return row.at(0) == name; })) continue;
      co_return errors::Make(
          sqlstate::kUndefinedObject,
          fmt::format("publication \"{}\" does not exist on the publisher", name));
    }
    co_return SqlStatus();
  }

  // Takes no lock, which would stop the table's users while the publisher is being asked.
  Task<SqlResult<DescriptorId>> FindTable(std::string schema_name, std::string name) {
    CO_ASSIGN_OR_RETURN(
        const auto schema,
        co_await Catalog::FindSchema(context_.txn, context_.scope.database_id, schema_name));
    if (!schema.has_value()) co_return errors::UndefinedSchema(schema_name);
    CO_ASSIGN_OR_RETURN(const auto entry, co_await Catalog::FindEntry(context_.txn, schema->id,
                                                                      name, /*lock=*/false));
    if (!entry.has_value()) co_return errors::UndefinedTable(schema_name + "." + name);
    if (entry->kind != NamespaceEntry::Kind::kTable)
      co_return errors::WrongObjectType(name, "a table");
    co_return entry->id;
  }

  // Makes the subscription's tables those that the source publishes now.
  Task<SqlStatus> Refresh(bool copy) {
    SqlStatus status = co_await Connect();
    if (status.has_value()) status = co_await CheckPublicationsExist();
    CO_RETURN_IF_ERROR(status);
    // One publication may list a partitioned table and another its partitions. The stream then
    // names only the former, and copying both would give each row twice.
    std::string query = fmt::format(R"(
        WITH RECURSIVE published AS (
          SELECT DISTINCT c.oid, relkind, schemaname, tablename
            FROM pg_catalog.pg_publication_tables
            JOIN pg_catalog.pg_namespace n ON n.nspname = schemaname
            JOIN pg_catalog.pg_class c ON c.relnamespace = n.oid AND c.relname = tablename
           WHERE pubname IN ({})),
        partitions (oid) AS (
          SELECT inhrelid FROM pg_catalog.pg_inherits JOIN published p ON p.oid = inhparent
           WHERE relkind = 'p'
          UNION SELECT inhrelid FROM pg_catalog.pg_inherits JOIN partitions p ON p.oid = inhparent)
        SELECT schemaname, tablename, oid FROM published
         WHERE oid NOT IN (SELECT oid FROM partitions) ORDER BY 1, 2)",
                                    QuotedTexts(subscription_.publications));
    CO_ASSIGN_OR_RETURN(const SourceRows rows, co_await source_->Query(std::move(query)));
    const std::vector<Subscription::Table> before = std::exchange(subscription_.tables, {});
    for (const auto& row : rows) {
      Subscription::Table entry{0, row.at(0).value_or(""), row.at(1).value_or(""),
                                /*copied=*/!copy};
      CO_ASSIGN_OR_RETURN(entry.id, co_await FindTable(entry.schema, entry.name));
      if (!absl::SimpleAtoi(row.at(2).value_or(""), &entry.source_id)) {
        co_return errors::Make(sqlstate::kProtocolViolation, "the publisher sent an invalid OID");
      }
      const auto known = std::ranges::find(before, entry.id, &Subscription::Table::id);
      if (known != before.end()) {
        const auto fed =
            std::ranges::find(before, entry.source_id, &Subscription::Table::source_id);
        if (copy && known->copied && fed != before.end() && fed != known) {
          co_return SwappedAtOneEnd(entry);
        }
        entry.copied = known->copied;
        entry.copied_lsn = known->copied_lsn;
        entry.copied_time = known->copied_time;
      }
      subscription_.tables.push_back(std::move(entry));
    }
    co_return status;
  }

  Task<SqlStatus> Create() {
    subscription_.name = subscription_.slot = statement_.name;
    subscription_.database = context_.scope.database_id;
    subscription_.owner = context_.scope.user;
    subscription_.connection = statement_.connection;
    subscription_.publications = statement_.publications;
    CO_RETURN_IF_ERROR(env_.sources->Validate(subscription_.connection));
    CO_RETURN_IF_ERROR(ReadOptions({"connect", "create_slot", "enabled", "slot_name", "copy_data",
                                    "binary", "streaming", "two_phase", "disable_on_error",
                                    "origin", "synchronous_commit"}));
    const bool connects = Switch("connect", true);
    const bool creates_slot = Switch("create_slot", connects);
    subscription_.enabled = Switch("enabled", connects);
    if (!connects && (creates_slot || subscription_.enabled || Switch("copy_data", false))) {
      co_return errors::SyntaxError("connect = false excludes create_slot, enabled and copy_data",
                                    0);
    }
    if (creates_slot && subscription_.slot.empty()) {
      co_return errors::SyntaxError("slot_name = NONE excludes create_slot", 0);
    }
    CO_RETURN_IF_ERROR(CheckEnabledHasSlot());
    if (creates_slot && !context_.alone) {
      co_return errors::ActiveTransaction("CREATE SUBSCRIPTION ... WITH (create_slot = true)");
    }
    CO_ASSIGN_OR_RETURN(subscription_.oid, co_await AllocateDescriptorIds(context_.db, 1));
    const auto epoch = co_await kv::ReadHistoryEpoch(context_.txn);
    if (!epoch.has_value()) co_return FromKvError(epoch.error());
    if (!epoch->empty()) PutSubscriptionEpoch(context_.txn, subscription_.oid, *epoch);
    if (!connects) co_return SqlStatus();
    const SqlStatus refreshed = co_await Refresh(Switch("copy_data", true));
    if (!refreshed.has_value() || !creates_slot) co_return refreshed;
    const auto created =
        co_await source_->Query("CREATE_REPLICATION_SLOT " + QuotedName(subscription_.slot) +
                                " LOGICAL pgoutput NOEXPORT_SNAPSHOT");
    CO_RETURN_IF_ERROR(created);
    NoteSlot("created");
    co_return SqlStatus();
  }

  SqlStatus ChangePublications() {
    std::vector<std::string>& names = subscription_.publications;
    if (statement_.op == SubscriptionOp::kSetPublications) names.clear();
    for (const std::string& name : statement_.publications) {
      const bool had = std::erase(names, name) > 0;
      if (had != (statement_.op == SubscriptionOp::kDropPublications)) {
        return errors::Make(had ? sqlstate::kDuplicateObject : sqlstate::kInvalidObjectDefinition,
                            fmt::format("publication \"{}\" is {} in subscription \"{}\"", name,
                                        had ? "already" : "not", subscription_.name));
      }
      if (!had) names.push_back(name);
    }
    if (!names.empty()) return ReadOptions({"refresh", "copy_data"});
    return errors::Make(sqlstate::kInvalidObjectDefinition,
                        "cannot drop all the publications from a subscription");
  }

  // The forms that need no I/O.
  SqlStatus ChangeDefinition() {
    switch (statement_.op) {
      case SubscriptionOp::kConnection:
        subscription_.connection = statement_.connection;
        return env_.sources->Validate(subscription_.connection);
      case SubscriptionOp::kEnable:
      case SubscriptionOp::kDisable:
        subscription_.enabled = statement_.op == SubscriptionOp::kEnable;
        return CheckEnabledHasSlot();
      case SubscriptionOp::kSkip:
        return ReadOptions({"lsn"});
      case SubscriptionOp::kOwner: {
        ASSIGN_OR_RETURN(subscription_.owner, FindRole(*roles_, statement_.to, context_));
        if (roles_->IsSuperuser(subscription_.owner)) return {};
        return errors::InsufficientPrivilege("the owner of a subscription must be a superuser");
      }
      default:
        RETURN_IF_ERROR(ReadOptions({"slot_name", "binary", "streaming", "disable_on_error",
                                     "origin", "synchronous_commit"}));
        return CheckEnabledHasSlot();
    }
  }

  Task<SqlStatus> Alter(DescriptorId oid) {
    CO_ASSIGN_OR_RETURN(const auto stored, co_await LockSubscription(context_.txn, oid));
    if (!stored.has_value()) co_return SubscriptionChanged();
    subscription_ = *stored;
    if (statement_.op == SubscriptionOp::kRename) {
      CO_ASSIGN_OR_RETURN(const DescriptorId other, co_await Find(statement_.to));
      if (other != 0) co_return errors::DuplicateObject("subscription", statement_.to);
      DeleteSubscriptionName(context_.txn, subscription_);
      subscription_.name = statement_.to;
      co_return SqlStatus();
    }
    if (statement_.op == SubscriptionOp::kRefresh) {
      CO_RETURN_IF_ERROR(ReadOptions({"copy_data"}));
    } else if (!statement_.publications.empty()) {
      CO_RETURN_IF_ERROR(ChangePublications());
    } else {
      co_return ChangeDefinition();
    }
    if (!Switch("refresh", true)) co_return SqlStatus();
    co_return co_await Refresh(Switch("copy_data", true));
  }

  Task<SqlStatus> Drop(DescriptorId oid) {
    // Read beside the statement's transaction, which would conflict with DisableSubscription.
    CO_ASSIGN_OR_RETURN(const auto records, co_await ReadReplicationRecords(env_.db));
    const auto committed = std::ranges::find(records.subscriptions, oid, &Subscription::oid);
    if (committed != records.subscriptions.end() && !committed->slot.empty()) {
      if (!context_.alone) co_return errors::ActiveTransaction("DROP SUBSCRIPTION");
      subscription_ = *committed;
      SqlStatus dropped = co_await DropSourceSlot();
      if (!dropped.has_value()) {
        co_return std::move(dropped).error().WithHint(
            "To leave the slot on the publisher, use ALTER SUBSCRIPTION ... DISABLE and then ALTER "
            "SUBSCRIPTION ... SET (slot_name = NONE).");
      }
    }
    CO_ASSIGN_OR_RETURN(const auto stored, co_await LockSubscription(context_.txn, oid));
    if (stored.has_value()) DeleteSubscription(context_.txn, *stored);
    co_return SqlStatus();
  }

  Task<SqlStatus> DropSourceSlot() {
    SqlStatus status = co_await Connect();
    if (status.has_value()) status = co_await DisableSubscription(env_.db, subscription_.oid);
    CO_RETURN_IF_ERROR(status);
    const auto dropped = co_await source_->Query("DROP_REPLICATION_SLOT " +
                                                 QuotedName(subscription_.slot) + " WAIT");
    if (dropped.has_value()) NoteSlot("dropped");
    // An earlier attempt may have dropped it.
    if (dropped.has_value() || dropped.error().sqlstate == sqlstate::kUndefinedObject) {
      co_return status;
    }
    co_return dropped.error();
  }

  void NoteSlot(std::string_view what) const {
    context_.notice(
        "NOTICE", errors::Make("00000", fmt::format("{} replication slot \"{}\" on publisher", what,
                                                    subscription_.slot)));
  }

  const ast::SubscriptionStatement& statement_;
  SchemaContext& context_;
  const ReplicationEnv env_;
  RolesPtr roles_;
  Subscription subscription_;
  std::map<std::string, bool> switches_;
  std::unique_ptr<SourceConnection> source_;
};

}  // namespace

Task<SqlResult<std::string>> RunSubscription(const ast::SubscriptionStatement* statement,
                                             SchemaContext* context, ReplicationEnv env) {
  SubscriptionChange change(statement, context, env);
  const SqlStatus status = co_await change.Run();
  CO_RETURN_IF_ERROR(status);
  co_return SchemaStatementTag(*statement);
}

Task<SqlStatus> AdvanceSubscription(kv::Txn* txn, ReplicationCall call) {
  std::optional<Subscription> subscription;
  if (call.table != 0) {
    CO_ASSIGN_OR_RETURN(subscription, co_await LockSubscription(txn, call.subscription));
  }
  CO_ASSIGN_OR_RETURN(const auto origin, co_await LockOrigin(txn, call.subscription));
  if (!origin.has_value() || origin->generation != call.generation ||
      origin->applied != call.previous_lsn) {
    co_return SubscriptionChanged();
  }
  if (!subscription.has_value()) {
    PutOrigin(txn, call.subscription,
              {origin->generation, call.lsn, origin->log, call.commit_time});
    co_return SqlStatus();
  }
  const auto table = std::ranges::find(subscription->tables, call.table, &Subscription::Table::id);
  if (table == subscription->tables.end() || table->copied) co_return SubscriptionChanged();
  table->copied = true;
  table->copied_lsn = call.lsn;
  table->copied_time = call.commit_time;
  PutSubscription(txn, *subscription);
  co_return SqlStatus();
}

Task<SqlStatus> DisableSubscription(kv::Db* db, DescriptorId oid) {
  return CommitWithRetries(db, [oid](kv::Txn* txn) { return DisableIn(txn, oid); });
}

std::vector<Row> SubscriptionStatusRows(const ReplicationRecords& records, DescriptorId database) {
  std::vector<Row> rows;
  for (const Subscription& subscription : records.subscriptions) {
    if (subscription.database != database) continue;
    const auto found = records.workers.find(subscription.oid);
    const SubscriptionWorker worker =
        found == records.workers.end() ? SubscriptionWorker() : found->second;
    const int64_t tables = std::ssize(subscription.tables);
    const int64_t copied =
        std::ranges::count(subscription.tables, true, &Subscription::Table::copied);
    const std::string_view state = !subscription.enabled                  ? "disabled"
                                   : !worker.error.empty()                ? "failing"
                                   : !worker.lease.IsHeld(records.now_us) ? "starting"
                                   : copied < tables                      ? "copying"
                                                                          : "streaming";
    rows.push_back({Datum::String(subscription.name), Datum::String(state), Datum::Int(tables),
                    Datum::Int(copied), Datum::Int(worker.copied_rows), FromLsn(worker.confirmed),
                    Datum::Int(worker.missing_rows),
                    worker.error.empty() ? Datum::Null() : Datum::String(worker.error)});
  }
  return rows;
}

}  // namespace steno::sql
