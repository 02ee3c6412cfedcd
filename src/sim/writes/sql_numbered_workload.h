// SqlNumbered: slow transactions insert rows that sequences and row ids number. A backup is a
// snapshot, so no snapshot may have a row without its counter, or long before its COMMIT.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/sql_workload.h"

namespace steno::sim {

class SqlNumberedWorkload : public SqlWorkload {
 public:
  explicit SqlNumberedWorkload(Fail fail) : SqlWorkload(std::move(fail)) {}

  std::string_view name() const override { return "sql_numbered"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<bool> ReadFinal(Gateway) override { co_return true; }
  std::vector<std::string> Check() override { return {}; }

 protected:
  Task<void> RunSqlOp(OpContext context) override;

 private:
  // `asked_at`: when the client sent the COMMIT of the row `id`.
  Task<void> CheckCommit(kv::Db* db, int64_t id, kv::Timestamp asked_at);
  Task<void> CheckCounters(kv::Db* db, kv::Timestamp at);

  kv::keys::TableKeyId numbered_;
  kv::keys::TableKeyId sequence_;
  kv::keys::TableKeyId keyless_;
};

}  // namespace steno::sim
