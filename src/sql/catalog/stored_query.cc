#include "sql/catalog/stored_query.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "sql/catalog/trees/tree_codec.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Whether its id alone does not say all of it.
bool IsPair(const Reference& name) {
  if (name.kind == Reference::Kind::kRelation) return name.part != 0;
  return name.kind == Reference::Kind::kRoutine || name.kind == Reference::Kind::kCollation;
}

}  // namespace

StoredSql WithoutOwnAliases(const StoredSql& sql) {
  if (sql.is_tree()) return sql;
  const std::string_view text = sql.bytes();
  std::string out;
  size_t copied = 0;
  for (const Occurrence& found : ScanReferences(text)) {
    if (found.reference.kind != Reference::Kind::kRelation) continue;
    const std::string alias = " AS " + ToMarker({Reference::Kind::kOwnName, found.reference.id});
    if (!text.substr(found.end).starts_with(alias)) continue;
    out.append(text.substr(copied, found.end - copied));
    copied = found.end + alias.size();
  }
  out.append(text.substr(copied));
  return sql.is_query() ? StoredSql::Query(std::move(out)) : StoredSql::Body(std::move(out));
}

StoredQuery WithUses(StoredSql query) {
  using enum Reference::Kind;
  std::map<DescriptorId, std::set<uint32_t>> uses;
  for (const Reference& name : query.References()) {
    // Relations of the system are always there, and digits need not name anything.
    if (name.id < kFirstUserId || !NeedsItsObject(name.kind) || name.kind == kLabel) continue;
    const bool is_relation = query.is_tree() && TypeId{name.part} == TypeId::kRegClass;
    if (name.kind == kOid && !is_relation) continue;
    std::set<uint32_t>& parts = uses[name.id];
    const bool is_part = name.kind == kObject && query.is_tree() && name.part != name.id;
    if (name.kind == kRoutine || name.kind == kItemColumn || is_part) parts.insert(name.part);
  }
  StoredQuery out{.text = std::move(query), .uses = {}};
  for (const auto& [id, parts] : uses) {
    out.uses.push_back({id, std::vector<uint32_t>(parts.begin(), parts.end())});
  }
  return out;
}

SqlStatus CheckNoMarker(std::string_view text) {
  if (!ResemblesMarker(text)) return {};
  return errors::FeatureNotSupported(
             "a stored definition cannot have the byte 0x02 before a letter and a digit")
      .WithHint("Write chr(2) instead.");
}

const ConstraintDescriptor* FindKey(const TableDescriptor& table, const Reference& name) {
  const auto key = std::ranges::find_if(table.constraints, [&](const ConstraintDescriptor& c) {
    if (name.kind == Reference::Kind::kKey) return c.oid == name.part;
    return name.kind == Reference::Kind::kConstraint && c.index_id == name.part;
  });
  return key == table.constraints.end() ? nullptr : &*key;
}

std::string NameInRelation(const Relation& relation, const Reference& name) {
  if (name.kind == Reference::Kind::kOwnName) return QuoteIdentifier(NameOf(relation));
  if (name.kind == Reference::Kind::kColumn) {
    return QuoteIdentifier(ColumnName(relation, name.part));
  }
  const TablePtr table = AsTable(relation);
  const ConstraintDescriptor* const key = table == nullptr ? nullptr : FindKey(*table, name);
  return QuoteIdentifier(key == nullptr ? "?" : key->name);
}

std::string NameById(const Reference& name) {
  std::string id = std::to_string(name.id);
  if (IsPair(name)) id += "." + std::to_string(name.part);
  std::string out = "\"";
  out.append(kByIdSchema).append("\".\"").append(id);
  return out + '"';
}

uint32_t LastColumnIn(std::string_view name_by_id) {
  const size_t dot = name_by_id.find('.');
  uint32_t last = 0;
  if (dot != std::string_view::npos)
    std::from_chars(name_by_id.data() + dot + 1, name_by_id.data() + name_by_id.size(), last);
  return last;
}

StoredSql NextValueOf(DescriptorId sequence) {
  return StoredSql::Expression("nextval('" + std::to_string(sequence) + "'::regclass)");
}

StoredSql NextValueTreeOf(DescriptorId sequence) {
  using enum Reference::Kind;
  constexpr auto kRegClassOid = static_cast<uint32_t>(TypeId::kRegClass);
  const SqlResult<ast::ExprPtr> call = ParseExpression("nextval('0'::regclass)");
  TreeResolutions found;
  found.answers[{kLiteral, kRegClassOid, 0, "0"}] = {{kOid, sequence, kRegClassOid}};
  return *EncodeTree(StoredSql::Form::kExpression, {.expression = call->get()}, &found,
                     NextValueOf(sequence).bytes());
}

std::string ToParsable(const StoredSql& expression) {
  return expression.Printed([](const Reference& name) -> std::optional<std::string> {
    using enum Reference::Kind;
    if (name.kind == kLabel || name.kind == kOid) return std::nullopt;
    if (name.kind == kWholeRow) return QuoteIdentifier(kEndOfRowAlias);
    return name.kind == kObject ? std::to_string(name.part) : NameById(name);
  });
}

}  // namespace steno::sql
