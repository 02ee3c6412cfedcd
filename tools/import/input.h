// The bytes of a file, or of standard input. Gzip data is decompressed.
#pragma once

#include <string>
#include <string_view>

namespace steno::import {

class Input {
 public:
  Input() = default;
  ~Input();
  Input(const Input&) = delete;

  // "-" is standard input. The error, or empty.
  std::string Open(const std::string& path);
  std::string_view bytes() const { return bytes_; }

 private:
  std::string ReadAll(int file);
  std::string Read(int file);
  std::string Decompress();
  void Unmap();

  std::string read_;
  void* mapped_ = nullptr;
  std::string_view bytes_;  // in one of the two
};

}  // namespace steno::import
