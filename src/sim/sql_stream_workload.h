// SqlStream: transactions and DDL on a table, and a consumer that copies it through a slot.
// Each change must fit the copy when it arrives, and in the end the copy must equal the table.
// At cluster format 9, the stream must also have the operations that later ones have undone.
#pragma once

#include <cstdint>
#include <map>
#include <set>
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
  struct Operations {
    std::set<int64_t> values = {};  // each is written by one statement
    int64_t truncations = 0;
    int64_t deletes = 0;

    void Add(const Operations& more);
  };

  std::string NextStatement(Rng* rng);
  Task<void> Write(SqlConnection* sql, Rng* rng);
  // Reads about `changes_max` changes; 0: all.
  Task<Consumed> Consume(SqlConnection* sql, int64_t changes_max);
  void Apply(std::string_view line);
  void CompareOperations();

  const bool skips_;
  int64_t last_value_ = 0;
  std::map<int64_t, int64_t> copy_;  // values by id
  int64_t applied_ = 0;              // the end of the last transaction in the copy
  std::string applied_text_;
  bool is_compared_ = false;
  bool is_exact_ = false;  // the slot began at cluster format 9
  Operations certain_;     // of acknowledged commits
  Operations possible_;    // of all commits that were sent
  Operations sent_;
};

}  // namespace steno::sim
