// Runs testdata/*.td in input mode. Each line of input is a call, NAME(ARGUMENT, ...), where NAME
// is a function or an operator's sign; its answer or its error is printed. Commands:
//   resolve    arguments are types; prints the chosen parameters and the result
//   call       arguments are TYPE=TEXT or TYPE=NULL; prints the value
// and checks what every function and operator has to keep to.
#include "sql/expr/function.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "sql/types/identical.h"
#include "sql/types/io.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

std::string Describe(const SqlError& error) {
  return fmt::format("{} {}", error.sqlstate, error.message);
}

Datum Read(Type type, const std::string& text) {
  if (text == "NULL") return Datum::Null();
  SqlResult<Datum> value = TextIn(type, text);
  EXPECT_TRUE(value.has_value()) << text;
  return value.has_value() ? *std::move(value) : Datum::Null();
}

class FunctionRunner final : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name != "resolve" && command.name != "call") return command.Unknown();
    std::istringstream lines(command.input);
    std::string out;
    for (std::string line; std::getline(lines, line);) {
      out += (command.name == "call" ? Call(line) : DescribeResolved(line)) + "\n";
    }
    return out;
  }

 private:
  struct Parsed {
    std::string name;
    std::vector<TypeId> types;
    std::vector<std::string> values;
  };

  static Parsed Parse(const std::string& line) {
    Parsed call;
    const size_t open = line.find('(');
    call.name = line.substr(0, open);
    std::string rest = line.substr(open + 1, line.rfind(')') - open - 1);
    while (!rest.empty()) {
      const size_t comma = std::min(rest.find(", "), rest.size());
      const std::string argument = rest.substr(0, comma);
      rest.erase(0, comma + 2);
      const size_t equals = std::min(argument.find('='), argument.size());
      const std::optional<TypeId> type = TypeByName(argument.substr(0, equals));
      EXPECT_TRUE(type.has_value()) << argument;
      call.types.push_back(type.value_or(TypeId::kText));
      call.values.push_back(equals == argument.size() ? "" : argument.substr(equals + 1));
    }
    return call;
  }

  static SqlResult<ResolvedCall> Resolve(const Parsed& call) {
    const bool sign = FindFunctions(call.name).empty() && !FindOperators(call.name).empty();
    return sign ? ResolveOperatorCall(call.name, call.types)
                : ResolveFunction(call.name, call.types);
  }

  static std::string DescribeResolved(const std::string& line) {
    const SqlResult<ResolvedCall> call = Resolve(Parse(line));
    if (!call.has_value()) return Describe(call.error());
    std::string out;
    for (const TypeId type : call->params) out += (out.empty() ? "" : ", ") + FormatType(type);
    return fmt::format("({}) -> {}", out, FormatType(call->result));
  }

  static std::string Call(const std::string& line) {
    const Parsed parsed = Parse(line);
    const SqlResult<ResolvedCall> call = Resolve(parsed);
    if (!call.has_value()) return Describe(call.error());
    ExprList arguments;
    for (size_t i = 0; i < parsed.values.size(); ++i) {
      const Type type{call->params[i] == TypeId::kAny ? parsed.types[i] : call->params[i]};
      arguments.push_back(MakeConstant(type, Read(type, parsed.values[i])));
    }
    const Type result{call->result};
    EvalContext context;
    const SqlResult<Datum> value =
        EvaluateConstant(*MakeFunction(call->function, result, std::move(arguments)), context);
    if (!value.has_value()) return Describe(value.error());
    return value->is_null() ? "NULL" : *TextOut(result, *value);
  }
};
STENO_REGISTER_DATA_TESTS(Functions, "testdata", FunctionRunner);

// A few values of a type, NULL among them; none for types that only name a kind, such as "any".
std::vector<Datum> Samples(TypeId type) {
  std::vector<std::string> texts;
  if (type == TypeId::kBool) texts = {"t", "f"};
  if (IsNumber(type) || type == TypeId::kOid) texts = {"0", "1", "2", "7"};
  if (IsStringType(type) || type == TypeId::kBytea) texts = {"", "a", "Ab1", "10", "day"};
  if (type == TypeId::kDate || type == TypeId::kTimestamp || type == TypeId::kTimestampTz) {
    texts = {"2000-01-01", "2024-02-29", "2024-03-01", "infinity"};
  }
  if (type == TypeId::kInterval) texts = {"0", "1 day", "-1 mon 2:00"};
  if (type == TypeId::kTime) texts = {"00:00", "23:59:59.5"};
  if (type == TypeId::kJson || type == TypeId::kJsonb) texts = {"1", "{\"a\":[1,null]}"};
  if (type == TypeId::kUuid) texts = {"00000000-0000-0000-0000-000000000000"};
  std::vector<Datum> samples;
  if (texts.empty()) return samples;
  for (const std::string& text : texts) samples.push_back(Read(Type{type}, text));
  samples.push_back(Datum::Null());
  return samples;
}

Batch BatchOf(const std::vector<TypeId>& types) {
  Batch batch;
  for (const TypeId type : types) batch.AddColumn(Column(Type{type}));
  return batch;
}

// Every combination of samples of the parameters, a row each.
Batch RowsOfSamples(const std::vector<TypeId>& types) {
  Batch batch = BatchOf(types);
  std::vector<Row> rows = {{}};
  for (const TypeId type : types) {
    std::vector<Row> longer;
    for (const Row& row : rows) {
      for (const Datum& sample : Samples(type)) {
        longer.push_back(row);
        longer.back().push_back(sample);
      }
    }
    rows = std::move(longer);
  }
  for (size_t i = 0; i < std::min<size_t>(rows.size(), 500); ++i) batch.AppendRow(rows[i]);
  return batch;
}

ExprPtr CallOverColumns(const FunctionDef* function) {
  ExprList arguments;
  for (const TypeId type : function->params) {
    arguments.push_back(MakeColumn(static_cast<int>(arguments.size()), Type{type}));
  }
  return MakeFunction(function, Type{function->result}, std::move(arguments));
}

std::string Show(Type type, const SqlResult<Datum>& value) {
  if (!value.has_value()) return Describe(value.error());
  if (value->is_null()) return "NULL";
  const SqlResult<std::string> text = TextOut(type, *value);
  return text.has_value() ? *text : Describe(text.error());
}

// Functions that are computed for whole columns at once, and can be called here.
std::vector<const FunctionDef*> PlainFunctions() {
  std::vector<const FunctionDef*> out;
  for (const FunctionDef* function : AllFunctions()) {
    const bool plain = function->kernel != nullptr && !function->variadic &&
                       !function->needs_catalog && !IsPolymorphic(function->result) &&
                       function->volatility == Volatility::kImmutable;
    if (plain) out.push_back(function);
  }
  return out;
}

TEST(Functions, AnswerAlikeForAColumnAndForEachRow) {
  int compared = 0;
  for (const FunctionDef* function : PlainFunctions()) {
    const Batch input = RowsOfSamples(function->params);
    const ExprPtr call = CallOverColumns(function);
    // Rows that fail would end the whole column.
    Batch good = BatchOf(function->params);
    std::vector<std::string> expected;
    for (size_t row = 0; row < input.rows(); ++row) {
      EvalContext context;
      const SqlResult<Datum> value = EvaluateOn(*call, input.GetRow(row), context);
      if (!value.has_value()) continue;
      expected.push_back(Show(call->type, value));
      good.AppendRow(input.GetRow(row));
    }
    EvalContext context;
    Column column;
    const SqlStatus status = Evaluate(*call, good, context, &column);
    ASSERT_TRUE(status.has_value()) << function->name << ": " << Describe(status.error());
    for (size_t row = 0; row < good.rows(); ++row, ++compared) {
      ASSERT_EQ(Show(call->type, column.Get(row)), expected[row]) << function->name;
    }
  }
  EXPECT_GT(compared, 1'000);
}

// Constant folding and pushdown evaluate them with default settings.
TEST(Functions, ImmutableOnesIgnoreSettings) {
  FormatSettings other;
  other.time_zone = FixedOffset{-11 * 3600};
  other.now_micros = 789'000'000'000'000;
  other.extra_float_digits = -14;
  other.bytea_output = FormatSettings::ByteaOutput::kEscape;
  other.interval_style = IntervalStyle::kIso8601;
  other.date_style = DateStyle::kGerman;
  other.date_order = DateOrder::kDayFirst;
  for (const FunctionDef* function : PlainFunctions()) {
    const Batch input = RowsOfSamples(function->params);
    const ExprPtr call = CallOverColumns(function);
    bool differs = false;
    for (size_t row = 0; row < input.rows(); ++row) {
      EvalContext plain;
      EvalContext changed;
      changed.settings = &other;
      const SqlResult<Datum> a = EvaluateOn(*call, input.GetRow(row), plain);
      const SqlResult<Datum> b = EvaluateOn(*call, input.GetRow(row), changed);
      differs =
          differs || a.has_value() != b.has_value() || (a.has_value() && !AreIdentical(*a, *b));
    }
    EXPECT_EQ(differs, function->reads_settings) << function->name << " " << function->oid;
  }
}

TEST(Functions, StrictOnesGiveNullForNull) {
  for (const FunctionDef* function : PlainFunctions()) {
    if (!function->strict || function->params.empty()) continue;
    const Row nulls(function->params.size(), Datum::Null());
    EvalContext context;
    const SqlResult<Datum> value = EvaluateOn(*CallOverColumns(function), nulls, context);
    EXPECT_EQ(Show(Type{function->result}, value), "NULL") << function->name;
  }
}

TEST(Functions, OidsAndSignaturesAreTheirOwn) {
  std::vector<uint32_t> oids;
  std::vector<std::string> signatures;
  for (const FunctionDef* function : AllFunctions()) {
    oids.push_back(function->oid);
    std::string signature(function->name);
    for (const TypeId type : function->params) signature += " " + FormatType(type);
    signatures.push_back(std::move(signature));
    EXPECT_NE(function->kernel == nullptr, function->set_kernel == nullptr) << function->name;
  }
  std::ranges::sort(oids);
  std::ranges::sort(signatures);
  EXPECT_EQ(std::ranges::adjacent_find(oids), oids.end());
  const auto twice = std::ranges::adjacent_find(signatures);
  EXPECT_TRUE(twice == signatures.end()) << *twice;
}

// What the planner relies on when it turns conditions around.
TEST(Operators, CommutatorsAndNegatorsSayTheSameAndTheOpposite) {
  for (const std::string_view name : {"=", "<>", "<", "<=", ">", ">="}) {
    for (const FunctionDef* op : FindOperators(name)) {
      if (op->params.size() != 2 || IsPolymorphic(op->params[0])) continue;
      // xid = integer has none in PostgreSQL either.
      if (op->commutator.empty()) continue;
      const FunctionDef* turned = FindOperatorExact(op->commutator, op->params[1], op->params[0]);
      const FunctionDef* opposite = FindOperatorExact(op->negator, op->params[0], op->params[1]);
      ASSERT_NE(turned, nullptr) << name << " " << FormatType(op->params[0]);
      ASSERT_NE(opposite, nullptr) << name << " " << FormatType(op->params[0]);
      const Batch rows = RowsOfSamples(op->params);
      for (size_t i = 0; i < rows.rows(); ++i) {
        const Row row = rows.GetRow(i);
        const Row exchanged = {row[1], row[0]};
        EvalContext context;
        const SqlResult<Datum> value = EvaluateOn(*CallOverColumns(op), row, context);
        const SqlResult<Datum> same = EvaluateOn(*CallOverColumns(turned), exchanged, context);
        const SqlResult<Datum> other = EvaluateOn(*CallOverColumns(opposite), row, context);
        ASSERT_TRUE(value.has_value() && same.has_value() && other.has_value()) << name;
        ASSERT_EQ(value->is_null(), other->is_null());
        EXPECT_EQ(Show(Type{TypeId::kBool}, value), Show(Type{TypeId::kBool}, same)) << name;
        if (!value->is_null()) EXPECT_NE(value->as_bool(), other->as_bool()) << name;
      }
    }
  }
}

}  // namespace
}  // namespace steno::sql
