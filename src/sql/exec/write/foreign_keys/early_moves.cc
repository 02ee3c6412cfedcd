#include "sql/exec/write/foreign_keys/early_moves.h"

#include <algorithm>
#include <utility>

#include "sql/catalog/table_codec.h"
#include "sql/exec/buffers/row_storage.h"
#include "sql/types/numeric/numeric.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

bool SharesColumnWith(const ForeignKey& key, const ConstraintDescriptor& other) {
  return other.kind == ConstraintDescriptor::Kind::kForeignKey && other.oid != key.constraint.oid &&
         other.on_update != 'a' && other.on_update != 'r' &&
         std::ranges::find_first_of(other.column_ids, key.constraint.column_ids) !=
             other.column_ids.end();
}

bool SharesAnyColumn(const ForeignKey& key) {
  return std::ranges::any_of(key.child->constraints, [&](const ConstraintDescriptor& other) {
    return SharesColumnWith(key, other);
  });
}

// Integers count as numeric, which they may reference. Texts may reference those of another
// deterministic collation.
void AppendReferenceValue(Type type, const Datum& value, std::string* out) {
  if (IsDeterministic(CollationOf(type.id))) type = Uncollated(type);
  const KeyType key{type, {.letters = CurrentTextRules().letters}};
  if (!IsInteger(type.id)) return EncodeKeyColumn(key, value, /*descending=*/false, out);
  const Datum number = value.is_null() ? value : Datum::FromNumeric(Numeric(value.as_int()));
  EncodeKeyColumn(BytewiseKey({TypeId::kNumeric}), number, /*descending=*/false, out);
}

std::string EncodeParentValues(const ForeignKey& key, const Row& values) {
  std::string out;
  for (size_t i = 0; i < values.size(); ++i) {
    const auto ordinal = static_cast<size_t>(key.parent_ordinals[i]);
    AppendReferenceValue(key.parent->columns[ordinal].type, values[i], &out);
  }
  return out;
}

std::string EncodeChildValues(const TableDescriptor& table, const ConstraintDescriptor& constraint,
                              const Row& row) {
  std::string out;
  for (const uint32_t id : constraint.column_ids) {
    const auto ordinal = static_cast<size_t>(table.OrdinalOf(id));
    AppendReferenceValue(table.columns[ordinal].type, row[ordinal], &out);
  }
  return out;
}

std::string EncodeKeyMove(const ConstraintDescriptor& constraint, const std::string& from,
                          const std::string& to) {
  return std::to_string(constraint.oid) + ':' + from + to;
}

}  // namespace

EarlyMoves::EarlyMoves(const ForeignKeys& keys, ExecContext* context)
    : context_(*context),
      charges_(context),
      shares_columns_(std::ranges::any_of(keys.keys, SharesAnyColumn)) {}

void EarlyMoves::BeginAction() {
  if (!shares_columns_) return;
  for (auto& [row, moves] : std::exchange(changed_, {})) moves_[row] = std::move(moves);
  parent_keys_.emplace(RowStorageOf(context_));
  parent_moves_.emplace(RowStorageOf(context_));
}

SqlStatus EarlyMoves::AddParent(const ForeignKey& key, const Row& old_values,
                                const Row& new_values) {
  if (!shares_columns_) return {};
  const std::string from = EncodeParentValues(key, old_values);
  const std::string to = EncodeParentValues(key, new_values);
  if (from == to) return {};
  if (!reuses_keys_ && std::ranges::none_of(new_values, &Datum::is_null)) {
    ASSIGN_OR_RETURN(const bool is_new, parent_keys_->Insert(to));
    reuses_keys_ = !is_new;
  }
  if (!reuses_keys_) {
    ASSIGN_OR_RETURN(const bool is_new, parent_keys_->Insert(from));
    reuses_keys_ = !is_new;
  }
  if (!empty()) RETURN_IF_ERROR(parent_moves_->Insert(EncodeKeyMove(key.constraint, from, to)));
  return {};
}

SqlResult<bool> EarlyMoves::HasMoved(const ForeignKey& key, const Row& child) const {
  if (empty()) return false;
  const auto found = moves_.find(PrimaryKeyOf(*key.child, child));
  if (found == moves_.end()) return false;
  for (const std::string& move : found->second) {
    ASSIGN_OR_RETURN(const bool is_current, parent_moves_->Contains(move));
    if (is_current) return true;
  }
  return false;
}

SqlStatus EarlyMoves::AddChild(const ForeignKey& key, const Row& old_row, const Row& new_row) {
  constexpr int64_t kMoveOverheadBytes = 128;
  if (!reuses_keys_) return {};
  const TableDescriptor& table = *key.child;
  const kv::Key primary = PrimaryKeyOf(table, old_row);
  std::vector<std::string> moves;
  if (const auto earlier = moves_.extract(primary)) moves = std::move(earlier.mapped());
  for (const ConstraintDescriptor& other : table.constraints) {
    if (!SharesColumnWith(key, other)) continue;
    const std::string from = EncodeChildValues(table, other, old_row);
    const std::string to = EncodeChildValues(table, other, new_row);
    if (from == to) continue;
    moves.push_back(EncodeKeyMove(other, from, to));
    RETURN_IF_ERROR(
        charges_.Add(kMoveOverheadBytes + std::ssize(primary) + std::ssize(moves.back())));
  }
  if (!moves.empty()) changed_[PrimaryKeyOf(table, new_row)] = std::move(moves);
  return {};
}

}  // namespace steno::sql
