#include "sim/reference_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "absl/strings/numbers.h"

namespace steno::sim {
namespace {

constexpr uint64_t kReferenceTable = 108;

}  // namespace

// Absent rows count as zero.
Task<bool> ReferenceWorkload::Setup(Gateway /*gateway*/) {
  co_return true;
}

Task<void> ReferenceWorkload::RunOp(OpContext context) {
  Rng& rng = context.rng;
  if (rng.Chance(1, 6)) {
    (void)co_await ReadBoth(context.gateway.db, rng.Between(0, 100) * kNsPerMs, true);
    co_return;
  }
  for (int64_t reads = rng.Between(1, 4); reads > 0; --reads) {
    ReadAtOnce(context.gateway.db);
    if (!co_await ReadBoth(context.gateway.db, rng.Between(0, 60) * kNsPerMs, false)) break;
  }
}

int64_t ReferenceWorkload::CheckFresh(const std::string& value, int64_t at_least) {
  int64_t number = -1;
  if (!absl::SimpleAtoi(value, &number) || number < at_least) {
    fail_(fmt::format("reference: a stale read of {} after {}", value, at_least));
  }
  highest_ = std::max(highest_, number);
  return number;
}

void ReferenceWorkload::ReadAtOnce(kv::Db* db) {
  std::string value;
  const std::optional<bool> found = db->TryGet(WorkloadKey(kReferenceTable, 0), {}, &value);
  if (found.has_value()) CheckFresh(*found ? value : "0", highest_);
}

Task<bool> ReferenceWorkload::ReadBoth(kv::Db* db, int64_t pause_ns, bool increments) {
  const int64_t at_least = highest_;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "reference"});
  std::array<int64_t, 2> seen{};
  for (size_t row = 0; row < seen.size(); ++row) {
    if (row > 0) co_await Sleep(pause_ns);
    const kv::Key key = WorkloadKey(kReferenceTable, static_cast<int64_t>(row));
    const auto read = co_await txn->Get(key, {});
    if (!read.has_value()) {
      Count(read.error());
      co_return false;
    }
    seen[row] = CheckFresh(read->value.value_or("0"), at_least);
    if (increments) txn->Put(key, std::to_string(seen[row] + 1));
  }
  if (seen[0] != seen[1]) fail_(fmt::format("reference: rows of {} and {}", seen[0], seen[1]));
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) {
    Count(committed.error());
    co_return false;
  }
  if (increments) highest_ = std::max(highest_, seen[0] + 1);
  ++counters()[increments ? "reference: writes" : "reference: reads"];
  co_return true;
}

}  // namespace steno::sim
