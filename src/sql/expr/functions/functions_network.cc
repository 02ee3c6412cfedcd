// Functions and operators of inet and cidr. What they compute is in sql/types/network/network.h.
#include <algorithm>
#include <functional>
#include <string>

#include "sql/expr/function_lists.h"
#include "sql/expr/kernel_call.h"
#include "sql/types/network/mac_address.h"
#include "sql/types/network/network.h"

namespace steno::sql {
namespace {

constexpr TypeId kInet = kInetType;
constexpr TypeId kCidr = kCidrType;

template <SqlResult<Datum> (*kFunction)(const Datum&, const Datum&)>
Datum CallExchanged(CallFrame& f) {
  return Give(f, kFunction(f.arg(1), f.arg(0)));
}

template <typename Operator>
Datum CombineMacs(CallFrame& f) {
  std::string bytes(f.arg(0).as_string());
  std::ranges::transform(bytes, f.arg(1).as_string(), bytes.begin(),
                         [](char a, char b) { return static_cast<char>(Operator()(a, b)); });
  return Datum::String(bytes);
}

Datum InvertMac(CallFrame& f) {
  std::string bytes(f.arg(0).as_string());
  for (char& byte : bytes) byte = static_cast<char>(~byte);
  return Datum::String(bytes);
}

Datum VendorOfMac(CallFrame& f) {
  constexpr size_t kVendorBytes = 3;
  std::string bytes(f.arg(0).as_string().substr(0, kVendorBytes));
  bytes.resize(f.arg(0).as_string().size());
  return Datum::String(bytes);
}

// Makes the modified EUI-64 that IPv6 addresses contain.
Datum SetSeventhBit(CallFrame& f) {
  std::string bytes(f.arg(0).as_string());
  bytes[0] |= 2;
  return Datum::String(bytes);
}

void AddMacFunctions(FunctionList* out) {
  for (const TypeId type : {kMacType, kMac8Type}) {
    out->push_back(Op("&", {type, type}, type, CombineMacs<std::bit_and<>>, "&"));
    out->push_back(Op("|", {type, type}, type, CombineMacs<std::bit_or<>>, "|"));
    out->push_back(Op("~", {type}, type, InvertMac));
    out->push_back(Fn("trunc", {type}, type, VendorOfMac));
  }
  out->push_back(Fn("macaddr8_set7bit", {kMac8Type}, kMac8Type, SetSeventhBit));
}

}  // namespace

void AddNetworkFunctions(FunctionList* out) {
  using enum TypeId;
  AddMacFunctions(out);
  out->push_back(Fn("abbrev", {kInet}, kText, Call<kernels::InetAbbrev>));
  out->push_back(Fn("abbrev", {kCidr}, kText, Call<kernels::CidrAbbrev>));
  out->push_back(Fn("broadcast", {kInet}, kInet, Call<kernels::NetworkBroadcast>));
  out->push_back(Fn("family", {kInet}, kInt4, Call<kernels::NetworkFamily>));
  out->push_back(Fn("host", {kInet}, kText, Call<kernels::NetworkHost>));
  out->push_back(Fn("hostmask", {kInet}, kInet, Call<kernels::NetworkHostMask>));
  out->push_back(Fn("inet_merge", {kInet, kInet}, kCidr, Call<kernels::NetworkMerge>));
  out->push_back(Fn("inet_same_family", {kInet, kInet}, kBool, Call<kernels::NetworkSameFamily>));
  out->push_back(Fn("masklen", {kInet}, kInt4, Call<kernels::NetworkMaskLength>));
  out->push_back(Fn("netmask", {kInet}, kInet, Call<kernels::NetworkMask>));
  out->push_back(Fn("network", {kInet}, kCidr, Call<kernels::NetworkPart>));
  out->push_back(Fn("set_masklen", {kInet, kInt4}, kInet, Call<kernels::InetSetMaskLength>));
  out->push_back(Fn("set_masklen", {kCidr, kInt4}, kCidr, Call<kernels::CidrSetMaskLength>));

  out->push_back(Op("<<", {kInet, kInet}, kBool, Call<kernels::NetworkWithin>, ">>"));
  out->push_back(Op("<<=", {kInet, kInet}, kBool, Call<kernels::NetworkWithinOrEqual>, ">>="));
  out->push_back(Op(">>", {kInet, kInet}, kBool, CallExchanged<kernels::NetworkWithin>, "<<"));
  out->push_back(
      Op(">>=", {kInet, kInet}, kBool, CallExchanged<kernels::NetworkWithinOrEqual>, "<<="));
  out->push_back(Op("&&", {kInet, kInet}, kBool, Call<kernels::NetworkOverlaps>, "&&"));
  out->push_back(Op("~", {kInet}, kInet, Call<kernels::NetworkNot>));
  out->push_back(Op("&", {kInet, kInet}, kInet, Call<kernels::NetworkAnd>));
  out->push_back(Op("|", {kInet, kInet}, kInet, Call<kernels::NetworkOr>));
  out->push_back(Op("+", {kInet, kInt8}, kInet, Call<kernels::NetworkPlus>, "+"));
  out->push_back(Op("+", {kInt8, kInet}, kInet, CallExchanged<kernels::NetworkPlus>, "+"));
  out->push_back(Op("-", {kInet, kInt8}, kInet, Call<kernels::NetworkMinus>));
  out->push_back(Op("-", {kInet, kInet}, kInt8, Call<kernels::NetworkDistance>));
}

}  // namespace steno::sql
