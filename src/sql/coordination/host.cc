#include "sql/coordination/host.h"

#include "sql/types/errors.h"

namespace steno::sql {

SqlError FromKeysError(const coord::KeysError& error) {
  using coord::Problem;
  switch (error.problem) {
    case Problem::kUnknown:
      return errors::StatementCompletionUnknown(error.message);
    case Problem::kUnavailable:
      return errors::Make(sqlstate::kCannotConnectNow, error.message);
    case Problem::kNoSpace:
      return errors::Make("53100", error.message);
    case Problem::kTooLarge:
    case Problem::kTooManyOps:
      return errors::ProgramLimitExceeded(error.message);
    case Problem::kCompacted:
      return errors::InvalidParameterValue(error.message)
          .WithHint("Call steno.revision(), then read steno.kv, and resume from that revision.");
    case Problem::kNoSuchLease:
      return errors::Make("23503", error.message);
    case Problem::kDamaged:
      return errors::DataCorrupted(error.message);
    default:
      return errors::InvalidParameterValue(error.message);
  }
}

SqlStatus CheckCoordinationName(std::string_view what, std::string_view name, size_t bytes_max) {
  if (name.empty()) {
    return errors::InvalidParameterValue(std::string(what) + " name cannot be empty");
  }
  if (name.size() > bytes_max) {
    return errors::InvalidParameterValue(std::string(what) + " name too long");
  }
  return {};
}

}  // namespace steno::sql
