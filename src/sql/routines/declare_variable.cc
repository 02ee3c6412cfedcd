// The types of the variables that a function declares.
#include <functional>
#include <string>
#include <utility>

#include "sql/binder/expr/collations.h"
#include "sql/binder/expr/object_names.h"
#include "sql/parser/parser.h"
#include "sql/routines/routine_call.h"
#include "sql/types/errors.h"

namespace steno::sql {

using plpgsql::Slot;

Task<SqlResult<Slot>> RoutineCall::Declare(const plpgsql::Variable* variable) {
  const auto number = static_cast<int>(variable - compiled_.function.variables.data());
  if (const auto known = compiled_.declared.find(number); known != compiled_.declared.end()) {
    const Slot slot = known->second;
    held_.Add(compiled_.declared_types);
    // A text that is assigned to it may be the name of a user-defined object.
    if (HoldsSearchNames(slot.type.id))
      CO_RETURN_IF_ERROR(co_await catalog_.LoadNamesFor(std::vector(1, slot.type)));
    co_return slot;
  }
  Slot slot;
  std::string text = variable->type;
  std::string lower = text;
  for (char& c : lower) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c | 0x20 : c);
  const auto without = [&](std::string_view end) {
    std::string name = text.substr(0, lower.rfind('%'));
    while (name.ends_with(' ')) name.pop_back();
    return lower.ends_with(end) && lower.find('%') != std::string::npos ? name : "";
  };
  if (lower == "record") {
    slot.is_row = true;
    co_return slot;
  }
  if (lower == "refcursor") text = "pg_catalog.refcursor";  // a user's type must not hide it
  const std::string row = without("rowtype");
  const std::string column = without("type");
  if (!row.empty() || !column.empty()) text = row.empty() ? column : row;
  HeldTypes types;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    ASSIGN_OR_RETURN(const ast::TypeName name, ParseTypeName(text));
    ASSIGN_OR_RETURN(slot, SlotOfType(name, row.empty() && !column.empty(), !row.empty(), view));
    if (!variable->collation.empty()) {
      if (!IsCollatable(slot.type.id)) {
        return errors::DatatypeMismatch("collations are not supported by type " +
                                        FormatType(slot.type));
      }
      ASSIGN_OR_RETURN(const FoundCollation found, FindCollation(variable->collation, view));
      slot.type.id = WithCollation(slot.type.id, found.rules);
      slot.collation = found.oid;
    }
    types = {};
    return types.AddDeclared(slot.type, slot.row_of, view);
  };
  SqlResult<SchemaUses> bound = co_await runner_.checks_.Bind(std::move(bind));
  if (!bound.has_value()) {
    SqlError error = std::move(bound).error();
    error.position = 0;
    co_return error;
  }
  compiled_.uses.Add(bound->objects, bound->names);
  compiled_.declared_types.Add(types);
  compiled_.declared.emplace(number, slot);
  co_return co_await Declare(variable);
}

}  // namespace steno::sql
