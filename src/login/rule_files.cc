#include "login/rule_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/status_macros.h"
#include "login/key_source.h"
#include "login/read_source.h"

namespace steno::login {
namespace {

// /metrics needs no login, so the checksum is too short to confirm a guess of the rules.
constexpr uint64_t kChecksumValues = 999'983;

template <typename File>
File ParseText(const absl::StatusOr<std::string>& text) {
  if (text.ok()) return File::Parse(*text);
  File unreadable;
  unreadable.errors.push_back({0, std::string(text.status().message())});
  return unreadable;
}

absl::Status FirstError(const std::string& path, const std::vector<auth::ConfigError>& errors) {
  if (errors.empty()) return absl::OkStatus();
  const auto& [line, message] = errors.front();
  return absl::InvalidArgumentError(line == 0 ? fmt::format("{}: {}", path, message)
                                              : fmt::format("{}:{}: {}", path, line, message));
}

}  // namespace

RuleFiles::RuleFiles(RulePaths paths, const Clock* clock, metrics::Registry* registry)
    : paths_(std::move(paths)),
      clock_(*clock),
      checksum_(registry->AddGauge("steno_login_rules_checksum",
                                   "A checksum of the login rules in use; 0 without --hba-file.")),
      invalid_(registry->AddGauge(
          "steno_login_rules_invalid",
          "1 if --hba-file or --ident-file is invalid, so that its previous version is in use.")),
      failing_keys_(registry->AddGauge("steno_login_key_sources_failing",
                                       "Token issuers whose keys cannot be read.")) {}

RuleFiles::~RuleFiles() {
  absl::MutexLock lock(&mu_);
  stopped_ = true;
}

absl::StatusOr<std::unique_ptr<RuleFiles>> RuleFiles::Load(RulePaths paths, const Clock* clock,
                                                           metrics::Registry* registry) {
  std::unique_ptr<RuleFiles> files(new RuleFiles(std::move(paths), clock, registry));
  if (files->paths_.hba.empty()) {
    if (files->paths_.ident.empty()) return files;
    return absl::InvalidArgumentError("--ident-file needs --hba-file");
  }
  const Texts texts = files->Read();
  RETURN_IF_ERROR(files->Apply(texts));
  files->watcher_ = std::make_unique<BlockingThread>();
  files->watcher_->Run([self = files.get(), texts] { self->Watch(texts); }, [] {});
  return files;
}

std::shared_ptr<const RuleSet> RuleFiles::Current() {
  absl::MutexLock lock(&mu_);
  return current_;
}

std::map<std::string, auth::RuleRows> RuleFiles::Views() const {
  if (paths_.hba.empty()) return {};
  const Texts texts = Read();
  return {
      {"pg_hba_file_rules", RowsOf(ParseHba(texts), paths_.hba)},
      {"pg_ident_file_mappings", RowsOf(ParseText<auth::IdentFile>(texts.ident), paths_.ident)}};
}

RuleFiles::Texts RuleFiles::Read() const {
  return {ReadSmallFile(paths_.hba),
          paths_.ident.empty() ? std::string() : ReadSmallFile(paths_.ident)};
}

auth::HbaFile RuleFiles::ParseHba(const Texts& texts) const {
  auto hba = ParseText<auth::HbaFile>(texts.hba);
  if (!paths_.ident.empty()) return hba;
  const auto has_map = [](const auth::HbaRule& rule) { return !rule.map.empty(); };
  for (const auth::HbaRule& rule : hba.rules) {
    if (has_map(rule)) hba.errors.push_back({rule.line, "option \"map\" needs --ident-file"});
  }
  std::erase_if(hba.rules, has_map);
  return hba;
}

absl::Status RuleFiles::Apply(const Texts& texts) {
  const std::shared_ptr<const RuleSet> before = Current();
  auto next = std::make_shared<RuleSet>(
      RuleSet{ParseHba(texts), ParseText<auth::IdentFile>(texts.ident), {}});
  absl::Status status = FirstError(paths_.hba, next->hba.errors);
  status.Update(FirstError(paths_.ident, next->ident.errors));
  if (!status.ok() && before == nullptr) return status;
  if (!next->hba.errors.empty()) next->hba = before->hba;
  if (!next->ident.errors.empty()) next->ident = before->ident;
  for (const auth::HbaRule& rule : next->hba.rules) {
    if (!rule.takes_token() || next->keys.contains(rule.keys)) continue;
    const bool is_known = before != nullptr && before->keys.contains(rule.keys);
    next->keys[rule.keys] =
        is_known ? before->keys.at(rule.keys) : std::make_shared<KeySource>(rule.keys, &clock_);
  }
  {
    absl::MutexLock lock(&mu_);
    current_ = next;
  }
  checksum_->Set(static_cast<int64_t>(1 + ChecksumOf(next->hba, next->ident) % kChecksumValues));
  invalid_->Set(status.ok() ? 0 : 1);
  if (status.ok()) {
    LOG_INFO("login: rules loaded rules={} mappings={}", next->hba.rules.size(),
             next->ident.mappings.size());
  }
  return status;
}

bool RuleFiles::Pause() {
  absl::MutexLock lock(&mu_);
  return !mu_.AwaitWithTimeout(absl::Condition(&stopped_), absl::Milliseconds(500));
}

void RuleFiles::Watch(Texts applied) {
  for (Texts previous = applied; Pause();) {
    Texts texts = Read();
    if (texts == previous && texts != applied) {
      applied = texts;
      if (const absl::Status status = Apply(texts); !status.ok()) {
        LOG_WARN("login: a file is invalid, so its previous version stays in use error={}",
                 std::string(status.message()));
      }
    }
    previous = std::move(texts);
    const std::shared_ptr<const RuleSet> rules = Current();
    failing_keys_->Set(std::ranges::count_if(
        rules->keys, [](const auto& source) { return source.second->IsFailing(); }));
  }
}

}  // namespace steno::login
