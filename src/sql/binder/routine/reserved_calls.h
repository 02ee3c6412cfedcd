// Users can define functions where PostgreSQL has one already, because Steno lacks it or does not
// keep an extension's functions in the catalog. Such a function must not capture others' calls.
// Both functions may fail with NeedsLoading().
#pragma once

#include <span>

#include "sql/binder/routine/call_resolver.h"

namespace steno::sql {

// Whether the role has reason to trust an object of `owner`: it is that owner, the owner is a
// superuser, or the search path lists the object's schema before pg_catalog.
SqlResult<bool> MayReplaceBuiltIn(const Relation& object, DescriptorId owner, CatalogView* view);

// Whether the call means a function of PostgreSQL that Steno lacks, and not `chosen`.
SqlResult<bool> IsReservedCall(const RoutineCallText& call, std::span<const TypeId> arguments,
                               const CallCandidate& chosen, CatalogView* view);

}  // namespace steno::sql
