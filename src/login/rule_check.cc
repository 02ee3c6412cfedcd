#include "login/rule_check.h"

#include <fmt/format.h>

#include <utility>

#include "absl/strings/escaping.h"
#include "base/status_macros.h"
#include "login/key_source.h"
#include "login/rule_files.h"
#include "sql/types/errors.h"

namespace steno::login {
namespace {

constexpr size_t kLoggedNameBytesMax = 128;

sql::SqlError NotAuthorized(std::string message) {
  return sql::errors::Make(sql::sqlstate::kInvalidAuthorization, std::move(message));
}

Denial DenyIdentity(sql::SqlError error, const auth::HbaRule& rule, const std::string& identity) {
  return {std::move(error),
          fmt::format("the rule in line {} does not map \"{}\" to this role", rule.line,
                      absl::CEscape(identity.substr(0, kLoggedNameBytesMax)))};
}

}  // namespace

sql::SqlError CertificateRefused(const std::string& user) {
  return NotAuthorized(fmt::format("certificate authentication failed for user \"{}\"", user));
}

sql::SqlError TokenRefused(auth::HbaMethod method, const std::string& user) {
  return NotAuthorized(fmt::format("{} authentication failed for user \"{}\"",
                                   method == auth::HbaMethod::kOAuth ? "OAuth bearer" : "JWT",
                                   user));
}

Task<Result<bool, Denial>> RuleCheck::Decide(Question question) {
  auth::Verdict verdict = question(facts_.has_value() ? &*facts_ : nullptr);
  if (verdict == auth::Verdict::kNeedsRole) {
    const sql::SqlResult<sql::LoginSecret> role = co_await find_role_(client_.user);
    if (!role.has_value()) {
      co_return Denial{role.error(), "the rules need the role's memberships, which cannot be read"};
    }
    facts_ = {{role->member_of.begin(), role->member_of.end()}, role->reaches_superuser};
    verdict = question(&*facts_);
  }
  co_return verdict == auth::Verdict::kYes;
}

Task<Result<RuleCheck::Rules, Denial>> RuleCheck::FindRules(std::optional<std::string> database) {
  const std::optional<auth::IpAddress> address = auth::IpAddress::OfPeer(client_.peer);
  if (!address.has_value()) {
    const std::string why = "the client's address is unknown";
    co_return Denial{NotAuthorized(why), why};
  }
  const auth::HbaAttempt attempt{client_.user, database, *address};
  Rules matches;
  Question match = [&](const auth::RoleFacts* facts) {
    std::optional<Rules> found = rules_->hba.Match(attempt, facts);
    if (!found.has_value()) return auth::Verdict::kNeedsRole;
    matches = *std::move(found);
    return matches.empty() ? auth::Verdict::kNo : auth::Verdict::kYes;
  };
  CO_ASSIGN_OR_RETURN(const bool has_match, co_await Decide(std::move(match)));
  const std::string who =
      fmt::format("host \"{}\", user \"{}\", {}SSL encryption", address->ToText(), client_.user,
                  database.has_value() ? "database \"" + *database + "\", " : "");
  if (!has_match) {
    co_return Denial{NotAuthorized("no pg_hba.conf entry for " + who), "no rule matches"};
  }
  const int first_line = matches.front()->line;
  std::erase_if(matches, [](const auto* rule) { return rule->method == auth::HbaMethod::kReject; });
  if (!matches.empty()) co_return matches;
  co_return Denial{NotAuthorized("pg_hba.conf rejects connection for " + who),
                   fmt::format("the rule in line {} rejects it", first_line)};
}

Task<Result<void, Denial>> RuleCheck::CheckCertificate(const auth::HbaRule* rule) {
  using Checked = Result<void, Denial>;
  if (rule->client_cert == auth::ClientCert::kNothing) co_return Checked();
  if (!client_.certificate.has_value()) {
    co_return Denial{NotAuthorized("connection requires a valid client certificate"),
                     fmt::format("the rule in line {} needs a certificate", rule->line)};
  }
  if (rule->client_cert == auth::ClientCert::kValid) co_return Checked();
  const std::string& name = client_.certificate->name;
  // Like an issuer of tokens, another authority must not make a superuser by a name alone.
  const bool is_like_token =
      !client_.certificate->is_of_cluster && rule->method == auth::HbaMethod::kCertificate;
  Question maps = [&](const auth::RoleFacts* facts) {
    return is_like_token ? rules_->ident.AllowsToken(rule->map, name, client_.user, facts)
                         : rules_->ident.Allows(rule->map, name, client_.user, facts);
  };
  CO_ASSIGN_OR_RETURN(const bool is_allowed, co_await Decide(std::move(maps)));
  if (is_allowed) co_return Checked();
  co_return DenyIdentity(CertificateRefused(client_.user), *rule, name);
}

Task<Result<std::string, Denial>> RuleCheck::CheckToken(const auth::HbaRule* rule,
                                                        std::string token) {
  const sql::SqlError refused = TokenRefused(rule->method, client_.user);
  const absl::StatusOr<std::string> identity =
      co_await rules_->keys.at(rule->keys)->Verify(std::move(token), &rule->token);
  if (!identity.ok()) co_return Denial{refused, std::string(identity.status().message())};
  Question maps = [&](const auth::RoleFacts* facts) {
    return rules_->ident.AllowsToken(rule->map, *identity, client_.user, facts);
  };
  CO_ASSIGN_OR_RETURN(const bool is_allowed, co_await Decide(std::move(maps)));
  if (is_allowed) co_return *identity;
  Denial denial = DenyIdentity(refused, *rule, *identity);
  if (facts_.has_value() && facts_->reaches_superuser) {
    denial.why += "; a superuser needs a line with its name in --ident-file";
  }
  co_return denial;
}

}  // namespace steno::login
