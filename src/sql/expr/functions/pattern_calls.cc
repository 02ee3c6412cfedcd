#include "sql/expr/functions/pattern_calls.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>
#include <vector>

#include "base/check.h"
#include "sql/expr/function.h"
#include "sql/expr/operator_table.h"
#include "sql/types/text/citext.h"
#include "sql/types/upgrade/old_regex.h"

namespace steno::sql {
namespace {

bool EvaluatesPatterns(const FunctionDef& function) {
  if (std::ranges::count(function.params, TypeId::kJsonPath) > 0) return true;
  return PatternCallOf(function.name, function.params.size()).has_value() &&
         (function.params[1] == TypeId::kText || function.params[1] == kCitextType);
}

class PatternTwins {
 public:
  static const PatternTwins& Get() {
    static const auto* const twins = new PatternTwins(std::make_index_sequence<kCountMax>());
    return *twins;
  }

  const FunctionDef* Old(const FunctionDef* function) const {
    const auto found = old_.find(function);
    return found == old_.end() ? nullptr : &found->second;
  }
  const FunctionDef* Current(const FunctionDef* twin) const {
    const auto found = current_.find(twin);
    return found == current_.end() ? nullptr : found->second;
  }

 private:
  static constexpr size_t kCountMax = 128;

  // A kernel has no state, so each twin needs its own.
  template <size_t kNumber>
  static Datum Run(CallFrame& f) {
    const old_regex::RulesScope scope;
    return Get().originals_[kNumber]->kernel(f);
  }
  // These functions compute all their rows at once.
  template <size_t kNumber>
  static std::unique_ptr<SetGenerator> RunSet(CallFrame& f) {
    const old_regex::RulesScope scope;
    return Get().originals_[kNumber]->set_kernel(f);
  }

  template <size_t... kNumbers>
  explicit PatternTwins(std::index_sequence<kNumbers...>) {
    constexpr std::array<Kernel, kCountMax> kKernels = {&Run<kNumbers>...};
    constexpr std::array<SetKernel, kCountMax> kSetKernels = {&RunSet<kNumbers>...};
    for (const std::span<const FunctionDef* const> list : {AllFunctions(), AllOperators()}) {
      for (const FunctionDef* const function : list) {
        if (!EvaluatesPatterns(*function)) continue;
        CHECK_LT(originals_.size(), kCountMax);
        FunctionDef& twin = old_[function] = *function;
        if (twin.kernel != nullptr) twin.kernel = kKernels[originals_.size()];
        if (twin.set_kernel != nullptr) twin.set_kernel = kSetKernels[originals_.size()];
        twin.negator = twin.commutator = {};  // these names lead to the current rules
        originals_.push_back(function);
        current_[&twin] = function;
      }
    }
  }

  std::vector<const FunctionDef*> originals_;
  std::map<const FunctionDef*, FunctionDef> old_;
  std::map<const FunctionDef*, const FunctionDef*> current_;
};

}  // namespace

std::optional<PatternCall> PatternCallOf(std::string_view name, size_t arguments) {
  using enum regex::Need;
  struct Known {
    std::string_view name;
    regex::Need need;
    size_t flags = SIZE_MAX;
  };
  static constexpr Known kCalls[] = {{"~", kExistence},
                                     {"!~", kExistence},
                                     {"~*", kExistence},
                                     {"!~*", kExistence},
                                     {"regexp_like", kExistence, 2},
                                     {"regexp_count", kExtent, 3},
                                     {"regexp_split_to_array", kExtent, 2},
                                     {"regexp_split_to_table", kExtent, 2},
                                     {"regexp_match", kGroups, 2},
                                     {"regexp_matches", kGroups, 2},
                                     {"regexp_substr", kGroups, 4},
                                     {"regexp_instr", kGroups, 5},
                                     {"regexp_replace", kGroups, 5},
                                     {"substring", kGroups}};
  const auto* const known = std::ranges::find(kCalls, name, &Known::name);
  if (known == std::end(kCalls) || arguments < 2) return std::nullopt;
  const size_t flags = name == "regexp_replace" && arguments == 4 ? 3 : known->flags;
  return PatternCall{known->need, flags < arguments ? std::optional(flags) : std::nullopt};
}

const FunctionDef* WithOldPatterns(const FunctionDef* function) {
  return PatternTwins::Get().Old(function);
}

const FunctionDef* WithCurrentPatterns(const FunctionDef* twin) {
  return PatternTwins::Get().Current(twin);
}

}  // namespace steno::sql
