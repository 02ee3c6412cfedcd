#include "migrate/handover.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/status_macros.h"
#include "migrate/event_triggers.h"
#include "migrate/publication.h"
#include "migrate/schema_report.h"
#include "migrate/seal.h"

namespace steno::migrate {
namespace {

absl::Status RefreshInWorkingOrder(Database& database, const std::vector<std::string>& views) {
  std::vector<std::string> pending;
  for (const std::string& view : views) {
    pending.push_back("REFRESH MATERIALIZED VIEW " + view);
    // No view may be computed from what an earlier attempt has left in another.
    RETURN_IF_ERROR(database.Run(pending.back() + " WITH NO DATA"));
  }
  // A view that reads another one through a function fails until that one has its rows.
  while (!pending.empty()) {
    std::vector<std::string> failed;
    absl::Status error;
    for (const std::string& statement : pending) {
      const absl::Status refreshed = database.Run(statement);
      if (!refreshed.ok()) failed.push_back(statement);
      error.Update(refreshed);
    }
    if (failed.size() == pending.size()) {
      return absl::Status(error.code(),
                          fmt::format("{} fails: {}", failed[0], std::string(error.message())));
    }
    pending = std::move(failed);
  }
  return absl::OkStatus();
}

// Steno reads a sequence by its OID, so a rename cannot put a view in its place.
absl::StatusOr<bool> ReadsSequencesByOid(Database& database) {
  ASSIGN_OR_RETURN(const std::string steno, database.Value("SELECT version() LIKE '%Steno%'"));
  return steno == "t";
}

// Returns a query for last_value and is_called.
std::string StateQuery(const SequencePair::Sequence& sequence, bool by_oid) {
  if (!by_oid) return "SELECT last_value, is_called FROM " + sequence.name;
  return fmt::format(
      "SELECT steno_sequence_value({0}::oid::regclass) AS last_value, "
      "steno_sequence_is_called({0}::oid::regclass) AS is_called",
      sequence.oid);
}

// PostgreSQL reads a sequence's state only by its name, and its owner could give that name to a
// view whose functions would then run as the migrating role. pg_dump has the same defence, which
// servers from before August 2024 lack.
absl::Status RefuseViews(Database& database, bool refuse) {
  return database.Run(
      fmt::format("SELECT set_config(name, {}, false) FROM pg_settings "
                  "WHERE name = 'restrict_nonsystem_relation_kind'",
                  refuse ? "'view, foreign-table'" : "''"));
}

}  // namespace

absl::Status WriteBlock::Begin(const shell::ConnectionOptions& publisher,
                               const std::string& publication) {
  RETURN_IF_ERROR(session_.Open(publisher));
  RETURN_IF_ERROR(SuspendEventTriggers(session_));
  ASSIGN_OR_RETURN(
      const std::string tables,
      session_.Value(
          "SELECT string_agg('ONLY ' || prrelid::regclass, ', ' ORDER BY prrelid) FROM "
          "pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = '" +
          publication + "'"));
  return session_.Run(
      "SET lock_timeout = '30s'; SET idle_in_transaction_session_timeout = 0; BEGIN; " +
      (tables.empty() ? "" : "LOCK " + tables + " IN SHARE MODE"));
}

absl::StatusOr<std::optional<WriteBlock::Writer>> WriteBlock::FindWriter() {
  // VACUUM waits for the locks too, but in another mode.
  ASSIGN_OR_RETURN(
      const Rows waiting,
      session_.Select(
          "SELECT pid, relation::regclass FROM pg_locks WHERE NOT granted AND mode <> "
          "'ShareUpdateExclusiveLock' AND pg_backend_pid() = ANY(pg_blocking_pids(pid))"));
  std::optional<Writer> writer;
  if (!waiting.empty()) writer = Writer{waiting[0][0], waiting[0][1]};
  return writer;
}

absl::Status WriteBlock::MakePermanent(Database& publisher) {
  ASSIGN_OR_RETURN(const std::string spared, publisher.Value("SELECT pg_backend_pid()"));
  RETURN_IF_ERROR(Seal(session_));
  RETURN_IF_ERROR(session_.Run("COMMIT"));
  return EndOtherSessions(session_, spared);
}

bool IsUnchanged(std::string_view whose, std::string_view since,
                 const std::set<std::string>& recorded, const std::vector<std::string>& parts) {
  std::set<std::string> gone = recorded;
  std::vector<Finding> changes;
  for (const std::string& part : parts) {
    const std::string fingerprint = FingerprintOf(part);
    gone.erase(fingerprint);
    if (!recorded.contains(fingerprint)) changes.push_back({"new or changed", FirstLine(part)});
  }
  if (!gone.empty()) {
    changes.push_back({"dropped or changed", fmt::format("{} statements", gone.size())});
  }
  PrintFindings(fmt::format("{} schema has changed since {}:", whose, since), changes);
  return changes.empty();
}

// The owning column counts first, because the same DDL can choose other names at each end.
absl::StatusOr<std::vector<SequencePair>> PairSequences(Database& from, Database& to) {
  // A name, the column that owns this sequence and no other, and the OID.
  constexpr char kSequences[] = R"(
      SELECT c.oid::regclass::text, CASE WHEN count(*) OVER (PARTITION BY attrelid, attnum) = 1
                                         THEN attrelid::regclass::text || '.' || attname END, c.oid
        FROM pg_class c
        LEFT JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = c.oid
              AND refclassid = classid AND deptype IN ('a', 'i')
        LEFT JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
       WHERE relkind = 'S' AND relpersistence <> 't' ORDER BY 1)";
  ASSIGN_OR_RETURN(const Rows originals, from.Select(kSequences));
  ASSIGN_OR_RETURN(const Rows sequences, to.Select(kSequences));
  std::map<std::string, std::string> oids;
  std::map<std::string, std::string> by_column;
  for (const auto& row : originals) {
    oids[row[0]] = row[2];
    if (!row[1].empty()) by_column[row[1]] = row[0];
  }
  std::vector<SequencePair> pairs;
  for (const auto& row : sequences) {
    const std::string& original = by_column.contains(row[1]) ? by_column[row[1]] : row[0];
    if (oids.contains(original)) pairs.push_back({{original, oids[original]}, {row[0], row[2]}});
  }
  for (const SequencePair& pair : pairs) oids.erase(pair.original.name);
  for (const auto& [name, oid] : oids) {
    fmt::print("Sequence {} is not copied, because the other end lacks it.\n", name);
  }
  return pairs;
}

absl::Status CopySequences(Database& from, Database& to, const std::vector<SequencePair>& sequences,
                           bool only_forward) {
  ASSIGN_OR_RETURN(const bool from_by_oid, ReadsSequencesByOid(from));
  ASSIGN_OR_RETURN(const bool to_by_oid, ReadsSequencesByOid(to));
  for (Database* const end : {&from, &to}) RETURN_IF_ERROR(RefuseViews(*end, true));
  for (const auto& [original, copy] : sequences) {
    ASSIGN_OR_RETURN(const Rows state, from.Select(StateQuery(original, from_by_oid)));
    if (only_forward) {
      ASSIGN_OR_RETURN(
          const Rows further,
          to.Select(fmt::format(
              "SELECT 1 FROM ({}) state, pg_sequence WHERE seqrelid = {}::oid AND is_called "
              "AND (last_value - {}::numeric) * seqincrement >= 0",
              StateQuery(copy, to_by_oid), copy.oid, to.Literal(state[0][0]))));
      if (!further.empty()) continue;
    }
    RETURN_IF_ERROR(to.Run(fmt::format("SELECT setval({}::oid::regclass, {}, {})", copy.oid,
                                       to.Literal(state[0][0]), state[0][1] == "t")));
  }
  for (Database* const end : {&from, &to}) RETURN_IF_ERROR(RefuseViews(*end, false));
  return absl::OkStatus();
}

absl::Status RefreshViews(Database& from, Database& to, const Rows& settings,
                          bool skips_unsupported) {
  // They were created in the order of their dependencies.
  constexpr char kViews[] = "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'm'";
  ASSIGN_OR_RETURN(auto views, to.Column(kViews + std::string(" ORDER BY pg_class.oid")));
  ASSIGN_OR_RETURN(const auto populated, from.Column(kViews + std::string(" AND relispopulated")));
  std::erase_if(views,
                [&](const std::string& view) { return std::ranges::count(populated, view) == 0; });
  if (views.empty()) return absl::OkStatus();
  // Policies apply to a view's owner.
  RETURN_IF_ERROR(to.Run("SET row_security = on"));
  std::string undo = "SET row_security = off;";
  absl::Status status;
  for (const auto& setting : settings) {
    const auto set_to = [&](const std::string& value) {
      return fmt::format("SELECT pg_catalog.set_config('{}', {}, false);", setting[0],
                         to.Literal(value));
    };
    ASSIGN_OR_RETURN(const std::string before, to.Value("SHOW " + setting[0]));
    undo += set_to(before);
    const absl::Status set = to.Run(set_to(setting[1]));
    if (set.ok()) continue;
    const std::string why =
        fmt::format("the source's {}: {}", setting[0], std::string(set.message()));
    if (skips_unsupported) {
      fmt::print("Materialized views are refreshed without {}\n", why);
    } else {
      status.Update(absl::FailedPreconditionError(
          "materialized views need " + why + ". --skip-unsupported refreshes them without it"));
    }
  }
  if (status.ok()) status = RefreshInWorkingOrder(to, views);
  status.Update(to.Run(undo));
  return status;
}

}  // namespace steno::migrate
