// Workers: the background work of a node that runs users' SQL in sessions of its own.
// Thread-safe. To be destroyed the way a TaskScope is, before the session factory.
#pragma once

#include <functional>
#include <utility>

#include "server/cluster/pending_recovery.h"
#include "sql/cron/launcher.h"
#include "sql/session/factory.h"
#include "sql/subscriber/replication_service.h"

namespace steno::server {

class Workers {
 public:
  // Starts them.
  Workers(sql::SessionFactoryImpl* sessions, kv::NodeId node, std::function<bool()> is_leaving,
          Rng* rng)
      : processes_(sessions->ProcessIdBase()),
        replication_(sql::ReplicationEnvOf(sessions->services()), sessions, &processes_,
                     rng->Fork()),
        cron_({.db = sessions->services().db,
               .executor = sessions->services().executor,
               .control_executor = sessions->services().control_executor,
               .settings = sessions->services().cluster_settings,
               .sessions = sessions,
               .processes = &processes_,
               .node = static_cast<int32_t>(node.value()),
               .pause_key = PendingRecoveryKey(),
               .is_leaving = std::move(is_leaving)},
              rng->Fork()) {}

  const sql::ReplicationService& replication() const { return replication_; }
  const sql::cron::Launcher& cron() const { return cron_; }

 private:
  sql::WorkerProcesses processes_;
  sql::ReplicationService replication_;
  sql::cron::Launcher cron_;
};

}  // namespace steno::server
