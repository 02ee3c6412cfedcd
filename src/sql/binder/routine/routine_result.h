// What a function gives: a value, or rows of which fields.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/expr/expr.h"
#include "sql/parser/parser.h"
#include "sql/types/type.h"

namespace steno::sql {

struct RoutineField {
  std::string name;  // empty: of a value that has none
  Type type;
  DescriptorId domain = 0;
  DescriptorId collation = 0;

  DeclaredType declared() const { return {type, domain, collation}; }
};

// The domain of a parameter or a result, whose `row_of` names a relation if its type is record.
inline DescriptorId DomainOfSignature(Type type, DescriptorId row_of) {
  return type.id == TypeId::kRecord ? 0 : row_of;
}

struct RoutineResult {
  // Rows of `fields`; false: one value, whose name and type are fields[0]'s.
  bool is_row = false;
  // A record whose fields only who calls can tell; then `fields` is empty.
  bool is_open = false;
  std::vector<RoutineField> fields;
  // The domain against which FROM has yet to check the last call's polymorphic result.
  DescriptorId unchecked_domain = 0;
};

// `view` may say that it has to load the relation whose rows they are.
SqlResult<RoutineResult> ResultOf(const Routine& routine, CatalogView* view);
// Returns the routine with the types that its polymorphic result and output parameters have in a
// call with `args`; nullopt if it has none.
std::optional<Routine> WithResultTypes(const Routine& routine, const ExprList& args);
// The fields of a relation's rows.
std::vector<RoutineField> FieldsOf(const Relation& relation);

// "f(integer, text)", as errors name the function that is called so.
std::string SignatureOf(std::string_view name, const std::vector<Type>& types,
                        std::string_view separator = ", ");
// The types of the parameters that a call gives values to.
std::vector<Type> InputTypes(const Routine& routine);
// Whether a call gives the parameter a value; procedures want one for each.
inline bool IsInput(const Routine& routine, const Routine::Parameter& parameter) {
  return parameter.mode != 't' && (parameter.mode != 'o' || routine.procedure);
}
inline bool IsOutput(const Routine::Parameter& parameter) {
  return parameter.mode == 'o' || parameter.mode == 'b' || parameter.mode == 't';
}
// For the text of a standard body: RETURN expression, or BEGIN ATOMIC statements END.
bool IsReturnBody(std::string_view body);
std::string StatementsOfBody(std::string_view body);

}  // namespace steno::sql
