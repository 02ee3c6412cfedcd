// tpch: reports over orders and their lines. The tables have the relations and proportions of
// TPC-H's, but other names and texts, so its results are not TPC-H results.
#include <fmt/format.h>

#include <algorithm>

#include "absl/time/civil_time.h"
#include "workload/scenario.h"
#include "workload/session.h"
#include "workload/tpcc_random.h"
#include "workload/tpch_reports.h"
#include "workload/value.h"

namespace steno::workload {
namespace {

constexpr int64_t kDefaultOrders = 75'000;  // scale factor 0.05
constexpr int64_t kRegions = 5;
constexpr int64_t kNations = 25;
constexpr int64_t kOffersPerPart = 4;
constexpr int64_t kLinesMax = 7;
constexpr int64_t kKeysPerLoad = 5000;
// Days since the first order.
constexpr int64_t kLastOrderDay = 2405;
constexpr int64_t kToday = 1263;

std::string DateOf(int64_t day) {
  const absl::CivilDay date = absl::CivilDay(1992, 1, 1) + day;
  return fmt::format("{}-{:02}-{:02}", date.year(), date.month(), date.day());
}

std::string OneOf(Rng& rng, std::string_view label, int64_t count) {
  return fmt::format("{} {}", label, rng.Between(0, count - 1));
}

std::string Tones(Rng& rng, int count) {
  std::string text;
  for (int i = 0; i < count; ++i)
    text += fmt::format("{}tone{}", i == 0 ? "" : " ", rng.Between(10, 99));
  return text;
}

// Appends the rows of one key. They depend only on the key and the number of orders.
class TpchRows {
 public:
  explicit TpchRows(int64_t orders)
      : suppliers_(std::max(orders / 150, kOffersPerPart)),
        parts_(std::max<int64_t>(orders * 2 / 15, 1)),
        customers_(std::max<int64_t>(orders / 10, 3)) {}

  int64_t suppliers() const { return suppliers_; }
  int64_t parts() const { return parts_; }
  int64_t customers() const { return customers_; }

  static void Supplier(int64_t id, std::string* out) {
    Rng rng = RngOf(1, id);
    AppendRow({id, fmt::format("supplier {}", id), rng.Between(0, kNations - 1),
               Decimal(rng.Between(0, 999'999)), Tones(rng, 12)},
              out);
  }
  static void Part(int64_t id, std::string* out) {
    Rng rng = RngOf(2, id);
    std::string kind = OneOf(rng, "grade", 6);
    kind += OneOf(rng, " finish", 5);
    kind += OneOf(rng, " metal", 5);
    AppendRow({id, Tones(rng, 5), OneOf(rng, "brand", 25), kind, rng.Between(1, 50),
               OneOf(rng, "container", 40), Tones(rng, 3)},
              out);
  }
  void Offers(int64_t part, std::string* out) const {
    Rng rng = RngOf(3, part);
    for (int64_t i = 0; i < kOffersPerPart; ++i) {
      AppendRow({part, SupplierOf(part, i), rng.Between(1, 9999),
                 Decimal(rng.Between(100, 100'000)), Tones(rng, 17)},
                out);
    }
  }
  static void Customer(int64_t id, std::string* out) {
    Rng rng = RngOf(4, id);
    const int64_t nation = rng.Between(0, kNations - 1);
    AppendRow({id, fmt::format("customer {}", id), nation,
               fmt::format("{}-{}", nation + 10, rng.Between(100'000'000, 999'999'999)),
               Decimal(rng.Between(0, 999'999)), OneOf(rng, "segment", 5), Tones(rng, 14)},
              out);
  }
  void Order(int64_t id, std::string* order, std::string* lines) const {
    Rng rng = RngOf(5, id);
    const int64_t placed = rng.Between(0, kLastOrderDay);
    const int64_t count = rng.Between(1, kLinesMax);
    int64_t total = 0;
    int64_t open = 0;
    for (int64_t number = 1; number <= count; ++number) {
      const int64_t part = rng.Between(0, parts_ - 1);
      const int64_t quantity = rng.Between(1, 50);
      const int64_t cents = quantity * (90'000 + part * 37 % 110'000);
      const int64_t shipped = placed + rng.Between(1, 121);
      const int64_t received = shipped + rng.Between(1, 30);
      const char* const returned = rng.Chance(1, 2) ? "R" : "A";
      total += cents;
      open += shipped > kToday ? 1 : 0;
      AppendRow({id, number, part, SupplierOf(part, rng.Between(0, kOffersPerPart - 1)), quantity,
                 Decimal(cents), Decimal(rng.Between(0, 10)), Decimal(rng.Between(0, 8)),
                 received > kToday ? "N" : returned, shipped > kToday ? "O" : "F", DateOf(shipped),
                 DateOf(placed + rng.Between(30, 90)), DateOf(received), OneOf(rng, "mode", 7),
                 Tones(rng, 6)},
                lines);
    }
    // A third of the customers have no orders.
    const int64_t customer = rng.Between(0, customers_ / 3 - 1) * 3 + rng.Between(1, 2);
    const char* const partly = open == count ? "O" : "P";
    AppendRow({id, customer, open == 0 ? "F" : partly, Decimal(total), DateOf(placed),
               OneOf(rng, "priority", 5), Tones(rng, 9)},
              order);
  }

 private:
  static Rng RngOf(int64_t table, int64_t key) {
    return Rng(static_cast<uint64_t>(key * 8 + table));
  }
  int64_t SupplierOf(int64_t part, int64_t offer) const {
    return (part + offer * (suppliers_ / kOffersPerPart)) % suppliers_;
  }

  int64_t suppliers_;
  int64_t parts_;
  int64_t customers_;
};

class TpchTerminal : public Terminal {
 public:
  explicit TpchTerminal(size_t first) : next_(first) {}

  size_t Draw() override { return report_ = next_++ % TpchReports().size(); }
  // Not prepared, so that each run is planned too.
  absl::Status Run(Session& session) override {
    return session.Run(TpchReports()[report_].query).status();
  }

 private:
  size_t next_;
  size_t report_ = 0;
};

class Tpch : public Scenario {
 public:
  explicit Tpch(int64_t orders) : orders_(orders) {}

  std::string_view name() const override { return "tpch"; }
  std::string_view unit() const override { return "orders"; }
  int64_t size() const override { return orders_; }
  std::vector<Table> tables() const override {
    return {{"regions", "id int PRIMARY KEY, name text", {}},
            {"nations", "id int PRIMARY KEY, name text, region int", {}},
            {"suppliers",
             "id bigint PRIMARY KEY, name text, nation int, balance numeric(15, 2), note text",
             {}},
            {"parts",
             "id bigint PRIMARY KEY, name text, brand text, kind text, size int, container text, "
             "note text",
             {}},
            {"offers",
             "part bigint, supplier bigint, stock int, cost numeric(15, 2), note text, PRIMARY KEY "
             "(part, supplier)",
             {}},
            {"customers",
             "id bigint PRIMARY KEY, name text, nation int, phone text, balance numeric(15, 2), "
             "segment text, note text",
             {}},
            {"orders",
             "id bigint PRIMARY KEY, customer bigint, status char(1), total numeric(15, 2), placed "
             "date, priority text, note text",
             {"customer"}},
            {"lines",
             "order_id bigint, number int, part bigint, supplier bigint, quantity numeric(15, 2), "
             "price numeric(15, 2), discount numeric(15, 2), tax numeric(15, 2), flag char(1), "
             "status char(1), shipped date, promised date, received date, mode text, note text, "
             "PRIMARY KEY (order_id, number)",
             {"part, supplier"}}};
  }
  std::vector<LoadPart> parts() const override {
    std::vector<LoadPart> parts;
    const auto add = [&parts](const char* table, int64_t keys, int64_t rows_per_key, auto append) {
      for (int64_t first = 0; first < keys; first += kKeysPerLoad) {
        const int64_t end = std::min(first + kKeysPerLoad, keys);
        parts.push_back({table, (end - first) * rows_per_key, [=](std::string* out) {
                           for (int64_t key = first; key < end; ++key) append(key, out);
                         }});
      }
    };
    const TpchRows rows(orders_);
    add("regions", kRegions, 1,
        [](int64_t id, std::string* out) { AppendRow({id, fmt::format("region {}", id)}, out); });
    add("nations", kNations, 1, [](int64_t id, std::string* out) {
      AppendRow({id, fmt::format("nation {}", id), id % kRegions}, out);
    });
    add("suppliers", rows.suppliers(), 1, TpchRows::Supplier);
    add("parts", rows.parts(), 1, TpchRows::Part);
    add("offers", rows.parts(), kOffersPerPart,
        [rows](int64_t id, std::string* out) { rows.Offers(id, out); });
    add("customers", rows.customers(), 1, TpchRows::Customer);
    add("orders", orders_, 1, [rows](int64_t id, std::string* out) {
      std::string lines;
      rows.Order(id, out, &lines);
    });
    add("lines", orders_, (kLinesMax + 1) / 2, [rows](int64_t id, std::string* out) {
      std::string order;
      rows.Order(id, &order, out);
    });
    return parts;
  }
  std::vector<Condition> conditions() const override {
    return {{"all orders are there",
             fmt::format("SELECT count(*) FROM orders HAVING count(*) <> {}", orders_)},
            {"each order's total is the sum of its lines",
             "SELECT o.id, o.total, l.total AS of_lines FROM orders o LEFT JOIN (SELECT order_id, "
             "sum(price) AS total FROM lines GROUP BY 1) l ON l.order_id = o.id WHERE o.total IS "
             "DISTINCT FROM l.total"}};
  }
  std::vector<std::string> operations() const override {
    std::vector<std::string> names;
    for (const TpchReport& report : TpchReports()) names.emplace_back(report.name);
    return names;
  }
  Rate rate(bool /*think_time*/) const override {
    return {.name = "reports a minute", .seconds = 60};
  }
  std::unique_ptr<Terminal> NewTerminal(int client, int clients, Rng /*rng*/) const override {
    return std::make_unique<TpchTerminal>(TpchReports().size() * static_cast<size_t>(client) /
                                          static_cast<size_t>(clients));
  }

 private:
  const int64_t orders_;
};

}  // namespace

std::unique_ptr<Scenario> MakeTpch(const ScenarioOptions& options) {
  return std::make_unique<Tpch>(options.size == 0 ? kDefaultOrders : options.size);
}

}  // namespace steno::workload
