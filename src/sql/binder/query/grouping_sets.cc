#include "sql/binder/query/grouping_sets.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr size_t kSetsMax = 4096;
constexpr size_t kCubeMax = 12;

using Set = std::vector<int>;

class Expander {
 public:
  explicit Expander(GroupBy* out) : out_(*out) {}

  // The sets that one item of GROUP BY, or of GROUPING SETS, stands for.
  SqlResult<std::vector<Set>> Expand(const ast::Expr& item) {
    using Type = ast::GroupingSet::Type;
    if (item.kind != ast::ExprKind::kGroupingSet) return std::vector<Set>{KeysOf(item)};
    const auto& node = ast::As<ast::GroupingSet>(item);
    switch (node.type) {
      case Type::kEmpty:
        return std::vector<Set>{{}};
      case Type::kRollup:
        return Rollup(node);
      case Type::kCube:
        return Cube(node);
      case Type::kSets:
        break;
    }
    std::vector<Set> sets;
    for (const ast::ExprPtr& arg : node.args) {
      ASSIGN_OR_RETURN(std::vector<Set> more, Expand(*arg));
      sets.insert(sets.end(), std::make_move_iterator(more.begin()),
                  std::make_move_iterator(more.end()));
      RETURN_IF_ERROR(CheckSize(sets.size(), item.position));
    }
    return sets;
  }

  static SqlStatus CheckSize(size_t sets, int position) {
    if (sets <= kSetsMax) return {};
    return errors::Make(sqlstate::kStatementTooComplex,
                        "too many grouping sets present (maximum " + std::to_string(kSetsMax) + ")")
        .At(position);
  }

 private:
  Set KeysOf(const ast::Expr& e) {
    Set keys;
    for (const ast::Expr* key : GroupKeysOf(e)) {
      keys.push_back(static_cast<int>(out_.keys.size()));
      out_.keys.push_back(key);
    }
    return keys;
  }

  std::vector<Set> Rollup(const ast::GroupingSet& node) {
    std::vector<Set> sets = {{}};
    for (const ast::ExprPtr& arg : node.args) {
      Set longer = sets.back();
      for (int key : KeysOf(*arg)) longer.push_back(key);
      sets.push_back(std::move(longer));
    }
    return sets;
  }

  SqlResult<std::vector<Set>> Cube(const ast::GroupingSet& node) {
    if (node.args.size() > kCubeMax) {
      return errors::Make(sqlstate::kTooManyColumns,
                          "CUBE is limited to " + std::to_string(kCubeMax) + " elements")
          .At(node.position);
    }
    std::vector<Set> sets = {{}};
    for (const ast::ExprPtr& arg : node.args) {
      const Set keys = KeysOf(*arg);
      const size_t without = sets.size();
      for (size_t i = 0; i < without; ++i) {
        Set with = sets[i];
        with.insert(with.end(), keys.begin(), keys.end());
        sets.push_back(std::move(with));
      }
    }
    return sets;
  }

  GroupBy& out_;
};

bool IsList(const ast::Expr& e) {
  return e.kind == ast::ExprKind::kRow && !ast::As<ast::RowExpr>(e).explicit_row;
}

bool HasLiteral(const ast::Expr& list) {
  return std::ranges::any_of(ast::As<ast::RowExpr>(list).fields, [](const ast::ExprPtr& field) {
    return IsList(*field) ? HasLiteral(*field) : field->kind == ast::ExprKind::kLiteral;
  });
}

}  // namespace

std::vector<const ast::Expr*> GroupKeysOf(const ast::Expr& e) {
  if (!IsList(e)) return {&e};
  std::vector<const ast::Expr*> keys;
  for (const ast::ExprPtr& field : ast::As<ast::RowExpr>(e).fields) {
    // As a key of its own, a literal would be a position in the select list, or an error.
    if (IsList(*field) && HasLiteral(*field)) {
      keys.push_back(field.get());
    } else {
      std::ranges::copy(GroupKeysOf(*field), std::back_inserter(keys));
    }
  }
  return keys;
}

bool HasGroupingSets(const ast::ExprList& items) {
  return std::ranges::count(items, ast::ExprKind::kGroupingSet, &ast::Expr::kind) > 0;
}

SqlResult<GroupBy> ExpandGroupBy(const ast::ExprList& items) {
  GroupBy out;
  out.sets = {{}};
  Expander expander(&out);
  for (const ast::ExprPtr& item : items) {
    // Each combination so far with each of the item's.
    ASSIGN_OR_RETURN(const std::vector<Set> sets, expander.Expand(*item));
    RETURN_IF_ERROR(Expander::CheckSize(out.sets.size() * sets.size(), item->position));
    std::vector<Set> product;
    for (const Set& before : out.sets) {
      for (const Set& more : sets) {
        Set& set = product.emplace_back(before);
        set.insert(set.end(), more.begin(), more.end());
      }
    }
    out.sets = std::move(product);
  }
  return out;
}

}  // namespace steno::sql
