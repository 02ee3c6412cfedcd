// Encodes a message as its fields in order: numbers as varints, strings and lists with their
// length. A message specializes FieldsOf with `Tie`, which returns references to its fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "base/bytes.h"
#include "kv/range/descriptor.h"

namespace steno::cluster {

template <typename Message>
struct FieldsOf;

template <typename T>
void PutField(const T& field, ByteWriter* w) {
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    w->Varint(static_cast<uint64_t>(field));
  } else if constexpr (std::is_same_v<T, std::string>) {
    w->String(field);
  } else if constexpr (std::is_same_v<T, range::RangeDescriptor>) {
    w->String(field.Encode());
  } else if constexpr (requires { field.valid(); }) {
    w->Varint(field.value());
  } else if constexpr (requires { field.size(); }) {
    w->Varint(field.size());
    for (const auto& element : field) PutField(element, w);
  } else {
    std::apply([w](const auto&... parts) { (PutField(parts, w), ...); }, FieldsOf<T>::Tie(field));
  }
}

template <typename T>
bool GetField(ByteReader* in, T* field) {
  uint64_t number = 0;
  std::string_view bytes;
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    if (!in->Varint(&number)) return false;
    *field = static_cast<T>(number);
  } else if constexpr (std::is_same_v<T, std::string>) {
    if (!in->String(&bytes)) return false;
    *field = bytes;
  } else if constexpr (std::is_same_v<T, range::RangeDescriptor>) {
    auto decoded = in->String(&bytes) ? T::Decode(bytes) : std::nullopt;
    if (!decoded.has_value()) return false;
    *field = *std::move(decoded);
  } else if constexpr (requires { field->valid(); }) {
    if (!in->Varint(&number)) return false;
    *field = T(static_cast<decltype(field->value())>(number));
  } else if constexpr (requires { field->size(); }) {
    if (!in->Varint(&number)) return false;
    for (; number > 0; --number) {
      if (!GetField(in, &field->emplace_back())) return false;
    }
  } else {
    return std::apply([in](auto&... parts) { return (GetField(in, &parts) && ...); },
                      FieldsOf<T>::Tie(*field));
  }
  return true;
}

template <typename Message>
std::string EncodeFields(const Message& message) {
  ByteWriter w;
  PutField(message, &w);
  return w.Take();
}

// Ignores bytes behind the known fields, which a later release may send.
template <typename Message>
std::optional<Message> DecodeFields(std::string_view bytes) {
  ByteReader in(bytes);
  Message message;
  if (!GetField(&in, &message)) return std::nullopt;
  return message;
}

}  // namespace steno::cluster
