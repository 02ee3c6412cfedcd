// The record of an index that is being built online (schema/index/online_index.h). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "kv/api/types.h"
#include "sql/catalog/catalog_view.h"

namespace steno::sql {

struct IndexBuild {
  DescriptorId database = 0;
  DescriptorId table = 0;
  DescriptorId index = 0;  // its OID; 0: there was one of that name
  DescriptorId user = kNoRole;
  bool concurrently = true;
  // Who builds it, and when that was said last, in microseconds since 1970.
  int32_t process_id = 0;
  int64_t seen_us = 0;
  int64_t rows_done = 0;
  int64_t rows_total = 0;  // estimated; 0: not known
  kv::Key next;            // where it goes on; empty: at the first row
  // The index has entries already, and some may be wrong. Needs cluster format 9.
  bool repairs = false;
};

kv::Span IndexBuildKeys();
kv::Key IndexBuildKey(const IndexBuild& build);
std::string EncodeIndexBuild(const IndexBuild& build);
// Returns nullopt if the record is corrupt.
std::optional<IndexBuild> DecodeIndexBuild(std::string_view bytes);

}  // namespace steno::sql
