// steno start, steno start-single-node: run a node until SIGTERM, SIGINT or SIGHUP.
#include <pthread.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <map>
#include <memory>
#include <string>

#include "absl/strings/str_split.h"
#include "backup/scheduled.h"
#include "base/crash_report.h"
#include "base/log.h"
#include "base/log_options.h"
#include "base/logging/entry.h"
#include "base/status_macros.h"
#include "kv/api/placement_goal.h"
#include "server/library_output.h"
#include "server/server.h"
#include "steno/backup_flags.h"
#include "steno/command.h"
#include "steno/service.h"
#include "steno/version.h"

namespace steno::tool {
namespace {

struct StartFlags {
  server::ServerOptions server;
  std::string join;
  std::string region;
  std::string log_file;
  std::string log_level = "info";
  std::string log_format = "text";
  std::string audit_file;
  std::string defaults = "steno";
  backup::ScheduledOptions backup;
  std::string backup_key_file;
};

const std::map<std::string, LogLevel>& LogLevels() {
  static const std::map<std::string, LogLevel> levels = {{"debug", LogLevel::kDebug},
                                                         {"info", LogLevel::kInfo},
                                                         {"warn", LogLevel::kWarn},
                                                         {"error", LogLevel::kError}};
  return levels;
}

// Both say what is wrong; empty if nothing is.
std::string CheckJoin(const std::string& text) {
  if (text.empty()) return "";
  for (const absl::string_view address : absl::StrSplit(text, ',')) {
    if (address.empty()) return "\"" + text + "\" names a node without an address";
  }
  return "";
}

std::string CheckLocality(const std::string& text) {
  if (text.empty()) return "";
  for (const absl::string_view tier : absl::StrSplit(text, ',')) {
    const size_t equals = tier.find('=');
    if (equals == 0 || equals == absl::string_view::npos || equals + 1 == tier.size()) {
      return "\"" + text + "\" is no list of NAME=VALUE";
    }
  }
  return "";
}

std::string CheckRegion(const std::string& text) {
  if (text.find_first_of(",=") == std::string::npos) return "";
  return "\"" + text + "\" is not the name of one region";
}

absl::Status AddRegion(const std::string& region, server::ServerOptions* server) {
  const std::string given(kv::RegionOf(server->locality));
  if (region.empty() || region == given) return absl::OkStatus();
  if (!given.empty()) {
    return absl::InvalidArgumentError("--region is " + region + ", but --locality names " + given);
  }
  server->locality.insert(0, "region=" + region + (server->locality.empty() ? "" : ","));
  return absl::OkStatus();
}

void AddLoginFlags(CLI::App* command, server::ServerOptions* server) {
  AddFlag(command, "hba-file", server->hba_file,
          "Login rules for SQL and the console, in the format of pg_hba.conf; reloaded when the "
          "file changes (default: any role logs in by certificate or password)")
      ->type_name("FILE");
  AddFlag(command, "ident-file", server->ident_file,
          "Maps from the identities in certificates and tokens to roles, in the format of "
          "pg_ident.conf")
      ->type_name("FILE");
  AddFlag(command, "sql-proxies", server->sql_proxies,
          "Addresses of load balancers that must begin each connection to the SQL port with the "
          "PROXY protocol, such as 10.0.0.5,10.1.0.0/24")
      ->type_name("NETWORKS");
  AddFlag(command, "http-proxies", server->http_proxies, "The same for the HTTP port")
      ->type_name("NETWORKS");
}

void AddMemoryFlags(CLI::App* command, server::ServerOptions* server) {
  AddFlag(command, "memory", server->memory_mb,
          "Memory that the node sizes its caches and buffers for, in MiB; 0: that of the machine "
          "or its cgroup")
      ->check(CLI::Range(0, 1 << 24));
  AddFlag(command, "cache", server->cache_mb,
          "Block cache size, in MiB; 0: 1/16 of memory, but at least 128 MiB or 1/8 of memory, "
          "whichever is less")
      ->check(CLI::Range(0, 1 << 20));
  AddFlag(command, "sql-memory", server->sql_memory_mb,
          "Memory limit for all statements and open transactions, in MiB; 0: 1/4 of memory")
      ->check(CLI::Range(0, 1 << 24));
}

void AddScheduledBackupFlags(CLI::App* command, StartFlags* flags) {
  AddFlag(command, "backup-to", flags->backup.location,
          "Where the cluster stores the backups that it takes by itself: s3://BUCKET/PREFIX, or a "
          "directory that all nodes share (default: it takes none)")
      ->type_name("LOCATION");
  AddRetention(command, "backup-keep", &flags->backup.keep_ms,
               "Delete the backups that no restore point within this time needs, such as 30d "
               "(default: keep all)");
  AddKeyFileFlag(command, "backup-key-file", &flags->backup_key_file);
  AddFlag(command, "backup-max-age", flags->server.backup_max_age_s,
          "Report a problem if the newest backup is older, in seconds; 0: never")
      ->check(CLI::Range(0, 1 << 30));
}

absl::Status SetBackupDestination(StartFlags* flags) {
  if (flags->backup.location.empty()) {
    if (flags->backup.keep_ms < 0 && flags->backup_key_file.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError("--backup-keep and --backup-key-file need --backup-to");
  }
  ASSIGN_OR_RETURN(flags->backup.key, ReadKeyFlag("backup-key-file", flags->backup_key_file));
  flags->backup.program = kVersionNumber;
  ASSIGN_OR_RETURN(flags->server.backup_destination, backup::MakeDestination(flags->backup));
  return absl::OkStatus();
}

void AddLogFlags(CLI::App* command, StartFlags* flags) {
  AddFlag(command, "log-file", flags->log_file,
          "Log to this file, with rotation, instead of stderr")
      ->type_name("FILE");
  AddFlag(command, "log-level", flags->log_level, "Minimum severity to log")
      ->check(CLI::IsMember(LogLevels()));
  AddFlag(command, "log-format", flags->log_format,
          "Format of the log and the audit file; json has the keys of PostgreSQL's jsonlog")
      ->check(CLI::IsMember({"text", "json"}));
  AddFlag(command, "audit-file", flags->audit_file,
          "Append audit entries and logins to this file, which the node never rotates or deletes")
      ->type_name("FILE");
}

void AddFlags(CLI::App* command, StartFlags* flags, bool single) {
  server::ServerOptions& server = flags->server;
  AddFlag(command, "store", server.store_dir, "Data directory of this node")
      ->type_name("DIR")
      ->required();
  AddFlag(command, "listen", server.listen,
          "Address for other nodes and administrative commands, HOST:PORT; :PORT listens on all "
          "interfaces");
  AddFlag(command, "sql", server.sql, "Address for SQL clients, HOST:PORT");
  AddFlag(command, "http", server.http,
          "Address for the web console, health checks and /metrics, HOST:PORT");
  AddFlag(command, "etcd", server.etcd,
          "Address for etcd clients such as etcdctl, HOST:PORT (default: disabled)");
  AddFlag(command, "advertise", server.advertise,
          "Address that other nodes and clients use to reach this node, if it differs from the "
          "listen addresses, HOST or HOST:PORT");
  if (!single) {
    AddFlag(command, "join", flags->join,
            "Addresses of the cluster's nodes, HOST:PORT,HOST:PORT,...")
        ->check(CheckJoin);
  }
  AddFlag(command, "locality", server.locality,
          "Location of the node, widest tier first, such as region=a,zone=b; replicas are spread "
          "over locations")
      ->check(CheckLocality);
  AddFlag(command, "region", flags->region,
          "Region to put before --locality; safe to add during a rolling upgrade")
      ->check(CheckRegion);
  AddFlag(command, "certs-dir", server.certs_dir,
          "Directory with ca.crt, node.crt and node.key (see steno cert); enables TLS and "
          "authentication")
      ->type_name("DIR");
  AddSwitch(command, "insecure", server.insecure,
            "Disable TLS and authentication; use only on a trusted network");
  PreferSecurityFlagsToVariables(command);
  AddLoginFlags(command, &server);
  AddFlag(command, "max-offset", server.max_offset_ms,
          "Maximum clock offset between any two nodes, in milliseconds")
      ->check(CLI::Range(1, 60'000));
  AddFlag(command, "max-connections", server.max_connections,
          "Maximum number of SQL sessions, plus three for superusers; 0: 1000, or fewer if the "
          "open file limit is low")
      ->check(CLI::Range(0, 262'143));
  AddMemoryFlags(command, &server);
  AddFlag(command, "disk-reserve", server.disk_reserve_mb,
          "Free disk space below which writes are rejected, in MiB")
      ->check(CLI::Range(0, 1 << 20));
  AddFlag(command, "drain-timeout", server.drain_timeout_ms,
          "How long a graceful shutdown (SIGTERM) waits for busy clients, in milliseconds")
      ->check(CLI::Range(0, 3'600'000));
  AddFlag(command, "drain-wait", server.drain_wait_s,
          "How long to keep accepting clients after SIGTERM while /health returns 503, so that "
          "load balancers notice, in seconds")
      ->check(CLI::Range(0, 3600));
  if (!single) {
    AddFlag(command, "replace-after", server.replace_after_s,
            "How long a node must be unreachable before its data is re-replicated, in seconds; 0: "
            "never. The setting steno.replace_after overrides it")
        ->check(CLI::Range(0, 1 << 30));
  }
  AddFlag(command, "threads", server.worker_threads,
          "Number of worker threads; 0: one per available CPU")
      ->check(CLI::Range(0, 256));
  AddFlag(command, "store-shards", server.store_shards,
          "Number of ranges that the store works on in parallel; 0: one per three CPUs, up to 16")
      ->check(CLI::Range(0, 64));
  AddLogFlags(command, flags);
}

absl::Status StartLogging(const StartFlags& flags) {
  InitLog({.level = LogLevels().at(flags.log_level),
           .file = flags.log_file,
           .format = flags.log_format == "json" ? LogFormat::kJson : LogFormat::kText});
  InstallCrashHandler(flags.log_file);
  server::DiscardLibraryOutput();
  return flags.audit_file.empty() ? absl::OkStatus() : OpenAuditFile(flags.audit_file);
}

// Returns the exit code.
int ReportFailedStart(const absl::Status& status) {
  std::fprintf(stderr, "steno: %s\n", std::string(status.message()).c_str());
  // systemd does not restart after kExitUsage, because an operator has to fix the arguments.
  return absl::IsInvalidArgument(status) ? kExitUsage : kExitFailed;
}

int Run(StartFlags* flags) {
  // RocksDB and the logger create their files with modes that only the mask restricts.
  umask(S_IRWXG | S_IRWXO);
  if (const absl::Status status = StartLogging(*flags); !status.ok()) {
    return ReportFailedStart(status);
  }
  if (const absl::Status status = AddRegion(flags->region, &flags->server); !status.ok()) {
    return ReportFailedStart(status);
  }
  flags->server.postgres_defaults = flags->defaults == "postgres";
  if (!flags->join.empty()) flags->server.join = absl::StrSplit(flags->join, ',');
  if (const absl::Status backups = SetBackupDestination(flags); !backups.ok()) {
    std::fprintf(stderr, "steno: %s\n", std::string(backups.message()).c_str());
    return kExitUsage;
  }
  // Blocked before any thread starts, so that only sigwait below sees them.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  // Under nohup it is ignored, but blocking it would deliver it.
  struct sigaction on_hangup{};
  sigaction(SIGHUP, nullptr, &on_hangup);
  if (on_hangup.sa_handler != SIG_IGN) sigaddset(&signals, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signal(SIGPIPE, SIG_IGN);

  static std::atomic<int> exit_code = 0;
  flags->server.on_removed = [](const std::string& advice) {
    std::fprintf(stderr, "steno: %s\n", advice.c_str());
    exit_code = server::kExitRemoved;
    kill(getpid(), SIGTERM);
  };
  auto server = server::Server::Start(flags->server);
  if (!server.ok()) return ReportFailedStart(server.status());
  TellServiceManager("READY=1");
  int received = 0;
  sigwait(&signals, &received);
  LOG_INFO("server: signal received signal={}", received);
  TellServiceManager("STOPPING=1");
  (*server)->Drain();
  // The process ends without tearing down what idle coroutines still hold.
  std::fflush(nullptr);
  _exit(exit_code);
}

}  // namespace

void AddStartCommands(CLI::App& app, int* exit_code) {
  for (const bool single : {false, true}) {
    CLI::App* command = app.add_subcommand(
        single ? "start-single-node" : "start",
        single ? "Start a single-node cluster; needs no `steno init`"
               : "Start a node, which joins a cluster or waits for `steno init`");
    auto flags = std::make_shared<StartFlags>();
    flags->server.init_if_empty = single;
    AddFlags(command, flags.get(), single);
    AddScheduledBackupFlags(command, flags.get());
    // Only tests use it, and the empty group hides it from the help.
    command->add_flag("--small-thresholds", flags->server.small_thresholds)->group("");
    if (single) AddDefaultsFlag(command, flags->defaults);
    if (single) AddLocaleFlag(command, flags->server.locale);
    command->callback([flags, exit_code] { *exit_code = Run(flags.get()); });
  }
}

}  // namespace steno::tool
