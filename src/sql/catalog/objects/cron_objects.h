// The names of the objects that belong to the extension pg_cron. Unlike those of other extensions
// they are ordinary ones, which CREATE EXTENSION makes (sql/schema/database/cron_script.cc).
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"

namespace steno::sql {

inline constexpr std::string_view kCronExtension = "pg_cron";
inline constexpr char kCronSchema[] = "cron";
inline constexpr char kCronJobTable[] = "job";
inline constexpr char kCronStateTable[] = "job_state";

inline constexpr char kCronPausedRemark[] =
    "scheduled jobs are turned off: review cron.job, then run ALTER SYSTEM SET "
    "cron.launch_active_jobs = on";

// Dumps have the contents of these.
inline constexpr std::string_view kCronDumpedRelations[] = {kCronJobTable, "jobid_seq",
                                                            "job_run_details", "runid_seq"};
inline constexpr std::string_view kCronFunctions[] = {
    "schedule", "schedule_in_database", "alter_job",  "unschedule",
    "add_job",  "check_job_owner",      "job_changed"};

inline bool IsCronRelationName(std::string_view name) {
  return name == kCronStateTable || std::ranges::count(kCronDumpedRelations, name) > 0;
}
inline bool IsCronFunctionName(std::string_view name) {
  return std::ranges::count(kCronFunctions, name) > 0;
}

struct CronMembers {
  DescriptorId schema = 0;  // 0 if the database lacks the extension
  std::vector<DescriptorId> relations;
  std::vector<DescriptorId> dumped_relations;
  std::vector<DescriptorId> functions;
};
CronMembers FindCronMembers(const CatalogSnapshot& catalog, DescriptorId database);

}  // namespace steno::sql
