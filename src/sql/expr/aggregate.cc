#include "sql/expr/aggregate.h"

#include <map>
#include <string>
#include <utility>

#include "base/status_macros.h"
#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/types/coercion.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Where pg_proc's OIDs of aggregates begin, behind those of functions.
constexpr uint32_t kFirstAggregateOid = 15800;

class Aggregates {
 public:
  static const Aggregates& Get() {
    static const auto* aggregates = new Aggregates();
    return *aggregates;
  }
  std::span<const AggregateDef* const> Find(std::string_view name) const {
    const auto it = index_.find(name);
    if (it == index_.end()) return {};
    return it->second;
  }
  std::span<const AggregateDef* const> all() const { return all_; }

 private:
  Aggregates() {
    AddBasicAggregates(&list_);
    AddCollectingAggregates(&list_);
    AddStatisticAggregates(&list_);
    AddJsonAggregates(&list_);
    AddOrderedSetAggregates(&list_);
    AddRangeAggregates(&list_);
    const size_t first_added = list_.size();
    AddMoreAggregates(&list_);
    AddVectorAggregates(&list_);
    for (size_t i = first_added; i < list_.size(); ++i)
      list_[i].added_in = ClusterFormat::kBoundRoutines;
    uint32_t oid = kFirstAggregateOid;
    for (AggregateDef& def : list_) {
      def.oid = oid++;
      index_[def.name].push_back(&def);
      all_.push_back(&def);
    }
  }

  std::vector<AggregateDef> list_;
  std::map<std::string_view, std::vector<const AggregateDef*>> index_;
  std::vector<const AggregateDef*> all_;
};

}  // namespace

SqlStatus Accumulator::AddAll(std::span<const Datum> values, EvalContext& context) {
  for (const Datum& value : values) RETURN_IF_ERROR(Add({&value, 1}, context));
  return {};
}

std::span<const AggregateDef* const> FindAggregates(std::string_view name) {
  return Aggregates::Get().Find(name);
}

std::span<const AggregateDef* const> AllAggregates() {
  return Aggregates::Get().all();
}

namespace {

std::string SignatureOf(std::string_view name, std::span<const TypeId> arguments, bool star) {
  std::string signature = std::string(name) + "(" + (star ? "*" : "");
  for (size_t i = 0; i < arguments.size(); ++i) {
    signature += (i > 0 ? ", " : "") + FormatType(arguments[i]);
  }
  return signature + ")";
}

bool Fits(const AggregateDef& def, size_t arguments, bool star, int direct) {
  if (direct >= 0 && def.hypothetical) return arguments == 2 * static_cast<size_t>(direct);
  return def.direct == direct && def.params.size() == arguments && star == def.params.empty();
}

}  // namespace

SqlResult<ResolvedAggregate> ResolveAggregate(std::string_view name,
                                              std::span<const TypeId> arguments, bool star,
                                              int direct) {
  const std::string signature = SignatureOf(name, arguments, star);
  std::vector<const AggregateDef*> fitting;
  std::vector<std::span<const TypeId>> candidates;
  const bool bare = arguments.empty() && !star && direct < 0;
  for (const AggregateDef* def : FindAggregates(name)) {
    if (bare && def->params.empty()) {
      return errors::Make(
          sqlstate::kWrongObjectType,
          std::string(name) + "(*) must be used to call a parameterless aggregate function");
    }
    if (!Fits(*def, arguments.size(), star, direct)) continue;
    if (def->hypothetical) {
      return ResolvedAggregate{def, std::vector<TypeId>(arguments.size(), TypeId::kAny),
                               def->result};
    }
    fitting.push_back(def);
    candidates.emplace_back(def->params);
  }
  const OverloadResult found = ResolveOverload(arguments, candidates);
  if (found.outcome == OverloadOutcome::kNone) return errors::UndefinedFunction(signature);
  if (found.outcome == OverloadOutcome::kAmbiguous) return errors::AmbiguousFunction(signature);
  const AggregateDef* def = fitting[found.index];
  ResolvedAggregate resolved{def, def->params, def->result};
  std::optional<ConcreteSignature> concrete = BindPolymorphic(def->params, def->result, arguments);
  if (!concrete.has_value()) return errors::UndefinedFunction(signature);
  resolved.params = std::move(concrete->parameters);
  resolved.result = concrete->result;
  return resolved;
}

}  // namespace steno::sql
