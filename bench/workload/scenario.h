// What a workload is made of: tables and their first rows, what clients do with them, and what must
// be true of the rows at any time.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/rng.h"

namespace steno::workload {

class Session;

struct ScenarioOptions {
  int64_t size = 0;        // in Scenario::unit(); 0: the scenario's default
  int reads_percent = 95;  // kv
  char mix = 'a';          // ycsb, a to f
};

struct Table {
  std::string name;
  std::string columns;  // what stands between the parentheses of CREATE TABLE
  std::vector<std::string> indexes;
  // A column that numbers the scenario's units from 1, by which the table can be partitioned.
  std::string unit_column = {};
};

// Returns the DDL of a table with `size` units. With `tablespaces`, it gets a partition in each,
// and the units go to them in turn.
std::vector<std::string> CreateStatements(const Table& table, int64_t size,
                                          const std::vector<std::string>& tablespaces);

// Rows that one COPY brings. `write` appends the same ones each time, so they can be sent again.
struct LoadPart {
  std::string table;
  int64_t rows = 0;  // about
  std::function<void(std::string* out)> write;
};

// Something that must be true. The query gives the rows that speak against it.
struct Condition {
  std::string name;
  std::string query;
};

// Pauses around an operation, where clients behave as people do.
struct Pauses {
  std::chrono::milliseconds before{0};
  std::chrono::milliseconds after{0};
};

// One client's part of the load. Draws without I/O, and then does what it has drawn.
class Terminal {
 public:
  virtual ~Terminal() = default;
  // Draws an operation and its input; its place in Scenario::operations().
  virtual size_t Draw() = 0;
  // Does what was drawn, in one transaction. After a refusal it is called again.
  virtual absl::Status Run(Session& session) = 0;
  // Pauses of what was drawn.
  virtual Pauses DrawPauses() { return {}; }
};

// What is counted as the result.
struct Rate {
  std::string name;     // "tpmC"
  int64_t seconds = 1;  // for which it is told
  bool first = false;   // counts the first operation only
  double most = 0;      // what think time allows; 0: not known
};

class Scenario {
 public:
  virtual ~Scenario() = default;
  virtual std::string_view name() const = 0;
  virtual std::string_view unit() const = 0;  // of the size: "warehouses"
  virtual int64_t size() const = 0;
  virtual std::vector<Table> tables() const = 0;
  virtual std::vector<LoadPart> parts() const = 0;
  virtual std::vector<Condition> conditions() const = 0;
  virtual std::vector<std::string> operations() const = 0;
  virtual Rate rate(bool think_time) const;
  // Clients of a run with think time; 0: the scenario knows none.
  virtual int terminals() const { return 0; }
  // Looks at the tables before a run.
  virtual absl::Status Prepare(Session& session);
  virtual std::unique_ptr<Terminal> NewTerminal(int client, int clients, Rng rng) const = 0;
};

// Whoever makes a scenario says what size its tables have: `options.size` as they were loaded.
std::unique_ptr<Scenario> MakeTpcc(const ScenarioOptions& options);
std::unique_ptr<Scenario> MakeTpch(const ScenarioOptions& options);
std::unique_ptr<Scenario> MakeKv(const ScenarioOptions& options);
std::unique_ptr<Scenario> MakeBank(const ScenarioOptions& options);
std::unique_ptr<Scenario> MakeYcsb(const ScenarioOptions& options);

std::vector<std::string> ScenarioNames();
// REQUIRES: `name` is one of ScenarioNames().
std::unique_ptr<Scenario> MakeScenario(std::string_view name, const ScenarioOptions& options);

}  // namespace steno::workload
