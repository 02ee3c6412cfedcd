// The rows of pg_hba_file_rules and pg_ident_file_mappings, as text in the order of their columns.
// An empty cell is NULL, and line feeds separate the elements of an array. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "auth/rules/hba_file.h"
#include "auth/rules/ident_file.h"

namespace steno::auth {

using RuleRows = std::vector<std::vector<std::string>>;

RuleRows RowsOf(const HbaFile& file, const std::string& path);
RuleRows RowsOf(const IdentFile& file, const std::string& path);

// Returns a checksum of what the files mean, without their comments and layout.
uint64_t ChecksumOf(const HbaFile& hba, const IdentFile& ident);

}  // namespace steno::auth
