// LookupNeeds: what a session must load before it evaluates expressions, which cannot wait.
#pragma once

#include "sql/expr/server_view.h"

namespace steno::sql {

struct LookupNeeds {
  void Add(LookupNeeds other) {
    catalog |= other.catalog;
    topics |= other.topics;
  }
  bool empty() const { return !catalog && topics == 0; }

  bool catalog = false;     // for EvalContext::catalog
  ServerTopics topics = 0;  // for EvalContext::server
};

}  // namespace steno::sql
