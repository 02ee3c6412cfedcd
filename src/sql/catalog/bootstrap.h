// What the catalog of a new cluster holds: two databases, each with its schema public.
//
//   defaultdb   where clients go that name no other
//   postgres    that tools expect: psql -l, createdb and others connect to it
#pragma once

#include <string>
#include <vector>

#include "kv/api/access.h"
#include "sql/catalog/descriptor.h"

namespace steno::sql {

inline constexpr DescriptorId kPostgresDatabaseId = 6;
inline constexpr DescriptorId kPostgresPublicSchemaId = 2201;
inline constexpr char kPostgresDatabase[] = "postgres";

// For the first store of the cluster, before it serves. `root_password`: the verifier of root's
// password (auth/verifier.h); empty: it has none.
std::vector<kv::Write> BootstrapWrites(const std::string& root_password = {},
                                       const DatabaseLocale& locale = {});

}  // namespace steno::sql
