// Runs testdata/*.td. Commands, one a line:
//   histogram values=(V V ...)       percentiles of values in microseconds
//   nonuniform a=A c=C low=L high=H n=N   how many of N draws fall into each tenth of the range
//   zipf count=N n=N [spread]        the numbers drawn most often, with their shares in per cent
//   name N                           the last name of a number
//   rows TABLE [show=N]              how many rows a warehouse's first part has, and the first ones
//   parts SCENARIO size=N            how many rows each table is loaded with
//   mix n=N warehouses=N             what a terminal of tpcc enters, in per cent
//   pauses n=N                       average keying and think times, in seconds
//   cents AMOUNT                     as a number, and back
//   turned LIST N                    a list of hosts as a client in that place tries them
//   progress DONE TOTAL seconds=S
//   figure NUMBER                    as reports print it
//   report FORM                      a run of three seconds, as txt, csv, json or svg
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "testing/datadriven.h"
#include "workload/report.h"
#include "workload/session.h"
#include "workload/tpcc_inputs.h"
#include "workload/tpcc_random.h"
#include "workload/zipf.h"

namespace steno::workload {
namespace {

std::string Percentiles(const datadriven::Command& command) {
  Histogram histogram;
  for (const std::string& value : command.ListArg("values")) histogram.Record(std::stoll(value));
  return fmt::format("count {}, p50 {}, p90 {}, p99 {}, max {}\n", histogram.count(),
                     histogram.Percentile(50), histogram.Percentile(90), histogram.Percentile(99),
                     histogram.max());
}

std::string Tenths(const datadriven::Command& command) {
  Rng rng(1);
  const int64_t low = command.IntArg("low");
  const int64_t high = command.IntArg("high");
  const int64_t a = command.IntArg("a");
  const int64_t c = command.IntArg("c");
  std::array<int64_t, 10> tenths{};
  for (int64_t i = 0; i < command.IntArg("n"); ++i) {
    const int64_t drawn = NonUniform(rng, a, c, low, high);
    EXPECT_GE(drawn, low);
    EXPECT_LE(drawn, high);
    ++tenths[static_cast<size_t>((drawn - low) * 10 / (high - low + 1))];
  }
  std::string out;
  for (const int64_t count : tenths) absl::StrAppend(&out, count, " ");
  return out + "\n";
}

std::string Frequent(const datadriven::Command& command) {
  Rng rng(1);
  const Zipf zipf(command.IntArg("count"));
  const bool spread = command.Flag("spread");
  const int64_t draws = command.IntArg("n");
  std::map<int64_t, int64_t> counts;
  for (int64_t i = 0; i < draws; ++i) ++counts[spread ? zipf.DrawSpread(rng) : zipf.Draw(rng)];
  EXPECT_LT(counts.rbegin()->first, command.IntArg("count"));
  std::vector<std::pair<int64_t, int64_t>> most;
  for (const auto& [number, count] : counts) most.emplace_back(-count, number);
  std::ranges::sort(most);
  most.resize(std::min<size_t>(most.size(), 4));
  std::string out;
  for (const auto& [count, number] : most)
    out += fmt::format("{}: {} %\n", number, -count * 100 / draws);
  return out;
}

std::string FirstRows(const datadriven::Command& command) {
  for (const LoadPart& part : MakeTpcc({.size = 1})->parts()) {
    if (part.table != command.Word(0)) continue;
    std::string rows;
    part.write(&rows);
    const std::vector<std::string> lines = absl::StrSplit(rows, '\n', absl::SkipEmpty());
    std::string out = fmt::format("{} rows\n", lines.size());
    for (size_t i = 0; i < static_cast<size_t>(command.IntArg("show", 0)); ++i) {
      absl::StrAppend(&out, absl::StrReplaceAll(lines[i], {{"\t", " | "}}), "\n");
    }
    return out;
  }
  return command.Unknown();
}

std::string RowsOfTables(const datadriven::Command& command) {
  std::map<std::string, int64_t> told;
  std::map<std::string, int64_t> found;
  const auto scenario = MakeScenario(command.Word(0), {.size = command.IntArg("size")});
  for (const LoadPart& part : scenario->parts()) {
    std::string rows;
    part.write(&rows);
    told[part.table] += part.rows;
    found[part.table] += std::ranges::count(rows, '\n');
  }
  std::string out;
  for (const auto& [table, count] : found) {
    out += fmt::format("{}: {}, told {}\n", table, count, told[table]);
  }
  return out;
}

// What 100 inputs hold on average.
struct Shares {
  std::map<std::string, int64_t> counts;
  int64_t inputs = 0;

  std::string Print() const {
    std::string out;
    for (const auto& [name, count] : counts) {
      out += fmt::format("{}: {:.1f}\n", name,
                         100 * static_cast<double>(count) / static_cast<double>(inputs));
    }
    return out;
  }
};

std::string MixOf(const datadriven::Command& command) {
  TpccInputs inputs(Rng(1), 1, command.IntArg("warehouses"));
  const std::vector<std::string> names = MakeTpcc({.size = 1})->operations();
  Shares shares{.inputs = command.IntArg("n")};
  for (int64_t i = 0; i < shares.inputs; ++i) {
    const TpccInput input = inputs.Next();
    ++shares.counts[names[OperationOf(input)]];
    if (const auto* order = std::get_if<NewOrder>(&input)) {
      for (const OrderLine& line : order->lines) {
        ++shares.counts["new order: lines"];
        if (line.warehouse != 1) ++shares.counts["new order: lines from elsewhere"];
      }
    } else if (const auto* payment = std::get_if<Payment>(&input)) {
      if (payment->customer.id == 0) ++shares.counts["payment: by name"];
      if (payment->customer.warehouse != 1) ++shares.counts["payment: from elsewhere"];
    }
  }
  return shares.Print();
}

std::string AveragePauses(const datadriven::Command& command) {
  TpccInputs inputs(Rng(1), 1, 1);
  std::string out;
  const TpccInput kinds[] = {NewOrder(), Payment(), OrderStatus(), Delivery(), StockLevel()};
  for (const TpccInput& input : kinds) {
    Pauses total;
    int64_t longest = 0;
    const int64_t count = command.IntArg("n");
    for (int64_t i = 0; i < count; ++i) {
      const Pauses pauses = inputs.DrawPauses(input);
      total.before += pauses.before;
      total.after += pauses.after;
      longest = std::max<int64_t>(longest, pauses.after.count());
    }
    const auto average = [&](std::chrono::milliseconds sum) {
      return static_cast<double>(sum.count() / count) / 1000;
    };
    out += fmt::format("{:.0f} and {:.1f}, {:.0f} at most\n", average(total.before),
                       average(total.after), static_cast<double>(longest) / 1000);
  }
  return out;
}

std::string ReportAs(const datadriven::Command& command) {
  const Rate rate{.name = "tpmC", .seconds = 60, .first = true, .most = 12.86};
  Measurements first(3);
  first.AddDone(0, -1, 1);  // while warming up
  for (int64_t i = 0; i < 300; ++i) first.AddDone(0, i * 10'000, 2000 + i * 10);
  Measurements second(3);
  second.AddDone(1, 1'500'000, 250'000);
  second.AddRetry(1, 1'400'000);
  second.AddLost(2, 2'999'999);
  first.Merge(second);
  Report report{.workload = "tpcc",
                .unit = "warehouse",
                .size = 1,
                .server = "PostgreSQL \"15\" <test>",
                .isolation = "serializable",
                .clients = 2};
  AddMeasurements(first, {"new order", "payment", "delivery"}, rate, 3, &report);
  return FormOf("a." + command.Word(0))(report);
}

class WorkloadRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    if (command.name == "histogram") return Percentiles(command);
    if (command.name == "nonuniform") return Tenths(command);
    if (command.name == "zipf") return Frequent(command);
    if (command.name == "name") return LastName(std::stoll(command.Word(0))) + "\n";
    if (command.name == "cents") {
      const int64_t cents = CentsOf(command.Word(0));
      return fmt::format("{} {}\n", cents, Decimal(cents));
    }
    if (command.name == "rows") return FirstRows(command);
    if (command.name == "parts") return RowsOfTables(command);
    if (command.name == "mix") return MixOf(command);
    if (command.name == "pauses") return AveragePauses(command);
    if (command.name == "turned") {
      return Turned(command.Word(0), std::stoi(command.Word(1))) + "\n";
    }
    if (command.name == "progress") {
      return ProgressBar(std::stoll(command.Word(0)), std::stoll(command.Word(1)), "rows",
                         static_cast<double>(command.IntArg("seconds"))) +
             "\n";
    }
    if (command.name == "figure") return Figure(std::stod(command.Word(0))) + "\n";
    if (command.name == "report") return ReportAs(command);
    return command.Unknown();
  }
};
STENO_REGISTER_DATA_TESTS(Workload, "testdata", WorkloadRunner);

TEST(CreateStatements, GiveUnitsToTablespacesInTurn) {
  const Table table{"t", "w int", {"w"}, "w"};
  const std::vector<std::string> expected = {
      "CREATE TABLE t (w int) PARTITION BY LIST (w)",
      R"(CREATE TABLE t_1 PARTITION OF t FOR VALUES IN (1, 3) TABLESPACE "a")",
      R"(CREATE TABLE t_2 PARTITION OF t FOR VALUES IN (2) TABLESPACE "b""c")",
      "CREATE INDEX ON t (w)"};
  EXPECT_EQ(expected, CreateStatements(table, 3, {"a", "b\"c"}));
  EXPECT_EQ(3U, CreateStatements(table, 1, {"a", "b"}).size());
  EXPECT_EQ("CREATE TABLE t (w int)", CreateStatements(table, 3, {})[0]);
  EXPECT_EQ(1U, CreateStatements({"item", "i int", {}}, 3, {"a"}).size());
}

}  // namespace
}  // namespace steno::workload
