#include "net/tls/inspect.h"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/tls/x509.h"

namespace steno::tls {
namespace {

constexpr int64_t kSecondsPerDay = 86'400;

struct SeenClients {
  struct Client {
    int64_t expires_at_s = 0;
    int64_t seen_s = 0;
    int64_t warned_s = 0;
  };
  absl::Mutex mu;
  std::map<std::string, Client> by_name ABSL_GUARDED_BY(mu);
};

SeenClients& ClientsOfProcess() {
  static auto* const clients = new SeenClients();
  return *clients;
}

bool HasNodeUri(X509* certificate) {
  const std::unique_ptr<GENERAL_NAMES, Freed<GENERAL_NAMES_free>> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* const name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_URI) continue;
    const ASN1_IA5STRING* const uri = name->d.uniformResourceIdentifier;
    const std::string_view text(reinterpret_cast<const char*>(ASN1_STRING_get0_data(uri)),
                                static_cast<size_t>(ASN1_STRING_length(uri)));
    if (text == kNodeUri) return true;
  }
  return false;
}

CertificateFacts FactsWithRevocation(X509* certificate,
                                     const std::vector<OwnedRevocationList>& lists) {
  CertificateFacts facts = FactsOf(certificate);
  facts.revoked = std::ranges::any_of(
      lists, [&](const OwnedRevocationList& list) { return Revokes(list.get(), certificate); });
  return facts;
}

}  // namespace

std::string SoleCommonName(const X509* certificate) {
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0) return "";
  unsigned char* text = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  if (size < 0) return "";
  std::string name(reinterpret_cast<const char*>(text), static_cast<size_t>(size));
  OPENSSL_free(text);
  return name;
}

auth::Certificate HolderOf(X509* certificate, bool is_of_cluster) {
  return {SoleCommonName(certificate), HasNodeUri(certificate), is_of_cluster};
}

CertificateFacts FactsOf(X509* certificate) {
  std::tm expiry{};
  const bool dated = ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &expiry) == 1;
  return {.name = SoleCommonName(certificate),
          .is_node = HasNodeUri(certificate),
          .is_authority = X509_check_ca(certificate) != 0,
          .expires_at_s = dated ? timegm(&expiry) : 0};
}

absl::Status CheckReadable(const PemFile& file) {
  return file.status.ok() ? absl::OkStatus() : file.Error(std::string(file.status.message()));
}

absl::StatusOr<std::vector<OwnedCertificate>> ParseCertificates(std::string_view pem) {
  std::vector<OwnedCertificate> certificates;
  if (pem.empty()) return certificates;
  const OwnedBio text = BioOf(pem);
  while (OwnedCertificate one{PEM_read_bio_X509_AUX(text.get(), nullptr, NoPassword, nullptr)}) {
    certificates.push_back(std::move(one));
  }
  const bool at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = TakeReason();
  if (at_end) return certificates;
  return absl::InvalidArgumentError(reason);
}

absl::StatusOr<std::vector<OwnedRevocationList>> ReadRevocationLists(const std::string& path) {
  return ParseRevocationLists(PemFile::Read(path));
}

absl::StatusOr<std::vector<OwnedRevocationList>> ParseRevocationLists(const PemFile& file) {
  std::vector<OwnedRevocationList> lists;
  if (absl::IsNotFound(file.status)) return lists;
  RETURN_IF_ERROR(CheckReadable(file));
  const OwnedBio text = BioOf(file.text);
  while (true) {
    OwnedRevocationList list(PEM_read_bio_X509_CRL(text.get(), nullptr, NoPassword, nullptr));
    if (list == nullptr) break;
    lists.push_back(std::move(list));
  }
  const bool at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = TakeReason();
  if (at_end && !lists.empty()) return lists;
  return file.Error("not a revocation list in PEM: " + reason);
}

bool Revokes(X509_CRL* list, X509* certificate) {
  X509_REVOKED* entry = nullptr;
  return X509_CRL_get0_by_cert(list, &entry, certificate) == 1;
}

std::string RevocationListOf(const std::string& authorities) {
  return std::filesystem::path(authorities).replace_filename("ca.crl");
}

absl::StatusOr<CertificateFacts> InspectFile(const std::string& path,
                                             const std::string& revocation_list) {
  const PemFile file = PemFile::Read(path);
  const OwnedCertificate certificate(
      PEM_read_bio_X509(BioOf(file.text).get(), nullptr, NoPassword, nullptr));
  if (certificate == nullptr) {
    return absl::InvalidArgumentError(absl::StrCat("not a certificate in PEM: ", TakeReason()));
  }
  ASSIGN_OR_RETURN(const auto lists, ReadRevocationLists(revocation_list));
  return FactsWithRevocation(certificate.get(), lists);
}

absl::StatusOr<std::vector<CertificateFacts>> InspectFurtherAuthorities(const std::string& path) {
  ASSIGN_OR_RETURN(const auto certificates, ParseCertificates(PemFile::Read(path).text));
  ASSIGN_OR_RETURN(const auto lists, ReadRevocationLists(RevocationListOf(path)));
  std::vector<CertificateFacts> authorities;
  for (size_t i = 1; i < certificates.size(); ++i) {
    const CertificateFacts facts = FactsWithRevocation(certificates[i].get(), lists);
    if (facts.is_authority) authorities.push_back(facts);
  }
  return authorities;
}

void NoteClientCertificate(const CertificateFacts& facts, int64_t now_s) {
  constexpr size_t kClientsMax = 10'000;
  if (facts.is_node) return;
  SeenClients& clients = ClientsOfProcess();
  absl::MutexLock lock(&clients.mu);
  if (clients.by_name.size() >= kClientsMax && !clients.by_name.contains(facts.name)) return;
  SeenClients::Client& client = clients.by_name[facts.name];
  client.expires_at_s = facts.expires_at_s;
  client.seen_s = now_s;
  const int64_t left_s = facts.expires_at_s - now_s;
  if (left_s >= kExpiryWarningS || now_s - client.warned_s < kSecondsPerDay) return;
  client.warned_s = now_s;
  LOG_WARN("tls: a client certificate expires soon days={} user={}", left_s / kSecondsPerDay,
           absl::CEscape(facts.name));
}

int64_t EarliestClientExpiry(int64_t now_s) {
  constexpr int64_t kRememberS = 7 * kSecondsPerDay;
  SeenClients& clients = ClientsOfProcess();
  absl::MutexLock lock(&clients.mu);
  std::erase_if(clients.by_name,
                [&](const auto& one) { return now_s - one.second.seen_s > kRememberS; });
  int64_t earliest = 0;
  for (const auto& [name, client] : clients.by_name) {
    if (earliest == 0 || client.expires_at_s < earliest) earliest = client.expires_at_s;
  }
  return earliest;
}

}  // namespace steno::tls
