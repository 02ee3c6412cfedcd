// Built-in functions and operators with any arguments: each returns valid text or an ordinary
// error. This also reaches the text input of every type, and the parsers of templates, patterns,
// paths and queries.
//
// The byte 0xFF separates the fields of an input: the name; two bytes that choose the overload and
// the type of polymorphic parameters; then the text of each argument, or 0xFE for NULL.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/memory_pool.h"
#include "base/status_macros.h"
#include "sql/catalog/describe/no_session.h"
#include "sql/expr/function.h"
#include "sql/expr/operator_table.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/io.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

constexpr int64_t kMemoryBytes = 4 << 20;
constexpr int kPollsMax = 20;
constexpr int kRowsMax = 100;
constexpr TextRules kTextRules;

// Limits the memory and the time of a call.
class Statement final : public StatementInDatabase {
 public:
  explicit Statement(MemoryPool* memory) : StatementInDatabase(memory, &kTextRules) {}
  std::string Describe() const override { return "statement=fuzz"; }
  void ThrowIfCancelled() const override {
    if (++polls_ > kPollsMax) AbortStatement(errors::QueryCanceled());
  }

 private:
  mutable int polls_ = 0;
};

// An unknown name also selects a function, so that mutations reach those without a seed.
const FunctionDef& ChooseFunction(std::string_view name, uint8_t overload) {
  for (const auto named : {FindFunctions(name), FindOperators(name)}) {
    if (!named.empty()) return *named[overload % named.size()];
  }
  const auto all = overload % 2 == 0 ? AllFunctions() : AllOperators();
  return *all[std::hash<std::string_view>()(name) % all.size()];
}

bool NeedsServer(const FunctionDef& function) {
  return function.volatility == Volatility::kVolatile || function.needs_catalog ||
         function.calls_host || function.server_topics != 0 || function.takes_row_type ||
         function.name.starts_with("steno_");  // only the binder writes these calls
}

TypeId ArgumentType(TypeId parameter, TypeId chosen) {
  if (parameter == TypeId::kAnyArray || parameter == TypeId::kAnyCompatibleArray) {
    return ArrayOf(chosen);
  }
  return parameter == TypeId::kAny || IsPolymorphic(parameter) ? chosen : parameter;
}

// Returns nothing if the arguments do not fit.
std::optional<ResolvedCall> Resolve(const FunctionDef& function, size_t count, TypeId chosen) {
  if (function.params.empty() || GetType(chosen).kind == 'p') return std::nullopt;
  if (!function.variadic) count = std::min(count, function.params.size());
  std::vector<TypeId> types;
  for (size_t i = 0; i < count; ++i) {
    types.push_back(ArgumentType(function.params[std::min(i, function.params.size() - 1)], chosen));
    if (types.back() == TypeId::kInvalid) return std::nullopt;
  }
  if (types.empty()) return std::nullopt;
  const SqlResult<ResolvedCall> call = function.is_operator
                                           ? ResolveOperatorCall(function.name, types)
                                           : ResolveFunction(function.name, types);
  if (!call.has_value() || NeedsServer(*call->function)) return std::nullopt;
  return *call;
}

SqlStatus Print(TypeId type, const Datum& value) {
  if (value.is_null()) return {};
  ASSIGN_OR_RETURN(const std::string text, TextOut({type}, value));
  CHECK(ValidateUtf8(text).has_value()) << "the result is not UTF-8";
  return {};
}

SqlStatus PrintRows(const Expr& call, std::span<const Datum> args, EvalContext& eval) {
  CallFrame frame{args.data(), args.size(), &call, eval};
  const auto rows = call.function->set_kernel(frame);
  if (eval.failed) return eval.error;
  const std::vector<TypeId>& types = call.function->set_types;
  for (int count = 0; rows != nullptr && count < kRowsMax; ++count) {
    Row row;
    ASSIGN_OR_RETURN(const bool more, rows->Next(&row));
    if (!more) break;
    for (size_t i = 0; i < row.size(); ++i) {
      const TypeId type = types.empty() ? call.type.id : types[i];
      if (!IsPolymorphic(type)) RETURN_IF_ERROR(Print(type, row[i]));
    }
  }
  return {};
}

SqlStatus Run(const ResolvedCall& resolved, std::span<const std::string> texts) {
  std::vector<Datum> values;
  ExprList args;
  for (size_t i = 0; i < resolved.params.size(); ++i) {
    const Type type{resolved.params[i]};
    Datum& value = values.emplace_back();
    if (texts[i] == "\xFE" && !resolved.function->strict) {
      args.push_back(MakeNull(type));
      continue;
    }
    if (!ValidateUtf8(texts[i]).has_value()) return {};  // the session refuses it
    ASSIGN_OR_RETURN(value, TextIn(type, texts[i]));
    args.push_back(MakeConstant(type, value));
  }
  NoSession session(/*database=*/1);
  EvalContext eval;
  eval.session = &session;
  const ExprPtr call = MakeFunction(resolved.function, {resolved.result}, std::move(args));
  if (resolved.function->set_kernel != nullptr) return PrintRows(*call, values, eval);
  ASSIGN_OR_RETURN(const Datum result, EvaluateConstant(*call, eval));
  return Print(resolved.result, result);
}

void Fuzz(const std::string& input) {
  const std::vector<std::string> fields = absl::StrSplit(input, '\xFF');
  if (fields.size() < 3 || fields[1].size() != 2) return;
  const FunctionDef& function = ChooseFunction(fields[0], static_cast<uint8_t>(fields[1][0]));
  const TypeId chosen = AllTypes()[static_cast<uint8_t>(fields[1][1]) % AllTypes().size()].id;
  const auto texts = std::span(fields).subspan(2);
  const std::optional<ResolvedCall> call = Resolve(function, texts.size(), chosen);
  if (!call.has_value()) return;
  MemoryPool memory(kMemoryBytes);
  const Statement statement(&memory);
  const SqlStatus ran = Contain([&] {
    const EvaluationScope scope;
    return Run(*call, texts);
  });
  if (ran.has_value()) return;
  CHECK(ran.error().sqlstate != sqlstate::kInternalError) << function.name << ": " << ran.error();
  CHECK(ValidateUtf8(ran.error().message + ran.error().detail).has_value())
      << function.name << ": the message is not UTF-8";
}

}  // namespace
}  // namespace steno::sql

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  steno::sql::Fuzz({reinterpret_cast<const char*>(data), size});
  return 0;
}
