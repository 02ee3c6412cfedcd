// SqlRegions: the tables of an application that spans regions.
//
//   rates      registers in `reference` that are mostly read, and linearizable
//   prices     children of `currencies` in `reference`, whose rows come and go at every isolation
//              level; CHECK DATABASE finds orphans
//   accounts   a bank with a partition in each of three tablespaces; stale reads see its total too
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "sim/linearizability.h"
#include "sim/sql_workload.h"

namespace steno::sim {

class SqlRegionsWorkload : public SqlWorkload {
 public:
  // `reads_stale_rates` is a mistake that the check has to find.
  SqlRegionsWorkload(bool reads_stale_rates, Fail fail)
      : SqlWorkload(std::move(fail)), reads_stale_rates_(reads_stale_rates) {}

  std::string_view name() const override { return "sql_regions"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override { return ReadTotal(gateway.sql, kPlainTotal); }
  std::vector<std::string> Check() override;

 protected:
  Task<void> RunSqlOp(OpContext context) override;
  bool Expects(std::string_view sqlstate) const override;

 private:
  static constexpr const char* kPlainTotal = "SELECT sum(balance), count(*) FROM accounts";

  Task<void> UseRate(OpContext context);
  // Each returns the statements of one transaction.
  std::vector<std::string> ChangePrices(Rng* rng);
  static std::vector<std::string> Transfer(Rng* rng);
  Task<void> RunAll(SqlConnection* sql, std::vector<std::string> statements, std::string counter);
  Task<bool> ReadTotal(SqlConnection* sql, std::string text, bool is_stale = false);
  Task<bool> AllowStaleReads(SqlConnection* sql);

  const bool reads_stale_rates_;
  std::array<std::deque<RegisterOp>, 2> rates_;  // references stay valid
  int64_t last_rate_ = kAbsent;
  // No id is used twice, or a new parent would hide an orphan.
  int64_t last_currency_ = 0;
  int64_t last_price_ = 0;
};

}  // namespace steno::sim
