// The large objects that a transaction has opened. Checkpoints keep copies.
#pragma once

#include <cstdint>
#include <map>

#include "kv/api/txn.h"

namespace steno::sql {

struct OpenLargeObjects {
  struct Entry {
    uint32_t oid = 0;
    bool writable = false;
    int64_t position = 0;
    kv::ViewPtr view = nullptr;  // that of lo_open(), unless it is writable
    int64_t serial = 0;          // the value of `opened` before it
  };

  // A rollback to a savepoint closes what was opened since, and moves no position.
  void CloseSince(int64_t serial) {
    std::erase_if(by_descriptor, [serial](const auto& one) { return one.second.serial >= serial; });
  }

  std::map<int64_t, Entry> by_descriptor;
  int64_t opened = 0;
};

}  // namespace steno::sql
