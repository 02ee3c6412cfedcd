// Reference: two rows that all nodes read often and that are seldom written, so that followers hold
// read leases. A write increments both. A transaction sees them equal, and no lower than any value
// that was acknowledged or seen before it began.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/workload.h"

namespace steno::sim {

class ReferenceWorkload : public Workload {
 public:
  explicit ReferenceWorkload(Fail fail) : fail_(std::move(fail)) {}

  std::string_view name() const override { return "reference"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<void> RunOp(OpContext context) override;
  Task<bool> ReadFinal(Gateway gateway) override { return ReadBoth(gateway.db, 0, false); }
  std::vector<std::string> Check() override { return {}; }

 private:
  // Pauses between the two reads. Returns false if the transaction has failed.
  Task<bool> ReadBoth(kv::Db* db, int64_t pause_ns, bool increments);
  void ReadAtOnce(kv::Db* db);
  // Returns the number in `value`, which must not be below `at_least`.
  int64_t CheckFresh(const std::string& value, int64_t at_least);

  const Fail fail_;
  int64_t highest_ = 0;  // that was acknowledged or seen
};

}  // namespace steno::sim
