#include "playground/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "absl/time/clock.h"
#include "base/rng.h"
#include "playground/client.h"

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

Bank::~Bank() {
  closing_ = true;
  for (std::thread& thread : threads_) thread.join();
}

absl::Status Bank::Open(bool split) {
  DemoClient client(cluster_, 0);
  std::optional<std::string> total;
  if (client.Run(kSampleData) && (!split || client.Run(kSplits))) total = client.Run(kTotal);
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
  DemoClient client(cluster_, number);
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
  DemoClient client(cluster_, 0);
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
