// Runs testdata/run/*.td: the input of each block is the body of a function f(a int, b text), over
// a host that knows this much of SQL:
//
//   expressions   1, 'x', NULL, true, a variable, a field r.f; one of + < = between two of them
//   rows N        N rows: n int, t text
//   change N      changes N rows
//   fail STATE    fails
//
// What it is told is printed, and what the function gives.
#include "sql/plpgsql/interpreter.h"

#include <gtest/gtest.h>

#include <optional>

#include "sql/plpgsql/parser.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "testing/datadriven.h"

namespace steno::sql::plpgsql {
namespace {

Value Int(int64_t n) {
  return {Type{TypeId::kInt4}, Datum::Int(n)};
}

class LittleHost final : public Host {
 public:
  explicit LittleHost(const Function* function) : function_(*function) {}

  Cursors& cursors() override { return cursors_; }

  Task<SqlResult<Slot>> Declare(const Variable* variable) override {
    Slot slot;
    slot.is_row = variable->type == "record";
    slot.type = Type{variable->type == "int" ? TypeId::kInt4 : TypeId::kText};
    co_return slot;
  }
  Task<SqlResult<Value>> Evaluate(const Sql* sql, Frame* frame) override {
    for (const std::string op : {" + ", " < ", " = "}) {
      const size_t at = sql->text.find(op);
      if (at == std::string::npos) continue;
      const Value left = Term(sql->text.substr(0, at), sql->scope, *frame);
      const Value right = Term(sql->text.substr(at + op.size()), sql->scope, *frame);
      if (left.value.is_null() || right.value.is_null()) co_return Value();
      const int64_t a = left.value.as_int();
      const int64_t b = right.value.as_int();
      if (op == " + ") co_return Int(a + b);
      co_return Value{Type{TypeId::kBool}, Datum::Bool(op == " < " ? a < b : a == b)};
    }
    co_return Term(sql->text, sql->scope, *frame);
  }
  Task<SqlResult<Rows>> Run(const Sql* sql, Frame*, int64_t most) override {
    return RunText(sql->text, {}, most);
  }
  Task<SqlResult<Rows>> RunText(std::string text, std::vector<Value> arguments,
                                int64_t most) override {
    const size_t space = text.find(' ');
    const std::string verb = text.substr(0, space);
    const std::string what = space == std::string::npos ? "" : text.substr(space + 1);
    log += "run " + text + (arguments.empty() ? "" : " with arguments") + "\n";
    if (verb == "fail") co_return errors::Make(what.c_str(), "failed");
    Rows rows;
    if (verb == "change") {
      rows.changes = true;
      rows.affected = std::stoi(what);
      co_return rows;
    }
    rows.returns_rows = true;
    rows.shape = RowShape::Of({"n", "t"}, {Type{TypeId::kInt4}, Type{TypeId::kText}});
    const int64_t count = most == 0 ? std::stoi(what) : std::min<int64_t>(most, std::stoi(what));
    for (int64_t i = 1; i <= count; ++i) {
      CO_RETURN_IF_ERROR(rows.rows.Add(Row{Datum::Int(i), Datum::String("r" + std::to_string(i))}));
    }
    rows.affected = count;
    co_return rows;
  }
  Task<SqlStatus> CheckDomain(DeclaredType, Datum) override { co_return SqlStatus(); }
  const FormatSettings& settings() const override { return settings_; }
  SqlStatus CheckGoOn() override { return {}; }
  void Notice(std::string_view severity, const SqlError& notice) override {
    log += std::string(severity) + " " + notice.sqlstate + ": " + notice.message + "\n";
  }
  SqlStatus CheckTypes(const Rows& /*rows*/) override { return {}; }
  std::string OuterContext() const override { return ""; }
  size_t BeginBlock() override { return ++blocks_; }
  void EndBlock(size_t block) override { log += "end block " + std::to_string(block) + "\n"; }
  Task<bool> UndoBlock(size_t block, SqlError* error, bool wanted) override {
    log += (wanted ? "undo block " : "leave block ") + std::to_string(block) + "\n";
    co_return wanted && error->sqlstate != sqlstate::kSerializationFailure;
  }

  std::string log;

 private:
  Value Term(const std::string& text, int scope, const Frame& frame) const {
    if (text == "NULL") return {};
    if (text == "true") return {Type{TypeId::kBool}, Datum::Bool(true)};
    if (text[0] == '\'') {
      return {Type{TypeId::kText}, Datum::String(text.substr(1, text.size() - 2))};
    }
    if (text[0] >= '0' && text[0] <= '9') return Int(std::stoi(text));
    const size_t dot = text.find('.');
    const int variable = function_.Find(scope, text.substr(0, dot));
    if (variable < 0) return {Type{TypeId::kText}, Datum::String("no " + text)};
    const Slot& slot = frame.slots[static_cast<size_t>(variable)];
    if (dot == std::string::npos) return slot.Whole();
    const auto field = static_cast<size_t>(slot.shape->Find(text.substr(dot + 1)));
    return {slot.shape->types[field], slot.values[field]};
  }

  const Function& function_;
  Cursors cursors_;
  const FormatSettings settings_;
  size_t blocks_ = 0;
};

std::string TextOf(const Value& value) {
  if (value.value.is_null()) return "NULL";
  return *TextOut(value.type, value.value, FormatSettings());
}

class RunRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  // `int a=1`: returns an integer. `set`: a set of them.
  std::string Run(const datadriven::Command& command) override {
    Signature signature{.name = "f", .variables = {"a", "b"}};
    signature.returns_set = command.name == "set";
    const auto function = Parse(command.input, signature);
    if (!function.has_value()) return function.error().message + "\n";
    ResultSpec result{.returns_set = signature.returns_set, .type = Type{TypeId::kInt4}};
    Frame frame{.function = &*function, .slots = std::vector<Slot>(function->variables.size())};
    frame.slots[0].type = Type{TypeId::kInt4};
    frame.slots[0].value = Datum::Int(command.IntArg("a", 0));
    frame.slots[1].type = Type{TypeId::kText};
    frame.slots[static_cast<size_t>(function->found)].type = Type{TypeId::kBool};
    LittleHost host(&*function);
    Interpreter interpreter(&*function, "f(integer,text)", &result, &frame, &host);
    std::optional<SqlStatus> run;
    TaskScope scope;
    scope.Start(nullptr, Start(&interpreter, &run));
    if (!run->has_value()) {
      const SqlError& error = run->error();
      return host.log + error.sqlstate + ": " + error.message + "\n" + error.context + "\n";
    }
    for (size_t i = 0; i < interpreter.rows().size(); ++i) {
      host.log += "row " + TextOf({result.type, interpreter.rows().Get(i)->front()}) + "\n";
    }
    if (!result.returns_set) host.log += "returns " + TextOf(interpreter.value()) + "\n";
    return host.log;
  }

 private:
  static Task<void> Start(Interpreter* interpreter, std::optional<SqlStatus>* out) {
    out->emplace(co_await interpreter->Run());
  }
};

STENO_REGISTER_DATA_TESTS(Interpreter, "testdata/run", RunRunner);

}  // namespace
}  // namespace steno::sql::plpgsql
