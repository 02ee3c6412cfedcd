// steno workload: loads to measure a database with.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "steno/command.h"
#include "steno/sql_address.h"
#include "workload/report.h"
#include "workload/workload.h"

namespace steno::tool {
namespace {

// Flags of all three subcommands; each uses its part.
struct WorkloadFlags {
  workload::InitOptions init;
  workload::RunOptions run;
  workload::CommonOptions check;
  int64_t warehouses = 0;
  int64_t rows = 0;
  std::string mix = "a";
};

std::string CheckOutput(const std::string& file) {
  return workload::FormOf(file) != nullptr ? "" : "it ends in none of .txt, .csv, .json and .svg";
}

void AddCommonFlags(CLI::App* command, WorkloadFlags* flags, workload::CommonOptions* options) {
  command
      ->add_option("workload", options->scenario,
                   "tpcc: TPC-C; tpch: reports like those of TPC-H; kv: single-row reads and "
                   "writes; bank: transfers; ycsb: YCSB A to F")
      ->required()
      ->check(CLI::IsMember(workload::ScenarioNames()));
  constexpr int64_t kWarehousesMost = 100'000;
  constexpr int64_t kRowsMost = 10'000'000'000;
  CLI::Option* const warehouses =
      command
          ->add_option("--warehouses", flags->warehouses,
                       "Number of tpcc warehouses, each 600,000 rows and about 100 MB (default: 1)")
          ->check(CLI::Range(int64_t{1}, kWarehousesMost));
  command
      ->add_option("--rows", flags->rows,
                   "Number of rows for kv and ycsb (default: 100,000), of accounts for bank "
                   "(default: 1,000), or of orders for tpch (default: 75,000)")
      ->check(CLI::Range(int64_t{2}, kRowsMost))
      ->excludes(warehouses);
  AddSqlAddress(command, &options->connection);
}

void AddRunFlags(CLI::App* command, WorkloadFlags* flags) {
  workload::RunOptions& run = flags->run;
  command
      ->add_option(
          "--clients", run.clients,
          "Number of concurrent clients (default: 8, or ten per warehouse with --think-time)")
      ->check(CLI::Range(1, 10'000));
  command->add_option("--duration", run.seconds, "How long to measure, in seconds")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  command
      ->add_option("--warmup", run.warmup_seconds, "How long to run before measuring, in seconds")
      ->check(CLI::Range(0, 1'000'000))
      ->capture_default_str();
  command->add_flag("--think-time", run.think_time,
                    "Add the keying and think times of the TPC-C standard (tpcc only)");
  command
      ->add_option(
          "--rate", run.rate,
          "Start this many transactions a second, and count latency from their scheduled start")
      ->check(CLI::Range(0.01, 1e7));
  command->add_option("--isolation", run.isolation, "Isolation level of the transactions")
      ->check(CLI::IsMember(
          std::vector<std::string>{"serializable", "repeatable-read", "read-committed"}))
      ->capture_default_str();
  command->add_option("--reads", run.choices.reads_percent, "Percentage of reads (kv only)")
      ->check(CLI::Range(0, 100))
      ->capture_default_str();
  command
      ->add_option("--mix", flags->mix,
                   "YCSB workload: a, half reads and half updates; b, 95 % reads; c, read-only; d, "
                   "read latest; e, scans; f, read-modify-write")
      ->check(CLI::IsMember(std::vector<std::string>{"a", "b", "c", "d", "e", "f"}))
      ->capture_default_str();
  command
      ->add_option("--output", run.outputs,
                   "Report files, comma-separated; the extension (.txt, .csv, .json or .svg) "
                   "selects the format")
      ->delimiter(',')
      ->check(CheckOutput, "FILE");
}

// 0, or kExitUsage after saying why.
int Complete(const WorkloadFlags& flags, workload::CommonOptions* options) {
  const bool is_tpcc = options->scenario == "tpcc";
  if ((is_tpcc ? flags.rows : flags.warehouses) > 0) {
    std::fprintf(stderr, "steno workload: the size of %s is told by --%s\n",
                 options->scenario.c_str(), is_tpcc ? "warehouses" : "rows");
    return kExitUsage;
  }
  options->choices.size = flags.warehouses + flags.rows;
  options->choices.mix = flags.mix[0];
  options->connection.url = shell::UrlOrDefault(options->connection.url);
  return 0;
}

int Run(const WorkloadFlags& flags) {
  workload::RunOptions options = flags.run;
  if (const int code = Complete(flags, &options); code != 0) return code;
  if (options.think_time && options.scenario != "tpcc") {
    std::fprintf(stderr, "steno workload: only tpcc has a --think-time\n");
    return kExitUsage;
  }
  if (options.think_time && options.rate > 0) {
    std::fprintf(stderr, "steno workload: use either --think-time or --rate\n");
    return kExitUsage;
  }
  std::ranges::replace(options.isolation, '-', ' ');
  return workload::RunLoad(options);
}

}  // namespace

void AddWorkloadCommand(CLI::App& app, int* exit_code) {
  CLI::App* command = app.add_subcommand(
      "workload", "Benchmark Steno or PostgreSQL with the tpcc, tpch, kv, bank or ycsb workload");
  command->require_subcommand(1);
  auto flags = std::make_shared<WorkloadFlags>();

  CLI::App* init =
      command->add_subcommand("init", "Create and load the workload's tables, in their own schema");
  AddCommonFlags(init, flags.get(), &flags->init);
  init->add_flag("--drop", flags->init.drop, "Drop the workload's tables first if they exist");
  init->add_option("--connections", flags->init.connections,
                   "Number of parallel connections for loading")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  init->add_option("--tablespaces", flags->init.tablespaces,
                   "Partition the tpcc tables, and give the warehouses to these comma-separated "
                   "tablespaces in turn")
      ->delimiter(',');
  init->callback([flags, exit_code] {
    if (!flags->init.tablespaces.empty() && flags->init.scenario != "tpcc")
      throw CLI::ValidationError("--tablespaces", "only tpcc can be partitioned");
    *exit_code = Complete(*flags, &flags->init);
    if (*exit_code == 0) *exit_code = workload::RunInit(flags->init);
  });

  CLI::App* run =
      command->add_subcommand("run", "Run the workload, and report throughput and latency");
  AddCommonFlags(run, flags.get(), &flags->run);
  AddRunFlags(run, flags.get());
  run->callback([flags, exit_code] { *exit_code = Run(*flags); });

  CLI::App* check =
      command->add_subcommand("check", "Check the consistency of the workload's data");
  AddCommonFlags(check, flags.get(), &flags->check);
  check->callback([flags, exit_code] {
    *exit_code = Complete(*flags, &flags->check);
    if (*exit_code == 0) *exit_code = workload::RunCheck(flags->check);
  });
}

}  // namespace steno::tool
