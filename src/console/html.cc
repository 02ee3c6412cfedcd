#include "console/html.h"

#include <fmt/format.h>

#include <algorithm>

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

std::string Linked(std::string html, std::string_view address) {
  return address.empty() ? html : fmt::format("<a href=\"{}\">{}</a>", Escape(address), html);
}

std::string ContentOf(const Cell& cell) {
  const std::string text = Linked(Escape(cell.text), cell.link);
  return cell.kind.starts_with("state") ? "<span>" + text + "</span>" : text;
}

std::string MenuOf(std::span<const MenuItem> menu, std::string_view current) {
  std::string out = "<nav class=\"menu\">\n";
  for (const MenuItem& item : menu) {
    if (!item.group.empty()) out += fmt::format("<small>{}</small>\n", Escape(item.group));
    out += fmt::format(
        R"(<a href="{}"{}><svg viewBox="0 0 16 16" aria-hidden="true"><path d="{}"/></svg>{}</a>)",
        Escape(item.path), item.path == current ? " aria-current=\"page\"" : "", Escape(item.icon),
        Escape(item.label));
  }
  return out + "</nav>\n";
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

Markup DrawMeter(double part) {
  return {fmt::format(R"(<svg class="meter" aria-hidden="true"><rect width="{:.1f}%"/></svg>)",
                      100 * std::clamp(part, 0.0, 1.0))};
}

void Page::OpenCard() {
  if (!std::exchange(in_card_, true)) body_ += "<section class=\"card\">\n";
}

void Page::CloseCard() {
  if (std::exchange(in_card_, false)) body_ += "</section>\n";
}

void Page::Heading(std::string_view text) {
  CloseCard();
  OpenCard();
  body_ += fmt::format("<h2>{}</h2>\n", Escape(text));
}

void Page::Add(const Markup& markup) {
  OpenCard();
  body_ += markup.html;
}

void Page::AddBetweenCards(const Markup& markup) {
  CloseCard();
  body_ += markup.html;
}

void Page::Tiles(const std::vector<Tile>& tiles) {
  CloseCard();
  body_ += "<div class=\"tiles\">\n";
  for (const Tile& tile : tiles) {
    body_ += fmt::format(
        R"(<div class="tile {}"><h2>{}</h2><p><b>{}</b> {}</p>{}<small>{}</small></div>)",
        Escape(tile.kind), Linked(Escape(tile.label), tile.link), Escape(tile.value),
        Escape(tile.unit), tile.part.has_value() ? DrawMeter(*tile.part).html : "",
        Escape(tile.note));
  }
  body_ += "</div>\n";
}

void Page::Paragraph(std::string_view text, std::string_view kind) {
  body_ += fmt::format("<p{}>{}</p>\n", ClassOf(kind), Escape(text));
}

void Page::Code(std::string_view text) {
  OpenCard();
  body_ += fmt::format("<pre>{}</pre>\n", Escape(text));
}

void Page::Tabs(const std::vector<std::pair<std::string, std::string>>& links,
                std::string_view current) {
  toolbar_ += "<nav class=\"tabs\">\n" + LinksOf(links, current) + "</nav>\n";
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
  OpenCard();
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
      body_ += fmt::format("<td{}>{}", ClassOf(cell.kind), ContentOf(cell));
      Actions(cell, actions_to);
      body_ += "</td>";
    }
    body_ += "</tr>\n";
  }
  body_ += "</table></div>\n";
}

void Page::FilterForm(std::string_view path, std::string_view filter,
                      const std::vector<std::pair<std::string, std::string>>& kept) {
  toolbar_ += fmt::format(R"(<form class="filter" action="{}">)", Escape(path));
  for (const auto& [name, value] : kept) {
    toolbar_ +=
        fmt::format(R"(<input type="hidden" name="{}" value="{}">)", Escape(name), Escape(value));
  }
  toolbar_ += fmt::format(
      R"(<input name="filter" value="{}" aria-label="Filter" placeholder="Part of a statement">)"
      "<button>Filter</button></form>\n",
      Escape(filter));
}

void Page::AutoRefresh(std::string_view path, std::string_view query) {
  refreshes_ = FieldOf(query, "refresh") != "off";
  std::string address = fmt::format("{}?refresh={}", path, refreshes_ ? "off" : "on");
  for (const auto& [name, value] : ParseFields(query)) {
    if (name != "refresh") address += fmt::format("&{}={}", EscapeUrl(name), EscapeUrl(value));
  }
  refresh_link_ = fmt::format(R"(<a class="refresh{}" href="{}">{}</a>)", refreshes_ ? " live" : "",
                              Escape(address), refreshes_ ? "Pause updates" : "Resume updates");
}

void Page::LoginForm(bool needs_password, std::string_view next) {
  OpenCard();
  body_ +=
      "<form class=\"login\" method=\"post\" action=\"/login\">\n"
      "<label>Role <input name=\"user\" autocomplete=\"username\" required autofocus></label>\n";
  if (needs_password) {
    body_ +=
        "<label>Password <input name=\"password\" type=\"password\" "
        "autocomplete=\"current-password\" required></label>\n";
  }
  body_ += fmt::format(R"(<input type="hidden" name="next" value="{}">)", Escape(next));
  body_ += "<button>Log in</button>\n</form>\n";
}

std::string Page::Finish(std::span<const MenuItem> menu, std::string_view current,
                         std::string_view user) const {
  constexpr std::string_view kBrand =
      R"(<a class="brand" href="/"><svg viewBox="0 0 24 24" aria-hidden="true">)"
      R"(<rect width="24" height="24" rx="6"/><path d="M10 7h8M6 12h12M6 17h8"/></svg>Steno</a>)";
  std::string out = fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<title>{} - Steno</title>\n<link rel=\"stylesheet\" href=\"/style.css\">\n"
      "<link rel=\"icon\" href=\"data:,\">{}</head>\n<body{}><header>{}\n",
      Escape(title_), refreshes_ ? "<meta http-equiv=\"refresh\" content=\"10\">" : "",
      ClassOf(user.empty() ? "anonymous" : ""), kBrand);
  if (!user.empty()) {
    out += MenuOf(menu, current);
    out += fmt::format(
        "<form method=\"post\" action=\"/logout\"><input type=\"hidden\" name=\"token\" "
        "value=\"{}\"><span>{}</span> <button>Log out</button></form>\n",
        Escape(token_), Escape(user));
  }
  return out + fmt::format(
                   "</header>\n<main><div class=\"top\"><h1>{}</h1>{}{}</div>\n{}{}"
                   "</main></body></html>\n",
                   Escape(title_), toolbar_, refresh_link_, body_, in_card_ ? "</section>" : "");
}

}  // namespace steno::console
