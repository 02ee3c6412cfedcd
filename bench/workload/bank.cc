// bank: money moves between accounts, and none is made or lost.
//
// A transfer reads two balances and writes what it has worked out from them, without locks: at
// PostgreSQL's READ COMMITTED that loses money, and sums and the check show it.
#include <fmt/format.h>

#include <algorithm>

#include "base/status_macros.h"
#include "workload/scenario.h"
#include "workload/session.h"
#include "workload/value.h"

namespace steno::workload {
namespace {

constexpr int64_t kDefaultAccounts = 1000;
constexpr int64_t kBalance = 1000;  // of each account, at first
constexpr int64_t kAccountsPerLoad = 10'000;

class BankTerminal : public Terminal {
 public:
  BankTerminal(Rng rng, int64_t accounts) : rng_(rng), accounts_(accounts) {}

  size_t Draw() override {
    sums_ = rng_.Chance(1, 20);
    from_ = rng_.Between(0, accounts_ - 1);
    to_ = (from_ + rng_.Between(1, accounts_ - 1)) % accounts_;
    amount_ = rng_.Between(1, 100);
    return sums_ ? 1 : 0;
  }

  absl::Status Run(Session& session) override {
    return sums_ ? Sum(session) : session.Transact([&] { return Transfer(session); });
  }

 private:
  absl::Status Transfer(Session& session) const {
    ASSIGN_OR_RETURN(const int64_t from, BalanceOf(session, from_));
    ASSIGN_OR_RETURN(const int64_t to, BalanceOf(session, to_));
    const int64_t amount = std::min(amount_, from);
    RETURN_IF_ERROR(SetBalance(session, from_, from - amount));
    return SetBalance(session, to_, to + amount);
  }

  static absl::StatusOr<int64_t> BalanceOf(Session& session, int64_t account) {
    ASSIGN_OR_RETURN(const Rows rows,
                     session.Query("SELECT balance FROM accounts WHERE id = $1", {account}));
    if (rows.count() == 0) return absl::DataLossError(fmt::format("account {} is gone", account));
    return rows.Int(0, 0);
  }

  static absl::Status SetBalance(Session& session, int64_t account, int64_t balance) {
    return session.Query("UPDATE accounts SET balance = $2 WHERE id = $1", {account, balance})
        .status();
  }

  absl::Status Sum(Session& session) const {
    ASSIGN_OR_RETURN(const Rows rows, session.Query("SELECT sum(balance) FROM accounts", {}));
    const int64_t found = rows.Int(0, 0);
    if (found == accounts_ * kBalance) return absl::OkStatus();
    return absl::DataLossError(
        fmt::format("the accounts hold {} together, not {}", found, accounts_ * kBalance));
  }

  Rng rng_;
  const int64_t accounts_;
  bool sums_ = false;
  int64_t from_ = 0;
  int64_t to_ = 0;
  int64_t amount_ = 0;
};

class Bank : public Scenario {
 public:
  explicit Bank(int64_t accounts) : accounts_(accounts) {}

  std::string_view name() const override { return "bank"; }
  std::string_view unit() const override { return "accounts"; }
  int64_t size() const override { return accounts_; }
  std::vector<Table> tables() const override {
    return {
        {"accounts", "id bigint PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0)", {}}};
  }
  std::vector<LoadPart> parts() const override {
    std::vector<LoadPart> parts;
    for (int64_t first = 0; first < accounts_; first += kAccountsPerLoad) {
      const int64_t end = std::min(first + kAccountsPerLoad, accounts_);
      parts.push_back({"accounts", end - first, [first, end](std::string* out) {
                         for (int64_t id = first; id < end; ++id) AppendRow({id, kBalance}, out);
                       }});
    }
    return parts;
  }
  std::vector<Condition> conditions() const override {
    return {{"no money was made or lost",
             fmt::format("SELECT count(*), sum(balance) FROM accounts HAVING count(*) <> {} OR "
                         "sum(balance) <> {}",
                         accounts_, accounts_ * kBalance)}};
  }
  std::vector<std::string> operations() const override { return {"transfer", "sum"}; }
  std::unique_ptr<Terminal> NewTerminal(int, int, Rng rng) const override {
    return std::make_unique<BankTerminal>(rng, accounts_);
  }

 private:
  const int64_t accounts_;
};

}  // namespace

std::unique_ptr<Scenario> MakeBank(const ScenarioOptions& options) {
  return std::make_unique<Bank>(options.size == 0 ? kDefaultAccounts
                                                  : std::max<int64_t>(options.size, 2));
}

}  // namespace steno::workload
