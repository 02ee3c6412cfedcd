// Pages of plain HTML. Whatever is said here is text: nothing that comes from clients or tables can
// become markup. Pure.
//
//   Page page("Sessions");
//   page.Paragraph("Nobody waits.");
//   page.AddTable({"pid", "query"}, {{Cell{"7"}, Cell{"SELECT '<b>'"}}});
//   response.body = page.Finish(...);
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace steno::console {

// For element contents and quoted attributes.
std::string Escape(std::string_view text);
// For values in a query string.
std::string EscapeUrl(std::string_view text);
// The fields of a query string, or of a form's body; what is malformed is left out.
std::vector<std::pair<std::string, std::string>> ParseFields(std::string_view text);
std::string FieldOf(std::string_view text, std::string_view name);

struct Cell {
  std::string text;
  std::string kind = {};  // of the style sheet: number, code, bad, state good
  std::string link = {};  // where it leads
  // What can be done: labels, with the values of the field `action`; posted with `subject`.
  std::vector<std::pair<std::string, std::string>> actions = {};
  std::string subject = {};
};
using Row = std::vector<Cell>;

// HTML in which all text has been escaped, as console/pictures.h makes it.
struct Markup {
  std::string html;
};

// A bar that is filled to `part`, from 0 to 1.
Markup DrawMeter(double part);

// A headline figure.
struct Tile {
  std::string label;
  std::string value;
  std::string unit = {};
  std::string note = {};
  std::string kind = {};  // good, warn or bad; empty: neutral
  std::string link = {};
  std::optional<double> part = std::nullopt;  // for a meter
};

struct MenuItem {
  std::string_view group;  // set in the first item of a group
  std::string_view label;
  std::string_view path;
  std::string_view icon;  // an SVG path in a square of 16
};

// A heading starts a card, which holds what follows.
class Page {
 public:
  // `token`: goes with every form.
  Page(std::string title, std::string token) : title_(std::move(title)), token_(std::move(token)) {}

  void set_title(std::string title) { title_ = std::move(title); }
  void Tiles(const std::vector<Tile>& tiles);
  void Heading(std::string_view text);
  void Paragraph(std::string_view text, std::string_view kind = {});
  void Code(std::string_view text);
  // Links beside the title; the one whose address is `current` is marked.
  void Tabs(const std::vector<std::pair<std::string, std::string>>& links,
            std::string_view current);
  // `actions_to`: where the cells' actions are posted.
  void AddTable(const std::vector<std::string>& columns, const std::vector<Row>& rows,
                std::string_view actions_to = {});
  void Add(const Markup& markup);
  void AddBetweenCards(const Markup& markup);
  // A form that reloads `path` with the field "filter" and the fields `kept`.
  void FilterForm(std::string_view path, std::string_view filter,
                  const std::vector<std::pair<std::string, std::string>>& kept);
  // Makes the browser reload the page every ten seconds, unless `query` has refresh=off, and adds
  // the link that switches this.
  void AutoRefresh(std::string_view path, std::string_view query);
  // `next`: the address that follows the login.
  void LoginForm(bool needs_password, std::string_view next);

  // `user`: empty where nobody is logged in.
  std::string Finish(std::span<const MenuItem> menu, std::string_view current,
                     std::string_view user) const;

 private:
  void Actions(const Cell& cell, std::string_view to);
  void OpenCard();
  void CloseCard();

  std::string title_;
  const std::string token_;
  std::string toolbar_;
  std::string body_;
  bool in_card_ = false;
  bool refreshes_ = false;
  std::string refresh_link_;
};

extern const char kStyleSheet[];

}  // namespace steno::console
