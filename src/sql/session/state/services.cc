#include "sql/session/state/services.h"

#include "sql/replication/environment.h"

namespace steno::sql {

ReplicationEnv ReplicationEnvOf(const SessionServices& services) {
  return {.db = services.db,
          .catalog = services.catalog,
          .executor = services.executor,
          .control_executor = services.control_executor,
          .scope = services.scope,
          .memory = services.memory,
          .settings = services.cluster_settings,
          .sources = services.sources,
          .system_id = services.system_id,
          .table_locks = services.table_locks};
}

}  // namespace steno::sql
