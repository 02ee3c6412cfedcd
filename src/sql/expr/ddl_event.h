// What the function of an event trigger can ask about the statement that has fired it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/types/batch.h"

namespace steno::sql {

struct DdlEvent {
  std::string event;          // TG_EVENT
  std::string tag;            // TG_TAG
  std::vector<Row> commands;  // of pg_event_trigger_ddl_commands()
  // Of pg_event_trigger_dropped_objects(); only for sql_drop.
  std::optional<std::vector<Row>> dropped;
};

}  // namespace steno::sql
