#include "console/rule_guard.h"

#include "base/status_macros.h"
#include "login/rule_files.h"
#include "sql/types/errors.h"

namespace steno::console {

Task<steno::Result<RuleGuard::Methods, login::Denial>> RuleGuard::FindMethods(std::string user,
                                                                              std::string peer) {
  std::shared_ptr<const login::RuleSet> current = files_.Current();
  if (current == nullptr) co_return Methods{.password = true};
  login::RuleCheck check(std::move(current), {std::move(user), std::move(peer)}, find_role_);
  CO_ASSIGN_OR_RETURN(const auto rules, co_await check.FindRules(std::nullopt));
  Methods methods;
  for (const auth::HbaRule* const rule : rules) {
    if (rule->client_cert != auth::ClientCert::kNothing) continue;
    methods.password |= rule->method == auth::HbaMethod::kPassword;
    methods.token |= rule->takes_token();
  }
  co_return methods;
}

Task<steno::Result<void, login::Denial>> RuleGuard::Check(const Login* login, std::string peer,
                                                          std::optional<std::string> database) {
  using Checked = steno::Result<void, login::Denial>;
  std::shared_ptr<const login::RuleSet> current = files_.Current();
  if (current == nullptr) co_return Checked();
  login::RuleCheck check(std::move(current), {login->user, std::move(peer)}, find_role_);
  CO_ASSIGN_OR_RETURN(const auto rules, co_await check.FindRules(std::move(database)));
  const std::string why = "the login rules demand another authentication method";
  login::Denial denial{sql::errors::Make(sql::sqlstate::kInvalidAuthorization, why), why};
  for (const auth::HbaRule* const rule : rules) {
    if (rule->client_cert != auth::ClientCert::kNothing) continue;
    if (rule->method == auth::HbaMethod::kPassword && !login->verifier.empty()) co_return Checked();
    if (!rule->takes_token() || login->bearer.empty()) continue;
    const auto identity = co_await check.CheckToken(rule, login->bearer);
    if (identity.has_value()) co_return Checked();
    denial = identity.error();
  }
  co_return denial;
}

}  // namespace steno::console
