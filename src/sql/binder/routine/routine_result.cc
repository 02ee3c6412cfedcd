#include "sql/binder/routine/routine_result.h"

#include <algorithm>

#include "base/status_macros.h"
#include "sql/types/coercion.h"

namespace steno::sql {

std::vector<RoutineField> FieldsOf(const Relation& relation) {
  std::vector<RoutineField> out;
  if (const TablePtr table = AsTable(relation)) {
    for (const ColumnDescriptor& column : table->columns) {
      const bool shown = !column.hidden && column.state == ElementState::kPublic;
      if (shown) out.push_back({column.name, column.type, column.domain, column.collation});
    }
  } else if (const ViewPtr view = AsView(relation)) {
    for (const ViewDescriptor::Column& column : view->columns) {
      out.push_back({column.name, column.type, column.domain});
    }
  } else if (const TypePtr type = AsType(relation)) {
    for (const TypeField& field : type->fields)
      out.push_back({field.name, field.type, field.domain, field.collation});
  }
  return out;
}

SqlResult<RoutineResult> ResultOf(const Routine& routine, CatalogView* view) {
  RoutineResult out;
  bool table = false;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (!IsOutput(parameter)) continue;
    table = table || parameter.mode == 't';
    out.fields.push_back(
        {parameter.name, parameter.type, DomainOfSignature(parameter.type, parameter.row_of)});
  }
  if (!out.fields.empty()) {
    // One of them is the value itself.
    out.is_row = out.fields.size() > 1;
    for (size_t i = 0; i < out.fields.size(); ++i) {
      if (out.fields[i].name.empty() && (out.is_row || table)) {
        out.fields[i].name = "column" + std::to_string(i + 1);
      }
    }
    return out;
  }
  // A row of a table, unless the number names a domain.
  if (routine.result_row_of != 0 && routine.result.id == TypeId::kRecord) {
    ASSIGN_OR_RETURN(const Relation relation, view->FindRelation(routine.result_row_of));
    out.is_row = true;
    out.fields = FieldsOf(relation);
    return out;
  }
  if (IsComposite(routine.result.id)) {
    ASSIGN_OR_RETURN(const TypePtr type,
                     view->FindType(static_cast<DescriptorId>(EnumOf(routine.result.id))));
    out.is_row = true;
    if (type != nullptr) out.fields = FieldsOf(Relation(type));
    return out;
  }
  if (routine.result.id == TypeId::kRecord) {
    out.is_row = out.is_open = true;
    return out;
  }
  out.fields.push_back({"", routine.result});
  return out;
}

std::optional<Routine> WithResultTypes(const Routine& routine, const ExprList& args) {
  const auto is_open = [](const Routine::Parameter& parameter) {
    return IsOutput(parameter) && IsPolymorphic(parameter.type.id);
  };
  if (!IsPolymorphic(routine.result.id) && std::ranges::none_of(routine.parameters, is_open)) {
    return std::nullopt;
  }
  std::vector<TypeId> declared;
  std::vector<TypeId> given;
  for (const Type& type : InputTypes(routine)) {
    given.push_back(args[declared.size()]->type.id);
    declared.push_back(type.id);
  }
  const auto resolve = [&](Type* type) {
    const auto signature = BindPolymorphic(declared, type->id, given);
    if (signature.has_value()) type->id = signature->result;
  };
  Routine concrete = routine;
  for (Routine::Parameter& parameter : concrete.parameters) {
    if (is_open(parameter)) resolve(&parameter.type);
  }
  resolve(&concrete.result);
  // Declared as record, it would need a column definition list.
  if (concrete.result.id == TypeId::kRecord) concrete.result = routine.result;
  return concrete;
}

std::string SignatureOf(std::string_view name, const std::vector<Type>& types,
                        std::string_view separator) {
  std::string out(name);
  out += '(';
  for (size_t i = 0; i < types.size(); ++i) {
    if (i > 0) out += separator;
    out += FormatType(types[i].id);
  }
  return out + ')';
}

std::vector<Type> InputTypes(const Routine& routine) {
  std::vector<Type> out;
  for (const Routine::Parameter& parameter : routine.parameters) {
    if (IsInput(routine, parameter)) out.push_back(parameter.type);
  }
  return out;
}

bool IsReturnBody(std::string_view body) {
  return (body[0] | 0x20) == 'r';
}

std::string StatementsOfBody(std::string_view body) {
  constexpr size_t kReturn = 6;
  if (IsReturnBody(body)) return "SELECT" + std::string(body.substr(kReturn));
  size_t begin = body.find_first_of("cC");  // of ATOMIC
  begin = begin == std::string_view::npos ? body.size() : begin + 1;
  constexpr size_t kEnd = 3;
  return std::string(body.substr(begin, body.size() - begin - kEnd));
}

}  // namespace steno::sql
