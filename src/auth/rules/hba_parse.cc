// HbaFile: from text to rules.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "auth/rules/hba_file.h"
#include "base/status_macros.h"

namespace steno::auth {
namespace {

// In the order of HbaMethod.
constexpr std::string_view kMethodNames[] = {"reject", "cert", "scram-sha-256", "oauth", "jwt"};

template <typename... Args>
absl::Status BadRule(fmt::format_string<Args...> format, Args&&... args) {
  return absl::InvalidArgumentError(fmt::format(format, std::forward<Args>(args)...));
}

// The fields of a line that have not been read yet.
class RuleFields {
 public:
  explicit RuleFields(const ConfigLine& line) : fields_(line.fields) {}

  absl::StatusOr<ConfigWord> Word(std::string_view what) {
    ASSIGN_OR_RETURN(const ConfigField field, Field(what));
    if (field.size() > 1) return BadRule("multiple values specified for {}", what);
    return field[0];
  }

  absl::StatusOr<std::vector<NamePattern>> Patterns(std::string_view what) {
    ASSIGN_OR_RETURN(const ConfigField field, Field(what));
    std::vector<NamePattern> patterns;
    for (const ConfigWord& word : field) {
      ASSIGN_OR_RETURN(NamePattern pattern, NamePattern::Parse(word));
      patterns.push_back(std::move(pattern));
    }
    return patterns;
  }

  std::vector<ConfigWord> Rest() {
    std::vector<ConfigWord> words;
    for (; next_ < fields_.size(); ++next_) {
      words.insert(words.end(), fields_[next_].begin(), fields_[next_].end());
    }
    return words;
  }

 private:
  absl::StatusOr<ConfigField> Field(std::string_view what) {
    if (next_ == fields_.size()) return BadRule("end-of-line before {}", what);
    return fields_[next_++];
  }

  const std::vector<ConfigField>& fields_;
  size_t next_ = 0;
};

// The options of a line. Each is taken by the method that knows it; what remains is an error.
class RuleOptions {
 public:
  static absl::StatusOr<RuleOptions> Parse(const std::vector<ConfigWord>& words) {
    RuleOptions options;
    for (const ConfigWord& word : words) {
      const size_t equals = word.text.find('=');
      if (equals == std::string::npos) {
        return BadRule("option \"{}\" is not in name=value format; put a list in quotes",
                       word.text);
      }
      const std::string name = word.text.substr(0, equals);
      const std::string value = word.text.substr(equals + 1);
      if (value.empty() && name != "scope" && name != "jwt_scopes")
        return BadRule("option \"{}\" has no value", name);
      if (!options.values_.emplace(name, value).second) {
        return BadRule("option \"{}\" is repeated", name);
      }
    }
    return options;
  }

  bool Has(const std::string& name) const { return values_.contains(name); }
  void SetDefault(const std::string& name, const std::string& value) {
    values_.emplace(name, value);
  }

  // Returns "" if the line does not have it.
  std::string Take(const std::string& name) {
    auto entry = values_.extract(name);
    if (entry.empty()) return "";
    taken_.push_back(name + "=" + entry.mapped());
    return std::move(entry.mapped());
  }

  std::vector<std::string> TakeList(const std::string& name, char separator) {
    std::vector<std::string> items = absl::StrSplit(Take(name), separator, absl::SkipWhitespace());
    for (std::string& item : items) absl::StripAsciiWhitespace(&item);
    return items;
  }

  // Returns the options that were taken.
  absl::StatusOr<std::vector<std::string>> Finish(HbaMethod method) const {
    if (values_.empty()) return taken_;
    return BadRule("option \"{}\" is not supported for method {}", values_.begin()->first,
                   NameOf(method));
  }

 private:
  std::map<std::string, std::string> values_;
  std::vector<std::string> taken_;
};

absl::StatusOr<std::optional<IpNetwork>> ParseNetwork(RuleFields* fields) {
  ASSIGN_OR_RETURN(const ConfigWord word, fields->Word("IP address"));
  if (word.Is("all")) return std::optional<IpNetwork>();
  const size_t slash = word.text.find('/');
  const std::optional<IpAddress> address = IpAddress::Parse(word.text.substr(0, slash));
  if (!address.has_value()) {
    return BadRule("\"{}\" is no IP address; host names, samehost and samenet are not supported",
                   word.text);
  }
  // Such a rule would match no client.
  if (address->IsMappedV4()) return BadRule("write \"{}\" as an IPv4 address", word.text);
  std::optional<IpAddress> mask;
  if (slash != std::string::npos) {
    mask = address->Mask(word.text.substr(slash + 1));
  } else {
    ASSIGN_OR_RETURN(const ConfigWord netmask, fields->Word("netmask"));
    mask = IpAddress::Parse(netmask.text);
  }
  if (!mask.has_value() || mask->bytes.size() != address->bytes.size()) {
    return BadRule("address \"{}\" needs a valid CIDR length or netmask", word.text);
  }
  return std::optional(IpNetwork{*address, *mask});
}

absl::StatusOr<HbaMethod> ParseMethod(RuleFields* fields) {
  ASSIGN_OR_RETURN(const ConfigWord word, fields->Word("authentication method"));
  const auto* const found = std::ranges::find(kMethodNames, word.text);
  if (found != std::end(kMethodNames)) return static_cast<HbaMethod>(found - kMethodNames);
  return BadRule(
      "authentication method \"{}\" is not supported; use scram-sha-256, cert, oauth, jwt or "
      "reject",
      word.text);
}

absl::Status TakeCertificateOptions(RuleOptions* options, HbaRule* rule) {
  const bool is_cert = rule->method == HbaMethod::kCertificate;
  if (is_cert) options->SetDefault("clientcert", "verify-full");
  const std::string mode = options->Take("clientcert");
  if (mode.empty()) return absl::OkStatus();
  if (rule->type != "hostssl") return BadRule("a client certificate needs the type hostssl");
  if (mode != "verify-full" && (is_cert || mode != "verify-ca")) {
    return BadRule("invalid value for clientcert: \"{}\"", mode);
  }
  rule->client_cert = mode == "verify-ca" ? ClientCert::kValid : ClientCert::kOfRole;
  const std::string name = options->Take("clientname");
  if (!name.empty() && name != "CN") return BadRule("only clientname=CN is supported");
  return absl::OkStatus();
}

absl::Status TakeKeyLocation(RuleOptions* options, KeyLocation* keys) {
  constexpr std::string_view kScheme = "https://";
  keys->path = options->Take("jwt_jwks_path");
  keys->url = options->Take("jwt_jwks_url");
  if (keys->path.empty() == keys->url.empty()) {
    return BadRule("a token needs either jwt_jwks_path or jwt_jwks_url");
  }
  if (!keys->url.empty()) {
    if (!keys->url.starts_with(kScheme)) return BadRule("jwt_jwks_url must begin with https://");
    if (keys->url.find('@') < keys->url.find('/', kScheme.size())) {
      return BadRule("jwt_jwks_url must not contain a user name or password");
    }
    keys->ca_path = options->Take("jwt_jwks_ca_path");
  }
  for (const std::string* path : {&keys->path, &keys->ca_path}) {
    if (!path->empty() && !path->starts_with('/')) {
      return BadRule("path \"{}\" is not absolute", *path);
    }
  }
  return absl::OkStatus();
}

absl::Status TakeTokenOptions(RuleOptions* options, HbaRule* rule) {
  TokenDemands& token = rule->token;
  if (rule->method == HbaMethod::kOAuth) {
    if (!options->Has("issuer") || !options->Has("scope")) {
      return BadRule("method oauth needs the options issuer and scope");
    }
    token.issuers = {options->Take("issuer")};
    if (token.issuers[0].find("/.well-known/") != std::string::npos) {
      return BadRule("issuer must be the identifier in the tokens, not a discovery URL");
    }
  } else {
    token.issuers = options->TakeList("jwt_issuers", ',');
    if (token.issuers.empty()) return BadRule("method jwt needs the option jwt_issuers");
  }
  token.requested_scopes = options->TakeList("scope", ' ');
  token.scopes =
      options->Has("jwt_scopes") ? options->TakeList("jwt_scopes", ' ') : token.requested_scopes;
  token.audiences = options->TakeList("jwt_audiences", ',');
  if (token.audiences.empty()) return BadRule("a token needs the option jwt_audiences");
  if (options->Has("jwt_matching_claim_key")) {
    token.identity_claim = options->Take("jwt_matching_claim_key");
  }
  return TakeKeyLocation(options, &rule->keys);
}

absl::StatusOr<HbaRule> ParseRule(const ConfigLine& line) {
  if (!line.error.empty()) return absl::InvalidArgumentError(line.error);
  RuleFields fields(line);
  HbaRule rule;
  rule.line = line.number;
  ASSIGN_OR_RETURN(const ConfigWord type, fields.Word("connection type"));
  rule.type = type.text;
  if (rule.type != "host" && rule.type != "hostssl" && rule.type != "hostnossl") {
    return BadRule("connection type \"{}\" is not supported; use host or hostssl", rule.type);
  }
  ASSIGN_OR_RETURN(rule.databases, fields.Patterns("database"));
  ASSIGN_OR_RETURN(rule.roles, fields.Patterns("role"));
  ASSIGN_OR_RETURN(rule.network, ParseNetwork(&fields));
  ASSIGN_OR_RETURN(rule.method, ParseMethod(&fields));
  if (rule.type == "hostnossl" && rule.method != HbaMethod::kReject) {
    return BadRule("TLS is mandatory, so hostnossl supports only reject");
  }
  ASSIGN_OR_RETURN(RuleOptions options, RuleOptions::Parse(fields.Rest()));
  if (rule.method == HbaMethod::kCertificate || rule.takes_token()) rule.map = options.Take("map");
  if (rule.method != HbaMethod::kReject) RETURN_IF_ERROR(TakeCertificateOptions(&options, &rule));
  if (rule.takes_token()) RETURN_IF_ERROR(TakeTokenOptions(&options, &rule));
  ASSIGN_OR_RETURN(rule.options, options.Finish(rule.method));
  return rule;
}

}  // namespace

std::string_view NameOf(HbaMethod method) {
  return kMethodNames[static_cast<size_t>(method)];
}

HbaFile HbaFile::Parse(std::string_view text) {
  HbaFile file;
  for (const ConfigLine& line : SplitConfig(text)) {
    absl::StatusOr<HbaRule> rule = ParseRule(line);
    if (rule.ok()) {
      file.rules.push_back(*std::move(rule));
    } else {
      file.errors.push_back({line.number, std::string(rule.status().message())});
    }
  }
  if (file.rules.empty() && file.errors.empty())
    file.errors.push_back({0, "the file has no rules"});
  return file;
}

}  // namespace steno::auth
