// Append: transactions that read and append to lists. A list tells the order of its versions by
// itself, so the dependencies between transactions can be read off what they saw, and any cycle
// among them shows that the history was not serializable (after Kingsbury and Alvaro, Elle, 2020).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/append_history.h"
#include "sim/workload.h"

namespace steno::sim {

class AppendWorkload : public Workload {
 public:
  enum class Order {
    kSerializable,
    kDefault,  // the check adds real-time edges, if the news had time to travel
    kStrict,   // commits wait as with steno.strict, and the check adds all real-time edges
    kStrictWithoutWait,  // only the check, which must then find an anomaly
  };
  explicit AppendWorkload(int lists, Order order = Order::kSerializable)
      : lists_(lists), order_(order) {}

  std::string_view name() const override { return is_strict() ? "append_strict" : "append"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<void> RunOp(OpContext context) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override;

 private:
  bool is_strict() const { return order_ != Order::kSerializable; }
  kv::Key KeyOf(int64_t list) const;
  void NoteCommit(const AppendTxn& txn, kv::Timestamp committed_at);

  const int lists_;
  const Order order_;
  std::vector<AppendTxn> history_;
  std::map<int64_t, std::vector<int64_t>> final_;
  std::multimap<int64_t, kv::Timestamp> commits_by_end_ns_;
  int64_t next_value_ = 1;
};

}  // namespace steno::sim
