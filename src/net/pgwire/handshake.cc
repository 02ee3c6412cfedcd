// Connection: what happens before the first query.
#include <fmt/format.h>

#include <algorithm>

#include "base/log.h"
#include "base/utf8.h"
#include "net/pgwire/connection.h"
#include "net/pgwire/login_dialogue.h"
#include "sql/types/errors.h"
#include "sql/types/type.h"

namespace steno::pgwire {
namespace {

using sql::errors::Make;
namespace sqlstate = sql::sqlstate;

// Options that begin so belong to the protocol, not to the session.
constexpr std::string_view kProtocolOptionPrefix = "_pq_.";
// How TLS begins; no startup packet is so long that it would.
constexpr char kTlsHandshake = '\x16';

bool IsTrue(std::string_view value) {
  return value == "true" || value == "on" || value == "yes" || value == "1";
}

void NegotiateVersion(const StartupMessage& startup, BackendWriter* writer) {
  std::vector<std::string_view> unknown;
  for (const auto& [name, value] : startup.parameters) {
    if (name.starts_with(kProtocolOptionPrefix)) unknown.push_back(name);
  }
  if (startup.version != kProtocol30 || !unknown.empty()) {
    writer->NegotiateProtocolVersion(kProtocol30, unknown);
  }
}

// Cuts the name of a role or database as CREATE does. Authentication, login rules and the session
// must all see this name.
std::string_view AsIdentifier(std::string_view name) {
  return utf8::Truncate(name, sql::kNameLengthMax);
}

sql::SessionOptions OptionsOf(const StartupMessage& startup) {
  sql::SessionOptions options;
  for (const auto& [name, value] : startup.parameters) {
    if (name == "user") {
      options.user = AsIdentifier(value);
    } else if (name == "database") {
      options.database = AsIdentifier(value);
    } else if (name != "replication" && !name.starts_with(kProtocolOptionPrefix)) {
      options.settings[std::string(name)] = value;
    }
  }
  options.replication = startup.Parameter("replication") == "database";
  if (options.database.empty()) options.database = options.user;
  return options;
}

}  // namespace

Task<bool> Connection::Encrypt(std::string received) {
  const bool direct = !received.empty();
  auto stream = std::make_unique<tls::Stream>(host_->credentials()->CurrentForSql(), socket_);
  const absl::Status status = co_await stream->Accept(std::move(received));
  if (!status.ok()) {
    if (std::optional<std::string> name = stream->RefusedName()) {
      host_->NoteLogin({.user = *std::move(name),
                        .peer = socket_->peer(),
                        .method = "certificate",
                        .why_not = std::string(status.message())});
      co_return false;
    }
    LOG_INFO("pgwire: no encryption agreed with a client peer={} reason={}", socket_->peer(),
             std::string(status.message()));
    co_return false;
  }
  // Who begins without a question has to say that it speaks to no web server, say.
  if (direct && !stream->ProtocolAgreed()) co_return false;
  channel_.Encrypt(std::move(stream));
  co_return true;
}

Task<bool> Connection::Handshake() {
  bool asked_ssl = false;
  bool asked_gss = false;
  if (host_->credentials() != nullptr) {
    // A client may begin with TLS at once (sslnegotiation=direct).
    if (!co_await channel_.Fill()) co_return false;
    asked_ssl = channel_.received().front() == kTlsHandshake;
    if (asked_ssl && !co_await Encrypt(channel_.TakeReceived())) co_return false;
  }
  while (true) {
    Received received;
    while (!channel_.TryNextStartup(&received)) {
      if (!co_await channel_.Fill()) co_return false;
    }
    if (const auto* error = std::get_if<ProtocolError>(&received)) {
      Fatal(Make(sqlstate::kProtocolViolation, error->message()));
      co_return false;
    }
    const auto packet = ParseStartup(std::get<Frame>(received).body);
    if (!packet.has_value()) {
      Fatal(Make(sqlstate::kProtocolViolation, packet.error().message()));
      co_return false;
    }
    if (const auto* cancel = std::get_if<CancelRequest>(&*packet)) {
      host_->CancelByKey(cancel->process_id, cancel->secret_key);
      co_return false;
    }
    if (const auto* startup = std::get_if<StartupMessage>(&*packet)) {
      co_return co_await OpenSession(*startup);
    }
    // Each kind of encryption is asked for at most once; who asks on is not a client.
    bool& asked = std::holds_alternative<SslRequest>(*packet) ? asked_ssl : asked_gss;
    if (std::exchange(asked, true)) {
      Fatal(Make(sqlstate::kProtocolViolation, "repeated request for encryption"));
      co_return false;
    }
    const bool encrypts = &asked == &asked_ssl && host_->credentials() != nullptr;
    channel_.writer().buffer().push_back(encrypts ? 'S' : 'N');
    if (!co_await channel_.Flush()) co_return false;
    if (!encrypts) continue;
    // What comes before the answer is not encrypted, and may be somebody else's.
    if (!channel_.TakeReceived().empty()) {
      Fatal(Make(sqlstate::kProtocolViolation, "received unencrypted data after SSL request"));
      co_return false;
    }
    if (!co_await Encrypt("")) co_return false;
  }
}

bool Connection::CheckStartup(const StartupMessage& startup) {
  if (startup.version >> 16 != kProtocol30 >> 16) {
    Fatal(Make(sqlstate::kFeatureNotSupported,
               fmt::format("unsupported frontend protocol {}.{}: server supports 3.0 to 3.0",
                           startup.version >> 16, startup.version & 0xffff)));
  } else if (AsIdentifier(startup.Parameter("user")).empty()) {
    Fatal(Make(sqlstate::kInvalidAuthorization,
               "no PostgreSQL user name specified in startup packet"));
  } else if (IsTrue(startup.Parameter("replication"))) {
    Fatal(Make(sqlstate::kFeatureNotSupported, "physical replication is not supported")
              .WithHint("For logical replication, connect with replication=database."));
  } else if (draining_.load()) {
    Fatal(Make(sqlstate::kCannotConnectNow, "the database system is shutting down"));
  } else {
    return true;
  }
  return false;
}

bool Connection::RefuseAsTooMany() {
  host_->session_limit().CountRefusal();
  return Refuse(Make(sqlstate::kTooManyConnections, "sorry, too many clients already"));
}

bool Connection::Refuse(const sql::SqlError& error) {
  if (error.sqlstate.starts_with("28") || error.sqlstate == sqlstate::kInsufficientPrivilege) {
    login_.why_not = error.message;
    host_->NoteLogin(login_);
  } else {
    // The message can quote what the client has sent, such as a misplaced password.
    host_->NoteRefusedSession(login_, error.sqlstate);
  }
  Fatal(error);
  return false;
}

Task<bool> Connection::Authenticate(sql::SessionOptions* options) {
  if (channel_.stream() == nullptr) {
    login_.why_not = "the connection is not encrypted";
    host_->NoteLogin(login_);
    Fatal(Make(sqlstate::kInvalidAuthorization, "the server takes encrypted connections only")
              .WithHint("Connect with sslmode=verify-full and sslrootcert=ca.crt."));
    co_return false;
  }
  const login::Attempt attempt{{login_.user, login_.peer, channel_.stream()->PeerCertificate()},
                               options->database};
  LoginDialogue dialogue(&channel_, login_.user, &draining_);
  const login::Decision decision =
      co_await host_->authenticator()->Authenticate(attempt, &dialogue);
  login_.method = decision.method;
  login_.identity = decision.identity;
  if (!decision.denial.has_value()) {
    options->system_user = login::SystemUserOf(decision, attempt.client);
    co_return true;
  }
  login_.why_not = decision.denial->why;
  if (!login_.why_not.empty()) host_->NoteLogin(login_);
  if (co_await dialogue.PrepareRefusal()) Fatal(decision.denial->error);
  co_return false;
}

Task<bool> Connection::OpenSession(const StartupMessage& startup) {
  if (!CheckStartup(startup)) co_return false;
  // What comes from the client next takes the place of its first words.
  sql::SessionOptions options = OptionsOf(startup);
  NegotiateVersion(startup, &channel_.writer());
  login_ = {.user = options.user, .peer = socket_->peer(), .method = "none", .why_not = {}};
  login_.database = options.database;
  login_.process_id = key_.process_id;
  if (!host_->insecure() && !co_await Authenticate(&options)) co_return false;
  SessionLimit& limit = host_->session_limit();
  started_.store(limit.TryAcquire());
  if (!started() && !limit.MayGetReserved(login_.user)) co_return RefuseAsTooMany();
  options.process_id = static_cast<int32_t>(key_.process_id);
  options.cancel_key = key_.secret_key;
  if (const tls::Stream* const stream = channel_.stream()) {
    options.encryption = {
        .version = std::string(stream->version()),
        .cipher = std::string(stream->cipher()),
        .bits = stream->cipher_bits(),
        .certificate_of = stream->PeerCertificate().value_or(auth::Certificate()).name};
  }
  options.client_address = socket_->peer();
  options.server_address = socket_->local();
  options.terminate = [this] { TerminateByAdmin(); };
  options.wake = [this] { socket_->Interrupt(); };
  auto session = co_await host_->sessions()->Open(std::move(options));
  if (!session.has_value()) co_return Refuse(session.error());
  const auto settings = host_->sessions()->ReportedSettings(**session);
  const std::pair<std::string, std::string> superuser("is_superuser", "on");
  if (!started()) {
    started_.store(
        limit.TryAcquireReserved(login_.user, std::ranges::count(settings, superuser) > 0));
  }
  if (!started()) {
    co_await (*session)->Close();
    co_return RefuseAsTooMany();
  }
  host_->NoteLogin(login_);
  serving_ = session->get();
  {
    absl::MutexLock lock(&mu_);
    session_ = *std::move(session);
  }
  sink_.set_session(serving_);
  FollowEncoding();
  BackendWriter& writer = channel_.writer();
  writer.AuthenticationOk();
  for (const auto& [name, value] : settings) {
    writer.ParameterStatus(name, value);
  }
  writer.BackendKeyData(key_.process_id, key_.secret_key);
  writer.ReadyForQuery(TransactionStatus::kIdle);
  co_return co_await channel_.Flush();
}

}  // namespace steno::pgwire
