// CommandRunner: runs the command of one claimed run, in a new session of the job's owner. The
// session is what a login would give, so RESET ROLE gains nothing, and the role's settings apply.
#pragma once

#include <memory>

#include "absl/synchronization/mutex.h"
#include "sql/cron/job_tables.h"

namespace steno::sql::cron {

class CommandRunner {
 public:
  // To be called once.
  Task<RunResult> Run(SessionFactory* sessions, SessionOptions options, ClaimedRun run);

  // Cancels the command, or keeps it from starting. A statement that is just starting may miss a
  // cancel request, so the caller repeats this until Run has returned. Thread-safe.
  void Stop();
  bool stopped() const;

 private:
  // Returns false if it has been stopped.
  bool Attach(Session* session);

  mutable absl::Mutex mu_;
  Session* session_ ABSL_GUARDED_BY(mu_) = nullptr;
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::sql::cron
