// The rules by which release 0.5 resolves the names that stored text has kept as names. Stored text
// is bound only by these, so that a definition keeps its meaning, and with it its index. Pure.
//
// Types from before format 7 mean the built-in ones. A later built-in name yields to a user's
// object that is older, or whose owner the role has reason to trust.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/cluster_format.h"
#include "sql/binder/routine/call_resolver.h"
#include "sql/catalog/catalog_view.h"
#include "sql/expr/function.h"

namespace steno::sql {

// Whether all SQL follows these rules, because the upgrade is not finalized. An index may call a
// function whose body is a string, which must mean the same on every node.
SqlResult<bool> FollowsOldNames(CatalogView* view);

// Whether an object of `owner` takes precedence over a built-in one of its name that `added_in`
// added. For functions, `overload` is the OID of the one that is meant.
SqlResult<bool> HidesBuiltIn(const Relation& object, DescriptorId owner, ClusterFormat added_in,
                             CatalogView* view, DescriptorId overload = 0);

// As Resolver::Find.
SqlResult<SchemaEntry> FindTypeOfStoredText(std::string_view schema, std::string_view name,
                                            CatalogView* view);

// A literal of regclass or regtype is looked up when the statement runs. Returns it with the schema
// that it means, if a built-in object has its name.
SqlResult<std::string> QualifyStoredLiteral(TypeId type, std::string literal, CatalogView* view);

// For a call without a schema in a body from before format 7: removes the candidates that lose to
// those of the other list.
SqlStatus NarrowStoredCall(std::span<const TypeId> arguments, std::vector<CallCandidate>* built_in,
                           std::vector<CallCandidate>* routines, CatalogView* view);

// For the same calls, which tell domains by the syntax of their arguments. Adds to each candidate,
// for each argument: 0 for the argument's own domain, 1 for the base type, else 2.
void AddStoredDomainDistances(const BindContext& context, const RoutineCallText& call,
                              const ExprList& args, std::vector<CallCandidate>* candidates);

// As ResolveFunction. If newer overloads make the call ambiguous, it means the oldest one, unless
// there are several.
SqlResult<ResolvedCall> ResolveStoredCall(const std::string& name,
                                          std::span<const TypeId> arguments);

}  // namespace steno::sql
