// The SQL that creates and drops the objects of pg_cron. Internal to the module.
#pragma once

#include <string>

namespace steno::sql {

std::string CronCreateScript();
std::string CronDropScript(bool cascade);

}  // namespace steno::sql
