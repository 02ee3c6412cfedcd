#include "migrate/switch_back.h"

#include <fmt/format.h>

#include <set>
#include <string>
#include <string_view>

#include "base/status_macros.h"
#include "migrate/access.h"
#include "migrate/compare_table.h"
#include "migrate/handover.h"
#include "migrate/schema_report.h"
#include "migrate/seal.h"
#include "migrate/settings.h"

namespace steno::migrate {
namespace {

absl::Status SwitchRefusal(std::string_view reason, std::string_view advice) {
  return absl::FailedPreconditionError(
      fmt::format("{}, so the switch back has not happened. {}", reason, advice));
}

class ReverseCutover {
 public:
  // The pointers outlive it.
  ReverseCutover(const MigrateOptions* options, Database* source, Database* target,
                 FallBack* fall_back)
      : options_(*options),
        source_(*source),
        target_(*target),
        fall_back_(*fall_back),
        publication_(fall_back->publication()) {}

  // `is_following` is false if the user or an interrupted run has dropped the subscription.
  absl::Status Run(bool is_following) {
    ASSIGN_OR_RETURN(const auto unsealable, FindSealProblems(target_));
    PrintFindings("Steno needs these changes:", unsealable);
    if (!unsealable.empty()) {
      return SwitchRefusal("writes to Steno cannot be stopped",
                           "Run the command again after those changes");
    }
    if (const absl::Status locked = block_.Begin(options_.target, publication_.name());
        !locked.ok()) {
      return absl::FailedPreconditionError("cannot block writes to Steno; have they stopped? " +
                                           std::string(locked.message()));
    }
    if (is_following) RETURN_IF_ERROR(fall_back_.CatchUp());
    ASSIGN_OR_RETURN(const bool same_rows, CompareTables());
    ASSIGN_OR_RETURN(const bool same_schemas, CompareSchemas());
    if (!same_rows) {
      return SwitchRefusal("the databases differ",
                           "Stop all writes, make the source's tables equal to Steno's, and run "
                           "the command again");
    }
    if (!same_schemas && !options_.accept_schema_changes) {
      return SwitchRefusal("the schemas have changed",
                           "Make the same changes at both ends, and run the command again with "
                           "--accept-schema-changes");
    }
    ASSIGN_OR_RETURN(const LargeObjects large_objects, ListLargeObjects(target_));
    RETURN_IF_ERROR(ReplaceLargeObjects(large_objects));
    ASSIGN_OR_RETURN(const auto sequences, PairSequences(target_, source_));
    RETURN_IF_ERROR(CopySequences(target_, source_, sequences, /*only_forward=*/false));
    fmt::print("Sequences set: {}.\n", sequences.size());
    ASSIGN_OR_RETURN(const Rows settings, ReadClientSettings(source_, options_.from));
    RETURN_IF_ERROR(RefreshViews(target_, source_, settings, options_.skip_unsupported));
    RETURN_IF_ERROR(CheckNoWriter());
    RETURN_IF_ERROR(block_.MakePermanent(target_));
    // No lock has blocked writes to sequences and large objects.
    RETURN_IF_ERROR(CopySequences(target_, source_, sequences, /*only_forward=*/true));
    ASSIGN_OR_RETURN(const LargeObjects now, ListLargeObjects(target_));
    if (now == large_objects) return absl::OkStatus();
    return SwitchRefusal("Steno's large objects have changed",
                         "Steno now refuses writes. Run the command again");
  }

 private:
  // The comparison of rows reads only the source's columns.
  absl::StatusOr<bool> SourceHasAllColumns(const std::string& table) {
    const std::string query = fmt::format(
        "SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = {}::regclass "
        "AND attnum > 0 AND NOT attisdropped",
        target_.Literal(table));
    ASSIGN_OR_RETURN(auto missing, target_.Column(query + " AND attgenerated = ''"));
    ASSIGN_OR_RETURN(const auto there, source_.Column(query));
    for (const std::string& column : there) std::erase(missing, column);
    for (const std::string& column : missing) {
      fmt::print("  {}: DIFFERS: only Steno has column {}\n", table, column);
    }
    return missing.empty();
  }

  absl::StatusOr<bool> CompareTables() {
    ASSIGN_OR_RETURN(const auto here, target_.Column(kSourceTables));
    ASSIGN_OR_RETURN(const auto names, source_.Column(kSourceTables));
    std::set<std::string> there(names.begin(), names.end());
    fmt::print("Comparing the tables:\n");
    bool equal = true;
    for (const std::string& table : here) {
      if (there.erase(table) == 0) {
        fmt::print("  {}: DIFFERS: only Steno has it\n", table);
        equal = false;
        continue;
      }
      ASSIGN_OR_RETURN(const bool same, CompareTable(source_, target_, table));
      ASSIGN_OR_RETURN(const bool complete, SourceHasAllColumns(table));
      equal = equal && same && complete;
    }
    // A table that was dropped in Steno counts as a change of the schema.
    for (const std::string& table : there) fmt::print("  {}: only the source has it\n", table);
    return equal;
  }

  absl::StatusOr<bool> CompareSchemas() {
    const MigrationState& state = publication_.state();
    ASSIGN_OR_RETURN(const auto there, DumpSchema(source_, options_.from));
    ASSIGN_OR_RETURN(const auto here, DescribeTarget(target_));
    const bool same_source = IsUnchanged("The source's", "the cutover", state.schema, there);
    return IsUnchanged("Steno's", "the cutover", state.target, here) && same_source;
  }

  // `here`: Steno's large objects.
  absl::Status ReplaceLargeObjects(const LargeObjects& here) {
    MigrationState& state = publication_.state();
    ASSIGN_OR_RETURN(const LargeObjects before, ListLargeObjects(source_));
    if (before == here) return absl::OkStatus();
    if (!state.has_large_objects) {
      const auto own = FindUnmatched(before, here);
      if (own.has_value() &&
          FingerprintOf(DescribeLargeObjects(before)) != state.shared_large_objects) {
        return SwitchRefusal(
            fmt::format("the source's large objects have changed since the cutover, and its object "
                        "{} is not Steno's",
                        *own),
            "Copy it to Steno or remove it with lo_unlink(), and run the command again");
      }
      state.has_large_objects = true;
      RETURN_IF_ERROR(publication_.Save());
    }
    const absl::Status copied = CopyLargeObjects(target_, source_, here, before);
    if (!copied.ok()) {
      return SwitchRefusal(
          fmt::format("copying large objects has failed ({})", std::string(copied.message())),
          "Correct that, and run the command again");
    }
    ASSIGN_OR_RETURN(const LargeObjects after, ListLargeObjects(source_));
    for (const auto oid : {FindUnmatched(here, after), FindUnmatched(after, here)}) {
      if (!oid.has_value()) continue;
      return SwitchRefusal(fmt::format("large object {} differs after its copy", *oid),
                           "Stop all writes at both ends, and run the command again");
    }
    fmt::print("Large objects copied: {}.\n", here.size());
    return absl::OkStatus();
  }

  absl::Status CheckNoWriter() {
    ASSIGN_OR_RETURN(const auto writer, block_.FindWriter());
    if (!writer.has_value()) return absl::OkStatus();
    return SwitchRefusal(
        fmt::format("process {} in Steno is trying to write to {}", writer->process, writer->table),
        "Stop all writes, and run the command again");
  }

  const MigrateOptions& options_;
  Database& source_;
  Database& target_;
  FallBack& fall_back_;
  Publication& publication_;
  WriteBlock block_;
};

}  // namespace

absl::Status SwitchBack(const MigrateOptions& options, Database& source, Database& target,
                        FallBack* fall_back) {
  ASSIGN_OR_RETURN(const bool published, fall_back->publication().Load());
  if (!published) {
    return absl::FailedPreconditionError(
        "there is no fall-back: the cutover ran without --fall-back, or it has ended since");
  }
  ASSIGN_OR_RETURN(const bool is_following, fall_back->HasSubscription());
  // Compares the ends even if an earlier run has, because Steno may have been written since.
  RETURN_IF_ERROR(ReverseCutover(&options, &source, &target, fall_back).Run(is_following));
  // Before the publication is dropped, because the command cannot be repeated after that.
  RETURN_IF_ERROR(Unseal(source));
  RETURN_IF_ERROR(fall_back->Remove());
  fmt::print(
      "The source has all data again, and takes writes. Point the application at it.\n"
      "Roles and settings were not compared. Steno refuses writes, and does not follow the "
      "source.\n");
  return absl::OkStatus();
}

}  // namespace steno::migrate
