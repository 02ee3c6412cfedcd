// ScopedView: gives a SchemaContext a new, empty CatalogView until the end of a scope.
//
// A view keeps what it has loaded first, so code that needs later changes uses one of its own. The
// destructor restores the outer view even if the coroutine is destroyed while it is suspended,
// because the destructors of its callers read that view.
#pragma once

#include <utility>

#include "sql/catalog/catalog_view.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

class ScopedView {
 public:
  explicit ScopedView(SchemaContext* context)
      : context_(*context), view_(context->scope), outer_(std::exchange(context->view, &view_)) {
    view_.ReadAnew();
  }
  ~ScopedView() { context_.view = outer_; }
  ScopedView(const ScopedView&) = delete;
  ScopedView& operator=(const ScopedView&) = delete;

  CatalogView* get() { return &view_; }

 private:
  SchemaContext& context_;
  CatalogView view_;
  CatalogView* const outer_;
};

}  // namespace steno::sql
