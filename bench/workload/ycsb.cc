// The Yahoo! Cloud Serving Benchmark's core workloads A to F: rows of 1,000 bytes, of which some
// are asked for most of the time.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>

#include "base/status_macros.h"
#include "workload/scenario.h"
#include "workload/session.h"
#include "workload/tpcc_random.h"
#include "workload/value.h"
#include "workload/zipf.h"

namespace steno::workload {
namespace {

constexpr int64_t kDefaultRecords = 100'000;
constexpr int64_t kRecordsPerLoad = 5000;
constexpr int64_t kFieldLength = 100;
constexpr int64_t kScanMost = 100;

enum class Operation { kRead, kUpdate, kInsert, kScan, kReadAndUpdate };

struct Mix {
  Operation usual;
  int usual_percent;
  Operation other;
  bool newest = false;  // what was inserted last is read most
};

constexpr std::array<Mix, 6> kMixes = {{
    {Operation::kRead, 50, Operation::kUpdate},
    {Operation::kRead, 95, Operation::kUpdate},
    {Operation::kRead, 100, Operation::kRead},
    {Operation::kRead, 95, Operation::kInsert, true},
    {Operation::kScan, 95, Operation::kInsert},
    {Operation::kRead, 50, Operation::kReadAndUpdate},
}};

std::string NameOf(Operation operation) {
  constexpr std::array<const char*, 5> kNames = {"read", "update", "insert", "scan",
                                                 "read and update"};
  return kNames[static_cast<size_t>(operation)];
}

std::string KeyOf(int64_t number) {
  return fmt::format("user{:012}", number);
}

constexpr std::string_view kRead =
    "SELECT field0, field1, field2, field3, field4, field5, field6, field7, field8, field9 "
    "FROM usertable WHERE ycsb_key = $1";
constexpr std::string_view kScan =
    "SELECT field0, field1, field2, field3, field4, field5, field6, field7, field8, field9 "
    "FROM usertable WHERE ycsb_key >= $1 ORDER BY ycsb_key LIMIT $2";
constexpr std::string_view kInsert =
    "INSERT INTO usertable VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)";
constexpr std::array<std::string_view, 10> kUpdates = {
    "UPDATE usertable SET field0 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field1 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field2 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field3 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field4 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field5 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field6 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field7 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field8 = $2 WHERE ycsb_key = $1",
    "UPDATE usertable SET field9 = $2 WHERE ycsb_key = $1"};

class YcsbTerminal : public Terminal {
 public:
  // `next` is the number of the next row that anybody inserts.
  YcsbTerminal(Rng rng, const Mix& mix, const Zipf& zipf, std::atomic<int64_t>* next)
      : rng_(rng), mix_(mix), zipf_(zipf), next_(next) {}

  size_t Draw() override {
    const bool usual = rng_.Chance(static_cast<uint64_t>(mix_.usual_percent), 100);
    operation_ = usual ? mix_.usual : mix_.other;
    if (operation_ == Operation::kInsert) {
      key_ = KeyOf((*next_)++);
    } else if (mix_.newest) {
      key_ = KeyOf(std::max<int64_t>(*next_ - 1 - zipf_.Draw(rng_), 0));
    } else {
      key_ = KeyOf(zipf_.DrawSpread(rng_));
    }
    length_ = rng_.Between(1, kScanMost);
    field_ = rng_.Below(kUpdates.size());
    value_ = RandomText(rng_, kFieldLength, kFieldLength);
    return usual ? 0 : 1;
  }

  absl::Status Run(Session& session) override {
    switch (operation_) {
      case Operation::kRead:
        return session.Query(kRead, {key_}).status();
      case Operation::kUpdate:
        return session.Query(kUpdates[field_], {key_, value_}).status();
      case Operation::kInsert:
        return session
            .Query(kInsert, {key_, value_, value_, value_, value_, value_, value_, value_, value_,
                             value_, value_})
            .status();
      case Operation::kScan:
        return session.Query(kScan, {key_, length_}).status();
      case Operation::kReadAndUpdate:
        break;
    }
    return session.Transact([&]() -> absl::Status {
      RETURN_IF_ERROR(session.Query(kRead, {key_}).status());
      return session.Query(kUpdates[field_], {key_, value_}).status();
    });
  }

 private:
  Rng rng_;
  const Mix mix_;
  const Zipf zipf_;
  std::atomic<int64_t>* const next_;
  Operation operation_ = Operation::kRead;
  std::string key_;
  int64_t length_ = 0;
  size_t field_ = 0;
  std::string value_;
};

class Ycsb : public Scenario {
 public:
  explicit Ycsb(const ScenarioOptions& options)
      : rows_(options.size == 0 ? kDefaultRecords : options.size),
        mix_(kMixes[static_cast<size_t>(options.mix - 'a')]),
        zipf_(rows_),
        next_(rows_) {}

  std::string_view name() const override { return "ycsb"; }
  std::string_view unit() const override { return "rows"; }
  int64_t size() const override { return rows_; }
  std::vector<Table> tables() const override {
    std::string columns = "ycsb_key varchar(64) PRIMARY KEY";
    for (size_t i = 0; i < kUpdates.size(); ++i) columns += fmt::format(", field{} text", i);
    return {{"usertable", columns, {}}};
  }
  std::vector<LoadPart> parts() const override;
  std::vector<Condition> conditions() const override {
    return {
        {"no row is missing",
         fmt::format("SELECT count(*) FROM usertable HAVING count(*) < {}", rows_)},
        {"no field is cut",
         fmt::format("SELECT ycsb_key, field0, field9 FROM usertable WHERE length(field0) <> {0} "
                     "OR length(field9) <> {0}",
                     kFieldLength)}};
  }
  std::vector<std::string> operations() const override {
    std::vector<std::string> names = {NameOf(mix_.usual)};
    if (mix_.usual_percent < 100) names.push_back(NameOf(mix_.other));
    return names;
  }
  // Earlier runs may have inserted rows.
  absl::Status Prepare(Session& session) override {
    ASSIGN_OR_RETURN(const Rows last,
                     session.Query("SELECT substr(max(ycsb_key), 5)::bigint FROM usertable", {}));
    next_ = last.Int(0, 0) + 1;
    return absl::OkStatus();
  }
  std::unique_ptr<Terminal> NewTerminal(int, int, Rng rng) const override {
    return std::make_unique<YcsbTerminal>(rng, mix_, zipf_, &next_);
  }

 private:
  const int64_t rows_;
  const Mix mix_;
  const Zipf zipf_;
  mutable std::atomic<int64_t> next_;
};

std::vector<LoadPart> Ycsb::parts() const {
  std::vector<LoadPart> parts;
  for (int64_t first = 0; first < rows_; first += kRecordsPerLoad) {
    const int64_t end = std::min(first + kRecordsPerLoad, rows_);
    parts.push_back({"usertable", end - first, [first, end](std::string* out) {
                       Rng rng(static_cast<uint64_t>(first));
                       const auto field = [&] {
                         return RandomText(rng, kFieldLength, kFieldLength);
                       };
                       for (int64_t key = first; key < end; ++key) {
                         AppendRow({KeyOf(key), field(), field(), field(), field(), field(),
                                    field(), field(), field(), field(), field()},
                                   out);
                       }
                     }});
  }
  return parts;
}

}  // namespace

std::unique_ptr<Scenario> MakeYcsb(const ScenarioOptions& options) {
  return std::make_unique<Ycsb>(options);
}

}  // namespace steno::workload
