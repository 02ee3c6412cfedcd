// CREATE and ALTER of operators, casts, and text search configurations and dictionaries
// (catalog/definition.h). Internal to this directory.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/objects/definitions.h"
#include "sql/schema/routine/support_function.h"
#include "sql/schema/statements.h"

namespace steno::sql {

Task<SqlResult<std::string>> RunDefinition(const ast::DefinitionStatement* statement,
                                           SchemaContext* context);

// These apply a CREATE or an ALTER to a definition that has its types. They run in BindNames.
using Warnings = std::vector<SqlError>;
SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            OperatorDefinition* op, Warnings* warnings);
SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            CastDefinition* cast, Warnings* warnings);
SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            SearchConfigurationDefinition* configuration, Warnings* notices);
SqlStatus ApplyToDefinition(const ast::DefinitionStatement& statement, CatalogView* view,
                            SearchDictionaryDefinition* dictionary, Warnings* warnings);

// --- For these ---

// Returns the types that `ref` names.
SqlResult<std::vector<SignatureType>> BindSignatureTypes(const ast::RoutineRef& ref,
                                                         CatalogView* view);
// The name that is an option's value; empty if it has no value.
ast::Names NameInOption(const ast::Option& option);
// Returns the function with exactly these types, or without them the only one of its name. Its
// parameters and result are as DeclaredType has them. 42883, 42725.
SqlResult<SupportFunction> FindImplementation(const ast::Names& name,
                                              const std::optional<std::vector<TypeId>>& types,
                                              CatalogView* view);

}  // namespace steno::sql
