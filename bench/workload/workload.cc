#include "workload/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <utility>

#include "base/status_macros.h"
#include "workload/driver.h"
#include "workload/interrupt.h"
#include "workload/loader.h"
#include "workload/report.h"
#include "workload/session.h"

namespace steno::workload {
namespace {

constexpr int kFailed = 1;
constexpr int kUnusable = 2;
constexpr int kDefaultClients = 8;

int Fail(int code, std::string_view text) {
  std::fputs(fmt::format("steno workload: {}\n", text).c_str(), stderr);
  return code;
}

// Whether all of it got where it goes: a full disk shows at the end.
bool Write(std::string_view text, std::FILE* file) {
  return std::fwrite(text.data(), 1, text.size(), file) == text.size() && std::fflush(file) == 0;
}

std::string WriteFile(const std::string& name, std::string_view text, const char* mode) {
  std::FILE* const file = std::fopen(name.c_str(), mode);
  const bool written = file != nullptr && Write(text, file);
  const int error = errno;
  const bool closed = file != nullptr && std::fclose(file) == 0;
  return written && closed ? ""
                           : fmt::format("{}: {}", name, std::strerror(written ? errno : error));
}

SessionOptions OptionsOf(const CommonOptions& options, std::string_view isolation) {
  // A host that does not answer shall not be waited for as long as the system would.
  setenv("PGCONNECT_TIMEOUT", "10", /*replace=*/0);
  SessionOptions session{.connection = options.connection};
  session.connection.program = "steno workload";
  session.settings = fmt::format("SET search_path TO {}", options.scenario);
  if (!isolation.empty()) {
    session.settings += fmt::format("; SET default_transaction_isolation TO '{}'", isolation);
  }
  return session;
}

std::string ServerOf(Session& session) {
  const absl::StatusOr<Rows> version = session.Run("SELECT version()");
  if (!version.ok() || version->count() == 0) return "";
  // What follows is the compiler's.
  const std::string_view text = version->Text(0, 0);
  return std::string(text.substr(0, std::min(text.find(" on "), text.find(','))));
}

// The scenario of tables that are there, whose size is not another than the one asked for.
absl::StatusOr<std::unique_ptr<Scenario>> FindScenario(const CommonOptions& options,
                                                       Session& session) {
  ASSIGN_OR_RETURN(const int64_t size, LoadedSize(options.scenario, session));
  ScenarioOptions choices = options.choices;
  const int64_t wanted = std::exchange(choices.size, size);
  std::unique_ptr<Scenario> scenario = MakeScenario(options.scenario, choices);
  if (wanted == 0 || wanted == size) return scenario;
  return absl::FailedPreconditionError(
      fmt::format("the tables hold {} {}, not {}: `steno workload init {} --drop` makes them anew",
                  Grouped(size), scenario->unit(), Grouped(wanted), options.scenario));
}

// Makes and fills the tables; what went wrong and what to do about it, or nothing.
std::string Load(const InitOptions& options, const Scenario& scenario,
                 const SessionOptions& session_options, Session& session) {
  if (options.drop) {
    const absl::Status status = DropTables(scenario, session);
    const bool others = SqlState(status) == "2BP01";
    if (!status.ok()) return Explain(status) + (others ? "\nother tables are in the schema" : "");
  }
  absl::Status status = CreateTables(scenario, options.tablespaces, session);
  if (!status.ok()) {
    const bool there = SqlState(status) == "42P06";
    return Explain(status) + (there ? "\n--drop replaces the tables" : "");
  }
  status = LoadRows(scenario, session_options, options.connections);
  if (status.ok()) status = FinishTables(scenario, session);
  if (status.ok()) return "";
  return Explain(status) + "\nthe tables are not complete; --drop makes them anew";
}

// The rows that speak against a condition, a few of them.
std::string DescribeRows(const Rows& rows) {
  std::string out;
  for (int row = 0; row < rows.count(); ++row) {
    out += "      ";
    for (int column = 0; column < rows.columns(); ++column) {
      out += fmt::format("{}{}", column == 0 ? "" : " | ",
                         rows.is_null(row, column) ? "NULL" : rows.Text(row, column));
    }
    out += '\n';
  }
  return out;
}

int Publish(const Report& report, const std::vector<std::string>& outputs) {
  int code = Write(AsTable(report), stdout) ? 0 : Fail(kFailed, "the report cannot be written");
  for (const std::string& output : outputs) {
    const std::string error = WriteFile(output, FormOf(output)(report), "w");
    if (!error.empty()) code = Fail(kFailed, error);
  }
  return code;
}

DriverOptions DriverOptionsOf(const RunOptions& options, const Scenario& scenario,
                              const SessionOptions& session) {
  DriverOptions driver{.session = session,
                       .clients = options.clients,
                       .warmup = std::chrono::seconds(options.warmup_seconds),
                       .duration = std::chrono::seconds(options.seconds),
                       .think_time = options.think_time,
                       .rate = options.rate};
  if (driver.clients == 0) {
    driver.clients = options.think_time ? scenario.terminals() : kDefaultClients;
  }
  return driver;
}

}  // namespace

int RunInit(const InitOptions& options) {
  CatchInterrupts();
  const SessionOptions session_options = OptionsOf(options, "");
  Session session(session_options);
  if (const absl::Status status = session.Connect(); !status.ok()) {
    return Fail(kUnusable, Explain(status));
  }
  const std::unique_ptr<Scenario> scenario = MakeScenario(options.scenario, options.choices);
  const auto begin = std::chrono::steady_clock::now();
  const std::string error = Load(options, *scenario, session_options, session);
  if (!error.empty()) return Fail(kFailed, error);
  const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - begin;
  const std::string done = fmt::format("{}: {} {} loaded in {:.0f} s\n", scenario->name(),
                                       Grouped(scenario->size()), scenario->unit(), passed.count());
  return Write(done, stdout) ? 0 : kFailed;
}

int RunLoad(const RunOptions& options) {
  CatchInterrupts();
  for (const std::string& output : options.outputs) {
    // Nobody wants to learn this after an hour.
    const std::string error = WriteFile(output, "", "a");
    if (!error.empty()) return Fail(kUnusable, error);
  }
  const SessionOptions session_options = OptionsOf(options, options.isolation);
  Session session(session_options);
  if (const absl::Status status = session.Connect(); !status.ok()) {
    return Fail(kUnusable, Explain(status));
  }
  const absl::StatusOr<std::unique_ptr<Scenario>> scenario = FindScenario(options, session);
  if (!scenario.ok()) return Fail(kUnusable, Explain(scenario.status()));
  if (const absl::Status status = (*scenario)->Prepare(session); !status.ok()) {
    return Fail(kFailed, Explain(status));
  }
  const DriverOptions driver_options = DriverOptionsOf(options, **scenario, session_options);
  Report report{.workload = options.scenario,
                .unit = std::string((*scenario)->unit()),
                .size = (*scenario)->size(),
                .server = ServerOf(session),
                .isolation = options.isolation,
                .clients = driver_options.clients};
  Driver driver(**scenario, driver_options);
  if (const absl::Status status = driver.Connect(); !status.ok()) {
    return Fail(kUnusable, Explain(status));
  }
  const absl::Status status = driver.Run();
  AddMeasurements(driver.Total(), (*scenario)->operations(), (*scenario)->rate(options.think_time),
                  driver.seconds(), &report);
  int code = Publish(report, options.outputs);
  if (!status.ok()) code = Fail(kFailed, Explain(status));
  if (Interrupted()) code = Fail(kFailed, "interrupted; the report is of what was measured");
  return code;
}

int RunCheck(const CommonOptions& options) {
  CatchInterrupts();
  Session session(OptionsOf(options, ""));
  if (const absl::Status status = session.Connect(); !status.ok()) {
    return Fail(kUnusable, Explain(status));
  }
  const absl::StatusOr<std::unique_ptr<Scenario>> scenario = FindScenario(options, session);
  if (!scenario.ok()) return Fail(kUnusable, Explain(scenario.status()));
  int code = 0;
  int number = 0;
  for (const Condition& condition : (*scenario)->conditions()) {
    const auto begin = std::chrono::steady_clock::now();
    const absl::StatusOr<Rows> broken =
        session.Run(fmt::format("SELECT * FROM ({}) broken LIMIT 3", condition.query));
    if (!broken.ok()) return Fail(kFailed, Explain(broken.status()));
    const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - begin;
    const bool holds = broken->count() == 0;
    if (!holds) code = kFailed;
    const std::string line =
        fmt::format("{:>3}  {}  {} ({:.1f} s)\n{}", ++number, holds ? "holds " : "BROKEN",
                    condition.name, passed.count(), DescribeRows(*broken));
    if (!Write(line, stdout)) return kFailed;
  }
  return code;
}

}  // namespace steno::workload
