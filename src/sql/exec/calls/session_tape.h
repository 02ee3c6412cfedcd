// SessionTape: what a session answers expressions that are evaluated more than once
// (host_call_tape.h). Values that differ from call to call are the same each time, so that an
// expression takes the way that it took before. What is done besides is done once.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/expr/function_host.h"
#include "sql/types/errors.h"

namespace steno::sql {

class SessionTape final : public FunctionHost {
 public:
  // Both outlive it.
  SessionTape(FunctionHost* session, const HostCallTape* calls)
      : session_(*session), calls_(*calls) {}

  // From here on the answers since the last time come again.
  void Begin() {
    at_ = 0;
    assignment_at_ = 0;
    ++run_;
  }

  int64_t clock_time() const override {
    return static_cast<int64_t>(
        Answer(Kind::kClock, [&] { return static_cast<uint64_t>(session_.clock_time()); }));
  }
  uint64_t Random64() override {
    return Answer(Kind::kRandom, [&] { return session_.Random64(); });
  }
  uint64_t SeededRandom64() override {
    return Answer(Kind::kRandom, [&] { return session_.SeededRandom64(); });
  }
  void SetSeed(uint64_t seed) override {
    Answer(Kind::kSeed, [&] {
      session_.SetSeed(seed);
      return seed;
    });
  }
  uint64_t HybridTime() override {
    return Answer(Kind::kHybridTime, [&] { return session_.HybridTime(); });
  }
  int64_t NextRowId() override {
    return static_cast<int64_t>(
        Answer(Kind::kRowId, [&] { return static_cast<uint64_t>(session_.NextRowId()); }));
  }

  std::string database() const override { return session_.database(); }
  uint32_t database_id() const override { return session_.database_id(); }
  uint32_t user_id() const override { return Read(&user_ids_, session_.user_id()); }
  SqlResult<std::string> current_user() const override {
    ASSIGN_OR_RETURN(std::string name, session_.current_user());
    return Read(&current_users_, std::move(name));
  }
  SqlResult<std::string> session_user() const override {
    ASSIGN_OR_RETURN(std::string name, session_.session_user());
    return Read(&session_users_, std::move(name));
  }
  std::vector<std::string> search_path() const override {
    return Read(&search_paths_, session_.search_path());
  }
  ClusterFormat cluster_format() const override { return session_.cluster_format(); }
  uint64_t commit_count() const override { return session_.commit_count(); }
  int32_t process_id() const override { return session_.process_id(); }
  int64_t transaction_time() const override { return session_.transaction_time(); }
  int64_t statement_time() const override { return session_.statement_time(); }
  int64_t server_start_time() const override { return session_.server_start_time(); }
  std::optional<std::string> setting(std::string_view name) const override {
    return Read(&settings_[std::string(name)], session_.setting(name));
  }
  SqlStatus CheckSettingIsRead(std::string_view name) const override {
    return session_.CheckSettingIsRead(name);
  }
  SqlStatus SetSetting(std::string_view name, std::string_view value, bool local) override {
    return AssignOnce([&] { return session_.SetSetting(name, value, local); });
  }
  SqlStatus ResetSetting(std::string_view name, bool local) override {
    return AssignOnce([&] { return session_.ResetSetting(name, local); });
  }
  FormatSettings styles() const override { return Read(&styles_, session_.styles()); }
  std::vector<Setting> AllSettings() const override { return session_.AllSettings(); }
  std::vector<PreparedInfo> PreparedStatements() const override {
    return session_.PreparedStatements();
  }
  std::vector<CursorInfo> Cursors() const override { return session_.Cursors(); }
  Client client() const override { return session_.client(); }
  int trigger_depth() const override { return session_.trigger_depth(); }
  const DdlEvent* ddl_event() const override { return session_.ddl_event(); }
  SqlResult<bool> SignalBackend(const BackendInfo& target, bool terminates) override {
    SqlResult<bool> answer = false;
    const uint64_t found = Answer(Kind::kSignal, [&] {
      answer = session_.SignalBackend(target, terminates);
      return static_cast<uint64_t>(answer.has_value() && *answer);
    });
    if (answer.has_value()) return found != 0;
    answers_.resize(--at_);
    return answer;
  }
  void ResetStatements(uint32_t user, uint32_t database, int64_t query) override {
    Answer(Kind::kReset, [&] {
      session_.ResetStatements(user, database, query);
      return uint64_t{0};
    });
  }
  void Warn(SqlError warning) override {
    Answer(Kind::kWarning, [&] {
      session_.Warn(std::move(warning));
      return uint64_t{0};
    });
  }
  SqlStatus CheckCancel() override { return session_.CheckCancel(); }

 private:
  template <typename Assign>
  SqlStatus AssignOnce(const Assign& assign) {
    // A placeholder may have led here. This run's error is discarded.
    if (!calls_.complete()) return errors::Internal("a setting awaits an earlier call");
    if (assignment_at_ == assignments_) {
      RETURN_IF_ERROR(assign());
      ++assignments_;
    }
    ++assignment_at_;
    return {};
  }

  enum class Kind : uint8_t {
    kClock,
    kRandom,
    kSeed,
    kHybridTime,
    kRowId,
    kSignal,
    kReset,
    kWarning
  };
  struct Answered {
    Kind kind;
    uint64_t value;
  };

  // The reads of a value that the expressions themselves may change.
  template <typename T>
  struct Reads {
    std::map<size_t, T> values;  // by the first read that saw each
    size_t count = 0;
    size_t at = 0;
    size_t run = 0;  // that `at` belongs to
  };

  // Returns what the same read saw in an earlier run, or else `now`.
  template <typename T>
  T Read(Reads<T>* reads, T now) const {
    if (!calls_.complete()) return now;
    if (std::exchange(reads->run, run_) != run_) reads->at = 0;
    const size_t at = reads->at++;
    if (at < reads->count) return std::prev(reads->values.upper_bound(at))->second;
    ++reads->count;
    if (at == 0 || reads->values.rbegin()->second != now) reads->values.emplace(at, now);
    return now;
  }

  template <typename Ask>
  uint64_t Answer(Kind kind, Ask ask) const {
    // Where the expressions took another way, the rest is not for them.
    if (at_ < answers_.size() && answers_[at_].kind != kind) answers_.resize(at_);
    if (at_ == answers_.size()) answers_.push_back({kind, ask()});
    return answers_[at_++].value;
  }

  FunctionHost& session_;
  const HostCallTape& calls_;
  size_t run_ = 0;
  size_t assignments_ = 0;
  size_t assignment_at_ = 0;
  // What is asked of a const session is noted, too.
  mutable std::vector<Answered> answers_;
  mutable size_t at_ = 0;
  mutable std::map<std::string, Reads<std::optional<std::string>>> settings_;
  mutable Reads<FormatSettings> styles_;
  mutable Reads<uint32_t> user_ids_;
  mutable Reads<std::string> current_users_;
  mutable Reads<std::string> session_users_;
  mutable Reads<std::vector<std::string>> search_paths_;
};

}  // namespace steno::sql
