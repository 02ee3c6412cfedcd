// The plugin wal2json, for consumers of the PostgreSQL extension of that name. Format 1 is one JSON
// object per transaction, format 2 one per row.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/changes/output_plugin.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/json/json.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// A transaction of format 1 is one message, which is built in memory.
constexpr size_t kJsonMessageBytesMax = 64 << 20;

using TablePatterns = std::vector<std::pair<std::string, std::string>>;  // "" matches any

struct JsonOptions {
  bool per_row = false;  // format-version 2
  std::optional<uint8_t> actions;
  std::optional<TablePatterns> added;
  TablePatterns filtered;
  std::optional<std::vector<std::string>> added_prefixes;
  std::vector<std::string> filtered_prefixes;
  std::vector<std::string> search_path;
  std::map<std::string, bool, std::less<>> switches = {{"include-xids", false},
                                                       {"include-timestamp", false},
                                                       {"include-schemas", true},
                                                       {"include-types", true},
                                                       {"include-typmod", true},
                                                       {"include-type-oids", false},
                                                       {"include-not-null", false},
                                                       {"include-default", false},
                                                       {"include-column-positions", false},
                                                       {"include-domain-data-type", false},
                                                       {"include-lsn", false},
                                                       {"include-pk", false},
                                                       {"include-transaction", true},
                                                       {"write-in-chunks", false},
                                                       {"pretty-print", false},
                                                       {"numeric-data-types-as-string", false}};
};

// Parses `schema.table, ..`, in which * is any name and a backslash escapes the next character.
SqlResult<TablePatterns> ParseTablePatterns(const std::string& list) {
  TablePatterns patterns(1);
  bool qualified = false;
  for (size_t i = 0; i <= list.size(); ++i) {
    std::string& name = qualified ? patterns.back().second : patterns.back().first;
    if (i == list.size() || list[i] == ',') {
      if (!std::exchange(qualified, false)) {
        return errors::Make(sqlstate::kInvalidName,
                            fmt::format("\"{}\" is not a list of schema.table", list));
      }
      if (i < list.size()) patterns.emplace_back();
    } else if (list[i] == '\\' && i + 1 < list.size()) {
      name += list[++i];
    } else if (list[i] == '.' && !qualified) {
      qualified = true;
    } else if (list[i] != ' ' && !(list[i] == '*' && name.empty())) {
      name += list[i];
    }
  }
  return patterns;
}

SqlResult<uint8_t> ParseJsonActions(const std::string& list) {
  constexpr std::string_view kNames[] = {"insert", "update", "delete", "truncate"};
  uint8_t actions = 0;
  for (const absl::string_view item : absl::StrSplit(list, ',', absl::SkipWhitespace())) {
    const auto* const found =
        std::ranges::find(kNames, std::string(absl::StripAsciiWhitespace(item)));
    if (found == std::end(kNames)) {
      return errors::InvalidParameterValue(fmt::format("\"{}\" is not a list of actions", list));
    }
    actions |= 1 << (found - kNames);
  }
  return actions;
}

std::vector<std::string> ParsePrefixes(const std::string& list) {
  std::vector<std::string> prefixes = absl::StrSplit(list, ',');
  for (std::string& prefix : prefixes) absl::StripAsciiWhitespace(&prefix);
  return prefixes;
}

std::string JsonText(std::string_view text) {
  std::string json;
  AppendJsonString(text, &json);
  return json;
}

// The members of an object, or the elements of an array, without the brackets.
class JsonList {
 public:
  explicit JsonList(std::string_view separator = ",") : separator_(separator) {}
  JsonList& Add(std::string_view json) {
    text_.append(text_.empty() ? "" : separator_).append(json);
    return *this;
  }
  JsonList& Add(std::string_view name, std::string_view json) {
    return Add(fmt::format("\"{}\":{}", name, json));
  }
  const std::string& text() const { return text_; }
  std::string Object() const { return "{" + text_ + "}"; }
  std::string Array() const { return "[" + text_ + "]"; }

 private:
  std::string_view separator_;
  std::string text_;
};

class Wal2json final : public OutputPlugin {
 public:
  explicit Wal2json(JsonOptions options) : options_(std::move(options)) {}

  bool is_binary() const override { return false; }
  bool sends_generated_columns() const override { return true; }

  Publications Select(const CatalogSnapshot& snapshot, DescriptorId database) const override {
    Publications selected(1);
    selected[0].actions = Actions();
    for (const TablePtr& table : snapshot.tables) {
      if (table->database_id == database && !table->is_partitioned() && Wants(snapshot, *table)) {
        selected[0].tables.emplace_back().table = table->id;
      }
    }
    return selected;
  }

  bool SendsTruncate(const StreamCatalog& catalog, const TableDescriptor& table) const override {
    return (Actions() & Publication::kTruncate) != 0 && Wants(catalog.snapshot(), table);
  }

  bool SendsMessage(std::string_view prefix) const override {
    return std::ranges::count(options_.filtered_prefixes, prefix) == 0 &&
           (!options_.added_prefixes || std::ranges::count(*options_.added_prefixes, prefix) > 0);
  }

  void Begin(kv::Timestamp commit, MessageQueue* out) override {
    commit_ = commit;
    first_ = in_transaction_ = true;
    if (options_.per_row) {
      if (On("include-transaction")) out->Add(commit_, Boundary("B"));
      return;
    }
    JsonList head;
    if (On("include-xids")) head.Add("xid", std::to_string(XidOf(commit_)));
    if (On("include-lsn")) head.Add("nextlsn", JsonText(LsnToText(commit_.raw() + 1)));
    if (On("include-timestamp")) head.Add("timestamp", CommitTime());
    pending_ = "{" + head.Add("change", "[").text();
    if (On("write-in-chunks")) out->Add(commit_, std::exchange(pending_, {}));
  }

  SqlStatus Change(const StreamCatalog& catalog, const RowChange& change,
                   MessageQueue* out) override {
    constexpr std::string_view kKinds[] = {"insert", "update", "delete"};
    const StreamTable& table = *change.table;
    JsonList object = Head(kKinds[static_cast<size_t>(change.op)], catalog, *table.published);
    if (change.op != RowOp::kDelete) {
      RETURN_IF_ERROR(AddRow(catalog, table, change.new_row, /*key=*/false, &object));
    }
    if (change.op != RowOp::kInsert) {
      RETURN_IF_ERROR(AddRow(catalog, table, change.old_row, /*key=*/true, &object));
    }
    if (On("include-pk")) AddPrimaryKey(catalog, *table.published, &object);
    Emit(object, out);
    if (pending_.size() <= kJsonMessageBytesMax) return {};
    return errors::ProgramLimitExceeded("the transaction is too large for one wal2json message")
        .WithHint("Use the option format-version 2, or write-in-chunks.");
  }

  void Truncate(const StreamCatalog& catalog, const Truncation& truncation,
                MessageQueue* out) override {
    for (const TablePtr& table : truncation.tables) Emit(Head("truncate", catalog, *table), out);
  }

  void Message(const LogicalMessage& message, MessageQueue* out) override {
    commit_ = message.commit;
    JsonList object;
    if (options_.per_row) {
      object = Action("M", "", message.transactional);
    } else {
      object.Add("kind", JsonText("message"));
    }
    object.Add("transactional", message.transactional ? "true" : "false")
        .Add("prefix", JsonText(message.prefix))
        .Add("content", JsonText(message.content));
    if (options_.per_row || in_transaction_) return Emit(object, out);
    out->Add(commit_, JsonList().Add("change", "[" + object.Object() + "]").Object());
  }

  void Commit(MessageQueue* out) override {
    if (!options_.per_row) {
      out->Add(commit_, std::exchange(pending_, {}) + "]}");
    } else if (On("include-transaction")) {
      out->Add(commit_, Boundary("C"));
    }
    in_transaction_ = false;
    out->EndTransaction();
  }

 private:
  bool On(std::string_view name) const { return options_.switches.find(name)->second; }

  // Consumers of format 1 do not expect TRUNCATE.
  uint8_t Actions() const {
    return options_.actions.value_or(options_.per_row ? Publication::kAll
                                                      : Publication::kAll - Publication::kTruncate);
  }

  bool Wants(const CatalogSnapshot& snapshot, const TableDescriptor& table) const {
    const std::string schema = SchemaNameIn(snapshot, table.schema_id);
    const auto matches = [&](const auto& pattern) {
      return (pattern.first.empty() || pattern.first == schema) &&
             (pattern.second.empty() || pattern.second == table.name);
    };
    return std::ranges::none_of(options_.filtered, matches) &&
           (!options_.added.has_value() || std::ranges::any_of(*options_.added, matches));
  }

  void Emit(const JsonList& object, MessageQueue* out) {
    if (options_.per_row) {
      constexpr std::string_view kLsnField = R"("lsn":")";
      std::string text = object.Object();
      const size_t lsn_at =
          On("include-lsn") ? text.find(kLsnField) + kLsnField.size() : MessageQueue::kNoLsnText;
      return out->Add(commit_, std::move(text), lsn_at);
    }
    const bool first = std::exchange(first_, false);
    pending_.append(first ? "" : ",").append(On("pretty-print") ? "\n\t" : "");
    pending_ += object.Object();
    if (On("write-in-chunks")) out->Add(commit_, std::exchange(pending_, {}));
  }

  std::string CommitTime() const { return JsonText(CommitTimeText(commit_)); }

  JsonList Action(std::string_view action, std::string_view lsn, bool transactional = true) const {
    JsonList object;
    object.Add("action", JsonText(action));
    if (On("include-xids")) {
      object.Add("xid", transactional ? std::to_string(XidOf(commit_)) : "null");
    }
    if (On("include-timestamp")) object.Add("timestamp", transactional ? CommitTime() : "null");
    if (On("include-lsn")) object.Add("lsn", JsonText(lsn));
    return object;
  }

  std::string Boundary(std::string_view action) const {
    JsonList object = Action(action, LsnToText(commit_.raw()));
    if (On("include-lsn")) object.Add("nextlsn", JsonText(LsnToText(commit_.raw() + 1)));
    return object.Object();
  }

  JsonList Head(std::string_view kind, const StreamCatalog& catalog,
                const TableDescriptor& table) const {
    JsonList object(On("pretty-print") ? ",\n\t " : ",");
    if (options_.per_row) {
      // The queue fills in the LSN.
      object = Action(std::string(1, absl::ascii_toupper(kind[0])), "");
    } else {
      object.Add("kind", JsonText(kind));
    }
    if (On("include-schemas")) {
      object.Add("schema", JsonText(SchemaNameIn(catalog.snapshot(), table.schema_id)));
    }
    return object.Add("table", JsonText(table.name));
  }

  // A column's type as the consumer is told.
  struct ShownType {
    std::string name;  // JSON
    uint32_t oid = 0;
    bool as_string = false;  // the plugin does not look through a domain for numbers and booleans
  };

  ShownType TypeOf(const StreamCatalog& catalog, const ColumnDescriptor& column) const {
    const auto stored = static_cast<uint32_t>(Uncollated(column.type.id));
    const bool array =
        column.domain != 0 ? IsDomainArray(column.domain) : IsTrueArray(column.type.id);
    const bool resolved = column.domain == 0 || (!array && On("include-domain-data-type"));
    // Format 2 resolves only the name.
    const bool is_base = column.domain == 0 || (resolved && !options_.per_row);
    ShownType shown{.name = "", .oid = is_base ? stored : column.domain, .as_string = !is_base};
    const bool shown_array = resolved ? IsTrueArray(column.type.id) : array;
    const TypeId element = !resolved     ? TypeId{StoredDomainOf(column.domain)}
                           : shown_array ? ElementOf(column.type.id)
                                         : column.type.id;
    shown.name = JsonText(TypeName(catalog, element, shown_array, column.type));
    return shown;
  }

  // `element` names a user-defined type; otherwise the name is that of `stored`.
  std::string TypeName(const StreamCatalog& catalog, TypeId element, bool array,
                       Type stored) const {
    const bool internal = !options_.per_row && !On("include-typmod");
    const auto [schema, name] = catalog.UserTypeName(element);
    if (name.empty()) {
      stored.id = Uncollated(stored.id);
      return internal ? std::string(GetType(stored.id).name) : FormatType(stored);
    }
    if (internal) return (array ? "_" : "") + name;
    const bool visible = SearchPath(options_.search_path).Has(schema);
    if (visible && !array) return name;
    return catalog.QuotedTypeName(element, options_.search_path) + (array ? "[]" : "");
  }

  SqlResult<std::string> Value(const StreamCatalog& catalog, Type type, const Datum& value,
                               bool as_string) const {
    using enum TypeId;
    if (value.is_null()) return std::string("null");
    ASSIGN_OR_RETURN(std::string text, TextOut(type, value, catalog.settings()));
    if (as_string) return JsonText(text);
    if (type.id == kBool) return std::string(value.as_bool() ? "true" : "false");
    if (type.id == kBytea && text.starts_with("\\x")) text.erase(0, 2);
    if (!IsPlainNumber(type.id) || On("numeric-data-types-as-string")) return JsonText(text);
    return absl::ascii_isdigit(text.back()) ? text : "null";  // JSON lacks NaN and Infinity
  }

  std::string ShownDefault(const StreamCatalog& catalog, const ColumnDescriptor& column) const {
    if (column.default_expr.empty() || column.computed || !On("include-default")) return "null";
    return JsonText(catalog.DefaultText(column, options_.search_path));
  }

  SqlStatus AddRow(const StreamCatalog& catalog, const StreamTable& table, const Row& row, bool key,
                   JsonList* object) const {
    JsonList columns, names, types, oids, positions, optionals, defaults, values;
    for (const StreamTable::Column& column : table.columns) {
      const Datum& datum = row[column.ordinal];
      if (key && (!column.is_key || (datum.is_null() && !options_.per_row))) continue;
      const ColumnDescriptor& declared = table.published->columns[column.ordinal];
      const ShownType shown = TypeOf(catalog, declared);
      ASSIGN_OR_RETURN(const std::string value,
                       Value(catalog, column.type, datum, shown.as_string));
      const std::string name = JsonText(column.name);
      const std::string oid = std::to_string(shown.oid);
      const std::string position = std::to_string(declared.id);
      const char* const optional = declared.not_null ? "false" : "true";
      const std::string preset = ShownDefault(catalog, declared);
      if (!options_.per_row) {
        names.Add(name), types.Add(shown.name), oids.Add(oid), positions.Add(position);
        optionals.Add(optional), defaults.Add(preset), values.Add(value);
        continue;
      }
      JsonList one;
      one.Add("name", name);
      if (On("include-types")) one.Add("type", shown.name);
      if (On("include-type-oids")) one.Add("typeoid", oid);
      one.Add("value", value);
      if (On("include-not-null") && !key) one.Add("optional", optional);
      if (On("include-column-positions") && !key) one.Add("position", position);
      if (On("include-default") && !key) one.Add("default", preset);
      columns.Add(one.Object());
    }
    if (options_.per_row) {
      object->Add(key ? "identity" : "columns", columns.Array());
      return {};
    }
    JsonList old_keys;
    JsonList& into = key ? old_keys : *object;
    const std::string prefix = key ? "key" : "column";
    into.Add(prefix + "names", names.Array());
    if (On("include-types")) into.Add(prefix + "types", types.Array());
    if (On("include-type-oids")) into.Add(prefix + "typeoids", oids.Array());
    if (On("include-column-positions") && !key) into.Add("columnpositions", positions.Array());
    if (On("include-not-null") && !key) into.Add("columnoptionals", optionals.Array());
    if (On("include-default") && !key) into.Add("columndefaults", defaults.Array());
    into.Add(prefix + "values", values.Array());
    if (key) object->Add("oldkeys", old_keys.Object());
    return {};
  }

  void AddPrimaryKey(const StreamCatalog& catalog, const TableDescriptor& table,
                     JsonList* object) const {
    JsonList columns, names, types;
    for (const ColumnDescriptor& column : table.columns) {
      if (column.hidden ||
          std::ranges::count(table.primary().columns, column.id, &IndexColumn::column_id) == 0) {
        continue;
      }
      const ShownType shown = TypeOf(catalog, column);
      JsonList one;
      one.Add("name", JsonText(column.name));
      names.Add(JsonText(column.name));
      if (On("include-types")) types.Add(shown.name), one.Add("type", shown.name);
      if (On("include-type-oids")) one.Add("typeoid", std::to_string(shown.oid));
      columns.Add(one.Object());
    }
    if (!options_.per_row && names.text().empty()) return;
    object->Add(
        "pk",
        options_.per_row
            ? columns.Array()
            : JsonList().Add("pknames", names.Array()).Add("pktypes", types.Array()).Object());
  }

  const JsonOptions options_;
  kv::Timestamp commit_;
  bool in_transaction_ = false;
  bool first_ = true;    // no change of the transaction has been added
  std::string pending_;  // the beginning of the next message
};

}  // namespace

SqlResult<std::unique_ptr<OutputPlugin>> MakeWal2json(const PluginOptions& options,
                                                      std::vector<std::string> search_path) {
  JsonOptions parsed;
  parsed.search_path = std::move(search_path);
  for (const auto& [name, value] : options) {
    const std::string text = value.value_or("");
    if (name == "format-version" && (text == "1" || text == "2")) {
      parsed.per_row = text == "2";
    } else if (name == "actions") {
      ASSIGN_OR_RETURN(parsed.actions, ParseJsonActions(text));
    } else if (name == "add-tables") {
      ASSIGN_OR_RETURN(parsed.added, ParseTablePatterns(text));
    } else if (name == "filter-tables") {
      ASSIGN_OR_RETURN(parsed.filtered, ParseTablePatterns(text));
    } else if (name == "add-msg-prefixes") {
      parsed.added_prefixes = ParsePrefixes(text);
    } else if (name == "filter-msg-prefixes") {
      parsed.filtered_prefixes = ParsePrefixes(text);
    } else if (parsed.switches.contains(name)) {
      ASSIGN_OR_RETURN(parsed.switches[name], PluginSwitch(name, value));
    } else {
      return errors::InvalidParameterValue(
          fmt::format("wal2json option \"{}\" = \"{}\" is not supported", name, text));
    }
  }
  return std::unique_ptr<OutputPlugin>(std::make_unique<Wal2json>(std::move(parsed)));
}

}  // namespace steno::sql
