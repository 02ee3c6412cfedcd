// The hash that assigns rows to hash partitions. It equals PostgreSQL's, because a dump loads each
// partition's rows directly into it. Stored data depends on these values. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/type.h"

namespace steno::sql {

// Bob Jenkins's lookup3, with the seeding of PostgreSQL.
uint64_t StableHash(std::string_view bytes, uint64_t seed);

bool HasPartitionHash(TypeId type);
// REQUIRES: HasPartitionHash of all types.
uint64_t PartitionHash(std::span<const Type> types, std::span<const Datum> key);

}  // namespace steno::sql
