// SqlStream: transactions and DDL on a table, and a consumer that copies it through a slot.
// Each change must fit the copy when it arrives, and in the end the copy must equal the table.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlStreamWorkload : public SqlWorkload {
 public:
  // `skips`: a consumer that is wrong on purpose, and advances its slot without reading.
  SqlStreamWorkload(bool skips, Fail fail) : SqlWorkload(std::move(fail)), skips_(skips) {}

  std::string_view name() const override { return "sql_stream"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override { return {}; }

 protected:
  Task<void> RunSqlOp(OpContext context) override;
  bool Expects(std::string_view sqlstate) const override;

 private:
  enum class Consumed : uint8_t { kFailed, kSome, kEndOfStream };

  std::string NextStatement(Rng* rng);
  Task<void> Write(SqlConnection* sql, Rng* rng);
  // Reads about `changes_max` changes; 0: all.
  Task<Consumed> Consume(SqlConnection* sql, int64_t changes_max);
  void Apply(std::string_view line);

  const bool skips_;
  int64_t last_value_ = 0;
  std::map<int64_t, int64_t> copy_;  // values by id
  int64_t applied_ = 0;              // the end of the last transaction in the copy
  std::string applied_text_;
  bool is_compared_ = false;
};

}  // namespace steno::sim
