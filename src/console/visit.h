// A request of somebody who is logged in, with the page that answers it. Internal to the module.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "console/console.h"
#include "console/html.h"
#include "console/queries.h"

namespace steno::console {

struct Console::Visit {
  http::Request request;
  Login login;
  std::string login_id;
  std::unique_ptr<Queries> queries;
  std::unique_ptr<Page> page;
};

// Adds the result as a table; its error or notices as text. `kinds`: of the columns' cells.
void AddResult(const Result& result, const std::vector<std::string>& kinds, Page* page);
inline Cell Figure(std::string text) {
  return {.text = std::move(text), .kind = "number"};
}

}  // namespace steno::console
