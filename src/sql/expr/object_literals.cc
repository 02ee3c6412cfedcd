#include "sql/expr/object_literals.h"

#include <charconv>
#include <set>

namespace steno::sql {
namespace {

std::vector<ObjectLiteral> ObjectLiteralsIn(std::string_view stored) {
  std::vector<ObjectLiteral> found;
  for (size_t at = stored.find('\''); at != stored.npos; at = stored.find('\'', at + 1)) {
    if (const auto literal = ObjectLiteralAt(stored, at + 1)) found.push_back(*literal);
  }
  return found;
}

}  // namespace

std::optional<ObjectLiteral> ObjectLiteralAt(std::string_view stored, size_t begin) {
  ObjectLiteral literal{.begin = begin};
  const auto read =
      std::from_chars(stored.data() + begin, stored.data() + stored.size(), literal.oid);
  if (read.ec != std::errc()) return std::nullopt;
  literal.end = static_cast<size_t>(read.ptr - stored.data());
  std::string_view rest = stored.substr(literal.end);
  if (!rest.starts_with("'::")) return std::nullopt;
  // The last one is the marker of built-in types (catalog/stored_query.h).
  for (const std::string_view prefix : {"'::", "pg_catalog.", "\002b0\003."}) {
    if (rest.starts_with(prefix)) rest.remove_prefix(prefix.size());
  }
  const std::string name(rest.substr(0, rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz")));
  literal.type = TypeByName(name).value_or(TypeId::kInvalid);
  return IsReg(literal.type) ? std::optional(literal) : std::nullopt;
}

std::vector<uint32_t> ObjectsIn(std::string_view stored, TypeId type) {
  std::set<uint32_t> oids;
  for (const ObjectLiteral& literal : ObjectLiteralsIn(stored)) {
    if (literal.type == type) oids.insert(literal.oid);
  }
  return {oids.begin(), oids.end()};
}

std::string WithObjectNames(std::string_view stored, const RegNames& names) {
  std::string out;
  size_t copied = 0;
  for (const ObjectLiteral& literal : ObjectLiteralsIn(stored)) {
    const auto name = names.NameOf(literal.type, literal.oid);
    if (!name.has_value()) continue;
    out.append(stored.substr(copied, literal.begin - copied));
    for (const char c : *name) out.append(c == '\'' ? 2 : 1, c);
    copied = literal.end;
  }
  return out.append(stored.substr(copied));
}

}  // namespace steno::sql
