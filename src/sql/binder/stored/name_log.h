// NameLog: what names in a syntax tree stand for, noted while the tree is bound, for who stores the
// query (define_view.h). Internal to the module.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/scope.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/ast.h"

namespace steno::sql {

struct NameLog {
  struct Relation {
    const ast::TableName* ref;
    DescriptorId id;
    std::vector<uint32_t> columns;  // their numbers; empty for sequences and system relations
  };
  // The relation that INSERT, UPDATE, DELETE or MERGE changes.
  struct Target {
    const ast::QualifiedName* name;
    const std::string* alias;
    DescriptorId id;
    uint32_t last_column;
  };
  struct TargetColumn {
    const ast::TargetColumn* ref;
    StoredColumn column;
  };
  // An INSERT without a list of columns, and the columns that get its values.
  struct Insert {
    const ast::InsertStatement* statement;
    std::vector<StoredColumn> columns;
  };
  // A name that stands outside of expressions, as that of ON CONSTRAINT.
  struct Name {
    const std::string* written;
    Reference stored;
  };
  // A key of GROUP BY, ORDER BY or DISTINCT ON that stands for an item of the select list.
  struct Key {
    const ast::Select* select;
    const ast::Query* tail;  // has its ORDER BY; may be null
    const ast::Expr* written;
    size_t item;
  };
  struct NaturalJoin {
    const ast::Join* join;
    std::vector<std::string> columns;
    std::vector<StoredColumn> sources;  // of those columns, on both sides
  };
  struct Column {
    const ast::ColumnRef* ref;
    StoredColumn column;
    std::string table;  // that it is of; empty: of none alone, or another one hides that
    bool row = false;   // all of the table's columns
  };
  // (t).a, with the column that this is.
  struct Field {
    const ast::Indirection* ref;
    StoredColumn column;
    size_t step = 0;  // that names it
  };
  // An item of a select list: its name, or the columns that a star stands for.
  struct Item {
    std::string name;
    std::vector<ScopeColumn> star;
    std::vector<std::string> fields = {};  // of (row).*
  };
  // A select list, or that of RETURNING.
  struct List {
    const std::vector<ast::SelectItem>* written;
    std::vector<Item> items;
  };
  // t.* in a row of VALUES.
  struct Star {
    const ast::ExprList* row;
    const ast::ColumnRef* ref;
    std::vector<ScopeColumn> columns;
  };
  struct Type {
    const ast::TypeName* ref;
    DescriptorId id;
    bool names_array = false;  // _mood, which is mood[]
  };
  // A collation that users made.
  struct Collation {
    const ast::CollateExpr* ref;
    DescriptorId id;
    sql::Collation rules;
  };
  // A literal that would be read otherwise by others, or later: how it is stored.
  struct Value {
    const ast::Literal* literal;
    std::string text;
  };
  // For the constructor of a range type, `all` is the type and `oid` is 0.
  struct Routine {
    const ast::FunctionCall* ref;
    DescriptorId all;
    DescriptorId oid;
  };
  struct Operator {
    const ast::OperatorName* ref;
    DescriptorId all;
    DescriptorId oid;
  };
  // A cast that is stored as a call of its function or, if it has none, as a cast through text.
  struct Cast {
    const ast::TypeCast* ref;
    ast::Names function;
    bool by_element = false;
  };
  // A call in FROM whose columns are the fields of a row type, and have aliases.
  struct AliasedRow {
    DescriptorId type;  // the composite type, or a RowTypeId; 0 if only `fields` identify it
    std::vector<std::string> fields;
    size_t first;  // the position of its first alias in the list
    size_t count;
  };
  // Functions in FROM, with the names that their columns have.
  struct Function {
    const ast::FunctionRef* ref;
    std::vector<std::string> columns;
    // If a row type could gain columns that would shift the aliases: the number of columns of each
    // call, and the columns of relations that are among them.
    std::vector<size_t> widths = {};
    std::vector<StoredColumn> sources = {};
    bool has_fields = false;  // some columns are the fields of a composite type
    std::vector<AliasedRow> aliased = {};
  };
  bool expands_fields = false;  // the caller replaces (row).* in select lists
  std::vector<Relation> relations;
  std::vector<Target> targets;
  std::vector<TargetColumn> target_columns;
  std::vector<Insert> inserts;
  std::vector<Name> others;
  std::vector<Key> keys;
  std::vector<const ast::ColumnRef*> variables;
  std::vector<NaturalJoin> natural_joins;  // and those with USING
  std::vector<Routine> routines;
  std::vector<Operator> operators;
  std::vector<Cast> casts;
  std::vector<Function> functions;
  std::vector<Column> columns;
  std::vector<Field> fields;
  std::vector<List> lists;
  std::vector<Star> stars;
  std::vector<Type> types;
  std::vector<Collation> collations;
  std::set<const ast::ExprPtr*> collated_as_c;  // arguments: see ApplyDeclaredRules
  std::map<int, const ast::Literal*> literals;  // strings, by their positions
  std::vector<Value> values;
  // Literals among `values` that hold OIDs, which only a cast tells from other text.
  std::map<const ast::Expr*, TypeId> missing_casts;
  std::set<DescriptorId> grouped_by_key;  // tables whose primary key a GROUP BY relies on
  std::vector<DescriptorId> constants;    // relations that literals name
  std::vector<std::pair<DescriptorId, DescriptorId>> routine_constants;  // descriptor and OID
};

// The numbers of the relation's visible columns; none for sequences and system relations.
std::vector<uint32_t> ColumnNumbersOf(const Relation& relation);

}  // namespace steno::sql
