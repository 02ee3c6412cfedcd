#include "net/tls/issue.h"

#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "net/tls/x509.h"

namespace steno::tls {
namespace {

constexpr int64_t kBackdatedS = 3600;
constexpr int64_t kDayS = 86'400;
constexpr int kSerialBits = 159;  // the most that every client takes
constexpr size_t kHostNameBytesMax = 253;
// Tells a node's certificate from a client's, whatever the names.
constexpr char kNodeName[] = "URI:steno:node";

using OwnedNumber = std::unique_ptr<BIGNUM, Freed<BN_free>>;
using OwnedExtension = std::unique_ptr<X509_EXTENSION, Freed<X509_EXTENSION_free>>;
using OwnedOctets = std::unique_ptr<ASN1_OCTET_STRING, Freed<ASN1_OCTET_STRING_free>>;

// What a certificate says besides its key. Extensions as x509v3_config(5) has them.
struct Content {
  std::string common_name;
  int64_t days;
  std::vector<std::pair<int, std::string>> extensions;
};

struct Authority {
  OwnedCertificate certificate;
  OwnedKey key;
};

absl::Status Failed(const std::string& what) {
  return absl::InternalError(absl::StrCat("cannot ", what, ": ", TakeReason()));
}

absl::StatusOr<Authority> Parse(const Issued& ca) {
  Authority out;
  const OwnedBio key = BioOf(ca.key);
  out.key.reset(PEM_read_bio_PrivateKey(key.get(), nullptr, NoPassword, nullptr));
  const OwnedBio certificates = BioOf(ca.certificate);
  const auto next = [&] {
    out.certificate.reset(PEM_read_bio_X509(certificates.get(), nullptr, NoPassword, nullptr));
    return out.certificate != nullptr;
  };
  if (out.key == nullptr || !next()) {
    return absl::InvalidArgumentError(absl::StrCat("the authority cannot be read: ", TakeReason()));
  }
  // During a rotation the file holds two authorities, in any order.
  while (X509_check_private_key(out.certificate.get(), out.key.get()) != 1) {
    const bool has_more = next();
    ERR_clear_error();
    if (!has_more) {
      return absl::InvalidArgumentError("the authority's key is not that of its certificate");
    }
  }
  if (X509_check_ca(out.certificate.get()) == 0) {
    return absl::InvalidArgumentError("its certificate is not that of an authority");
  }
  return out;
}

bool SetSerial(X509* certificate) {
  const OwnedNumber number(BN_new());
  return BN_rand(number.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

bool SetValidity(X509* certificate, int64_t now_s, int64_t days) {
  return ASN1_TIME_set(X509_getm_notBefore(certificate), now_s - kBackdatedS) != nullptr &&
         ASN1_TIME_set(X509_getm_notAfter(certificate), now_s + days * kDayS) != nullptr;
}

bool SetSubject(X509* certificate, const std::string& common_name) {
  return X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_commonName,
                                    MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(common_name.data()),
                                    static_cast<int>(common_name.size()), -1, 0) == 1;
}

bool AddExtension(X509* certificate, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const OwnedExtension extension(X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str()));
  return extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1;
}

std::string TakeText(BIO* bio) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio, &data);
  std::string text(data, static_cast<size_t>(size));
  BIO_reset(bio);
  return text;
}

// Adds the certificate to the authority's list, and signs the list again.
bool AddToList(const Authority& ca, X509* certificate, int64_t now_s, X509_CRL* list) {
  using OwnedTime = std::unique_ptr<ASN1_TIME, Freed<ASN1_TIME_free>>;
  const OwnedTime now(ASN1_TIME_set(nullptr, now_s - kBackdatedS));
  if (!Revokes(list, certificate)) {
    X509_REVOKED* const entry = X509_REVOKED_new();
    if (X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate)) != 1 ||
        X509_REVOKED_set_revocationDate(entry, now.get()) != 1 ||
        X509_CRL_add0_revoked(list, entry) != 1) {
      X509_REVOKED_free(entry);
      return false;
    }
  }
  return X509_CRL_set_version(list, X509_CRL_VERSION_2) == 1 &&
         X509_CRL_set_issuer_name(list, X509_get_subject_name(ca.certificate.get())) == 1 &&
         X509_CRL_set1_lastUpdate(list, now.get()) == 1 &&
         X509_CRL_set1_nextUpdate(list, X509_get0_notAfter(ca.certificate.get())) == 1 &&
         X509_CRL_sort(list) == 1 && X509_CRL_sign(list, ca.key.get(), EVP_sha256()) != 0;
}

absl::StatusOr<Issued> ToPem(X509* certificate, EVP_PKEY* key) {
  const OwnedBio bio(BIO_new(BIO_s_mem()));
  Issued out;
  if (PEM_write_bio_X509(bio.get(), certificate) != 1) return Failed("write a certificate");
  out.certificate = TakeText(bio.get());
  if (PEM_write_bio_PrivateKey(bio.get(), key, nullptr, nullptr, 0, nullptr, nullptr) != 1) {
    return Failed("write a key");
  }
  out.key = TakeText(bio.get());
  return out;
}

// Signed by `ca`, or by itself where that is null.
absl::StatusOr<Issued> Issue(const Content& content, const Authority* ca, int64_t now_s) {
  const OwnedKey key(EVP_EC_gen("P-256"));
  const OwnedCertificate certificate(X509_new());
  if (key == nullptr || certificate == nullptr) return Failed("make a key");
  X509* const made = certificate.get();
  X509* const issuer = ca == nullptr ? made : ca->certificate.get();
  if (!SetSubject(made, content.common_name)) {
    ERR_clear_error();
    return absl::InvalidArgumentError(
        absl::StrCat("no certificate can hold the name \"", content.common_name, "\""));
  }
  bool ok = X509_set_version(made, X509_VERSION_3) == 1 && SetSerial(made) &&
            SetValidity(made, now_s, content.days) && X509_set_pubkey(made, key.get()) == 1 &&
            X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1;
  for (const auto& [nid, value] : content.extensions) {
    ok = ok && AddExtension(made, issuer, nid, value);
  }
  if (!ok || X509_sign(made, ca == nullptr ? key.get() : ca->key.get(), EVP_sha256()) == 0) {
    return Failed("make a certificate");
  }
  return ToPem(made, key.get());
}

// Certificates that servers or clients show.
std::vector<std::pair<int, std::string>> Shown(const std::string& usage) {
  return {{NID_basic_constraints, "critical,CA:FALSE"},
          {NID_key_usage, "critical,digitalSignature"},
          {NID_ext_key_usage, usage},
          {NID_subject_key_identifier, "hash"},
          {NID_authority_key_identifier, "keyid"}};
}

bool IsAddress(const std::string& name) {
  const OwnedOctets address(a2i_IPADDRESS(name.c_str()));
  ERR_clear_error();
  return address != nullptr;
}

// Also "*.example", which stands for every name of one part more.
bool IsHostName(std::string_view name) {
  if (name.starts_with("*.")) name.remove_prefix(2);
  return !name.empty() && name.size() <= kHostNameBytesMax && std::ranges::all_of(name, [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '.' || c == '-' || c == '_';
  });
}

absl::StatusOr<std::string> AlternativeNames(const std::vector<std::string>& names) {
  if (names.empty()) return absl::InvalidArgumentError("a node needs a name");
  std::string out = kNodeName;
  for (const std::string& name : names) {
    const bool is_address = IsAddress(name);
    if (!is_address && !IsHostName(name)) {
      return absl::InvalidArgumentError(
          absl::StrCat("\"", name, "\" is neither the name of a host nor an address"));
    }
    absl::StrAppend(&out, is_address ? ",IP:" : ",DNS:", name);
  }
  return out;
}

}  // namespace

absl::StatusOr<Issued> IssueAuthority(int64_t now_s) {
  return Issue({.common_name = "Steno CA",
                .days = kAuthorityDays,
                .extensions = {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                               {NID_key_usage, "critical,keyCertSign,cRLSign"},
                               {NID_subject_key_identifier, "hash"}}},
               nullptr, now_s);
}

absl::StatusOr<Issued> IssueForNode(const Issued& ca, const std::vector<std::string>& names,
                                    int64_t now_s) {
  ASSIGN_OR_RETURN(const Authority authority, Parse(ca));
  ASSIGN_OR_RETURN(std::string alternative_names, AlternativeNames(names));
  Content content{.common_name = "Steno node",
                  .days = kCertificateDays,
                  .extensions = Shown("serverAuth,clientAuth")};
  content.extensions.emplace_back(NID_subject_alt_name, std::move(alternative_names));
  return Issue(content, &authority, now_s);
}

absl::StatusOr<Issued> IssueForClient(const Issued& ca, const std::string& role, int64_t now_s) {
  ASSIGN_OR_RETURN(const Authority authority, Parse(ca));
  if (role.empty()) return absl::InvalidArgumentError("a client needs the name of a role");
  return Issue({.common_name = role, .days = kCertificateDays, .extensions = Shown("clientAuth")},
               &authority, now_s);
}

absl::StatusOr<std::string> Revoke(const Issued& ca, const std::string& certificate,
                                   const std::string& path, int64_t now_s) {
  ASSIGN_OR_RETURN(const Authority authority, Parse(ca));
  const OwnedCertificate revoked(
      PEM_read_bio_X509(BioOf(certificate).get(), nullptr, NoPassword, nullptr));
  if (revoked == nullptr || X509_verify(revoked.get(), authority.key.get()) != 1) {
    ERR_clear_error();
    return absl::InvalidArgumentError("it is not a certificate that this CA has issued");
  }
  if (X509_cmp(revoked.get(), authority.certificate.get()) == 0) {
    return absl::InvalidArgumentError("the CA cannot revoke itself; rotate it instead");
  }
  ASSIGN_OR_RETURN(auto lists, ReadRevocationLists(path));
  auto own = std::ranges::find_if(lists, [&](const OwnedRevocationList& list) {
    return X509_CRL_verify(list.get(), authority.key.get()) == 1;
  });
  ERR_clear_error();
  if (own == lists.end()) own = lists.emplace(lists.end(), X509_CRL_new());
  if (!AddToList(authority, revoked.get(), now_s, own->get())) return Failed("sign the list");
  const OwnedBio bio(BIO_new(BIO_s_mem()));
  for (const OwnedRevocationList& list : lists) {
    if (PEM_write_bio_X509_CRL(bio.get(), list.get()) != 1) return Failed("write the list");
  }
  return TakeText(bio.get());
}

}  // namespace steno::tls
