// The functions, operators and aggregates of the extension vector.
#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <numbers>
#include <string>

#include "sql/expr/aggregates/aggregate_lists.h"
#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/bit_string.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"
#include "sql/types/vector/distance.h"
#include "sql/types/vector/vector.h"

namespace steno::sql {
namespace {

TypeId VectorTypeOf(const CallFrame& f) {
  return f.call->function->params[0];
}

template <vec::Metric kMetric>
Datum VectorDistance(CallFrame& f) {
  const SqlResult<double> distance = vec::Distance(kMetric, VectorTypeOf(f), f.arg(0), f.arg(1));
  return distance.has_value() ? Datum::Double(*distance) : f.Fail(distance.error());
}
Datum SphericalDistance(CallFrame& f) {
  Datum product = VectorDistance<vec::Metric::kProduct>(f);
  if (product.is_null()) return product;
  return Datum::Double(std::acos(std::clamp(product.as_double(), -1.0, 1.0)) / std::numbers::pi);
}

template <bool kJaccard>
Datum BitDistance(CallFrame& f) {
  const std::string_view a = f.arg(0).as_string();
  const std::string_view b = f.arg(1).as_string();
  if (a.size() != b.size()) {
    return f.Fail(errors::Make(
        sqlstate::kDataException,
        "different bit lengths " + std::to_string(a.size()) + " and " + std::to_string(b.size())));
  }
  int32_t different = 0;
  int32_t shared = 0;
  for (size_t i = 0; i < a.size(); ++i) {
    different += a[i] ^ b[i];
    shared += a[i] & b[i] & 1;
  }
  if (!kJaccard) return Datum::Double(different);
  return Datum::Double(shared == 0 ? 1 : 1 - shared / static_cast<double>(shared + different));
}

Datum VectorDimensions(CallFrame& f) {
  return Datum::Int(vec::DimensionsOf(VectorTypeOf(f), f.arg(0)));
}
Datum VectorNorm(CallFrame& f) {
  return Datum::Double(vec::Norm(vec::FloatsOf(VectorTypeOf(f), f.arg(0))));
}
Datum NormalizeVector(CallFrame& f) {
  const TypeId type = VectorTypeOf(f);
  std::vector<float> elements = vec::FloatsOf(type, f.arg(0));
  if (!vec::Normalize(elements)) std::ranges::fill(elements, 0);
  if (type != kSparsevecType) return vec::Pack(type, elements);
  vec::Sparse sparse = vec::SparseOf(f.arg(0));
  sparse.values = elements;
  return vec::Pack(sparse);
}
Datum BinaryQuantize(CallFrame& f) {
  std::string bits;
  for (const float element : vec::FloatsOf(VectorTypeOf(f), f.arg(0))) {
    bits.push_back(element > 0 ? '1' : '0');
  }
  return Datum::String(bits);
}
Datum Subvector(CallFrame& f) {
  const std::vector<float> elements = vec::FloatsOf(VectorTypeOf(f), f.arg(0));
  const int64_t first = f.arg(1).as_int() - 1;
  const int64_t begin = std::clamp<int64_t>(first, 0, std::ssize(elements));
  const int64_t end = std::clamp<int64_t>(first + f.arg(2).as_int(), begin, std::ssize(elements));
  return Give(f, vec::FromFloats({VectorTypeOf(f)},
                                 std::span(elements.begin() + begin, elements.begin() + end)));
}
Datum ConcatVectors(CallFrame& f) {
  const Datum both = Datum::String(std::string(f.arg(0).as_string()).append(f.arg(1).as_string()));
  const SqlStatus fits =
      vec::CheckDimensions({VectorTypeOf(f)}, vec::DimensionsOf(VectorTypeOf(f), both));
  return fits.has_value() ? both : f.Fail(fits.error());
}

template <typename Operation>
SqlResult<Datum> CombineVectors(TypeId type, const Datum& left, const Datum& right) {
  RETURN_IF_ERROR(vec::CheckSameDimensions(type, left, right));
  std::vector<float> a = vec::FloatsOf(type, left);
  const std::vector<float> b = vec::FloatsOf(type, right);
  for (size_t i = 0; i < a.size(); ++i) {
    float result = Operation()(a[i], b[i]);
    if (type == kHalfvecType) result = vec::FloatOfHalf(vec::HalfOfFloat(result));
    if (std::isinf(result)) return errors::NumericOutOfRange("value out of range: overflow");
    if (std::is_same_v<Operation, std::multiplies<>> && result == 0 && a[i] != 0 && b[i] != 0) {
      return errors::NumericOutOfRange("value out of range: underflow");
    }
    a[i] = result;
  }
  return vec::Pack(type, a);
}
template <typename Operation>
Datum VectorArithmetic(CallFrame& f) {
  return Give(f, CombineVectors<Operation>(VectorTypeOf(f), f.arg(0), f.arg(1)));
}

Datum VectorOrder(CallFrame& f) {
  return Datum::Int(vec::Compare(VectorTypeOf(f), f.arg(0), f.arg(1)));
}
template <typename Holds>
Datum VectorComparison(CallFrame& f) {
  return Datum::Bool(Holds()(VectorOrder(f).as_int(), 0));
}
Datum SendVector(CallFrame& f) {
  std::string bytes;
  vec::ToWire(VectorTypeOf(f), f.arg(0), &bytes);
  return Datum::String(bytes);
}

// The state of avg.
struct VectorMean {
  // From its form in SQL: an array of the count and the sums.
  static SqlResult<VectorMean> Of(const Datum& state, std::string_view caller) {
    const ArrayValue& array = state.as_array();
    if (array.dimensions.size() != 1 || std::ranges::any_of(array.elements, &Datum::is_null)) {
      return errors::InvalidParameterValue(std::string(caller) + ": expected state array");
    }
    VectorMean mean{array.elements[0].as_double(), {}};
    for (const Datum& sum : std::span(array.elements).subspan(1)) {
      mean.sums.push_back(sum.as_double());
    }
    return mean;
  }
  Datum ToArray() const {
    std::vector<Datum> elements = {Datum::Double(count)};
    for (const double sum : sums) elements.push_back(Datum::Double(sum));
    return Datum::FromArray(ArrayValue::Of(TypeId::kFloat8, std::move(elements)));
  }

  template <typename Number>
  SqlStatus Add(double vectors, const std::vector<Number>& more) {
    count += vectors;
    if (sums.empty()) {
      sums.assign(more.begin(), more.end());
      return {};
    }
    const Type expected{kVectorType, static_cast<int32_t>(sums.size())};
    RETURN_IF_ERROR(vec::CheckDimensions(expected, std::ssize(more)));
    for (size_t i = 0; i < sums.size(); ++i) {
      sums[i] += more[i];
      if (std::isinf(sums[i])) return errors::NumericOutOfRange("value out of range: overflow");
    }
    return {};
  }
  SqlResult<Datum> Mean(TypeId type) const {
    if (count == 0) return Datum::Null();
    std::vector<float> elements;
    elements.reserve(sums.size());
    for (const double sum : sums) elements.push_back(static_cast<float>(sum / count));
    return vec::FromFloats({type}, elements);
  }

  double count = 0;
  std::vector<double> sums;
};

// vector_accum, vector_combine and vector_avg.
SqlResult<Datum> VectorMeanStep(const CallFrame& f) {
  const FunctionDef& function = *f.call->function;
  ASSIGN_OR_RETURN(VectorMean mean, VectorMean::Of(f.arg(0), function.name));
  if (f.size == 1) return mean.Mean(function.result);
  if (IsVectorType(function.params[1])) {
    RETURN_IF_ERROR(mean.Add(1, vec::FloatsOf(function.params[1], f.arg(1))));
    return mean.ToArray();
  }
  ASSIGN_OR_RETURN(const VectorMean other, VectorMean::Of(f.arg(1), function.name));
  if (mean.count == 0) return other.ToArray();
  if (other.count != 0) RETURN_IF_ERROR(mean.Add(other.count, other.sums));
  return mean.ToArray();
}
Datum VectorMeanKernel(CallFrame& f) {
  return Give(f, VectorMeanStep(f));
}

class VectorAverage final : public Accumulator {
 public:
  explicit VectorAverage(TypeId type) : type_(type) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext& /*context*/) override {
    return args[0].is_null() ? SqlStatus() : mean_.Add(1, vec::FloatsOf(type_, args[0]));
  }
  SqlResult<Datum> Finish(EvalContext& /*context*/) override { return mean_.Mean(type_); }
  size_t HeapBytes() const override { return mean_.sums.size() * sizeof(double); }

 private:
  const TypeId type_;
  VectorMean mean_;
};

class VectorSum final : public Accumulator {
 public:
  explicit VectorSum(TypeId type) : type_(type) {}
  SqlStatus Add(std::span<const Datum> args, EvalContext& /*context*/) override {
    if (sum_.is_null()) {
      sum_ = args[0];
    } else if (!args[0].is_null()) {
      ASSIGN_OR_RETURN(sum_, CombineVectors<std::plus<>>(type_, sum_, args[0]));
    }
    return {};
  }
  SqlResult<Datum> Finish(EvalContext& /*context*/) override { return sum_; }
  size_t HeapBytes() const override { return sum_.HeapBytes(); }

 private:
  const TypeId type_;
  Datum sum_;
};

template <typename Kind>
AccumulatorPtr MakeVectorAccumulator(std::span<const Type> /*arguments*/, Type result) {
  return std::make_unique<Kind>(result.id);
}

// Defines the functions of one type.
class VectorDefinitions {
 public:
  VectorDefinitions(TypeId type, FunctionList* out) : type_(type), out_(*out) {}

  void AddCommon() {
    using enum vec::Metric;
    constexpr TypeId kDouble = TypeId::kFloat8;
    constexpr TypeId kBool = TypeId::kBool;
    AddPair("l2_distance", kDouble, VectorDistance<kL2>, "<->", "<->");
    AddPair("cosine_distance", kDouble, VectorDistance<kCosine>, "<=>", "<=>");
    AddPair("l1_distance", kDouble, VectorDistance<kL1>, "<+>", "<+>");
    AddPair(Named("negative_inner_product"), kDouble, VectorDistance<kNegativeProduct>, "<#>",
            "<#>");
    AddPair("inner_product", kDouble, VectorDistance<kProduct>);
    AddPair(Named("l2_squared_distance"), kDouble, VectorDistance<kSquaredL2>);
    AddPair(Named("eq"), kBool, VectorComparison<std::equal_to<>>, "=", "=", "<>");
    AddPair(Named("ne"), kBool, VectorComparison<std::not_equal_to<>>, "<>", "<>", "=");
    AddPair(Named("lt"), kBool, VectorComparison<std::less<>>, "<", ">", ">=");
    AddPair(Named("le"), kBool, VectorComparison<std::less_equal<>>, "<=", ">=", ">");
    AddPair(Named("gt"), kBool, VectorComparison<std::greater<>>, ">", "<", "<=");
    AddPair(Named("ge"), kBool, VectorComparison<std::greater_equal<>>, ">=", "<=", "<");
    AddPair(Named("cmp"), TypeId::kInt4, VectorOrder);
    Add(type_ == kVectorType ? "vector_norm" : "l2_norm", {type_}, kDouble, VectorNorm);
    Add("l2_normalize", {type_}, type_, NormalizeVector);
    Add(Named("send"), {type_}, TypeId::kBytea, SendVector);
  }

  void AddDense() {
    constexpr TypeId kState = TypeId::kFloat8Array;
    AddPair(Named("add"), type_, VectorArithmetic<std::plus<>>, "+", "+");
    AddPair(Named("sub"), type_, VectorArithmetic<std::minus<>>, "-");
    AddPair(Named("mul"), type_, VectorArithmetic<std::multiplies<>>, "*", "*");
    AddPair(Named("concat"), type_, ConcatVectors, "||");
    AddPair(Named("spherical_distance"), TypeId::kFloat8, SphericalDistance);
    Add("vector_dims", {type_}, TypeId::kInt4, VectorDimensions);
    Add("binary_quantize", {type_}, kBitType, BinaryQuantize);
    Add("subvector", {type_, TypeId::kInt4, TypeId::kInt4}, type_, Subvector);
    Add(Named("accum"), {kState, type_}, kState, VectorMeanKernel);
    Add(Named("combine"), {kState, kState}, kState, VectorMeanKernel);
    Add(Named("avg"), {kState}, type_, VectorMeanKernel);
  }

  void AddForBits() {
    AddPair("hamming_distance", TypeId::kFloat8, BitDistance<false>, "<~>", "<~>");
    AddPair("jaccard_distance", TypeId::kFloat8, BitDistance<true>, "<%>", "<%>");
  }

 private:
  // The name lives as long as the registry.
  std::string_view Named(std::string_view suffix) const {
    static auto* const names = new std::deque<std::string>();
    return names->emplace_back(FormatType(type_) + "_" + std::string(suffix));
  }
  void Add(std::string_view name, std::vector<TypeId> params, TypeId result, Kernel kernel) {
    out_.push_back(Fn(name, std::move(params), result, kernel));
    out_.back().of_extension = true;
  }
  // A function of two values, and its operator if it has one.
  void AddPair(std::string_view name, TypeId result, Kernel kernel, std::string_view sign = {},
               std::string_view commutator = {}, std::string_view negator = {}) {
    Add(name, {type_, type_}, result, kernel);
    if (sign.empty()) return;
    out_.push_back(Op(sign, {type_, type_}, result, kernel, commutator, negator));
    // The other operators are known to be an extension's by their types.
    out_.back().of_extension = type_ == kBitType;
  }

  const TypeId type_;
  FunctionList& out_;
};

}  // namespace

void AddVectorFunctions(FunctionList* out) {
  for (const TypeId type : {kVectorType, kHalfvecType, kSparsevecType}) {
    VectorDefinitions definitions(type, out);
    definitions.AddCommon();
    if (type != kSparsevecType) definitions.AddDense();
  }
  VectorDefinitions(kBitType, out).AddForBits();
}

void AddVectorAggregates(AggregateList* out) {
  for (const TypeId type : {kVectorType, kHalfvecType}) {
    out->push_back({"avg", {type}, type, MakeVectorAccumulator<VectorAverage>});
    out->push_back({"sum", {type}, type, MakeVectorAccumulator<VectorSum>});
  }
}

}  // namespace steno::sql
