#include "steno/sql_address.h"

#include "net/rpc/rpc.h"

namespace steno::tool {
namespace {

constexpr int64_t kCallMsMax = 5000;

// What is no URL would be taken for the name of a database behind a Unix socket.
std::string CheckUrl(const std::string& url) {
  return shell::IsUrl(url) ? std::string()
                           : "it is not of the form postgresql://USER@HOST:PORT/DATABASE";
}

}  // namespace

void AddSqlAddress(CLI::App* command, shell::ConnectionOptions* connection) {
  command
      ->add_option(
          "--url", connection->url,
          "postgresql://USER@HOST:PORT/DATABASE (default: $STENO_URL, or "
          "postgresql://root@127.0.0.1:5433/defaultdb); the next four flags override its parts")
      ->check(CheckUrl, "URL");
  command->add_option("--host", connection->host, "Host name of the node");
  command->add_option("-p,--port", connection->port, "SQL port of the node");
  command->add_option("-U,--user,--username", connection->user, "Role to log in as");
  command->add_option("-d,--database,--dbname", connection->database, "Database to connect to");
  AddFlag(command, "certs-dir", connection->certs_dir,
          "Directory with ca.crt and the role's client certificate (see steno cert); the node's "
          "host name is verified")
      ->type_name("DIR");
  // Accepted because every command that talks to a node takes it.
  command->add_flag_callback(
      "--insecure", [] {},
      "Connect to a node started with --insecure (optional for SQL connections)");
}

absl::StatusOr<shell::ConnectionOptions> SqlOf(const HostFlags& host, const std::string& program) {
  rpc::AdminClient client(host.host, kCallMsMax, host.certificates());
  const auto report = client.Status();
  if (!report.ok()) return report.status();
  const std::string& address = report->self.sql;
  const size_t colon = address.rfind(':');
  if (colon == std::string::npos) return absl::UnavailableError(report->not_serving);
  shell::ConnectionOptions options;
  options.url = shell::kDefaultUrl;
  options.host = address.substr(0, colon);
  if (options.host.starts_with('[')) options.host = options.host.substr(1, options.host.size() - 2);
  options.port = address.substr(colon + 1);
  options.user = "root";
  if (!host.insecure) options.certs_dir = host.certs_dir;
  options.program = program;
  return options;
}

}  // namespace steno::tool
