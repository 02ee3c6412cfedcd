#include "sql/routines/function_variables.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "sql/catalog/objects/definitions.h"
#include "sql/expr/function.h"
#include "sql/plpgsql/assign_part.h"

namespace steno::sql {

using plpgsql::ShapePtr;
using plpgsql::Slot;

namespace {

// A row of NULL fields is not NULL itself, so `is_null` tells.
ExprPtr OptionalRow(const plpgsql::RowShape& shape, TypeId declared, ExprList fields,
                    ExprPtr is_null) {
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  row->value = shape.labels;
  row->index = static_cast<int>(declared);
  row->args = std::move(fields);
  auto optional = std::make_shared<Expr>();
  optional->kind = ExprKind::kCase;
  optional->type = row->type;
  optional->negated = true;
  optional->args = {std::move(is_null), MakeNull(row->type), row};
  return optional;
}

}  // namespace

int OnlyVariable(const plpgsql::Function& function, const plpgsql::Sql& sql) {
  std::string name;
  for (const char c : sql.text) {
    const bool upper = c >= 'A' && c <= 'Z';
    const bool plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
    if (!upper && !plain) return -1;
    name += static_cast<char>(upper ? c | 0x20 : c);
  }
  return function.Find(sql.scope, name);
}

void FunctionVariables::Begin() {
  parameters_.clear();
  shapes_.clear();
  row_types_.clear();
}

bool FunctionVariables::Holds() const {
  const auto same_type = [this](const Parameter& parameter) {
    if (!parameter.table.empty()) return tables_ != nullptr && tables_->contains(parameter.table);
    return parameter.field != -1 || SlotOf(parameter.variable).type == parameter.type;
  };
  const auto same_shape = [this](const auto& seen) {
    const ShapePtr& now = SlotOf(seen.first).shape;
    if (now == seen.second) return true;
    if (now == nullptr || seen.second == nullptr) return false;
    return now->names == seen.second->names && now->declared == seen.second->declared;
  };
  for (const auto& [variable, type] : row_types_) {
    if (SlotOf(variable).type != type) return false;
  }
  return std::ranges::all_of(parameters_, same_type) && std::ranges::all_of(shapes_, same_shape);
}

std::vector<Datum> FunctionVariables::Values() const {
  std::vector<Datum> values;
  for (const Parameter& parameter : parameters_) {
    if (!parameter.table.empty()) {
      values.push_back(tables_->at(parameter.table).number);
      continue;
    }
    const Slot& slot = SlotOf(parameter.variable);
    if (parameter.field == kRowIsNull) {
      values.push_back(Datum::Bool(slot.is_null()));
    } else if (parameter.field < 0) {
      values.push_back(slot.value);
    } else {
      const auto place = static_cast<size_t>(parameter.field);
      values.push_back(slot.values.empty() ? Datum::Null() : slot.values[place]);
    }
  }
  return values;
}

std::vector<Type> FunctionVariables::Types() const {
  std::vector<Type> types(parameters_.size());
  std::ranges::transform(parameters_, types.begin(), &Parameter::type);
  return types;
}

bool FunctionVariables::IsAmong(size_t index, const std::set<int>& numbers,
                                const std::set<std::string>& names) const {
  const Parameter& parameter = parameters_.at(index);
  if (!parameter.table.empty()) return false;
  for (const int number : numbers) {
    const auto place = static_cast<size_t>(number - 1);
    const auto& inputs = function_.numbered;
    const int variable = !inputs.has_value()      ? number - 1
                         : place < inputs->size() ? (*inputs)[place]
                                                  : -1;
    if (variable == parameter.variable) return true;
  }
  for (const plpgsql::Scope& scope : function_.scopes) {
    for (const auto& [name, variable] : scope.names) {
      if (variable == parameter.variable && names.contains(name)) return true;
    }
  }
  const ShapePtr& shape = SlotOf(parameter.variable).shape;
  return parameter.field >= 0 && shape != nullptr &&
         names.contains(shape->names[static_cast<size_t>(parameter.field)]);
}

std::vector<plpgsql::Value> FunctionVariables::Inputs() const {
  std::vector<plpgsql::Value> inputs;
  const std::vector<Datum> values = Values();
  inputs.reserve(values.size() + row_types_.size());
  for (size_t i = 0; i < values.size(); ++i) inputs.push_back({parameters_[i].type, values[i]});
  for (const auto& [variable, type] : row_types_) inputs.push_back(SlotOf(variable).Whole());
  return inputs;
}

Slot* FunctionVariables::ArrayAppendedTo(const plpgsql::Sql& sql, const Expr& e,
                                         plpgsql::Frame* frame,
                                         const FormatSettings& settings) const {
  const bool may_append = sql.assigned_to >= 0 && e.kind == ExprKind::kFunction &&
                          e.args.size() == 2 && e.args[0]->kind == ExprKind::kParameter &&
                          (e.function->name == "||" || e.function->name == "array_append");
  if (!may_append) return nullptr;
  const Parameter& array = parameters_.at(static_cast<size_t>(e.args[0]->index));
  if (array.variable != sql.assigned_to || array.field != -1 || !array.table.empty())
    return nullptr;
  Slot& slot = frame->slots[static_cast<size_t>(sql.assigned_to)];
  if (!plpgsql::HoldsPlainArray(slot, settings)) return nullptr;
  // A cast, or the check of a user-defined type, may fail later and must leave the old value.
  const TypeId element = ElementOf(slot.type.id);
  const bool fits = e.type == slot.type && e.type.typmod < 0 && e.args[1]->type.id == element &&
                    !IsOwnType(element);
  return fits ? &slot : nullptr;
}

ExprPtr FunctionVariables::Use(Parameter parameter) {
  const auto known = std::ranges::find_if(parameters_, [&](const Parameter& other) {
    return other.variable == parameter.variable && other.field == parameter.field &&
           other.table == parameter.table;
  });
  const auto index = static_cast<int>(known - parameters_.begin());
  const Type type = parameter.type;
  if (known == parameters_.end()) parameters_.push_back(std::move(parameter));
  return MakeParameter(index, type);
}

ExprPtr FunctionVariables::Whole(int variable) {
  const Slot& slot = SlotOf(variable);
  if (!slot.is_row) return DeclaredAs(Use({variable, -1, slot.type, ""}), slot.declared_type());
  shapes_.emplace_back(variable, slot.shape);
  row_types_.emplace_back(variable, slot.type);
  if (slot.shape == nullptr) return MakeNull(Type{TypeId::kRecord});
  ExprList fields;
  for (size_t i = 0; i < slot.shape->types.size(); ++i) {
    fields.push_back(DeclaredAs(Use({variable, static_cast<int>(i), slot.shape->types[i], ""}),
                                slot.shape->declared[i]));
  }
  return WithDomain(
      OptionalRow(*slot.shape, DeclaredTypeId(slot.type, slot.row_of), std::move(fields),
                  Use({variable, kRowIsNull, Type{TypeId::kBool}, ""})),
      slot.domain);
}

SqlResult<ExprPtr> FunctionVariables::Field(int variable, const std::string& name) {
  const Slot& slot = SlotOf(variable);
  if (!slot.is_row) return ExprPtr();
  const std::string& record = function_.variables[static_cast<size_t>(variable)].name;
  if (slot.shape == nullptr) return plpgsql::NotAssigned(record);
  const int field = slot.shape->Find(name);
  if (field < 0) return plpgsql::NoSuchField(record, name);
  shapes_.emplace_back(variable, slot.shape);
  const DeclaredType& type = slot.shape->declared[static_cast<size_t>(field)];
  return DeclaredAs(Use({variable, field, type.base, ""}), type);
}

SqlResult<ExprPtr> FunctionVariables::Find(const ast::Names& names) {
  if (names.size() == 2 || names.size() == 3) {
    const int labelled = function_.FindLabelled(scope_, names[0], names[1]);
    if (labelled >= 0) return names.size() == 2 ? Whole(labelled) : Field(labelled, names[2]);
  }
  const int variable = function_.Find(scope_, names[0]);
  if (variable >= 0) {
    if (names.size() == 1) return Whole(variable);
    if (SlotOf(variable).is_row) {
      return names.size() == 2 ? Field(variable, names[1]) : ExprPtr();
    }
  }
  if (names.size() < 2 || names.size() > 3) return ExprPtr();
  // A variable without fields does not hide a label.
  for (int at = scope_; at >= 0; at = function_.scopes[static_cast<size_t>(at)].parent) {
    const plpgsql::Scope& scope = function_.scopes[static_cast<size_t>(at)];
    if (scope.label != names[0]) continue;
    const auto found =
        std::ranges::find(scope.names, names[1], &std::pair<std::string, int>::first);
    if (found == scope.names.end()) return ExprPtr();
    return names.size() == 2 ? Whole(found->second) : Field(found->second, names[2]);
  }
  return ExprPtr();
}

SqlResult<ExprPtr> FunctionVariables::FindParameter(int number) {
  // Parameters are the first variables, before FOUND.
  int variable = number - 1;
  if (const auto& inputs = function_.numbered; inputs.has_value()) {
    const auto place = static_cast<size_t>(variable);
    variable = place < inputs->size() ? (*inputs)[place] : -1;
  }
  return variable >= 0 && variable < function_.found ? Whole(variable) : ExprPtr();
}

std::optional<VariableNames::Rows> FunctionVariables::FindRows(const std::string& name) {
  if (tables_ == nullptr) return std::nullopt;
  const auto found = tables_->find(name);
  if (found == tables_->end()) return std::nullopt;
  Rows rows;
  rows.number = Use({-1, -1, Type{TypeId::kInt8}, name});
  rows.names = found->second.shape->names;
  rows.types = found->second.shape->declared;
  return rows;
}

// The fields of rows shift the positions, so any value may be the one that is meant.
bool DynamicVariables::IsAmong(size_t /*index*/, const std::set<int>& numbers,
                               const std::set<std::string>& /*names*/) const {
  return !numbers.empty();
}

bool DynamicVariables::is_needed() const {
  const auto has_more_than_type = [](const plpgsql::Value& value) {
    return value.type.id == TypeId::kRecord || value.domain != 0;
  };
  return (tables_ != nullptr && !tables_->empty()) ||
         std::ranges::any_of(*values_, has_more_than_type);
}

std::vector<Datum> DynamicVariables::Values() const {
  std::vector<Datum> values;
  values.reserve(values_->size());
  for (const plpgsql::Value& value : *values_) values.push_back(value.value);
  return values;
}

std::vector<Type> DynamicVariables::Types() const {
  std::vector<Type> types(values_->size());
  std::ranges::transform(*values_, types.begin(), &plpgsql::Value::type);
  return types;
}

SqlResult<ExprPtr> DynamicVariables::FindParameter(int number) {
  if (number < 1 || std::cmp_greater(number, values_->size())) return ExprPtr();
  const plpgsql::Value& row = (*values_)[static_cast<size_t>(number - 1)];
  if (row.domain != 0 && row.type.id != TypeId::kRecord)
    return WithDomain(MakeParameter(number - 1, row.type), row.domain);
  const bool is_null = row.value.is_null();
  if (row.type.id != TypeId::kRecord || (is_null && row.shape == nullptr)) return ExprPtr();
  const ShapePtr shape =
      row.shape != nullptr ? row.shape : plpgsql::RowShape::Of(row.value.as_record());
  ExprList fields;
  for (size_t i = 0; i < shape->types.size(); ++i) {
    const Datum field = is_null ? Datum::Null() : row.value.as_record().values[i];
    fields.push_back(MakeConstant(shape->types[i], field));
  }
  return OptionalRow(*shape, DeclaredTypeId(row.row_type, row.row_of), std::move(fields),
                     MakeBool(is_null));
}

std::optional<VariableNames::Rows> DynamicVariables::FindRows(const std::string& name) {
  if (tables_ == nullptr) return std::nullopt;
  const auto found = tables_->find(name);
  if (found == tables_->end()) return std::nullopt;
  const TransitionTable& table = found->second;
  return Rows{MakeConstant(Type{TypeId::kInt8}, table.number), table.shape->names,
              table.shape->declared};
}

}  // namespace steno::sql
