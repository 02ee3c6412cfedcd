// Encrypted backups (ADR 18): each object of a place is sealed by itself, and bound to its name.
//
//   header      "steno backup encrypted 1\n" | key id (16) | salt (32) | u64 checksum of these
//   ciphertext  AES-256-GCM; key and nonce are HKDF-SHA256 of the user's key and the salt
//   tag (16)    over the ciphertext, the header and the object's name
//
// The header's checksum only tells a corrupt header from a wrong key. Thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "backup/place.h"

namespace steno::backup {

struct EncryptionKey {
  std::string bytes;  // 32
};

// Reads a file of 64 hexadecimal digits.
absl::StatusOr<EncryptionKey> ReadKeyFile(const std::string& path);

// Returns the id that objects carry in their headers. It reveals nothing of the key.
absl::StatusOr<std::string> IdOfKey(const EncryptionKey& key);

// Returns a place that encrypts with `key`, or without one stores objects as they are. Its Read
// returns DataLoss for an object that was changed or renamed. It returns PermissionDenied, which no
// caller takes for damage, for an intact object that needs another key, a key, or none.
std::unique_ptr<Place> WithKey(std::unique_ptr<Place> place, std::optional<EncryptionKey> key);

}  // namespace steno::backup
