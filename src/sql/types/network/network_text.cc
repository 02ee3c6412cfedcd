// inet and cidr from and to text and what clients send.
#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "sql/types/errors.h"
#include "sql/types/network/network.h"

namespace steno::sql {
namespace {

// Digits up to the end, without a sign.
std::optional<int> ReadNumber(std::string_view text, int most) {
  int number = 0;
  const char* const end = text.data() + text.size();
  const bool digits = !text.empty() && text[0] >= '0' && text[0] <= '9';
  const auto read = std::from_chars(text.data(), end, number);
  if (!digits || read.ec != std::errc() || read.ptr != end || number > most) return std::nullopt;
  return number;
}

// The class of an address that names no prefix says how long it is, and its octets do.
int BitsByClass(int first, int octets) {
  const int by_class = first >= 240   ? 32
                       : first >= 224 ? 8
                       : first >= 192 ? 24
                       : first >= 128 ? 16
                                      : 8;
  const int bits = std::max(by_class, octets * 8);
  return bits == 8 && first == 224 ? 4 : bits;
}

// Octets at the end may be left out where something else says how long the prefix is.
bool ReadV4(std::string_view text, std::optional<int> bits, bool cidr, Network* out) {
  int octets = 0;
  for (bool more = true; more; ++octets) {
    const size_t dot = text.find('.');
    const std::optional<int> octet = ReadNumber(text.substr(0, dot), 255);
    if (!octet.has_value() || octets == 4) return false;
    out->address[static_cast<size_t>(octets)] = static_cast<uint8_t>(*octet);
    more = dot != std::string_view::npos;
    if (more) text.remove_prefix(dot + 1);
  }
  if (!bits.has_value() && !cidr && octets < 4) return false;
  if (bits.has_value() && !cidr && *bits / 8 > octets) return false;
  out->bits = bits.value_or(cidr ? BitsByClass(out->address[0], octets) : 32);
  return true;
}

bool Read(std::string_view text, bool cidr, Network* out) {
  out->v6 = text.find(':') != std::string_view::npos;
  std::optional<int> bits;
  if (const size_t slash = text.find('/'); slash != std::string_view::npos) {
    bits = ReadNumber(text.substr(slash + 1), out->bits_max());
    if (!bits.has_value()) return false;
    text = text.substr(0, slash);
  }
  if (!out->v6) return ReadV4(text, bits, cidr, out);
  out->bits = bits.value_or(out->bits_max());
  return inet_pton(AF_INET6, std::string(text).c_str(), out->address.data()) == 1;
}

bool HasHostBits(const Network& network) {
  Network without = ToNetwork(*kernels::NetworkPart(FromNetwork(network)));
  return without.address != network.address;
}

void AppendOctets(const uint8_t* octets, int count, std::string* out) {
  for (int i = 0; i < count; ++i) {
    fmt::format_to(std::back_inserter(*out), "{}{}", i > 0 ? "." : "", octets[i]);
  }
}

struct ZeroRun {
  int begin = 0;
  int length = 0;
  bool Contains(int i) const { return i >= begin && i < begin + length; }
};

int WordAt(const Network& network, int i) {
  const auto at = static_cast<size_t>(i) * 2;
  return network.address[at] << 8 | network.address[at + 1];
}

// The first of the longest runs of zeros.
ZeroRun LongestZeros(const Network& network, int words) {
  ZeroRun best;
  ZeroRun now;
  for (int i = 0; i < words; ++i) {
    if (WordAt(network, i) != 0) {
      now = ZeroRun();
      continue;
    }
    if (now.length++ == 0) now.begin = i;
    if (now.length > best.length) best = now;
  }
  return best;
}

void AppendV6(const Network& network, std::string* out) {
  constexpr int kWords = 8;
  ZeroRun zeros = LongestZeros(network, kWords);
  if (zeros.length < 2) zeros = ZeroRun();
  const bool has_v4 = zeros.begin == 0 &&
                      (zeros.length == 6 || (zeros.length == 5 && WordAt(network, 5) == 0xFFFF));
  for (int i = 0; i < kWords; ++i) {
    if (zeros.Contains(i)) {
      if (i == zeros.begin) out->push_back(':');
      continue;
    }
    if (i != 0) out->push_back(':');
    if (i == 6 && has_v4) {
      AppendOctets(network.address.data() + 12, 4, out);
      return;
    }
    fmt::format_to(std::back_inserter(*out), "{:x}", WordAt(network, i));
  }
  if (zeros.length > 0 && zeros.begin + zeros.length == kWords) out->push_back(':');
}

void AppendAddress(const Network& network, std::string* out) {
  if (network.v6) {
    AppendV6(network, out);
  } else {
    AppendOctets(network.address.data(), 4, out);
  }
}

void AppendBits(const Network& network, std::string* out) {
  fmt::format_to(std::back_inserter(*out), "/{}", network.bits);
}

// Only the words that the prefix reaches; a run of zeros at their end is "::", too.
void AppendV6Prefix(const Network& network, std::string* out) {
  if (network.bits == 0) {
    *out += "::";
    return;
  }
  const int words = std::max((network.bits + 15) / 16, 2);
  const ZeroRun zeros = LongestZeros(network, words);
  for (int i = 0; i < words; ++i) {
    if (zeros.Contains(i)) {
      if (i == zeros.begin) out->push_back(':');
      if (i == words - 1) out->push_back(':');
      continue;
    }
    if (!out->empty()) out->push_back(':');
    const bool has_v4 = i == 6 && zeros.Contains(0) && zeros.Contains(4) &&
                        (zeros.Contains(5) || WordAt(network, 5) == 0xFFFF);
    if (has_v4)
      return AppendOctets(network.address.data() + 12, words == 7 ? 2 : (network.bits - 89) / 8,
                          out);
    fmt::format_to(std::back_inserter(*out), "{:x}", WordAt(network, i));
  }
}

SqlError WithHostBits(std::string message) {
  return errors::Make(sqlstate::kInvalidTextRepresentation, std::move(message))
      .WithDetail("Value has bits set to right of mask.");
}

}  // namespace

SqlResult<Datum> ParseNetwork(std::string_view text, TypeId type) {
  Network network;
  const bool cidr = type == kCidrType;
  if (!Read(text, cidr, &network)) return errors::InvalidText(text, type);
  if (cidr && HasHostBits(network)) {
    return WithHostBits(fmt::format("invalid cidr value: \"{}\"", text));
  }
  return FromNetwork(network);
}

void AppendNetwork(const Datum& value, TypeId type, std::string* out) {
  const Network network = ToNetwork(value);
  AppendAddress(network, out);
  if (type == kCidrType || network.bits < network.bits_max()) AppendBits(network, out);
}

// Family (2 or 3), bits, whether it is a cidr, the address's length, the address.
SqlResult<Datum> NetworkFromWire(std::string_view bytes, TypeId type) {
  const std::string name = FormatType(type);
  const auto invalid = [&](std::string_view what) {
    return errors::InvalidBinary(fmt::format("invalid {} in external \"{}\" value", what, name));
  };
  if (bytes.size() < 4) return errors::InvalidBinary("insufficient data left in message");
  if (bytes[0] != 2 && bytes[0] != 3) return invalid("address family");
  Network network = {.v6 = bytes[0] == 3};
  network.bits = static_cast<uint8_t>(bytes[1]);
  if (network.bits > network.bits_max()) return invalid("bits");
  if (bytes[3] != network.bytes()) return invalid("length");
  if (bytes.size() != 4 + static_cast<size_t>(network.bytes())) {
    return errors::InvalidBinary("incorrect binary data format");
  }
  std::ranges::copy(bytes.substr(4), network.address.begin());
  if (type == kCidrType && HasHostBits(network)) {
    return errors::InvalidBinary("invalid external \"cidr\" value")
        .WithDetail("Value has bits set to right of mask.");
  }
  return FromNetwork(network);
}

void NetworkToWire(const Datum& value, TypeId type, std::string* out) {
  const Network network = ToNetwork(value);
  out->push_back(network.v6 ? '\x03' : '\x02');
  out->push_back(static_cast<char>(network.bits));
  out->push_back(type == kCidrType ? '\x01' : '\x00');
  out->push_back(static_cast<char>(network.bytes()));
  out->append(reinterpret_cast<const char*>(network.address.data()),
              static_cast<size_t>(network.bytes()));
}

namespace kernels {

SqlResult<Datum> NetworkText(const Datum& value) {
  std::string out;
  AppendAddress(ToNetwork(value), &out);
  AppendBits(ToNetwork(value), &out);
  return Datum::String(out);
}

SqlResult<Datum> NetworkHost(const Datum& value) {
  std::string out;
  AppendAddress(ToNetwork(value), &out);
  return Datum::String(out);
}

SqlResult<Datum> InetAbbrev(const Datum& value) {
  std::string out;
  AppendNetwork(value, kInetType, &out);
  return Datum::String(out);
}

SqlResult<Datum> CidrAbbrev(const Datum& value) {
  const Network network = ToNetwork(value);
  std::string out;
  if (network.v6) {
    AppendV6Prefix(network, &out);
  } else {
    AppendOctets(network.address.data(), std::max((network.bits + 7) / 8, 1), &out);
  }
  AppendBits(network, &out);
  return Datum::String(out);
}

}  // namespace kernels
}  // namespace steno::sql
