#include "sql/subscriber/job.h"

#include "kv/api/cluster_formats.h"
#include "kv/api/history_epoch.h"
#include "sql/changes/output_plugin.h"
#include "sql/settings/tool_settings.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Returns null if there is none.
template <typename T>
Task<SqlResult<std::shared_ptr<const T>>> ReadCurrent(kv::Db* db, DescriptorId id) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "subscription", .read_only = true});
  const auto found = co_await Catalog::ReadDescriptor(txn.get(), id, /*lock=*/false);
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(found);
  const T* const descriptor = found->has_value() ? std::get_if<T>(&**found) : nullptr;
  co_return descriptor == nullptr ? nullptr : std::make_shared<const T>(*descriptor);
}

}  // namespace

void SubscriptionJob::CancelStatements() {
  absl::MutexLock lock(&mu_);
  for (const std::weak_ptr<LocalSession>& opened : opened_) {
    if (const auto session = opened.lock()) session->Cancel();
  }
}

SqlStatus SubscriptionJob::CheckStop() const {
  return stopped_ ? errors::QueryCanceled() : SqlStatus();
}

Task<SqlStatus> SubscriptionJob::CheckCurrent() {
  const std::unique_ptr<kv::Txn> txn = env.db->Begin({.label = "subscription", .read_only = true});
  auto records = co_await LoadReplicationRecords(txn.get());
  const auto epoch = co_await kv::ReadHistoryEpoch(txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(records);
  if (!epoch.has_value()) co_return FromKvError(epoch.error());
  if (records->origins[subscription.oid].generation != origin.generation) Stop();
  if (stopped() || records->epochs[subscription.oid] >= *epoch) co_return CheckStop();
  co_return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                         "steno debug recover may have discarded changes that the subscription had "
                         "applied, and the publisher does not send them again")
      .WithHint("Drop the subscription, empty its tables, and create it again.");
}

SubscriptionWorker SubscriptionJob::status() const {
  absl::MutexLock lock(&mu_);
  return status_;
}

void SubscriptionJob::UpdateStatus(const std::function<void(SubscriptionWorker&)>& update) {
  absl::MutexLock lock(&mu_);
  update(status_);
}

Task<SqlResult<std::unique_ptr<SourceConnection>>> SubscriptionJob::Connect(
    bool replication, std::function<SqlStatus()> check_cancel) const {
  return env.sources->Connect(
      {subscription.connection, subscription.name, replication, std::move(check_cancel)});
}

Task<SqlResult<std::shared_ptr<LocalSession>>> SubscriptionJob::OpenSession(
    std::shared_ptr<const int32_t> id, SubscriptionWork work) {
  if (id == nullptr) co_return errors::Make(sqlstate::kTooManyConnections, "too many workers");
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await CurrentRoles(env));
  CO_ASSIGN_OR_RETURN(const auto database,
                      co_await ReadCurrent<DatabaseDescriptor>(env.db, subscription.database));
  if (database == nullptr)
    co_return errors::UndefinedDatabase(std::to_string(subscription.database));
  SessionOptions options;
  options.user = roles->NameOf(subscription.owner);
  options.database = database->name;
  options.process_id = *id;
  options.subscription = work;
  options.terminate = [this] { Stop(); };
  options.settings = {{"application_name", "subscription " + subscription.name}};
  for (const auto& [name, value] : kToolSettings) options.settings.emplace(name, value);
  for (const auto& [name, value] : {kRunAsOwner, kNoTransactionTimeout, kBuiltInNamesOnly}) {
    options.settings.emplace(name, value);
  }
  CO_ASSIGN_OR_RETURN(auto session, co_await sessions->Open(std::move(options)));
  auto local = std::make_shared<LocalSession>(std::move(session), std::move(id));
  {
    absl::MutexLock lock(&mu_);
    opened_.push_back(local);
  }
  // Whatever the role and the database have set for their clients.
  std::string setup =
      "SET session_replication_role = replica; "
      "SET default_transaction_isolation = serializable; "
      "SET extra_float_digits = 3; SET steno.reservation_timeout = 0";
  const auto set = co_await local->Run(std::move(setup));
  if (set.has_value()) co_return local;
  co_await local->Close();
  co_return set.error();
}

Task<SqlResult<LocalTable>> SubscriptionJob::FindTable(Subscription::Table entry) const {
  LocalTable local;
  CO_ASSIGN_OR_RETURN(local.table, co_await ReadCurrent<TableDescriptor>(env.db, entry.id));
  std::shared_ptr<const SchemaDescriptor> schema;
  if (local.table != nullptr) {
    CO_ASSIGN_OR_RETURN(schema,
                        co_await ReadCurrent<SchemaDescriptor>(env.db, local.table->schema_id));
  }
  if (schema == nullptr) {
    co_return errors::UndefinedTable(entry.schema + "." + entry.name)
        .WithHint("Create the table, then use ALTER SUBSCRIPTION ... REFRESH PUBLICATION.");
  }
  local.schema = schema->name;
  local.name = QuotedName(schema->name) + "." + QuotedName(local.table->name);
  co_return local;
}

BoundStatement SubscriptionJob::Advance(DescriptorId table, uint64_t previous_lsn, uint64_t lsn,
                                        int64_t time) const {
  return {
      "SELECT steno.advance_subscription($1, $2, $3, $4, $5, $6)",
      {std::to_string(subscription.oid), std::to_string(origin.generation), std::to_string(table),
       LsnToText(previous_lsn), LsnToText(lsn), std::to_string(StoresTimes() ? time : 0)}};
}

bool SubscriptionJob::StoresTimes() const {
  return env.settings == nullptr || kv::HasFormat(*env.settings, ClusterFormat::kNinth);
}

}  // namespace steno::sql
