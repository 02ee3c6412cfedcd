#include "workload/tpcc_tables.h"

#include <utility>

namespace steno::workload {

std::vector<Table> TpccTables() {
  return {
      {"warehouse",
       "w_id int PRIMARY KEY, w_name varchar(10), w_street_1 varchar(20), w_street_2 varchar(20), "
       "w_city varchar(20), w_state char(2), w_zip char(9), w_tax numeric(4,4), w_ytd "
       "numeric(12,2)",
       {},
       "w_id"},
      {"district",
       "d_w_id int, d_id int, d_name varchar(10), d_street_1 varchar(20), d_street_2 varchar(20), "
       "d_city varchar(20), d_state char(2), d_zip char(9), d_tax numeric(4,4), d_ytd "
       "numeric(12,2), "
       "d_next_o_id int, PRIMARY KEY (d_w_id, d_id)",
       {},
       "d_w_id"},
      {"customer",
       "c_w_id int, c_d_id int, c_id int, c_first varchar(16), c_middle char(2), c_last "
       "varchar(16), "
       "c_street_1 varchar(20), c_street_2 varchar(20), c_city varchar(20), c_state char(2), "
       "c_zip char(9), c_phone char(16), c_since timestamp, c_credit char(2), "
       "c_credit_lim numeric(12,2), c_discount numeric(4,4), c_balance numeric(12,2), "
       "c_ytd_payment numeric(12,2), c_payment_cnt int, c_delivery_cnt int, c_data varchar(500), "
       "PRIMARY KEY (c_w_id, c_d_id, c_id)",
       {"c_w_id, c_d_id, c_last, c_first"},
       "c_w_id"},
      {"history",
       "h_c_id int, h_c_d_id int, h_c_w_id int, h_d_id int, h_w_id int, h_date timestamp, "
       "h_amount numeric(6,2), h_data varchar(24)",
       {},
       "h_w_id"},
      {"orders",
       "o_w_id int, o_d_id int, o_id int, o_c_id int, o_entry_d timestamp, o_carrier_id int, "
       "o_ol_cnt int, o_all_local int, PRIMARY KEY (o_w_id, o_d_id, o_id)",
       {"o_w_id, o_d_id, o_c_id, o_id"},
       "o_w_id"},
      {"new_order",
       "no_w_id int, no_d_id int, no_o_id int, PRIMARY KEY (no_w_id, no_d_id, no_o_id)",
       {},
       "no_w_id"},
      {"order_line",
       "ol_w_id int, ol_d_id int, ol_o_id int, ol_number int, ol_i_id int, ol_supply_w_id int, "
       "ol_delivery_d timestamp, ol_quantity int, ol_amount numeric(6,2), ol_dist_info char(24), "
       "PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number)",
       {},
       "ol_w_id"},
      {"item",
       "i_id int PRIMARY KEY, i_im_id int, i_name varchar(24), i_price numeric(5,2), "
       "i_data varchar(50)",
       {}},
      {"stock",
       "s_w_id int, s_i_id int, s_quantity int, s_dist_01 char(24), s_dist_02 char(24), "
       "s_dist_03 char(24), s_dist_04 char(24), s_dist_05 char(24), s_dist_06 char(24), "
       "s_dist_07 char(24), s_dist_08 char(24), s_dist_09 char(24), s_dist_10 char(24), s_ytd int, "
       "s_order_cnt int, s_remote_cnt int, s_data varchar(50), PRIMARY KEY (s_w_id, s_i_id)",
       {},
       "s_w_id"},
  };
}

// The first half; their numbers are the standard's.
static std::vector<Condition> FirstConditions() {
  return {
      {"a warehouse has taken in what its districts have",
       "SELECT w_id, w_ytd, paid FROM warehouse "
       "LEFT JOIN (SELECT d_w_id, sum(d_ytd) AS paid FROM district GROUP BY d_w_id) d "
       "ON d_w_id = w_id WHERE w_ytd IS DISTINCT FROM paid"},
      {"a district's next number follows its last order and its last open one",
       "SELECT d_w_id, d_id, d_next_o_id, last_order, last_open FROM district "
       "LEFT JOIN (SELECT o_w_id, o_d_id, max(o_id) AS last_order FROM orders "
       "GROUP BY o_w_id, o_d_id) o ON o_w_id = d_w_id AND o_d_id = d_id "
       "LEFT JOIN (SELECT no_w_id, no_d_id, max(no_o_id) AS last_open FROM new_order "
       "GROUP BY no_w_id, no_d_id) n ON no_w_id = d_w_id AND no_d_id = d_id "
       "WHERE last_order IS DISTINCT FROM d_next_o_id - 1 OR last_open <> d_next_o_id - 1"},
      {"the numbers of a district's open orders have no gap",
       "SELECT no_w_id, no_d_id, min(no_o_id), max(no_o_id), count(*) FROM new_order "
       "GROUP BY no_w_id, no_d_id HAVING max(no_o_id) - min(no_o_id) + 1 <> count(*)"},
      {"a district has as many order lines as its orders tell",
       "SELECT o_w_id, o_d_id, told, found "
       "FROM (SELECT o_w_id, o_d_id, sum(o_ol_cnt) AS told FROM orders GROUP BY o_w_id, o_d_id) o "
       "FULL JOIN (SELECT ol_w_id, ol_d_id, count(*) AS found FROM order_line "
       "GROUP BY ol_w_id, ol_d_id) l ON ol_w_id = o_w_id AND ol_d_id = o_d_id "
       "WHERE told IS DISTINCT FROM found"},
      {"an order is open as long as it has no carrier",
       "SELECT o_w_id, o_d_id, o_id, o_carrier_id, no_o_id FROM orders "
       "FULL JOIN new_order ON no_w_id = o_w_id AND no_d_id = o_d_id AND no_o_id = o_id "
       "WHERE o_id IS NULL OR (o_carrier_id IS NULL) <> (no_o_id IS NOT NULL)"},
      {"an order has as many lines as it tells",
       "SELECT o_w_id, o_d_id, o_id, o_ol_cnt, found FROM orders "
       "FULL JOIN (SELECT ol_w_id, ol_d_id, ol_o_id, count(*) AS found FROM order_line "
       "GROUP BY ol_w_id, ol_d_id, ol_o_id) l "
       "ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id "
       "WHERE o_ol_cnt IS DISTINCT FROM found"},
  };
}

static std::vector<Condition> LastConditions() {
  return {
      {"a line has a delivery date if its order has a carrier",
       "SELECT ol_w_id, ol_d_id, ol_o_id, ol_number, ol_delivery_d, o_carrier_id FROM order_line "
       "JOIN orders ON o_w_id = ol_w_id AND o_d_id = ol_d_id AND o_id = ol_o_id "
       "WHERE (ol_delivery_d IS NULL) <> (o_carrier_id IS NULL)"},
      {"a warehouse has taken in what its history tells",
       "SELECT w_id, w_ytd, paid FROM warehouse "
       "LEFT JOIN (SELECT h_w_id, sum(h_amount) AS paid FROM history GROUP BY h_w_id) h "
       "ON h_w_id = w_id WHERE w_ytd IS DISTINCT FROM paid"},
      {"a district has taken in what its history tells",
       "SELECT d_w_id, d_id, d_ytd, paid FROM district "
       "LEFT JOIN (SELECT h_w_id, h_d_id, sum(h_amount) AS paid FROM history "
       "GROUP BY h_w_id, h_d_id) h ON h_w_id = d_w_id AND h_d_id = d_id "
       "WHERE d_ytd IS DISTINCT FROM paid"},
      {"customers owe what was delivered less what they paid",
       "SELECT c_w_id, c_d_id, c_id, c_balance, bought, paid FROM customer "
       "LEFT JOIN (SELECT o_w_id, o_d_id, o_c_id, sum(ol_amount) AS bought FROM orders "
       "JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id "
       "WHERE ol_delivery_d IS NOT NULL GROUP BY o_w_id, o_d_id, o_c_id) o "
       "ON o_w_id = c_w_id AND o_d_id = c_d_id AND o_c_id = c_id "
       "LEFT JOIN (SELECT h_c_w_id, h_c_d_id, h_c_id, sum(h_amount) AS paid FROM history "
       "GROUP BY h_c_w_id, h_c_d_id, h_c_id) h "
       "ON h_c_w_id = c_w_id AND h_c_d_id = c_d_id AND h_c_id = c_id "
       "WHERE c_balance <> coalesce(bought, 0) - coalesce(paid, 0)"},
      // The standard's 2,100 hold until the first delivery; each one since then is counted.
      {"orders that are not open: the first 2,100 and those delivered since",
       "SELECT c_w_id, c_d_id, orders, open, delivered "
       "FROM (SELECT c_w_id, c_d_id, sum(c_delivery_cnt) AS delivered FROM customer "
       "GROUP BY c_w_id, c_d_id) c "
       "LEFT JOIN (SELECT o_w_id, o_d_id, count(*) AS orders FROM orders "
       "GROUP BY o_w_id, o_d_id) o ON o_w_id = c_w_id AND o_d_id = c_d_id "
       "LEFT JOIN (SELECT no_w_id, no_d_id, count(*) AS open FROM new_order "
       "GROUP BY no_w_id, no_d_id) n ON no_w_id = c_w_id AND no_d_id = c_d_id "
       "WHERE coalesce(orders, 0) - coalesce(open, 0) - delivered <> 2100"},
      {"what customers owe and have paid is what was delivered",
       "SELECT c_w_id, c_d_id, c_id, c_balance, c_ytd_payment, bought FROM customer "
       "LEFT JOIN (SELECT o_w_id, o_d_id, o_c_id, sum(ol_amount) AS bought FROM orders "
       "JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id "
       "WHERE ol_delivery_d IS NOT NULL GROUP BY o_w_id, o_d_id, o_c_id) o "
       "ON o_w_id = c_w_id AND o_d_id = c_d_id AND o_c_id = c_id "
       "WHERE c_balance + c_ytd_payment <> coalesce(bought, 0)"},
  };
}

std::vector<Condition> TpccConditions() {
  std::vector<Condition> all = FirstConditions();
  for (Condition& condition : LastConditions()) all.push_back(std::move(condition));
  return all;
}

}  // namespace steno::workload
