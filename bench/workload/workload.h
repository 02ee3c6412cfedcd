// steno workload: loads that databases are measured with, over libpq.
//
//   Scenario ──► tables and rows ──► init: COPY, many parts at once
//      │    └──► conditions ───────► check: what must be true of the rows, whatever ran
//      └───────► Terminal, one a client ──► run: Driver ──► Measurements ──► Report
//
// Pure: what a scenario draws and expects, histograms, the report and its plot. Around them are
// Session (one connection), the loader, and the driver with its threads. Each scenario keeps its
// tables in a schema of its name.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "shell/connection.h"
#include "workload/scenario.h"

namespace steno::workload {

struct CommonOptions {
  shell::ConnectionOptions connection;
  std::string scenario;
  ScenarioOptions choices;
};

struct InitOptions : CommonOptions {
  int connections = 4;
  bool drop = false;                     // tables that are there
  std::vector<std::string> tablespaces;  // see CreateStatements
};

struct RunOptions : CommonOptions {
  int clients = 0;  // 0: 8, or with think time as many as the scenario has terminals
  int seconds = 60;
  int warmup_seconds = 5;
  bool think_time = false;
  double rate = 0;  // see DriverOptions
  std::string isolation = "serializable";
  std::vector<std::string> outputs;  // files; their endings say in which form
};

// Exit codes: 0; 1 where something failed; 2 for wrong use, or no connection.
int RunInit(const InitOptions& options);
int RunLoad(const RunOptions& options);
int RunCheck(const CommonOptions& options);

}  // namespace steno::workload
