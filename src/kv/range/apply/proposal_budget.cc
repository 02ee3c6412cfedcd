#include "kv/range/apply/proposal_budget.h"

#include <vector>

namespace steno::range {
namespace {

// A write is small if so many of its size fit into the budget.
constexpr uint64_t kSmallWritesPerBudget = 128;

uint64_t BytesOfWrites(const std::vector<kv::Write>& writes) {
  uint64_t bytes = 0;
  for (const kv::Write& write : writes) {
    bytes += write.key.size() + (write.value.has_value() ? write.value->size() : 0);
  }
  return bytes;
}

}  // namespace

uint64_t ProposalBudget::CostOf(const kv::Request& request) const {
  uint64_t bytes = 0;
  if (const auto* commit = std::get_if<kv::CommitRequest>(&request)) {
    bytes = BytesOfWrites(commit->writes);
  } else if (const auto* stage = std::get_if<kv::StageRequest>(&request)) {
    bytes = BytesOfWrites(stage->writes);
  } else if (const auto* bulk = std::get_if<kv::BulkWriteRequest>(&request)) {
    bytes = BytesOfWrites(bulk->writes) + bulk->rows.bytes().size();
  }
  return bytes > bytes_max_ / kSmallWritesPerBudget ? bytes : 0;
}

}  // namespace steno::range
