#include "sql/session/state/notices.h"

#include <fmt/format.h>

#include "sql/types/errors.h"

namespace steno::sql {

// One for each row would fill memory, and nobody reads that many.
void Notices::Warn(SqlError warning) {
  constexpr size_t kWarningsMax = 100;
  if (warnings_.size() < kWarningsMax) {
    warnings_.push_back(std::move(warning));
  } else {
    ++warnings_left_out_;
  }
}

void Notices::SendWarnings(ResultSink* out) {
  const size_t left_out = std::exchange(warnings_left_out_, 0);
  if (left_out > 0) {
    warnings_.push_back(
        errors::Make("00000", fmt::format("notices that are not shown: {}", left_out)));
  }
  for (const SqlError& warning : std::exchange(warnings_, {})) {
    // Class 00 is no warning's.
    Send(out, warning.sqlstate.starts_with("00") ? "NOTICE" : "WARNING", warning);
  }
}

}  // namespace steno::sql
