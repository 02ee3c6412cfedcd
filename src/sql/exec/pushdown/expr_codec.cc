#include "sql/exec/pushdown/expr_codec.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "sql/exec/exec.h"
#include "sql/expr/collate.h"
#include "sql/expr/function.h"
#include "sql/expr/functions/pattern_calls.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"
#include "sql/types/vector/vector_types.h"

namespace steno::sql {
namespace {

// The position is the tag on the wire, so new kinds go last.
constexpr std::array kPortableKinds = {
    ExprKind::kConstant, ExprKind::kColumn,     ExprKind::kFunction, ExprKind::kCast,
    ExprKind::kAnd,      ExprKind::kOr,         ExprKind::kNot,      ExprKind::kIsNull,
    ExprKind::kIsBool,   ExprKind::kIsDistinct, ExprKind::kCase,     ExprKind::kCaseTest,
    ExprKind::kCoalesce, ExprKind::kNullIf,     ExprKind::kMinMax,   ExprKind::kInList,
    ExprKind::kArrayOp};
// Without this flag, a function follows the regular expressions of release 0.5, which ignores it.
// The binder calls no other before that release has left the cluster.
constexpr unsigned kCurrentPatterns = 4;
constexpr int kPortableDepthMax = 64;
// Each request carries the constants.
constexpr size_t kPortableValueBytesMax = 256 << 10;

const FunctionDef* FindBySignature(std::string_view name, bool is_operator,
                                   const std::vector<TypeId>& params) {
  if (std::ranges::count(params, kAnyCollatedText) == 2) return FindCollatedOperator(name);
  for (const FunctionDef* function : is_operator ? FindOperators(name) : FindFunctions(name)) {
    if (function->params == params) return function;
  }
  return nullptr;
}

bool IsPortableFunction(const FunctionDef& f) {
  // Release 0.5 refuses to decode a call of any other function, even of one that it has.
  const bool is_known =
      f.added_in == ClusterFormat::kFirst ||
      (f.added_in <= kOldestServedFormat && std::ranges::any_of(f.params, IsVectorType));
  return f.volatility == Volatility::kImmutable && !f.reads_settings && f.kernel != nullptr &&
         is_known && !f.needs_catalog && !f.calls_host && f.server_topics == 0 &&
         std::ranges::all_of(f.params, IsPortable) &&
         (WithCurrentPatterns(&f) != nullptr ||
          FindBySignature(f.name, f.is_operator, f.params) == &f);
}

bool IsPortableCast(const Expr& e) {
  const std::optional<Cast> cast = FindCast(e.cast.from, e.cast.to);
  // The text of a value, and the value of a text, depend on settings such as DateStyle.
  return e.index < 0 && cast.has_value() && cast->fn == e.cast.fn && !cast->stable &&
         IsPortable(cast->from) && IsPortable(cast->to) && !IsTrueArray(cast->from) &&
         IsStringType(cast->from) == IsStringType(cast->to);
}

bool IsPortableNode(const Expr& e) {
  return std::ranges::count(kPortableKinds, e.kind) > 0 && IsPortable(e.type.id) &&
         (e.function == nullptr || IsPortableFunction(*e.function)) &&
         (e.kind != ExprKind::kCast || IsPortableCast(e)) &&
         (e.kind != ExprKind::kCase || !e.negated) && e.value.HeapBytes() <= kPortableValueBytesMax;
}

bool CanComputeOnce(const ExprPtr& e) {
  const auto is_operand = [](const Expr& node) { return node.kind == ExprKind::kCaseTest; };
  return !IsConstant(*e) && IsRowIndependent(*e) && VolatilityOf(*e) != Volatility::kVolatile &&
         !AnyNode(*e, is_operand) && Awaited::By({e}).nothing();
}

ExprPtr MakePortableAt(ExprPtr e, EvalContext* context, int depth) {
  if (depth == kPortableDepthMax) return nullptr;
  if (CanComputeOnce(e)) {
    // If it fails, the scan finds out whether any row gets that far.
    SqlResult<Datum> value = EvaluateConstant(*e, *context);
    if (!value.has_value()) return nullptr;
    e = MakeConstant(e->type, *std::move(value));
  }
  if (!IsPortableNode(*e)) return nullptr;
  auto copy = std::make_shared<Expr>(*e);
  for (ExprPtr& arg : copy->args) {
    arg = MakePortableAt(arg, context, depth + 1);
    if (arg == nullptr) return nullptr;
  }
  return copy;
}

bool DecodeFunctionOf(ByteReader* in, Expr* e) {
  std::string_view name;
  uint8_t is_operator = 0;
  uint8_t count = 0;
  if (!in->String(&name)) return false;
  if (name.empty()) return e->kind != ExprKind::kFunction;
  if (!in->U8(&is_operator) || !in->U8(&count)) return false;
  std::vector<TypeId> params;
  for (Type type; params.size() < count; params.push_back(type.id)) {
    if (!DecodeType(in, &type)) return false;
  }
  e->function = FindBySignature(name, is_operator != 0, params);
  return e->function != nullptr;
}

bool DecodeDetailsOf(ByteReader* in, std::span<const Type> columns, Expr* e) {
  if (e->kind == ExprKind::kConstant) {
    std::string_view bytes;
    if (!in->String(&bytes)) return false;
    ValueDecoder values(bytes);
    return values.Next() && values.Read(&e->value);
  }
  if (e->kind == ExprKind::kColumn) {
    uint64_t slot = 0;
    if (!in->Varint(&slot) || slot >= columns.size()) return false;
    e->index = static_cast<int>(slot);
  } else if (e->kind == ExprKind::kCast) {
    Type from;
    Type to;
    uint8_t context = 0;
    if (!DecodeType(in, &from) || !DecodeType(in, &to) || !in->U8(&context)) return false;
    const std::optional<Cast> cast = FindCast(from.id, to.id);
    if (!cast.has_value() || context > static_cast<uint8_t>(CastContext::kExplicit)) return false;
    e->cast = *cast;
    e->cast_context = static_cast<CastContext>(context);
  }
  return true;
}

ExprPtr DecodeExprAt(ByteReader* in, std::span<const Type> columns, int depth) {
  auto e = std::make_shared<Expr>();
  uint8_t tag = 0;
  uint8_t flags = 0;
  uint64_t args = 0;
  if (depth == kPortableDepthMax || !in->U8(&tag) || tag >= kPortableKinds.size()) return nullptr;
  e->kind = kPortableKinds[tag];
  if (!DecodeType(in, &e->type) || !in->U8(&flags) || !DecodeFunctionOf(in, e.get()) ||
      !DecodeDetailsOf(in, columns, e.get()) || !in->Varint(&args) || !IsPortableNode(*e)) {
    return nullptr;
  }
  if (const FunctionDef* const twin = WithOldPatterns(e->function)) {
    if ((flags & kCurrentPatterns) == 0) e->function = twin;
  }
  e->negated = (flags & 1U) != 0;
  e->flag = (flags & 2U) != 0;
  while (e->args.size() < args) {
    if (e->args.emplace_back(DecodeExprAt(in, columns, depth + 1)) == nullptr) return nullptr;
  }
  return e;
}

}  // namespace

bool IsPortable(TypeId type) {
  using enum TypeId;
  static constexpr std::array kTypes = {
      kBool,   kInt2,  kInt4, kInt8, kFloat4, kFloat8,    kNumeric,     kText,     kVarchar,
      kBpchar, kBytea, kUuid, kDate, kTime,   kTimestamp, kTimestampTz, kInterval, kJsonb};
  // The rules of a language depend on the node's version of ICU.
  if (CollationOf(type) == kCCollation || type == kAnyCollatedText) type = Uncollated(type);
  if (IsOwnType(type) || IsCollated(type)) return false;
  if (IsOfVectors(type)) return true;
  return std::ranges::any_of(kTypes,
                             [type](TypeId id) { return id == type || ArrayOf(id) == type; });
}

ExprPtr MakePortable(const ExprPtr& e, EvalContext* context) {
  return MakePortableAt(e, context, 0);
}

void EncodeType(Type type, ByteWriter* out) {
  out->U32(static_cast<uint32_t>(type.id));
  out->SignedVarint(type.typmod);
}

bool DecodeType(ByteReader* in, Type* type) {
  uint32_t id = 0;
  int64_t typmod = 0;
  if (!in->U32(&id) || !in->SignedVarint(&typmod)) return false;
  *type = {TypeId{id}, static_cast<int32_t>(typmod)};
  return true;
}

void EncodeExpr(const Expr& e, ByteWriter* out) {
  out->U8(static_cast<uint8_t>(std::ranges::find(kPortableKinds, e.kind) - kPortableKinds.begin()));
  EncodeType(e.type, out);
  const unsigned patterns = WithOldPatterns(e.function) != nullptr ? kCurrentPatterns : 0U;
  out->U8(static_cast<uint8_t>((e.negated ? 1U : 0U) | (e.flag ? 2U : 0U) | patterns));
  out->String(e.function == nullptr ? std::string_view() : e.function->name);
  if (e.function != nullptr) {
    out->U8(e.function->is_operator ? 1 : 0);
    out->U8(static_cast<uint8_t>(e.function->params.size()));
    for (const TypeId param : e.function->params) EncodeType({param}, out);
  }
  if (e.kind == ExprKind::kConstant) {
    ValueEncoder values;
    values.Add(1, e.value);
    out->String(values.Take());
  } else if (e.kind == ExprKind::kColumn) {
    out->Varint(static_cast<uint64_t>(e.index));
  } else if (e.kind == ExprKind::kCast) {
    EncodeType({e.cast.from}, out);
    EncodeType({e.cast.to}, out);
    out->U8(static_cast<uint8_t>(e.cast_context));
  }
  out->Varint(e.args.size());
  for (const ExprPtr& arg : e.args) EncodeExpr(*arg, out);
}

ExprPtr DecodeExpr(ByteReader* in, std::span<const Type> columns) {
  return DecodeExprAt(in, columns, 0);
}

}  // namespace steno::sql
