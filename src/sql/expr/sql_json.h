// SQL/JSON in bound expressions. Each construct is a call of a function that has no name in SQL,
// and its clauses are a constant argument with JsonOptions. The arguments are:
//
//   kFormat                        value
//   kTest, kParse, kScalar,
//   kSerialize, kObject, kArray    values.., options
//   the aggregates                 values.., a NULL of the result type, options
//   kQuery                         document, variables, one step
//   kTable                         document, variables, steps..
//
// The variables are a row with named fields, or NULL. A step is kJsonStepArgs arguments, in the
// order of JsonStepArg. The steps of JSON_TABLE are a kPath, its columns, its nested paths, a kEnd.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "sql/expr/aggregate.h"
#include "sql/expr/function.h"
#include "sql/parser/ast_expr.h"

namespace steno::sql {

enum class JsonConstruct {
  kFormat,
  kTest,
  kParse,
  kScalar,
  kSerialize,
  kObject,
  kArray,
  kQuery,
  kTable
};

struct JsonOptions {
  enum class Step : uint8_t { kExists, kValue, kQuery, kOrdinality, kPath, kEnd };
  Step step = Step::kValue;
  ast::IsTest::Test test = ast::IsTest::Test::kJson;
  bool absent_on_null = false;
  bool unique_keys = false;
  bool omit_quotes = false;
  ast::JsonClauses::Wrapper wrapper = ast::JsonClauses::Wrapper::kNone;
  ast::JsonBehavior::Type on_empty = ast::JsonBehavior::Type::kNull;
  ast::JsonBehavior::Type on_error = ast::JsonBehavior::Type::kNull;

  static JsonOptions From(const Datum& value) { return std::bit_cast<JsonOptions>(value.as_int()); }
  ExprPtr ToExpr() const {
    return MakeConstant(Type{TypeId::kInt8}, Datum::Int(std::bit_cast<int64_t>(*this)));
  }
};

// kStepType is a NULL of the result type; the last two are the values of DEFAULT.
enum JsonStepArg : size_t {
  kStepOptions,
  kStepName,
  kStepPath,
  kStepType,
  kStepOnEmpty,
  kStepOnError
};
inline constexpr size_t kJsonStepArgs = 6;
inline constexpr size_t kFirstJsonStep = 2;

// `stable`: the arguments are such that indexes and generated columns must not use the call.
const FunctionDef* JsonFunction(JsonConstruct construct, bool stable);
std::optional<JsonConstruct> JsonConstructOf(const Expr& e);
// JSON_OBJECTAGG or JSON_ARRAYAGG.
const AggregateDef* JsonAggregate(bool object);
bool IsJsonAggregate(const AggregateDef* aggregate);

// Returns the text of a value of json, jsonb, bytea or a string type, which may not be valid JSON.
SqlResult<std::string_view> JsonTextOf(Type type, const Datum& value);

// The kernels of kQuery and kTable.
Datum JsonQueryKernel(CallFrame& f);
std::unique_ptr<SetGenerator> JsonTableKernel(CallFrame& f);

}  // namespace steno::sql
