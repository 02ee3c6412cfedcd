#include "playground/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>

#include "absl/time/clock.h"
#include "base/rng.h"
#include "shell/connection.h"

namespace steno::playground {
namespace {

constexpr char kSampleData[] = R"(
CREATE TABLE customers (
  id INT PRIMARY KEY,
  name TEXT NOT NULL,
  city TEXT NOT NULL
);
CREATE TABLE accounts (
  id INT PRIMARY KEY,
  customer_id INT NOT NULL,
  balance NUMERIC(12, 2) NOT NULL CHECK (balance >= 0)
);
CREATE INDEX accounts_customer_id ON accounts (customer_id);
CREATE TABLE transfers (
  id UUID PRIMARY KEY DEFAULT gen_random_uuid(),
  from_account INT NOT NULL,
  to_account INT NOT NULL,
  amount NUMERIC(12, 2) NOT NULL CHECK (amount > 0),
  at TIMESTAMPTZ NOT NULL DEFAULT now()
);
INSERT INTO customers (id, name, city) VALUES
  (1, 'Ada', 'London'),
  (2, 'Blaise', 'Paris'),
  (3, 'Carl', 'Göttingen'),
  (4, 'Emmy', 'Göttingen'),
  (5, 'Sofia', 'Stockholm');
INSERT INTO accounts (id, customer_id, balance) VALUES
  (100, 1, 1000.00),
  (101, 1, 250.50),
  (200, 2, 90.00),
  (300, 3, 12000.00),
  (400, 4, 3141.59),
  (500, 5, 2718.28);
BEGIN;
UPDATE accounts SET balance = balance - 100 WHERE id = 100;
UPDATE accounts SET balance = balance + 100 WHERE id = 200;
INSERT INTO transfers (from_account, to_account, amount) VALUES (100, 200, 100.00);
COMMIT;
INSERT INTO customers (id, name, city)
  SELECT i, 'Customer ' || i, (ARRAY['Lagos', 'Lima', 'Oslo', 'Pune'])[1 + i % 4]
  FROM generate_series(1000, 1999) AS i;
INSERT INTO accounts (id, customer_id, balance)
  SELECT i, i, 1000 FROM generate_series(1000, 1999) AS i;
)";
constexpr char kSplits[] = "ALTER TABLE accounts SPLIT AT VALUES (1000), (1250), (1500), (1750)";
constexpr char kTotal[] = "SELECT sum(balance) FROM accounts";
constexpr size_t kBankClients = 3;
constexpr absl::Duration kThinkTime = absl::Milliseconds(25);

}  // namespace

// A connection that moves to another node if its own is killed or cut off.
class Bank::Client {
 public:
  Client(const LocalCluster* cluster, size_t preference)
      : cluster_(cluster), preference_(preference) {}

  // Returns the first value of the result, an empty string if it has none, and nullopt on an error.
  std::optional<std::string> Run(const std::string& sql) {
    std::vector<DemoNode> nodes = cluster_->nodes();
    std::erase_if(nodes, [](const DemoNode& node) { return !node.usable(); });
    if (nodes.empty()) return std::nullopt;
    const DemoNode& node = nodes[preference_ % nodes.size()];
    if (node.process != process_ || PQstatus(connection_.get()) != CONNECTION_OK) {
      const std::string url = node.SqlUrl() + "?application_name=demo&connect_timeout=2";
      connection_.reset(PQconnectdb(url.c_str()));
      PQsetNoticeProcessor(connection_.get(), [](void*, const char*) {}, nullptr);
      process_ = node.process;
    }
    const shell::Result result(PQexec(connection_.get(), sql.c_str()));
    if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) return "";
    if (PQntuples(result.get()) > 0) return PQgetvalue(result.get(), 0, 0);
    return std::nullopt;
  }
  std::string error() const { return PQerrorMessage(connection_.get()); }

 private:
  const LocalCluster* const cluster_;
  const size_t preference_;
  pid_t process_ = 0;
  std::unique_ptr<PGconn, decltype(&PQfinish)> connection_{nullptr, PQfinish};
};

Bank::~Bank() {
  closing_ = true;
  for (std::thread& thread : threads_) thread.join();
}

absl::Status Bank::Open() {
  Client client(cluster_, 0);
  std::optional<std::string> total;
  if (client.Run(kSampleData) && client.Run(kSplits)) total = client.Run(kTotal);
  if (!total.has_value())
    return absl::InternalError("cannot load the sample data: " + client.error());
  absl::MutexLock lock(&mu_);
  first_total_ = total_ = *total;
  threads_.emplace_back([this] { Audit(); });
  for (size_t i = 0; i < kBankClients; ++i) threads_.emplace_back([this, i] { Transfer(i); });
  return absl::OkStatus();
}

void Bank::Transfer(size_t number) {
  constexpr uint64_t kAccounts = 1000;
  Client client(cluster_, number);
  Rng rng = Rng::FromEntropy();
  for (; !closing_; absl::SleepFor(kThinkTime)) {
    if (!loaded_) continue;
    // One message is one transaction. Whether a failed one has committed leaves the total the same.
    const auto done = client.Run(fmt::format(
        "UPDATE accounts SET balance = balance - {2} WHERE id = {0};"
        "UPDATE accounts SET balance = balance + {2} WHERE id = {1};"
        "INSERT INTO transfers (from_account, to_account, amount) VALUES ({0}, {1}, {2})",
        kAccounts + rng.Next() % kAccounts, kAccounts + rng.Next() % kAccounts,
        1 + rng.Next() % 20));
    if (done.has_value()) ++transfers_;
  }
}

void Bank::Audit() {
  Client client(cluster_, 0);
  for (absl::Time last = absl::Now(); !closing_; absl::SleepFor(kThinkTime)) {
    const double seconds = absl::ToDoubleSeconds(absl::Now() - last);
    if (seconds < 1) continue;
    last = absl::Now();
    {
      absl::MutexLock lock(&mu_);
      rate_ = static_cast<double>(transfers_.exchange(0)) / seconds;
    }
    const std::string total =
        client.Run(fmt::format("SET LOCAL statement_timeout = '2s'; {}", kTotal)).value_or("");
    absl::MutexLock lock(&mu_);
    total_ = total;
    checks_ += total.empty() ? 0 : 1;
    differences_ += total.empty() || total == first_total_ ? 0 : 1;
  }
}

std::string Bank::Summary() const {
  const std::vector<DemoNode> nodes = cluster_->nodes();
  absl::MutexLock lock(&mu_);
  std::string total = fmt::format("total {}, unchanged in {} checks", total_, checks_);
  if (differences_ > 0) total = fmt::format("total {}, at first {}", total_, first_total_);
  if (total_.empty()) total = "the total cannot be read now";
  return fmt::format("{} of {} nodes up | {} | {}", std::ranges::count_if(nodes, &DemoNode::usable),
                     nodes.size(), loaded_ ? fmt::format("{:.0f} transfers/s", rate_) : "no load",
                     total);
}

}  // namespace steno::playground
