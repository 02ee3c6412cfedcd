// What a handshake needs to know of its context beyond OpenSSL's fields. Internal to this
// directory.
#pragma once

#include <memory>
#include <vector>

#include "net/tls/openssl.h"

namespace steno::tls {

struct ContextExtras {
  std::vector<OwnedCertificate> authorities;  // of the cluster
  // Has public.crt and its key; null if there are none.
  std::shared_ptr<SSL_CTX> of_public;
};

// The context owns `extras` from now on.
void AttachExtras(SSL_CTX* context, std::unique_ptr<ContextExtras> extras);
// REQUIRES: the context has them.
const ContextExtras& ExtrasOf(const SSL_CTX* context);

}  // namespace steno::tls
