#include "net/rpc/security.h"

#include <grpc/grpc.h>
#include <grpc/grpc_security.h>
#include <grpc/support/log.h>
#include <grpc/support/time.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/synchronization/mutex.h"
#include "base/check.h"
#include "base/log.h"
#include "net/rpc/convert.h"
#include "net/tls/credentials.h"

namespace steno::rpc {
namespace {

namespace grpc_tls = grpc::experimental;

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

std::string_view ViewOf(grpc::string_ref text) {
  return {text.data(), text.size()};
}

// Names change, and proxies have others: the authorities and the URI are what counts.
class IsNode : public grpc_tls::ExternalCertificateVerifier {
 public:
  explicit IsNode(absl::StatusOr<tls::Trust> trust) : trust_(std::move(trust)) {}
  bool Verify(grpc_tls::TlsCustomVerificationCheckRequest* request,
              std::function<void(grpc::Status)>, grpc::Status* status) override {
    *status = ToGrpc(trust_.ok() ? trust_->CheckPeer(ViewOf(request->peer_cert()),
                                                     ViewOf(request->peer_cert_full_chain()),
                                                     auth::Rank::kNode)
                                 : trust_.status());
    return true;
  }
  void Cancel(grpc_tls::TlsCustomVerificationCheckRequest*) override {}

 private:
  const absl::StatusOr<tls::Trust> trust_;
};

// `values_of` returns what gRPC knows of the caller's certificate.
grpc::Status CheckCertificate(
    absl::FunctionRef<std::vector<std::string_view>(const char* property)> values_of,
    tls::Credentials* credentials, Callers allowed) {
  const auto first = [&](const char* property) {
    const std::vector<std::string_view> values = values_of(property);
    return values.empty() ? std::string_view() : values.front();
  };
  return ToGrpc(credentials->Latest()->trust.CheckPeer(
      first(GRPC_X509_PEM_CERT_PROPERTY_NAME), first(GRPC_X509_PEM_CERT_CHAIN_PROPERTY_NAME),
      allowed == Callers::kNodes ? auth::Rank::kNode : auth::Rank::kAdministrator));
}

// Runs when the headers of a call arrive. A handler runs only once the whole message is in memory.
void CheckBeforeMessage(void* credentials, grpc_auth_context* caller, const grpc_metadata*, size_t,
                        grpc_process_auth_metadata_done_cb done, void* call) {
  const auto values_of = [caller](const char* property) {
    std::vector<std::string_view> values;
    grpc_auth_property_iterator all = grpc_auth_context_find_properties_by_name(caller, property);
    while (const grpc_auth_property* const one = grpc_auth_property_iterator_next(&all)) {
      values.emplace_back(one->value, one->value_length);
    }
    return values;
  };
  const grpc::Status status = CheckCertificate(
      values_of, static_cast<tls::Credentials*>(credentials), Callers::kAdministrators);
  done(call, nullptr, 0, nullptr, 0, static_cast<grpc_status_code>(status.error_code()),
       status.ok() ? nullptr : status.error_message().c_str());
}

// gRPC's C++ credentials are either fixed, or read the files themselves and without our checks. Its
// C API can ask for them before each handshake.
class NodeServerCredentials final : public grpc::ServerCredentials {
 public:
  // `credentials` outlives the server.
  explicit NodeServerCredentials(tls::Credentials* credentials) : credentials_(*credentials) {}

  void SetAuthMetadataProcessor(const std::shared_ptr<grpc::AuthMetadataProcessor>&) override {
    CHECK(false) << "callers are checked by their certificates";
  }

 private:
  int AddPortToServer(const std::string& address, grpc_server* server) override {
    grpc_server_credentials* const fetching = grpc_ssl_server_credentials_create_with_options(
        grpc_ssl_server_credentials_create_options_using_config_fetcher(
            GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY, &Fetch, this));
    grpc_server_credentials_set_auth_metadata_processor(
        fetching, {.process = &CheckBeforeMessage, .destroy = nullptr, .state = &credentials_});
    const int port = grpc_server_add_http2_port(server, address.c_str(), fetching);
    grpc_server_credentials_release(fetching);
    return port;
  }

  static grpc_ssl_certificate_config_reload_status Fetch(
      void* self, grpc_ssl_server_certificate_config** config) {
    auto& own = *static_cast<NodeServerCredentials*>(self);
    const std::shared_ptr<const tls::CredentialSet> latest = own.credentials_.Latest();
    absl::MutexLock lock(&own.mu_);
    if (std::exchange(own.fetched_, latest) == latest)
      return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
    const tls::PemFiles& files = latest->files;
    const grpc_ssl_pem_key_cert_pair pair{files.key.text.c_str(), files.certificate.text.c_str()};
    *config = grpc_ssl_server_certificate_config_create(files.authorities.text.c_str(), &pair, 1);
    return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
  }

  tls::Credentials& credentials_;
  absl::Mutex mu_;
  std::shared_ptr<const tls::CredentialSet> fetched_ ABSL_GUARDED_BY(mu_);
};

}  // namespace

std::shared_ptr<grpc::ChannelCredentials> CredentialsForCalls(const Certificates& certificates) {
  gpr_set_log_function(&TakeLogLine);
  if (certificates.empty()) return grpc::InsecureChannelCredentials();
  const tls::PemFiles files =
      certificates.credentials != nullptr
          ? certificates.credentials()->Latest()->files
          : tls::PemFiles::Read(
                {certificates.authorities, certificates.certificate, certificates.key});
  const std::vector<grpc_tls::IdentityKeyCertPair> own = {{files.key.text, files.certificate.text}};
  grpc_tls::TlsChannelCredentialsOptions options;
  options.set_certificate_provider(
      std::make_shared<grpc_tls::StaticDataCertificateProvider>(files.authorities.text, own));
  options.watch_root_certs();
  options.watch_identity_key_cert_pairs();
  options.set_certificate_verifier(grpc_tls::ExternalCertificateVerifier::Create<IsNode>(
      tls::Trust::Parse(files.authorities, files.revocations)));
  options.set_check_call_host(false);
  return grpc_tls::TlsCredentials(options);
}

std::shared_ptr<grpc::ServerCredentials> CredentialsForServing(const Certificates& certificates) {
  g_serves = true;
  gpr_set_log_function(&TakeLogLine);
  if (certificates.empty()) return grpc::InsecureServerCredentials();
  CHECK(certificates.credentials != nullptr);
  return std::make_shared<NodeServerCredentials>(certificates.credentials());
}

grpc::Status CheckCaller(const grpc::CallbackServerContext& context,
                         const Certificates& certificates, Callers allowed) {
  if (certificates.empty()) return grpc::Status::OK;
  const std::shared_ptr<const grpc::AuthContext> caller = context.auth_context();
  const auto values_of = [&caller](const char* property) {
    std::vector<std::string_view> values;
    for (const grpc::string_ref& value : caller->FindPropertyValues(property)) {
      values.push_back(ViewOf(value));
    }
    return values;
  };
  return CheckCertificate(values_of, certificates.credentials(), allowed);
}

}  // namespace steno::rpc
