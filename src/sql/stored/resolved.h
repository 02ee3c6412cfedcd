// What the binder's lookups answered when a tree was defined (ADR 44). Pure.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "sql/stored/reference.h"

namespace steno::sql {

// The answers that hold throughout a definition, because they depend only on types and texts.
using Answers = std::map<Reference, std::vector<Reference>>;

// Each node of a stored tree that could need a lookup has one.
struct Resolved {
  std::shared_ptr<const Answers> answers;
  std::vector<Reference> own = {};

  const Reference* Find(Reference::Kind kind) const {
    const auto found = std::ranges::find(own, kind, &Reference::kind);
    return found == own.end() ? nullptr : &*found;
  }
};

// Returns null for a node that is not stored, too.
inline const Reference* FindResolved(const std::shared_ptr<const Resolved>& node,
                                     Reference::Kind kind) {
  return node == nullptr ? nullptr : node->Find(kind);
}

}  // namespace steno::sql
