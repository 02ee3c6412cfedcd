// The flags that `steno backup` and `steno start` share under different names.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>

#include "backup/encryption.h"
#include "base/status_macros.h"
#include "steno/command.h"
#include "steno/duration.h"

namespace steno::tool {

// `ms` outlives the command.
inline void AddRetention(CLI::App* command, const std::string& name, int64_t* ms,
                         const std::string& help) {
  AddDuration(command, name, ms, help)
      ->envname(EnvironmentName(name))
      ->check([](const std::string& text) -> std::string {
        // Other flags take a bare number as seconds, which here would delete nearly all backups.
        const bool lacks_unit = text != "0" && text.find_first_not_of("0123456789") == text.npos;
        return lacks_unit ? "needs a unit, such as " + text + "d" : "";
      });
}

// `path` outlives the command.
inline CLI::Option* AddKeyFileFlag(CLI::App* command, const std::string& name, std::string* path) {
  return AddFlag(
             command, name, *path,
             "File with the key that the backups are encrypted with, from `openssl rand -hex 32`")
      ->type_name("FILE")
      // A script's unset variable must not turn encryption off.
      ->check(
          [](const std::string& text) -> std::string { return text.empty() ? "is empty" : ""; });
}

// Reads the file of such a flag. Returns nullopt if neither the flag nor a variable was given.
inline absl::StatusOr<std::optional<backup::EncryptionKey>> ReadKeyFlag(const std::string& name,
                                                                        const std::string& path) {
  if (!path.empty()) return backup::ReadKeyFile(path);
  // CLI11 ignores an empty variable, so the flag's check has not seen it. A node and the commands
  // have different flags, and the other one's variable must not give backups without a key.
  for (const std::string& flag :
       {name, std::string("backup-key-file"), std::string("encryption-key-file")}) {
    const std::string variable = EnvironmentName(flag);
    const char* const value = std::getenv(variable.c_str());
    if (value == nullptr) continue;
    if (*value != '\0') return backup::ReadKeyFile(value);
    return absl::InvalidArgumentError(variable +
                                      " is empty; unset it for backups without encryption");
  }
  return std::nullopt;
}

}  // namespace steno::tool
