// PlanMethods: the methods that a session discourages, with the settings enable_* and
// join_collapse_limit. The planner uses a discouraged method only if it finds no plan with fewer of
// them. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace steno::sql {

enum class PlanMethod : uint8_t {
  kSeqScan,
  kIndexScan,
  kNestedLoop,  // includes lookup joins
  kHashJoin,
  kMergeJoin,
  kHashAggregate,  // includes DISTINCT and UNION
  kSort,
  kJoinReordering,  // of explicit JOINs
};

class PlanMethods {
 public:
  bool Discourages(PlanMethod method) const { return (discouraged_ & BitOf(method)) != 0; }
  // Returns 1 if the method is discouraged, else 0.
  int Penalty(PlanMethod method) const { return Discourages(method) ? 1 : 0; }
  void Set(PlanMethod method, bool is_discouraged) {
    discouraged_ = is_discouraged ? discouraged_ | BitOf(method) : discouraged_ & ~BitOf(method);
  }
  // One bit for each discouraged method.
  uint32_t bits() const { return discouraged_; }

  bool operator==(const PlanMethods&) const = default;

 private:
  static uint32_t BitOf(PlanMethod method) { return uint32_t{1} << static_cast<int>(method); }

  uint32_t discouraged_ = 0;
};

struct PlanMethodSetting {
  std::string_view name;
  std::string_view discouraging_value;
  PlanMethod method;
};

inline constexpr PlanMethodSetting kPlanMethodSettings[] = {
    {"enable_seqscan", "off", PlanMethod::kSeqScan},
    {"enable_indexscan", "off", PlanMethod::kIndexScan},
    {"enable_nestloop", "off", PlanMethod::kNestedLoop},
    {"enable_hashjoin", "off", PlanMethod::kHashJoin},
    {"enable_mergejoin", "off", PlanMethod::kMergeJoin},
    {"enable_hashagg", "off", PlanMethod::kHashAggregate},
    {"enable_sort", "off", PlanMethod::kSort},
    {"join_collapse_limit", "1", PlanMethod::kJoinReordering},
};

// Returns null if the setting controls no method.
inline const PlanMethodSetting* FindPlanMethodSetting(std::string_view name) {
  for (const PlanMethodSetting& setting : kPlanMethodSettings) {
    if (setting.name == name) return &setting;
  }
  return nullptr;
}

}  // namespace steno::sql
