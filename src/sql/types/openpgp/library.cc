#include "sql/types/openpgp/library.h"

#include "sql/types/errors.h"
#include "sql/types/openpgp/messages.h"

namespace steno::sql::openpgp {
namespace {

constexpr size_t kOutputBytesMax = 256 << 20;

thread_local int library_calls = 0;

}  // namespace

// If a handle cannot be created, the call that is given it fails.
Input::Input(std::string_view bytes) : rest_(bytes) {
  const auto supply = [](void* self, void* buffer, size_t size, size_t* copied) {
    std::string_view& rest = static_cast<Input*>(self)->rest_;
    *copied = rest.copy(static_cast<char*>(buffer), size);
    rest.remove_prefix(*copied);
    return true;
  };
  rnp_input_from_callback(handle_.out(), supply, nullptr, this);
}

Output::Output() {
  const auto append = [](void* self, const void* buffer, size_t size) {
    Output& output = *static_cast<Output*>(self);
    if (output.bytes_.size() + size > kOutputBytesMax) output.is_too_long_ = true;
    if (!output.is_too_long_) output.bytes_.append(static_cast<const char*>(buffer), size);
    return !output.is_too_long_;
  };
  rnp_output_to_callback(handle_.out(), append, nullptr, this);
}

SqlResult<std::string> Output::Take(rnp_result_t result, std::string_view message) {
  if (result == RNP_SUCCESS) result = rnp_output_finish(get());
  if (is_too_long_) {
    return errors::Make(sqlstate::kProgramLimitExceeded, "OpenPGP data exceeds 256 MiB");
  }
  if (result != RNP_SUCCESS) return Failure(message);
  return std::move(bytes_);
}

LibraryCall::LibraryCall() {
  ++library_calls;
}

LibraryCall::~LibraryCall() {
  --library_calls;
}

bool IsCallingLibrary() {
  return library_calls > 0;
}

SqlError Failure(std::string_view message) {
  return errors::Make("39000", std::string(message));
}

SqlStatus Check(rnp_result_t result) {
  if (result == RNP_SUCCESS) return {};
  return Failure(rnp_result_to_string(result));
}

SqlResult<Context> NewContext() {
  Context context;
  RETURN_IF_ERROR(Check(rnp_ffi_create(context.out(), RNP_KEYSTORE_GPG, RNP_KEYSTORE_GPG)));
  return context;
}

}  // namespace steno::sql::openpgp
