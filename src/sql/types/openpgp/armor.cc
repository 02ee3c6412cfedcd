#include "sql/types/openpgp/armor.h"

#include <fmt/format.h>

#include <algorithm>

#include "sql/types/errors.h"
#include "sql/types/openpgp/library.h"

namespace steno::sql::openpgp {
namespace {

constexpr std::string_view kCorruptArmor = "Corrupt ascii-armor";

struct ArmorParts {
  std::vector<std::string_view> headers;
  std::string body;           // with the checksum
  std::string_view checksum;  // the last line of the body
};

SqlResult<ArmorParts> SplitArmor(std::string_view text) {
  enum class Place { kBefore, kHeaders, kBody };
  Place place = Place::kBefore;
  ArmorParts parts;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (place == Place::kBefore) {
      if (line.starts_with("-----BEGIN") && line.ends_with("-----")) place = Place::kHeaders;
    } else if (line.starts_with("-----END") && line.ends_with("-----")) {
      return parts;
    } else if (line.empty()) {
      place = Place::kBody;
    } else if (place == Place::kHeaders) {
      parts.headers.push_back(line);
    } else if (const size_t first = line.find_first_not_of(" \t"); first != line.npos) {
      parts.checksum = line.substr(first, line.find_last_not_of(" \t") + 1 - first);
      parts.body.append(parts.checksum).push_back('\n');
    }
  }
  return Failure(kCorruptArmor);
}

SqlStatus CheckHeaderPart(std::string_view part, std::string_view text) {
  const auto refuse = [part](std::string_view what) {
    return errors::InvalidParameterValue(fmt::format("header {} must not contain {}", part, what));
  };
  if (std::ranges::any_of(text, [](unsigned char c) { return c >= 0x80; })) {
    return refuse("non-ASCII characters");
  }
  if (part == "key" && text.find(": ") != text.npos) return refuse("\": \"");
  if (text.find('\n') != text.npos) return refuse("newlines");
  return {};
}

}  // namespace

SqlResult<std::string> Armor(std::string_view data, const ArmorHeaders& headers) {
  std::string lines;
  for (const auto& [key, value] : headers) {
    RETURN_IF_ERROR(CheckHeaderPart("key", key));
    RETURN_IF_ERROR(CheckHeaderPart("value", value));
    lines += fmt::format("{}: {}\n", key, value);
  }
  const LibraryCall call;
  const Input input(data);
  Output output;
  ASSIGN_OR_RETURN(std::string text,
                   output.Take(rnp_enarmor(input.get(), output.get(), "message"), kCorruptArmor));
  std::erase(text, '\r');
  text.insert(text.find('\n') + 1, lines);
  return text;
}

SqlResult<std::string> Dearmor(std::string_view text) {
  ASSIGN_OR_RETURN(const ArmorParts parts, SplitArmor(text));
  std::string data;
  if (parts.body.size() > parts.checksum.size() + 1) {
    // RNP knows only some titles and headers.
    const std::string plain =
        "-----BEGIN PGP MESSAGE-----\n\n" + parts.body + "-----END PGP MESSAGE-----\n";
    const LibraryCall call;
    const Input input(plain);
    Output output;
    ASSIGN_OR_RETURN(data, output.Take(rnp_dearmor(input.get(), output.get()), kCorruptArmor));
  }
  // RNP only warns of a wrong checksum.
  ASSIGN_OR_RETURN(const std::string again, Armor(data, {}));
  ASSIGN_OR_RETURN(const ArmorParts expected, SplitArmor(again));
  if (parts.checksum != expected.checksum) return Failure(kCorruptArmor);
  return data;
}

SqlResult<ArmorHeaders> HeadersOfArmor(std::string_view text) {
  ASSIGN_OR_RETURN(const ArmorParts parts, SplitArmor(text));
  ArmorHeaders headers;
  for (const std::string_view line : parts.headers) {
    const size_t colon = line.find(": ");
    if (colon == line.npos) return Failure(kCorruptArmor);
    headers.emplace_back(line.substr(0, colon), line.substr(colon + 2));
  }
  return headers;
}

}  // namespace steno::sql::openpgp
