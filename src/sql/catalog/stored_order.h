// Some fields of descriptors are stored in a list of names and values, in any order. StoredOrder
// remembers that order, so that a decoded descriptor encodes to the same bytes. Only the codecs
// use it. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace steno::sql {

using NamedValues = std::vector<std::pair<std::string, std::string>>;

class StoredOrder {
 public:
  // Removes the entries that hold fields from *list, and returns them.
  NamedValues Extract(bool (*is_field)(const NamedValues::value_type&), NamedValues* list);
  // Returns `list` with `fields` where they were extracted; new ones come last.
  NamedValues Merge(NamedValues fields, NamedValues list) const;

  // The order has no meaning, so it does not distinguish descriptors.
  friend bool operator==(const StoredOrder&, const StoredOrder&) { return true; }

 private:
  std::vector<std::pair<std::string, size_t>> positions_;  // ascending
};

}  // namespace steno::sql
