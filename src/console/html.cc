#include "console/html.h"

#include <fmt/format.h>

#include "absl/strings/str_split.h"

namespace steno::console {
namespace {

int DigitOf(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// False where it is malformed.
bool Unescape(std::string_view text, std::string* out) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      *out += text[i] == '+' ? ' ' : text[i];
      continue;
    }
    const int high = i + 2 < text.size() ? DigitOf(text[i + 1]) : -1;
    const int low = i + 2 < text.size() ? DigitOf(text[i + 2]) : -1;
    if (high < 0 || low < 0) return false;
    *out += static_cast<char>(high * 16 + low);
    i += 2;
  }
  return true;
}

std::string ClassOf(std::string_view kind) {
  return kind.empty() ? "" : fmt::format(" class=\"{}\"", Escape(kind));
}

std::string LinksOf(const std::vector<std::pair<std::string, std::string>>& links,
                    std::string_view current) {
  std::string out;
  for (const auto& [label, address] : links) {
    out += fmt::format("<a href=\"{}\"{}>{}</a>\n", Escape(address),
                       address == current ? " aria-current=\"page\"" : "", Escape(label));
  }
  return out;
}

}  // namespace

const char kStyleSheet[] =
    R"(
:root { color-scheme: light dark; --line: #8884; --bad: #c62828; --good: #2e7d32;
  --warn: #a65c00; --accent: #1565c0; }
@media (prefers-color-scheme: dark) {
  :root { --bad: #ff8a80; --good: #a5d6a7; --warn: #ffcc80; --accent: #64b5f6; } }
* { box-sizing: border-box; }
body { font: 15px/1.45 system-ui, sans-serif; margin: 0 auto; max-width: 1300px;
  padding: 0 1rem 3rem; }
header { display: flex; flex-wrap: wrap; gap: .3rem 1.2rem; align-items: baseline; padding: .8rem 0;
  border-bottom: 1px solid var(--line); }
header strong { font-size: 1.1rem; }
header form { margin-left: auto; }
nav { display: flex; flex-wrap: wrap; gap: .2rem 1rem; }
a { color: LinkText; text-decoration: none; }
a:hover, a[aria-current] { text-decoration: underline; }
a[aria-current] { font-weight: 600; color: CanvasText; }
h1 { font-size: 1.4rem; margin: 1rem 0 .5rem; }
h2 { font-size: 1.1rem; margin: 1.6rem 0 .4rem; }
.wide { overflow-x: auto; }
table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; vertical-align: top; padding: .3rem .8rem .3rem 0;
  border-bottom: 1px solid var(--line); }
th { font-weight: 600; white-space: nowrap; }
th.number { text-align: right; }
td.number { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums; }
td.code, pre { font: 13px/1.4 ui-monospace, monospace; white-space: pre-wrap;
  overflow-wrap: anywhere; }
td.code { min-width: 16rem; }
.bad { color: var(--bad); font-weight: 600; }
.good { color: var(--good); }
td form { display: inline; }
button, input { font: inherit; padding: .2rem .6rem; }
form.login { display: grid; gap: .6rem; max-width: 20rem; margin: 2rem 0; }
form.login input { width: 100%; }
form.filter { margin: .6rem 0; }
h1 a { font-size: .8rem; font-weight: 400; margin-left: .6rem; }
.warn { color: var(--warn); font-weight: 600; }
td.prose, td.advice { overflow-wrap: anywhere; }
td.prose { min-width: 12rem; }
td.short { white-space: nowrap; }
@media (max-width: 600px) {
  table:has(.advice) th { display: none; }
  table:has(.advice) td:not(.advice) { display: inline; border: 0; }
  td.advice { display: block; padding: 0 0 .5rem; margin-bottom: .5rem; }
}
.legend { display: flex; flex-wrap: wrap; gap: 0 1rem; font-size: .85rem; margin: .5rem 0; }
.charts { display: grid; gap: .8rem 1.2rem;
  grid-template-columns: repeat(auto-fill, minmax(min(100%, 340px), 1fr)); }
figure { margin: 0; }
figcaption { font-weight: 600; font-size: .9rem; }
svg text { font-size: 11px; fill: currentColor; opacity: .7; }
.grid { stroke: var(--line); }
.line { fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round;
  stroke-linecap: round; }
.event { fill: #888; }
.event path { stroke: #8888; stroke-dasharray: 2 3; }
.event.failure { fill: var(--bad); }
.c0 { color: #0072b2; } .c1 { color: #e69f00; } .c2 { color: #009e73; } .c3 { color: #cc79a7; }
.c4 { color: #56b4e9; } .c5 { color: #d55e00; } .c6 { color: #8e6bbf; } .c7 { color: #999933; }
.zones, .nodes { display: flex; flex-wrap: wrap; gap: .8rem; }
.zone { flex: 1 1 auto; padding: .6rem; border: 1px dashed #888; border-radius: 8px; }
.zone h3 { font-size: .95rem; margin: 0 0 .4rem; overflow-wrap: anywhere; }
.node { flex: 1 1 15rem; padding: .6rem; border: 1px solid var(--line); border-radius: 6px; }
.node p { margin: 0 0 .5rem; font-size: .85rem; }
.node.down { border-color: var(--bad); }
.node.down .ranges { opacity: .4; }
.ranges { display: flex; flex-wrap: wrap; gap: 3px; list-style: none; padding: 0; margin: .4rem 0; }
.node .ranges { width: 0; min-width: 100%; }
.ranges li { min-width: 1.9rem; padding: 0 .3rem; text-align: center; font-size: .8rem;
  border: 1px solid var(--accent); border-radius: 4px; }
.ranges .leaseholder { background: var(--accent); color: Canvas; }
.ranges .learner { border: 1px dashed var(--warn); color: var(--warn);
  animation: arrive 1s infinite alternate; }
.ranges .stuck { border-color: var(--bad); color: var(--bad); }
@keyframes arrive { from { opacity: .3; transform: translateX(-4px); } }
@media (prefers-reduced-motion) { .ranges .learner { animation: none; } }
.heat { display: grid; grid-template-columns: fit-content(35%) minmax(0, 1fr); gap: 2px .6rem; }
.heat > span { font: 13px/18px ui-monospace, monospace; overflow-wrap: anywhere; }
.heat svg { width: 100%; height: 18px; background: #8881; fill: #e64a19;
  shape-rendering: crispEdges; }
.heat .legend { justify-content: space-between; }
@media (max-width: 600px) { .heat { grid-template-columns: minmax(0, 1fr); } }
)";

std::string Escape(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += c;
    }
  }
  return out;
}

std::string EscapeUrl(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       c == '-' || c == '_' || c == '.';
    out += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

std::vector<std::pair<std::string, std::string>> ParseFields(std::string_view text) {
  std::vector<std::pair<std::string, std::string>> fields;
  for (const auto part : absl::StrSplit(absl::string_view(text.data(), text.size()), '&')) {
    const std::string_view field(part.data(), part.size());
    const size_t equal = field.find('=');
    std::string name;
    std::string value;
    if (equal == std::string_view::npos || !Unescape(field.substr(0, equal), &name) ||
        !Unescape(field.substr(equal + 1), &value)) {
      continue;
    }
    fields.emplace_back(std::move(name), std::move(value));
  }
  return fields;
}

std::string FieldOf(std::string_view text, std::string_view name) {
  for (auto& [field, value] : ParseFields(text)) {
    if (field == name) return std::move(value);
  }
  return "";
}

void Page::Heading(std::string_view text) {
  body_ += fmt::format("<h2>{}</h2>\n", Escape(text));
}

void Page::Paragraph(std::string_view text, std::string_view kind) {
  body_ += fmt::format("<p{}>{}</p>\n", ClassOf(kind), Escape(text));
}

void Page::Code(std::string_view text) {
  body_ += fmt::format("<pre>{}</pre>\n", Escape(text));
}

void Page::Links(const std::vector<std::pair<std::string, std::string>>& links,
                 std::string_view current) {
  body_ += "<nav>\n" + LinksOf(links, current) + "</nav>\n";
}

void Page::Actions(const Cell& cell, std::string_view to) {
  for (const auto& [label, action] : cell.actions) {
    body_ += fmt::format(
        "<form method=\"post\" action=\"{}\"><input type=\"hidden\" name=\"token\" value=\"{}\">"
        "<input type=\"hidden\" name=\"subject\" value=\"{}\">"
        "<button name=\"action\" value=\"{}\">{}</button></form> ",
        Escape(to), Escape(token_), Escape(cell.subject), Escape(action), Escape(label));
  }
}

void Page::AddTable(const std::vector<std::string>& columns, const std::vector<Row>& rows,
                    std::string_view actions_to) {
  body_ += "<div class=\"wide\"><table>\n<tr>";
  for (size_t i = 0; i < columns.size(); ++i) {
    // Above figures, which end at the right.
    const bool number = !rows.empty() && i < rows[0].size() && rows[0][i].kind == "number";
    body_ += fmt::format("<th{}>{}</th>", ClassOf(number ? "number" : ""), Escape(columns[i]));
  }
  body_ += "</tr>\n";
  for (const Row& row : rows) {
    body_ += "<tr>";
    for (const Cell& cell : row) {
      body_ += fmt::format("<td{}>", ClassOf(cell.kind));
      if (cell.link.empty()) {
        body_ += Escape(cell.text);
      } else {
        body_ += fmt::format("<a href=\"{}\">{}</a>", Escape(cell.link), Escape(cell.text));
      }
      Actions(cell, actions_to);
      body_ += "</td>";
    }
    body_ += "</tr>\n";
  }
  body_ += "</table></div>\n";
}

void Page::FilterForm(std::string_view path, std::string_view filter, std::string_view order) {
  body_ += fmt::format(
      "<form class=\"filter\" action=\"{}\"><input type=\"hidden\" name=\"order\" value=\"{}\">"
      "<input name=\"filter\" value=\"{}\" aria-label=\"Filter\"> <button>Filter</button></form>\n",
      Escape(path), Escape(order), Escape(filter));
}

void Page::AutoRefresh(std::string_view path, std::string_view query) {
  refreshes_ = FieldOf(query, "refresh") != "off";
  std::string address = fmt::format("{}?refresh={}", path, refreshes_ ? "off" : "on");
  for (const auto& [name, value] : ParseFields(query)) {
    if (name != "refresh") address += fmt::format("&{}={}", EscapeUrl(name), EscapeUrl(value));
  }
  refresh_link_ = fmt::format(" <a href=\"{}\">{}</a>", Escape(address),
                              refreshes_ ? "pause updates" : "resume updates");
}

void Page::LoginForm(bool needs_password) {
  body_ +=
      "<form class=\"login\" method=\"post\" action=\"/login\">\n"
      "<label>Role <input name=\"user\" autocomplete=\"username\" required autofocus></label>\n";
  if (needs_password) {
    body_ +=
        "<label>Password <input name=\"password\" type=\"password\" "
        "autocomplete=\"current-password\" required></label>\n";
  }
  body_ += "<button>Log in</button>\n</form>\n";
}

std::string Page::Finish(const std::vector<std::pair<std::string, std::string>>& menu,
                         std::string_view current, std::string_view user) const {
  std::string out = fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<title>{} - Steno</title>\n<link rel=\"stylesheet\" href=\"/style.css\">\n"
      "<link rel=\"icon\" href=\"data:,\">{}</head>\n<body><header><strong>Steno</strong>\n",
      Escape(title_), refreshes_ ? "<meta http-equiv=\"refresh\" content=\"10\">" : "");
  if (!user.empty()) {
    out += "<nav>\n" + LinksOf(menu, current) + "</nav>\n";
    out += fmt::format(
        "<form method=\"post\" action=\"/logout\"><input type=\"hidden\" name=\"token\" "
        "value=\"{}\">{} <button>Log out</button></form>\n",
        Escape(token_), Escape(user));
  }
  return out + fmt::format("</header>\n<main><h1>{}{}</h1>\n", Escape(title_), refresh_link_) +
         body_ + "</main></body></html>\n";
}

}  // namespace steno::console
