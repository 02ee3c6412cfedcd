#include "migrate/fall_back.h"

#include <fmt/format.h>

#include <set>

#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "migrate/access.h"
#include "migrate/progress_line.h"
#include "migrate/schema_report.h"
#include "migrate/subscriber_checks.h"

namespace steno::migrate {
namespace {

constexpr absl::Duration kFallBackPollEvery = absl::Milliseconds(100);
// PostgreSQL starts a new worker after each error, so one that has run for so long is healthy.
constexpr absl::Duration kWorkerSettles = absl::Seconds(5);
constexpr absl::Duration kWorkerFailingMax = absl::Seconds(30);
// Steno frees a slot within some seconds, even if the node that served it has failed.
constexpr absl::Duration kSlotReleaseMax = absl::Seconds(30);

std::string FromSubscription(const std::string& name) {
  return " FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid WHERE datname = "
         "current_database() AND subname = '" +
         name + "'";
}

std::string FromSlot(const std::string& name) {
  return " FROM pg_replication_slots WHERE slot_name = '" + name + "'";
}

}  // namespace

absl::StatusOr<std::string> FallBack::SubscribeStatement(const std::string& subscription,
                                                         bool enabled) {
  ASSIGN_OR_RETURN(const auto unwritable, FindTablesClosedToTheirOwners(source_));
  const std::string connection =
      options_.fall_back_url.empty() ? target_.PeerConnectionString() : options_.fall_back_url;
  return fmt::format(
      "CREATE SUBSCRIPTION {} CONNECTION {} PUBLICATION {} WITH (create_slot = false, "
      "copy_data = false, enabled = {}{})",
      subscription, source_.Literal(connection), name(), enabled,
      unwritable.empty() ? "" : ", run_as_owner = true");
}

absl::StatusOr<size_t> FallBack::TrySubscribing() {
  const std::string trial = name() + "_check";
  ASSIGN_OR_RETURN(const std::string subscribe, SubscribeStatement(trial, /*enabled=*/false));
  const absl::StatusOr<Rows> tables = source_.Select(
      fmt::format("BEGIN; SET LOCAL statement_timeout = '1min'; {}; SELECT srrelid FROM "
                  "pg_subscription_rel WHERE srsubid = (SELECT s.oid {})",
                  subscribe, FromSubscription(trial)));
  RETURN_IF_ERROR(source_.Run("ROLLBACK"));
  RETURN_IF_ERROR(tables.status());
  return tables->size();
}

absl::Status FallBack::Check(const std::vector<std::string>& tables) {
  ASSIGN_OR_RETURN(std::vector<Finding> problems, FindSubscriberProblems(source_, tables));
  ASSIGN_OR_RETURN(const bool published, publication_.Load());
  ASSIGN_OR_RETURN(const bool subscribed, HasSubscription());
  if (subscribed && !published) {
    problems.push_back({"the source has the subscription " + name() + " of another migration",
                        "Drop it if that is over"});
  }
  absl::Status tried = TrySubscribing().status();
  if (absl::IsUnavailable(tried)) return tried;
  if (!tried.ok()) {
    problems.push_back(
        {"the source cannot subscribe to Steno: " + std::string(tried.message()),
         absl::IsPermissionDenied(tried)
             ? "Its role must be a superuser, or from PostgreSQL 16 on a member of "
               "pg_create_subscription"
             : "Pass a --fall-back-url that works on the source's machine. Unless the source's "
               "role is a superuser, Steno must ask for the password in it"});
  }
  PrintFindings("A fall-back needs these changes:", problems);
  ASSIGN_OR_RETURN(const auto unwritable, FindTablesClosedToTheirOwners(source_));
  PrintFindings("The source will apply changes as the migration's role, not as the tables' owners:",
                unwritable);
  if (!problems.empty()) return absl::FailedPreconditionError("the source cannot follow Steno");
  fmt::print("The source can follow Steno after the cutover.\n");
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> FallBack::SharedTables() {
  ASSIGN_OR_RETURN(std::vector<std::string> tables, target_.Column(kSourceTables));
  ASSIGN_OR_RETURN(const auto names, source_.Column(kSourceTables));
  const std::set<std::string> there(names.begin(), names.end());
  std::erase_if(tables, [&](const std::string& table) { return !there.contains(table); });
  return tables;
}

absl::Status FallBack::Publish() {
  ASSIGN_OR_RETURN(const auto tables, SharedTables());
  publication_.state() = {};
  RETURN_IF_ERROR(publication_.Create(tables));
  ASSIGN_OR_RETURN(const size_t offered, TrySubscribing());
  if (offered == tables.size()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the source reaches another database than the target. Correct --fall-back-url");
}

absl::Status FallBack::Record(const LargeObjects& large_objects) {
  MigrationState& state = publication_.state();
  ASSIGN_OR_RETURN(const auto there, DumpSchema(source_, options_.from));
  for (const std::string& statement : there) state.schema.insert(FingerprintOf(statement));
  ASSIGN_OR_RETURN(const auto here, DescribeTarget(target_));
  for (const std::string& line : here) state.target.insert(FingerprintOf(line));
  state.shared_large_objects = FingerprintOf(DescribeLargeObjects(large_objects));
  return publication_.Save();
}

absl::StatusOr<bool> FallBack::HasSubscription() {
  ASSIGN_OR_RETURN(const Rows rows, source_.Select("SELECT 1" + FromSubscription(name())));
  return !rows.empty();
}

absl::Status FallBack::Start() {
  ASSIGN_OR_RETURN(const bool exists, HasSubscription());
  ASSIGN_OR_RETURN(const std::string subscribe, SubscribeStatement(name(), /*enabled=*/true));
  absl::Status status = exists ? absl::OkStatus() : source_.Run(subscribe);
  // The session of an interrupted run may have been about to commit the same statement.
  if (!status.ok() && HasSubscription().value_or(false)) status = absl::OkStatus();
  if (status.ok()) status = CatchUp();
  if (status.ok()) return status;
  return absl::FailedPreconditionError(
      fmt::format("{}. Steno has all data and no longer follows the source. Run the cutover again, "
                  "or without --fall-back to give up the way back",
                  std::string(status.message())));
}

void FallBack::PrintAdvice() const {
  fmt::print(
      "The source now follows the rows of Steno's tables.\n"
      "  - Schema changes are not sent. Make them at both ends: add a column at the source first,\n"
      "    and drop one in Steno first. A new table or partition must be added to publication "
      "{0}.\n"
      "  - Sequences, large objects and materialized views stay behind until you switch back.\n"
      "To return, stop all writes to Steno and run this command with --switch-back.\n"
      "To stay, run DROP SUBSCRIPTION {0} at the source, and DROP PUBLICATION {0} in Steno.\n",
      name());
}

absl::Status FallBack::CatchUp() {
  ASSIGN_OR_RETURN(const std::string goal, target_.Value("SELECT pg_current_wal_lsn()"));
  ProgressLine progress;
  std::string worker;
  absl::Time worker_since = absl::Now();
  for (absl::Time healthy = absl::Now();; absl::SleepFor(kFallBackPollEvery)) {
    ASSIGN_OR_RETURN(const Rows slot,
                     target_.Select(fmt::format("SELECT confirmed_flush_lsn >= '{}', wal_status {}",
                                                goal, FromSlot(name()))));
    if (slot.empty() || slot[0][1] == "lost") {
      return absl::FailedPreconditionError("Steno's slot " + name() + " is lost or was dropped");
    }
    if (slot[0][0] == "t") return absl::OkStatus();
    ASSIGN_OR_RETURN(const std::string process,
                     source_.Value("SELECT min(pid) FROM pg_stat_subscription WHERE subid = "
                                   "(SELECT s.oid" +
                                   FromSubscription(name()) + ")"));
    const absl::Time now = absl::Now();
    if (std::exchange(worker, process) != process) worker_since = now;
    if (!worker.empty() && now - worker_since > kWorkerSettles) healthy = now;
    if (now - healthy > kWorkerFailingMax) {
      return absl::FailedPreconditionError("the source's subscription " + name() +
                                           " is disabled or failing; its log says why");
    }
    progress.Show("waiting for the source to catch up");
  }
}

absl::Status FallBack::Remove() {
  // The publication is created first and dropped last. Without it, a subscription of this name
  // follows another cluster.
  ASSIGN_OR_RETURN(const bool published, publication_.Load());
  if (!published) return absl::OkStatus();
  // One transaction. Otherwise an interruption could leave a subscription without its slot, which
  // PostgreSQL then refuses to drop.
  ASSIGN_OR_RETURN(const bool subscribed, HasSubscription());
  if (subscribed) {
    RETURN_IF_ERROR(source_.Run(
        fmt::format("BEGIN; ALTER SUBSCRIPTION {0} DISABLE; ALTER SUBSCRIPTION {0} SET (slot_name "
                    "= NONE); DROP SUBSCRIPTION {0}; COMMIT",
                    name())));
  }
  for (const absl::Time end = absl::Now() + kSlotReleaseMax; absl::Now() < end;) {
    ASSIGN_OR_RETURN(const std::string active, target_.Value("SELECT active" + FromSlot(name())));
    if (active != "t") break;
    absl::SleepFor(kFallBackPollEvery);
  }
  return publication_.Drop();
}

}  // namespace steno::migrate
