// SqlCron: a scheduled job commits several numbered steps for each tick, while clients change it.
//
// In commit order, ticks must rise and their steps count up from 1, so no tick runs twice and no
// runs overlap. No step may commit after another node has recorded its run as failed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlCronWorkload : public SqlWorkload {
 public:
  explicit SqlCronWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_cron"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override { return {}; }

 protected:
  Task<void> RunSqlOp(OpContext context) override;

 private:
  // Returns the number of steps, or nullopt if they cannot be read.
  Task<std::optional<size_t>> CheckSteps(SqlConnection* sql);

  std::optional<size_t> steps_after_faults_;
};

}  // namespace steno::sim
