// Blocks: their variables, and the errors that they catch.
#include <algorithm>
#include <utility>

#include "sql/plpgsql/interpreter.h"
#include "sql/plpgsql/parser.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

using Kind = Statement::Kind;

bool Matches(const Branch& handler, const SqlError& error) {
  return std::ranges::any_of(handler.conditions, [&](const std::string& condition) {
    // A cancel, and a failed assertion, are for those who name them.
    if (condition == "others") {
      return error.sqlstate != sqlstate::kQueryCanceled && error.sqlstate != "P0004";
    }
    const std::vector<std::string> states = StatesOf(condition);
    return std::ranges::any_of(states, [&](const std::string& state) {
      const bool whole_class = state.ends_with("000");
      return whole_class ? error.sqlstate.starts_with(state.substr(0, 2)) : error.sqlstate == state;
    });
  });
}

}  // namespace

void AddContext(std::string line, std::string* context) {
  if (!context->empty()) *context += '\n';
  *context += line;
}

Task<SqlStatus> Interpreter::Declare(const Statement* s) {
  for (const int number : s->variables) {
    const Variable* const variable = &VariableOf(number);
    phase_ = "during statement block local variable initialization";
    if (variable->like >= 0) {
      Slot same = SlotOf(variable->like);
      same.value = Datum::Null();
      same.values.clear();
      SlotOf(number) = std::move(same);
    } else {
      CO_ASSIGN_OR_RETURN(SlotOf(number), co_await host_.Declare(variable));
      SlotOf(number).Collate(frame_.collation);
    }
    for (const int parameter : variable->parameters) {
      CO_ASSIGN_OR_RETURN(SlotOf(parameter), co_await host_.Declare(&VariableOf(parameter)));
    }
    if (!variable->value.text.empty()) {
      const Target target{.variable = number};
      CO_ASSIGN_OR_RETURN(Value value, co_await Evaluate(&variable->value));
      SqlStatus stored = co_await Store(&target, std::move(value));
      CO_RETURN_IF_ERROR(stored);
    } else if (SlotOf(number).domain != 0) {
      SqlStatus allowed = co_await host_.CheckDomain(SlotOf(number).domain, Datum::Null());
      CO_RETURN_IF_ERROR(allowed);
    }
    phase_.clear();
  }
  co_return SqlStatus();
}

Task<Interpreter::Outcome> Interpreter::RunBlock(const Statement* s) {
  Outcome outcome = Flow::kNext;
  if (s->branches.empty()) {
    SqlStatus declared = co_await Declare(s);
    CO_RETURN_IF_ERROR(declared);
    outcome = co_await RunAll(&s->body);
  } else {
    outcome = co_await RunCaught(s);
  }
  CO_RETURN_IF_ERROR(outcome);
  // A block is left by its own label alone.
  if (*outcome == Flow::kExit && !s->label.empty() && leaving_ == s->label) co_return Flow::kNext;
  co_return outcome;
}

Task<Interpreter::Outcome> Interpreter::RunCaught(const Statement* s) {
  // What is declared is outside of what is caught.
  SqlStatus declared = co_await Declare(s);
  CO_RETURN_IF_ERROR(declared);
  const size_t block = host_.BeginBlock();
  Outcome outcome = co_await RunAll(&s->body);
  if (outcome.has_value()) {
    host_.EndBlock(block);
    co_return outcome;
  }
  SqlError error = std::move(outcome).error();
  const bool caught = std::ranges::any_of(
      s->branches, [&](const Branch& handler) { return Matches(handler, error); });
  if (!host_.UndoBlock(block, &error, caught)) co_return error;
  AddContext(Where(), &error.context);
  const std::string outer = host_.OuterContext();
  if (!outer.empty()) AddContext(outer, &error.context);
  phase_.clear();
  co_return co_await Handle(s, std::move(error));
}

Task<Interpreter::Outcome> Interpreter::Handle(const Statement* s, SqlError error) {
  // The last two variables of the block.
  const size_t count = s->variables.size();
  SlotOf(s->variables[count - 2]).value = Datum::String(error.sqlstate);
  SlotOf(s->variables[count - 1]).value = Datum::String(error.message);
  const auto handler = std::ranges::find_if(
      s->branches, [&](const Branch& branch) { return Matches(branch, error); });
  handled_.push_back(std::move(error));
  Outcome outcome = co_await RunAll(&handler->body);
  handled_.pop_back();
  co_return outcome;
}

Task<Interpreter::Outcome> Interpreter::RunBranches(const Statement* s) {
  if (!s->targets.empty()) {
    // The operand keeps its own type.
    CO_ASSIGN_OR_RETURN(Value operand, co_await Evaluate(&s->sql));
    Slot& slot = SlotOf(s->targets[0].variable);
    slot = Slot();
    slot.type = operand.type;
    slot.value = std::move(operand.value);
  }
  for (const Branch& branch : s->branches) {
    bool taken = true;
    if (!branch.condition.text.empty()) {
      CO_ASSIGN_OR_RETURN(taken, co_await Condition(&branch.condition));
    }
    if (taken) co_return co_await RunAll(&branch.body);
  }
  if (s->kind == Kind::kIf) co_return Flow::kNext;
  co_return errors::Make("20000", "case not found")
      .WithHint("CASE statement is missing ELSE part.");
}

}  // namespace steno::sql::plpgsql
