// Runs testdata/*.td in input mode, over one cluster in memory for each file. Commands:
//   run           the input's statements in one transaction; prints tags, notices or the error,
//                 after which the transaction is rolled back
//   cost TABLE    the same, and then how often they scanned the table, and if they rewrote it
//   fill TABLE    each line of input is a row: texts of its columns, separated by |
//   table NAME    the table's columns, indexes and constraints
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <sstream>
#include <string>

#include "absl/strings/str_split.h"
#include "base/scoped_value.h"
#include "kv/api/keys.h"
#include "kv/txn/db.h"
#include "kv/txn/txn_test_util.h"
#include "sql/catalog/bootstrap.h"
#include "sql/catalog/table_codec.h"
#include "sql/parser/parser.h"
#include "sql/schema/schema_change.h"
#include "sql/schema/statements.h"
#include "sql/types/io.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

constexpr int64_t kMaxOffsetUs = 500'000;
constexpr int64_t kMinuteNs = 60'000'000'000;

std::string Describe(const SqlError& error) {
  return fmt::format("{} {}\n", error.sqlstate, error.message);
}

std::string Join(const std::vector<std::string>& parts) {
  return fmt::format("{}", fmt::join(parts, ", "));
}

// Writes notices to a string, and refuses what needs a session.
class HostWithoutSession final : public SchemaHost {
 public:
  explicit HostWithoutSession(std::string* out) : out_(*out) {}

  void Notice(std::string_view severity, const SqlError& notice) override {
    out_ += fmt::format("{}: {}", severity, Describe(notice));
  }
  Task<SqlStatus> Report(std::string) override { co_return SqlStatus(); }
  void ReportBuild(const IndexBuild&) override {}
  void RecordDropped(const kv::Span&, kv::Txn*) override {}
  void ClearDropped(const kv::Span&) override {}
  void AddResultRow(std::vector<std::string> row) override { out_ += Join(row) + "\n"; }
  SqlStatus CheckCancel() override { return {}; }
  Task<SqlStatus> Pause(int64_t) override { co_return Unsupported("a pause"); }
  Task<SqlStatus> CommitBeside(kv::Txn* txn) override {
    const auto committed = co_await txn->Commit();
    co_return committed.has_value() ? SqlStatus() : FromKvError(committed.error());
  }
  void BeginCleanUp() override {}
  const SystemCatalog* KeepCatalog(std::shared_ptr<const CatalogSnapshot>) override {
    return nullptr;
  }
  Task<SqlResult<std::shared_ptr<const ServerView>>> LoadServerView(uint16_t) override {
    co_return Unsupported("a question to the nodes");
  }
  int64_t EstimateRows(TableKeyId) override { return 0; }
  Task<SqlStatus> ReserveRowIds(int64_t) override { co_return Unsupported("a hidden key"); }
  Task<SqlResult<std::vector<ViewDescriptor::Column>>> DescribeQuery(
      const ast::Statement*) override {
    co_return Unsupported("a query");
  }
  Task<SqlResult<int64_t>> InsertQuery(const ast::Statement*, DescriptorId) override {
    co_return Unsupported("a query");
  }
  bool HasDeferredChecks(DescriptorId) override { return false; }
  SqlResult<kv::Db*> BeginTemporary() override { return Unsupported("a temporary object"); }
  bool creates_temporary() const override { return false; }
  void SetOnCommit(DescriptorId, ast::CreateTableStatement::OnCommit) override {}
  Task<SqlResult<int64_t>> CountSessions(DescriptorId, bool) override { co_return int64_t{0}; }
  Task<SqlResult<std::string>> ChangeSubscription(const ast::SubscriptionStatement*,
                                                  SchemaContext*) override {
    co_return Unsupported("a subscription");
  }

 private:
  std::string& out_;
};

class SchemaRunner final : public datadriven::Runner {
 public:
  SchemaRunner() {
    const kv::Timestamp now = clock_.Now();
    for (kv::Write& write : BootstrapWrites()) cluster_.store.data[write.key][now] = {write.value};
  }
  ~SchemaRunner() override { executor_.Drop(); }

  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    wall_.Advance(1'000'000);
    if (command.name == "run") return Wait(RunAll(command.input));
    if (command.name == "cost") return Wait(Cost(command.Word(0), command.input));
    if (command.name == "fill") return Wait(Fill(command.Word(0), command.input));
    if (command.name == "table") return Wait(DescribeTable(command.Word(0)));
    return command.Unknown();
  }

 private:
  std::string Wait(Task<std::string> task) {
    const auto out = std::make_shared<std::optional<std::string>>();
    const auto run = [](Task<std::string> inner,
                        std::shared_ptr<std::optional<std::string>> result) -> Task<void> {
      *result = co_await inner;
    };
    scope_.Spawn(&executor_, run(std::move(task), out));
    time_.RunFor(kMinuteNs, [&out] { return out->has_value(); });
    return out->value_or("still waiting\n");
  }

  Task<std::string> RunAll(std::string sql) {
    const SqlResult<std::vector<ParsedStatement>> parsed = Parse(sql);
    if (!parsed.has_value()) co_return Describe(parsed.error());
    const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "test"});
    std::string out;
    SchemaChanges changes;
    EvalContext eval;
    SchemaContext context;
    context.db = &db_;
    context.txn = txn.get();
    context.catalog = &catalog_;
    context.eval = &eval;
    context.changes = &changes;
    context.scope.user = context.session_user = kRootRoleId;
    CatalogView view(context.scope);
    view.ReadAnew();
    context.view = &view;
    HostWithoutSession host(&out);
    context.host = &host;
    for (const ParsedStatement& statement : *parsed) {
      const SqlResult<std::string> tag =
          co_await RunSchemaStatement(statement.statement.get(), &context);
      if (!tag.has_value()) {
        co_await txn->Rollback();
        co_return out + Describe(tag.error());
      }
      out += *tag + "\n";
    }
    const auto committed = co_await txn->Commit();
    co_return committed.has_value() ? out : out + committed.error().message + "\n";
  }

  Task<std::optional<TableDescriptor>> Find(kv::Txn* txn, std::string name) {
    const auto entry = co_await Catalog::FindEntry(txn, kPublicSchemaId, std::move(name), false);
    if (!entry.has_value() || !entry->has_value()) co_return std::nullopt;
    const auto descriptor = co_await Catalog::ReadDescriptor(txn, (*entry)->id, false);
    if (!descriptor.has_value() || !descriptor->has_value()) co_return std::nullopt;
    co_return std::get<TableDescriptor>(**descriptor);
  }

  Task<std::optional<TableDescriptor>> FindCommitted(std::string name) {
    const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "describe"});
    std::optional<TableDescriptor> table = co_await Find(txn.get(), std::move(name));
    co_await txn->Rollback();
    co_return table;
  }

  // The tables are small, so a scan is one request.
  Task<std::string> Cost(std::string name, std::string sql) {
    const std::optional<TableDescriptor> before = co_await FindCommitted(name);
    if (!before.has_value()) co_return "no such table\n";
    const kv::Span rows = kv::keys::IndexSpan(before->key_id(), before->primary().id);
    int scans = 0;
    const ScopedValue counting(&cluster_.observe, [&](kv::NodeId, const kv::BatchRequest& batch) {
      for (const kv::Request& request : batch.requests) {
        const auto* const scan = std::get_if<kv::ScanRequest>(&request);
        if (scan != nullptr && scan->span.Overlaps(rows)) ++scans;
      }
    });
    const std::string out = co_await RunAll(std::move(sql));
    const std::optional<TableDescriptor> after = co_await FindCommitted(name);
    const bool is_rewritten = after.value().primary().id != before->primary().id;
    co_return fmt::format("{}scans: {}{}\n", out, scans, is_rewritten ? ", rewritten" : "");
  }

  Task<std::string> Fill(std::string name, std::string input) {
    const std::unique_ptr<kv::Txn> txn = db_.Begin({.label = "fill"});
    const std::optional<TableDescriptor> table = co_await Find(txn.get(), name);
    if (!table.has_value()) co_return "no such table\n";
    std::istringstream lines(input);
    for (std::string line; std::getline(lines, line);) {
      std::vector<std::string> texts = absl::StrSplit(line, '|');
      Row row;
      for (const ColumnDescriptor& column : table->columns) {
        if (column.hidden) {
          row.push_back(Datum::Int(++last_row_id_));
          continue;
        }
        const std::string text = texts.empty() ? "NULL" : texts.front();
        if (!texts.empty()) texts.erase(texts.begin());
        row.push_back(text == "NULL" ? Datum::Null() : *TextIn(column.type, text));
      }
      txn->Put(PrimaryKeyOf(*table, row), PrimaryValueOf(*table, row));
      for (const IndexDescriptor& index : table->indexes) {
        if (index.primary) continue;
        IndexEntry entry = IndexEntryOf(*table, index, row);
        txn->Put(std::move(entry.key), std::move(entry.value));
      }
    }
    co_return (co_await txn->Commit()).has_value() ? "" : "not committed\n";
  }

  Task<std::string> DescribeTable(std::string name) {
    const std::optional<TableDescriptor> table = co_await FindCommitted(name);
    if (!table.has_value()) co_return "none\n";
    const auto names = [&table](const auto& ids) {
      std::vector<std::string> out;
      out.reserve(ids.size());
      for (const uint32_t id : ids) {
        out.push_back(table->columns[static_cast<size_t>(table->OrdinalOf(id))].name);
      }
      return Join(out);
    };
    std::string out;
    for (const ColumnDescriptor& c : table->columns) {
      out += fmt::format("{} {}{}{}{}\n", c.name, FormatType(c.type), c.not_null ? " not null" : "",
                         c.default_expr.empty() ? "" : " default " + c.default_expr.text(),
                         c.hidden ? " hidden" : "");
    }
    for (const IndexDescriptor& index : table->indexes) {
      std::vector<uint32_t> ids;
      ids.reserve(index.columns.size());
      for (const IndexColumn& column : index.columns) ids.push_back(column.column_id);
      out += fmt::format("index {} ({}){}\n", index.name, names(ids),
                         index.primary  ? " primary"
                         : index.unique ? " unique"
                                        : "");
    }
    for (const ConstraintDescriptor& constraint : table->constraints) {
      if (constraint.kind != ConstraintDescriptor::Kind::kCheck) continue;
      out += fmt::format("check {} ({})\n", constraint.name, constraint.check_expr.text());
    }
    co_return out;
  }

  VirtualTime time_;
  ManualClock& wall_ = time_.clock();
  VirtualExecutor executor_{&time_};
  hlc::HybridClock clock_{&wall_, kMaxOffsetUs};
  txn::FakeCluster cluster_{&wall_, kMaxOffsetUs};
  txn::RangeCache ranges_{
      {.range = kv::RangeId(1), .replicas = {kv::NodeId(1)}, .leaseholder = kv::NodeId(1)}};
  txn::Router router_{{.nodes = &cluster_, .ranges = &ranges_, .clock = &wall_}, Rng(1)};
  txn::GatewayDb db_{&router_, &clock_, &executor_, txn::SettingsAt(kNewestFormat), Rng(2)};
  Catalog catalog_;
  int64_t last_row_id_ = 0;
  TaskScope scope_;
};
STENO_REGISTER_DATA_TESTS(Schema, "testdata", SchemaRunner);

TEST(ObjectName, FitsAndEndsAtACharacter) {
  EXPECT_EQ(ObjectName({.table = "t", .columns = "a_b", .label = "key"}, 1), "t_a_b_key1");
  const std::string table(40, 'x');
  for (int umlauts = 20; umlauts < 24; ++umlauts) {
    std::string columns;
    for (int i = 0; i < umlauts; ++i) columns += "ä";
    const std::string name = ObjectName({.table = table, .columns = columns, .label = "idx"});
    EXPECT_LE(name.size(), static_cast<size_t>(kNameLengthMax));
    EXPECT_TRUE(ValidateUtf8(name).has_value()) << name;
  }
}

}  // namespace
}  // namespace steno::sql
