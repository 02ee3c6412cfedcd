// One client's connection: from the first byte to the last.
//
//   handshake ──► session ──► serve: message ─► handler ─► ... ─► Terminate, end of stream, drain
//       │                        │  ▲
//       └─► cancel request       │  └── idle: output sent, buffers small, reading
//                                └── after an error in the extended protocol: skip to Sync
//
// Everything runs in one coroutine. Other threads may look (activity) and poke (Cancel, Drain,
// TerminateByAdmin, Abort); what they touch is atomic or under mu_. Errors that the wire itself
// finds (malformed or oversized messages) are answered here, and fail the session's transaction as
// any other does.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "net/pgwire/channel.h"
#include "net/pgwire/client_sink.h"
#include "net/pgwire/message_decoder.h"
#include "net/pgwire/rows.h"
#include "net/pgwire/session_limit.h"
#include "net/tcp/socket.h"
#include "net/tls/credentials.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "sql/session/session.h"

namespace steno::login {
class Authenticator;
}

namespace steno::pgwire {

// Who wanted to come in, and what became of it.
struct Login {
  std::string user;
  std::string peer;
  std::string_view method;    // "certificate", "scram-sha-256", "oauth", "jwt"
  std::string why_not;        // empty: he is in
  std::string identity = {};  // in the token or certificate that a login rule has accepted
  std::string database = {};
  uint32_t process_id = 0;
};

// What a connection needs of its server. Thread-safe.
class ConnectionHost {
 public:
  virtual ~ConnectionHost() = default;
  // Null: nothing is encrypted.
  virtual tls::Credentials* credentials() = 0;
  // Whether clients are who they say they are.
  virtual bool insecure() const = 0;
  virtual sql::SessionFactory* sessions() = 0;
  // REQUIRES: not insecure().
  virtual login::Authenticator* authenticator() = 0;
  // For the log; the second of what was asked for without the right to it.
  virtual void NoteLogin(const Login& login) = 0;
  // The client may log in, but gets no session, for example because its database is unknown.
  virtual void NoteRefusedSession(const Login& login, const std::string& sqlstate) = 0;
  virtual void NoteDenial(const Login& login, const std::string& error) = 0;
  virtual SessionLimit& session_limit() = 0;
  // Moves `socket` to the executor of statements, and runs `task` there.
  virtual Task<void> RunOnWorkers(tcp::Socket* socket, Task<void> task) = 0;
  // Cancels the statement of the connection with that key, if there is one.
  virtual void CancelByKey(uint32_t process_id, uint32_t secret_key) = 0;
};

using ErrorClasses = std::map<std::string, metrics::Counter*, std::less<>>;

// What connections count together.
struct ConnectionCounters {
  metrics::Counter* bytes_received;
  metrics::Counter* bytes_sent;
  metrics::Counter* statements;  // that have ended well
  metrics::Counter* errors;
  // The same by the class of their SQLSTATE; others are counted as "other".
  const ErrorClasses* errors_by_class;
  // From the first message of what a client sends at once to the last answer, in nanoseconds.
  metrics::Histogram* latency_ns;
  const Clock* clock;
};

struct ConnectionKey {
  uint32_t process_id = 0;
  uint32_t secret_key = 0;
};

class Connection {
 public:
  // All outlive the connection.
  Connection(ConnectionHost* host, tcp::Socket* socket, ConnectionKey key,
             const ConnectionCounters& counters);
  Connection(const Connection&) = delete;

  // Serves the client until it leaves or is told to; the session is closed then. To be called once.
  Task<void> Run();

  // --- Thread-safe ---
  const ConnectionKey& key() const { return key_; }
  // Whether the client has become a session.
  bool started() const { return started_.load(std::memory_order_relaxed); }
  // A number that changes whenever the connection begins and ends waiting for its client's next
  // message; odd while it does not wait.
  uint64_t activity() const { return activity_.load(std::memory_order_seq_cst); }
  // Ends the running statement with 57014.
  void Cancel();
  // The client is told 57P01 and disconnected as soon as it has no transaction open.
  void Drain();
  // Cancels, and as soon as what runs has ended, or its commit is decided, the client is told 57P01
  // and disconnected. A statement that begins right now may miss it: to be called again.
  void TerminateByAdmin();
  // Cancels and disconnects.
  void Abort();
  // Cancels if the client has hung up.
  void CancelIfPeerClosed();
  // See tcp::Socket::PeerSilent.
  bool PeerSilent(int64_t silence_ms) const;
  // Disconnects a client that is gone without a word, so that its locks do not stay.
  void AbortVanished();

 private:
  enum class Next { kGoOn, kEnd };

  // Handshake.
  Task<bool> Handshake();
  // Shakes hands by TLS, of which the client has said `received` already. False: it has to go.
  Task<bool> Encrypt(std::string received);
  bool RefuseAsTooMany();
  Task<bool> OpenSession(const StartupMessage& startup);
  bool CheckStartup(const StartupMessage& startup);

  // Returns false if the client must be disconnected. Sets what the session knows of the login.
  Task<bool> Authenticate(sql::SessionOptions* options);
  // Tells the client and the log. False.
  bool Refuse(const sql::SqlError& error);

  // Messages.
  Task<void> ServeAndFinish();
  Task<void> Finish();
  Task<void> Serve();
  Task<bool> WaitForMessage(Received* received);
  Task<Next> Handle(const Received& received);
  Task<Next> HandleFrame(const Frame& frame);
  Task<Next> End(sql::SqlError error);
  Task<Next> GoOn();
  Task<Next> RefuseMessage(char type, sql::SqlError error);
  Task<Next> Dispatch();

  // In quick_answer.cc. Answers message_, and those that belong to it, where the session can do so
  // at once. False: nothing was done.
  bool AnswerAtOnce();
  bool AnswerQuery(const Query& message);
  // `parse`: the Parse before it, behind which `bind_bytes` have it; null: there was none.
  bool AnswerSequence(const Parse* parse, const Bind& bind, size_t bind_bytes);
  // `described`: the columns are told, too. False: a row cannot be sent, and nothing was written.
  bool WriteAnswer(const ResultFormats& formats, bool described);
  Task<Next> SendAnswer();
  // Once what it lacks has come from another node.
  Task<Next> AnswerSoon();

  Task<void> OnQuery(const Query& message);
  Task<void> OnParse(const Parse& message);
  Task<void> OnBind(const Bind& message);
  Task<void> OnDescribe(const Describe& message);
  Task<void> OnExecute(const Execute& message);
  Task<void> OnClose(const Close& message);
  Task<void> OnFunctionCall(const FunctionCall& message);
  Task<void> OnSync();

  // Makes the writer use the session's current encoding, and returns it.
  const sql::TextEncoding* FollowEncoding();
  // Answers the error of a statement.
  void Fail(const sql::SqlError& error);
  // Answers an error of the extended protocol: what follows up to Sync is skipped.
  void FailExtended(const sql::SqlError& error);
  // An error that ends the connection.
  void Fatal(const sql::SqlError& error);
  Task<void> Ready();
  void WriteReady();
  // What the client has listened for, while no transaction is open. Whether there was any.
  bool TellNotifications();
  const ResultFormats& FormatsOf(const std::string& portal) const;

  ConnectionHost* const host_;
  tcp::Socket* const socket_;
  const ConnectionKey key_;
  const ConnectionCounters counters_;
  Channel channel_;
  MessageParser parser_;
  MessageDecoder decoder_;
  FrontendMessage message_;  // the one being dispatched
  ClientSink sink_;
  Login login_;
  absl::Mutex mu_;
  // Set and reset by the coroutine; others use it under mu_.
  std::unique_ptr<sql::Session> session_ ABSL_PT_GUARDED_BY(mu_);
  sql::Session* serving_ = nullptr;  // session_, for the coroutine
  std::atomic<bool> started_ = false;
  std::atomic<bool> draining_ = false;
  std::atomic<bool> shut_reads_ = false;  // by Drain
  std::atomic<bool> terminated_ = false;
  std::atomic<bool> between_transactions_ = false;
  std::atomic<uint64_t> activity_ = 1;
  std::optional<int64_t> busy_since_ns_;  // of the client's messages that are being answered

  sql::QuickAnswer answer_;  // kept for its memory
  bool skip_to_sync_ = false;
  bool cut_short_ = false;  // by TerminateByAdmin or transaction_timeout, which Serve reports
  bool ready_ = true;       // ReadyForQuery is the last that the client was told
  bool was_ready_ = true;   // before the message that is being dispatched
  const ResultFormats text_formats_;
  ResultFormats unnamed_portal_;
  std::map<std::string, ResultFormats, std::less<>> named_portals_;
};

}  // namespace steno::pgwire
