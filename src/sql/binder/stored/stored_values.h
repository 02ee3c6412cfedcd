// The literals and rows of a stored tree, whose meaning must depend neither on the reader's
// settings nor on later changes of their types (ADR 44). Internal to the module.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/stored/reference.h"

namespace steno::sql {

// Notes what the literal means as a value of `type`, if a tree is being defined. The pieces are
// texts, labels and objects.
void NoteLiteral(const BindContext& context, const Expr& literal, Type type,
                 std::vector<Reference> pieces);
// Returns the text that a stored tree has for the literal; nullopt if it has only the written one.
std::optional<std::string> StoredTextOf(const BindContext& context, const Expr& literal, Type type);

// Reads a literal that names no objects. Notes its value for a tree that is being defined.
SqlResult<Datum> ReadValue(BindContext& context, const Expr& literal, Type type);

// Whether ROW(..) should read a literal for a field of the type now, and not when its cast runs.
bool ReadsFieldEarly(const BindContext& context, const Expr& field, Type type);

// For ROW(..) that becomes a value of the composite type. In a definition, omits the fields that
// the type has lost since, and adds NULL for the new ones.
SqlResult<ExprPtr> WithPresentFields(const BindContext& context, const ExprPtr& row,
                                     const TypeDescriptor& type);

}  // namespace steno::sql
