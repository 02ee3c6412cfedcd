#include "net/pgclient/connector.h"

#include <libpq-fe.h>
#include <poll.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "net/tcp/name_lookup.h"
#include "sql/types/errors.h"

namespace steno::pgclient {
namespace {

using sql::SqlError;
using sql::SqlResult;
using sql::SqlStatus;
using PgResult = std::unique_ptr<PGresult, decltype(&PQclear)>;

constexpr int64_t kNapUsMin = 1'000;
constexpr int64_t kNapUsMax = 16'000;
constexpr int64_t kConnectUsMax = 15'000'000;

// One statement, because the replication connections of some releases of PostgreSQL 12 and
// earlier refuse several in one query.
constexpr char kSessionSetup[] =
    "SELECT pg_catalog.set_config(name, setting, false) FROM (VALUES ('DateStyle', 'ISO'), "
    "('IntervalStyle', 'postgres'), ('extra_float_digits', '3'), ('TimeZone', 'UTC'), "
    "('bytea_output', 'hex'), ('search_path', ''), ('statement_timeout', '0'), "
    "('idle_in_transaction_session_timeout', '0'), ('idle_session_timeout', '0'), "
    "('lock_timeout', '0'), ('transaction_timeout', '0')) AS settings (name, setting) "
    "WHERE pg_catalog.current_setting(name, true) IS NOT NULL";

std::string OneLine(const char* message) {
  return absl::StrReplaceAll(absl::StripAsciiWhitespace(message), {{"\n\t", " "}, {"\n", " "}});
}

using ConnectionOptions = std::map<std::string, std::string>;

ConnectionOptions OptionsOf(PGconn* conn) {
  ConnectionOptions values;
  PQconninfoOption* const options = PQconninfo(conn);
  for (const PQconninfoOption* one = options; one != nullptr && one->keyword != nullptr; ++one) {
    if (one->val != nullptr) values[one->keyword] = one->val;
  }
  PQconninfoFree(options);
  return values;
}

PGconn* StartWith(const ConnectionOptions& options) {
  std::vector<const char*> names;
  std::vector<const char*> values;
  for (const auto& [name, value] : options) {
    names.push_back(name.c_str());
    values.push_back(value.c_str());
  }
  names.push_back(nullptr);
  values.push_back(nullptr);
  return PQconnectStartParams(names.data(), values.data(), /*expand_dbname=*/0);
}

// An element of libpq's lists of hosts. Each part may be empty.
struct PublisherHost {
  std::string name;
  std::string address;
  std::string port;

  friend bool operator==(const PublisherHost&, const PublisherHost&) = default;
  // Whether libpq, which fills in the empty parts, may be trying this one.
  bool Covers(const PublisherHost& current) const {
    return (name.empty() || name == current.name) &&
           (address.empty() || address == current.address) &&
           (port.empty() || port == current.port);
  }
};

PublisherHost CurrentHostOf(const PGconn* conn) {
  const auto text = [](const char* value) { return std::string(value == nullptr ? "" : value); };
  return {text(PQhost(conn)), text(PQhostaddr(conn)), text(PQport(conn))};
}

std::vector<PublisherHost> HostsOf(ConnectionOptions options) {
  std::vector<std::string> names = absl::StrSplit(options["host"], ',');
  std::vector<std::string> addresses = absl::StrSplit(options["hostaddr"], ',');
  std::vector<std::string> ports = absl::StrSplit(options["port"], ',');
  std::vector<PublisherHost> hosts(std::max(names.size(), addresses.size()));
  names.resize(hosts.size());
  addresses.resize(hosts.size());
  // A single port applies to all hosts.
  ports.resize(hosts.size(), std::string(ports[0]));
  for (size_t i = 0; i < hosts.size(); ++i) hosts[i] = {names[i], addresses[i], ports[i]};
  return hosts;
}

void SetHosts(const std::vector<PublisherHost>& hosts, ConnectionOptions* options) {
  const auto join = [&hosts](std::string PublisherHost::* part) {
    return absl::StrJoin(hosts, ",", [part](std::string* out, const PublisherHost& host) {
      out->append(host.*part);
    });
  };
  (*options)["host"] = join(&PublisherHost::name);
  (*options)["hostaddr"] = join(&PublisherHost::address);
  (*options)["port"] = join(&PublisherHost::port);
}

// How long to wait for a host before the next one is tried.
int64_t HostTimeoutUs(PGconn* conn) {
  constexpr int kSecondsMin = 2;  // as in libpq
  int seconds = 0;
  if (!absl::SimpleAtoi(OptionsOf(conn)["connect_timeout"], &seconds) || seconds <= 0) {
    return kConnectUsMax;
  }
  return int64_t{std::max(seconds, kSecondsMin)} * 1'000'000;
}

class LibpqConnection final : public sql::SourceConnection {
 public:
  LibpqConnection(PGconn* conn, std::function<SqlStatus()> check_cancel)
      : check_cancel_(std::move(check_cancel)) {
    Adopt(conn);
  }
  LibpqConnection(const LibpqConnection&) = delete;
  ~LibpqConnection() override { PQfinish(conn_); }

  // In non-blocking mode, libpq tries the next host after an error, but has no timeout.
  Task<SqlStatus> Establish() {
    const int64_t timeout_us = HostTimeoutUs(conn_);
    PostgresPollingStatusType state = PGRES_POLLING_WRITING;
    bool has_others = true;
    for (int64_t waited_us = 0; state != PGRES_POLLING_OK;) {
      if (state == PGRES_POLLING_FAILED || PQstatus(conn_) == CONNECTION_BAD) {
        co_return Broken("could not connect to the publisher: ");
      }
      pollfd ready{PQsocket(conn_), state == PGRES_POLLING_READING ? short{POLLIN} : short{POLLOUT},
                   0};
      if (poll(&ready, 1, 0) > 0) {
        const PublisherHost host = CurrentHostOf(conn_);
        state = PQconnectPoll(conn_);
        if (CurrentHostOf(conn_) != host) waited_us = 0;
        continue;
      }
      if (waited_us > timeout_us && has_others) {
        has_others = co_await TryOtherHosts();
        if (has_others) {
          state = PGRES_POLLING_WRITING;
          waited_us = 0;
          continue;
        }
      }
      if (waited_us > std::max(timeout_us, kConnectUsMax)) {
        co_return Broken("timeout connecting to the publisher: ");
      }
      const SqlStatus goes_on = co_await Nap(&waited_us);
      CO_RETURN_IF_ERROR(goes_on);
    }
    if (PQsetnonblocking(conn_, 1) != 0) co_return Broken();
    co_return SqlStatus();
  }

  Task<SqlResult<sql::SourceRows>> Query(std::string sql) override {
    if (PQsendQuery(conn_, sql.c_str()) == 0) co_return Broken();
    co_return co_await ReadResults();
  }

  Task<SqlResult<CopyData>> Receive(int64_t wait_us) override {
    constexpr int kYieldEvery = 256;
    if (++received_ % kYieldEvery == 0) co_await Yield();
    CO_RETURN_IF_ERROR(check_cancel_());
    CopyData data;
    int64_t waited_us = 0;
    for (bool consumed = false;; consumed = !consumed) {
      char* buffer = nullptr;
      const int size = PQgetCopyData(conn_, &buffer, /*async=*/1);
      if (size > 0) {
        data.message.emplace(buffer, static_cast<size_t>(size));
        PQfreemem(buffer);
        co_return data;
      }
      if (size < 0) break;
      if (!consumed) {
        CO_RETURN_IF_ERROR(Exchange());
        continue;
      }
      if (IsReadable()) continue;
      if (waited_us >= wait_us) co_return data;
      const SqlStatus goes_on = co_await Nap(&waited_us);
      CO_RETURN_IF_ERROR(goes_on);
    }
    const auto end = co_await ReadResults();
    CO_RETURN_IF_ERROR(end);
    data.ended = true;
    co_return data;
  }

  SqlStatus Send(std::string_view message) override {
    const int queued = PQputCopyData(conn_, message.data(), static_cast<int>(message.size()));
    return queued < 0 || PQflush(conn_) < 0 ? Broken() : SqlStatus();
  }

 private:
  void Adopt(PGconn* conn) {
    PQfinish(std::exchange(conn_, conn));
    PQsetNoticeReceiver(conn_, [](void*, const PGresult*) {}, nullptr);
  }

  // Starts again without the address that libpq is trying. Returns false if there is no other.
  Task<bool> TryOtherHosts() {
    ConnectionOptions options = OptionsOf(conn_);
    std::vector<PublisherHost> hosts = HostsOf(options);
    const PublisherHost current = CurrentHostOf(conn_);
    auto place = std::ranges::find_if(
        hosts, [&current](const PublisherHost& host) { return host.Covers(current); });
    if (place == hosts.end()) co_return false;
    const bool is_name = place->address.empty() && !current.address.empty();
    place = hosts.erase(place);
    if (is_name) {
      const std::vector<std::string> addresses = co_await AddressesOf(current.name);
      for (const std::string& address : addresses) {
        if (address == current.address) continue;
        place = hosts.insert(place, {current.name, address, current.port}) + 1;
      }
    }
    if (hosts.empty()) co_return false;
    SetHosts(hosts, &options);
    Adopt(StartWith(options));
    co_return true;
  }

  // Returns none if the name cannot be resolved soon.
  static Task<std::vector<std::string>> AddressesOf(std::string name) {
    const tcp::NameLookup lookup(name);
    for (int64_t waited_us = 0; waited_us < 2'000 * tcp::NameLookup::kPatienceMs;
         waited_us += kNapUsMax) {
      const std::optional<tcp::NameLookup::Answer> answer = lookup.Poll();
      if (answer.has_value()) co_return answer->value_or(tcp::Resolved()).addresses;
      co_await Sleep(kNapUsMax * 1000);
    }
    co_return std::vector<std::string>();
  }

  SqlError Broken(const std::string& what = "lost the connection to the publisher: ") const {
    return sql::errors::Make(sql::sqlstate::kConnectionFailure,
                             what + OneLine(PQerrorMessage(conn_)));
  }

  bool IsReadable() const {
    pollfd ready{PQsocket(conn_), POLLIN, 0};
    return poll(&ready, 1, 0) > 0;
  }

  SqlStatus Exchange() {
    return PQflush(conn_) < 0 || PQconsumeInput(conn_) == 0 ? Broken() : SqlStatus();
  }

  Task<SqlStatus> Nap(int64_t* waited_us) {
    const int64_t nap_us = std::clamp(*waited_us, kNapUsMin, kNapUsMax);
    *waited_us += nap_us;
    co_await Sleep(nap_us * 1000);
    co_return check_cancel_();
  }

  // Reads up to the end of the query or the beginning of a COPY.
  Task<SqlResult<sql::SourceRows>> ReadResults() {
    SqlResult<sql::SourceRows> outcome = sql::SourceRows();
    for (int64_t waited_us = 0;;) {
      if (PQisBusy(conn_) != 0) {
        const SqlStatus exchanged = Exchange();
        // A fatal error comes before the end of the connection, and says more.
        if (!exchanged.has_value())
          co_return outcome.has_value() ? exchanged.error() : outcome.error();
      }
      if (PQisBusy(conn_) != 0) {
        const SqlStatus goes_on = co_await Nap(&waited_us);
        CO_RETURN_IF_ERROR(goes_on);
        continue;
      }
      const PgResult result(PQgetResult(conn_), &PQclear);
      if (result == nullptr) co_return outcome;
      const ExecStatusType status = PQresultStatus(result.get());
      if (status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH || status == PGRES_COPY_IN) {
        co_return sql::SourceRows();
      }
      if (outcome.has_value()) outcome = RowsOf(result.get());
      if (PQstatus(conn_) == CONNECTION_BAD && !outcome.has_value()) co_return outcome;
    }
  }

  SqlResult<sql::SourceRows> RowsOf(const PGresult* result) const {
    if (PQresultStatus(result) == PGRES_FATAL_ERROR) {
      const char* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
      const char* const message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
      if (state == nullptr || message == nullptr) return Broken();
      return sql::errors::Make(state, std::string("on the publisher: ") + message);
    }
    sql::SourceRows rows(PQntuples(result));
    for (int row = 0; row < std::ssize(rows); ++row) {
      for (int column = 0; column < PQnfields(result); ++column) {
        std::optional<std::string>& value = rows[row].emplace_back();
        if (PQgetisnull(result, row, column) == 0) value = PQgetvalue(result, row, column);
      }
    }
    return rows;
  }

  PGconn* conn_ = nullptr;
  const std::function<SqlStatus()> check_cancel_;
  uint64_t received_ = 0;
};

class Connector final : public sql::SourceConnector {
 public:
  SqlStatus Validate(const std::string& connection) const override {
    PQconninfoOption* const options = PQconninfoParse(connection.c_str(), nullptr);
    // libpq's message may quote the password.
    if (options == nullptr) return sql::errors::SyntaxError("invalid connection string syntax", 0);
    PQconninfoFree(options);
    return {};
  }

  Task<SqlResult<std::unique_ptr<sql::SourceConnection>>> Connect(
      sql::SourceOptions options) override {
    auto connection = std::make_unique<LibpqConnection>(Start(options), options.check_cancel);
    const SqlStatus established = co_await connection->Establish();
    CO_RETURN_IF_ERROR(established);
    const auto prepared = co_await connection->Query(kSessionSetup);
    CO_RETURN_IF_ERROR(prepared);
    co_return std::unique_ptr<sql::SourceConnection>(std::move(connection));
  }

 private:
  // The connection string overrides what stands before it.
  static PGconn* Start(const sql::SourceOptions& options) {
    const char* const names[] = {
        "keepalives_idle", "keepalives_interval", "keepalives_count",          "dbname",
        "replication",     "client_encoding",     "fallback_application_name", nullptr};
    const char* const values[] = {"30",
                                  "10",
                                  "3",
                                  options.connection.c_str(),
                                  options.replication ? "database" : "false",
                                  "UTF8",
                                  options.application_name.c_str(),
                                  nullptr};
    return PQconnectStartParams(names, values, /*expand_dbname=*/1);
  }
};

}  // namespace

sql::SourceConnector* LibpqConnector() {
  static auto* const connector = new Connector();
  return connector;
}

}  // namespace steno::pgclient
