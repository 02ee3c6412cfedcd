// Owners for the handles of RNP, the OpenPGP library. Internal to this directory.
#pragma once

#include <rnp/rnp.h>
#include <rnp/rnp_err.h>

#include <string>
#include <string_view>
#include <utility>

#include "sql/types/sql_error.h"

namespace steno::sql::openpgp {

template <typename Pointer, auto kDestroy>
class Handle {
 public:
  Handle() = default;
  Handle(Handle&& other) noexcept : pointer_(std::exchange(other.pointer_, nullptr)) {}
  ~Handle() {
    if (pointer_ != nullptr) kDestroy(pointer_);
  }

  Pointer get() const { return pointer_; }
  // For the call that creates the object. REQUIRES: there is none yet.
  Pointer* out() { return &pointer_; }

 private:
  Pointer pointer_ = nullptr;
};

using Context = Handle<rnp_ffi_t, rnp_ffi_destroy>;
using Key = Handle<rnp_key_handle_t, rnp_key_handle_destroy>;
using OutputHandle = Handle<rnp_output_t, rnp_output_destroy>;
using Text = Handle<char*, rnp_buffer_destroy>;

// `bytes` must outlive it. Unlike RNP's input from memory, it may be empty.
class Input {
 public:
  explicit Input(std::string_view bytes);
  Input(const Input&) = delete;
  rnp_input_t get() const { return handle_.get(); }

 private:
  std::string_view rest_;
  Handle<rnp_input_t, rnp_input_destroy> handle_;
};

// Writes fail beyond 256 MiB, since a small compressed message can expand without bound.
class Output {
 public:
  Output();
  Output(const Output&) = delete;
  rnp_output_t get() const { return handle_.get(); }
  // Returns what was written by the call that returned `result`. 54000, or Failure(message).
  SqlResult<std::string> Take(rnp_result_t result, std::string_view message);

 private:
  std::string bytes_;
  bool is_too_long_ = false;
  OutputHandle handle_;
};

// While one lives, IsCallingLibrary() is true on its thread.
class LibraryCall {
 public:
  LibraryCall();
  ~LibraryCall();
  LibraryCall(const LibraryCall&) = delete;
};

// 39000, which pgcrypto uses for all its errors.
SqlError Failure(std::string_view message);
// Fails with the library's description of `result`.
SqlStatus Check(rnp_result_t result);
SqlResult<Context> NewContext();

}  // namespace steno::sql::openpgp
