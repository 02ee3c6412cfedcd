// The plugin test_decoding: one line of text for each change, in the format of PostgreSQL's module.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "absl/strings/str_replace.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/changes/output_plugin.h"
#include "sql/parser/parser.h"
#include "sql/types/bit_string.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

class TestDecoding final : public OutputPlugin {
 public:
  TestDecoding(std::map<std::string, bool> switches, std::vector<std::string> search_path)
      : switches_(std::move(switches)), search_path_(std::move(search_path)) {}

  bool is_binary() const override { return switches_.at("force-binary"); }
  bool sends_generated_columns() const override { return true; }

  Publications Select(const CatalogSnapshot&, DescriptorId) const override {
    Publications selected(1);
    selected[0].all_tables = true;
    return selected;
  }
  bool SendsTruncate(const StreamCatalog&, const TableDescriptor&) const override { return true; }
  bool SendsMessage(std::string_view) const override { return true; }

  void Begin(kv::Timestamp commit, MessageQueue* out) override {
    commit_ = commit;
    out->Add(commit, "BEGIN" + Xid());
  }

  SqlStatus Change(const StreamCatalog& catalog, const RowChange& change,
                   MessageQueue* out) override {
    constexpr std::string_view kVerbs[] = {"INSERT", "UPDATE", "DELETE"};
    const StreamTable& table = *change.table;
    std::string line = fmt::format("table {}: {}:", NameOf(catalog, *table.published),
                                   kVerbs[static_cast<size_t>(change.op)]);
    if (change.op != RowOp::kInsert) {
      ASSIGN_OR_RETURN(const std::string old_key, Tuple(catalog, table, change.old_row, true));
      if (change.op == RowOp::kDelete) {
        line += old_key;
      } else {
        ASSIGN_OR_RETURN(const std::string new_key, Tuple(catalog, table, change.new_row, true));
        if (table.identity == 'f' || old_key != new_key) {
          line += " old-key:" + old_key + " new-tuple:";
        }
      }
    }
    if (change.op != RowOp::kDelete) {
      ASSIGN_OR_RETURN(const std::string row, Tuple(catalog, table, change.new_row, false));
      line += row;
    }
    out->Add(commit_, std::move(line));
    return {};
  }

  void Truncate(const StreamCatalog& catalog, const Truncation& truncation,
                MessageQueue* out) override {
    std::string names;
    for (const TablePtr& table : truncation.tables) {
      names += (names.empty() ? "" : ", ") + NameOf(catalog, *table);
    }
    const std::string flags = std::string(truncation.restart_identity ? " restart_seqs" : "") +
                              (truncation.cascade ? " cascade" : "");
    out->Add(commit_,
             fmt::format("table {}: TRUNCATE:{}", names, flags.empty() ? " (no-flags)" : flags));
  }

  void Message(const LogicalMessage& message, MessageQueue* out) override {
    out->Add(message.commit,
             fmt::format("message: transactional: {:d} prefix: {}, sz: {} content:{}",
                         message.transactional, message.prefix, message.content.size(),
                         message.content));
  }

  void Commit(MessageQueue* out) override {
    std::string line = "COMMIT" + Xid();
    if (switches_.at("include-timestamp")) line += " (at " + CommitTimeText(commit_) + ")";
    out->Add(commit_, std::move(line));
    out->EndTransaction();
  }

 private:
  std::string Xid() const {
    return switches_.at("include-xids") ? fmt::format(" {}", XidOf(commit_)) : "";
  }

  static std::string NameOf(const StreamCatalog& catalog, const TableDescriptor& table) {
    return QuoteIdentifier(SchemaNameIn(catalog.snapshot(), table.schema_id)) + "." +
           QuoteIdentifier(table.name);
  }

  std::string TypeNameOf(const StreamCatalog& catalog, const ColumnDescriptor& column) const {
    const bool array =
        column.domain != 0 ? IsDomainArray(column.domain) : IsTrueArray(column.type.id);
    const TypeId element = column.domain != 0 ? TypeId{StoredDomainOf(column.domain)}
                           : array            ? ElementOf(column.type.id)
                                              : column.type.id;
    std::string name = catalog.QuotedTypeName(element, search_path_);
    if (name.empty()) name = FormatType(Type{Uncollated(element)});
    return array ? name + "[]" : name;
  }

  static SqlResult<std::string> Literal(const StreamCatalog& catalog,
                                        const ColumnDescriptor& column, const Datum& value) {
    using enum TypeId;
    if (value.is_null()) return std::string("null");
    ASSIGN_OR_RETURN(std::string text, TextOut(column.type, value, catalog.settings()));
    // The module does not look through a domain.
    const TypeId type = column.domain == 0 ? column.type.id : kText;
    if (IsPlainNumber(type)) return text;
    if (type == kBool) return std::string(value.as_bool() ? "true" : "false");
    const bool bits = type == kBitType || type == kVarbitType;
    return (bits ? "B'" : "'") + absl::StrReplaceAll(text, {{"'", "''"}}) + "'";
  }

  SqlResult<std::string> Tuple(const StreamCatalog& catalog, const StreamTable& table,
                               const Row& row, bool only_key) const {
    std::string tuple;
    for (const StreamTable::Column& column : table.columns) {
      const Datum& datum = row[column.ordinal];
      if (only_key && (!column.is_key || datum.is_null())) continue;
      const ColumnDescriptor& declared = table.published->columns[column.ordinal];
      ASSIGN_OR_RETURN(const std::string literal, Literal(catalog, declared, datum));
      tuple += fmt::format(" {}[{}]:{}", QuoteIdentifier(column.name),
                           TypeNameOf(catalog, declared), literal);
    }
    return tuple;
  }

  const std::map<std::string, bool> switches_;
  const std::vector<std::string> search_path_;
  kv::Timestamp commit_;
};

}  // namespace

SqlResult<std::unique_ptr<OutputPlugin>> MakeTestDecoding(const PluginOptions& options,
                                                          std::vector<std::string> search_path) {
  // Empty transactions are never sent, and others only after their commit.
  std::map<std::string, bool> switches = {{"include-xids", true},
                                          {"include-timestamp", false},
                                          {"force-binary", false},
                                          {"skip-empty-xacts", false},
                                          {"stream-changes", false}};
  for (const auto& [name, value] : options) {
    ASSIGN_OR_RETURN(const bool on, PluginSwitch(name, value));
    if (switches.contains(name)) {
      switches[name] = on;
    } else if (on || (name != "only-local" && name != "include-rewrites")) {
      return errors::InvalidParameterValue(
          fmt::format("test_decoding option \"{}\" is not supported", name));
    }
  }
  return std::unique_ptr<OutputPlugin>(
      std::make_unique<TestDecoding>(std::move(switches), std::move(search_path)));
}

}  // namespace steno::sql
