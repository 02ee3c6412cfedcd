// The cursors that running functions have opened, by name. Their rows are read at OPEN.
// One is closed when its function returns, unless the function can pass it on; the session then
// takes it over once the outermost function has returned. Thread-compatible.
#pragma once

#include <map>
#include <string>

#include "sql/plpgsql/rows.h"

namespace steno::sql::plpgsql {

struct OpenCursor {
  Rows rows;
  int64_t at = 0;               // 1 is the first row; 0 is before it
  const void* owner = nullptr;  // the call that opened it; null once that has returned
  bool of_loop = false;         // a FOR loop has opened it
  bool is_named = false;        // the name was chosen by the user, who may know it elsewhere
};

struct Cursors {
  std::map<std::string, OpenCursor> open;
  int64_t unnamed = 0;  // how many names were made up
};

}  // namespace steno::sql::plpgsql
