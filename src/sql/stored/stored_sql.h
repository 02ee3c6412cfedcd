// A definition as the catalog stores it: from cluster format 9 on a syntax tree with what its names
// stand for (ADR 44), and before that text with markers (reference.h). Open either with
// binder/stored/open.h. Show it with DefinitionTexts. Code that only follows references need not
// know which it has. Pure.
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
    kExpression,
    kQuery,  // also a condition with subqueries
    kBody,   // RETURN expression, or BEGIN ATOMIC statements END
    kName,   // of a function or a text search dictionary
  };

  StoredSql() = default;
  static StoredSql Expression(std::string bytes) { return {Form::kExpression, std::move(bytes)}; }
  static StoredSql Query(std::string bytes) { return {Form::kQuery, std::move(bytes)}; }
  static StoredSql Body(std::string bytes) { return {Form::kBody, std::move(bytes)}; }
  static StoredSql Name(std::string bytes) { return {Form::kName, std::move(bytes)}; }
  // The condition of a policy, whose bytes tell whether it is an expression or a query.
  static StoredSql Condition(std::string bytes);

  // The parts of a stored tree.
  struct Tree {
    std::string text;  // see text(); with markers for the columns too
    std::vector<Reference> references;
    std::string nodes;  // catalog/trees/tree_codec.h; they point into `references`
  };
  static StoredSql OfTree(Form form, const Tree& tree);
  // Returns nullopt for text, and for a damaged tree.
  std::optional<Tree> tree() const;
  bool is_tree() const { return bytes_.starts_with('\0'); }
  // Whether it is text that finalizing the upgrade converts.
  bool is_old_text() const { return !empty() && !is_tree() && form_ != Form::kName; }

  Form form() const { return form_; }
  bool is_query() const { return form_ == Form::kQuery; }
  bool empty() const { return bytes_.empty(); }
  void clear() { bytes_.clear(); }
  // For codecs, and as a key.
  const std::string& bytes() const { return bytes_; }

  // With markers, for ShownSql. A tree has this only if it is an expression: as it printed when it
  // was defined, to compare it and for messages of code that has no catalog.
  std::string text() const;
  // An expression as text, for a cluster that cannot store trees.
  StoredSql AsText() const { return Expression(text()); }

  // There may be repetitions.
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
