// Notices: sends a session's notices and warnings, if client_min_messages lets them through.
// Thread-compatible.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/results/result_sink.h"
#include "sql/settings/settings.h"

namespace steno::sql {

class Notices {
 public:
  // `settings` outlives it.
  explicit Notices(const Settings* settings) : settings_(*settings) {}

  void Send(ResultSink* out, std::string_view severity, const SqlError& notice) const {
    if (out != nullptr && settings_.ShowsNotice(severity)) out->OnNotice(severity, notice);
  }
  // Queues a warning of code that has no sink. Class 00 is sent as a NOTICE.
  void Warn(SqlError warning);
  void SendWarnings(ResultSink* out);
  void DropWarnings() { warnings_.clear(); }

  // The output of the client's running statement, which gets the notices of functions and triggers.
  // Null if there is none.
  ResultSink* client() const { return client_; }
  // Sets client() for its lifetime.
  class ToClient {
   public:
    ToClient(Notices* notices, ResultSink* client)
        : notices_(*notices), outer_(std::exchange(notices->client_, client)) {}
    ~ToClient() { notices_.client_ = outer_; }
    ToClient(const ToClient&) = delete;

   private:
    Notices& notices_;
    ResultSink* const outer_;
  };

 private:
  const Settings& settings_;
  ResultSink* client_ = nullptr;
  std::vector<SqlError> warnings_;
  size_t warnings_left_out_ = 0;
};

}  // namespace steno::sql
