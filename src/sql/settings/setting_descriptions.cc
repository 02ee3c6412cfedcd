#include "sql/settings/setting_descriptions.h"

#include <utility>

namespace steno::sql {
namespace {

constexpr std::pair<std::string_view, std::string_view> kSessionSettingTexts[] = {
    {"steno.defaults",
     "postgres: READ COMMITTED and version 18; steno: SERIALIZABLE and version 15; else custom. "
     "ALTER SYSTEM, ALTER DATABASE and ALTER ROLE set both through it."},
    {"steno.calling_role",
     "In a SECURITY DEFINER function, the OID of the role that has called it. Read-only."},
    {"steno.fence", "The locks, as name:token, that must still be held for a commit to succeed."},
    {"steno.keep_locks",
     "Whether locks with a ttl stay until they expire if the session ends without releasing them."},
    {"steno.listen_from", "The revision after which LISTEN replays notifications."},
    {"steno.lock_prefix",
     "What the lock names of roles without access to steno.kv must begin with."},
    {"steno.max_staleness",
     "How old a snapshot queries may read from the nearest replica; 0: always read fresh data."},
    {"steno.placement_timeout",
     "How long CREATE and ALTER TABLESPACE wait while placing the ranges makes no progress. 0 "
     "waits forever."},
    {"steno.priority",
     "low: statements yield to other transactions while a node is busy. If a session begins with "
     "low, only a superuser can raise it."},
    {"steno.pushdown",
     "Whether scans filter and aggregate on the nodes that have the rows (auto: only long scans); "
     "off also stops forwarding updates."},
    {"steno.quick_writes",
     "Whether statements that lock, update or insert one row take a fast path. It changes no "
     "result."},
    {"steno.region", "The region= in the --locality of the session's node; empty if it has none."},
    {"steno.run_as_owner",
     "Whether a superuser runs other roles' functions, and COPY FROM into their tables, as the "
     "owner. Only a connection's options can set it."},
    {"steno.strict",
     "Whether a commit has all nodes confirm their clocks instead of estimating them."},
    {"steno.superusers_only",
     "Whether only superusers may connect to the database for which ALTER DATABASE has set it."},
};

}  // namespace

SettingDescription DescribeSetting(const SettingDefinition& setting) {
  if (setting.cluster != nullptr) {
    return {.category = "Cluster Settings", .text = setting.cluster->description};
  }
  for (const auto& [name, text] : kSessionSettingTexts) {
    if (name == setting.name) return {.category = "Session Settings", .text = text};
  }
  return {};
}

}  // namespace steno::sql
