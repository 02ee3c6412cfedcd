// Wire: the encrypted bytes of a connection, between its socket and OpenSSL. Internal to this
// directory. Thread-compatible.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>

#include "net/tls/openssl.h"

namespace steno::tls {

class Wire {
 public:
  // From now on `ssl` takes no more than what has arrived here, and leaves here what it says. The
  // wire outlives it.
  void Connect(SSL* ssl);

  // What has arrived, and was not taken yet.
  std::span<char> input() { return {buffer_.get() + begin_, end_ - begin_}; }
  void Take(size_t bytes) { begin_ += bytes; }
  // For what comes next: at least `bytes`, and more while much comes. Moves the input, over what
  // was taken.
  std::span<char> Room(size_t bytes = 1);
  void Filled(size_t bytes) { end_ += bytes; }
  // What is to be sent.
  std::string& output() { return output_; }
  // Gives back the memory of large messages, where nothing is left of them.
  void Shrink();

 private:
  std::unique_ptr<char[]> buffer_;
  size_t capacity_ = 0;
  size_t begin_ = 0;
  size_t end_ = 0;
  std::string output_;
};

}  // namespace steno::tls
