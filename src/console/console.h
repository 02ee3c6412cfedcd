// Console: pages about the cluster, for who operates it: what is wrong, which statements take long,
// who waits for whom, where the data is, and what to do.
//
//   browser ─ login: password or token ─► cookie ─► page: SQL by that role's rights ─► HTML
//                                                    │ who may read all statistics:
//                                                    └── what nodes tell of themselves
//
// It works without scripts. A form is taken only from a page of its own, with the token that pages
// of that login have. A login ends with the password that it was made with. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/logging/line_limit.h"
#include "base/metrics.h"
#include "console/login_guard.h"
#include "console/node_report.h"
#include "console/problem_metric.h"
#include "console/queries.h"
#include "monitor/monitor.h"
#include "net/http/server.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "sql/session/session.h"

namespace steno::console {

struct ConsoleOptions {
  // All outlive the console.
  sql::SessionFactory* sessions = nullptr;
  const Clock* clock = nullptr;
  metrics::Registry* registry = nullptr;
  login::Authenticator* authenticator = nullptr;
  // Clients are taken for who they say they are, as on the SQL port.
  bool insecure = false;
  // Whether the node is meant by that name, without a port: others may lead a browser here.
  std::function<bool(const std::string& host)> is_own_host;
  // Asks all nodes, this one included.
  std::function<Task<ClusterReport>()> survey;
  // What the node's own store says of root, if anything.
  std::function<std::optional<sql::LoginSecret>()> find_root_locally;
  monitor::Monitor* monitor = nullptr;
};

class Console {
 public:
  explicit Console(ConsoleOptions options);
  ~Console();

  Task<http::Response> Answer(http::Request request);
  // Keeps steno_problems current until the executor stops. `self` is this node's id.
  Task<void> WatchProblems(uint32_t self) ABSL_LOCKS_EXCLUDED(mu_);
  // Ends what pages ask, so that they end soon. Not on a thread of the executor.
  void Stop() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  Task<http::Response> LogIn(http::Request request);
  // Checks a password or token, and finds a database that the role may use.
  Task<login::Decision> Admit(Login* login, std::string secret, std::string peer);
  // Returns the request's login, if its password and the rules still allow it.
  Task<std::optional<Login>> FindLogin(std::string id, std::string peer);
  Task<bool> MayDownloadBundle(const http::Request* request, const std::optional<Login>* login);
  // The login with a database that the user may connect to; an error where there is none.
  Task<sql::SqlStatus> FindDatabase(Login* login, std::string peer);
  Task<Result> QueryAsRoot(std::string sql, std::string peer);
  Task<void> QueryProblems();
  // Returns the databases that `user` has the privilege to connect to.
  Task<std::vector<std::string>> DatabasesOf(std::string user, std::string peer);
  // Ends the logins whose password has changed, so that they are gone if the quorum is lost later.
  Task<void> WatchPasswords();
  // Whether the password is still the one that it was.
  Task<bool> IsLoggedIn(Login login) ABSL_LOCKS_EXCLUDED(mu_);
  // nullopt: nobody can tell soon. Without a quorum, the node's own store answers for root.
  Task<std::optional<sql::LoginSecret>> FindSecretSoon(std::string user) ABSL_LOCKS_EXCLUDED(mu_);
  Task<sql::SqlResult<sql::LoginSecret>> FindRoleSoon(std::string user);
  http::Response LoginPage(const std::string& complaint, const std::string& next) const;
  Task<http::Response> Show(http::Request request, Login login);
  Task<http::Response> Bundle();
  bool MayLogRefusal() { return refusal_lines_.Admits(options_.clock->MonotonicNs()); }
  int64_t NowS() const { return options_.clock->WallUs() / 1'000'000; }

  const ConsoleOptions options_;
  metrics::Counter* const refused_;
  LineLimit refusal_lines_{"console: refused logins"};
  ProblemMetric problem_metric_{options_.registry};
  Logins logins_;
  LoginGuard guard_;
  QuerySessions sessions_;
  absl::Mutex mu_;
  bool watches_passwords_ ABSL_GUARDED_BY(mu_) = false;
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  TaskScope scope_;
};

}  // namespace steno::console
