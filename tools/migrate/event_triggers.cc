#include "migrate/event_triggers.h"

#include <fmt/format.h>

#include "base/status_macros.h"

namespace steno::migrate {
namespace {

constexpr char kEnabledEventTriggers[] = "SELECT FROM pg_event_trigger WHERE evtenabled <> 'D'";

}  // namespace

absl::Status SuspendEventTriggers(Database& source) {
  ASSIGN_OR_RETURN(const Rows triggers, source.Select(kEnabledEventTriggers));
  if (triggers.empty()) return absl::OkStatus();
  // The first setting also stops ALWAYS triggers, but managed services may allow only the second.
  if (source.version() >= 170000) {
    absl::Status set = source.Run("SET event_triggers = off");
    if (!absl::IsPermissionDenied(set)) return set;
  }
  const absl::Status set = source.Run("SET session_replication_role = replica");
  return absl::IsPermissionDenied(set) ? absl::OkStatus() : set;
}

absl::Status CheckEventTriggers(Database& source, const std::string& publication) {
  ASSIGN_OR_RETURN(const Rows triggers, source.Select(kEnabledEventTriggers));
  if (triggers.empty()) return absl::OkStatus();
  const absl::StatusOr<std::string> written = source.Value(fmt::format(R"(
      BEGIN; COMMENT ON PUBLICATION {0} IS 'trial';
      SELECT prrelid::regclass FROM pg_locks JOIN pg_publication_rel ON prrelid = relation
        JOIN pg_publication p ON p.oid = prpubid
       WHERE pubname = '{0}' AND pid = pg_backend_pid()
         AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'ShareLock'))",
                                                                       publication));
  RETURN_IF_ERROR(source.Run("ROLLBACK"));
  RETURN_IF_ERROR(written.status());
  if (written->empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(fmt::format(
      "an event trigger at the source writes to {} when this command runs DDL, but the cutover "
      "blocks writes. Disable the trigger at the source, and add --accept-schema-changes",
      *written));
}

}  // namespace steno::migrate
