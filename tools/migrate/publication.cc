#include "migrate/publication.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "migrate/source_checks.h"

namespace steno::migrate {
namespace {

constexpr std::string_view kLeftOutHeading = "Used by steno migrate. Tables left out:\n";

}  // namespace

bool MigrationState::IsLeftOut(const std::string& table) const {
  return absl::StrContains("\n" + left_out, "\n" + table + "\n");
}

std::string MigrationState::Encode() const {
  const char* const name = phase == Phase::kSubscribing ? "subscribing"
                           : phase == Phase::kVerified  ? "verified"
                                                        : "following";
  std::string more = has_large_objects ? "large objects\n" : "";
  if (!shared_large_objects.empty()) more += "shared " + shared_large_objects + "\n";
  return fmt::format("{}\nschema {}\ndeferred {}\ntarget {}\n{}{}{}", name, fmt::join(schema, " "),
                     fmt::join(deferred, " "), fmt::join(target, " "), more, kLeftOutHeading,
                     left_out);
}

MigrationState MigrationState::Decode(const std::string& comment) {
  MigrationState state;
  const size_t heading = comment.find(kLeftOutHeading);
  if (heading == std::string::npos) return state;
  state.left_out = comment.substr(heading + kLeftOutHeading.size());
  const std::vector<std::string> lines = absl::StrSplit(comment.substr(0, heading), '\n');
  for (const std::string& line : lines) {
    if (line == "subscribing") state.phase = Phase::kSubscribing;
    if (line == "verified") state.phase = Phase::kVerified;
    if (line == "large objects") state.has_large_objects = true;
    const std::vector<std::string> words = absl::StrSplit(line, ' ', absl::SkipEmpty());
    if (line.starts_with("schema ")) state.schema.insert(words.begin() + 1, words.end());
    if (line.starts_with("deferred ")) state.deferred.insert(words.begin() + 1, words.end());
    if (line.starts_with("shared ")) state.shared_large_objects = words.back();
    if (line.starts_with("target ")) state.target.insert(words.begin() + 1, words.end());
  }
  return state;
}

std::string FingerprintOf(const std::string& statement) {
  return fmt::format("{:x}", Checksum(statement));
}

absl::Status Publication::Lock() {
  const std::string key = "(hashtext('" + name_ + "'))";
  ASSIGN_OR_RETURN(const std::string locked, source_.Value("SELECT pg_try_advisory_lock" + key));
  if (locked == "t") return absl::OkStatus();
  std::fputs("waiting for an earlier run to leave the source\n", stderr);
  return source_.Run("SELECT pg_advisory_lock" + key);
}

absl::StatusOr<bool> Publication::Load() {
  ASSIGN_OR_RETURN(const auto comments,
                   source_.Column("SELECT obj_description(oid, 'pg_publication') "
                                  "FROM pg_publication WHERE pubname = '" +
                                  name_ + "'"));
  state_ = MigrationState::Decode(comments.empty() ? "" : comments[0]);
  return !comments.empty();
}

std::string Publication::CommentStatement() {
  return "COMMENT ON PUBLICATION " + name_ + " IS " + source_.Literal(state_.Encode());
}

absl::Status Publication::Save() {
  return source_.Run(CommentStatement());
}

// The report may be out of date, or not know a rule of this release. PostgreSQL checks a table's
// publications when it starts a plan, also for EXPLAIN. The savepoint releases the plan's locks.
absl::Status Publication::CheckWritable() {
  ASSIGN_OR_RETURN(
      const auto tables,
      source_.Column("SELECT prrelid::regclass FROM pg_publication_rel JOIN pg_publication p ON "
                     "p.oid = prpubid JOIN pg_class c ON c.oid = prrelid WHERE NOT relhasrules AND "
                     "has_table_privilege(prrelid, 'DELETE') AND pubname = '" +
                     name_ + "'"));
  RETURN_IF_ERROR(source_.Run("SAVEPOINT probe"));
  for (const std::string& table : tables) {
    absl::Status planned = source_.Run("EXPLAIN DELETE FROM ONLY " + table + "; ROLLBACK TO probe");
    if (planned.ok()) continue;
    if (absl::IsDeadlineExceeded(planned)) return planned;
    return absl::FailedPreconditionError(
        fmt::format("publishing table {} would make writes to it fail: {}", table,
                    std::string(planned.message())));
  }
  return absl::OkStatus();
}

absl::Status Publication::BeginPublishing(const std::vector<std::string>& tables) {
  ASSIGN_OR_RETURN(const bool with_generated, MustPublishGeneratedColumns(source_));
  RETURN_IF_ERROR(source_.Run(fmt::format(
      "BEGIN; CREATE PUBLICATION {} FOR TABLE ONLY {}{}; {}", name_, fmt::join(tables, ", ONLY "),
      with_generated ? " WITH (publish_generated_columns = stored)" : "", CommentStatement())));
  return CheckWritable();
}

absl::Status Publication::Try(const std::vector<std::string>& tables) {
  // It may wait for a VACUUM or an index build while it holds locks on other tables. DDL would
  // then wait for those, and the application for the DDL.
  RETURN_IF_ERROR(source_.Run("SET lock_timeout = '2s'"));
  // Under another name, because an interrupted run may have left its publication.
  absl::Status published = Publication(&source_, name_ + "_check").BeginPublishing(tables);
  RETURN_IF_ERROR(source_.Run("ROLLBACK; RESET lock_timeout"));
  if (!absl::IsDeadlineExceeded(published)) return published;
  fmt::print("The publication was not tried, because a table is locked at the source.\n");
  return absl::OkStatus();
}

absl::Status Publication::Create(const std::vector<std::string>& tables) {
  absl::Status published = BeginPublishing(tables);
  published.Update(source_.Run(published.ok() ? "COMMIT" : "ROLLBACK"));
  RETURN_IF_ERROR(published);
  // Creating a slot waits for open transactions. If the command is interrupted meanwhile, a
  // temporary slot ends with its session instead of retaining the source's WAL.
  const std::string temporary = "'" + name_ + "_' || pg_backend_pid()";
  RETURN_IF_ERROR(source_.Run(
      fmt::format("SELECT pg_create_logical_replication_slot({}, 'pgoutput', true)", temporary)));
  absl::Status copied = source_.Run(
      fmt::format("SELECT pg_copy_logical_replication_slot({}, '{}', false)", temporary, name_));
  RETURN_IF_ERROR(source_.Run(fmt::format("SELECT pg_drop_replication_slot({})", temporary)));
  return copied;
}

absl::Status Publication::Drop() {
  // Slots are named per cluster, so one in another database belongs to another migration.
  RETURN_IF_ERROR(
      source_.Run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots "
                  "WHERE database = current_database() AND slot_name = '" +
                  name_ + "'"));
  return source_.Run("DROP PUBLICATION IF EXISTS " + name_);
}

}  // namespace steno::migrate
