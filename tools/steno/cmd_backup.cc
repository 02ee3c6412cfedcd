// steno backup, steno restore: a cluster's data at one time, kept elsewhere, and brought back.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "backup/chain.h"
#include "backup/cluster_source.h"
#include "backup/encryption.h"
#include "backup/restore.h"
#include "backup/restore_table.h"
#include "backup/restore_time.h"
#include "backup/retention.h"
#include "backup/take.h"
#include "base/status_macros.h"
#include "net/rpc/rpc.h"
#include "shell/copy_data.h"
#include "steno/backup_flags.h"
#include "steno/command.h"
#include "steno/restore_database.h"
#include "steno/sql_address.h"
#include "steno/version.h"

namespace steno::tool {
namespace {

constexpr int64_t kBackupCallMsMax = 60'000;
constexpr char kKeyFlag[] = "encryption-key-file";

struct BackupFlags {
  HostFlags host;
  std::string place;
  std::string key_file;
  bool incremental = false;
  int workers = 4;
  int64_t keep_ms = -1;  // negative: for ever
  std::string at;
  std::string table;
  std::string database;
  std::string as;
  bool ignores_placement = false;
  bool accepts_changed_results = false;
};

int Fail(std::string_view what, const absl::Status& status) {
  std::fputs(fmt::format("steno {}: {}\n", what, std::string(status.message())).c_str(), stderr);
  return kExitFailed;
}

void Remark(const std::string& text) {
  std::fputs(fmt::format("steno backup: {}\n", text).c_str(), stderr);
}

absl::StatusOr<std::unique_ptr<backup::Place>> OpenBackups(const BackupFlags& flags, bool create) {
  ASSIGN_OR_RETURN(auto key, ReadKeyFlag(kKeyFlag, flags.key_file));
  ASSIGN_OR_RETURN(auto place, backup::OpenPlace(flags.place, create));
  return backup::WithKey(std::move(place), std::move(key));
}

CLI::Option* AddKeyFlag(CLI::App* command, BackupFlags* flags) {
  return AddKeyFileFlag(command, kKeyFlag, &flags->key_file);
}

// The finished backups of the place. Those that are damaged are told of, and make *code a failure.
absl::StatusOr<std::vector<backup::Manifest>> ReadFinished(std::string_view command,
                                                           backup::Place* place, int* code) {
  std::vector<std::string> damaged;
  auto finished = backup::ReadManifests(place, true, &damaged);
  for (const std::string& why : damaged) *code = Fail(command, absl::DataLossError(why));
  return finished;
}

std::string Describe(const backup::Manifest& manifest,
                     const std::vector<backup::Manifest>& finished) {
  std::string out = fmt::format("{}  {:>10}", backup::FormatTime(manifest.upto),
                                shell::DescribeProgress(manifest.Bytes(), 0));
  if (manifest.full()) return out + "  full";
  return out + "  any time since " +
         backup::FormatTime(backup::RestorableSince(finished, manifest));
}

// A resumed backup holds the time of its first run, so an incremental one follows it.
absl::StatusOr<backup::Manifest> BackUpToPresent(backup::Place* place, const backup::Source& source,
                                                 backup::TakeOptions options) {
  for (;; options.incremental = true) {
    std::optional<shell::CopyProgress> progress(std::in_place, 0);
    std::vector<backup::Manifest> base;
    bool resumed = false;
    auto manifest =
        backup::TakeBackup(place, source, options,
                           {.on_bytes = [&](int64_t bytes) { progress->Add(bytes); },
                            .on_remark = Remark,
                            .on_base = [&](const backup::Manifest& one) { base = {one}; },
                            .on_resume = [&] { resumed = true; }});
    progress.reset();  // clears its line
    if (manifest.ok()) std::puts(Describe(*manifest, base).c_str());
    if (!manifest.ok() || !resumed) return manifest;
  }
}

absl::StatusOr<int64_t> Prune(backup::Place* place, backup::ClusterSource* nodes,
                              kv::Timestamp newest, int64_t keep_us) {
  const absl::StatusOr<kv::Timestamp> horizon = nodes->RetentionHorizon(keep_us);
  if (absl::IsUnimplemented(horizon.status())) {
    return absl::FailedPreconditionError(
        "the node runs release 0.5, which does not know for how long the cluster has served");
  }
  if (!horizon.ok()) return horizon.status();
  return backup::RemoveOldBackups(place, std::min(*horizon, newest.Plus(-keep_us)));
}

int Take(const BackupFlags& flags) {
  constexpr char kCommand[] = "backup";
  rpc::AdminClient client(flags.host.host, kBackupCallMsMax, flags.host.certificates());
  const auto report = client.Status();
  if (!report.ok()) return Fail(kCommand, report.status());
  if (report->cluster_id.empty()) {
    return Fail(kCommand, absl::UnavailableError(report->not_serving));
  }
  const auto place = OpenBackups(flags, /*create=*/true);
  if (!place.ok()) return Fail(kCommand, place.status());
  backup::ClusterSource nodes(flags.host.host, *report, flags.host.certificates(), Remark);
  const auto manifest =
      BackUpToPresent(place->get(), std::bind_front(&backup::ClusterSource::Export, &nodes),
                      {.cluster = report->cluster_id,
                       .program = kVersionNumber,
                       .incremental = flags.incremental,
                       .workers = flags.workers});
  if (!manifest.ok()) return Fail(kCommand, manifest.status());
  if (flags.keep_ms < 0 || flags.keep_ms >= manifest->upto.wall_us() / 1000) return 0;
  const auto removed = Prune(place->get(), &nodes, manifest->upto, flags.keep_ms * 1000);
  if (!removed.ok())
    return Fail("backup: the backup is complete, but --keep failed", removed.status());
  if (*removed > 0)
    std::fputs(fmt::format("steno backup: removed {} old backups\n", *removed).c_str(), stderr);
  return 0;
}

int List(const BackupFlags& flags) {
  const auto place = OpenBackups(flags, /*create=*/false);
  if (!place.ok()) return Fail("backup ls", place.status());
  int code = 0;
  const auto finished = ReadFinished("backup ls", place->get(), &code);
  if (!finished.ok()) return Fail("backup ls", finished.status());
  if (finished->empty()) return code;
  const auto names = (*place)->List();
  if (!names.ok()) return Fail("backup ls", names.status());
  const std::vector<absl::Status> chains = backup::CheckChains(
      *finished, [&](const backup::Manifest& one) { return backup::CheckFilesExist(one, *names); });
  for (size_t i = 0; i < chains.size(); ++i) {
    if (chains[i].ok()) {
      std::puts(Describe((*finished)[i], *finished).c_str());
    } else {
      code = Fail("backup ls", chains[i]);
    }
  }
  return code;
}

int Verify(const BackupFlags& flags) {
  const auto place = OpenBackups(flags, /*create=*/false);
  if (!place.ok()) return Fail("backup verify", place.status());
  int code = 0;
  const auto finished = ReadFinished("backup verify", place->get(), &code);
  if (!finished.ok()) return Fail("backup verify", finished.status());
  if (finished->empty() && code == 0) {
    return Fail("backup verify", absl::NotFoundError("there is no finished backup"));
  }
  int64_t total = 0;
  for (const backup::Manifest& manifest : *finished) total += manifest.Bytes();
  shell::CopyProgress progress(total);
  const auto read = [&](const backup::Manifest& manifest) {
    return backup::VerifyBackup(place->get(), manifest,
                                [&](int64_t bytes) { progress.Add(bytes); });
  };
  for (const absl::Status& status : backup::CheckChains(*finished, read)) {
    if (!status.ok()) code = Fail("backup verify", status);
  }
  if (code == 0) std::puts(fmt::format("{} backups are whole", finished->size()).c_str());
  return code;
}

int RestoreOne(const BackupFlags& flags, backup::Place* place, const backup::Chain& chain,
               shell::CopyProgress* progress) {
  constexpr char kCommand[] = "restore";
  const auto connection = SqlOf(flags.host, "steno restore");
  if (!connection.ok()) return Fail(kCommand, connection.status());
  const backup::TableRestore request{.table = flags.table,
                                     .as = flags.as,
                                     .ignores_placement = flags.ignores_placement,
                                     .accepts_changed_results = flags.accepts_changed_results};
  const auto restored = backup::RestoreTable(place, chain, request, *connection,
                                             [&](int64_t bytes) { progress->Add(bytes); });
  if (!restored.ok()) return Fail(kCommand, restored.status());
  for (const std::string& remark : restored->remarks) {
    std::fputs(fmt::format("steno restore: {}\n", remark).c_str(), stderr);
  }
  std::puts(fmt::format("restored {} as of {}, with {} rows", restored->name,
                        backup::FormatTime(chain.at), restored->rows)
                .c_str());
  return 0;
}

int RestoreOneDatabase(const BackupFlags& flags, backup::Place* place, const backup::Chain& chain,
                       shell::CopyProgress* progress) {
  const DatabaseRestore request{.target = flags.host,
                                .database = flags.database,
                                .new_name = flags.as.empty() ? flags.database : flags.as,
                                .ignores_placement = flags.ignores_placement,
                                .accepts_changed_results = flags.accepts_changed_results};
  const auto remarks =
      RestoreDatabase(place, chain, request, [&](int64_t bytes) { progress->Add(bytes); });
  if (!remarks.ok()) return Fail("restore", remarks.status());
  for (const std::string& remark : *remarks) fmt::print(stderr, "steno restore: {}\n", remark);
  fmt::print("restored database {} as of {}\n", request.new_name, backup::FormatTime(chain.at));
  return 0;
}

// Older nodes would accept a backup that they cannot read, and report success.
absl::Status CheckNodeChecksFormat(rpc::AdminClient* node) {
  ASSIGN_OR_RETURN(const rpc::StatusReport report, node->Status());
  if (report.newest_format > 0 || report.version.starts_with("0.5.")) return absl::OkStatus();
  return absl::FailedPreconditionError(
      fmt::format("the node runs release {}; restore into release 0.5 or later", report.version));
}

int Restore(const BackupFlags& flags) {
  constexpr char kCommand[] = "restore";
  std::optional<kv::Timestamp> at;
  if (!flags.at.empty()) {
    const auto parsed = backup::ParseRestoreTime(flags.at, absl::Now());
    if (!parsed.ok()) return Fail(kCommand, parsed.status());
    at = *parsed;
  }
  const auto place = OpenBackups(flags, /*create=*/false);
  if (!place.ok()) return Fail(kCommand, place.status());
  std::vector<std::string> damaged;
  const auto finished = backup::ReadManifests(place->get(), true, &damaged);
  for (const std::string& why : damaged) Fail(kCommand, absl::DataLossError(why));
  if (!finished.ok()) return Fail(kCommand, finished.status());
  if (!damaged.empty() && finished->empty()) return kExitFailed;
  // The newest time may be in one that is damaged. Each message begins with its backup's name.
  if (!damaged.empty() && !at.has_value() && std::ranges::max(damaged) > finished->back().Name()) {
    return Fail(kCommand, absl::DataLossError("to restore from the intact backups, choose a time "
                                              "with --at; steno backup ls lists them"));
  }
  const auto chain = backup::FindIntactChain(place->get(), *finished, at);
  if (!chain.ok()) return Fail(kCommand, chain.status());
  int64_t total = 0;
  for (const backup::Manifest& manifest : chain->backups) total += manifest.Bytes();
  shell::CopyProgress progress(total);
  if (!flags.table.empty()) return RestoreOne(flags, place->get(), *chain, &progress);
  if (!flags.database.empty()) return RestoreOneDatabase(flags, place->get(), *chain, &progress);
  rpc::AdminClient client(flags.host.host, kBackupCallMsMax, flags.host.certificates());
  if (const absl::Status s = CheckNodeChecksFormat(&client); !s.ok()) return Fail(kCommand, s);
  std::vector<std::string> remarks;
  const absl::Status status = backup::RestoreBackup(
      place->get(), *chain,
      [&](std::string versions, bool last) {
        absl::Status sent = client.Restore(std::move(versions), last, &remarks);
        if (absl::IsAborted(sent)) {
          fmt::print(stderr, "steno restore: waiting for {}\n", std::string(sent.message()));
        }
        return sent;
      },
      [&](int64_t bytes) { progress.Add(bytes); },
      {.ignores_placement = flags.ignores_placement, .remarks = &remarks});
  if (!status.ok()) return Fail(kCommand, status);
  for (const std::string& remark : remarks) fmt::print(stderr, "steno restore: {}\n", remark);
  std::puts(fmt::format("restored as of {}", backup::FormatTime(chain->at)).c_str());
  return 0;
}

}  // namespace

static void AddBackup(CLI::App& app, int* exit_code) {
  auto flags = std::make_shared<BackupFlags>();
  CLI::App* backup = app.add_subcommand(
      "backup", "Take a consistent online backup to a directory or an S3 bucket");
  backup->require_subcommand(0, 1);
  flags->host.AddTo(backup);
  auto* to =
      AddFlag(backup, "to", flags->place,
              "Destination: a directory or s3://BUCKET/PREFIX, which may hold earlier backups");
  AddKeyFlag(backup, flags.get());
  AddSwitch(backup, "incremental", flags->incremental,
            "Back up only the changes since the latest backup, for point-in-time recovery. Takes a "
            "full backup if the latest one is older than steno.gc_ttl");
  AddRetention(
      backup, "keep", &flags->keep_ms,
      "Afterwards, delete the backups that no restore point within this time needs, such as 30d");
  AddFlag(backup, "workers", flags->workers, "Number of ranges to export at once")
      ->check(CLI::Range(1, 64));
  const auto add_for_place = [&](const char* name, const char* help,
                                 int (*run)(const BackupFlags&)) {
    CLI::App* command = backup->add_subcommand(name, help);
    auto own = std::make_shared<BackupFlags>();
    const CLI::Option* key = AddKeyFlag(command, own.get());
    command
        ->add_option("directory", own->place, "Backup location: a directory or s3://BUCKET/PREFIX")
        ->required();
    command->callback([flags, own, command, key, exit_code, run] {
      // The key of `backup` is that of a flag before the subcommand, or else of the variable.
      if (!IsOnCommandLine(command, key)) own->key_file = flags->key_file;
      *exit_code = run(*own);
    });
  };
  add_for_place("ls", "List the backups and the times that can be restored", List);
  add_for_place("verify", "Read all backups and check that each can be restored", Verify);
  backup->callback([flags, exit_code, backup, to] {
    if (!backup->get_subcommands().empty()) return;
    if (to->count() == 0 && flags->place.empty()) throw CLI::RequiredError("--to");
    *exit_code = flags->host.Resolve();
    if (*exit_code == 0) *exit_code = Take(*flags);
  });
}

static void AddRestore(CLI::App& app, int* exit_code) {
  auto from = std::make_shared<BackupFlags>();
  CLI::App* restore = app.add_subcommand(
      "restore",
      "Restore a backup into a new cluster, or one table or database into a running cluster");
  from->host.AddTo(restore);
  AddFlag(restore, "from", from->place, "Backup location: a directory or s3://BUCKET/PREFIX")
      ->required();
  AddKeyFlag(restore, from.get());
  AddFlag(restore, "at", from->at,
          "Point in time to restore, such as \"2001-02-03 04:05:06 UTC\" or -5min (default: the "
          "latest)");
  auto* table =
      AddFlag(restore, "table", from->table, "Restore only this table; its name must not be in use")
          ->type_name("[[DATABASE.]SCHEMA.]TABLE");
  // No environment variable: one that is meant for another command must not narrow a restore.
  restore->add_option(
      "--database", from->database,
      "Restore only this database; its name must not be in use. Needs pg_dump and psql");
  AddFlag(restore, "as", from->as, "Restore the table or database under this name")
      ->type_name("[SCHEMA.]NAME");
  // No environment variable either: rows must not leave their regions by accident.
  restore->add_flag("--ignore-placement", from->ignores_placement,
                    "Restore a cluster's tablespaces without their placement, or a table or "
                    "database without its tablespaces");
  restore->add_flag("--accept-changed-results", from->accepts_changed_results,
                    "Restore a table or database although its definitions may give other results "
                    "than in the backup");
  restore->callback([from, restore, table, exit_code] {
    // CLI11's excludes() would also refuse STENO_TABLE, which the flag overrides.
    if (restore->count("--database") > 0) {
      if (IsOnCommandLine(restore, table)) throw CLI::ExcludesError("--table", "--database");
      from->table.clear();
    }
    if (!from->as.empty() && from->table.empty() && from->database.empty()) {
      throw CLI::RequiresError("--as", "--table or --database");
    }
    *exit_code = from->host.Resolve();
    if (*exit_code == 0) *exit_code = Restore(*from);
  });
}

void AddBackupCommands(CLI::App& app, int* exit_code) {
  AddBackup(app, exit_code);
  AddRestore(app, exit_code);
}

}  // namespace steno::tool
