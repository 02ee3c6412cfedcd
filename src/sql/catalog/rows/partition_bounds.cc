#include "sql/catalog/rows/partition_bounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/rows/partition_hash.h"
#include "sql/catalog/table_codec.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

const ColumnDescriptor& KeyColumnOf(const TableDescriptor& table, size_t i) {
  return table.columns[static_cast<size_t>(table.OrdinalOf(table.partitioning.column_ids[i]))];
}

// The values that the bytes begin with; leaves the rest in *bytes.
Row TakeKeyValues(const TableDescriptor& table, std::string_view* bytes) {
  Row values;
  for (size_t i = 0; i < table.partitioning.column_ids.size(); ++i) {
    const KeyType type = table.KeyTypeOf(KeyColumnOf(table, i));
    Datum value;
    if (!DecodeKeyColumn(type, /*descending=*/false, bytes, &value)) break;
    values.push_back(std::move(value));
  }
  return values;
}

void MarkPartitionsIn(const TableDescriptor& table, const std::string& start,
                      const std::string& end, std::vector<bool>* marked) {
  const Partitioning& by = table.partitioning;
  std::string_view rest = start;
  const Row key = TakeKeyValues(table, &rest);
  if (key.size() == by.column_ids.size() && rest.empty() && end == PrefixEnd(start)) {
    if (const std::optional<size_t> place = FindPartition(table, key)) (*marked)[*place] = true;
    return;
  }
  std::string_view covered_to = start;
  for (size_t i = 0; i < by.partitions.size(); ++i) {
    const Partition& partition = by.partitions[i];
    bool meets = true;
    if (partition.is_default) {
      // A NULL in a later column leads here from within any range.
      meets = covered_to < end || by.column_ids.size() > 1;
    } else if (by.strategy == 'l') {
      meets = std::ranges::any_of(partition.values,
                                  [&](const std::string& v) { return v >= start && v < end; });
    } else if (by.strategy == 'r') {
      meets = partition.lower < end && start < partition.upper;
      if (meets && partition.lower <= covered_to) covered_to = partition.upper;
    }
    if (meets) (*marked)[i] = true;
  }
}

std::string BoundLiteral(Type type, const Datum& value, const FormatSettings& settings) {
  if (value.is_null()) return "NULL";
  if (type.id == TypeId::kBool) return value.as_bool() ? "true" : "false";
  const SqlResult<std::string> printed = TextOut(type, value, settings);
  const std::string text = printed.has_value() ? *printed : TextForMessage(type, value);
  const bool plain = text.find_first_not_of("0123456789.") == std::string::npos;
  const bool fraction = type.id == TypeId::kNumeric && text.find('.') != std::string::npos;
  if (plain && (type.id == TypeId::kInt4 || fraction)) return text;
  std::string quoted = "'";
  for (const char c : text) quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + "'";
}

std::vector<std::string> RangeLiterals(const TableDescriptor& table, std::string_view bound,
                                       const FormatSettings& settings) {
  const std::vector<Type> types = PartitionKeyTypes(table);
  const Row values = TakeKeyValues(table, &bound);
  // kMaxValueBound decodes as NULL.
  const bool open = !values.empty() && values.back().is_null();
  std::vector<std::string> literals(types.size(), open ? "MAXVALUE" : "MINVALUE");
  for (size_t i = 0; i < values.size() && !values[i].is_null(); ++i) {
    literals[i] = BoundLiteral(types[i], values[i], settings);
  }
  return literals;
}

std::vector<std::string> ListLiterals(const TableDescriptor& table, const Partition& partition,
                                      const FormatSettings& settings) {
  const std::vector<Type> types = PartitionKeyTypes(table);
  std::vector<std::string> literals;
  for (std::string_view bytes : partition.values) {
    for (const Datum& value : TakeKeyValues(table, &bytes)) {
      literals.push_back(BoundLiteral(types[0], value, settings));
    }
  }
  return literals;
}

std::string TypedLiteral(Type type, const std::string& literal) {
  return literal.starts_with('\'') ? literal + "::" + FormatType(type) : literal;
}

// `sign` is ">" for the lower bound and "<" for the upper one. Empty: it always holds.
std::string RangeSideCondition(const TableDescriptor& table, std::span<const std::string> keys,
                               std::string_view sign, const std::vector<std::string>& literals,
                               size_t i) {
  const auto is_open = [&](size_t at) { return literals[at].ends_with("VALUE"); };
  if (is_open(i)) return "";
  const auto compare = [&](std::string_view op) {
    return fmt::format("({} {} {})", keys[i], op,
                       TypedLiteral(KeyColumnOf(table, i).type, literals[i]));
  };
  if (i + 1 < literals.size() && !is_open(i + 1)) {
    return fmt::format("({} OR ({} AND {}))", compare(sign), compare("="),
                       RangeSideCondition(table, keys, sign, literals, i + 1));
  }
  const bool above_rest = i + 1 < literals.size() && literals[i + 1] == "MAXVALUE";
  return compare(std::string(sign) + (above_rest == (sign == "<") ? "=" : ""));
}

std::string RangeCondition(const TableDescriptor& table, std::span<const std::string> keys,
                           const Partition& partition, const FormatSettings& settings) {
  const std::vector<Type> types = PartitionKeyTypes(table);
  std::vector<std::string> parts;
  parts.reserve(types.size() + 2);
  for (size_t i = 0; i < types.size(); ++i) {
    parts.push_back(fmt::format("({} IS NOT NULL)", keys[i]));
  }
  parts.push_back(
      RangeSideCondition(table, keys, ">", RangeLiterals(table, partition.lower, settings), 0));
  parts.push_back(
      RangeSideCondition(table, keys, "<", RangeLiterals(table, partition.upper, settings), 0));
  std::erase(parts, "");
  return parts.size() == 1 ? parts[0] : fmt::format("({})", fmt::join(parts, " AND "));
}

std::string ListCondition(const TableDescriptor& table, std::span<const std::string> keys,
                          const Partition& partition, const FormatSettings& settings) {
  std::vector<std::string> literals = ListLiterals(table, partition, settings);
  const bool has_null = std::erase(literals, "NULL") > 0;
  const std::string& key = keys[0];
  if (literals.empty()) return fmt::format("({} IS NULL)", key);
  for (std::string& literal : literals) literal = TypedLiteral(KeyColumnOf(table, 0).type, literal);
  const std::string values = literals.size() == 1
                                 ? literals[0]
                                 : fmt::format("ANY (ARRAY[{}])", fmt::join(literals, ", "));
  return fmt::format("(({0} {1} ({0} = {2}))", key, has_null ? "IS NULL) OR" : "IS NOT NULL) AND",
                     values);
}

}  // namespace

std::vector<Type> PartitionKeyTypes(const TableDescriptor& table) {
  std::vector<Type> types;
  for (size_t i = 0; i < table.partitioning.column_ids.size(); ++i) {
    types.push_back(KeyColumnOf(table, i).type);
  }
  return types;
}

void RenewBounds(TableDescriptor* table) {
  const auto has_sort_keys = [table](uint32_t id) {
    const int ordinal = table->OrdinalOf(id);
    return ordinal >= 0 && IcuRulesOf(table->KeyTypeAt(ordinal)) != Collation::kDefault;
  };
  if (std::ranges::none_of(table->partitioning.column_ids, has_sort_keys)) return;
  const auto renew = [table](std::string& bound) {
    std::string_view rest = bound;
    const Row values = TakeKeyValues(*table, &rest);
    std::string bytes;
    for (size_t i = 0; i < values.size(); ++i)
      EncodeKeyColumn(table->KeyTypeOf(KeyColumnOf(*table, i)), values[i], false, &bytes);
    bound = bytes.append(rest);
  };
  for (Partition& partition : table->partitioning.partitions) {
    std::ranges::for_each(partition.values, renew);
    renew(partition.lower);
    renew(partition.upper);
  }
}

std::optional<size_t> FindPartition(const TableDescriptor& table, std::span<const Datum> key) {
  const std::vector<Partition>& partitions = table.partitioning.partitions;
  const std::vector<Type> types = PartitionKeyTypes(table);
  const bool has_default = !partitions.empty() && partitions.back().is_default;
  const auto end = partitions.end() - (has_default ? 1 : 0);
  std::string bytes;
  for (size_t i = 0; i < key.size(); ++i)
    EncodeKeyColumn({types[i], table.text_rules}, key[i], false, &bytes);
  auto found = end;
  if (table.partitioning.strategy == 'h') {
    const uint64_t hash = PartitionHash(types, key);
    found = std::find_if(partitions.begin(), end,
                         [&](const Partition& p) { return hash % p.modulus == p.remainder; });
  } else if (table.partitioning.strategy == 'l') {
    found = std::find_if(partitions.begin(), end, [&](const Partition& p) {
      return std::ranges::count(p.values, bytes) > 0;
    });
  } else if (std::ranges::none_of(key, &Datum::is_null)) {
    found = std::partition_point(partitions.begin(), end,
                                 [&](const Partition& p) { return p.upper <= bytes; });
    if (found != end && bytes < found->lower) found = end;
  }
  if (found == partitions.end()) return std::nullopt;
  return static_cast<size_t>(found - partitions.begin());
}

std::vector<bool> PartitionsIn(const TableDescriptor& table, std::span<const kv::Span> spans) {
  std::vector<bool> marked(table.partitioning.partitions.size());
  for (const kv::Span& span : spans) {
    const kv::KeyView prefix = kv::keys::IndexPrefixOf(span.start);
    MarkPartitionsIn(table, span.start.substr(prefix.size()),
                     span.end.starts_with(prefix) ? span.end.substr(prefix.size()) : "\xFF",
                     &marked);
  }
  return marked;
}

const Partition* FindOverlap(const TableDescriptor& table, const Partition& added) {
  const auto overlaps = [&](const Partition& other) {
    if (added.is_default || other.is_default) return added.is_default && other.is_default;
    if (table.partitioning.strategy == 'r') {
      return added.lower < other.upper && other.lower < added.upper;
    }
    if (table.partitioning.strategy == 'l') {
      return std::ranges::find_first_of(added.values, other.values) != added.values.end();
    }
    const uint32_t common = std::gcd(added.modulus, other.modulus);
    return added.remainder % common == other.remainder % common;
  };
  const auto found = std::ranges::find_if(table.partitioning.partitions, overlaps);
  return found == table.partitioning.partitions.end() ? nullptr : &*found;
}

void AddPartition(Partition added, TableDescriptor* table) {
  const auto order = [](const Partition& p) {
    const std::string_view first = p.values.empty() ? p.lower : *std::ranges::min_element(p.values);
    return std::tuple(p.is_default, first, p.modulus, p.remainder);
  };
  std::vector<Partition>& partitions = table->partitioning.partitions;
  const auto place = std::ranges::upper_bound(partitions, order(added), {}, order);
  partitions.insert(place, std::move(added));
}

std::string BoundText(const TableDescriptor& table, const Partition& partition,
                      const FormatSettings& settings) {
  if (partition.is_default) return "DEFAULT";
  if (table.partitioning.strategy == 'h') {
    return fmt::format("FOR VALUES WITH (modulus {}, remainder {})", partition.modulus,
                       partition.remainder);
  }
  if (table.partitioning.strategy == 'l') {
    return fmt::format("FOR VALUES IN ({})",
                       fmt::join(ListLiterals(table, partition, settings), ", "));
  }
  return fmt::format("FOR VALUES FROM ({}) TO ({})",
                     fmt::join(RangeLiterals(table, partition.lower, settings), ", "),
                     fmt::join(RangeLiterals(table, partition.upper, settings), ", "));
}

std::string BoundCondition(const TableDescriptor& table, std::span<const std::string> keys,
                           const Partition& partition, const FormatSettings& settings) {
  std::vector<std::string> parts;
  if (partition.is_default) {
    for (const Partition& other : table.partitioning.partitions) {
      if (!other.is_default) parts.push_back(BoundCondition(table, keys, other, settings));
    }
    if (parts.size() > 1) return fmt::format("(NOT ({}))", fmt::join(parts, " OR "));
    return parts.empty() ? "" : "(NOT " + parts[0] + ")";
  }
  if (table.partitioning.strategy == 'l') return ListCondition(table, keys, partition, settings);
  if (table.partitioning.strategy == 'r') return RangeCondition(table, keys, partition, settings);
  return fmt::format("satisfies_hash_partition('{}'::oid, {}, {}, {})", table.id, partition.modulus,
                     partition.remainder, fmt::join(keys, ", "));
}

SqlError NoPartitionError(const TableDescriptor& table, std::span<const Datum> key) {
  IndexDescriptor index;
  Row row(table.columns.size());
  for (size_t i = 0; i < key.size(); ++i) {
    index.columns.push_back({.column_id = table.partitioning.column_ids[i]});
    row[static_cast<size_t>(table.OrdinalOf(index.columns[i].column_id))] = key[i];
  }
  const KeyDescription described = DescribeKey(table, index, row);
  return AtTable(
      errors::Make(sqlstate::kCheckViolation,
                   fmt::format("no partition of relation \"{}\" found for row", table.name))
          .WithDetail(fmt::format("Partition key of the failing row contains ({}) = ({}).",
                                  described.columns, described.values)),
      table);
}

}  // namespace steno::sql
