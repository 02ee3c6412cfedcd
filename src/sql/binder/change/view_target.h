// Views as the target of INSERT, UPDATE and DELETE: the table that is written instead, and as what
// the view shows it. Pure.
//
// A view can be written through if it shows rows of one table or of another such view, each once:
// without joins, groups, DISTINCT, set operations and LIMIT.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/expr/expr.h"
#include "sql/plan/physical.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class QueryBinder;
struct BoundFrom;

struct BindContext;  // bind_context.h

struct ViewTarget {
  struct Column {
    std::string name;
    ExprPtr value;     // over full rows of the table: slots are ordinals
    int ordinal = -1;  // the table's column that it is; -1: it is computed, and cannot be written
    uint32_t number = 0;  // by which privileges name it
  };
  // What a view uses of the relation that it selects from, by column numbers.
  struct Source {
    std::vector<uint32_t> shown;  // by each column of the view; 0 if that is computed
    std::set<uint32_t> read;      // in the select list or the condition
  };
  // The condition of a view, of this one or of one below it.
  struct Level {
    std::string view;
    ExprPtr condition;
    bool checked = false;       // by WITH CHECK OPTION
    bool ends_barrier = false;  // the last condition of a security barrier and the views below it
  };
  std::string name;
  TablePtr table;  // or TableOfView of a view that has INSTEAD OF triggers
  std::vector<Column> columns;
  std::vector<Level> levels;          // innermost first
  std::vector<ViewPtr> views;         // that it is seen through, outermost first
  std::vector<Source> sources;        // one for each of `views`
  std::map<int, StoredSql> defaults;  // by ordinal: of the outermost view that has one

  // What rows are checked for that are written through the view.
  std::vector<CheckConstraint> checks() const;
  // 42703; 0A000 for one that is computed: `what` is "insert into" or "update".
  SqlResult<int> OrdinalOf(std::string_view column, std::string_view what, int position) const;
};

// Returns whether triggers of the view take such a change: `what` as below.
bool HasInsteadOf(const ViewDescriptor& view, std::string_view what);
// Returns a table that stands for such a view in a plan.
TablePtr TableOfView(const ViewDescriptor& view);

// 55000, with the reason, for a view that nothing can be written through: `what` is "insert into",
// "update" or "delete from". The view's subqueries become part of `statement`.
SqlResult<ViewTarget> ViewTargetOf(const ViewDescriptor& view, std::string_view what,
                                   BindContext* statement);
// The same for an UPDATE that will not run. Composite literals need the types of `settings`.
SqlResult<ViewTarget> InspectViewTarget(const ViewDescriptor& view, const FormatSettings& settings,
                                        CatalogView* catalog);

// Binds the table that is written through the view. A definition names only the view.
SqlResult<BoundFrom> BindTableOfView(BindContext* context, QueryBinder* queries,
                                     const ViewTarget& view, const ast::Alias& alias, int position);

}  // namespace steno::sql
