// ProposalBudget: bounds the large writes that a store's leaseholders have in flight.
//
// From its evaluation until it is applied, a write exists several times: as a command, in the log's
// batch, and in a frame for each follower. So large writes wait before their evaluation while the
// budget is used up. Small ones never wait. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include "kv/api/messages.h"

namespace steno::range {

class ProposalBudget {
 public:
  // Counts against the budget for as long as it exists.
  class Charge {
   public:
    Charge(std::shared_ptr<ProposalBudget> budget, uint64_t bytes)
        : budget_(std::move(budget)), bytes_(bytes) {
      budget_->bytes_ += bytes_;
    }
    Charge(const Charge&) = delete;
    ~Charge() { budget_->bytes_ -= bytes_; }

   private:
    const std::shared_ptr<ProposalBudget> budget_;
    const uint64_t bytes_;
  };

  explicit ProposalBudget(uint64_t bytes_max) : bytes_max_(bytes_max) {}

  // Returns the size of the request's keys and values if it is a large write, and otherwise 0.
  uint64_t CostOf(const kv::Request& request) const;
  bool is_used_up() const { return bytes_ >= bytes_max_; }

 private:
  const uint64_t bytes_max_;
  std::atomic<uint64_t> bytes_ = 0;
};

}  // namespace steno::range
