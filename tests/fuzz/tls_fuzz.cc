// Records of TLS 1.3: no bytes open without the key; and whatever a peer with the key seals, no
// data comes out but what it has sealed as data, in its order. The first byte chooses.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "net/tls/records.h"
#include "net/tls/traffic_key.h"

namespace {

using steno::tls::Records;

constexpr uint16_t kSuite = 0x1301;
constexpr std::string_view kSecret = "the same for both ways, 32 bytes";

// Records of a kind, a size and so many bytes each. Adds their data to `data`.
std::string Sealed(std::string_view bytes, std::string* data) {
  const auto key = steno::tls::TrafficKey::Make(kSuite, kSecret, /*encrypts=*/true);
  std::string sealed;
  while (bytes.size() >= 2) {
    // A kind of zero would be padding.
    const uint8_t kind = std::max<uint8_t>(1, bytes[0]);
    const std::string_view content = bytes.substr(2, static_cast<uint8_t>(bytes[1]));
    bytes.remove_prefix(2 + content.size());
    key->Seal(kind, content, &sealed);
    if (kind == steno::tls::kApplicationData) *data += content;
    if (kind == steno::tls::kHandshake && content.size() == 5) key->Next();
  }
  return sealed;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  std::string sent;
  std::string input = data[0] % 2 == 0 ? std::string(bytes) : Sealed(bytes, &sent);
  const auto records = Records::Make({kSuite, kSecret, kSecret});
  std::string received;
  for (Records::Opened opened; (opened = records->Open(input)).kind == Records::Opened::kData;) {
    received += opened.data;
    input.erase(0, opened.bytes);
  }
  if (!sent.starts_with(received)) std::abort();
  return 0;
}
