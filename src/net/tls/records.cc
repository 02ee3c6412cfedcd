#include "net/tls/records.h"

#include <utility>

#include "base/check.h"
#include "net/tls/traffic_key.h"

namespace steno::tls {
namespace {

constexpr size_t kSealedBytesMax = Records::kPlainBytesMax + 256;

// Alerts.
constexpr uint8_t kCloseNotify = 0;
constexpr uint8_t kUnexpectedMessage = 10;
constexpr uint8_t kBadRecordMac = 20;
constexpr uint8_t kRecordOverflow = 22;
constexpr uint8_t kIllegalParameter = 47;
constexpr uint8_t kDecodeError = 50;
constexpr uint8_t kUserCanceled = 90;
// Its last byte says whether the peer is to change its own key, too.
constexpr std::string_view kKeyUpdate("\x18\0\0\x01\0", 5);

}  // namespace

std::unique_ptr<Records> Records::Make(const Traffic& traffic, uint64_t blocks_of_key) {
  auto in = TrafficKey::Make(traffic.suite, traffic.read_secret, /*encrypts=*/false);
  auto out = TrafficKey::Make(traffic.suite, traffic.write_secret, /*encrypts=*/true);
  if (in == nullptr || out == nullptr) return nullptr;
  return std::unique_ptr<Records>(new Records(std::move(in), std::move(out), blocks_of_key));
}

Records::Records(std::unique_ptr<TrafficKey> in, std::unique_ptr<TrafficKey> out,
                 uint64_t blocks_of_key)
    : in_(std::move(in)), out_(std::move(out)), blocks_of_key_(blocks_of_key) {}

Records::~Records() = default;

Records::Opened Records::Break(uint8_t alert) {
  alert_ = alert;
  return {.kind = state_ = Opened::kBroken};
}

Records::Opened Records::Open(std::span<char> input) {
  if (state_ != Opened::kData) return {.kind = state_};
  if (input.size() < kHeadBytes) return {};
  if (input[0] != kApplicationData) return Break(kUnexpectedMessage);
  const size_t sealed =
      size_t{static_cast<uint8_t>(input[3])} << 8 | static_cast<uint8_t>(input[4]);
  if (sealed > kSealedBytesMax) return Break(kRecordOverflow);
  if (input.size() < kHeadBytes + sealed) return {};
  if (!in_->Open(input.first(kHeadBytes + sealed))) return Break(kBadRecordMac);
  // The content, its kind, and zeros that hide how long it is.
  const std::string_view padded(input.data() + kHeadBytes, sealed - kTagBytes);
  if (padded.size() > kPlainBytesMax + 1) return Break(kRecordOverflow);
  const size_t kind_at = padded.find_last_not_of('\0');
  if (kind_at == std::string_view::npos) return Break(kUnexpectedMessage);
  Opened opened = Take(padded[kind_at], padded.substr(0, kind_at));
  if (opened.kind == Opened::kData) opened.bytes = kHeadBytes + sealed;
  return opened;
}

Records::Opened Records::Take(uint8_t kind, std::string_view content) {
  if (kind == kHandshake) return TakeHandshake(content);
  if (!handshake_.empty()) return Break(kUnexpectedMessage);
  if (kind == kApplicationData) return {.kind = Opened::kData, .data = content};
  if (kind != kAlert || content.empty()) return Break(kUnexpectedMessage);
  if (content.size() != 2) return Break(kDecodeError);
  if (content[1] == kUserCanceled) return {.kind = Opened::kData};  // the end follows
  if (content[1] == kCloseNotify) return {.kind = state_ = Opened::kEnd};
  closed_ = true;  // the peer has given the connection up
  return {.kind = state_ = Opened::kBroken};
}

// The message may come in parts, and ends with its record, as the next one has another key.
Records::Opened Records::TakeHandshake(std::string_view part) {
  if (part.empty() || handshake_.size() + part.size() > kKeyUpdate.size()) {
    return Break(kUnexpectedMessage);
  }
  handshake_ += part;
  if (!kKeyUpdate.starts_with(handshake_.substr(0, kKeyUpdate.size() - 1))) {
    return Break(kUnexpectedMessage);
  }
  if (handshake_.size() < kKeyUpdate.size()) return {.kind = Opened::kData};
  const auto asks = static_cast<uint8_t>(std::exchange(handshake_, {}).back());
  if (asks > 1) return Break(kIllegalParameter);
  in_->Next();
  owes_update_ = owes_update_ || asks == 1;
  return {.kind = Opened::kData};
}

bool Records::Seal(std::string_view plain, std::string* out) {
  CHECK_LE(plain.size(), kPlainBytesMax);
  if (closed_ || state_ == Opened::kBroken) return false;
  if (std::exchange(owes_update_, false) || out_->blocks() >= blocks_of_key_) {
    out_->Seal(kHandshake, kKeyUpdate, out);
    out_->Next();
  }
  out_->Seal(kApplicationData, plain, out);
  return true;
}

void Records::Close(std::string* out) {
  if (std::exchange(closed_, true)) return;
  // A warning, or fatal.
  const char alert[] = {alert_ == kCloseNotify ? '\1' : '\2', static_cast<char>(alert_)};
  out_->Seal(kAlert, {alert, sizeof alert}, out);
}

}  // namespace steno::tls
