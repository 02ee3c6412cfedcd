#include "sql/types/network/network.h"

#include <algorithm>

#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Keeps the first `bits`, and clears the others.
std::array<uint8_t, 16> Prefix(const std::array<uint8_t, 16>& address, int bits) {
  std::array<uint8_t, 16> out = {};
  for (int i = 0; i * 8 < bits; ++i) {
    const int kept = std::min(bits - i * 8, 8);
    const auto at = static_cast<size_t>(i);
    out[at] = static_cast<uint8_t>(address[at] & (0xFF << (8 - kept)));
  }
  return out;
}

bool SameBits(const Network& a, const Network& b, int bits) {
  return a.v6 == b.v6 && Prefix(a.address, bits) == Prefix(b.address, bits);
}

Network WithoutHost(Network network) {
  network.address = Prefix(network.address, network.bits);
  return network;
}

template <typename Change>
SqlResult<Datum> EachByte(const Datum& value, Change change) {
  Network network = ToNetwork(value);
  for (int i = 0; i < network.bytes(); ++i) {
    uint8_t& byte = network.address[static_cast<size_t>(i)];
    byte = static_cast<uint8_t>(change(byte, i));
  }
  return FromNetwork(network);
}

template <typename Combine>
SqlResult<Datum> EachPair(const Datum& a, const Datum& b, std::string_view verb, Combine combine) {
  const Network left = ToNetwork(a);
  const Network right = ToNetwork(b);
  if (left.v6 != right.v6) {
    return errors::InvalidParameterValue("cannot " + std::string(verb) +
                                         " inet values of different sizes");
  }
  Network out = left;
  out.bits = std::max(left.bits, right.bits);
  for (size_t i = 0; i < out.address.size(); ++i) {
    out.address[i] = static_cast<uint8_t>(combine(left.address[i], right.address[i]));
  }
  return FromNetwork(out);
}

// The bits of the mask in the byte at `i`.
int MaskByte(const Network& network, int i) {
  const int kept = std::clamp(network.bits - i * 8, 0, 8);
  return 0xFF & (0xFF << (8 - kept));
}

SqlResult<Datum> WithBits(const Datum& value, const Datum& bits, bool cidr) {
  Network network = ToNetwork(value);
  const int64_t wanted = bits.as_int() == -1 ? network.bits_max() : bits.as_int();
  if (wanted < 0 || wanted > network.bits_max()) {
    return errors::InvalidParameterValue("invalid mask length: " + std::to_string(wanted));
  }
  network.bits = static_cast<int>(wanted);
  return FromNetwork(cidr ? WithoutHost(network) : network);
}

// Adds to the address as to one number.
SqlResult<Datum> Add(const Datum& value, int64_t number) {
  Network network = ToNetwork(value);
  __int128 rest = number;
  for (int i = network.bytes(); i-- > 0;) {
    uint8_t& byte = network.address[static_cast<size_t>(i)];
    rest += byte;
    byte = static_cast<uint8_t>(rest & 0xFF);
    rest >>= 8;
  }
  if (rest != 0) return errors::NumericOutOfRange("result is out of range");
  return FromNetwork(network);
}

}  // namespace

Datum FromNetwork(const Network& network) {
  const auto size = static_cast<size_t>(network.bytes());
  std::string out(1, network.v6 ? '\x06' : '\x04');
  const auto append = [&](const std::array<uint8_t, 16>& address) {
    out.append(reinterpret_cast<const char*>(address.data()), size);
  };
  append(Prefix(network.address, network.bits));
  out.push_back(static_cast<char>(network.bits));
  append(network.address);
  return Datum::String(out);
}

Network ToNetwork(const Datum& value) {
  const std::string_view bytes = value.as_string();
  Network network;
  network.v6 = bytes.starts_with('\x06');
  const auto size = static_cast<size_t>(network.bytes());
  if (bytes.size() != 2 * size + 2) return Network();
  network.bits = static_cast<uint8_t>(bytes[size + 1]);
  std::ranges::copy(bytes.substr(size + 2), network.address.begin());
  return network;
}

namespace kernels {

SqlResult<Datum> NetworkFamily(const Datum& value) {
  return Datum::Int(ToNetwork(value).v6 ? 6 : 4);
}

SqlResult<Datum> NetworkMaskLength(const Datum& value) {
  return Datum::Int(ToNetwork(value).bits);
}

SqlResult<Datum> NetworkMask(const Datum& value) {
  const Network network = ToNetwork(value);
  Network mask = {.v6 = network.v6, .bits = network.bits_max()};
  for (int i = 0; i < network.bytes(); ++i) {
    mask.address[static_cast<size_t>(i)] = static_cast<uint8_t>(MaskByte(network, i));
  }
  return FromNetwork(mask);
}

SqlResult<Datum> NetworkHostMask(const Datum& value) {
  ASSIGN_OR_RETURN(const Datum mask, NetworkMask(value));
  return NetworkNot(mask);
}

SqlResult<Datum> NetworkBroadcast(const Datum& value) {
  const Network network = ToNetwork(value);
  return EachByte(value, [&](int byte, int i) { return byte | (0xFF & ~MaskByte(network, i)); });
}

SqlResult<Datum> NetworkPart(const Datum& value) {
  return FromNetwork(WithoutHost(ToNetwork(value)));
}

SqlResult<Datum> InetSetMaskLength(const Datum& value, const Datum& bits) {
  return WithBits(value, bits, /*cidr=*/false);
}

SqlResult<Datum> CidrSetMaskLength(const Datum& value, const Datum& bits) {
  return WithBits(value, bits, /*cidr=*/true);
}

// The smallest network that has both.
SqlResult<Datum> NetworkMerge(const Datum& a, const Datum& b) {
  Network left = ToNetwork(a);
  const Network right = ToNetwork(b);
  if (left.v6 != right.v6) {
    return errors::InvalidParameterValue("cannot merge addresses from different families");
  }
  left.bits = std::min(left.bits, right.bits);
  while (!SameBits(left, right, left.bits)) --left.bits;
  return FromNetwork(WithoutHost(left));
}

SqlResult<Datum> NetworkSameFamily(const Datum& a, const Datum& b) {
  return Datum::Bool(ToNetwork(a).v6 == ToNetwork(b).v6);
}

SqlResult<Datum> NetworkWithin(const Datum& a, const Datum& b) {
  const Network inner = ToNetwork(a);
  const Network outer = ToNetwork(b);
  return Datum::Bool(inner.bits > outer.bits && SameBits(inner, outer, outer.bits));
}

SqlResult<Datum> NetworkWithinOrEqual(const Datum& a, const Datum& b) {
  const Network inner = ToNetwork(a);
  const Network outer = ToNetwork(b);
  return Datum::Bool(inner.bits >= outer.bits && SameBits(inner, outer, outer.bits));
}

SqlResult<Datum> NetworkOverlaps(const Datum& a, const Datum& b) {
  const Network left = ToNetwork(a);
  const Network right = ToNetwork(b);
  return Datum::Bool(SameBits(left, right, std::min(left.bits, right.bits)));
}

SqlResult<Datum> NetworkNot(const Datum& value) {
  return EachByte(value, [](int byte, int) { return ~byte; });
}

SqlResult<Datum> NetworkAnd(const Datum& a, const Datum& b) {
  return EachPair(a, b, "AND", [](int x, int y) { return x & y; });
}

SqlResult<Datum> NetworkOr(const Datum& a, const Datum& b) {
  return EachPair(a, b, "OR", [](int x, int y) { return x | y; });
}

SqlResult<Datum> NetworkPlus(const Datum& value, const Datum& number) {
  return Add(value, number.as_int());
}

SqlResult<Datum> NetworkMinus(const Datum& value, const Datum& number) {
  if (number.as_int() == INT64_MIN) return errors::NumericOutOfRange("result is out of range");
  return Add(value, -number.as_int());
}

SqlResult<Datum> NetworkDistance(const Datum& a, const Datum& b) {
  const Network left = ToNetwork(a);
  const Network right = ToNetwork(b);
  if (left.v6 != right.v6) {
    return errors::InvalidParameterValue("cannot subtract inet values of different sizes");
  }
  // What is too large by now only grows.
  __int128 distance = 0;
  for (int i = 0; i < left.bytes(); ++i) {
    const auto at = static_cast<size_t>(i);
    distance = distance * 256 + left.address[at] - right.address[at];
    if (distance > INT64_MAX || distance < INT64_MIN) {
      return errors::NumericOutOfRange("result is out of range");
    }
  }
  return Datum::Int(static_cast<int64_t>(distance));
}

}  // namespace kernels
}  // namespace steno::sql
