#include "migrate/migrate.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "migrate/access.h"
#include "migrate/cutover.h"
#include "migrate/event_triggers.h"
#include "migrate/fall_back.h"
#include "migrate/progress_line.h"
#include "migrate/publication.h"
#include "migrate/schema_report.h"
#include "migrate/seal.h"
#include "migrate/settings.h"
#include "migrate/source_checks.h"
#include "migrate/source_locale.h"
#include "migrate/source_url.h"
#include "migrate/switch_back.h"

namespace steno::migrate {
namespace {

// The name of the subscription, of its slot and of the publication, before the database's OID.
constexpr char kNamePrefix[] = "steno_migrate_";
constexpr char kFallBackPrefix[] = "steno_migrate_back_";
constexpr absl::Duration kPollEvery = absl::Milliseconds(250);
// A subscription retries by itself; the command gives up if it fails for so long.
constexpr absl::Duration kFailingMax = absl::Seconds(30);
// Other schema changes in the cluster may make the schema's transaction fail with 40001.
constexpr int kAttemptsMax = 5;

// `estimate` comes from the source's statistics, and may be too low.
std::string CopyBar(int64_t rows, int64_t estimate) {
  constexpr int64_t kWidth = 30;
  const int64_t percent = std::min<int64_t>(99, rows * 100 / std::max<int64_t>(estimate, 1));
  return fmt::format("[{:<{}}] {:2}%  {} rows", std::string(percent * kWidth / 100, '#'), kWidth,
                     percent, rows);
}

class Migration {
 public:
  // Both ends are open, and outlive it. `database` is the OID of the target.
  Migration(const MigrateOptions& options, Database* source, Database* target,
            const std::string& database)
      : options_(options),
        source_(*source),
        target_(*target),
        name_(kNamePrefix + database),
        publication_(source, name_),
        fall_back_(&options, source, target, kFallBackPrefix + database) {}

  absl::Status Run() {
    if (options_.check) return Check();
    if (options_.switch_back) return SwitchBackIfCutOver();
    ASSIGN_OR_RETURN(Rows status, Status());
    if (status.empty()) {
      RETURN_IF_ERROR(publication_.Lock());
      ASSIGN_OR_RETURN(status, Status());
    }
    ASSIGN_OR_RETURN(const bool published, publication_.Load());
    if (status.empty() && options_.cutover) {
      if (publication_.state().phase == Phase::kVerified) {
        if (options_.fall_back) RETURN_IF_ERROR(CheckFallBack());
        // The application may have written to Steno since, and a fall-back keeps the rows equal.
        publication_.state().has_large_objects = false;
        RETURN_IF_ERROR(CutOver(/*is_following=*/false));
        return Complete();
      }
      ASSIGN_OR_RETURN(const bool is_followed, fall_back_.HasSubscription());
      return absl::FailedPreconditionError(
          is_followed ? "no migration is running: the cutover is over, and the source follows Steno"
                      : "no migration is running: run without --cutover first");
    }
    if (status.empty()) {
      if (published) RETURN_IF_ERROR(DropLeftovers());
      RETURN_IF_ERROR(BeginWithRetries());
    }
    if (options_.cutover) RETURN_IF_ERROR(RecheckSource(options_, source_, target_));
    if (options_.fall_back) RETURN_IF_ERROR(CheckFallBack());
    ASSIGN_OR_RETURN(const bool is_following, Follow());
    if (options_.cutover) {
      RETURN_IF_ERROR(CutOver(is_following));
      return Complete();
    }
    if (!is_following) {
      return absl::FailedPreconditionError(
          "subscription " + name_ +
          " is disabled, because a cutover was interrupted. Run with --cutover to finish it");
    }
    fmt::print(
        "The copy is complete, and Steno keeps following the source.\n"
        "To finish, stop all writes to the source and run this command with --cutover.\n");
    return absl::OkStatus();
  }

 private:
  using Phase = MigrationState::Phase;

  absl::Status SetPhase(Phase phase) {
    publication_.state().phase = phase;
    return publication_.Save();
  }

  // Reports on the next step: the copy, or the cutover if the copy has begun.
  absl::Status Check() {
    ASSIGN_OR_RETURN(const Rows status, Status());
    if (status.empty()) {
      RETURN_IF_ERROR(BeginWithRetries());
      return options_.fall_back ? CheckFallBack() : absl::OkStatus();
    }
    RETURN_IF_ERROR(publication_.Load().status());
    RETURN_IF_ERROR(RecheckSource(options_, source_, target_));
    if (options_.fall_back) RETURN_IF_ERROR(CheckFallBack());
    RETURN_IF_ERROR(CheckEventTriggers(source_, name_));
    const bool is_following = status[0][0] != "disabled";
    RETURN_IF_ERROR(
        Cutover(&options_, &source_, &target_, &publication_, is_following).CheckSchemas());
    if (status[0][0] == "failing" || !is_following) {
      return absl::FailedPreconditionError(
          fmt::format("subscription {} is {}. {}", name_, status[0][0], status[0][4]));
    }
    fmt::print("The checks find nothing against a cutover, which also compares the rows.\n");
    return absl::OkStatus();
  }

  absl::StatusOr<std::vector<std::string>> MigratedTables() {
    ASSIGN_OR_RETURN(std::vector<std::string> tables, source_.Column(kSourceTables));
    std::erase_if(
        tables, [this](const std::string& table) { return publication_.state().IsLeftOut(table); });
    return tables;
  }

  absl::Status CheckFallBack() {
    ASSIGN_OR_RETURN(const auto tables, MigratedTables());
    return fall_back_.Check(tables);
  }

  absl::Status SwitchBackIfCutOver() {
    ASSIGN_OR_RETURN(const bool published, publication_.Load());
    if (!published) return SwitchBack(options_, source_, target_, &fall_back_);
    return absl::FailedPreconditionError(
        "the cutover has not finished. Run it again, or abandon the migration");
  }

  // Another cluster may have a database with the same OID, and follow this source.
  absl::Status DropLeftovers() {
    if (publication_.state().phase != Phase::kFollowing) return publication_.Drop();
    return absl::FailedPreconditionError(
        "the source has the publication " + name_ +
        " of another migration. If that was abandoned, drop the publication and its slot");
  }

  absl::StatusOr<Rows> Status() {
    return target_.Select(
        "SELECT state, tables, copied_tables, copied_rows, error FROM steno.subscription_status() "
        "WHERE name = '" +
        name_ + "'");
  }

  absl::Status BeginWithRetries() {
    for (int attempt = 1;; ++attempt) {
      absl::Status status = Begin();
      if (!absl::IsAborted(status) || attempt == kAttemptsMax) return status;
      fmt::print("Retrying: {}\n", std::string(status.message()));
      RETURN_IF_ERROR(target_.Run("ROLLBACK"));
    }
  }

  absl::StatusOr<std::vector<Finding>> FindSourceProblems() {
    ASSIGN_OR_RETURN(auto problems, FindPublicationProblems(source_));
    ASSIGN_OR_RETURN(const auto access, FindAccessProblems(source_, options_.from));
    ASSIGN_OR_RETURN(const auto capacity, FindCapacityProblems(source_));
    problems.insert(problems.end(), access.begin(), access.end());
    problems.insert(problems.end(), capacity.begin(), capacity.end());
    return problems;
  }

  absl::Status Begin() {
    ASSIGN_OR_RETURN(const Rows existing, target_.Select(kSourceTables));
    if (!existing.empty()) {
      return absl::FailedPreconditionError("the target database must be empty, but has the table " +
                                           existing[0][0]);
    }
    publication_.state() = {};
    ASSIGN_OR_RETURN(const auto problems, FindSourceProblems());
    // pg_dump would fail on tables that the role may not read.
    PrintFindings("The source needs these changes:", problems);
    ASSIGN_OR_RETURN(const auto statements, DumpSchema(source_, options_.from));
    // Before the plan, so that the cutover notices a change between the two.
    ASSIGN_OR_RETURN(const auto database, DescribeSourceDatabase(source_));
    for (const std::string& line : database)
      publication_.state().schema.insert(FingerprintOf(line));
    ASSIGN_OR_RETURN(auto locale, CopyLocale(source_, target_, options_.check));
    ASSIGN_OR_RETURN(const AccessPlan access, PlanAccess(source_, target_));
    ASSIGN_OR_RETURN(auto widened, FindWidenedMemberships(source_, target_));
    ASSIGN_OR_RETURN(const SettingsPlan settings,
                     PlanSessionSettings(source_, options_.from, target_));
    RETURN_IF_ERROR(target_.Run("BEGIN"));
    ASSIGN_OR_RETURN(auto unsupported, LoadAll(access.statements, statements));
    RETURN_IF_ERROR(LoadSettings(settings, &unsupported));
    ASSIGN_OR_RETURN(const auto of_extensions, FindTablesOfExtensions(source_));
    unsupported.insert(unsupported.end(), of_extensions.begin(), of_extensions.end());
    PrintFindings("These fail:", unsupported);
    ASSIGN_OR_RETURN(const bool keeps_locale, LoadLocale(settings, std::move(locale)));
    ASSIGN_OR_RETURN(const auto identities, FindIdentityProblems(source_, target_));
    PrintFindings("These tables need another replica identity:", identities);
    ASSIGN_OR_RETURN(const auto effects, FindSideEffects(source_));
    PrintFindings("Warnings:", effects);
    ASSIGN_OR_RETURN(auto omitted, FindOmissions(source_));
    omitted.insert(omitted.end(), access.omitted.begin(), access.omitted.end());
    PrintFindings("These are not copied:", omitted);
    ASSIGN_OR_RETURN(const auto objects, FindWidenedAccess(source_, target_));
    widened.insert(widened.end(), objects.begin(), objects.end());
    PrintFindings("These would allow more than at the source:", widened);
    if (!problems.empty() || !identities.empty()) {
      return absl::FailedPreconditionError("the source is not ready");
    }
    if (!unsupported.empty() && !options_.skip_unsupported) {
      return absl::FailedPreconditionError(
          "the schema is not compatible. Change it, or leave those statements out with "
          "--skip-unsupported");
    }
    if (!widened.empty()) {
      return absl::FailedPreconditionError(
          "access would be widened. Change those objects at the source, or the roles in Steno");
    }
    if (!keeps_locale && !options_.ignore_locale) {
      return absl::FailedPreconditionError(
          "the target lacks the source's collation or locale, so queries would have other results. "
          "To "
          "accept that, pass --ignore-locale");
    }
    return PublishAndSubscribe();
  }

  absl::Status LoadSettings(const SettingsPlan& settings, std::vector<Finding>* unsupported) {
    ASSIGN_OR_RETURN(const auto failed, LoadSchema(target_, settings.statements));
    unsupported->insert(unsupported->end(), failed.begin(), failed.end());
    unsupported->insert(unsupported->end(), settings.unknown.begin(), settings.unknown.end());
    return absl::OkStatus();
  }

  // Prints where Steno would sort or format otherwise than the source. Returns true if nowhere.
  absl::StatusOr<bool> LoadLocale(const SettingsPlan& settings, std::vector<Finding> differences) {
    ASSIGN_OR_RETURN(const auto failed, LoadSchema(target_, settings.locale_statements));
    differences.insert(differences.end(), failed.begin(), failed.end());
    PrintFindings("These parts of the source's locale cannot be copied:", differences);
    return differences.empty();
  }

  // REQUIRES: the target's open transaction has the schema.
  absl::Status PublishAndSubscribe() {
    ASSIGN_OR_RETURN(const auto tables, SharedTables());
    if (options_.check) {
      RETURN_IF_ERROR(target_.Run("ROLLBACK"));
      ASSIGN_OR_RETURN(const auto unsealable, FindSealProblems(source_));
      PrintFindings("The cutover will need these changes:", unsealable);
      return publication_.Try(tables);
    }
    RETURN_IF_ERROR(FollowVersion());
    ASSIGN_OR_RETURN(const auto created, DescribeTarget(target_));
    for (const std::string& line : created) publication_.state().target.insert(FingerprintOf(line));
    return Subscribe(tables);
  }

  // Applications then see the version that they saw at the source.
  absl::Status FollowVersion() {
    constexpr char kVersion[] =
        "SELECT least(greatest(current_setting('server_version_num')::int / 10000, 15), 18), "
        "quote_ident(current_database())";
    ASSIGN_OR_RETURN(const Rows there, source_.Select(kVersion));
    ASSIGN_OR_RETURN(const Rows here, target_.Select(kVersion));
    if (there[0][0] <= here[0][0]) return absl::OkStatus();
    const std::string alter =
        fmt::format("ALTER DATABASE {} SET steno.postgres_version = {}", here[0][1], there[0][0]);
    // Only the database's owner may do that, and the migration works without it.
    ASSIGN_OR_RETURN(const auto failed, LoadSchema(target_, {alter}));
    PrintFindings("The source's version is not taken over:", failed);
    if (failed.empty())
      fmt::print("Database {} now reports PostgreSQL {}.\n", here[0][1], there[0][0]);
    return absl::OkStatus();
  }

  // Returns the statements that fail. NOT VALID constraints are tried, and left for the cutover.
  absl::StatusOr<std::vector<Finding>> LoadAll(std::vector<std::string> statements,
                                               const std::vector<std::string>& schema) {
    MigrationState& state = publication_.state();
    for (const std::string& statement : schema) state.schema.insert(FingerprintOf(statement));
    statements.insert(statements.end(), schema.begin(), schema.end());
    const size_t total = statements.size();
    const std::vector<std::string> deferred = TakeUnvalidated(&statements);
    ASSIGN_OR_RETURN(std::vector<Finding> failed, LoadSchema(target_, statements));
    RETURN_IF_ERROR(target_.Run("SAVEPOINT deferred"));
    for (const std::string& statement : deferred) {
      ASSIGN_OR_RETURN(const auto failure, LoadSchema(target_, {statement}));
      if (failure.empty()) state.deferred.insert(FingerprintOf(statement));
      failed.insert(failed.end(), failure.begin(), failure.end());
    }
    RETURN_IF_ERROR(target_.Run("ROLLBACK TO deferred; RELEASE deferred"));
    fmt::print("Schema: {} of {} statements work in Steno.\n", total - failed.size(), total);
    return failed;
  }

  // Returns the tables that both ends have.
  absl::StatusOr<std::vector<std::string>> SharedTables() {
    ASSIGN_OR_RETURN(const Rows here, target_.Select(kSourceTables));
    ASSIGN_OR_RETURN(const Rows there, source_.Select(kSourceTables));
    std::vector<std::string> list;
    for (const auto& table : there) {
      if (std::ranges::count(here, table) == 0) {
        fmt::print("Table {} is left out.\n", table[0]);
        publication_.state().left_out += table[0] + "\n";
        continue;
      }
      list.push_back(table[0]);
    }
    if (list.empty()) return absl::FailedPreconditionError("the source has no table to migrate");
    return list;
  }

  // The schema and the subscription commit together, so a failure leaves the target empty.
  absl::Status Subscribe(const std::vector<std::string>& tables) {
    publication_.state().phase = Phase::kSubscribing;
    absl::Status status = publication_.Create(tables);
    if (status.ok()) {
      status = target_.Run(fmt::format(
          "CREATE SUBSCRIPTION {0} CONNECTION {1} PUBLICATION {0} WITH (create_slot = false); "
          "COMMIT",
          name_, target_.Literal(source_.ConnectionString(options_.from, /*with_password=*/true))));
    }
    // If the connection broke, the commit may have succeeded.
    if (!status.ok() && !absl::IsUnavailable(status)) RETURN_IF_ERROR(publication_.Drop());
    return status;
  }

  // Waits until the copy is complete and all that the source has committed by then is applied.
  absl::Status CatchUp() {
    ASSIGN_OR_RETURN(const std::string estimate,
                     source_.Value("SELECT coalesce(sum(greatest(reltuples::int8, "
                                   "pg_stat_get_live_tuples(prrelid))), 0) FROM pg_publication_rel "
                                   "JOIN pg_class c ON c.oid = prrelid JOIN pg_publication p "
                                   "ON p.oid = prpubid WHERE pubname = '" +
                                   name_ + "'"));
    ProgressLine progress;
    std::string goal;
    for (absl::Time healthy = absl::Now();; absl::SleepFor(kPollEvery)) {
      ASSIGN_OR_RETURN(const Rows rows, Status());
      if (rows.empty()) return absl::FailedPreconditionError("the subscription was dropped");
      const std::vector<std::string>& status = rows[0];
      if (status[0] != "failing") healthy = absl::Now();
      if (status[0] == "disabled" || absl::Now() - healthy > kFailingMax) {
        return absl::FailedPreconditionError(
            fmt::format("subscription {} is {}. {}", name_, status[0], status[4]));
      }
      if (status[1] != status[2]) {
        progress.Show(fmt::format("copying {}, {} of {} tables",
                                  CopyBar(std::stoll(status[3]), std::stoll(estimate)), status[2],
                                  status[1]));
        continue;
      }
      if (goal.empty()) {
        ASSIGN_OR_RETURN(goal, CommitPosition());
      }
      ASSIGN_OR_RETURN(const std::string behind,
                       source_.Value(fmt::format("SELECT '{}'::pg_lsn - confirmed_flush_lsn FROM "
                                                 "pg_replication_slots WHERE slot_name = '{}'",
                                                 goal, name_)));
      if (behind.empty()) return absl::FailedPreconditionError("the source has no slot " + name_);
      if (std::stoll(behind) <= 0) return absl::OkStatus();
      progress.Show(fmt::format("catching up: {} bytes of log behind", behind));
    }
  }

  // Returns a position behind all commits so far, also the asynchronous ones: a synchronous commit
  // that writes to the log flushes them.
  absl::StatusOr<std::string> CommitPosition() {
    RETURN_IF_ERROR(source_.Run("SET synchronous_commit = local"));
    RETURN_IF_ERROR(publication_.Save());
    return source_.Value("SELECT pg_current_wal_flush_lsn()");
  }

  // Catches up. Returns false if an earlier cutover has begun to drop the subscription, which
  // disables it and drops its slot first.
  absl::StatusOr<bool> Follow() {
    const bool was_verified = publication_.state().phase == Phase::kVerified;
    if (!was_verified) RETURN_IF_ERROR(SetPhase(Phase::kFollowing));
    const absl::Status caught_up = CatchUp();
    if (was_verified) {
      ASSIGN_OR_RETURN(const Rows status, Status());
      if (status.empty() || status[0][0] == "disabled") return false;
    }
    RETURN_IF_ERROR(caught_up);
    if (was_verified) RETURN_IF_ERROR(SetPhase(Phase::kFollowing));
    return true;
  }

  // Compares the ends even if an earlier run has, because the source may have been written since.
  absl::Status CutOver(bool is_following) {
    Cutover cutover(&options_, &source_, &target_, &publication_, is_following);
    RETURN_IF_ERROR(CheckEventTriggers(source_, name_));
    RETURN_IF_ERROR(cutover.BlockWrites(SourceOptions(options_)));
    if (is_following) RETURN_IF_ERROR(CatchUp());
    // The slot of an earlier attempt may hold changes that came from the source. A new one begins
    // before the comparison, so each write to Steno is either compared or streamed.
    RETURN_IF_ERROR(fall_back_.Remove());
    absl::Status status = options_.fall_back ? fall_back_.Publish() : absl::OkStatus();
    if (status.ok()) status = cutover.Run();
    if (status.ok() && options_.fall_back) status = fall_back_.Record(cutover.large_objects());
    if (status.ok()) status = cutover.CheckNoWriter();
    // Before the subscription ends, so that an interruption leaves no way to lose a write.
    if (status.ok()) status = cutover.SealSource();
    if (!status.ok()) {
      status.Update(fall_back_.Remove());
      return status;
    }
    RETURN_IF_ERROR(SetPhase(Phase::kVerified));
    return target_.Run("DROP SUBSCRIPTION IF EXISTS " + name_);
  }

  // REQUIRES: Steno's subscription is gone, so nothing that the source applies can come back.
  absl::Status Complete() {
    if (options_.fall_back) RETURN_IF_ERROR(fall_back_.Start());
    RETURN_IF_ERROR(publication_.Drop());
    fmt::print(
        "The migration is complete, and the source refuses writes. Point the application at "
        "Steno.\n");
    if (options_.fall_back) fall_back_.PrintAdvice();
    return absl::OkStatus();
  }

  const MigrateOptions& options_;
  Database& source_;
  Database& target_;
  const std::string name_;
  Publication publication_;
  FallBack fall_back_;
};

// libpq before 17 refuses this keyword, and the nodes may have such a one. It only saves a round
// trip: PostgreSQL also accepts the usual negotiation, and sslmode decides about security.
absl::Status RemoveSslNegotiation(std::string* url) {
  const std::string value = TakeConnectionOption("sslnegotiation", url).value_or("postgres");
  if (value == "postgres") return absl::OkStatus();
  if (value != "direct") return absl::InvalidArgumentError("invalid sslnegotiation: " + value);
  const char* const inherited = std::getenv("PGSSLMODE");
  const std::string mode =
      shell::PartOfUrl(*url, "sslmode").value_or(inherited == nullptr ? "" : inherited);
  if (mode != "require" && !mode.starts_with("verify-")) {
    return absl::InvalidArgumentError("sslnegotiation=direct needs sslmode=require or stronger");
  }
  fmt::print("TLS is negotiated as with sslnegotiation=postgres.\n");
  return absl::OkStatus();
}

absl::Status Migrate(MigrateOptions options) {
  RETURN_IF_ERROR(RemoveSslNegotiation(&options.from));
  Database source;
  Database target;
  RETURN_IF_ERROR(source.Open(SourceOptions(options)));
  RETURN_IF_ERROR(SuspendEventTriggers(source));
  RETURN_IF_ERROR(target.Open(options.target));
  ASSIGN_OR_RETURN(const std::string database,
                   target.Value("SELECT oid FROM pg_database WHERE datname = current_database()"));
  return Migration(options, &source, &target, database).Run();
}

}  // namespace

int RunMigration(const MigrateOptions& options) {
  const absl::Status status = Migrate(options);
  if (status.ok()) return 0;
  std::fflush(stdout);
  fmt::print(stderr, "steno: {}\n", std::string(status.message()));
  return 1;
}

}  // namespace steno::migrate
