// Runs testdata/*.td in input mode. Commands:
//   ddl                  tables for the commands below; prints nothing but errors
//   views                pg_get_viewdef() of each line as a view, and below it, where it differs,
//                        what pretty-printing makes of it
//
// tests/sql/view_texts.py writes PostgreSQL's answers into these files.
#include <gtest/gtest.h>

#include <sstream>

#include "sql/binder/stored/define_view.h"
#include "sql/deparse/view_texts.h"
#include "sql/parser/parser.h"
#include "sql/testing/test_catalog.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

class TableNames final : public RegNames {
 public:
  explicit TableNames(const TestCatalog* catalog) : catalog_(*catalog) {}

  std::optional<std::string> NameOf(TypeId, uint32_t oid) const override {
    for (const auto& [name, table] : catalog_.tables()) {
      if (table->id == oid) return QuoteIdentifier(name);
    }
    return std::nullopt;
  }
  SqlResult<uint32_t> OidOf(TypeId, std::string_view) const override { return 0; }

 private:
  const TestCatalog& catalog_;
};

class DeparseRunner final : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name == "ddl") {
      const SqlStatus status = catalog_.Run(command.input);
      return status.has_value() ? "" : DescribeError(status.error(), command.input);
    }
    if (command.name != "views") return command.Unknown();
    std::istringstream lines(command.input);
    std::string out;
    for (std::string line; std::getline(lines, line);) out += Texts(line);
    return out;
  }

 private:
  std::string Texts(const std::string& sql) const {
    CatalogView view{CatalogScope{.user = kRootRoleId}};
    const auto parsed = Parse(sql);
    if (!parsed.has_value()) return DescribeError(parsed.error(), sql);
    const ast::Query& query = *ast::As<ast::SelectStatement>(*(*parsed)[0].statement).query;
    const auto defined = catalog_.WithView(
        &view, [&] { return DefineView(query, {}, FormatSettings::Default(), &view); });
    if (!defined.has_value()) return DescribeError(defined.error(), sql);
    ast::Names columns;
    for (const ViewDescriptor::Column& column : defined->columns) columns.push_back(column.name);
    const TableNames names(&catalog_);
    const auto text = [&](bool pretty) {
      const SqlResult<std::string> made = catalog_.WithView(&view, [&] {
        return ViewTextOf(defined->query, columns, {.pretty = pretty}, names, &view);
      });
      return made.has_value() ? *made + "\n" : DescribeError(made.error(), sql);
    };
    const std::string plain = text(false);
    const std::string pretty = text(true);
    return "-- " + sql + "\n" + plain + (pretty == plain ? "" : "pretty:\n" + pretty);
  }

  TestCatalog catalog_;
};

STENO_REGISTER_DATA_TESTS(Deparse, "testdata", DeparseRunner);

}  // namespace
}  // namespace steno::sql
