#include "backup/counter_repair.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>
#include <variant>

#include "absl/numeric/int128.h"
#include "absl/strings/numbers.h"
#include "base/encoding.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/id_counters.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/objects/event_triggers.h"
#include "sql/catalog/references.h"
#include "sql/parser/parser.h"
#include "sql/stored/nextval.h"
#include "sql/types/range/own_ranges.h"

namespace steno::backup {
namespace {

// Raises `*last` to the ids that come from the counter of object ids.
class LastObjectId final : public sql::ReferenceVisitor {
 public:
  explicit LastObjectId(int64_t* last) : last_(last) {}

  void Note(uint64_t id) {
    // Ids above those of range types are computed from other ids.
    if (id >= 2 * uint64_t{sql::kOwnRangeBit}) return;
    *last_ = std::max(*last_, static_cast<int64_t>(id % sql::kOwnRangeBit));
  }
  void VisitId(sql::DescriptorId* id) override { Note(*id); }

  template <typename Objects>
  void VisitEach(Objects objects) {
    for (auto& object : objects) sql::VisitReferences(&object, this);
  }

 private:
  int64_t* const last_;
};

// Returns 0 unless it is an integer type.
int64_t HighestValueOf(sql::Type type) {
  if (type.id == sql::TypeId::kInt2) return INT16_MAX;
  if (type.id == sql::TypeId::kInt4) return INT32_MAX;
  return type.id == sql::TypeId::kInt8 ? INT64_MAX : 0;
}

// Returns by how much `value` is beyond `from` in the direction of the sequence.
absl::int128 DistanceIn(const sql::SequenceDescriptor& sequence, int64_t from, int64_t value) {
  const absl::int128 distance = absl::int128(value) - from;
  return sequence.increment > 0 ? distance : -distance;
}

CounterRepair::Raised RaisedCounter(const kv::IdCounter& counter, int64_t next) {
  CounterRepair::Raised raised{.key = counter.key()};
  EncodeInt64(next, &raised.value);
  return raised;
}

}  // namespace

void CounterRepair::Sequence::Note(int64_t value) {
  constexpr size_t kValuesMax = 1024;
  furthest.insert(value);
  if (furthest.size() <= kValuesMax) return;
  furthest.erase(descriptor.increment > 0 ? furthest.begin() : std::prev(furthest.end()));
}

std::optional<int64_t> CounterRepair::Sequence::LastUsed() const {
  const absl::int128 left =
      DistanceIn(descriptor, stored.last, descriptor.increment > 0 ? max : min);
  std::optional<int64_t> last;
  for (const int64_t value : furthest) {
    const absl::int128 ahead = DistanceIn(descriptor, stored.last, value);
    // Applications write markers such as 2147483647, and other sites use the values in between.
    const bool is_its_own = 2 * ahead <= left && ahead % descriptor.increment == 0;
    if (!is_its_own || ahead < (stored.is_called ? 1 : 0)) continue;
    if (!last.has_value() || DistanceIn(descriptor, *last, value) > 0) last = value;
  }
  return last;
}

// A record that cannot be decoded stays as it is. It must not keep the rest from being restored,
// and the cluster reports it when it is used.
void CounterRepair::Add(const kv::KeyVersion& version) {
  std::string_view value = *version.value;
  if (version.key.starts_with(kv::keys::kTablePrefix)) {
    AddRow(version);
  } else if (kv::keys::Descriptors().Contains(version.key)) {
    AddDescriptor(value);
  } else if (kv::keys::AllAccess().Contains(version.key)) {
    AddAccess(version);
  } else if (version.key == kv::keys::Setting(kv::kFormat.name)) {
    int64_t format = 0;
    raises_sequences_ = !absl::SimpleAtoi(std::string(value), &format) ||
                        !kv::HasFormat(format, ClusterFormat::kNinth);
  } else if (int64_t next = 0;
             kv::keys::IdCounters().Contains(version.key) && DecodeInt64(&value, &next)) {
    counters_[kv::Key(version.key)] = next;
  }
}

void CounterRepair::AddDescriptor(std::string_view bytes) {
  std::optional<sql::Descriptor> descriptor = sql::DecodeDescriptor(bytes);
  if (!descriptor.has_value()) return;
  LastObjectId ids(&last_object_id_);
  ids.Note(sql::IdOf(*descriptor));
  const std::optional<sql::Relation> relation = sql::RelationOf(*std::move(descriptor));
  if (!relation.has_value()) return;
  sql::VisitReferences(*relation, &ids);
  if (const sql::TablePtr table = sql::AsTable(*relation)) tables_[table->id] = table;
  if (const sql::SequencePtr sequence = sql::AsSequence(*relation)) {
    ids.Note(sequence->value_id);
    if (raises_sequences_ && !sequence->cycle) {
      sequences_[sequence->id] = {*sequence, sql::FirstValueOf(*sequence), sequence->min,
                                  sequence->max};
    }
  }
  if (const sql::TypePtr type = sql::AsType(*relation))
    domain_defaults_[type->id] = type->default_expr;
}

void CounterRepair::AddAccess(const kv::KeyVersion& version) {
  sql::StoredRoles roles;
  sql::CatalogSnapshot catalog;
  if (!sql::catalog_records::AddAccess(version.key, *version.value, &roles, &catalog).has_value()) {
    return;
  }
  LastObjectId ids(&last_object_id_);
  for (const sql::RoleDescriptor& role : roles.roles) ids.Note(role.id);
  for (const auto& [id, tablespace] : catalog.tablespaces) ids.Note(id);
  for (const auto& [relation, access] : catalog.access) ids.VisitEach(access.policies);
  for (const auto& [database, publications] : catalog.publications) ids.VisitEach(*publications);
  for (const auto& [database, triggers] : catalog.event_triggers) ids.VisitEach(*triggers);
}

CounterRepair::Sequence* CounterRepair::SequenceOf(const sql::TableDescriptor& table,
                                                   const sql::ColumnDescriptor& column) {
  const sql::StoredSql& value =
      column.default_expr.empty() ? domain_defaults_[column.domain] : column.default_expr;
  const auto found =
      sequences_.find(sql::SequenceOfNextval(value).value_or(column.identity_sequence));
  if (found == sequences_.end()) {
    // Rows of a partition get their defaults from the table that the INSERT names.
    const auto parent = tables_.find(table.partition_of);
    const sql::ColumnDescriptor* const inherited =
        parent == tables_.end() ? nullptr : parent->second->FindColumn(column.name);
    return inherited == nullptr ? nullptr : SequenceOf(*parent->second, *inherited);
  }
  Sequence& sequence = found->second;
  sequence.max = std::min(sequence.max, HighestValueOf(column.type));
  sequence.min = std::max(sequence.min, -HighestValueOf(column.type) - 1);
  return &sequence;
}

void CounterRepair::FindColumns(const sql::TablePtr& table) {
  Columns columns{.table = table};
  std::vector<int> ordinals;
  for (size_t i = 0; i < table->columns.size(); ++i) {
    const sql::ColumnDescriptor& column = table->columns[i];
    if (HighestValueOf(column.type) == 0 || column.computed) continue;
    const bool is_row_id =
        table->HasHiddenKey() && table->primary().columns[0].column_id == column.id;
    Sequence* const sequence = is_row_id ? nullptr : SequenceOf(*table, column);
    if (!is_row_id && sequence == nullptr) continue;
    ordinals.push_back(static_cast<int>(i));
    columns.sequences.push_back(sequence);
  }
  if (ordinals.empty() || table->indexes.empty()) return;
  columns.reader =
      std::make_unique<sql::RowReader>(table.get(), &table->primary(), std::move(ordinals));
  columns_[kv::keys::IndexPrefix(table->key_id(), table->primary().id)] = std::move(columns);
}

void CounterRepair::AddRow(const kv::KeyVersion& version) {
  for (const auto& [id, table] : tables_) FindColumns(table);
  tables_.clear();
  if (const auto own = sequences_.find(kv::keys::TableKeyIdOf(version.key).id);
      own != sequences_.end() && version.key == sql::SequenceKey(own->second.descriptor)) {
    own->second.stored = sql::DecodeSequenceValue(*version.value).value_or(own->second.stored);
  }
  const auto columns = columns_.find(kv::keys::IndexPrefixOf(version.key));
  sql::Row row;
  if (columns == columns_.end() ||
      !columns->second.reader->Decode(version.key, *version.value, &row)) {
    return;
  }
  for (size_t i = 0; i < row.size(); ++i) {
    if (row[i].is_null()) continue;
    const int64_t value = row[i].as_int();
    Sequence* const sequence = columns->second.sequences[i];
    if (sequence == nullptr) {
      last_row_id_ = std::max(last_row_id_, value);
    } else {
      sequence->Note(value);
    }
  }
}

std::vector<CounterRepair::Raised> CounterRepair::Finish() const {
  const auto next_of = [this](const kv::IdCounter& counter) {
    const auto found = counters_.find(counter.key());
    return found == counters_.end() ? kv::kFirstCounterValue : found->second;
  };
  std::vector<Raised> raised;
  // An id may be the first of a block, whose others are not stored.
  if (const int64_t last = last_object_id_ - sql::kFirstUserId;
      last >= next_of(kv::kDescriptorIds)) {
    raised.push_back(RaisedCounter(kv::kDescriptorIds, last + 2 * int64_t{sql::kRangeBlockIds}));
  }
  // Row ids begin one above their counter.
  if (last_row_id_ > next_of(kv::kRowIds))
    raised.push_back(RaisedCounter(kv::kRowIds, last_row_id_));
  for (const auto& [id, sequence] : sequences_) {
    const std::optional<int64_t> last = sequence.LastUsed();
    if (!last.has_value()) continue;
    raised.push_back({sql::SequenceKey(sequence.descriptor),
                      sql::EncodeSequenceValue({.last = *last, .is_called = true}),
                      sequence.descriptor.name});
  }
  return raised;
}

std::string RaisedSequenceRemark(const std::string& sequence) {
  return "the sequence " + sql::QuoteIdentifier(sequence) +
         " was behind the values of its column, and now continues after them";
}

}  // namespace steno::backup
