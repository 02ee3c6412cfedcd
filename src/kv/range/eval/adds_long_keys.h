// Which requests are refused while an engine takes no long keys (Engine::TakesLongKeys). Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <variant>

#include "kv/api/messages.h"
#include "kv/storage/engine.h"

namespace steno::range {

// Whether it writes more long keys than it deletes. Deleting a key of steno.kv writes an event that
// has the same key.
inline bool AddsLongKeys(const kv::Request& request) {
  int64_t added = 0;
  const auto count = [&added](kv::KeyView key, bool is_put) {
    if (key.size() > storage::kPlainKeyBytesMax) added += is_put ? 1 : -1;
  };
  std::visit(
      [&count](const auto& one) {
        if constexpr (requires { one.writes; }) {
          for (const kv::Write& write : one.writes) count(write.key, write.value.has_value());
        }
      },
      request);
  const auto* const bulk = std::get_if<kv::BulkWriteRequest>(&request);
  if (bulk != nullptr) {
    kv::KeyView key;
    std::string_view value;
    for (kv::SortedRows::Reader rows(bulk->rows); rows.Next(&key, &value);) count(key, true);
  }
  return added > 0;
}

}  // namespace steno::range
