// Records: what TLS 1.3 sends once hands are shaken (RFC 8446, sections 5 and 7), without I/O.
//
//   Seal(plain) ─► 17 03 03 | length | encrypted: plain, its kind | tag ─► Open ─► plain
//
// The handshake and the certificates are OpenSSL's, the ciphers Nettle's. OpenSSL's way from a
// record to the cipher takes several times as long as that does for a statement (ADR 11).
//
// Only data, the end, and KeyUpdate may follow the handshake. Nothing else was agreed on: no
// tickets, no later certificates. What is wrong ends the connection. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace steno::tls {

class TrafficKey;

// What the handshake has agreed on: the cipher suite by its number, and a secret for each way.
struct Traffic {
  uint16_t suite = 0;
  std::string_view read_secret;
  std::string_view write_secret;
};

class Records {
 public:
  static constexpr size_t kPlainBytesMax = size_t{16} << 10;
  // Blocks of 16 bytes that one key encrypts: AES-GCM is safe for 2^34.5 (RFC 8446, 5.5).
  static constexpr uint64_t kBlocksOfKey = uint64_t{1} << 33;

  // Null where the suite is not one of the three that TLS 1.3 asks for, or the secrets are not its.
  static std::unique_ptr<Records> Make(const Traffic& traffic,
                                       uint64_t blocks_of_key = kBlocksOfKey);
  ~Records();

  struct Opened {
    enum Kind : uint8_t {
      kData,        // perhaps none
      kIncomplete,  // nothing was taken
      kEnd,         // the peer says that nothing follows
      kBroken,
    };
    Kind kind = kIncomplete;
    size_t bytes = 0;  // of the input, that were taken
    std::string_view data = {};
  };
  // Decrypts the first record of `input` in its place. After kEnd or kBroken it says the same.
  Opened Open(std::span<char> input);

  // Adds one record to `out`. False: none is sent any more. REQUIRES: at most kPlainBytesMax.
  bool Seal(std::string_view plain, std::string* out);
  // Adds the last one: why the connection is broken, or that nothing follows.
  void Close(std::string* out);

 private:
  Records(std::unique_ptr<TrafficKey> in, std::unique_ptr<TrafficKey> out, uint64_t blocks_of_key);
  Opened Take(uint8_t kind, std::string_view content);
  Opened TakeHandshake(std::string_view part);
  Opened Break(uint8_t alert);

  const std::unique_ptr<TrafficKey> in_;
  const std::unique_ptr<TrafficKey> out_;
  const uint64_t blocks_of_key_;
  Opened::Kind state_ = Opened::kData;
  uint8_t alert_ = 0;      // that Close sends
  std::string handshake_;  // the beginning of a message
  bool owes_update_ = false;
  bool closed_ = false;
};

}  // namespace steno::tls
