// The plugin pgoutput: PostgreSQL's logical replication message formats. Transactions are sent only
// after their commit, so protocol versions 1 to 4 look the same.
#include <fmt/format.h>

#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "sql/catalog/name_list.h"
#include "sql/changes/output_plugin.h"
#include "sql/types/errors.h"
#include "sql/types/text/client_values.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/encoding.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

void AppendCString(std::string_view text, std::string* out) {
  out->append(text).push_back('\0');
}

void AppendStreamName(std::string_view name, const StreamCatalog& catalog, std::string* out) {
  const TextEncoding* const encoding = catalog.settings().client_encoding;
  AppendCString(encoding == nullptr ? std::string(name) : EncodeOrReplace(*encoding, name), out);
}

SqlResult<std::vector<std::string>> ParsePublicationNames(const std::string& list) {
  std::optional<std::vector<std::string>> names = SplitNames(list);
  if (names.has_value() && !names->empty()) return *std::move(names);
  return errors::Make(sqlstate::kInvalidName, "invalid publication_names syntax");
}

class Pgoutput final : public OutputPlugin {
 public:
  Pgoutput(std::vector<std::string> publications, bool binary_values, bool messages,
           bool skips_replicated)
      : publications_(std::move(publications)),
        binary_values_(binary_values),
        messages_(messages),
        skips_replicated_(skips_replicated) {}

  bool is_binary() const override { return true; }
  bool skips_replicated() const override { return skips_replicated_; }
  std::vector<std::string> required_publications() const override { return publications_; }

  Publications Select(const CatalogSnapshot& snapshot, DescriptorId database) const override {
    Publications selected;
    for (const std::string& name : publications_) {
      const Publication* const found = FindPublication(PublicationsOf(snapshot, database), name);
      if (found != nullptr) selected.push_back(*found);
    }
    return selected;
  }

  bool SendsMessage(std::string_view) const override { return messages_; }

  void Begin(kv::Timestamp commit, MessageQueue* out) override {
    commit_ = commit;
    std::string message = "B";
    AppendBigEndian(commit.raw(), &message);
    AppendInt64(commit.wall_us() - kProtocolEpochUs, &message);
    AppendBigEndian(XidOf(commit), &message);
    out->Add(commit, std::move(message));
  }

  SqlStatus Change(const StreamCatalog& catalog, const RowChange& change,
                   MessageQueue* out) override {
    const StreamTable& table = *change.table;
    Describe(catalog, table, out);
    std::string message(1, "IUD"[static_cast<size_t>(change.op)]);
    AppendBigEndian(table.published->id, &message);
    if (change.op != RowOp::kInsert) {
      ASSIGN_OR_RETURN(const std::string old_key, Tuple(catalog, table, change.old_row, true));
      bool needed = change.op == RowOp::kDelete || table.identity == 'f';
      if (!needed) {
        ASSIGN_OR_RETURN(const std::string new_key, Tuple(catalog, table, change.new_row, true));
        needed = old_key != new_key;
      }
      if (needed) message.append(table.identity == 'f' ? "O" : "K").append(old_key);
    }
    if (change.op != RowOp::kDelete) {
      ASSIGN_OR_RETURN(const std::string row, Tuple(catalog, table, change.new_row, false));
      message.append("N").append(row);
    }
    out->Add(commit_, std::move(message));
    return {};
  }

  void Truncate(const StreamCatalog& catalog, const Truncation& truncation,
                MessageQueue* out) override {
    std::string message = "T";
    AppendInt32(static_cast<int32_t>(truncation.tables.size()), &message);
    message.push_back(
        static_cast<char>((truncation.cascade ? 1 : 0) | (truncation.restart_identity ? 2 : 0)));
    for (const TablePtr& table : truncation.tables) {
      Describe(catalog, *catalog.FindPublished(table->id), out);
      AppendBigEndian(table->id, &message);
    }
    out->Add(commit_, std::move(message));
  }

  void Message(const LogicalMessage& logical, MessageQueue* out) override {
    std::string message = "M";
    message.push_back(logical.transactional ? 1 : 0);
    AppendBigEndian(logical.commit.raw() + (logical.transactional ? 0 : 1), &message);
    AppendCString(logical.prefix, &message);
    AppendInt32(static_cast<int32_t>(logical.content.size()), &message);
    message += logical.content;
    out->Add(logical.commit, std::move(message));
  }

  void Commit(MessageQueue* out) override {
    std::string message = "C";
    message.push_back(0);
    AppendBigEndian(commit_.raw(), &message);
    AppendBigEndian(commit_.raw() + 1, &message);
    AppendInt64(commit_.wall_us() - kProtocolEpochUs, &message);
    out->Add(commit_, std::move(message));
    out->EndTransaction();
  }

  void ForgetTables() override { described_.clear(); }

 private:
  // Sends the Relation message if the consumer does not have this form of it.
  void Describe(const StreamCatalog& catalog, const StreamTable& table, MessageQueue* out) {
    if (!described_.insert(&table).second) return;
    std::string message = "R";
    AppendBigEndian(table.published->id, &message);
    AppendStreamName(table.schema, catalog, &message);
    AppendStreamName(table.published->name, catalog, &message);
    message.push_back(table.identity);
    AppendInt16(static_cast<int16_t>(table.columns.size()), &message);
    for (const StreamTable::Column& column : table.columns) {
      message.push_back(column.is_key ? 1 : 0);
      AppendStreamName(column.name, catalog, &message);
      AppendBigEndian(static_cast<uint32_t>(Uncollated(column.type.id)), &message);
      AppendInt32(column.type.typmod, &message);
    }
    if (std::exchange(relations_[table.published->id], message) == message) return;
    for (const StreamTable::Column& column : table.columns) {
      const auto [schema, name] = catalog.UserTypeName(column.type.id);
      if (name.empty()) continue;
      std::string type = "Y";
      AppendBigEndian(static_cast<uint32_t>(column.type.id), &type);
      AppendStreamName(schema, catalog, &type);
      AppendStreamName(name, catalog, &type);
      out->AddDescription(commit_, std::move(type));
    }
    out->AddDescription(commit_, std::move(message));
  }

  SqlResult<std::string> Tuple(const StreamCatalog& catalog, const StreamTable& table,
                               const Row& row, bool only_key) const {
    std::string tuple;
    std::string value;
    AppendInt16(static_cast<int16_t>(table.columns.size()), &tuple);
    for (const StreamTable::Column& column : table.columns) {
      const Datum& datum = row[column.ordinal];
      if (datum.is_null() || (only_key && !column.is_key)) {
        tuple.push_back('n');
        continue;
      }
      // The binary forms of user-defined types contain OIDs that the consumer does not share.
      const bool binary = binary_values_ && !IsOwnType(column.type.id);
      value.clear();
      if (binary) {
        RETURN_IF_ERROR(AppendClientBinary(column.type, datum, catalog.settings(), &value));
      } else {
        RETURN_IF_ERROR(AppendClientText(column.type, datum, catalog.settings(), &value));
      }
      tuple.push_back(binary ? 'b' : 't');
      AppendInt32(static_cast<int32_t>(value.size()), &tuple);
      tuple += value;
    }
    return tuple;
  }

  const std::vector<std::string> publications_;
  const bool binary_values_;
  const bool messages_;
  const bool skips_replicated_;
  kv::Timestamp commit_;
  std::set<const StreamTable*> described_;
  std::map<DescriptorId, std::string> relations_;  // as sent last
};

}  // namespace

SqlResult<bool> IsOriginNone(const std::string& origin) {
  if (origin == "any" || origin == "none") return origin == "none";
  return errors::InvalidParameterValue(fmt::format("unrecognized origin value: \"{}\"", origin));
}

SqlResult<std::unique_ptr<OutputPlugin>> MakePgoutput(const PluginOptions& options) {
  std::string version;
  bool skips_replicated = false;
  std::vector<std::string> publications;
  // There are no prepared transactions, and only commits are streamed.
  std::map<std::string, bool> switches = {
      {"binary", false}, {"messages", false}, {"streaming", false}, {"two_phase", false}};
  for (const auto& [name, value] : options) {
    const std::string word = absl::AsciiStrToLower(value.value_or(""));
    if (name == "proto_version") {
      version = value.value_or("");
    } else if (name == "publication_names") {
      ASSIGN_OR_RETURN(publications, ParsePublicationNames(value.value_or("")));
    } else if (name == "origin") {
      ASSIGN_OR_RETURN(skips_replicated, IsOriginNone(word));
    } else if (name == "streaming" && word == "parallel") {
      switches[name] = true;
    } else if (switches.contains(name)) {
      ASSIGN_OR_RETURN(switches[name], PluginSwitch(name, value));
    } else {
      return errors::InvalidParameterValue("unrecognized pgoutput option: " + name);
    }
  }
  if (version != "1" && version != "2" && version != "3" && version != "4") {
    return errors::FeatureNotSupported(
        fmt::format("proto_version \"{}\" is not supported: use 1 to 4", version));
  }
  if (publications.empty()) {
    return errors::InvalidParameterValue("publication_names parameter missing");
  }
  return std::unique_ptr<OutputPlugin>(std::make_unique<Pgoutput>(
      std::move(publications), switches["binary"], switches["messages"], skips_replicated));
}

}  // namespace steno::sql
