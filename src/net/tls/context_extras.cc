#include "net/tls/context_extras.h"

#include "base/check.h"

namespace steno::tls {
namespace {

int ExtrasIndex() {
  const auto release = [](void*, void* extras, CRYPTO_EX_DATA*, int, auto, void*) {
    std::default_delete<ContextExtras>()(static_cast<ContextExtras*>(extras));
  };
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, release);
  return index;
}

}  // namespace

void AttachExtras(SSL_CTX* context, std::unique_ptr<ContextExtras> extras) {
  CHECK(SSL_CTX_set_ex_data(context, ExtrasIndex(), extras.release()) == 1);
}

const ContextExtras& ExtrasOf(const SSL_CTX* context) {
  const void* const extras = SSL_CTX_get_ex_data(context, ExtrasIndex());
  CHECK(extras != nullptr);
  return *static_cast<const ContextExtras*>(extras);
}

}  // namespace steno::tls
