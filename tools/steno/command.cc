#include "steno/command.h"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <utility>

#include "net/tcp/address.h"
#include "net/tls/credentials.h"
#include "net/tls/inspect.h"
#include "steno/other_port.h"
#include "steno/sql_address.h"

namespace steno::tool {

void AddDefaultsFlag(CLI::App* command, std::string& defaults) {
  AddFlag(command, "defaults", defaults,
          "Defaults of a new cluster; an existing one keeps its own. postgres: READ COMMITTED and "
          "version 18, for applications that do not retry transactions; steno: SERIALIZABLE and "
          "version 15")
      ->check(CLI::IsMember({"steno", "postgres"}));
}

void AddLocaleFlag(CLI::App* command, std::string& locale) {
  AddFlag(command, "locale", locale,
          "Locale of a new cluster's databases, such as en_US.UTF-8 or de-DE, which decides how "
          "text sorts; an existing one keeps its own (default: C.UTF-8)");
}

std::string EnvironmentName(const std::string& flag) {
  std::string name = "STENO_";
  for (char c : flag) {
    name.push_back(c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c))));
  }
  return name;
}

bool IsOnCommandLine(const CLI::App* command, const CLI::Option* option) {
  return std::ranges::count(command->parse_order(), option) > 0;
}

void PreferSecurityFlagsToVariables(CLI::App* command) {
  CLI::Option* const certs_dir = command->get_option("--certs-dir");
  CLI::Option* const insecure = command->get_option("--insecure");
  const auto is_only_flag = [command](const CLI::Option* option, const CLI::Option* other) {
    return IsOnCommandLine(command, option) && !IsOnCommandLine(command, other);
  };
  certs_dir->transform([=](const std::string& text) -> std::string {
    return is_only_flag(insecure, certs_dir) && insecure->as<bool>() ? "" : text;
  });
  insecure->transform([=](const std::string& text) -> std::string {
    const bool is_overridden =
        is_only_flag(certs_dir, insecure) && !certs_dir->as<std::string>().empty();
    return is_overridden ? "false" : text;
  });
}

void HostFlags::AddTo(CLI::App* command) {
  AddFlag(command, "host", host, "HOST or HOST:PORT of any node, with its inter-node or SQL port");
  command
      ->add_option("-p,--port", port, "Inter-node or SQL port of the node; replaces that of --host")
      ->check(CLI::Range(1, 65535));
  command
      ->add_option("--url", url,
                   "postgresql://USER@HOST:PORT/DATABASE of any node, instead of --host and --port")
      ->check(CheckUrl, "URL")
      ->excludes("--port");
  AddFlag(command, "certs-dir", certs_dir, "Directory with ca.crt and root's client certificate")
      ->type_name("DIR");
  AddSwitch(command, "insecure", insecure,
            "Connect without TLS, to a node started with --insecure");
  PreferSecurityFlagsToVariables(command);
}

rpc::Certificates HostFlags::certificates() const {
  if (certs_dir.empty()) return {};
  tls::Files files = tls::FilesOfClient(certs_dir, rpc::kAdministrator);
  if (!std::filesystem::exists(files.certificate)) files = tls::FilesOfNode(certs_dir);
  return {std::move(files.authorities), std::move(files.certificate), std::move(files.key)};
}

int HostFlags::Resolve() {
  constexpr char kDefaultPort[] = "26257";
  HostAndPort parts = SplitHost(host);
  if (!port.empty()) parts.port = port;
  if (parts.port.empty()) parts.port = kDefaultPort;
  const bool is_ipv6 = std::ranges::count(parts.host, ':') > 1;
  if (is_ipv6 || parts.host.find(':') == std::string::npos) {
    host = (is_ipv6 ? "[" + parts.host + "]" : parts.host) + ":" + parts.port;
  }
  if (const int code = Check(); code != 0) return code;
  shell::ConnectionOptions sql;
  sql.url = url;
  sql.certs_dir = certs_dir;
  sql.program = "steno";
  named_host = url.empty() ? parts.host : shell::PartOfUrl(url, "host").value_or("");
  if (url.empty()) {
    // If neither answers, the command itself reports it, or waits for the node.
    if (parts.port == kDefaultPort || ProbeNode(host, certificates()).has_value() ||
        !SpeaksSql(parts.host, parts.port)) {
      return 0;
    }
    sql.url = shell::kDefaultUrl;
    sql.host = parts.host;
    sql.port = parts.port;
  }
  const absl::StatusOr<std::string> address = AskNodeAddress(sql);
  if (!address.ok()) {
    std::fprintf(stderr, "steno: %s\nThe inter-node address, --host=HOST:%s, works without SQL.\n",
                 std::string(address.status().message()).c_str(), kDefaultPort);
    return kExitFailed;
  }
  host = *address;
  named_sql_port = url.empty() ? parts.port : shell::PartOfUrl(url, "port").value_or("");
  return 0;
}

int HostFlags::Check() const {
  if (const auto address = tcp::ParsePeerAddress(host); !address.ok()) {
    std::fprintf(stderr, "steno: --host: %s\n", std::string(address.status().message()).c_str());
    return kExitUsage;
  }
  if (insecure != certs_dir.empty()) {
    std::fprintf(stderr,
                 "steno: give --certs-dir=DIR, or --insecure for a node that was started so\n");
    return kExitUsage;
  }
  const rpc::Certificates files = certificates();
  for (const std::string& file : {files.authorities, files.certificate, files.key}) {
    if (file.empty() || std::ifstream(file).good()) continue;
    std::fprintf(stderr, "steno: %s cannot be read: steno cert create-client root makes it\n",
                 file.c_str());
    return kExitUsage;
  }
  for (const std::string& file : {files.authorities, files.certificate}) {
    const auto facts = tls::InspectFile(file, /*revocation_list=*/"");
    if (!facts.ok()) continue;  // --insecure, or the connection will report it
    const int64_t left_s = facts->expires_at_s - std::time(nullptr);
    if (left_s >= tls::kExpiryWarningS) continue;
    constexpr int64_t kDayS = 86'400;
    const std::string when =
        left_s < 0 ? "has expired" : "expires in " + std::to_string(left_s / kDayS) + " days";
    std::fprintf(stderr, "steno: warning: %s %s\n", file.c_str(), when.c_str());
  }
  return 0;
}

}  // namespace steno::tool
