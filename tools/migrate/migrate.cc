#include "migrate/migrate.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <future>

#include "absl/strings/match.h"
#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "migrate/schema_report.h"

namespace steno::migrate {
namespace {

// The name of the subscription, of its slot and of the publication, before the database's OID.
constexpr char kNamePrefix[] = "steno_migrate_";
constexpr absl::Duration kPollEvery = absl::Milliseconds(250);
// A subscription retries by itself; the command gives up if it fails for so long.
constexpr absl::Duration kFailingMax = absl::Seconds(30);

void PrintFindings(std::string_view heading, const std::vector<Finding>& findings) {
  if (findings.empty()) return;
  fmt::print("{}\n", heading);
  for (const Finding& one : findings) fmt::print("  - {}\n      {}\n", one.problem, one.detail);
}

// One line that is redrawn on a terminal, and elsewhere printed every ten seconds.
class ProgressLine {
 public:
  ProgressLine() = default;
  ProgressLine(const ProgressLine&) = delete;
  ~ProgressLine() {
    if (terminal_) std::fputs("\r\033[K", stderr);
  }
  void Show(const std::string& text) {
    if (!terminal_ && absl::Now() < next_) return;
    next_ = absl::Now() + absl::Seconds(10);
    std::fflush(stdout);
    std::fputs((terminal_ ? "\r\033[K" + text : text + "\n").c_str(), stderr);
  }

 private:
  const bool terminal_ = isatty(STDERR_FILENO) != 0;
  absl::Time next_ = absl::InfinitePast();
};

// `estimate` comes from the source's statistics, and may be too low.
std::string CopyBar(int64_t rows, int64_t estimate) {
  constexpr int64_t kWidth = 30;
  const int64_t percent = std::min<int64_t>(99, rows * 100 / std::max<int64_t>(estimate, 1));
  return fmt::format("[{:<{}}] {:2}%  {} rows", std::string(percent * kWidth / 100, '#'), kWidth,
                     percent, rows);
}

class Migration {
 public:
  explicit Migration(const MigrateOptions& options) : options_(options) {}

  absl::Status Run() {
    shell::ConnectionOptions from;
    from.url = options_.from;
    from.program = "steno migrate";
    RETURN_IF_ERROR(source_.Open(from));
    RETURN_IF_ERROR(target_.Open(options_.target));
    ASSIGN_OR_RETURN(
        const std::string database,
        target_.Value("SELECT oid FROM pg_database WHERE datname = current_database()"));
    name_ = kNamePrefix + database;
    ASSIGN_OR_RETURN(const Rows status, Status());
    if (status.empty() && options_.cutover) {
      return absl::FailedPreconditionError("no migration is running: run without --cutover first");
    }
    if (status.empty() || options_.check) RETURN_IF_ERROR(Begin());
    if (options_.check) return absl::OkStatus();
    ASSIGN_OR_RETURN(comment_, source_.Value("SELECT max(obj_description(oid, 'pg_publication')) "
                                             "FROM pg_publication WHERE pubname = '" +
                                             name_ + "'"));
    RETURN_IF_ERROR(CatchUp());
    if (options_.cutover) return CutOver();
    fmt::print(
        "The copy is complete, and Steno keeps following the source.\n"
        "To finish, stop all writes to the source and run this command with --cutover.\n");
    return absl::OkStatus();
  }

 private:
  absl::StatusOr<Rows> Status() {
    return target_.Select(
        "SELECT state, tables, copied_tables, copied_rows, error FROM steno.subscription_status() "
        "WHERE name = '" +
        name_ + "'");
  }

  absl::Status Begin() {
    ASSIGN_OR_RETURN(const Rows existing, target_.Select(kSourceTables));
    if (!existing.empty()) {
      return absl::FailedPreconditionError("the target database must be empty, but has the table " +
                                           existing[0][0]);
    }
    ASSIGN_OR_RETURN(const auto problems, FindSourceProblems(source_));
    ASSIGN_OR_RETURN(const auto statements, DumpSchema(source_, options_.from));
    RETURN_IF_ERROR(target_.Run("BEGIN"));
    ASSIGN_OR_RETURN(const auto unsupported, LoadSchema(target_, statements));
    fmt::print("Schema: {} of {} statements work in Steno.\n",
               statements.size() - unsupported.size(), statements.size());
    PrintFindings("These fail:", unsupported);
    PrintFindings("The source needs these changes:", problems);
    ASSIGN_OR_RETURN(const auto settings, FindDatabaseSettings(source_));
    PrintFindings("These settings are not copied:", settings);
    if (!problems.empty()) return absl::FailedPreconditionError("the source is not ready");
    if (!unsupported.empty() && !options_.skip_unsupported) {
      return absl::FailedPreconditionError(
          "the schema is not compatible. Change it, or leave those statements out with "
          "--skip-unsupported");
    }
    ASSIGN_OR_RETURN(const std::string tables, SharedTables());
    if (options_.check) return target_.Run("ROLLBACK");
    return Subscribe(tables);
  }

  // Returns the list of the tables that both ends have.
  absl::StatusOr<std::string> SharedTables() {
    ASSIGN_OR_RETURN(const Rows here, target_.Select(kSourceTables));
    ASSIGN_OR_RETURN(const Rows there, source_.Select(kSourceTables));
    std::string list;
    for (const auto& table : there) {
      if (std::ranges::count(here, table) == 0) {
        fmt::print("Table {} is left out.\n", table[0]);
        comment_ += table[0] + "\n";
        continue;
      }
      list += (list.empty() ? "ONLY " : ", ONLY ") + table[0];
    }
    if (list.empty()) return absl::FailedPreconditionError("the source has no table to migrate");
    return list;
  }

  std::string SetComment() {
    return "COMMENT ON PUBLICATION " + name_ + " IS " + source_.Literal(comment_);
  }

  // The schema and the subscription commit together, so a failure leaves the target empty.
  absl::Status Subscribe(const std::string& tables) {
    RETURN_IF_ERROR(
        source_.Run("CREATE PUBLICATION " + name_ + " FOR TABLE " + tables + "; " + SetComment()));
    const std::string slot = "'" + name_ + "'";
    absl::Status status =
        source_.Run("SELECT pg_create_logical_replication_slot(" + slot + ", 'pgoutput')");
    const bool has_slot = status.ok();
    if (has_slot) {
      status = target_.Run(fmt::format(
          "CREATE SUBSCRIPTION {0} CONNECTION {1} PUBLICATION {0} WITH (create_slot = false); "
          "COMMIT",
          name_, target_.Literal(source_.ConnectionString(options_.from, /*with_password=*/true))));
    }
    // If the connection broke, the commit may have succeeded.
    if (status.ok() || absl::IsUnavailable(status)) return status;
    if (has_slot) RETURN_IF_ERROR(source_.Run("SELECT pg_drop_replication_slot(" + slot + ")"));
    RETURN_IF_ERROR(source_.Run("DROP PUBLICATION " + name_));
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
    RETURN_IF_ERROR(source_.Run("SET synchronous_commit = local; " + SetComment()));
    return source_.Value("SELECT pg_current_wal_flush_lsn()");
  }

  // Returns whether the table is the same at both ends.
  absl::StatusOr<bool> Compare(const std::string& table) {
    ASSIGN_OR_RETURN(const std::string columns,
                     source_.Value("SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) "
                                   "FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND "
                                   "attrelid = " +
                                   source_.Literal(table) + "::regclass"));
    const std::string query = "SELECT " + columns + " FROM ONLY " + table;
    auto reading = std::async(std::launch::async, [&] { return source_.Checksum(query); });
    const absl::StatusOr<TableChecksum> here = target_.Checksum(query);
    ASSIGN_OR_RETURN(const TableChecksum there, reading.get());
    if (!here.ok()) {
      fmt::print("  {}: DIFFERS: {}\n", table, std::string(here.status().message()));
      return false;
    }
    fmt::print("  {}: {}\n", table,
               *here == there ? fmt::format("{} rows, checksum {:016x}", there.rows, there.sum)
                              : fmt::format("DIFFERS: {} rows at the source, {} in Steno",
                                            there.rows, here->rows));
    return *here == there;
  }

  absl::Status CompareTables() {
    ASSIGN_OR_RETURN(const Rows there, source_.Select(kSourceTables));
    fmt::print("Comparing the tables:\n");
    bool equal = true;
    for (const auto& table : there) {
      if (absl::StrContains(comment_, "\n" + table[0] + "\n")) {
        fmt::print("  {}: left out\n", table[0]);
        continue;
      }
      ASSIGN_OR_RETURN(const bool same, Compare(table[0]));
      equal = equal && same;
    }
    if (equal) return absl::OkStatus();
    return absl::FailedPreconditionError(
        "the databases differ, so the subscription stays. Check that writes to the source have "
        "stopped, and that its schema has not changed");
  }

  absl::Status CopySequences() {
    constexpr char kSequences[] = "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'S'";
    ASSIGN_OR_RETURN(const Rows sequences, target_.Select(kSequences));
    for (const auto& sequence : sequences) {
      ASSIGN_OR_RETURN(const Rows state,
                       source_.Select("SELECT last_value, is_called FROM " + sequence[0]));
      RETURN_IF_ERROR(
          target_.Run(fmt::format("SELECT setval({}, {}, {})", target_.Literal(sequence[0]),
                                  target_.Literal(state[0][0]), state[0][1] == "t")));
    }
    fmt::print("Sequences set: {}.\n", sequences.size());
    return absl::OkStatus();
  }

  absl::Status RefreshViews() {
    // The target has created them in the order of their dependencies.
    constexpr char kViews[] = "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'm'";
    ASSIGN_OR_RETURN(const Rows views,
                     target_.Select(kViews + std::string(" ORDER BY pg_class.oid")));
    ASSIGN_OR_RETURN(const Rows populated,
                     source_.Select(kViews + std::string(" AND relispopulated")));
    for (const auto& view : views) {
      if (std::ranges::count(populated, view) == 0) continue;
      RETURN_IF_ERROR(target_.Run("REFRESH MATERIALIZED VIEW " + view[0]));
    }
    return absl::OkStatus();
  }

  absl::Status CutOver() {
    RETURN_IF_ERROR(CompareTables());
    RETURN_IF_ERROR(CopySequences());
    RETURN_IF_ERROR(RefreshViews());
    RETURN_IF_ERROR(target_.Run("DROP SUBSCRIPTION " + name_));
    RETURN_IF_ERROR(source_.Run("DROP PUBLICATION " + name_));
    fmt::print(
        "The migration is complete. Create the application's roles and point it at Steno.\n");
    return absl::OkStatus();
  }

  const MigrateOptions& options_;
  Database source_;
  Database target_;
  std::string name_;
  // The publication's comment tells later runs which tables the user agreed to leave out.
  std::string comment_ = "Used by steno migrate. Tables left out:\n";
};

}  // namespace

int RunMigration(const MigrateOptions& options) {
  const absl::Status status = Migration(options).Run();
  if (status.ok()) return 0;
  std::fflush(stdout);
  fmt::print(stderr, "steno: {}\n", std::string(status.message()));
  return 1;
}

}  // namespace steno::migrate
