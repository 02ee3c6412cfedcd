// Functions that take the name of a type: pg_input_is_valid() and its kin.
#include <memory>

#include "sql/expr/function_lists.h"
#include "sql/expr/listed_rows.h"
#include "sql/expr/type_modifier.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"

namespace steno::sql {
namespace {

using enum TypeId;

SqlResult<Type> TypeNamed(const CallFrame& f, std::string_view text) {
  if (f.context.catalog == nullptr) {
    return errors::FeatureNotSupported("functions of the system catalog are not supported here");
  }
  SqlResult<ast::TypeName> name = ParseTypeName(text);
  if (!name.has_value()) return std::move(name).error().At(0);
  ASSIGN_OR_RETURN(const uint32_t oid, f.context.catalog->OidOf(kRegType, text));
  const TypeId id{oid};
  ASSIGN_OR_RETURN(const int32_t typmod,
                   TypeModifierOf(IsTrueArray(id) ? ElementOf(id) : id, *name));
  return Type{id, typmod};
}

// Sets *error if the first argument is no value of the type that the second names.
SqlStatus FindInputError(const CallFrame& f, SqlError* error) {
  ASSIGN_OR_RETURN(const Type type, TypeNamed(f, f.arg(1).as_string()));
  // A kernel cannot evaluate the constraints of a domain, which a field may have too.
  const TypeId element = IsTrueArray(type.id) ? ElementOf(type.id) : type.id;
  const bool is_of_catalog = IsOwnType(element) || FindType(element) == nullptr;
  if (is_of_catalog && f.context.catalog->LabelsOf(element) == nullptr) {
    return errors::FeatureNotSupported(std::string(f.call->function->name) +
                                       " is not supported for domains and composite types");
  }
  FormatSettings settings = *f.context.settings;
  settings.own_types = settings.reg_names = f.context.catalog;
  const SqlResult<Datum> value = TextIn(type, f.arg(0).as_string(), settings);
  if (value.has_value()) return {};
  if (value.error().sqlstate == sqlstate::kFeatureNotSupported) return value.error();
  *error = value.error();
  return {};
}

Datum InputIsValid(CallFrame& f) {
  SqlError error;
  const SqlStatus found = FindInputError(f, &error);
  return found.has_value() ? Datum::Bool(error.sqlstate.empty()) : f.Fail(found.error());
}

std::unique_ptr<SetGenerator> InputErrorInfo(CallFrame& f) {
  SqlError error;
  const SqlStatus found = FindInputError(f, &error);
  if (!found.has_value()) {
    f.Fail(found.error());
    return nullptr;
  }
  Row row;
  for (const std::string& field : {error.message, error.detail, error.hint, error.sqlstate}) {
    const std::string text = WithOwnNames(field, *f.context.catalog, MarkerContext::kMessage);
    row.push_back(text.empty() ? Datum::Null() : Datum::String(text));
  }
  return std::make_unique<ListedRows>(std::vector<Row>{std::move(row)});
}

Datum ModifierOfTypeName(CallFrame& f) {
  const SqlResult<Type> type = TypeNamed(f, f.arg(0).as_string());
  if (type.has_value()) return Datum::Int(type->typmod);
  return type.error().sqlstate == sqlstate::kUndefinedObject ? Datum::Null() : f.Fail(type.error());
}

}  // namespace

void AddInputFunctions(FunctionList* out) {
  FunctionDef info = Fn("pg_input_error_info", {kText, kText}, kRecord, nullptr);
  info.param_names = {"value", "type_name"};
  info.set_kernel = InputErrorInfo;
  info.set_columns = {"message", "detail", "hint", "sql_error_code"};
  info.set_types = {kText, kText, kText, kText};
  for (FunctionDef def : {info, Fn("pg_input_is_valid", {kText, kText}, kBool, InputIsValid),
                          Fn("to_regtypemod", {kText}, kInt4, ModifierOfTypeName)}) {
    def.volatility = Volatility::kStable;
    def.needs_catalog = true;
    out->push_back(std::move(def));
  }
}

}  // namespace steno::sql
