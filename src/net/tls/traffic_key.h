// TrafficKey: what protects the records of one direction of TLS 1.3 (RFC 8446, 5.2, 5.3 and 7), and
// counts them: each opens in its place among the others, and in no other. What they hold is for
// Records to judge. Thread-compatible.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace steno::tls {

// Before and behind what a record has encrypted.
inline constexpr size_t kHeadBytes = 5;
inline constexpr size_t kTagBytes = 16;
// Kinds of content.
inline constexpr uint8_t kAlert = 21;
inline constexpr uint8_t kHandshake = 22;
inline constexpr uint8_t kApplicationData = 23;

struct Suite;

class TrafficKey {
 public:
  // See Records::Make.
  static std::unique_ptr<TrafficKey> Make(uint16_t suite, std::string_view secret, bool encrypts);
  ~TrafficKey();

  // Adds the next record to `out`.
  void Seal(uint8_t kind, std::string_view content, std::string* out);
  // Decrypts the next record between its head and its tag. False: it is not what was sealed.
  bool Open(std::span<char> record);
  // Goes on with the key that follows this one.
  void Next();
  // How many blocks of 16 bytes this key has sealed.
  uint64_t blocks() const { return blocks_; }

 private:
  using Secret = std::array<uint8_t, 48>;
  static constexpr size_t kNonceBytes = 12;

  TrafficKey(const Suite* suite, std::string_view secret, bool encrypts);
  void Expand(std::string_view label, std::span<uint8_t> out) const;
  void UseSecret();
  void Begin(const uint8_t* head);

  const Suite& suite_;
  const bool encrypts_;
  std::vector<std::max_align_t> cipher_;  // its state
  std::array<uint8_t, kNonceBytes> iv_ = {};
  uint64_t number_ = 0;  // of the next record
  uint64_t blocks_ = 0;
  Secret secret_ = {};
};

}  // namespace steno::tls
