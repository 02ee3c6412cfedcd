#include "sql/stored/stored_sql.h"

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "base/bytes.h"

namespace steno::sql {

namespace {

// No text begins with a zero byte. The second byte is the version.
constexpr std::string_view kTreeHeader("\0\1", 2);
constexpr char kConditionWithQueries = 'q';
constexpr char kOtherTree = '-';

bool ReadTreeNumber(ByteReader* in, uint32_t* number) {
  uint64_t wide = 0;
  const bool is_read = in->Varint(&wide) && wide <= UINT32_MAX;
  *number = static_cast<uint32_t>(wide);
  return is_read;
}

std::string MappedText(std::string_view text, const std::function<void(Reference*)>& change) {
  return PrintReferences(text, [&](const Reference& before) -> std::optional<std::string> {
    Reference after = before;
    change(&after);
    if (after == before) return std::nullopt;
    return ToMarker(after);
  });
}

}  // namespace

StoredSql StoredSql::Condition(std::string bytes) {
  const bool is_query = bytes.starts_with(kPolicyQueryBegin) ||
                        bytes.starts_with(std::string(kTreeHeader) + kConditionWithQueries);
  return {is_query ? Form::kQuery : Form::kExpression, std::move(bytes)};
}

StoredSql StoredSql::OfTree(Form form, const Tree& tree) {
  ByteWriter out{std::string(kTreeHeader)};
  out.U8(form == Form::kQuery ? kConditionWithQueries : kOtherTree);
  out.String(tree.text);
  out.Varint(tree.references.size());
  for (const auto& [kind, id, part, detail] : tree.references) {
    out.U8(static_cast<uint8_t>(kind));
    out.Varint(id);
    out.Varint(part);
    out.String(detail);
  }
  out.String(tree.nodes);
  return {form, out.Take()};
}

std::optional<StoredSql::Tree> StoredSql::tree() const {
  if (!bytes_.starts_with(kTreeHeader)) return std::nullopt;
  ByteReader in(std::string_view(bytes_).substr(kTreeHeader.size()));
  uint8_t byte = 0;
  uint32_t count = 0;
  std::string_view piece;
  if (!in.U8(&byte) || !in.String(&piece) || !ReadTreeNumber(&in, &count)) return std::nullopt;
  Tree tree{.text = std::string(piece), .references = {}, .nodes = {}};
  for (; count > 0; --count) {
    Reference& one = tree.references.emplace_back();
    if (!in.U8(&byte) || !ReadTreeNumber(&in, &one.id) || !ReadTreeNumber(&in, &one.part) ||
        !in.String(&piece)) {
      return std::nullopt;
    }
    one.kind = Reference::Kind{static_cast<char>(byte)};
    one.detail = piece;
  }
  if (!in.String(&piece) || !in.empty()) return std::nullopt;
  tree.nodes = piece;
  return tree;
}

std::string StoredSql::text() const {
  if (!is_tree()) return bytes_;
  const auto name_of = [](const Reference& one) -> std::optional<std::string> {
    if (one.kind != Reference::Kind::kOwnColumn) return std::nullopt;
    if (one.id == 0) return one.detail;
    return "\"" + absl::StrReplaceAll(one.detail, {{"\"", "\"\""}}) + "\"";
  };
  return PrintReferences(tree().value_or(Tree()).text, name_of);
}

std::vector<Reference> StoredSql::References() const {
  if (is_tree()) return tree().value_or(Tree()).references;
  std::vector<Reference> all;
  for (Occurrence& found : ScanReferences(bytes_)) all.push_back(std::move(found.reference));
  return all;
}

std::optional<Reference> StoredSql::Find(Reference::Kind kind) const {
  for (Reference& reference : References()) {
    if (reference.kind == kind) return std::move(reference);
  }
  return std::nullopt;
}

bool StoredSql::Has(const Reference& reference) const {
  return std::ranges::count(References(), reference) > 0;
}

StoredSql StoredSql::Mapped(const std::function<void(Reference*)>& change) const {
  if (!is_tree()) return {form_, MappedText(bytes_, change)};
  std::optional<Tree> parts = tree();
  if (!parts.has_value()) return *this;
  parts->text = MappedText(parts->text, change);
  for (Reference& reference : parts->references) change(&reference);
  return OfTree(form_, *parts);
}

std::string StoredSql::Printed(const ReferencePrinter& print) const {
  return PrintReferences(text(), print);
}

StoredSql StoredSql::WithBpcharCasts() const {
  constexpr std::string_view kName = "character";
  StoredSql out = *this;
  if (form_ != Form::kExpression || is_tree() || bytes_.find(kName) == std::string::npos)
    return out;
  const std::vector<size_t> types = FindCastTypes(bytes_);
  for (auto at = types.rbegin(); at != types.rend(); ++at) {
    std::string_view rest = std::string_view(bytes_).substr(*at);
    if (!rest.starts_with(kName)) continue;
    rest.remove_prefix(kName.size());
    const bool ends = rest.empty() || rest.find_first_of(" ,:)[]\n") == 0;
    if (ends && !rest.starts_with(" varying")) out.bytes_.replace(*at, kName.size(), "bpchar");
  }
  return out;
}

}  // namespace steno::sql
