#include "backup/type_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/status_macros.h"
#include "shell/connection.h"
#include "sql/catalog/objects/domain_arrays.h"
#include "sql/expr/expr_printer.h"
#include "sql/parser/parser.h"

namespace steno::backup {
namespace {

// Both return names, types and whether these are domains.
constexpr char kFieldsOfType[] = R"(
    SELECT attname, format_type(atttypid, atttypmod),
           EXISTS (SELECT FROM pg_type d WHERE typtype = 'd' AND atttypid IN (d.oid, d.typarray))
      FROM pg_type t JOIN pg_attribute ON attrelid = typrelid
     WHERE t.oid = to_regtype({}) AND attnum > 0 AND NOT attisdropped ORDER BY attnum)";
constexpr char kBaseOfDomain[] = R"(
    SELECT t.typname, format_type(t.typbasetype, t.typtypmod), b.typtype = 'd'
      FROM pg_type t JOIN pg_type b ON b.oid = t.typbasetype WHERE t.oid = to_regtype({}))";

sql::Type WithoutArray(sql::Type type) {
  return sql::IsTrueArray(type.id) ? sql::Type{sql::ElementOf(type.id), type.typmod} : type;
}

class TypeComparison {
 public:
  TypeComparison(const sql::RegNames& names, Domains domains, shell::Connection* cluster)
      : names_(names), domains_(domains), cluster_(cluster) {}

  absl::StatusOr<TypeChanges> Run(const sql::TableDescriptor& table) {
    for (const sql::ColumnDescriptor& column : table.columns) {
      if (column.hidden || column.state != sql::ElementState::kPublic) continue;
      ASSIGN_OR_RETURN(const bool fits, Fits(column.type));
      if (fits && (column.domain == 0 || domains_ == Domains::kKeep)) {
        RETURN_IF_ERROR(CompareDomain(column.type, column.domain));
        continue;
      }
      const sql::Type type = fits ? column.type : sql::Type{sql::TypeId::kText};
      changes_.columns[column.name] = type;
      changes_.remarks.push_back(
          fmt::format("the column {} has the type {}{}, because its values may not fit {} any more",
                      sql::QuoteIdentifier(column.name), TypeText(type, 0, names_),
                      fits || column.default_expr.empty() ? "" : " and no expression",
                      TypeText(column.type, column.domain, names_)));
    }
    return std::move(changes_);
  }

 private:
  struct Part {
    std::string name;
    std::string type;
    bool is_domain = false;
  };

  absl::StatusOr<std::vector<Part>> Ask(const char* query, const std::string& type) {
    shell::Table table;
    std::string error;
    if (!cluster_->Select(fmt::format(fmt::runtime(query), cluster_->Literal(type)), &table,
                          &error)) {
      return absl::FailedPreconditionError(error);
    }
    std::vector<Part> parts;
    parts.reserve(table.rows.size());
    for (const auto& row : table.rows) {
      parts.push_back({row[0].value_or(""), row[1].value_or(""), row[2] == "t"});
    }
    return parts;
  }

  // Whether each field of the type's values still has its place.
  absl::StatusOr<bool> Fits(sql::Type type) {
    type = WithoutArray(type);
    const auto* const fields = sql::IsComposite(type.id) ? names_.FieldsOf(type.id) : nullptr;
    if (fields == nullptr) return true;
    if (!fits_.contains(type.id)) {
      ASSIGN_OR_RETURN(const bool fits, CompareFields(type, *fields));
      fits_[type.id] = fits;
    }
    return fits_[type.id];
  }

  absl::StatusOr<bool> CompareFields(sql::Type type, std::vector<sql::TypeField> fields) {
    const std::string name = TypeText(type, 0, names_);
    ASSIGN_OR_RETURN(const std::vector<Part> now, Ask(kFieldsOfType, name));
    if (now.size() < fields.size()) return false;
    if (domains_ == Domains::kReplace && std::ranges::any_of(now, &Part::is_domain)) return false;
    for (size_t i = 0; i < fields.size(); ++i) {
      const bool has_moved =
          now[i].name != fields[i].name && std::ranges::count(now, fields[i].name, &Part::name) > 0;
      ASSIGN_OR_RETURN(const bool fits, Fits(fields[i].type));
      if (has_moved || !fits) return false;
    }
    for (size_t i = 0; i < fields.size(); ++i) {
      const std::string field =
          fmt::format("the field {} of {}", sql::QuoteIdentifier(fields[i].name), name);
      if (now[i].name != fields[i].name) {
        changes_.remarks.push_back(
            fmt::format("{} is restored as {}", field, sql::QuoteIdentifier(now[i].name)));
      }
      if (now[i].type == TypeText(fields[i].type, fields[i].domain, names_) &&
          sql::IsDomainArray(fields[i].domain)) {
        RETURN_IF_ERROR(CompareDomain(fields[i].type, fields[i].domain));
      } else {
        RETURN_IF_ERROR(CompareBase(field, fields[i].type, now[i]));
      }
    }
    if (now.size() > fields.size()) {
      fields.resize(now.size(), {.name = "", .type = {sql::TypeId::kText}});
      changes_.fields[type.id] = std::move(fields);
    }
    return true;
  }

  absl::Status CompareDomain(sql::Type base, sql::DescriptorId domain) {
    if (domain < sql::kFirstUserId) return absl::OkStatus();
    const std::string name = TypeText(base, sql::StoredDomainOf(domain), names_);
    return CompareBase("the domain " + name, sql::IsDomainArray(domain) ? WithoutArray(base) : base,
                       {.name = "", .type = name, .is_domain = true});
  }

  // Another base type may round the values.
  absl::Status CompareBase(const std::string& what, sql::Type base, Part now) {
    while (now.is_domain) {
      ASSIGN_OR_RETURN(const std::vector<Part> below, Ask(kBaseOfDomain, now.type));
      if (below.empty()) break;
      now = below[0];
    }
    if (const std::string before = TypeText(base, 0, names_); before != now.type) {
      changes_.remarks.push_back(
          fmt::format("the values of {} are converted from {} to {}", what, before, now.type));
    }
    return absl::OkStatus();
  }

  const sql::RegNames& names_;
  const Domains domains_;
  shell::Connection* const cluster_;
  std::map<sql::TypeId, bool> fits_;
  TypeChanges changes_;
};

}  // namespace

absl::StatusOr<TypeChanges> FindTypeChanges(const sql::TableDescriptor& table,
                                            const sql::RegNames& names, Domains domains,
                                            shell::Connection* cluster) {
  return TypeComparison(names, domains, cluster).Run(table);
}

std::string TypeText(sql::Type type, sql::DescriptorId domain, const sql::RegNames& names) {
  // As format_type() names it, which knows arrays of domains and the built-in domains.
  if (domain != 0) return names.NameOf(sql::TypeId::kRegType, domain).value_or("");
  return sql::WithOwnNames(sql::TypeInExpression(type), names, sql::MarkerContext::kMessage);
}

}  // namespace steno::backup
