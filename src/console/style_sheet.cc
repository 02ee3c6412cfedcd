// The console's only style sheet. Pages may not carry styles of their own (see Protect).
#include "console/html.h"

namespace steno::console {

const char kStyleSheet[] = R"css(
:root { color-scheme: light dark;
  --page: #f4f5f8; --card: #fff; --sunken: #f6f7fa; --line: #e2e5ec; --text: #171c2b;
  --muted: #5d667c; --accent: #4549d6; --on-accent: #fff; --side: #151a2c;
  --good: #14753f; --warn: #985b00; --bad: #c4232f;
  --good-tint: #e5f5eb; --warn-tint: #fdf2dc; --bad-tint: #fdeaeb; --accent-tint: #ededfc;
  --mono: ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace; }
@media (prefers-color-scheme: dark) { :root {
  --page: #0e111a; --card: #171b28; --sunken: #11141f; --line: #282e41; --text: #e6e9f2;
  --muted: #98a1b8; --accent: #9a9dff; --on-accent: #11141f; --side: #0a0c14;
  --good: #5fd394; --warn: #f2b752; --bad: #ff858b;
  --good-tint: #152e26; --warn-tint: #332a1a; --bad-tint: #391e27; --accent-tint: #24274a; } }

* { box-sizing: border-box; }
body { margin: 0; background: var(--page); color: var(--text);
  font: 14px/1.45 Inter, system-ui, -apple-system, "Segoe UI", Roboto, sans-serif; }
a { color: var(--accent); text-decoration: none; }
a[href]:hover { text-decoration: underline; }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
button, input { font: inherit; color: inherit; background: var(--card); padding: 5px 10px;
  border: 1px solid var(--line); border-radius: 6px; }
button { cursor: pointer; font-weight: 500; }
button:hover { border-color: var(--accent); }
pre, code, td.code { font: 12.5px/1.5 var(--mono); white-space: pre-wrap; overflow-wrap: anywhere; }
pre { margin: 12px 16px; padding: 10px 12px; background: var(--sunken);
  border: 1px solid var(--line); border-radius: 6px; }

/* Sidebar */
header { position: fixed; inset: 0 auto 0 0; width: 192px; display: flex; flex-direction: column;
  padding: 18px 10px 14px; overflow-y: auto; background: var(--side); color: #aab2c8; }
header a[href]:hover { text-decoration: none; }
.brand { display: flex; gap: 10px; align-items: center; padding: 0 8px; color: #fff;
  font-size: 18px; font-weight: 650; letter-spacing: -.02em; }
.brand svg { width: 26px; fill: #5a5fee; }
.brand path { stroke: #fff; stroke-width: 2.2; stroke-linecap: round; }
.menu { display: grid; gap: 1px; }
.menu small { margin: 20px 10px 5px; font-size: 11px; font-weight: 600; letter-spacing: .06em;
  text-transform: uppercase; color: #838daa; }
.menu a { display: flex; gap: 10px; align-items: center; padding: 6px 10px; border-radius: 6px;
  color: inherit; font-weight: 500; }
.menu a:hover, .menu a[aria-current] { color: #fff; background: #ffffff17; }
.menu svg { width: 16px; fill: none; stroke: currentColor; stroke-width: 1.3;
  stroke-linecap: round; stroke-linejoin: round; }
.menu [aria-current] svg { stroke: #a5a8ff; }
header form { display: flex; gap: 8px; align-items: center; justify-content: space-between;
  margin-top: auto; padding: 16px 0 0 10px; }
header form span { overflow: hidden; text-overflow: ellipsis; }
header button { flex: none; background: none; border-color: #ffffff2b; font-size: 12.5px; }

/* Page */
main { display: grid; grid-template-columns: minmax(0, 1fr); gap: 14px; max-width: 1560px;
  margin-left: 192px; padding: 18px 24px 40px; }
.top { display: flex; flex-wrap: wrap; gap: 8px 14px; align-items: center; min-height: 34px; }
h1 { margin: 0 auto 0 0; font-size: 21px; font-weight: 650; letter-spacing: -.02em;
  overflow-wrap: anywhere; }
.tabs { display: flex; flex-wrap: wrap; padding: 2px; background: var(--card);
  border: 1px solid var(--line); border-radius: 8px; }
.tabs a { padding: 4px 10px; border-radius: 6px; color: var(--muted); font-size: 13px;
  font-weight: 500; overflow-wrap: anywhere; }
.tabs a[aria-current] { background: var(--accent-tint); color: var(--accent); }
.filter { display: flex; gap: 6px; }
.refresh { color: var(--muted); font-size: 12.5px; }
.refresh::before, .state > span::before { content: ""; display: inline-block; width: 7px;
  height: 7px; margin: 0 6px 1px 0; border-radius: 50%; background: currentColor; }
.refresh.live::before { background: var(--good); }
.card, .tile, main > p:not(.legend) { background: var(--card); border: 1px solid var(--line);
  border-radius: 10px; }
section.card { overflow: hidden; }
.card > h2 { margin: 0; padding: 11px 16px; font-size: 14px; font-weight: 600;
  border-bottom: 1px solid var(--line); }
.card > p { margin: 12px 16px; color: var(--muted); overflow-wrap: anywhere; }
main > p:not(.legend) { margin: 0; padding: 11px 16px; overflow-wrap: anywhere; }
.good { --tone: var(--good); --tint: var(--good-tint); }
.warn, .warning { --tone: var(--warn); --tint: var(--warn-tint); }
.bad, .critical { --tone: var(--bad); --tint: var(--bad-tint); }
.hint { --tone: var(--accent); --tint: var(--accent-tint); }
main p:is(.good, .warn, .bad), td.bad { color: var(--tone); }
main > p:is(.good, .warn, .bad):not(.legend) { background: var(--tint); border-color: var(--tone); }

/* Headline figures */
.tiles { display: grid; gap: 14px; grid-template-columns: repeat(auto-fit, minmax(160px, 1fr)); }
.tile { position: relative; padding: 12px 16px; }
.tile:has(a):hover { border-color: var(--accent); }
.tile h2 { margin: 0; font-size: 12.5px; font-weight: 500; color: var(--muted); }
.tile a, .tile a[href]:hover { color: inherit; text-decoration: none; }
.tile a::after { content: ""; position: absolute; inset: 0; }
.tile p { margin: 0; color: var(--muted); font-size: 13px; }
.tile b { font-size: 28px; font-weight: 650; letter-spacing: -.03em; color: var(--text); }
.tile small { font-size: 12px; color: var(--tone, var(--muted)); }
.tile.bad { background: var(--tint); border-color: var(--tone); }
.tile.bad b { color: var(--tone); }
.meter { position: absolute; top: 51px; right: 16px; width: calc(100% - 100px); height: 6px;
  border-radius: 3px; background: var(--line); fill: var(--tone, var(--accent)); }
.meter rect { height: 6px; }

/* Problems and states */
.problems { margin: 0; padding: 0; list-style: none; }
.problems li { display: grid; grid-template-columns: 68px minmax(0, 1fr); gap: 1px 12px;
  align-items: baseline; padding: 9px 16px; overflow-wrap: anywhere; }
.problems li + li { border-top: 1px solid var(--line); }
.problems span { padding: 1px 0; border-radius: 5px; background: var(--tint); color: var(--tone);
  font-size: 11.5px; font-weight: 600; text-align: center; text-transform: capitalize; }
.problems a { color: inherit; font-weight: 600; }
.problems p { grid-column: 2; margin: 0; color: var(--muted); font-size: 13px; }
code { padding: 1px 5px; border-radius: 4px; background: var(--sunken); color: var(--text);
  box-shadow: 0 0 0 1px var(--line); font-size: 12px; user-select: all; }
.state > span { display: inline-block; width: max-content; max-width: 15rem; padding: 1px 9px;
  border-radius: 10px; background: var(--tint, var(--sunken)); color: var(--tone, var(--muted));
  font-size: 12px; font-weight: 500; }

/* Tables */
.wide { overflow-x: auto; }
:is(p, pre) + .wide { border-top: 1px solid var(--line); }
table { width: 100%; border-collapse: collapse; font-size: 13px; }
th, td { padding: 8px 9px; text-align: left; vertical-align: baseline; }
:is(th, td):first-child { padding-left: 16px; }
:is(th, td):last-child { padding-right: 16px; }
th { background: var(--sunken); color: var(--muted); font-size: 12px; font-weight: 500;
  white-space: nowrap; }
td { border-top: 1px solid var(--line); }
tr:hover td { background: var(--sunken); }
.number { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums; }
td.code, td.prose { min-width: 11rem; overflow-wrap: anywhere; }
td.short { white-space: nowrap; }
td.lines { white-space: pre-line; }
td form { display: inline; }
td button { padding: 2px 7px; font-size: 12px; }

/* Charts */
.legend { display: flex; flex-wrap: wrap; gap: 2px 16px; margin: 2px 2px -6px; font-size: 12px;
  color: var(--muted); }
.legend i { display: inline-block; width: 14px; height: 3px; margin: 0 6px 3px 0;
  border-radius: 2px; background: currentColor; }
.legend .dot { width: 7px; height: 7px; margin-bottom: 1px; border-radius: 50%; }
.charts { display: grid; gap: 14px;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, max(300px, 30%)), 1fr)); }
figure { margin: 0; padding: 11px 16px 8px; }
figcaption { display: flex; justify-content: space-between; gap: 8px; margin-bottom: 6px;
  font-size: 13px; font-weight: 600; }
figcaption span { color: var(--muted); font-weight: 400; white-space: nowrap; }
figcaption b { color: var(--text); font-weight: 600; }
figure > svg { display: block; width: calc(100% - 46px); height: 160px; margin-left: 42px; }
figure svg { overflow: visible; }
figure text { font-size: 11px; fill: var(--muted); }
figure rect { fill: transparent; }
figure rect:hover { fill: #8883; }
.grid { stroke: var(--line); shape-rendering: crispEdges; }
.line { fill: none; stroke: currentColor; stroke-width: 1.6; stroke-linejoin: round;
  stroke-linecap: round; vector-effect: non-scaling-stroke; }
.total { color: var(--accent); stroke-width: 2.4; }
.area { fill: var(--accent); opacity: .1; }
.bar { fill: var(--accent); opacity: .7; }
.event, .dot { color: #98a1b8; fill: currentColor; }
.failure { color: var(--bad); }
.failure line { stroke: currentColor; stroke-dasharray: 3 3; }
.c0 { color: #14a3a3; } .c1 { color: #e69f00; } .c2 { color: #d468a6; } .c3 { color: #4aa3e8; }
.c4 { color: #6fa82f; } .c5 { color: #d9662b; } .c6 { color: #9c7a5b; } .c7 { color: #7d879c; }
.heat { display: grid; grid-template-columns: fit-content(35%) minmax(0, 1fr); gap: 3px 12px;
  margin: 12px 16px 18px; }
.heat > span { font: 12.5px/20px var(--mono); overflow-wrap: anywhere; color: var(--tone); }
.heat svg { width: 100%; height: 20px; border-radius: 3px; background: var(--sunken); fill: #ea580c;
  shape-rendering: crispEdges; }
.heat .legend { justify-content: space-between; }

/* Map */
.zones { display: grid; gap: 12px; margin: 14px 16px 16px; }
.zone { padding: 10px 12px 12px; border: 1px dashed var(--muted); border-radius: 10px; }
.zones h3 { display: flex; justify-content: space-between; gap: 8px; margin: 0 0 4px;
  font-size: 14px; font-weight: 600; overflow-wrap: anywhere; }
.nodes { display: grid; gap: 12px;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 240px), 1fr)); }
.node { padding: 12px; background: var(--sunken); border: 1px solid var(--line);
  border-radius: 8px; }
.node a { flex: none; }
.node p { margin: 0 0 10px; color: var(--muted); font-size: 12.5px; }
.node.down { border-color: var(--bad); }
.node.down .ranges { opacity: .45; }
.ranges { display: flex; flex-wrap: wrap; gap: 4px; margin: 0; padding: 0; list-style: none; }
.ranges.legend { margin: 0 16px; }
.ranges li { min-width: 30px; padding: 3px 7px; border: 1px solid transparent; border-radius: 5px;
  background: var(--accent-tint); color: var(--accent); font-size: 12px; font-weight: 500;
  text-align: center; }
.ranges .leaseholder { background: var(--accent); color: var(--on-accent); }
.ranges .non-voter { border: 1px solid; background: none; }
.ranges .learner { border: 1px dashed; background: none; }
.ranges .unknown { background: var(--warn-tint); color: var(--warn); }
.ranges .stuck { background: var(--bad); color: var(--on-accent); }

/* Login */
.anonymous header { position: static; width: auto; align-items: center; padding-top: 14vh;
  background: none; }
.anonymous .brand { color: var(--text); font-size: 24px; }
.anonymous main { max-width: 400px; margin: 0 auto; }
.anonymous h1 { margin: auto; font-size: 15px; font-weight: 500; color: var(--muted); }
.login { display: grid; gap: 14px; padding: 20px; font-weight: 500; }
.login input { width: 100%; margin-top: 4px; padding: 8px 10px; }
.login button { padding: 8px; border: 0; background: var(--accent); color: var(--on-accent); }

@media (max-width: 820px) {
  header { position: static; width: auto; flex-flow: row wrap; gap: 10px; padding: 12px 8px 8px;
    justify-content: space-between; }
  .anonymous header { justify-content: center; }
  header form { margin: 0; padding: 0 6px; max-width: 55%; }
  .menu { display: flex; flex-wrap: wrap; order: 1; width: 100%; font-size: 13px; }
  .menu small, .menu svg { display: none; }
  .menu a { padding: 5px 8px; }
  main { margin-left: 0; padding: 14px 12px 32px; gap: 10px; }
  .tiles, .charts { gap: 10px; }
  .tile:last-child:nth-child(odd) { grid-column: 1 / -1; }
  .problems a, .problems p { grid-column: 1 / -1; }
  .heat { grid-template-columns: minmax(0, 1fr); }
}
)css";

}  // namespace steno::console
