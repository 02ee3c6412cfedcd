#include "net/rpc/security.h"

#include <grpc/support/log.h>
#include <grpc/support/time.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "base/log.h"
#include "net/tls/inspect.h"

namespace steno::rpc {
namespace {

namespace tls = grpc::experimental;

// By which a node's certificate says that it is one (net/tls/issue.h).
constexpr char kNodeUri[] = "steno:node";
constexpr unsigned kLookEveryS = 5;
constexpr int64_t kTellAgainS = 3600;

std::atomic<bool> g_serves = false;

// gRPC has a line for each handshake that fails, and whoever was refused tries again for ever. Of
// a server each kind of line is logged once an hour; who only calls hears of it by the answer.
void TakeLogLine(gpr_log_func_args* line) {
  if (line->severity < GPR_LOG_SEVERITY_ERROR) {
    LOG_DEBUG("rpc: {}", line->message);
    return;
  }
  if (!g_serves) return;
  ABSL_CONST_INIT static absl::Mutex mu(absl::kConstInit);
  static auto* const told = new std::map<std::pair<std::string, int>, int64_t>();
  const int64_t now_s = gpr_now(GPR_CLOCK_MONOTONIC).tv_sec;
  {
    absl::MutexLock lock(&mu);
    const auto [last, is_new] = told->try_emplace({line->file, line->line}, now_s);
    if (!is_new && now_s - last->second < kTellAgainS) return;
    last->second = now_s;
  }
  LOG_WARN("rpc: {}", line->message);
}

std::string ReadFile(const std::string& path) {
  std::stringstream out;
  out << std::ifstream(path).rdbuf();
  return out.str();
}

grpc::Status CheckNotRevoked(grpc::string_ref pem, const std::string& authorities) {
  const auto facts =
      steno::tls::Inspect({pem.data(), pem.size()}, steno::tls::RevocationListOf(authorities));
  if (!facts.ok())
    return {grpc::StatusCode::UNAUTHENTICATED, std::string(facts.status().message())};
  if (facts->revoked) return {grpc::StatusCode::PERMISSION_DENIED, "the certificate is revoked"};
  steno::tls::NoteClientCertificate(*facts, gpr_now(GPR_CLOCK_REALTIME).tv_sec);
  return grpc::Status::OK;
}

// Names change, and proxies have others: the authorities and the URI are what counts.
class IsNode : public tls::ExternalCertificateVerifier {
 public:
  explicit IsNode(std::string authorities) : authorities_(std::move(authorities)) {}
  bool Verify(tls::TlsCustomVerificationCheckRequest* request, std::function<void(grpc::Status)>,
              grpc::Status* status) override {
    const std::vector<grpc::string_ref> uris = request->uri_names();
    if (std::ranges::find(uris, grpc::string_ref(kNodeUri)) == uris.end()) {
      *status = grpc::Status(grpc::StatusCode::UNAUTHENTICATED, "it is no node's certificate");
    } else {
      *status = CheckNotRevoked(request->peer_cert(), authorities_);
    }
    return true;
  }
  void Cancel(tls::TlsCustomVerificationCheckRequest*) override {}

 private:
  const std::string authorities_;
};

bool HasValue(const grpc::AuthContext& context, const char* property, const std::string& value) {
  return std::ranges::any_of(context.FindPropertyValues(property),
                             [&](grpc::string_ref one) { return one == grpc::string_ref(value); });
}

}  // namespace

std::shared_ptr<grpc::ChannelCredentials> CredentialsForCalls(const Certificates& certificates) {
  gpr_set_log_function(&TakeLogLine);
  if (certificates.empty()) return grpc::InsecureChannelCredentials();
  const std::vector<tls::IdentityKeyCertPair> own = {
      {ReadFile(certificates.key), ReadFile(certificates.certificate)}};
  tls::TlsChannelCredentialsOptions options;
  options.set_certificate_provider(std::make_shared<tls::StaticDataCertificateProvider>(
      ReadFile(certificates.authorities), own));
  options.watch_root_certs();
  options.watch_identity_key_cert_pairs();
  options.set_certificate_verifier(
      tls::ExternalCertificateVerifier::Create<IsNode>(certificates.authorities));
  options.set_check_call_host(false);
  return tls::TlsCredentials(options);
}

std::shared_ptr<grpc::ServerCredentials> CredentialsForServing(const Certificates& certificates) {
  g_serves = true;
  gpr_set_log_function(&TakeLogLine);
  if (certificates.empty()) return grpc::InsecureServerCredentials();
  tls::TlsServerCredentialsOptions options(std::make_shared<tls::FileWatcherCertificateProvider>(
      certificates.key, certificates.certificate, certificates.authorities, kLookEveryS));
  options.watch_root_certs();
  options.watch_identity_key_cert_pairs();
  options.set_cert_request_type(GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY);
  return tls::TlsServerCredentials(options);
}

grpc::Status CheckCaller(const grpc::CallbackServerContext& context,
                         const Certificates& certificates, Callers allowed) {
  if (certificates.empty()) return grpc::Status::OK;
  const std::shared_ptr<const grpc::AuthContext> caller = context.auth_context();
  for (const grpc::string_ref& pem : caller->FindPropertyValues(GRPC_X509_PEM_CERT_PROPERTY_NAME)) {
    if (grpc::Status status = CheckNotRevoked(pem, certificates.authorities); !status.ok())
      return status;
  }
  if (HasValue(*caller, GRPC_PEER_URI_PROPERTY_NAME, kNodeUri)) return grpc::Status::OK;
  if (allowed == Callers::kNodes) {
    return {grpc::StatusCode::PERMISSION_DENIED, "only nodes may ask for that"};
  }
  if (HasValue(*caller, GRPC_X509_CN_PROPERTY_NAME, kAdministrator)) return grpc::Status::OK;
  return {grpc::StatusCode::PERMISSION_DENIED,
          "it takes the certificate of root: steno cert create-client root"};
}

}  // namespace steno::rpc
