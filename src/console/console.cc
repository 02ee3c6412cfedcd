#include "console/console.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/time/clock.h"
#include "auth/verifier.h"
#include "base/log.h"
#include "console/bundle.h"
#include "console/visit.h"
#include "sql/activity/process_id.h"
#include "sql/types/sqlstate.h"

namespace steno::console {
namespace {

constexpr int64_t kSecretNsMax = 1'000'000'000;

constexpr std::string_view kBundlePath = "/debug/bundle";

using Menu = std::vector<std::pair<std::string, std::string>>;

const Menu& MenuOf() {
  static const auto* const menu =
      new Menu{{"Overview", "/"}, {"Charts", "/charts"},         {"Map", "/map"},
               {"Keys", "/keys"}, {"Statements", "/statements"}, {"Sessions", "/sessions"},
               {"Data", "/data"}, {"Operations", "/operations"}};
  return *menu;
}

bool IsKnown(std::string_view path) {
  return path == "/login" || path == "/logout" || path == "/style.css" || path == kBundlePath ||
         std::ranges::count(MenuOf(), path, &Menu::value_type::second) > 0;
}

// With __Host- a browser keeps it for this host alone, but only where it is sent encrypted.
std::string_view CookieName(bool encrypted) {
  return encrypted ? "__Host-steno" : "steno";
}

std::string CookieWith(std::string_view value, bool encrypted, int64_t age_s) {
  return fmt::format("{}={}; Path=/; Max-Age={}; HttpOnly; SameSite=Strict{}",
                     CookieName(encrypted), value, age_s, encrypted ? "; Secure" : "");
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
                                             "Attempts to log in to the console that failed.")) {}

Console::~Console() = default;

Task<http::Response> Console::Answer(http::Request request) {
  http::Response response;
  const bool encrypted = request.encrypted;
  std::string id = CookieOf(request.cookie, CookieName(encrypted));
  std::optional<Login> login = logins_.Find(id, options_.clock->MonotonicNs());
  if (login.has_value() && !co_await IsLoggedIn(*login)) {
    logins_.End(id);
    login = std::nullopt;
  }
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
    response = LoginPage("");
  } else if (request.path == kBundlePath) {
    // With --insecure anyone can log in as root.
    const bool root = options_.insecure || request.certified_role == "root" ||
                      (login.has_value() && login->user == "root");
    response = Refuse(403, "only root may download the debug bundle");
    if (root) response = co_await Bundle();
  } else if (!login.has_value()) {
    response = Redirect("/login");
  } else if (request.posts && !auth::SameSecret(FieldOf(request.body, "token"), login->token)) {
    response = Refuse(403, "invalid form token: reload the page and try again");
  } else if (request.path == "/logout" && request.posts) {
    logins_.End(id);
    response = Redirect("/login");
    response.headers.emplace_back("Set-Cookie", CookieWith("", encrypted, 0));
  } else {
    Visit visit{std::move(request), *login, std::move(id), nullptr, nullptr};
    response = co_await Show(std::move(visit));
  }
  Protect(&response);
  co_return response;
}

Task<http::Response> Console::Bundle() {
  monitor::Tables tables = co_await options_.monitor->Read(BundleTables(), /*window_s=*/0);
  http::Response response{.content_type = "application/x-tar",
                          .body = MakeBundle(std::move(tables), NowS())};
  response.headers.emplace_back("Content-Disposition", "attachment; filename=steno-debug.tar");
  co_return response;
}

http::Response Console::LoginPage(const std::string& complaint) const {
  Page page("Log in", "");
  if (!complaint.empty()) page.Paragraph(complaint, "bad");
  if (options_.insecure) {
    page.Paragraph("This node runs with --insecure, so no password is required.");
  }
  page.LoginForm(!options_.insecure);
  return {.status = complaint.empty() ? 200 : 403,
          .content_type = "text/html; charset=utf-8",
          .body = page.Finish({}, "", "")};
}

int32_t Console::NextProcess() {
  constexpr uint32_t kOwnSessions = sql::kFirstWorkerSession - sql::kClientSessionsMax - 1;
  const uint32_t number = sql::kClientSessionsMax + 1 + next_session_++ % kOwnSessions;
  return static_cast<int32_t>(options_.sessions->ProcessIdBase() | number);
}

void Console::Stop() {
  {
    absl::MutexLock lock(&mu_);
    stopped_ = true;
    for (Queries* queries : asking_) queries->Cancel();
  }
  while (scope_.size() > 0) absl::SleepFor(absl::Milliseconds(1));
}

Task<std::optional<sql::LoginSecret>> Console::FindSecretSoon(std::string user) {
  const Promise<std::optional<sql::LoginSecret>> read;
  Executor* const executor = co_await CurrentExecutor{};
  {
    absl::MutexLock lock(&mu_);
    if (stopped_) co_return std::nullopt;
    scope_.Spawn(executor, ReadSecret(options_.sessions, std::move(user), read));
  }
  const TimerId timer = executor->PostAfter(kSecretNsMax, [read] { read.Set(std::nullopt); });
  std::optional<sql::LoginSecret> secret = co_await read.GetFuture();
  executor->CancelTimer(timer);
  co_return secret;
}

Task<bool> Console::IsLoggedIn(Login login) {
  if (login.verifier.empty()) co_return true;
  const std::optional<sql::LoginSecret> secret = co_await FindSecretSoon(std::move(login.user));
  // Who comes to see why nothing can be read gets what can be told without.
  if (!secret.has_value()) co_return true;
  co_return secret->why_not.empty() && auth::SameSecret(secret->verifier, login.verifier);
}

Task<std::optional<std::string>> Console::CheckPassword(std::string user, std::string password,
                                                        std::string peer, std::string* why) {
  const std::string who = HostOf(peer) + " " + user;
  std::optional<int64_t> wait_ns;
  {
    absl::MutexLock lock(&mu_);
    wait_ns = brake_.Enter(who, options_.clock->MonotonicNs());
  }
  if (!wait_ns.has_value()) co_return std::nullopt;
  if (*wait_ns > 0) co_await Sleep(*wait_ns);
  const auto secret = co_await options_.sessions->FindSecret(user);
  if (!secret.has_value()) {
    *why = secret.error().message;
    co_return std::nullopt;
  }
  const auto verifier = auth::ParseVerifier(secret->verifier);
  bool right = false;
  if (verifier.has_value()) {
    const auth::Verifier made =
        auth::MakeVerifier(auth::Prepare(password), verifier->salt, verifier->iterations);
    right = secret->why_not.empty() && auth::SameSecret(made.stored_key, verifier->stored_key);
  }
  absl::MutexLock lock(&mu_);
  if (right) {
    brake_.Succeed(who);
    co_return secret->verifier;
  }
  brake_.Fail(who, options_.clock->MonotonicNs());
  co_return std::nullopt;
}

Task<sql::SqlStatus> Console::FindDatabase(Login* login, std::string peer) {
  for (const char* database : {"defaultdb", "postgres"}) {
    auto queries =
        co_await Queries::Open(options_.sessions, login->user, database, NextProcess(), peer);
    if (queries.has_value()) {
      co_await (*queries)->Close();
      login->database = database;
      co_return sql::SqlStatus();
    }
    const bool last = std::string_view(database) == "postgres";
    if (last || queries.error().sqlstate != sql::sqlstate::kInsufficientPrivilege) {
      co_return queries.error();
    }
  }
  co_return sql::SqlStatus();
}

Task<http::Response> Console::LogIn(http::Request request) {
  Login login{.user = FieldOf(request.body, "user"), .database = {}, .verifier = {}};
  const std::string password = FieldOf(request.body, "password");
  const std::string shown = absl::CEscape(login.user.substr(0, 64));
  std::string why = "Wrong role name or password.";
  bool right = options_.insecure;
  if (!right) {
    const auto verifier = co_await CheckPassword(login.user, password, request.peer, &why);
    right = verifier.has_value();
    login.verifier = verifier.value_or("");
  }
  if (right) {
    // Whether it may come in at all.
    const sql::SqlStatus found = co_await FindDatabase(&login, request.peer);
    right = found.has_value();
    if (!right) why = found.error().message;
  }
  if (!right) {
    refused_->Increment();
    LOG_WARN("console: login refused user={} peer={}", shown, request.peer);
    co_return LoginPage(why);
  }
  LOG_INFO("console: login user={} peer={}", shown, request.peer);
  const std::string id = logins_.Begin(std::move(login), options_.clock->MonotonicNs());
  http::Response response = Redirect("/");
  constexpr int64_t kHourS = 3600;
  response.headers.emplace_back("Set-Cookie",
                                CookieWith(id, request.encrypted, Logins::kHours * kHourS));
  co_return response;
}

Task<http::Response> Console::Show(Visit visit) {
  using Shower = Task<void> (Console::*)(Visit*);
  static const auto* const showers =
      new std::map<std::string, Shower, std::less<>>{{"/", &Console::ShowOverview},
                                                     {"/charts", &Console::ShowCharts},
                                                     {"/map", &Console::ShowMap},
                                                     {"/keys", &Console::ShowKeys},
                                                     {"/statements", &Console::ShowStatements},
                                                     {"/sessions", &Console::ShowSessions},
                                                     {"/data", &Console::ShowData},
                                                     {"/operations", &Console::ShowOperations}};
  const auto shower = showers->find(visit.request.path);
  if (shower == showers->end()) co_return Redirect("/");
  std::string title;
  for (const auto& [label, address] : MenuOf()) {
    if (address == visit.request.path) title = label;
  }
  visit.page = std::make_unique<Page>(title, visit.login.token);
  std::string database = FieldOf(visit.request.query, "database");
  if (database.empty()) database = visit.login.database;
  std::string user = visit.login.user;
  std::string peer = visit.request.peer;
  auto queries = co_await Queries::Open(options_.sessions, std::move(user), std::move(database),
                                        NextProcess(), std::move(peer));
  if (queries.has_value()) {
    visit.queries = *std::move(queries);
    {
      absl::MutexLock lock(&mu_);
      asking_.insert(visit.queries.get());
      if (stopped_) visit.queries->Cancel();
    }
    co_await (this->*shower->second)(&visit);
    {
      absl::MutexLock lock(&mu_);
      asking_.erase(visit.queries.get());
    }
    co_await visit.queries->Close();
  } else {
    visit.page->Paragraph(queries.error().message, "bad");
    // What the nodes say helps most where no statement can be answered.
    const std::string& path = visit.request.path;
    const bool needs_no_sql = path == "/" || path == "/charts" || path == "/map";
    if (needs_no_sql && visit.login.user == "root") co_await (this->*shower->second)(&visit);
  }
  co_return http::Response{
      .content_type = "text/html; charset=utf-8",
      .body = visit.page->Finish(MenuOf(), visit.request.path, visit.login.user)};
}

}  // namespace steno::console
