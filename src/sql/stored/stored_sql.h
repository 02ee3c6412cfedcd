// SQL as the catalog stores it, with references (reference.h) in place of names. It is not text
// for a parser or a user: parse it with binder/upgrade/parse_stored.h, and show it with
// DefinitionTexts (catalog/describe/definition_texts.h). Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/stored/reference.h"

namespace steno::sql {

// A condition with subqueries is stored as the query "SELECT condition AS policy FROM table".
inline constexpr std::string_view kPolicyQueryBegin = "SELECT ";
inline constexpr std::string_view kPolicyQueryLabel = " AS policy FROM ";

class StoredSql {
 public:
  enum class Form : uint8_t {
    kExpression,  // printed from a bound expression, with all its casts
    kQuery,       // printed from a syntax tree
    kBody,        // RETURN expression, or BEGIN ATOMIC statements END
    kName,        // of a function or a text search dictionary
  };

  StoredSql() = default;
  static StoredSql Expression(std::string bytes) { return {Form::kExpression, std::move(bytes)}; }
  static StoredSql Query(std::string bytes) { return {Form::kQuery, std::move(bytes)}; }
  static StoredSql Body(std::string bytes) { return {Form::kBody, std::move(bytes)}; }
  static StoredSql Name(std::string bytes) { return {Form::kName, std::move(bytes)}; }
  // The condition of a policy, whose bytes tell whether it is an expression or a query.
  static StoredSql Condition(std::string bytes);

  Form form() const { return form_; }
  bool is_query() const { return form_ == Form::kQuery; }
  bool empty() const { return bytes_.empty(); }
  void clear() { bytes_.clear(); }
  // With the markers: for codecs, and for text that ShownSql is applied to later.
  const std::string& bytes() const { return bytes_; }

  // In the order of the text, with repetitions.
  std::vector<Reference> References() const;
  std::optional<Reference> Find(Reference::Kind kind) const;
  bool Has(const Reference& reference) const;
  // The references that `change` leaves alone keep their bytes.
  StoredSql Mapped(const std::function<void(Reference*)>& change) const;
  std::string Printed(const ReferencePrinter& print) const;
  // Before release 0.5, expressions were stored with "::character" for a cast to bpchar, which a
  // parser reads as character(1). That type was always stored with its length.
  StoredSql WithBpcharCasts() const;

  friend bool operator==(const StoredSql& a, const StoredSql& b) { return a.bytes_ == b.bytes_; }

 private:
  StoredSql(Form form, std::string bytes) : form_(form), bytes_(std::move(bytes)) {}

  Form form_ = Form::kExpression;
  std::string bytes_;
};

}  // namespace steno::sql
