#pragma once

#include <cstdint>
#include <string>

namespace steno::sql {

// What NOTIFY has sent.
struct Notification {
  int32_t process_id = 0;  // of who has sent it
  std::string channel;
  std::string payload;
};

}  // namespace steno::sql
