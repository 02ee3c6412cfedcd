// AuditFile: a file of lines that is only appended to.
//
// Before each write it checks that the path still names the open file, and otherwise opens or
// creates the new one. So a rotation needs no signal, and loses no line. Thread-compatible.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

namespace steno {

class AuditFile {
 public:
  explicit AuditFile(std::string path) : path_(std::move(path)) {}
  ~AuditFile();
  AuditFile(const AuditFile&) = delete;

  // Creates the file with mode 0600. An existing file gets that mode if others have access to it.
  absl::Status Open();
  // Appends `line` and a newline. After an error, the next call tries again.
  absl::Status Append(std::string_view line);

 private:
  bool IsCurrent() const;
  void Close();
  void RemoveTail(size_t bytes);

  const std::string path_;
  int fd_ = -1;
  dev_t device_ = 0;
  ino_t inode_ = 0;
  bool ends_mid_line_ = false;
};

}  // namespace steno
