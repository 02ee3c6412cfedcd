#include "steno/sql_address.h"

#include <algorithm>

#include "net/rpc/rpc.h"
#include "net/tcp/address.h"
#include "steno/other_port.h"

namespace steno::tool {
namespace {

constexpr int64_t kCallMsMax = 5000;

void TakeHost(const std::string& text, shell::ConnectionOptions* connection) {
  HostAndPort address = SplitHost(text);
  if (!connection->port.empty()) address.port = connection->port;
  // A bare host with the SQL port is the common case, and needs no probe.
  const bool has_port = !SplitHost(text).port.empty();
  if (has_port && !SpeaksSql(address.host, address.port)) {
    const HostFlags admin{.certs_dir = connection->certs_dir};
    const std::optional<rpc::NodeAddress> node = ProbeNode(text, admin.certificates());
    if (node.has_value() && !node->sql.empty()) address = SplitHost(node->sql);
  }
  connection->host = address.host;
  connection->port = address.port;
}

}  // namespace

HostAndPort SplitHost(const std::string& text) {
  const bool may_have_port = text.find_first_of("/,@") == std::string::npos &&
                             (text.starts_with('[') || std::ranges::count(text, ':') == 1);
  const auto address = tcp::ParsePeerAddress(text);
  if (may_have_port && address.ok()) return {address->host, std::to_string(address->port)};
  const bool in_brackets = text.starts_with('[') && text.ends_with(']');
  return {in_brackets ? text.substr(1, text.size() - 2) : text, ""};
}

// What is no URL would be taken for the name of a database behind a Unix socket.
std::string CheckUrl(const std::string& url) {
  return shell::IsUrl(url) ? std::string()
                           : "it is not of the form postgresql://USER@HOST:PORT/DATABASE";
}

void AddSqlAddress(CLI::App* command, shell::ConnectionOptions* connection) {
  AddFlag(command, "certs-dir", connection->certs_dir,
          "Directory with ca.crt and the role's client certificate (see steno cert); the node's "
          "host name is verified")
      ->type_name("DIR");
  // Accepted because every command that talks to a node takes it.
  command->add_flag_callback(
      "--insecure", [] {},
      "Connect to a node started with --insecure (optional for SQL connections)");
  command
      ->add_option(
          "--url", connection->url,
          "postgresql://USER@HOST:PORT/DATABASE (default: $STENO_URL, or "
          "postgresql://root@127.0.0.1:5433/defaultdb); the next four flags override its parts")
      ->check(CheckUrl, "URL");
  command->add_option("-p,--port", connection->port,
                      "SQL port of the node; replaces that of --host");
  // CLI11 handles options in this order, and TakeHost needs those above.
  command->add_option_function<std::string>(
      "--host", [connection](const std::string& text) { TakeHost(text, connection); },
      "HOST or HOST:PORT of any node, with its SQL or inter-node port");
  command->add_option("-U,--user,--username", connection->user, "Role to log in as");
  command->add_option("-d,--database,--dbname", connection->database, "Database to connect to");
}

absl::StatusOr<shell::ConnectionOptions> SqlOf(const HostFlags& host, const std::string& program) {
  rpc::AdminClient client(host.host, kCallMsMax, host.certificates());
  const auto report = client.Status();
  if (!report.ok()) return report.status();
  const HostAndPort address = SplitHost(report->self.sql);
  if (address.port.empty()) return absl::UnavailableError(report->not_serving);
  shell::ConnectionOptions options;
  options.url = shell::kDefaultUrl;
  options.host = address.host;
  options.port = address.port;
  options.user = "root";
  options.database = shell::PartOfUrl(host.url, "dbname").value_or("");
  if (!host.insecure) options.certs_dir = host.certs_dir;
  options.program = program;
  // Behind a Service or a balancer, the certificate may lack the name that the node advertises.
  shell::ConnectionOptions named = options;
  if (!host.named_host.empty()) named.host = host.named_host;
  if (!host.named_sql_port.empty()) named.port = host.named_sql_port;
  if (named.host == options.host && named.port == options.port) return options;
  // Without a port from the user, another cluster may answer at that host. So it comes last,
  // and never with --insecure, where no certificate would tell that.
  if (host.named_sql_port.empty() && (host.insecure || shell::Connection().Open(options).empty()))
    return options;
  return shell::Connection().Open(named).empty() ? named : options;
}

}  // namespace steno::tool
