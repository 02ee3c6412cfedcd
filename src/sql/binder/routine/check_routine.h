// What can be said of functions and triggers when they are made.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct DroppedField;  // stored/shifted_aliases.h
struct FieldRename;   // stored/field_search.h

// The statements of a function in SQL: names, types, and what the last one gives. 42P13.
SqlStatus CheckSqlBody(const Routine& routine, std::string_view name,
                       const FormatSettings& settings, CatalogView* view);
// Returns a RETURN or BEGIN ATOMIC body with markers in place of names, so that later DDL and
// settings do not change its meaning. Returns it unchanged if it names no object, nullopt if only a
// call can bind it, and an error if it has a construct that views cannot have either.
// REQUIRES: CheckSqlBody has accepted it.
SqlResult<std::optional<StoredSql>> BindStandardBody(const Routine& routine, std::string_view name,
                                                     const FormatSettings& settings,
                                                     CatalogView* view);
// RenameInQuery (define_view.h) for such a body.
SqlResult<StoredSql> RenameInBody(const Routine& routine, std::string_view name,
                                  const FieldRename& rename, const FormatSettings& settings,
                                  CatalogView* view);
// ShiftsUsedAlias for such a body.
SqlResult<bool> ShiftsAliasOfBody(const Routine& routine, std::string_view name,
                                  const DroppedField& field, CatalogView* view);

// The WHEN of a trigger on the relation as the catalog keeps it: over `old` and `new`, with markers
// for the names of their columns. 42P17 for rows that its events do not have.
SqlResult<StoredSql> BindTriggerCondition(const ast::Expr& when, const Relation& relation,
                                          const TriggerDescriptor& trigger,
                                          const FormatSettings& settings, CatalogView* view);
}  // namespace steno::sql
