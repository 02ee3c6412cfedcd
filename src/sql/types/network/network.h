// inet and cidr: addresses of the internet, each with the length of its network's prefix.
//
// A value is a string that sorts by its bytes as PostgreSQL sorts addresses:
//
//   4 or 6 | the address without the host's bits | bits of the prefix | the address
//
// Both types have the same values; a cidr has no host's bits. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kCidrType{650};
inline constexpr TypeId kCidrArrayType{651};
inline constexpr TypeId kInetType{869};
inline constexpr TypeId kInetArrayType{1041};
// As pg_type.typcategory has it.
inline constexpr TypeCategory kNetworkCategory{'I'};

inline bool IsNetwork(TypeId type) {
  return type == kInetType || type == kCidrType;
}

struct Network {
  bool v6 = false;
  int bits = 32;                         // of the prefix
  std::array<uint8_t, 16> address = {};  // of IPv4 the first four

  int bytes() const { return v6 ? 16 : 4; }
  int bits_max() const { return v6 ? 128 : 32; }
};
Datum FromNetwork(const Network& network);
// REQUIRES: the value is of one of the types.
Network ToNetwork(const Datum& value);

// `type` is one of the two, here and below.
SqlResult<Datum> ParseNetwork(std::string_view text, TypeId type);
void AppendNetwork(const Datum& value, TypeId type, std::string* out);
// The binary form that clients send and get.
SqlResult<Datum> NetworkFromWire(std::string_view bytes, TypeId type);
void NetworkToWire(const Datum& value, TypeId type, std::string* out);

namespace kernels {

SqlResult<Datum> NetworkText(const Datum& value);  // with its prefix, always
SqlResult<Datum> NetworkHost(const Datum& value);
SqlResult<Datum> InetAbbrev(const Datum& value);
SqlResult<Datum> CidrAbbrev(const Datum& value);
SqlResult<Datum> NetworkFamily(const Datum& value);
SqlResult<Datum> NetworkMaskLength(const Datum& value);
SqlResult<Datum> NetworkMask(const Datum& value);
SqlResult<Datum> NetworkHostMask(const Datum& value);
SqlResult<Datum> NetworkBroadcast(const Datum& value);
SqlResult<Datum> NetworkPart(const Datum& value);  // a cidr
SqlResult<Datum> InetSetMaskLength(const Datum& value, const Datum& bits);
SqlResult<Datum> CidrSetMaskLength(const Datum& value, const Datum& bits);
SqlResult<Datum> NetworkMerge(const Datum& a, const Datum& b);
SqlResult<Datum> NetworkSameFamily(const Datum& a, const Datum& b);

SqlResult<Datum> NetworkWithin(const Datum& a, const Datum& b);         // <<
SqlResult<Datum> NetworkWithinOrEqual(const Datum& a, const Datum& b);  // <<=
SqlResult<Datum> NetworkOverlaps(const Datum& a, const Datum& b);       // &&
SqlResult<Datum> NetworkNot(const Datum& value);
SqlResult<Datum> NetworkAnd(const Datum& a, const Datum& b);
SqlResult<Datum> NetworkOr(const Datum& a, const Datum& b);
SqlResult<Datum> NetworkPlus(const Datum& value, const Datum& number);
SqlResult<Datum> NetworkMinus(const Datum& value, const Datum& number);
SqlResult<Datum> NetworkDistance(const Datum& a, const Datum& b);

}  // namespace kernels
}  // namespace steno::sql
