#include "migrate/cutover.h"

#include <fmt/format.h>

#include <string_view>
#include <vector>

#include "base/status_macros.h"
#include "migrate/access.h"
#include "migrate/compare_table.h"
#include "migrate/large_objects.h"
#include "migrate/schema_report.h"
#include "migrate/seal.h"
#include "migrate/settings.h"
#include "migrate/source_checks.h"

namespace steno::migrate {

absl::Status RecheckSource(const MigrateOptions& options, Database& source, Database& target) {
  ASSIGN_OR_RETURN(auto problems, FindPublicationProblems(source));
  ASSIGN_OR_RETURN(const auto identities, FindIdentityProblems(source, target));
  problems.insert(problems.end(), identities.begin(), identities.end());
  PrintFindings("These may have kept changes from reaching Steno:", problems);
  ASSIGN_OR_RETURN(const auto effects, FindSideEffects(source));
  PrintFindings("Warnings:", effects);
  ASSIGN_OR_RETURN(auto omitted, FindOmissions(source));
  ASSIGN_OR_RETURN(const auto roles, FindMissingRoles(source, target));
  omitted.insert(omitted.end(), roles.begin(), roles.end());
  PrintFindings("These are not copied:", omitted);
  ASSIGN_OR_RETURN(auto access, FindAccessProblems(source, options.from));
  ASSIGN_OR_RETURN(const auto unsealable, FindSealProblems(source));
  access.insert(access.end(), unsealable.begin(), unsealable.end());
  PrintFindings("The source needs these changes:", access);
  if (access.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError("the source is not ready for the cutover");
}

absl::Status Cutover::BlockWrites(const shell::ConnectionOptions& from) {
  const absl::Status locked = block_.Begin(from, publication_.name());
  if (locked.ok()) return absl::OkStatus();
  return absl::FailedPreconditionError("cannot block writes to the source; have they stopped? " +
                                       std::string(locked.message()));
}

absl::Status Cutover::Refusal(std::string_view reason, std::string_view advice) const {
  if (is_following_) {
    return absl::FailedPreconditionError(
        fmt::format("{}, so the subscription stays. {}", reason, advice));
  }
  return absl::FailedPreconditionError(fmt::format(
      "{0}, and Steno no longer follows the source: an interrupted cutover has disabled the "
      "subscription, and may have dropped its slot. {1}. To start over instead, run DROP "
      "SUBSCRIPTION {2} in Steno and DROP PUBLICATION {2} at the source, and migrate into an empty "
      "database. If the application already writes to Steno, only drop what is left of those two",
      reason, advice, publication_.name()));
}

absl::Status Cutover::CheckNoWriter() {
  ASSIGN_OR_RETURN(const auto writer, block_.FindWriter());
  if (!writer.has_value()) return absl::OkStatus();
  return Refusal(fmt::format("process {} at the source is trying to write to {}", writer->process,
                             writer->table),
                 "Stop all writes, and run the cutover again");
}

absl::StatusOr<bool> Cutover::CompareTables() {
  ASSIGN_OR_RETURN(const auto tables, source_.Column(kSourceTables));
  fmt::print("Comparing the tables:\n");
  bool equal = true;
  for (const std::string& table : tables) {
    if (publication_.state().IsLeftOut(table)) {
      fmt::print("  {}: left out\n", table);
      continue;
    }
    RETURN_IF_ERROR(CheckNoWriter());
    ASSIGN_OR_RETURN(const bool same, CompareTable(source_, target_, table));
    equal = equal && same;
  }
  return equal;
}

absl::Status Cutover::AddDeferred(const std::vector<std::string>& statements) {
  const MigrationState& state = publication_.state();
  std::vector<std::string> others = statements;
  const std::vector<std::string> unvalidated = TakeUnvalidated(&others);
  std::set<std::string> changed = state.deferred;
  for (const std::string& statement : unvalidated) changed.erase(FingerprintOf(statement));
  for (const std::string& statement : unvalidated) {
    const std::string fingerprint = FingerprintOf(statement);
    const bool is_deferred = state.deferred.contains(fingerprint);
    // A new statement may be a deferred one whose table or column was renamed.
    if (!is_deferred && (changed.empty() || state.schema.contains(fingerprint))) continue;
    absl::Status added = target_.Run(statement);
    // An earlier attempt may have added it.
    if (added.ok() || absl::IsAlreadyExists(added)) continue;
    if (is_deferred || absl::IsAborted(added) || absl::IsUnavailable(added)) return added;
    fmt::print("This is left out ({}): {}\n", std::string(added.message()), statement);
  }
  return absl::OkStatus();
}

// No lock blocks writes to them.
absl::Status Cutover::CheckLargeObjectsUnchanged(const LargeObjects& there) {
  ASSIGN_OR_RETURN(const LargeObjects there_now, ListLargeObjects(source_));
  if (there_now == there) return absl::OkStatus();
  return Refusal("the source's large objects have changed during the cutover",
                 "Stop all writes, and run the cutover again");
}

absl::Status Cutover::SyncLargeObjects(const LargeObjects& there) {
  MigrationState& state = publication_.state();
  if (there.empty() && !state.has_large_objects) return absl::OkStatus();
  ASSIGN_OR_RETURN(const LargeObjects before, ListLargeObjects(target_));
  if (!state.has_large_objects) {
    if (const auto own = FindUnmatched(before, there); own.has_value()) {
      return Refusal(fmt::format("Steno has a large object {} that is not the source's", *own),
                     "Remove it with lo_unlink(), and run the cutover again");
    }
    state.has_large_objects = true;
    RETURN_IF_ERROR(publication_.Save());
  }
  const absl::Status copied = CopyLargeObjects(source_, target_, there, before);
  if (!copied.ok()) {
    return Refusal(
        fmt::format("copying large objects has failed ({})", std::string(copied.message())),
        "Correct that, and run the cutover again");
  }
  ASSIGN_OR_RETURN(const LargeObjects here, ListLargeObjects(target_));
  for (const auto oid : {FindUnmatched(there, here), FindUnmatched(here, there)}) {
    if (!oid.has_value()) continue;
    RETURN_IF_ERROR(CheckLargeObjectsUnchanged(there));
    return Refusal(fmt::format("large object {} differs after its copy", *oid),
                   "Stop all writes at both ends, and run the cutover again");
  }
  fmt::print("Large objects copied: {}.\n", there.size());
  return absl::OkStatus();
}

absl::StatusOr<bool> Cutover::CompareSchemas(const std::vector<std::string>& statements) {
  ASSIGN_OR_RETURN(const auto here, DescribeTarget(target_));
  ASSIGN_OR_RETURN(auto there, DescribeSourceDatabase(source_));
  there.insert(there.end(), statements.begin(), statements.end());
  const bool same_source =
      IsUnchanged("The source's", "the copy", publication_.state().schema, there);
  const bool same_target = IsUnchanged("Steno's", "the copy", publication_.state().target, here);
  ASSIGN_OR_RETURN(const auto widened, FindWidenedAccess(source_, target_));
  PrintFindings("These allow more than at the source:", widened);
  return (same_source && same_target && widened.empty()) || options_.accept_schema_changes;
}

absl::Status Cutover::SchemaRefusal() const {
  return Refusal("the schemas differ",
                 "Make the same changes at both ends, and run the cutover again with "
                 "--accept-schema-changes");
}

absl::Status Cutover::CheckSchemas() {
  ASSIGN_OR_RETURN(const auto statements, DumpSchema(source_, options_.from));
  ASSIGN_OR_RETURN(const bool same, CompareSchemas(statements));
  return same ? absl::OkStatus() : SchemaRefusal();
}

absl::Status Cutover::Run() {
  ASSIGN_OR_RETURN(const bool same_rows, CompareTables());
  ASSIGN_OR_RETURN(const auto statements, DumpSchema(source_, options_.from));
  ASSIGN_OR_RETURN(const bool same_schemas, CompareSchemas(statements));
  if (!same_rows) {
    return Refusal("the databases differ",
                   is_following_ ? "Check that writes to the source have stopped, and that its "
                                   "schema has not changed"
                                 : "Stop all writes, make the tables that differ equal, and run "
                                   "the cutover again");
  }
  if (!same_schemas) return SchemaRefusal();
  ASSIGN_OR_RETURN(large_objects_, ListLargeObjects(source_));
  RETURN_IF_ERROR(SyncLargeObjects(large_objects_));
  RETURN_IF_ERROR(AddDeferred(statements));
  ASSIGN_OR_RETURN(sequences_, PairSequences(source_, target_));
  RETURN_IF_ERROR(CopySequences(source_, target_, sequences_, /*only_forward=*/!is_following_));
  fmt::print("Sequences set: {}.\n", sequences_.size());
  ASSIGN_OR_RETURN(const Rows settings, ReadClientSettings(source_, options_.from));
  RETURN_IF_ERROR(RefreshViews(source_, target_, settings, options_.skip_unsupported));
  return CheckNoWriter();
}

absl::Status Cutover::SealSource() {
  absl::Status status = block_.MakePermanent(source_);
  if (status.ok()) status = CopySequences(source_, target_, sequences_, /*only_forward=*/true);
  if (status.ok()) status = CheckLargeObjectsUnchanged(large_objects_);
  if (status.ok()) return status;
  return absl::Status(
      status.code(),
      std::string(status.message()) +
          ". The source may already refuse writes: finish the cutover, or see docs/migrating.md");
}

}  // namespace steno::migrate
