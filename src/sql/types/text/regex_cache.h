// RegexCache: the compiled expressions that were used last. Thread-compatible.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/allocation_meter.h"
#include "base/status_macros.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

template <typename Compiled>
class RegexCache {
 public:
  // `key` has the pattern. `compile` returns a SqlResult<Compiled>.
  template <typename Compile>
  SqlResult<Compiled> Get(std::string key, const Compile& compile) {
    if (const auto it = index_.find(key); it != index_.end()) {
      entries_.splice(entries_.begin(), entries_, it->second);
      return it->second->second;
    }
    ASSIGN_OR_RETURN(Compiled compiled, compile());
    const AllocationMeter::NoThrow no_throw;  // the list and its index must agree
    key_bytes_ += key.size();
    while (!entries_.empty() && (entries_.size() >= kEntriesMax || key_bytes_ > kKeyBytesMax)) {
      key_bytes_ -= entries_.back().first.size();
      index_.erase(entries_.back().first);
      entries_.pop_back();
    }
    entries_.emplace_front(std::move(key), compiled);
    index_.emplace(entries_.front().first, entries_.begin());
    return compiled;
  }

 private:
  using Entries = std::list<std::pair<std::string, Compiled>>;
  static constexpr size_t kEntriesMax = 64;
  static constexpr size_t kKeyBytesMax = 256 << 10;

  Entries entries_;
  std::map<std::string_view, typename Entries::iterator> index_;
  size_t key_bytes_ = 0;
};

}  // namespace steno::sql
