// Ownership of Jansson's values, and access to their members. Internal to the module.
#pragma once

#include <jansson.h>

#include <memory>
#include <optional>
#include <string_view>

namespace steno::auth {

struct JsonRelease {
  void operator()(json_t* value) const { json_decref(value); }
};
using JsonPtr = std::unique_ptr<json_t, JsonRelease>;

// Returns null unless the text is an object. Repeated names and zero bytes are errors, so that
// every parser reads the same.
inline JsonPtr ParseJsonObject(std::string_view text) {
  JsonPtr value(json_loadb(text.data(), text.size(), JSON_REJECT_DUPLICATES, nullptr));
  return json_is_object(value.get()) ? std::move(value) : nullptr;
}

inline bool HasMember(const json_t* object, const char* name) {
  return json_object_get(object, name) != nullptr;
}

// Returns nullopt if the member is missing or no string.
inline std::optional<std::string_view> StringMember(const json_t* object, const char* name) {
  const char* const text = json_string_value(json_object_get(object, name));
  if (text == nullptr) return std::nullopt;
  return text;
}

}  // namespace steno::auth
