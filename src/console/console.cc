#include "console/console.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/time/clock.h"
#include "auth/verifier.h"
#include "base/log.h"
#include "base/logging/entry.h"
#include "base/utf8.h"
#include "console/bundle.h"
#include "console/pages.h"
#include "console/visit.h"
#include "sql/types/errors.h"
#include "sql/types/sqlstate.h"
#include "sql/types/type.h"

namespace steno::console {
namespace {

constexpr int64_t kSecretNsMax = 1'000'000'000;

constexpr std::string_view kBundlePath = "/debug/bundle";

struct Route {
  MenuItem item;
  Task<void> (*show)(Visit* visit);
};

constexpr Route kRoutes[] = {
    {{"Cluster", "Overview", "/", "M2 2h5v6H2zM9 2h5v3H9zM9 7h5v7H9zM2 10h5v4H2z"}, ShowOverview},
    {{"", "Nodes", "/nodes", "M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.8h.5M4.5 11.2h.5"}, ShowNodes},
    {{"", "Map", "/map", "M2 4l4-2 4 2 4-2v10l-4 2-4-2-4 2zM6 2v10M10 4v10"}, ShowMap},
    {{"", "Charts", "/charts", "M2 2v12h12M5 10l3-4 2 2 4-5"}, ShowCharts},
    {{"", "Operations", "/operations", "M2 5h12M2 11h12M6 3v4M10 9v4"}, ShowOperations},
    {{"Workload", "Statements", "/statements", "M3 4l4 4-4 4M9 12h4"}, ShowStatements},
    {{"", "Sessions", "/sessions", "M8 8a3 3 0 100-6 3 3 0 000 6M3 14c0-5 10-5 10 0"},
     ShowSessions},
    {{"", "Keys", "/keys", "M5 14a3 3 0 100-6 3 3 0 000 6M7 9l6-7M11 4.5l2 2"}, ShowKeys},
    {{"Data", "Tables", "/data", "M2 3h12v10H2zM2 6.5h12M6.5 6.5V13"}, ShowData},
    {{"", "Slots", "/slots", "M7 3H2v10h5M6 8h8M11 5l3 3-3 3"}, ShowSlots},
    {{"", "Subscriptions", "/subscriptions", "M9 3h5v10H9M2 8h8M7 5l3 3-3 3"}, ShowSubscriptions},
};

const Route* FindRoute(std::string_view path) {
  const auto* const found =
      std::ranges::find(kRoutes, path, [](const Route& route) { return route.item.path; });
  return found == std::end(kRoutes) ? nullptr : found;
}

bool IsKnown(std::string_view path) {
  return path == "/login" || path == "/logout" || path == "/style.css" || path == kBundlePath ||
         FindRoute(path) != nullptr;
}

// Returns `address` if it is one of a page, and otherwise the overview's. Others can choose it.
std::string OwnAddress(std::string_view address) {
  const size_t mark = std::min(address.find('?'), address.size());
  std::string own(address.substr(0, mark));
  if (FindRoute(own) == nullptr) return "/";
  for (const auto& [name, value] :
       ParseFields(address.substr(std::min(mark + 1, address.size())))) {
    own +=
        fmt::format("{}{}={}", own.size() == mark ? '?' : '&', EscapeUrl(name), EscapeUrl(value));
  }
  return own;
}

// With __Host- a browser keeps it for this host alone, but only where it is sent encrypted. Cookies
// ignore ports, so the name tells the nodes of one host apart.
std::string CookieName(const http::Request& request) {
  const std::string port = request.host.substr(request.host.find_last_not_of("0123456789") + 1);
  return (request.encrypted ? "__Host-steno" : "steno") + port;
}

std::string CookieWith(std::string_view value, const http::Request& request, int64_t age_s) {
  return fmt::format("{}={}; Path=/; Max-Age={}; HttpOnly; SameSite=Strict{}", CookieName(request),
                     value, age_s, request.encrypted ? "; Secure" : "");
}

http::Response Redirect(std::string to) {
  http::Response response{.status = 303};
  response.headers.emplace_back("Location", std::move(to));
  return response;
}

http::Response Refuse(int status, std::string why) {
  return {.status = status, .body = std::move(why) + "\n"};
}

// Without the port.
std::string HostOf(const std::string& header) {
  const size_t colon = header.rfind(':');
  const bool has_port = colon != std::string::npos && header.find(']', colon) == std::string::npos;
  return has_port ? header.substr(0, colon) : header;
}

// A page of another origin cannot post here.
bool IsOwnOrigin(const http::Request& request) {
  return request.origin == (request.encrypted ? "https://" : "http://") + request.host;
}

Task<void> ReadSecret(sql::SessionFactory* sessions, std::string user,
                      Promise<std::optional<sql::LoginSecret>> read) {
  auto secret = co_await sessions->FindSecret(std::move(user));
  std::optional<sql::LoginSecret> found;
  if (secret.has_value()) found = *std::move(secret);
  read.Set(std::move(found));
}

bool Admits(const sql::LoginSecret& secret, const std::string& verifier) {
  return secret.why_not.empty() && auth::SameSecret(secret.verifier, verifier);
}

// `detail` is the reason for a refusal, or the identity in an accepted token.
void LogConsoleLogin(std::string_view user, std::string_view peer, bool is_refused,
                     std::string_view detail) {
  constexpr size_t kDetailBytesMax = 1024;
  detail = utf8::Truncate(detail, kDetailBytesMax);
  const std::string_view message = is_refused ? "console: login refused" : "console: login";
  LogEntry entry{
      .level = is_refused ? LogLevel::kWarn : LogLevel::kInfo,
      .text = fmt::format("{} user={} peer={}", message, absl::CEscape(std::string(user)), peer),
      .message = message,
      .fields = ClientLogFields(user, /*database=*/"", /*process_id=*/0, peer)};
  if (!detail.empty()) {
    entry.text += fmt::format(" {}=\"{}\"", is_refused ? "reason" : "identity",
                              absl::CEscape(std::string(detail)));
    entry.fields.push_back({is_refused ? "detail" : "identity", detail});
  }
  WriteLogAndAudit(entry);
}

void Protect(http::Response* response) {
  const bool is_page = response->content_type.starts_with("text/html");
  for (const auto& [name, value] : std::initializer_list<std::pair<const char*, const char*>>{
           {"Content-Security-Policy",
            "default-src 'none'; style-src 'self'; img-src data:; form-action 'self'; "
            "frame-ancestors 'none'; base-uri 'none'"},
           {"X-Content-Type-Options", "nosniff"},
           {"Referrer-Policy", "same-origin"},
           {"Cache-Control", "no-store"}}) {
    if (is_page || std::string_view(name) != "Content-Security-Policy") {
      response->headers.emplace_back(name, value);
    }
  }
}

}  // namespace

Console::Console(ConsoleOptions options)
    : options_(std::move(options)),
      refused_(options_.registry->AddCounter("steno_console_login_failures_total",
                                             "Attempts to log in to the console that failed.")),
      guard_(options_.insecure ? nullptr : options_.authenticator,
             [this](std::string user) { return FindRoleSoon(std::move(user)); }),
      sessions_(options_.sessions, &guard_, &logins_) {
  CHECK(options_.insecure || options_.authenticator != nullptr);
}

Console::~Console() = default;

Task<http::Response> Console::Answer(http::Request request) {
  http::Response response;
  std::string id = CookieOf(request.cookie, CookieName(request));
  std::optional<Login> login = co_await FindLogin(id, request.peer);
  const bool foreign = request.posts && !IsOwnOrigin(request);
  if (!options_.is_own_host(HostOf(request.host))) {
    response =
        Refuse(421, "unknown host name: use a name from the node's certificate, or its IP address");
  } else if (!IsKnown(request.path)) {
    response = Refuse(404, "Not Found");
  } else if (foreign) {
    response = Refuse(403, "cross-site form submission rejected");
  } else if (request.path == "/style.css") {
    response = {.content_type = "text/css; charset=utf-8", .body = kStyleSheet};
  } else if (request.path == "/login" && request.posts) {
    response = co_await LogIn(std::move(request));
  } else if (request.path == "/login") {
    response = LoginPage("", FieldOf(request.query, "next"));
  } else if (request.path == kBundlePath) {
    response = Refuse(403, "only root may download the debug bundle");
    if (co_await MayDownloadBundle(&request, &login)) response = co_await Bundle();
  } else if (!login.has_value()) {
    const std::string next = OwnAddress(request.path + "?" + request.query);
    response = Redirect(next == "/" ? "/login" : "/login?next=" + EscapeUrl(next));
  } else if (request.posts && !auth::SameSecret(FieldOf(request.body, "token"), login->token)) {
    response = LoginPage("That form belongs to an earlier login, and did nothing.", request.path);
  } else if (request.path == "/logout" && request.posts) {
    logins_.End(id);
    response = Redirect("/login");
    response.headers.emplace_back("Set-Cookie", CookieWith("", request, 0));
  } else {
    response = co_await Show(std::move(request), *std::move(login));
  }
  Protect(&response);
  co_return response;
}

Task<std::optional<Login>> Console::FindLogin(std::string id, std::string peer) {
  std::optional<Login> login = logins_.Find(id, options_.clock->MonotonicNs());
  if (!login.has_value()) co_return login;
  if (!co_await IsLoggedIn(*login)) {
    logins_.End(id);
    co_return std::nullopt;
  }
  // A rule for any database would not do: that database may not exist, and some pages open none.
  const login::Decision decision = co_await guard_.Check(&*login, std::move(peer), login->database);
  if (decision.denial.has_value()) co_return std::nullopt;
  co_return login;
}

Task<bool> Console::MayDownloadBundle(const http::Request* request,
                                      const std::optional<Login>* login) {
  // With --insecure anyone can log in as root.
  if (options_.insecure || (login->has_value() && (*login)->user == "root")) co_return true;
  const auth::Certificate certificate = request->certificate.value_or(auth::Certificate());
  if (!auth::CheckRank(certificate, auth::Rank::kAdministrator).ok()) co_return false;
  // The command has only root's certificate, so a rule with any method admits it.
  co_return co_await guard_.AdmitsRoot(request->peer);
}

Task<http::Response> Console::Bundle() {
  monitor::Tables tables = co_await options_.monitor->Read(BundleTables(), /*window_s=*/0);
  http::Response response{.content_type = "application/x-tar",
                          .body = MakeBundle(std::move(tables), NowS())};
  response.headers.emplace_back("Content-Disposition", "attachment; filename=steno-debug.tar");
  co_return response;
}

http::Response Console::LoginPage(const std::string& complaint, const std::string& next) const {
  Page page("Log in", "");
  if (!complaint.empty()) page.Paragraph(complaint, "bad");
  if (options_.insecure) {
    page.Paragraph("This node runs with --insecure, so no password is required.");
  }
  page.LoginForm(!options_.insecure, next);
  return {.status = complaint.empty() ? 200 : 403,
          .content_type = "text/html; charset=utf-8",
          .body = page.Finish({}, "", "")};
}

void Console::Stop() {
  {
    absl::MutexLock lock(&mu_);
    stopped_ = true;
  }
  guard_.Stop();
  sessions_.CancelAll();
  while (scope_.size() > 0) absl::SleepFor(absl::Milliseconds(1));
}

Task<std::optional<sql::LoginSecret>> Console::FindSecretSoon(std::string user) {
  const Promise<std::optional<sql::LoginSecret>> read;
  Executor* const executor = co_await CurrentExecutor{};
  {
    absl::MutexLock lock(&mu_);
    if (stopped_) co_return std::nullopt;
    scope_.Spawn(executor, ReadSecret(options_.sessions, user, read));
  }
  const TimerId timer = executor->PostAfter(kSecretNsMax, [read] { read.Set(std::nullopt); });
  std::optional<sql::LoginSecret> secret = co_await read.GetFuture();
  executor->CancelTimer(timer);
  if (secret.has_value() || user != auth::kAdministrator) co_return secret;
  // While the catalog is only slow, an outdated copy would open pages that run SQL.
  const ClusterReport cluster = co_await options_.survey();
  if (!cluster.health.HasLostCatalog()) co_return std::nullopt;
  co_return options_.find_root_locally();
}

Task<sql::SqlResult<sql::LoginSecret>> Console::FindRoleSoon(std::string user) {
  std::optional<sql::LoginSecret> secret = co_await FindSecretSoon(user);
  if (secret.has_value()) co_return *std::move(secret);
  // A quorum that is only slow must not lock root out.
  if (user == auth::kAdministrator)
    co_return co_await options_.sessions->FindSecret(std::move(user));
  co_return sql::errors::Make(sql::sqlstate::kCannotConnectNow,
                              "the login rules need the role's memberships, which cannot be read");
}

Task<bool> Console::IsLoggedIn(Login login) {
  if (login.verifier.empty()) co_return true;
  const std::optional<sql::LoginSecret> secret = co_await FindSecretSoon(std::move(login.user));
  // Who comes to see why nothing can be read gets what can be told without.
  if (!secret.has_value()) co_return true;
  co_return Admits(*secret, login.verifier);
}

Task<login::Decision> Console::Admit(Login* login, std::string secret, std::string peer) {
  login::Decision decision = co_await guard_.LogIn(login, std::move(secret), peer);
  if (decision.denial.has_value()) co_return decision;
  const sql::SqlStatus found = co_await FindDatabase(login, peer);
  if (!found.has_value()) co_return login::Decision{login::Denial{found.error(), ""}};
  // The rule for that database may take another claim for the identity.
  co_return co_await guard_.Check(login, std::move(peer), login->database);
}

Task<std::vector<std::string>> Console::DatabasesOf(std::string user, std::string peer) {
  const std::string sql = fmt::format(
      "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND NOT datistemplate "
      "AND pg_catalog.has_database_privilege({}, datname::text, 'CONNECT') ORDER BY 1",
      SqlLiteral(user));
  const Result found = co_await QueryAsRoot(sql, std::move(peer));
  std::vector<std::string> names;
  names.reserve(found.rows.size());
  for (size_t row = 0; row < found.rows.size(); ++row) names.push_back(found.Get(row, 0));
  co_return names;
}

Task<Result> Console::QueryAsRoot(std::string sql, std::string peer) {
  Result result;
  for (const char* const database : {"defaultdb", "postgres", "template1"}) {
    auto queries = co_await sessions_.OpenAsRoot(database, peer);
    if (!queries.has_value()) {
      result.error = queries.error().message;
      continue;
    }
    result = co_await (*queries)->Run(sql);
    co_await sessions_.Close(*std::move(queries));
    break;
  }
  co_return result;
}

Task<void> Console::QueryProblems() {
  const Result view = co_await QueryAsRoot(kSqlProblemsQuery, /*peer=*/"");
  problem_metric_.SetQueried(ProblemsIn(view));
}

Task<void> Console::WatchProblems(uint32_t self) {
  constexpr int64_t kPauseNs = 15'000'000'000;
  constexpr int64_t kPausePerRangeNs = 10'000'000;  // a survey reads the state of every replica
  constexpr int kRoundsPerQuery = 4;
  Executor* const executor = co_await CurrentExecutor{};
  for (int64_t round = 1, ranges = 0;; ++round) {
    co_await Sleep(kPauseNs + ranges * kPausePerRangeNs);
    const ClusterReport cluster = co_await options_.survey();
    ranges = std::ssize(cluster.health.ranges);
    problem_metric_.SetReported(FindProblems(cluster, NowS()));
    // The view asks all nodes, so one node reads it for all.
    const auto first = std::ranges::find_if(cluster.nodes, &NodeReport::serves);
    if (first == cluster.nodes.end() || first->node != self || cluster.health.HasLostCatalog()) {
      problem_metric_.SetQueried({});
    } else if (round % kRoundsPerQuery == 0) {
      // Stop waits for the scope, so that the session is closed before the node goes.
      absl::MutexLock lock(&mu_);
      if (!stopped_) scope_.Spawn(executor, QueryProblems());
    }
  }
}

Task<sql::SqlStatus> Console::FindDatabase(Login* login, std::string peer) {
  std::vector<std::string> databases = {"defaultdb", "postgres"};
  const size_t usual = databases.size();
  if (login->user == auth::kAdministrator) {
    // No session can be opened then, and the pages that root has come for need none.
    const ClusterReport cluster = co_await options_.survey();
    login->database = databases[0];
    if (cluster.health.HasLostCatalog()) co_return sql::SqlStatus();
  }
  for (size_t i = 0;; ++i) {
    auto queries = co_await sessions_.Open(login, databases[i], peer);
    if (queries.has_value()) {
      co_await sessions_.Close(*std::move(queries));
      login->database = databases[i];
      co_return sql::SqlStatus();
    }
    const bool depends_on_database =
        queries.error().sqlstate == sql::sqlstate::kInvalidAuthorization ||
        queries.error().sqlstate == sql::sqlstate::kInsufficientPrivilege ||
        queries.error().sqlstate == sql::sqlstate::kInvalidCatalogName;
    if (depends_on_database && i + 1 == usual) {
      const std::vector<std::string> others = co_await DatabasesOf(login->user, peer);
      databases.insert(databases.end(), others.begin(), others.end());
    }
    if (!depends_on_database || i + 1 == databases.size()) co_return queries.error();
  }
}

Task<void> Console::WatchPasswords() {
  // Stop waits for the nap.
  constexpr int64_t kNapNs = 200'000'000;
  constexpr int kNapsPerCheck = 25;
  for (int naps = 1;; ++naps) {
    co_await Sleep(kNapNs);
    {
      absl::MutexLock lock(&mu_);
      if (stopped_) co_return;
    }
    if (naps < kNapsPerCheck) continue;
    naps = 0;
    const auto passwords = logins_.Passwords(options_.clock->MonotonicNs());
    for (const auto& password : passwords) {
      const std::optional<sql::LoginSecret> secret = co_await FindSecretSoon(password.first);
      if (!secret.has_value()) break;
      if (Admits(*secret, password.second)) continue;
      logins_.EndAllWith(password.second, password.first);
      LOG_INFO("console: logins ended user={}", absl::CEscape(password.first));
    }
  }
}

Task<http::Response> Console::LogIn(http::Request request) {
  Login login{.user = FieldOf(request.body, "user"), .database = {}, .verifier = {}};
  login.user.resize(utf8::Truncate(login.user, sql::kNameLengthMax).size());
  const login::Decision decision =
      co_await Admit(&login, FieldOf(request.body, "password"), request.peer);
  if (decision.denial.has_value()) {
    const auto& [error, why] = *decision.denial;
    refused_->Increment();
    if (MayLogRefusal()) {
      const bool adds_reason = !why.empty() && why != error.message;
      LogConsoleLogin(login.user, request.peer, /*is_refused=*/true,
                      adds_reason ? error.message + ": " + why : error.message);
    }
    const bool is_wrong = error.sqlstate == sql::sqlstate::kInvalidPassword;
    co_return LoginPage(is_wrong ? "Wrong role name or password." : error.message,
                        FieldOf(request.body, "next"));
  }
  LogConsoleLogin(login.user, request.peer, /*is_refused=*/false, decision.identity);
  if (!login.verifier.empty()) {
    Executor* const executor = co_await CurrentExecutor{};
    absl::MutexLock lock(&mu_);
    if (!stopped_ && !std::exchange(watches_passwords_, true)) {
      scope_.Spawn(executor, WatchPasswords());
    }
  }
  const std::string id = logins_.Begin(std::move(login), options_.clock->MonotonicNs());
  http::Response response = Redirect(OwnAddress(FieldOf(request.body, "next")));
  constexpr int64_t kHourS = 3600;
  response.headers.emplace_back("Set-Cookie", CookieWith(id, request, Logins::kHours * kHourS));
  co_return response;
}

Task<http::Response> Console::Show(http::Request request, Login login) {
  const Route* const route = FindRoute(request.path);
  if (route == nullptr) co_return Redirect("/");
  Page page(std::string(route->item.label), login.token);
  Visit visit(&options_, &sessions_, &request, &login, &page);
  co_await visit.Begin();
  if (request.posts && route->show == ShowSessions) {
    Notice outcome = co_await SignalSession(&visit);
    logins_.SetNotice(login.id, std::move(outcome));
    co_await visit.End();
    // Otherwise a reload would signal the session's next statement.
    co_return Redirect(request.path);
  }
  if (!login.notice.text.empty()) {
    page.Paragraph(login.notice.text, login.notice.is_failure ? "bad" : "good");
    logins_.SetNotice(login.id, {});
  }
  co_await route->show(&visit);
  co_await visit.End();
  std::vector<MenuItem> menu(std::size(kRoutes));
  std::ranges::transform(kRoutes, menu.begin(), &Route::item);
  co_return http::Response{.content_type = "text/html; charset=utf-8",
                           .body = page.Finish(menu, request.path, login.user)};
}

}  // namespace steno::console
