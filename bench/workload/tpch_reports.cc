#include "workload/tpch_reports.h"

#include <array>

namespace steno::workload {
namespace {

constexpr std::array<TpchReport, 22> kTpchReports = {{
    {"1 pricing summary", R"(
 SELECT flag, status, sum(quantity), sum(price), sum(price * (1 - discount)),
 sum(price * (1 - discount) * (1 + tax)), avg(quantity), avg(price), avg(discount), count(*)
 FROM lines WHERE shipped <= date '1998-09-02' GROUP BY 1, 2 ORDER BY 1, 2)"},
    {"2 cheapest supplier", R"(
 SELECT s.balance, s.name, n.name, p.id, s.note
 FROM parts p JOIN offers f ON f.part = p.id JOIN suppliers s ON s.id = f.supplier
 JOIN nations n ON n.id = s.nation JOIN regions r ON r.id = n.region
 WHERE p.size = 15 AND p.kind LIKE '%metal 2' AND r.name = 'region 3' AND f.cost = (
   SELECT min(f2.cost) FROM offers f2 JOIN suppliers s2 ON s2.id = f2.supplier
   JOIN nations n2 ON n2.id = s2.nation JOIN regions r2 ON r2.id = n2.region
   WHERE f2.part = p.id AND r2.name = 'region 3')
 ORDER BY 1 DESC, 3, 2, 4 LIMIT 100)"},
    {"3 unshipped orders", R"(
 SELECT o.id, sum(l.price * (1 - l.discount)), o.placed
 FROM customers c JOIN orders o ON o.customer = c.id JOIN lines l ON l.order_id = o.id
 WHERE c.segment = 'segment 1' AND o.placed < date '1995-03-15' AND l.shipped > date '1995-03-15'
 GROUP BY 1, 3 ORDER BY 2 DESC, 3 LIMIT 10)"},
    {"4 late orders", R"(
 SELECT priority, count(*) FROM orders o
 WHERE placed >= date '1993-07-01' AND placed < date '1993-10-01'
 AND EXISTS (SELECT FROM lines l WHERE l.order_id = o.id AND l.promised < l.received)
 GROUP BY 1 ORDER BY 1)"},
    {"5 local revenue", R"(
 SELECT n.name, sum(l.price * (1 - l.discount))
 FROM customers c JOIN orders o ON o.customer = c.id JOIN lines l ON l.order_id = o.id
 JOIN suppliers s ON s.id = l.supplier AND s.nation = c.nation
 JOIN nations n ON n.id = s.nation JOIN regions r ON r.id = n.region
 WHERE r.name = 'region 2' AND o.placed >= date '1994-01-01' AND o.placed < date '1995-01-01'
 GROUP BY 1 ORDER BY 2 DESC)"},
    {"6 discount forecast", R"(
 SELECT sum(price * discount) FROM lines
 WHERE shipped >= date '1994-01-01' AND shipped < date '1995-01-01'
 AND discount BETWEEN 0.05 AND 0.07 AND quantity < 24)"},
    {"7 trade volume", R"(
 SELECT a.name, b.name, extract(year FROM l.shipped), sum(l.price * (1 - l.discount))
 FROM suppliers s JOIN lines l ON l.supplier = s.id JOIN orders o ON o.id = l.order_id
 JOIN customers c ON c.id = o.customer
 JOIN nations a ON a.id = s.nation JOIN nations b ON b.id = c.nation
 WHERE (a.name = 'nation 6' AND b.name = 'nation 7' OR a.name = 'nation 7' AND b.name = 'nation 6')
 AND l.shipped BETWEEN date '1995-01-01' AND date '1996-12-31'
 GROUP BY 1, 2, 3 ORDER BY 1, 2, 3)"},
    {"8 market share", R"(
 SELECT extract(year FROM o.placed),
 sum(CASE WHEN b.name = 'nation 2' THEN l.price * (1 - l.discount) ELSE 0 END)
   / sum(l.price * (1 - l.discount))
 FROM parts p JOIN lines l ON l.part = p.id JOIN suppliers s ON s.id = l.supplier
 JOIN orders o ON o.id = l.order_id JOIN customers c ON c.id = o.customer
 JOIN nations a ON a.id = c.nation JOIN regions r ON r.id = a.region
 JOIN nations b ON b.id = s.nation
 WHERE r.name = 'region 2' AND o.placed BETWEEN date '1995-01-01' AND date '1996-12-31'
 AND p.kind = 'grade 4 finish 1 metal 3' GROUP BY 1 ORDER BY 1)"},
    {"9 product profit", R"(
 SELECT n.name, extract(year FROM o.placed),
 sum(l.price * (1 - l.discount) - f.cost * l.quantity)
 FROM parts p JOIN lines l ON l.part = p.id JOIN suppliers s ON s.id = l.supplier
 JOIN offers f ON f.part = l.part AND f.supplier = l.supplier
 JOIN orders o ON o.id = l.order_id JOIN nations n ON n.id = s.nation
 WHERE p.name LIKE '%tone33%' GROUP BY 1, 2 ORDER BY 1, 2 DESC)"},
    {"10 returned items", R"(
 SELECT c.id, c.name, sum(l.price * (1 - l.discount)), c.balance, n.name, c.phone, c.note
 FROM customers c JOIN orders o ON o.customer = c.id JOIN lines l ON l.order_id = o.id
 JOIN nations n ON n.id = c.nation
 WHERE o.placed >= date '1993-10-01' AND o.placed < date '1994-01-01' AND l.flag = 'R'
 GROUP BY 1, 2, 4, 5, 6, 7 ORDER BY 3 DESC LIMIT 20)"},
    {"11 important stock", R"(
 SELECT f.part, sum(f.cost * f.stock)
 FROM offers f JOIN suppliers s ON s.id = f.supplier JOIN nations n ON n.id = s.nation
 WHERE n.name = 'nation 7' GROUP BY 1 HAVING sum(f.cost * f.stock) > (
   SELECT sum(f.cost * f.stock) * 0.002
   FROM offers f JOIN suppliers s ON s.id = f.supplier JOIN nations n ON n.id = s.nation
   WHERE n.name = 'nation 7')
 ORDER BY 2 DESC)"},
    {"12 shipping modes", R"(
 SELECT l.mode, sum(CASE WHEN o.priority IN ('priority 0', 'priority 1') THEN 1 ELSE 0 END),
 sum(CASE WHEN o.priority NOT IN ('priority 0', 'priority 1') THEN 1 ELSE 0 END)
 FROM orders o JOIN lines l ON l.order_id = o.id
 WHERE l.mode IN ('mode 2', 'mode 5') AND l.promised < l.received AND l.shipped < l.promised
 AND l.received >= date '1994-01-01' AND l.received < date '1995-01-01' GROUP BY 1 ORDER BY 1)"},
    {"13 orders per customer", R"(
 SELECT placed, count(*) FROM (
   SELECT count(o.id) AS placed FROM customers c
   LEFT JOIN orders o ON o.customer = c.id AND o.note NOT LIKE '%tone11%tone12%' GROUP BY c.id) x
 GROUP BY 1 ORDER BY 2 DESC, 1 DESC)"},
    {"14 promotion effect", R"(
 SELECT 100 * sum(CASE WHEN p.kind LIKE 'grade 5%' THEN l.price * (1 - l.discount) ELSE 0 END)
   / sum(l.price * (1 - l.discount))
 FROM lines l JOIN parts p ON p.id = l.part
 WHERE l.shipped >= date '1995-09-01' AND l.shipped < date '1995-10-01')"},
    {"15 top supplier", R"(
 WITH revenue AS (
   SELECT supplier, sum(price * (1 - discount)) AS total FROM lines
   WHERE shipped >= date '1996-01-01' AND shipped < date '1996-04-01' GROUP BY 1)
 SELECT s.id, s.name, r.total FROM suppliers s JOIN revenue r ON r.supplier = s.id
 WHERE r.total = (SELECT max(total) FROM revenue) ORDER BY 1)"},
    {"16 supplier counts", R"(
 SELECT p.brand, p.kind, p.size, count(DISTINCT f.supplier)
 FROM offers f JOIN parts p ON p.id = f.part
 WHERE p.brand <> 'brand 19' AND p.kind NOT LIKE 'grade 2 finish 3%'
 AND p.size IN (3, 9, 14, 19, 23, 36, 45, 49)
 AND f.supplier NOT IN (SELECT id FROM suppliers WHERE note LIKE '%tone11%tone12%')
 GROUP BY 1, 2, 3 ORDER BY 4 DESC, 1, 2, 3)"},
    {"17 small orders", R"(
 SELECT sum(l.price) / 7 FROM lines l JOIN parts p ON p.id = l.part
 WHERE p.brand = 'brand 8' AND p.container = 'container 17'
 AND l.quantity < (SELECT 0.2 * avg(quantity) FROM lines WHERE part = p.id))"},
    {"18 large orders", R"(
 SELECT c.name, o.id, o.placed, o.total, sum(l.quantity)
 FROM customers c JOIN orders o ON o.customer = c.id JOIN lines l ON l.order_id = o.id
 WHERE o.id IN (SELECT order_id FROM lines GROUP BY 1 HAVING sum(quantity) > 300)
 GROUP BY 1, 2, 3, 4 ORDER BY 4 DESC, 3 LIMIT 100)"},
    {"19 discounted revenue", R"(
 SELECT sum(l.price * (1 - l.discount)) FROM lines l, parts p
 WHERE p.id = l.part AND p.brand = 'brand 2' AND p.container LIKE 'container 1_'
   AND l.quantity BETWEEN 1 AND 11 AND p.size <= 5 AND l.mode IN ('mode 0', 'mode 1')
 OR p.id = l.part AND p.brand = 'brand 8' AND p.container LIKE 'container 2_'
   AND l.quantity BETWEEN 10 AND 20 AND p.size <= 10 AND l.mode IN ('mode 0', 'mode 1')
 OR p.id = l.part AND p.brand = 'brand 14' AND p.container LIKE 'container 3_'
   AND l.quantity BETWEEN 20 AND 30 AND p.size <= 15 AND l.mode IN ('mode 0', 'mode 1'))"},
    {"20 excess stock", R"(
 SELECT s.name FROM suppliers s JOIN nations n ON n.id = s.nation
 WHERE n.name = 'nation 3' AND s.id IN (
   SELECT f.supplier FROM offers f WHERE f.part IN (SELECT id FROM parts WHERE name LIKE 'tone27%')
   AND f.stock > (SELECT 0.5 * sum(quantity) FROM lines l
     WHERE l.part = f.part AND l.supplier = f.supplier
     AND l.shipped >= date '1994-01-01' AND l.shipped < date '1995-01-01'))
 ORDER BY 1)"},
    {"21 late suppliers", R"(
 SELECT s.name, count(*)
 FROM suppliers s JOIN lines l ON l.supplier = s.id JOIN orders o ON o.id = l.order_id
 JOIN nations n ON n.id = s.nation
 WHERE o.status = 'F' AND l.received > l.promised AND n.name = 'nation 20'
 AND EXISTS (SELECT FROM lines x WHERE x.order_id = l.order_id AND x.supplier <> l.supplier)
 AND NOT EXISTS (SELECT FROM lines x WHERE x.order_id = l.order_id AND x.supplier <> l.supplier
   AND x.received > x.promised)
 GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 100)"},
    {"22 idle customers", R"(
 SELECT left(phone, 2), count(*), sum(balance) FROM customers c
 WHERE left(phone, 2) IN ('13', '17', '18', '23', '29', '30', '31')
 AND balance > (SELECT avg(balance) FROM customers
   WHERE balance > 0 AND left(phone, 2) IN ('13', '17', '18', '23', '29', '30', '31'))
 AND NOT EXISTS (SELECT FROM orders o WHERE o.customer = c.id) GROUP BY 1 ORDER BY 1)"},
}};

}  // namespace

std::span<const TpchReport> TpchReports() {
  return kTpchReports;
}

}  // namespace steno::workload
