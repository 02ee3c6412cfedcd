#include "sql/binder/query/table_sample.h"

#include <optional>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/types/numeric/numeric.h"

namespace steno::sql {
namespace {

constexpr char kInvalidSampleArgument[] = "2202H";
constexpr Type kFloat8{TypeId::kFloat8};

// The number that a literal is; none: only the execution knows it.
std::optional<double> NumberOf(const Expr& e) {
  if (!IsConstant(e) || e.value.is_null()) return std::nullopt;
  if (IsInteger(e.type.id)) return static_cast<double>(e.value.as_int());
  if (e.type.id == TypeId::kNumeric) return e.value.as_numeric().ToDouble();
  return std::nullopt;
}

SqlResult<ExprPtr> Percentage(BindContext* context, ExprBinder* binder,
                              const ast::TableSample& sample) {
  const std::string& method = sample.method.back();
  const int position = sample.args.empty() ? 0 : sample.args[0]->position;
  if (method != "bernoulli" && method != "system") {
    return errors::Make(sqlstate::kUndefinedObject,
                        "tablesample method " + method + " does not exist")
        .At(position);
  }
  if (sample.args.size() != 1) {
    return errors::Make(kInvalidSampleArgument, "tablesample method " + method +
                                                    " requires 1 argument, not " +
                                                    std::to_string(sample.args.size()))
        .At(position);
  }
  ASSIGN_OR_RETURN(ExprPtr percent, binder->Bind(*sample.args[0]));
  if (IsNullConstant(*percent)) {
    return errors::Make(kInvalidSampleArgument, "TABLESAMPLE parameter cannot be null");
  }
  if (const std::optional<double> number = NumberOf(*percent);
      number.has_value() && !(*number >= 0 && *number <= 100)) {
    return errors::Make(kInvalidSampleArgument, "sample percentage must be between 0 and 100");
  }
  return ExplicitCast(*context, std::move(percent), kFloat8, position);
}

// Where the row lies between 0 and 1, by its key and the seed.
SqlResult<ExprPtr> PlaceOf(BindContext* context, ExprBinder* binder, const TableInstance& instance,
                           ExprPtr seed, int position) {
  constexpr int64_t kPlaces = int64_t{1} << 20;
  ExprList parts = {std::move(seed)};
  for (const IndexColumn& part : instance.table->primary().columns) {
    const auto ordinal = static_cast<size_t>(instance.table->OrdinalOf(part.column_id));
    parts.push_back(MakeConstant(Type{TypeId::kText}, Datum::String("/")));
    parts.push_back(context->columns.Ref(instance.columns[ordinal]));
  }
  ASSIGN_OR_RETURN(ExprPtr text, binder->MakeCall("concat", std::move(parts), position));
  ASSIGN_OR_RETURN(ExprPtr hash, binder->MakeCall("hashtext", {std::move(text)}, position));
  ASSIGN_OR_RETURN(
      ExprPtr place,
      binder->MakeOperator("&", std::move(hash),
                           MakeConstant(Type{TypeId::kInt4}, Datum::Int(kPlaces - 1)), position));
  return binder->MakeOperator("/", std::move(place), MakeConstant(kFloat8, Datum::Double(kPlaces)),
                              position);
}

}  // namespace

SqlStatus AddSample(BindContext* context, const ast::TableSample& sample, int position,
                    BoundFrom* from) {
  if (from->tables.size() != 1) {
    return errors::FeatureNotSupported(
               "TABLESAMPLE clause can only be applied to tables and materialized views")
        .At(position);
  }
  Pending pending;
  ExprBinder binder(context, nullptr, nullptr, &pending, {.construct = "TABLESAMPLE"});
  // The operators of the sample's formula are always the built-in ones.
  const StoredTextScope formula(context, true);
  ASSIGN_OR_RETURN(ExprPtr percent, Percentage(context, &binder, sample));
  ExprPtr place;
  if (sample.repeatable == nullptr) {
    ASSIGN_OR_RETURN(place, binder.MakeCall("random", {}, position));
  } else if (from->tables[0].table->is_virtual) {
    return Unsupported("REPEATABLE for a relation of the system is", position);
  } else {
    ASSIGN_OR_RETURN(ExprPtr seed, binder.BindTyped(*sample.repeatable));
    ASSIGN_OR_RETURN(place, PlaceOf(context, &binder, from->tables[0], std::move(seed), position));
  }
  ASSIGN_OR_RETURN(place, binder.MakeOperator("*", std::move(place),
                                              MakeConstant(kFloat8, Datum::Double(100)), position));
  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = from->plan->columns;
  ASSIGN_OR_RETURN(filter->predicate,
                   binder.MakeOperator("<", std::move(place), std::move(percent), position));
  filter->inputs.push_back(std::move(from->plan));
  from->plan = std::move(filter);
  return {};
}

}  // namespace steno::sql
