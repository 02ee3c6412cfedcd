// steno debug bundle: downloads a node's /debug/bundle, which covers all nodes that it can reach.
#include <curl/curl.h>
#include <fmt/format.h>
#include <zlib.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "absl/status/statusor.h"
#include "base/status_macros.h"
#include "net/tls/credentials.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

struct BundleFlags {
  HostFlags node;
  std::string http;
  std::string output = "steno-debug.tar.gz";
};

struct BundleServer {
  CURL* curl;
  std::string authorities;
  absl::Status trusted = {};
};

// curl calls it between the handshake and the request.
int CheckBundleServer(void* state, char*, char*, int, int) {
  auto& server = *static_cast<BundleServer*>(state);
  const curl_tlssessioninfo* session = nullptr;
  const bool has_session =
      curl_easy_getinfo(server.curl, CURLINFO_TLS_SSL_PTR, &session) == CURLE_OK &&
      session->backend == CURLSSLBACKEND_OPENSSL && session->internals != nullptr;
  server.trusted = has_session ? tls::CheckServer(server.authorities,
                                                  static_cast<const ssl_st*>(session->internals),
                                                  auth::Rank::kNode)
                               : absl::UnimplementedError("libcurl does not use OpenSSL");
  return server.trusted.ok() ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT;
}

absl::StatusOr<std::string> DownloadBundle(const HostFlags& node) {
  constexpr long kTimeoutS = 60;
  constexpr long kOk = 200;
  using List = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(),
                                                                 curl_easy_cleanup);
  const auto set = [&curl](CURLoption option, auto value) {
    curl_easy_setopt(curl.get(), option, value);
  };
  const rpc::Certificates files = node.certificates();
  const std::string url = fmt::format("{}://{}/debug/bundle", files.empty() ? "http" : "https",
                                      tls::kAdministrationServerName);
  const List route(curl_slist_append(nullptr, ("::" + node.host).c_str()), curl_slist_free_all);
  const List headers(curl_slist_append(nullptr, "Host: localhost"), curl_slist_free_all);
  std::string body;
  set(CURLOPT_URL, url.c_str());
  set(CURLOPT_CONNECT_TO, route.get());
  set(CURLOPT_HTTPHEADER, headers.get());
  set(CURLOPT_PROXY, "");
  set(CURLOPT_TIMEOUT, kTimeoutS);
  set(CURLOPT_WRITEDATA, &body);
  set(
      CURLOPT_WRITEFUNCTION, +[](char* data, size_t size, size_t count, std::string* to) {
        to->append(data, size * count);
        return size * count;
      });
  BundleServer server{curl.get(), files.authorities};
  if (!files.empty()) {
    set(CURLOPT_PREREQFUNCTION, &CheckBundleServer);
    set(CURLOPT_PREREQDATA, &server);
    // As for other administrative commands, any node of this CA will do, whatever its name.
    set(CURLOPT_CAINFO, files.authorities.c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    set(CURLOPT_SSL_VERIFYHOST, 0L);
    set(CURLOPT_SSLCERT, files.certificate.c_str());
    set(CURLOPT_SSLKEY, files.key.c_str());
  }
  if (const CURLcode code = curl_easy_perform(curl.get()); code != CURLE_OK) {
    const std::string why =
        server.trusted.ok() ? curl_easy_strerror(code) : std::string(server.trusted.message());
    return absl::UnavailableError(fmt::format("{}: {}", node.host, why));
  }
  long status = 0;
  curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &status);
  if (status == kOk) return body;
  return absl::UnavailableError(
      fmt::format("{}: HTTP {}: {:.200}", node.host, status, body.substr(0, body.find('\n'))));
}

absl::Status SaveBundle(const BundleFlags& flags) {
  HostFlags node = flags.node;
  if (flags.http.empty()) {
    constexpr int64_t kStatusMsMax = 5000;
    ASSIGN_OR_RETURN(const rpc::StatusReport report,
                     rpc::AdminClient(node.host, kStatusMsMax, node.certificates()).Status());
    node.host = report.self.http;
  }
  ASSIGN_OR_RETURN(const std::string tar, DownloadBundle(node));
  gzFile file = gzopen(flags.output.c_str(), "wb");
  const bool written = file != nullptr && gzfwrite(tar.data(), 1, tar.size(), file) == tar.size();
  if (gzclose(file) != Z_OK || !written)
    return absl::InternalError(flags.output + ": " + std::strerror(errno));
  fmt::print("{}\n", flags.output);
  return absl::OkStatus();
}

}  // namespace

void AddDebugBundleCommand(CLI::App& debug, int* exit_code) {
  CLI::App* command = debug.add_subcommand("bundle",
                                           "Save the logs, settings, metrics history and range "
                                           "states of all nodes, without users' values");
  auto flags = std::make_shared<BundleFlags>();
  flags->node.AddTo(command);
  command->add_option("--http", flags->http,
                      "HTTP address of any node, HOST:PORT, instead of --host (default: "
                      "127.0.0.1:8080 if no address is given)");
  command->add_option("-o,--output", flags->output, "Archive to write")->capture_default_str();
  command->callback([flags, exit_code, command] {
    const bool names_node =
        command->count("--host") + command->count("--port") + command->count("--url") > 0;
    if (flags->http.empty() && !names_node) flags->http = "127.0.0.1:8080";
    if (!flags->http.empty()) flags->node.host = flags->http;
    *exit_code = flags->http.empty() ? flags->node.Resolve() : flags->node.Check();
    if (*exit_code != 0) return;
    const absl::Status status = SaveBundle(*flags);
    if (status.ok()) return;
    fmt::print(stderr, "steno debug bundle: {}\n", std::string(status.message()));
    *exit_code = kExitFailed;
  });
}

}  // namespace steno::tool
