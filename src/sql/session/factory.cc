#include "sql/session/factory.h"

#include <algorithm>
#include <set>

#include "auth/verifier.h"
#include "base/log.h"
#include "sql/activity/deadlock_watch.h"
#include "sql/activity/process_id.h"
#include "sql/catalog/objects/templates.h"
#include "sql/exec/search/vector_indexes.h"
#include "sql/schema/database/template_database.h"
#include "sql/services/interrupt/interruptible_db.h"
#include "sql/session/index_builds.h"
#include "sql/session/session_impl.h"
#include "sql/session/state/active_statement.h"
#include "sql/session/state/lookups/initial_settings_reader.h"
#include "sql/session/state/unread_settings.h"
#include "sql/session/utility/ddl.h"
#include "sql/settings/settings_table.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/datetime/epoch.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// After a failure, which the next report would probably meet again.
constexpr int64_t kTendAgainNs = 2'000'000'000;

// Why no password is right for the role; empty: his own is.
std::string WhyNoPassword(const RoleDescriptor* role, int64_t now) {
  if (role == nullptr) return "the role does not exist";
  if (role->password.empty()) return "the role has no password";
  if (role->valid_until.has_value() && *role->valid_until < now) return "the password has expired";
  return "";
}

// Unlike Roles::IsMember, it does not count a superuser as a member of every role.
void AddMemberships(const Roles& roles, DescriptorId id, LoginSecret* secret) {
  std::set<DescriptorId> known = {id};
  for (std::vector<DescriptorId> open = {id}; !open.empty();) {
    const RoleDescriptor* const role = roles.Find(open.back());
    open.pop_back();
    if (role == nullptr) continue;
    secret->member_of.push_back(role->name);
    secret->reaches_superuser |= role->superuser;
    for (const Membership& membership : role->member_of) {
      if (known.insert(membership.role).second) open.push_back(membership.role);
    }
  }
}

struct OwnSession {
  DescriptorId database = 0;
  std::string application_name;
  uint32_t process_id = 0;
  Rng rng;
};
using OwnWork = std::function<Task<SqlStatus>(SessionState*)>;

// Does nothing if the database is gone.
Task<SqlStatus> RunInOwnSession(const SessionServices* services, OwnSession own, OwnWork work) {
  const std::unique_ptr<kv::Txn> txn = BeginStartup(services->db);
  const auto found = co_await Catalog::ReadDescriptor(txn.get(), own.database, /*lock=*/false);
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(found);
  const auto* const database =
      found->has_value() ? std::get_if<DatabaseDescriptor>(&**found) : nullptr;
  if (database == nullptr) co_return SqlStatus();
  SessionOptions options;
  options.user = kRootRole;
  options.database = database->name;
  options.settings = {{"application_name", own.application_name},
                      {"default_transaction_isolation", "serializable"},
                      {"steno.reservation_timeout", "0"}};
  options.process_id = static_cast<int32_t>(own.process_id);
  SessionImpl session(services, std::move(options), *database, {}, own.rng);
  SqlStatus done = session.Start({});
  if (done.has_value()) {
    SessionState& state = session.state();
    const ActiveStatement active(&state.interrupt(), nullptr, &state.database().locale.rules,
                                 nullptr);
    ActiveStatement::HideInterrupt();
    done = co_await work(&state);
  }
  co_await session.Close();
  co_return done;
}

// Keeps in use what every login reads, so that a login asks only for its database, and that the
// time of its password check does not depend on earlier logins.
Task<void> KeepLoginRecordsInUse(const SessionServices* services, std::function<bool()> is_far) {
  constexpr int64_t kEveryNs = 5'000'000'000;
  for (;;) {
    co_await Sleep(kEveryNs);
    if (!is_far()) continue;
    const std::unique_ptr<kv::Txn> txn = BeginStartup(services->db);
    // After a failure the next login reads them itself, and reports it.
    const SqlResult<RolesPtr> roles = co_await services->catalog->LoadRoles(txn.get());
    if (roles.has_value()) (void)co_await LoadLoginSettings(txn.get());
    co_await txn->Rollback();
  }
}

Executor* ControlExecutorOf(const SessionFactoryOptions& options) {
  return options.control_executor != nullptr ? options.control_executor : options.executor;
}

}  // namespace

SessionFactoryImpl::SessionFactoryImpl(kv::Db* db, Catalog* catalog, SessionFactoryOptions options)
    : connections_max_(options.connections_max),
      is_migrating_(options.is_migrating),
      secret_(auth::RandomBytes(auth::kKeyBytes)),
      db_(std::make_unique<InterruptibleDb>(db, &scope_)),
      row_ids_(db_.get()),
      sequences_(
          db_.get(), &scope_,
          [cluster = options.cluster](kv::KeyView key) {
            return cluster != nullptr && cluster->IsLedElsewhere(key);
          },
          [cluster = options.cluster](kv::Key key, std::string question) {
            return cluster->AskLeaseholder(std::move(key), std::move(question));
          }),
      advisory_locks_(db_.get(), ControlExecutorOf(options), &scope_, options.rng.Next() | 1,
                      [this](int32_t process) { activities_.Terminate(process); }),
      dropped_rows_(db_.get(), options.executor, &scope_, options.dropped_rows),
      statistics_(db_.get(), options.executor, &scope_, options.memory, options.round_trip_us),
      table_locks_(options.cluster == nullptr ? 0 : options.cluster->node(), db_.get(),
                   ControlExecutorOf(options), &scope_,
                   [this](NodeClaims told) { return cluster_view_.TellClaims(std::move(told)); }),
      notifications_(options.memory),
      vector_indexes_(std::make_shared<VectorIndexes>(
          options.executor, &own_sessions_, options.memory,
          [this](CrowdedCells cells) { return TendCells(std::move(cells)); })),
      process_id_base_(options.cluster == nullptr ? 0
                                                  : sql::ProcessIdBase(options.cluster->node())),
      cluster_view_({.access = options.cluster,
                     .activities = &activities_,
                     .advisory_locks = &advisory_locks_,
                     .statistics = &statistics_,
                     .statements = &statement_stats_,
                     .table_locks = &table_locks_,
                     .catalog = catalog}),
      deadlock_watch_(std::make_unique<DeadlockWatch>(&cluster_view_, options.executor, &scope_)),
      services_{.db = db_.get(),
                .direct_db = db,
                .catalog = catalog,
                .executor = options.executor,
                .control_executor = ControlExecutorOf(options),
                .scope = &scope_,
                .row_ids = &row_ids_,
                .sequences = &sequences_,
                .dropped_rows = &dropped_rows_,
                .advisory_locks = &advisory_locks_,
                .coordination = options.coordination,
                .activities = &activities_,
                .statistics = &statistics_,
                .plan_cache = &plan_cache_,
                .statement_stats = &statement_stats_,
                .retry_watch = &retry_watch_,
                .table_locks = &table_locks_,
                .notifications = &notifications_,
                .cluster_view = &cluster_view_,
                .deadlock_watch = deadlock_watch_.get(),
                .vector_indexes = vector_indexes_.get(),
                .memory = options.memory,
                .spill = options.spill,
                .background = options.background,
                .cluster_settings = options.cluster_settings,
                .sources = options.sources,
                .system_id = options.system_id,
                .region = options.region,
                .large_change_rows = options.large_change_rows,
                .txn_locks_max = options.txn_locks_max},
      rng_(options.rng) {
  activities_.set_started_micros(db->TimeOfDayUs() - kPostgresEpochUs);
  own_sessions_.Spawn(
      options.executor,
      WatchIndexBuilds(db, options.cluster_settings, is_migrating_,
                       [this](IndexBuild build) { return ContinueIndexBuild(std::move(build)); }));
  if (options.is_far_from_catalog != nullptr) {
    own_sessions_.Spawn(options.executor,
                        KeepLoginRecordsInUse(&services_, options.is_far_from_catalog));
  }
}

SessionFactoryImpl::~SessionFactoryImpl() = default;

Rng SessionFactoryImpl::ForkRng() {
  absl::MutexLock lock(&mu_);
  return rng_.Fork();
}

Task<void> SessionFactoryImpl::ContinueIndexBuild(IndexBuild build) {
  const uint32_t index = build.index;
  OwnSession own{build.database, "index build", process_id_base_ | kSessionMask, ForkRng()};
  OwnWork work = [&](SessionState* state) {
    return sql::ContinueIndexBuild(std::move(build), state);
  };
  const SqlStatus built = co_await RunInOwnSession(&services_, std::move(own), std::move(work));
  if (!built.has_value()) {
    LOG_INFO("sql: an index is not built index={} error={}", index, built.error().message);
  }
}

Task<void> SessionFactoryImpl::TendCells(CrowdedCells cells) {
  const DescriptorId table = cells.table;
  OwnSession own{cells.database, "vector index upkeep", process_id_base_ | kCellUpkeepSession,
                 ForkRng()};
  OwnWork work = [&](SessionState* state) { return TendCrowdedCells(std::move(cells), state); };
  const SqlStatus tended = co_await RunInOwnSession(&services_, std::move(own), std::move(work));
  if (tended.has_value()) co_return;
  LOG_INFO("sql: cells of a vector index are not split table={} error={}", table,
           tended.error().message);
  co_await Sleep(kTendAgainNs);
}

Task<SqlResult<LoginSecret>> SessionFactoryImpl::FindSecret(std::string user) {
  const std::unique_ptr<kv::Txn> txn = BeginStartup(services_.db);
  const SqlResult<RolesPtr> roles = co_await services_.catalog->LoadRoles(txn.get());
  co_await txn->Rollback();
  CO_RETURN_IF_ERROR(roles);
  const RoleDescriptor* const role = (*roles)->Find(std::string_view(user));
  LoginSecret found;
  if (role != nullptr) AddMemberships(**roles, role->id, &found);
  found.why_not = WhyNoPassword(role, services_.db->TimeOfDayUs() - kPostgresEpochUs);
  if (found.why_not.empty()) {
    found.verifier = role->password;
    co_return found;
  }
  // The same salt each time, as a role that exists has it.
  const std::string& secret = (*roles)->stored().secret;
  std::string salt = auth::HmacSha256(secret.empty() ? secret_ : secret, user);
  auth::Verifier none;
  none.salt = salt.substr(0, auth::kSaltBytes);
  none.stored_key = none.server_key = std::string(auth::kKeyBytes, '\0');
  found.verifier = none.ToText();
  co_return found;
}

SqlStatus SessionFactoryImpl::Admit(const Roles& roles, const std::string& user,
                                    const DatabaseDescriptor& database) const {
  const RoleDescriptor* const role = roles.Find(std::string_view(user));
  if (role == nullptr || !role->logs_in) {
    return errors::Make(sqlstate::kInvalidAuthorization,
                        "role \"" + user + "\" " +
                            (role == nullptr ? "does not exist" : "is not permitted to log in"));
  }
  if (!roles.MayUse(role->id, database.id, privilege::kConnect)) {
    return errors::InsufficientPrivilege("permission denied for database \"" + database.name + "\"")
        .WithDetail("User does not have CONNECT privilege.");
  }
  if (role->connections_max < 0 || role->superuser) return {};
  const std::vector<BackendInfo> all = activities_.List();
  const auto own =
      std::ranges::count_if(all, [&](const BackendInfo& one) { return one.user.id == role->id; });
  if (own < role->connections_max) return {};
  return errors::Make(sqlstate::kTooManyConnections,
                      "too many connections for role \"" + user + "\"");
}

// Unlike the privilege CONNECT and ALLOW_CONNECTIONS, the database's owner cannot change this.
static SqlStatus CheckIsOpenToAll(const InitialSettings& settings,
                                  const DatabaseDescriptor& database) {
  const InitialSettings::Values values = settings.For(/*role=*/0, database.id);
  const auto found = values.find("steno.superusers_only");
  if (found == values.end() || !ParseBoolSetting(found->second).value_or(false)) return {};
  return errors::InsufficientPrivilege("permission denied for database \"" + database.name + "\"")
      .WithDetail("Only superusers may connect while steno.superusers_only is on.");
}

// Returns whether the node has read them in time.
static Task<bool> AwaitClusterSettings(const kv::ClusterSettings* settings, int64_t limit_ns) {
  for (int64_t waited = 0; settings != nullptr && !settings->known();
       waited += kClusterSettingsPollNs) {
    if (waited >= limit_ns) co_return false;
    co_await Sleep(kClusterSettingsPollNs);
  }
  co_return true;
}

// It usually takes a moment, so a client waits before it is refused.
static Task<SqlStatus> AwaitMigration(const std::function<bool()>* is_migrating) {
  for (int64_t waited = 0; *is_migrating != nullptr && (*is_migrating)();
       waited += kClusterSettingsPollNs) {
    if (waited >= kClusterSettingsWaitNs) {
      co_return errors::Make(sqlstate::kCannotConnectNow,
                             "the catalog of an earlier release has yet to be migrated")
          .WithHint(
              "Start all nodes with this release. /health says what the migration waits for.");
    }
    co_await Sleep(kClusterSettingsPollNs);
  }
  co_return SqlStatus();
}

LoginSettings SessionFactoryImpl::KeepOrRecall(std::optional<LoginSettings> read) {
  absl::MutexLock lock(&mu_);
  if (read.has_value()) initial_settings_ = *std::move(read);
  return initial_settings_;
}

Task<SqlResult<std::unique_ptr<Session>>> SessionFactoryImpl::Open(SessionOptions options) {
  CO_RETURN_IF_ERROR(co_await AwaitMigration(&is_migrating_));
  if (options.database.empty()) options.database = options.user;
  DatabaseDescriptor database{kDefaultDatabaseId, kDefaultDatabase};
  if (options.database != kDefaultDatabase) {
    const std::unique_ptr<kv::Txn> txn = BeginStartup(services_.db);
    std::string name = options.database;
    auto found = co_await Catalog::FindDatabase(txn.get(), std::move(name));
    co_await txn->Rollback();
    CO_RETURN_IF_ERROR(found);
    if (!found->has_value() && options.database == kTemplateDatabase) {
      CO_ASSIGN_OR_RETURN(*found, co_await EnsureTemplateDatabase(services_.db));
      services_.catalog->ForgetAll(services_.db->Now());
    }
    if (!found->has_value()) co_return errors::UndefinedDatabase(options.database);
    database = **found;
    if (!database.allows_connections) {
      co_return errors::Make(
          sqlstate::kObjectNotInPrerequisiteState,
          "database \"" + database.name + "\" is not currently accepting connections");
    }
  }
  Settings::Role login;
  std::optional<LoginSettings> initial;
  const auto more = options.settings.find("options");
  const bool acts =
      options.settings.contains("role") ||
      (more != options.settings.end() && more->second.find("role") != std::string::npos);
  if (options.user != kRootRole || acts) {
    const std::unique_ptr<kv::Txn> txn = BeginStartup(services_.db);
    const SqlResult<RolesPtr> roles = co_await services_.catalog->LoadRoles(txn.get());
    SqlResult<LoginSettings> settings = LoginSettings();
    if (roles.has_value()) settings = co_await LoadLoginSettings(txn.get());
    co_await txn->Rollback();
    CO_RETURN_IF_ERROR(roles);
    // They may turn auditing on, so only root gets in without them.
    if (options.user != kRootRole) CO_RETURN_IF_ERROR(settings);
    if (settings.has_value()) initial = *std::move(settings);
    CO_RETURN_IF_ERROR(Admit(**roles, options.user, database));
    const RoleDescriptor* const role = (*roles)->Find(std::string_view(options.user));
    if (!role->superuser && initial.has_value())
      CO_RETURN_IF_ERROR(CheckIsOpenToAll(initial->settings, database));
    if (options.replication && !role->superuser && !role->replicates) {
      co_return errors::InsufficientPrivilege(
          "must be superuser or replication role to start walsender");
    }
    login = {role->id, role->superuser};
  }
  const Rng rng = ForkRng();
  InitialSettingsReader reader(&services_);
  if (!initial.has_value()) initial = co_await reader.TryRead();
  const bool is_current = initial.has_value();
  const LoginSettings known = KeepOrRecall(std::move(initial));
  if (database.id == kDefaultDatabaseId) database.locale = known.default_locale;
  InitialSettings::Values values = known.settings.For(login.id, database.id);
  if (connections_max_ > 0) values["max_connections"] = std::to_string(connections_max_);
  // A session keeps its version and isolation level. Root gets in even without a quorum.
  const bool knows_cluster = co_await AwaitClusterSettings(
      services_.cluster_settings,
      is_current ? kClusterSettingsWaitNs : InitialSettingsReader::kWaitNs);
  if (!knows_cluster && login.id != kRootRoleId) co_return ClusterSettingsUnread();
  auto session = std::make_unique<SessionImpl>(&services_, std::move(options), std::move(database),
                                               login, rng);
  CO_RETURN_IF_ERROR(session->Start(values));
  if (!is_current) session->auditor().AwaitSettings(std::move(reader));
  co_return std::unique_ptr<Session>(std::move(session));
}

std::vector<std::pair<std::string, std::string>> SessionFactoryImpl::ReportedSettings(
    const Session& session) const {
  return static_cast<const SessionImpl&>(session).state().settings().Reported();
}

SessionTotals SessionFactoryImpl::Totals() const {
  SessionTotals totals{.restarts = statement_stats_.restarts()};
  const RetryWatch::Totals failures = retry_watch_.totals();
  totals.serialization_failures = failures.failures;
  totals.serialization_failures_at_commit = failures.failures_at_commit;
  totals.unretried_failures = failures.unretried;
  for (const RetryWatch::Suspect& suspect : retry_watch_.Suspects(services_.db->Now().wall_us())) {
    const auto& [database, role, name] = suspect.application;
    totals.unretried.push_back(
        {fmt::format("Application \"{}\" of role {} in database {}", name, role, database),
         ReadCommittedCommand(database), suspect.unretried_last_hour});
  }
  for (const auto& [database, ended] : activities_.Databases()) {
    totals.commits += ended.commits;
    totals.rollbacks += ended.rollbacks;
  }
  return totals;
}

}  // namespace steno::sql
