// History: bank transfers, a consumer of their changes, and reads of the past at any replica.
//
// The consumer's copy has the right total after every transaction, sees every acknowledged commit,
// and ends equal to the table. Each historical read equals what the copy was at its time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/workload.h"

namespace steno::sim {

class HistoryWorkload : public Workload {
 public:
  // Mistakes that the checks must find.
  enum class Mistake {
    kNone,
    kSkipsTime,  // the consumer resumes later than it has read
    kWrongTime,  // a reader gets the state of another time than it is told
  };
  HistoryWorkload(int accounts, Mistake mistake, Fail fail)
      : accounts_(accounts), mistake_(mistake), fail_(std::move(fail)) {}

  std::string_view name() const override { return "history"; }
  Task<bool> Setup(Gateway gateway) override;
  Task<void> RunOp(OpContext context) override;
  Task<bool> ReadFinal(Gateway gateway) override;
  std::vector<std::string> Check() override;

 private:
  using State = std::map<kv::Key, std::string>;

  Task<void> Transfer(kv::Db* db, Rng rng);
  // Each returns false if it has failed.
  Task<bool> ReadPast(kv::Db* db, kv::Timestamp at);
  Task<bool> Consume(kv::Db* db, kv::Timestamp upto);
  Task<bool> ReadToEnd(Gateway gateway);
  // Returns the commit timestamp.
  Task<kv::KvResult<kv::Timestamp>> Protect(kv::Db* db, kv::Timestamp from);
  void ApplyWindow(std::vector<kv::Change> changes);

  const int accounts_;
  const Mistake mistake_;
  const Fail fail_;
  kv::Timestamp consumed_;                 // the consumer's position
  std::map<kv::Timestamp, State> copies_;  // its copy after each commit
  std::vector<std::pair<kv::Timestamp, State>> reads_;
  std::vector<std::pair<kv::Timestamp, State>> commits_;  // the acknowledged writes
  bool has_read_all_ = false;
};

}  // namespace steno::sim
