// The names of users' objects that mean something else in a function's source once the upgrade from
// release 0.5 is finalized (ADR 37). Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

DescriptorId DatabaseOfObject(const Relation& object);
// Whether `source` has the name, with or without a schema, other than as a part of a longer one.
bool HasName(std::string_view source, std::string_view name);

// It ignores search paths and the types of arguments, so it may overstate a change.
class HiddenNames {
 public:
  explicit HiddenNames(const std::vector<Relation>& all);

  // Whether `source`, which belongs to `user` and is in lower case, has one without a schema.
  bool AreIn(const Relation& user, std::string_view source) const;

 private:
  std::map<DescriptorId, std::set<std::string>> by_database_;
};

}  // namespace steno::sql
