// The domains of a view's columns, which end its descriptor if there are any.
// Internal to descriptor_codec.cc.
#pragma once

#include <algorithm>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/record_bytes.h"

namespace steno::sql {

inline void WriteViewDomains(RecordWriter& w, const ViewDescriptor& view) {
  const auto has_domain = [](const ViewDescriptor::Column& c) { return c.domain != 0; };
  if (std::ranges::none_of(view.columns, has_domain)) return;
  for (const ViewDescriptor::Column& column : view.columns) w.Varint(column.domain);
}

inline void ReadViewDomains(RecordReader& r, ViewDescriptor* view) {
  if (r.AtEnd()) return;
  for (ViewDescriptor::Column& column : view->columns) column.domain = r.Id();
}

}  // namespace steno::sql
