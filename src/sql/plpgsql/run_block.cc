// Blocks: their variables with the assignments to them, and the errors that they catch.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "sql/plpgsql/assign_part.h"
#include "sql/plpgsql/domain_checks.h"
#include "sql/plpgsql/interpreter.h"
#include "sql/plpgsql/parser.h"
#include "sql/types/errors.h"

namespace steno::sql::plpgsql {
namespace {

using Kind = Statement::Kind;

bool Matches(const Branch& handler, const SqlError& error) {
  if (!error.may_be_caught) return false;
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

// Returns kInvalid for a field that the variable lacks.
TypeId TypeOfTarget(const Target& target, const Slot& slot) {
  if (target.field.empty()) return slot.type.id;
  const int field = slot.shape == nullptr ? -1 : slot.shape->Find(target.field);
  return field < 0 ? TypeId::kInvalid : slot.shape->types[static_cast<size_t>(field)].id;
}

// An empty slot for arrays of what `element` holds.
SqlResult<Slot> SlotOfArray(const Slot& element) {
  if (IsTrueArray(element.type.id)) return element;
  const TypeId array = ArrayOf(element.type.id);
  if (element.type.id == TypeId::kRecord || array == TypeId::kInvalid) {
    return errors::FeatureNotSupported("an array of this %TYPE is not supported")
        .WithHint("Write the name of the type.");
  }
  Slot slot;
  slot.type = Type{array, element.type.typmod};
  // The id after that of a domain stands for its array type.
  slot.domain = element.domain == 0 ? 0 : element.domain + 1;
  slot.collation = element.collation;
  return slot;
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
    // In t%ROWTYPE, only a variable t with declared fields hides the table.
    bool copies = variable->like >= 0;
    if (copies && !SlotOf(variable->like).declared &&
        absl::EndsWithIgnoreCase(variable->type, "rowtype")) {
      const SqlResult<Slot> of_table = co_await host_.Declare(variable);
      copies = !of_table.has_value() && of_table.error().sqlstate == sqlstate::kUndefinedTable;
      if (!copies) CO_RETURN_IF_ERROR(of_table);
    }
    if (copies) {
      Slot same = SlotOf(variable->like);
      same.SetNull();
      SlotOf(number) = std::move(same);
    } else {
      CO_ASSIGN_OR_RETURN(SlotOf(number), co_await host_.Declare(variable));
      SlotOf(number).Collate(frame_.collation);
    }
    if (variable->is_array) {
      CO_ASSIGN_OR_RETURN(SlotOf(number), SlotOfArray(SlotOf(number)));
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
      SqlStatus allowed = co_await host_.CheckDomain(SlotOf(number).declared_type(), Datum::Null());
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
  const bool undone = co_await host_.UndoBlock(block, &error, caught);
  if (!undone) co_return error;
  AddContext(Where(), &error.context);
  const std::string outer = host_.OuterContext();
  if (!outer.empty()) AddContext(outer, &error.context);
  phase_.clear();
  co_return co_await Handle(s, std::move(error));
}

Task<Interpreter::Outcome> Interpreter::Handle(const Statement* s, SqlError error) {
  // The handler reads these as text, and a private name of the catalog in them has a zero byte.
  for (std::string* field : {&error.message, &error.detail, &error.hint, &error.context}) {
    std::erase(*field, '\0');
  }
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

// --- Assignments ---

SqlStatus Interpreter::StoreField(const Target& target, const Value& value) {
  Slot& slot = SlotOf(target.variable);
  const std::string& name = VariableOf(target.variable).name;
  if (!slot.is_row) {
    return errors::DatatypeMismatch("\"" + name + "\" is not a record variable");
  }
  if (slot.shape == nullptr) return NotAssigned(name);
  const int field = slot.shape->Find(target.field);
  if (field < 0) return NoSuchField(name, target.field);
  const auto place = static_cast<size_t>(field);
  ASSIGN_OR_RETURN(Datum converted, Convert(value, slot.shape->types[place], host_.settings()));
  slot.values.resize(slot.shape->types.size());
  slot.values[place] = std::move(converted);
  return {};
}

Task<SqlStatus> Interpreter::StoreCheckedField(const Target* target, Value value) {
  Slot& row = SlotOf(target->variable);
  const int field = row.shape == nullptr ? -1 : row.shape->Find(target->field);
  const auto place = static_cast<size_t>(field);
  if (field < 0 || (row.domain == 0 && !HasDomain(row.shape->declared[place], host_.settings())))
    co_return StoreField(*target, value);
  Slot before = row;
  CO_RETURN_IF_ERROR(StoreField(*target, value));
  SqlStatus holds;
  if (row.domain != 0) {
    holds = co_await host_.CheckDomain(row.declared_type(), row.Whole().value);
  } else {
    const DeclaredType source{value.type, value.domain};
    holds = co_await CheckConverted(source, row.shape->declared[place], row.values[place], &host_);
  }
  if (!holds.has_value()) row = std::move(before);
  co_return holds;
}

// a[i] := value, r.a[i].b := value.
Task<SqlStatus> Interpreter::StorePart(const Target* target, Value value) {
  Target whole{.variable = target->variable, .field = target->field};
  Slot& slot = SlotOf(target->variable);
  Value now{slot.type, Datum()};
  if (!slot.is_row && !target->field.empty()) co_return StoreField(*target, value);
  if (slot.is_row) {
    const int field = slot.shape == nullptr ? -1 : slot.shape->Find(target->field);
    if (field < 0) co_return NoSuchField(VariableOf(target->variable).name, target->field);
    const auto place = static_cast<size_t>(field);
    now.type = slot.shape->types[place];
    now.value = slot.values.empty() ? Datum::Null() : slot.values[place];
  }
  std::vector<Step> steps;
  for (const Part& part : target->parts) {
    Step& step = steps.emplace_back(Step{&part, {}});
    for (const Sql& subscript : part.subscripts) {
      step.subscripts.emplace_back();
      if (subscript.text.empty()) continue;
      CO_ASSIGN_OR_RETURN(step.subscripts.back(), co_await Evaluate(&subscript));
    }
  }
  CO_ASSIGN_OR_RETURN(const bool is_stored, TryStoreElement(&slot, steps, value, host_.settings()));
  if (is_stored) co_return SqlStatus();
  // Only now, because a second reference would have kept the array from changing in place.
  if (!slot.is_row) now.value = slot.value;
  CO_ASSIGN_OR_RETURN(now.value, WithPart(now, steps, value, host_.settings()));
  // It has the variable's type, but its new part has not been checked.
  const DeclaredType type{now.type};
  if (HasDomain(type, host_.settings()))
    CO_RETURN_IF_ERROR(co_await host_.CheckDomain(type, now.value));
  co_return co_await Store(&whole, std::move(now));
}

Task<SqlStatus> Interpreter::Store(const Target* target, Value value, bool is_literal) {
  if (!target->parts.empty()) co_return co_await StorePart(target, std::move(value));
  const TypeId type = TypeOfTarget(*target, SlotOf(target->variable));
  if (!is_literal && MayHaveUserCast(value.type.id, type)) {
    CO_ASSIGN_OR_RETURN(value, co_await host_.ApplyUserCast(value, type));
  }

  if (!target->field.empty()) co_return co_await StoreCheckedField(target, std::move(value));
  const Variable& variable = VariableOf(target->variable);
  Slot& slot = SlotOf(target->variable);
  if (variable.not_null && value.value.is_null()) {
    co_return errors::Make(sqlstate::kNullValueNotAllowed,
                           fmt::format("null value cannot be assigned to variable \"{}\" declared "
                                       "NOT NULL",
                                       variable.name));
  }
  if (!HasDomain(slot, host_.settings()))
    co_return Assign(&slot, std::move(value), host_.settings());
  co_return co_await AssignChecked(&slot, std::move(value), &host_);
}

Task<SqlStatus> Interpreter::StoreInRecord(int variable, ShapePtr shape, Row values) {
  Slot& slot = SlotOf(variable);
  if (!slot.declared) co_return AssignRow(&slot, shape, std::move(values), host_.settings());
  Row fields(slot.shape->types.size());
  for (size_t i = 0; i < std::min(values.size(), fields.size()); ++i) {
    const Type type = slot.shape->types[i];
    Value value{shape->types[i], std::move(values[i])};
    if (MayHaveUserCast(value.type.id, type.id)) {
      CO_ASSIGN_OR_RETURN(value, co_await host_.ApplyUserCast(value, type.id));
    }
    CO_ASSIGN_OR_RETURN(fields[i], Convert(value, type, host_.settings()));
  }
  if (slot.domain != 0) {
    Slot checked = slot;
    checked.SetFields(fields);
    CO_RETURN_IF_ERROR(co_await host_.CheckDomain(slot.declared_type(), checked.Whole().value));
  } else if (shape != nullptr && HasDomain(slot, host_.settings())) {
    CO_RETURN_IF_ERROR(co_await CheckConvertedRow(shape->declared, slot.shape, &fields, &host_));
  }
  slot.SetFields(std::move(fields));
  co_return SqlStatus();
}

// A row into one record, or field by field; what is missing is NULL. `row` beyond the last one: all
// is.
Task<SqlStatus> Interpreter::StoreRow(const std::vector<Target>* targets, const Rows* rows,
                                      size_t row) {
  Row values;
  const bool none = row >= rows->rows.size();
  if (!none) {
    CO_ASSIGN_OR_RETURN(values, rows->rows.Get(row));
  }
  const Target* const first = &(*targets)[0];
  const bool whole = targets->size() == 1 && first->field.empty() && first->parts.empty() &&
                     SlotOf(first->variable).is_row;
  if (whole) {
    values.resize(rows->shape == nullptr ? 0 : rows->shape->types.size());
    co_return co_await StoreInRecord(first->variable, rows->shape, std::move(values));
  }
  for (size_t i = 0; i < targets->size(); ++i) {
    Value value;
    if (i < values.size()) {
      value = {.type = rows->shape->types[i],
               .value = values[i],
               .domain = rows->shape->declared[i].domain};
    }
    SqlStatus stored = co_await Store(&(*targets)[i], std::move(value));
    CO_RETURN_IF_ERROR(stored);
  }
  co_return SqlStatus();
}

// FOREACH: several targets take the fields of an element.
Task<SqlStatus> Interpreter::StoreElement(const std::vector<Target>* targets, Value element) {
  if (targets->size() == 1 || !IsRowType(element.type.id)) {
    co_return co_await Store(targets->data(), std::move(element));
  }
  const RecordValue none;
  const RecordValue& record = element.value.is_null() ? none : element.value.as_record();
  for (size_t i = 0; i < targets->size(); ++i) {
    Value field;
    if (i < record.values.size()) field = {record.types[i], record.values[i]};
    CO_RETURN_IF_ERROR(co_await Store(&(*targets)[i], std::move(field)));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql::plpgsql
