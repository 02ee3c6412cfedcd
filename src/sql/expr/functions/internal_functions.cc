#include "sql/expr/functions/internal_functions.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "sql/types/coercion.h"

namespace steno::sql {
namespace {

// Names and parameter types from pg_proc of PostgreSQL 18, without those of missing_functions.cc.
// "any" stands for arrays, records and polymorphic types.
constexpr char kInternalFunctions[] = R"(
aclitemeq:aclitem:aclitem aclitemin:cstring aclitemout:aclitem amvalidate:oid any_in:cstring
any_out:any any_value_transfn:any:any anyarray_in:cstring anyarray_out:any anyarray_send:any
anycompatible_in:cstring anycompatible_out:any anycompatiblearray_in:cstring
anycompatiblearray_out:any anycompatiblearray_send:any anycompatiblemultirange_in:cstring:oid:int4
anycompatiblemultirange_out:any anycompatiblenonarray_in:cstring anycompatiblenonarray_out:any
anycompatiblerange_in:cstring:oid:int4 anycompatiblerange_out:any anyelement_in:cstring
anyelement_out:any anyenum_in:cstring anyenum_out:any anymultirange_in:cstring:oid:int4
anymultirange_out:any anynonarray_in:cstring anynonarray_out:any anyrange_in:cstring:oid:int4
anyrange_out:any anytextcat:any:text array_eq:any:any array_ge:any:any array_gt:any:any
array_in:cstring:oid:int4 array_larger:any:any array_le:any:any array_lt:any:any array_ne:any:any
array_out:any array_send:any array_smaller:any:any arraycontained:any:any arraycontains:any:any
arrayoverlap:any:any bit_in:cstring:oid:int4 bit_out:bit bit_send:bit bitand:bit:bit
bitcat:varbit:varbit bitcmp:bit:bit biteq:bit:bit bitge:bit:bit bitgt:bit:bit bitle:bit:bit
bitlt:bit:bit bitne:bit:bit bitnot:bit bitor:bit:bit bitshiftleft:bit:int4 bitshiftright:bit:int4
bittypmodin:any bittypmodout:int4 bitxor:bit:bit booland_statefunc:bool:bool boolin:cstring
boolor_statefunc:bool:bool boolout:bool box_above:box:box box_above_eq:box:box box_add:box:point
box_below:box:box box_below_eq:box:box box_center:box box_contain:box:box box_contain_pt:box:point
box_contained:box:box box_distance:box:box box_div:box:point box_eq:box:box box_ge:box:box
box_gt:box:box box_in:cstring box_intersect:box:box box_le:box:box box_left:box:box box_lt:box:box
box_mul:box:point box_out:box box_overabove:box:box box_overbelow:box:box box_overlap:box:box
box_overleft:box:box box_overright:box:box box_right:box:box box_same:box:box box_send:box
box_sub:box:point bpchar_larger:bpchar:bpchar bpchar_pattern_ge:bpchar:bpchar
bpchar_pattern_gt:bpchar:bpchar bpchar_pattern_le:bpchar:bpchar bpchar_pattern_lt:bpchar:bpchar
bpchar_smaller:bpchar:bpchar bpcharcmp:bpchar:bpchar bpchareq:bpchar:bpchar bpcharge:bpchar:bpchar
bpchargt:bpchar:bpchar bpchariclike:bpchar:text bpcharicnlike:bpchar:text
bpcharicregexeq:bpchar:text bpcharicregexne:bpchar:text bpcharin:cstring:oid:int4
bpcharle:bpchar:bpchar bpcharlike:bpchar:text bpcharlt:bpchar:bpchar bpcharne:bpchar:bpchar
bpcharnlike:bpchar:text bpcharout:bpchar bpcharregexeq:bpchar:text bpcharregexne:bpchar:text
bpcharsend:bpchar bpchartypmodin:any bpchartypmodout:int4 brin_bloom_summary_in:cstring
brin_bloom_summary_out:pg_brin_bloom_summary brin_bloom_summary_send:pg_brin_bloom_summary
brin_desummarize_range:regclass:int8 brin_minmax_multi_summary_in:cstring
brin_minmax_multi_summary_out:pg_brin_minmax_multi_summary
brin_minmax_multi_summary_send:pg_brin_minmax_multi_summary brin_summarize_new_values:regclass
brin_summarize_range:regclass:int8 btarraycmp:any:any btboolcmp:bool:bool
btbpchar_pattern_cmp:bpchar:bpchar btcharcmp:char:char btequalimage:oid btfloat48cmp:float4:float8
btfloat4cmp:float4:float4 btfloat84cmp:float8:float4 btfloat8cmp:float8:float8 btint24cmp:int2:int4
btint28cmp:int2:int8 btint2cmp:int2:int2 btint42cmp:int4:int2 btint48cmp:int4:int8
btint4cmp:int4:int4 btint82cmp:int8:int2 btint84cmp:int8:int4 btint8cmp:int8:int8
btnamecmp:name:name btnametextcmp:name:text btoidcmp:oid:oid btoidvectorcmp:oidvector:oidvector
btrecordcmp:any:any btrecordimagecmp:any:any bttext_pattern_cmp:text:text bttextcmp:text:text
bttextnamecmp:text:name bttidcmp:tid:tid btvarstrequalimage:oid bytea_larger:bytea:bytea
bytea_smaller:bytea:bytea byteacat:bytea:bytea byteacmp:bytea:bytea byteaeq:bytea:bytea
byteage:bytea:bytea byteagt:bytea:bytea byteain:cstring byteale:bytea:bytea bytealike:bytea:bytea
bytealt:bytea:bytea byteane:bytea:bytea byteanlike:bytea:bytea byteaout:bytea byteasend:bytea
cash_cmp:money:money cash_div_cash:money:money cash_div_flt4:money:float4 cash_div_flt8:money:float8
cash_div_int2:money:int2 cash_div_int4:money:int4 cash_div_int8:money:int8 cash_eq:money:money
cash_ge:money:money cash_gt:money:money cash_in:cstring cash_le:money:money cash_lt:money:money
cash_mi:money:money cash_mul_flt4:money:float4 cash_mul_flt8:money:float8 cash_mul_int2:money:int2
cash_mul_int4:money:int4 cash_mul_int8:money:int8 cash_ne:money:money cash_out:money
cash_pl:money:money cash_send:money cashlarger:money:money cashsmaller:money:money chareq:char:char
charge:char:char chargt:char:char charin:cstring charle:char:char charlt:char:char charne:char:char
charout:char charsend:char cideq:cid:cid cidin:cstring cidout:cid cidr_in:cstring cidr_out:cidr
cidr_send:cidr cidsend:cid circle_above:circle:circle circle_add_pt:circle:point
circle_below:circle:circle circle_contain:circle:circle circle_contain_pt:circle:point
circle_contained:circle:circle circle_distance:circle:circle circle_div_pt:circle:point
circle_eq:circle:circle circle_ge:circle:circle circle_gt:circle:circle circle_in:cstring
circle_le:circle:circle circle_left:circle:circle circle_lt:circle:circle circle_mul_pt:circle:point
circle_ne:circle:circle circle_out:circle circle_overabove:circle:circle
circle_overbelow:circle:circle circle_overlap:circle:circle circle_overleft:circle:circle
circle_overright:circle:circle circle_right:circle:circle circle_same:circle:circle
circle_send:circle circle_sub_pt:circle:point close_ls:line:lseg close_lseg:lseg:lseg
close_pb:point:box close_pl:point:line close_ps:point:lseg close_sb:lseg:box cstring_in:cstring
cstring_out:cstring cstring_send:cstring currtid2:text:tid date_cmp:date:date
date_cmp_timestamp:date:timestamp date_cmp_timestamptz:date:timestamptz
date_eq_timestamp:date:timestamp date_eq_timestamptz:date:timestamptz
date_ge_timestamp:date:timestamp date_ge_timestamptz:date:timestamptz
date_gt_timestamp:date:timestamp date_gt_timestamptz:date:timestamptz date_in:cstring
date_le_timestamp:date:timestamp date_le_timestamptz:date:timestamptz
date_lt_timestamp:date:timestamp date_lt_timestamptz:date:timestamptz date_mi_interval:date:interval
date_mii:date:int4 date_ne_timestamp:date:timestamp date_ne_timestamptz:date:timestamptz
date_out:date date_pl_interval:date:interval date_pli:date:int4 daterange_canonical:daterange
daterange_subdiff:date:date datetime_pl:date:time datetimetz_pl:date:timetz dcbrt:float8 dexp:float8
dist_bp:box:point dist_bs:box:lseg dist_cpoint:circle:point dist_cpoly:circle:polygon
dist_lp:line:point dist_ls:line:lseg dist_pathp:path:point dist_pb:point:box dist_pc:point:circle
dist_pl:point:line dist_polyc:polygon:circle dist_polyp:polygon:point dist_ppath:point:path
dist_ppoly:point:polygon dist_ps:point:lseg dist_sb:lseg:box dist_sl:lseg:line dist_sp:lseg:point
dlog10:float8 dlog1:float8 domain_in:cstring:oid:int4 dpow:float8:float8 dround:float8 dsqrt:float8
dtrunc:float8 enum_cmp:any:any enum_eq:any:any enum_ge:any:any enum_gt:any:any enum_in:cstring:oid
enum_larger:any:any enum_le:any:any enum_lt:any:any enum_ne:any:any enum_out:any enum_send:any
enum_smaller:any:any event_trigger_in:cstring event_trigger_out:event_trigger fdw_handler_in:cstring
fdw_handler_out:fdw_handler float48div:float4:float8 float48eq:float4:float8 float48ge:float4:float8
float48gt:float4:float8 float48le:float4:float8 float48lt:float4:float8 float48mi:float4:float8
float48mul:float4:float8 float48ne:float4:float8 float48pl:float4:float8 float4_accum:any:float4
float4abs:float4 float4in:cstring float4out:float4 float4um:float4 float4up:float4
float84div:float8:float4 float84eq:float8:float4 float84ge:float8:float4 float84gt:float8:float4
float84le:float8:float4 float84lt:float8:float4 float84mi:float8:float4 float84mul:float8:float4
float84ne:float8:float4 float84pl:float8:float4 float8_accum:any:float8 float8_avg:any
float8_combine:any:any float8_corr:any float8_covar_pop:any float8_covar_samp:any
float8_regr_accum:any:float8:float8 float8_regr_avgx:any float8_regr_avgy:any
float8_regr_combine:any:any float8_regr_intercept:any float8_regr_r2:any float8_regr_slope:any
float8_regr_sxx:any float8_regr_sxy:any float8_regr_syy:any float8_stddev_pop:any
float8_stddev_samp:any float8_var_pop:any float8_var_samp:any float8abs:float8 float8in:cstring
float8out:float8 float8um:float8 float8up:float8 flt4_mul_cash:float4:money
flt8_mul_cash:float8:money fmgr_c_validator:oid fmgr_internal_validator:oid fmgr_sql_validator:oid
gin_clean_pending_list:regclass gin_cmp_tslexeme:text:text gin_compare_jsonb:text:text
gist_translate_cmptype_common:int4 gtsvectorin:cstring gtsvectorout:gtsvector hash_aclitem:aclitem
hash_aclitem_extended:aclitem:int8 hash_array:any hash_array_extended:any:int8 hash_multirange:any
hash_multirange_extended:any:int8 hash_numeric:numeric hash_numeric_extended:numeric:int8
hash_range:any hash_range_extended:any:int8 hash_record:any hash_record_extended:any:int8
hashbool:bool hashboolextended:bool:int8 hashbpchar:bpchar hashbpcharextended:bpchar:int8
hashbytea:bytea hashbyteaextended:bytea:int8 hashchar:char hashcharextended:char:int8 hashcid:cid
hashcidextended:cid:int8 hashdate:date hashdateextended:date:int8 hashenum:any
hashenumextended:any:int8 hashfloat4:float4 hashfloat4extended:float4:int8 hashfloat8:float8
hashfloat8extended:float8:int8 hashinet:inet hashinetextended:inet:int8 hashint2:int2
hashint2extended:int2:int8 hashint4:int4 hashint4extended:int4:int8 hashint8:int8
hashint8extended:int8:int8 hashmacaddr8:macaddr8 hashmacaddr8extended:macaddr8:int8
hashmacaddr:macaddr hashmacaddrextended:macaddr:int8 hashname:name hashnameextended:name:int8
hashoid:oid hashoidextended:oid:int8 hashoidvector:oidvector hashoidvectorextended:oidvector:int8
hashtid:tid hashtidextended:tid:int8 hashxid8:xid8 hashxid8extended:xid8:int8 hashxid:xid
hashxidextended:xid:int8 in_range:date:date:interval:bool:bool
in_range:float4:float4:float8:bool:bool in_range:float8:float8:float8:bool:bool
in_range:int2:int2:int2:bool:bool in_range:int2:int2:int4:bool:bool
in_range:int2:int2:int8:bool:bool in_range:int4:int4:int2:bool:bool
in_range:int4:int4:int4:bool:bool in_range:int4:int4:int8:bool:bool
in_range:int8:int8:int8:bool:bool in_range:interval:interval:interval:bool:bool
in_range:numeric:numeric:numeric:bool:bool in_range:time:time:interval:bool:bool
in_range:timestamp:timestamp:interval:bool:bool in_range:timestamptz:timestamptz:interval:bool:bool
in_range:timetz:timetz:interval:bool:bool index_am_handler_in:cstring
index_am_handler_out:index_am_handler inet_in:cstring inet_out:inet inet_send:inet inetand:inet:inet
inetmi:inet:inet inetmi_int8:inet:int8 inetnot:inet inetor:inet:inet inetpl:inet:int8
int24div:int2:int4 int24eq:int2:int4 int24ge:int2:int4 int24gt:int2:int4 int24le:int2:int4
int24lt:int2:int4 int24mi:int2:int4 int24mul:int2:int4 int24ne:int2:int4 int24pl:int2:int4
int28div:int2:int8 int28eq:int2:int8 int28ge:int2:int8 int28gt:int2:int8 int28le:int2:int8
int28lt:int2:int8 int28mi:int2:int8 int28mul:int2:int8 int28ne:int2:int8 int28pl:int2:int8
int2_avg_accum:any:int2 int2_avg_accum_inv:any:int2 int2_mul_cash:int2:money int2_sum:int8:int2
int2abs:int2 int2in:cstring int2int4_sum:any int2not:int2 int2out:int2 int2shl:int2:int4
int2shr:int2:int4 int2um:int2 int2up:int2 int2vectorin:cstring int2vectorout:int2vector
int2vectorsend:int2vector int42div:int4:int2 int42eq:int4:int2 int42ge:int4:int2 int42gt:int4:int2
int42le:int4:int2 int42lt:int4:int2 int42mi:int4:int2 int42mul:int4:int2 int42ne:int4:int2
int42pl:int4:int2 int48div:int4:int8 int48eq:int4:int8 int48ge:int4:int8 int48gt:int4:int8
int48le:int4:int8 int48lt:int4:int8 int48mi:int4:int8 int48mul:int4:int8 int48ne:int4:int8
int48pl:int4:int8 int4_avg_accum:any:int4 int4_avg_accum_inv:any:int4 int4_avg_combine:any:any
int4_mul_cash:int4:money int4_sum:int8:int4 int4abs:int4 int4in:cstring int4inc:int4 int4not:int4
int4out:int4 int4range_canonical:int4range int4range_subdiff:int4:int4 int4shl:int4:int4
int4shr:int4:int4 int4um:int4 int4up:int4 int82div:int8:int2 int82eq:int8:int2 int82ge:int8:int2
int82gt:int8:int2 int82le:int8:int2 int82lt:int8:int2 int82mi:int8:int2 int82mul:int8:int2
int82ne:int8:int2 int82pl:int8:int2 int84div:int8:int4 int84eq:int8:int4 int84ge:int8:int4
int84gt:int8:int4 int84le:int8:int4 int84lt:int8:int4 int84mi:int8:int4 int84mul:int8:int4
int84ne:int8:int4 int84pl:int8:int4 int8_avg:any int8_mul_cash:int8:money int8_sum:numeric:int8
int8abs:int8 int8dec:int8 int8dec_any:int8:any int8in:cstring int8inc:int8 int8inc_any:int8:any
int8inc_float8_float8:int8:float8:float8 int8not:int8 int8out:int8 int8pl_inet:int8:inet
int8range_canonical:int8range int8range_subdiff:int8:int8 int8shl:int8:int4 int8shr:int8:int4
int8um:int8 int8up:int8 integer_pl_date:int4:date inter_lb:line:box inter_sb:lseg:box
inter_sl:lseg:line interval_cmp:interval:interval interval_div:interval:float8
interval_hash:interval interval_hash_extended:interval:int8 interval_in:cstring:oid:int4
interval_mul:interval:float8 interval_out:interval interval_pl_date:interval:date
interval_pl_time:interval:time interval_pl_timestamp:interval:timestamp
interval_pl_timestamptz:interval:timestamptz interval_pl_timetz:interval:timetz
interval_send:interval interval_um:interval intervaltypmodin:any intervaltypmodout:int4
json_array_element:json:int4 json_array_element_text:json:int4 json_in:cstring
json_object_field:json:text json_object_field_text:json:text json_out:json json_send:json
jsonb_array_element:jsonb:int4 jsonb_array_element_text:jsonb:int4 jsonb_cmp:jsonb:jsonb
jsonb_eq:jsonb:jsonb jsonb_ge:jsonb:jsonb jsonb_gt:jsonb:jsonb jsonb_hash:jsonb
jsonb_hash_extended:jsonb:int8 jsonb_in:cstring jsonb_le:jsonb:jsonb jsonb_lt:jsonb:jsonb
jsonb_ne:jsonb:jsonb jsonb_object_field:jsonb:text jsonb_object_field_text:jsonb:text
jsonb_out:jsonb jsonb_path_exists_opr:jsonb:jsonpath jsonb_path_match_opr:jsonb:jsonpath
jsonb_populate_record_valid:any:jsonb jsonb_send:jsonb jsonpath_in:cstring jsonpath_out:jsonpath
jsonpath_send:jsonpath language_handler_in:cstring language_handler_out:language_handler
line_distance:line:line line_eq:line:line line_horizontal:line line_in:cstring
line_interpt:line:line line_intersect:line:line line_out:line line_parallel:line:line
line_perp:line:line line_send:line line_vertical:line lseg_center:lseg lseg_distance:lseg:lseg
lseg_eq:lseg:lseg lseg_ge:lseg:lseg lseg_gt:lseg:lseg lseg_horizontal:lseg lseg_in:cstring
lseg_interpt:lseg:lseg lseg_intersect:lseg:lseg lseg_le:lseg:lseg lseg_length:lseg lseg_lt:lseg:lseg
lseg_ne:lseg:lseg lseg_out:lseg lseg_parallel:lseg:lseg lseg_perp:lseg:lseg lseg_send:lseg
lseg_vertical:lseg macaddr8_and:macaddr8:macaddr8 macaddr8_cmp:macaddr8:macaddr8
macaddr8_eq:macaddr8:macaddr8 macaddr8_ge:macaddr8:macaddr8 macaddr8_gt:macaddr8:macaddr8
macaddr8_in:cstring macaddr8_le:macaddr8:macaddr8 macaddr8_lt:macaddr8:macaddr8
macaddr8_ne:macaddr8:macaddr8 macaddr8_not:macaddr8 macaddr8_or:macaddr8:macaddr8
macaddr8_out:macaddr8 macaddr8_send:macaddr8 macaddr_and:macaddr:macaddr macaddr_cmp:macaddr:macaddr
macaddr_eq:macaddr:macaddr macaddr_ge:macaddr:macaddr macaddr_gt:macaddr:macaddr macaddr_in:cstring
macaddr_le:macaddr:macaddr macaddr_lt:macaddr:macaddr macaddr_ne:macaddr:macaddr macaddr_not:macaddr
macaddr_or:macaddr:macaddr macaddr_out:macaddr macaddr_send:macaddr mul_d_interval:float8:interval
multirange_cmp:any:any multirange_eq:any:any multirange_ge:any:any multirange_gt:any:any
multirange_in:cstring:oid:int4 multirange_intersect_agg_transfn:any:any multirange_le:any:any
multirange_lt:any:any multirange_ne:any:any multirange_out:any multirange_send:any
nameconcatoid:name:oid nameeq:name:name nameeqtext:name:text namege:name:name namegetext:name:text
namegt:name:name namegttext:name:text nameiclike:name:text nameicnlike:name:text
nameicregexeq:name:text nameicregexne:name:text namein:cstring namele:name:name nameletext:name:text
namelike:name:text namelt:name:name namelttext:name:text namene:name:name namenetext:name:text
namenlike:name:text nameout:name nameregexeq:name:text nameregexne:name:text namesend:name
network_cmp:inet:inet network_eq:inet:inet network_ge:inet:inet network_gt:inet:inet
network_larger:inet:inet network_le:inet:inet network_lt:inet:inet network_ne:inet:inet
network_overlap:inet:inet network_smaller:inet:inet network_sub:inet:inet network_subeq:inet:inet
network_sup:inet:inet network_supeq:inet:inet numeric_abs:numeric numeric_cmp:numeric:numeric
numeric_div_trunc:numeric:numeric numeric_exp:numeric numeric_in:cstring:oid:int4
numeric_inc:numeric numeric_ln:numeric numeric_log:numeric:numeric numeric_out:numeric
numeric_pl_pg_lsn:numeric:pg_lsn numeric_power:numeric:numeric numeric_sqrt:numeric
numeric_uminus:numeric numeric_uplus:numeric numerictypmodin:any numerictypmodout:int4
numrange_subdiff:numeric:numeric oidin:cstring oidout:oid oidsend:oid
oidvectoreq:oidvector:oidvector oidvectorge:oidvector:oidvector oidvectorgt:oidvector:oidvector
oidvectorin:cstring oidvectorle:oidvector:oidvector oidvectorlt:oidvector:oidvector
oidvectorne:oidvector:oidvector oidvectorout:oidvector oidvectorsend:oidvector on_pb:point:box
on_pl:point:line on_ppath:point:path on_ps:point:lseg on_sb:lseg:box on_sl:lseg:line
path_add:path:path path_add_pt:path:point path_contain_pt:path:point path_distance:path:path
path_div_pt:path:point path_in:cstring path_inter:path:path path_length:path path_mul_pt:path:point
path_n_eq:path:path path_n_ge:path:path path_n_gt:path:path path_n_le:path:path path_n_lt:path:path
path_npoints:path path_out:path path_send:path path_sub_pt:path:point pg_available_wal_summaries
pg_clear_attribute_stats:text:text:text:bool pg_clear_relation_stats:text:text
pg_column_toast_chunk_id:any pg_ddl_command_in:cstring pg_ddl_command_out:pg_ddl_command
pg_ddl_command_send:pg_ddl_command pg_dependencies_in:cstring pg_dependencies_out:pg_dependencies
pg_dependencies_send:pg_dependencies pg_get_aios pg_get_loaded_modules pg_get_shmem_allocations_numa
pg_get_wal_summarizer_state pg_isolation_test_session_is_blocked:int4:any pg_log_standby_snapshot
pg_ls_summariesdir pg_lsn_cmp:pg_lsn:pg_lsn pg_lsn_eq:pg_lsn:pg_lsn pg_lsn_ge:pg_lsn:pg_lsn
pg_lsn_gt:pg_lsn:pg_lsn pg_lsn_hash:pg_lsn pg_lsn_hash_extended:pg_lsn:int8 pg_lsn_in:cstring
pg_lsn_larger:pg_lsn:pg_lsn pg_lsn_le:pg_lsn:pg_lsn pg_lsn_lt:pg_lsn:pg_lsn pg_lsn_mi:pg_lsn:pg_lsn
pg_lsn_mii:pg_lsn:numeric pg_lsn_ne:pg_lsn:pg_lsn pg_lsn_out:pg_lsn pg_lsn_pli:pg_lsn:numeric
pg_lsn_send:pg_lsn pg_lsn_smaller:pg_lsn:pg_lsn pg_mcv_list_in:cstring pg_mcv_list_out:pg_mcv_list
pg_mcv_list_send:pg_mcv_list pg_ndistinct_in:cstring pg_ndistinct_out:pg_ndistinct
pg_ndistinct_send:pg_ndistinct pg_node_tree_in:cstring pg_node_tree_out:pg_node_tree
pg_node_tree_send:pg_node_tree pg_numa_available pg_restore_attribute_stats:any
pg_restore_relation_stats:any pg_snapshot_in:cstring pg_snapshot_out:pg_snapshot
pg_snapshot_send:pg_snapshot pg_split_walfile_name:text pg_stat_get_activity:int4
pg_stat_get_archiver
pg_stat_get_backend_activity:int4
pg_stat_get_backend_activity_start:int4 pg_stat_get_backend_client_addr:int4
pg_stat_get_backend_client_port:int4 pg_stat_get_backend_dbid:int4 pg_stat_get_backend_idset
pg_stat_get_backend_io:int4 pg_stat_get_backend_pid:int4 pg_stat_get_backend_start:int4
pg_stat_get_backend_subxact:int4 pg_stat_get_backend_userid:int4 pg_stat_get_backend_wait_event:int4
pg_stat_get_backend_wait_event_type:int4 pg_stat_get_backend_wal:int4
pg_stat_get_backend_xact_start:int4 pg_stat_get_bgwriter_buf_written_clean
pg_stat_get_bgwriter_maxwritten_clean pg_stat_get_bgwriter_stat_reset_time
pg_stat_get_buf_alloc
pg_stat_get_checkpointer_buffers_written pg_stat_get_checkpointer_num_performed
pg_stat_get_checkpointer_num_requested pg_stat_get_checkpointer_num_timed
pg_stat_get_checkpointer_restartpoints_performed pg_stat_get_checkpointer_restartpoints_requested
pg_stat_get_checkpointer_restartpoints_timed pg_stat_get_checkpointer_slru_written
pg_stat_get_checkpointer_stat_reset_time pg_stat_get_checkpointer_sync_time
pg_stat_get_checkpointer_write_time pg_stat_get_db_active_time:oid pg_stat_get_db_blk_read_time:oid
pg_stat_get_db_blk_write_time:oid
pg_stat_get_db_checksum_failures:oid pg_stat_get_db_checksum_last_failure:oid
pg_stat_get_db_conflict_bufferpin:oid
pg_stat_get_db_conflict_lock:oid pg_stat_get_db_conflict_logicalslot:oid
pg_stat_get_db_conflict_snapshot:oid pg_stat_get_db_conflict_startup_deadlock:oid
pg_stat_get_db_conflict_tablespace:oid
pg_stat_get_db_idle_in_transaction_time:oid
pg_stat_get_db_parallel_workers_launched:oid pg_stat_get_db_parallel_workers_to_launch:oid
pg_stat_get_db_session_time:oid pg_stat_get_db_sessions:oid pg_stat_get_db_sessions_abandoned:oid
pg_stat_get_db_sessions_fatal:oid pg_stat_get_db_sessions_killed:oid
pg_stat_get_function_calls:oid pg_stat_get_function_self_time:oid
pg_stat_get_function_total_time:oid pg_stat_get_io
pg_stat_get_progress_info:text pg_stat_get_recovery_prefetch pg_stat_get_replication_slot:text
pg_stat_get_slru pg_stat_get_snapshot_timestamp pg_stat_get_subscription:oid
pg_stat_get_subscription_stats:oid pg_stat_get_total_analyze_time:oid
pg_stat_get_total_autoanalyze_time:oid pg_stat_get_total_autovacuum_time:oid
pg_stat_get_total_vacuum_time:oid
pg_stat_get_wal pg_stat_get_wal_receiver
pg_stat_get_wal_senders pg_stat_get_xact_blocks_fetched:oid pg_stat_get_xact_blocks_hit:oid
pg_stat_get_xact_function_calls:oid pg_stat_get_xact_function_self_time:oid
pg_stat_get_xact_function_total_time:oid pg_stat_get_xact_numscans:oid
pg_stat_get_xact_tuples_deleted:oid pg_stat_get_xact_tuples_fetched:oid
pg_stat_get_xact_tuples_hot_updated:oid pg_stat_get_xact_tuples_inserted:oid
pg_stat_get_xact_tuples_newpage_updated:oid pg_stat_get_xact_tuples_returned:oid
pg_stat_get_xact_tuples_updated:oid pg_stop_making_pinned_objects pg_sync_replication_slots
pg_timezone_abbrevs_abbrevs pg_timezone_abbrevs_zone pg_wal_summary_contents:int8:pg_lsn:pg_lsn
plpgsql_call_handler plpgsql_validator:oid point_above:point:point point_add:point:point
point_below:point:point point_distance:point:point point_div:point:point point_eq:point:point
point_horiz:point:point point_in:cstring point_left:point:point point_mul:point:point
point_ne:point:point point_out:point point_right:point:point point_send:point point_sub:point:point
point_vert:point:point poly_above:polygon:polygon poly_below:polygon:polygon
poly_contain:polygon:polygon poly_contain_pt:polygon:point poly_contained:polygon:polygon
poly_distance:polygon:polygon poly_in:cstring poly_left:polygon:polygon poly_npoints:polygon
poly_out:polygon poly_overabove:polygon:polygon poly_overbelow:polygon:polygon
poly_overlap:polygon:polygon poly_overleft:polygon:polygon poly_overright:polygon:polygon
poly_right:polygon:polygon poly_same:polygon:polygon poly_send:polygon
postgresql_fdw_validator:any:oid pt_contained_circle:point:circle pt_contained_poly:point:polygon
range_cmp:any:any range_eq:any:any range_ge:any:any range_gt:any:any range_in:cstring:oid:int4
range_intersect_agg_transfn:any:any range_le:any:any range_lt:any:any range_ne:any:any range_out:any
range_send:any record_eq:any:any record_ge:any:any record_gt:any:any record_image_eq:any:any
record_image_ge:any:any record_image_gt:any:any record_image_le:any:any record_image_lt:any:any
record_image_ne:any:any record_in:cstring:oid:int4 record_larger:any:any record_le:any:any
record_lt:any:any record_ne:any:any record_out:any record_send:any record_smaller:any:any
regclassin:cstring regclassout:regclass regclasssend:regclass regcollationin:cstring
regcollationout:regcollation regcollationsend:regcollation regconfigin:cstring
regconfigout:regconfig regconfigsend:regconfig regdictionaryin:cstring
regdictionaryout:regdictionary regdictionarysend:regdictionary regnamespacein:cstring
regnamespaceout:regnamespace regnamespacesend:regnamespace regoperatorin:cstring
regoperatorout:regoperator regoperatorsend:regoperator regoperin:cstring regoperout:regoper
regopersend:regoper regprocedurein:cstring regprocedureout:regprocedure
regproceduresend:regprocedure regprocin:cstring regprocout:regproc regprocsend:regproc
regrolein:cstring regroleout:regrole regrolesend:regrole regtypein:cstring regtypeout:regtype
regtypesend:regtype shell_in:cstring shell_out:void spg_poly_quad_compress:polygon
table_am_handler_in:cstring table_am_handler_out:table_am_handler text_pattern_ge:text:text
text_pattern_gt:text:text text_pattern_le:text:text text_pattern_lt:text:text textanycat:text:any
texteqname:text:name textgename:text:name textgtname:text:name texticlike:text:text
texticnlike:text:text texticregexeq:text:text texticregexne:text:text textin:cstring
textlename:text:name textlike:text:text textltname:text:name textnename:text:name
textnlike:text:text textout:text textregexeq:text:text textregexne:text:text tideq:tid:tid
tidge:tid:tid tidgt:tid:tid tidin:cstring tidlarger:tid:tid tidle:tid:tid tidlt:tid:tid
tidne:tid:tid tidout:tid tidsend:tid tidsmaller:tid:tid time_cmp:time:time time_eq:time:time
time_ge:time:time time_gt:time:time time_hash:time time_hash_extended:time:int8
time_in:cstring:oid:int4 time_larger:time:time time_le:time:time time_lt:time:time
time_mi_interval:time:interval time_mi_time:time:time time_ne:time:time time_out:time
time_pl_interval:time:interval time_send:time time_smaller:time:time timedate_pl:time:date
timestamp_cmp:timestamp:timestamp timestamp_cmp_date:timestamp:date
timestamp_cmp_timestamptz:timestamp:timestamptz timestamp_eq_date:timestamp:date
timestamp_eq_timestamptz:timestamp:timestamptz timestamp_ge_date:timestamp:date
timestamp_ge_timestamptz:timestamp:timestamptz timestamp_gt_date:timestamp:date
timestamp_gt_timestamptz:timestamp:timestamptz timestamp_hash:timestamp
timestamp_hash_extended:timestamp:int8 timestamp_in:cstring:oid:int4
timestamp_le_date:timestamp:date timestamp_le_timestamptz:timestamp:timestamptz
timestamp_lt_date:timestamp:date timestamp_lt_timestamptz:timestamp:timestamptz
timestamp_mi_interval:timestamp:interval timestamp_ne_date:timestamp:date
timestamp_ne_timestamptz:timestamp:timestamptz timestamp_out:timestamp
timestamp_pl_interval:timestamp:interval timestamptypmodin:any timestamptypmodout:int4
timestamptz_cmp:timestamptz:timestamptz timestamptz_cmp_date:timestamptz:date
timestamptz_cmp_timestamp:timestamptz:timestamp timestamptz_eq_date:timestamptz:date
timestamptz_eq_timestamp:timestamptz:timestamp timestamptz_ge_date:timestamptz:date
timestamptz_ge_timestamp:timestamptz:timestamp timestamptz_gt_date:timestamptz:date
timestamptz_gt_timestamp:timestamptz:timestamp timestamptz_hash:timestamptz
timestamptz_hash_extended:timestamptz:int8 timestamptz_in:cstring:oid:int4
timestamptz_le_date:timestamptz:date timestamptz_le_timestamp:timestamptz:timestamp
timestamptz_lt_date:timestamptz:date timestamptz_lt_timestamp:timestamptz:timestamp
timestamptz_mi_interval:timestamptz:interval timestamptz_ne_date:timestamptz:date
timestamptz_ne_timestamp:timestamptz:timestamp timestamptz_out:timestamptz
timestamptz_pl_interval:timestamptz:interval timestamptztypmodin:any timestamptztypmodout:int4
timetypmodin:any timetypmodout:int4 timetz_cmp:timetz:timetz timetz_eq:timetz:timetz
timetz_ge:timetz:timetz timetz_gt:timetz:timetz timetz_hash:timetz timetz_hash_extended:timetz:int8
timetz_in:cstring:oid:int4 timetz_larger:timetz:timetz timetz_le:timetz:timetz
timetz_lt:timetz:timetz timetz_mi_interval:timetz:interval timetz_ne:timetz:timetz timetz_out:timetz
timetz_pl_interval:timetz:interval timetz_send:timetz timetz_smaller:timetz:timetz
timetzdate_pl:timetz:date timetztypmodin:any timetztypmodout:int4 trigger_out:trigger
ts_match_qv:tsquery:tsvector ts_match_tq:text:tsquery ts_match_tt:text:text
ts_match_vq:tsvector:tsquery tsm_handler_in:cstring tsm_handler_out:tsm_handler
tsq_mcontained:tsquery:tsquery tsq_mcontains:tsquery:tsquery tsquery_and:tsquery:tsquery
tsquery_cmp:tsquery:tsquery tsquery_eq:tsquery:tsquery tsquery_ge:tsquery:tsquery
tsquery_gt:tsquery:tsquery tsquery_le:tsquery:tsquery tsquery_lt:tsquery:tsquery
tsquery_ne:tsquery:tsquery tsquery_not:tsquery tsquery_or:tsquery:tsquery tsqueryin:cstring
tsqueryout:tsquery tsquerysend:tsquery tsrange_subdiff:timestamp:timestamp
tstzrange_subdiff:timestamptz:timestamptz tsvector_cmp:tsvector:tsvector
tsvector_concat:tsvector:tsvector tsvector_eq:tsvector:tsvector tsvector_ge:tsvector:tsvector
tsvector_gt:tsvector:tsvector tsvector_le:tsvector:tsvector tsvector_lt:tsvector:tsvector
tsvector_ne:tsvector:tsvector tsvectorin:cstring tsvectorout:tsvector tsvectorsend:tsvector
txid_snapshot_in:cstring txid_snapshot_out:txid_snapshot txid_snapshot_send:txid_snapshot
unknownin:cstring unknownout:unknown unknownsend:unknown uuid_cmp:uuid:uuid uuid_eq:uuid:uuid
uuid_ge:uuid:uuid uuid_gt:uuid:uuid uuid_hash:uuid uuid_hash_extended:uuid:int8 uuid_in:cstring
uuid_le:uuid:uuid uuid_lt:uuid:uuid uuid_ne:uuid:uuid uuid_out:uuid varbit_in:cstring:oid:int4
varbit_out:varbit varbit_send:varbit varbitcmp:varbit:varbit varbiteq:varbit:varbit
varbitge:varbit:varbit varbitgt:varbit:varbit varbitle:varbit:varbit varbitlt:varbit:varbit
varbitne:varbit:varbit varbittypmodin:any varbittypmodout:int4 varcharin:cstring:oid:int4
varcharout:varchar varcharsend:varchar varchartypmodin:any varchartypmodout:int4 void_in:cstring
void_out:void void_send:void xid8_larger:xid8:xid8 xid8_smaller:xid8:xid8 xid8cmp:xid8:xid8
xid8eq:xid8:xid8 xid8ge:xid8:xid8 xid8gt:xid8:xid8 xid8in:cstring xid8le:xid8:xid8 xid8lt:xid8:xid8
xid8ne:xid8:xid8 xid8out:xid8 xid8send:xid8 xideq:xid:xid xideqint4:xid:int4 xidin:cstring
xidneq:xid:xid xidneqint4:xid:int4 xidout:xid xidsend:xid xml_in:cstring xml_out:xml xml_send:xml
xmlconcat2:xml:xml xmltext:text
)";

using InternalSignatures = std::multimap<std::string, std::vector<std::string>>;

InternalSignatures ParseInternalFunctions() {
  InternalSignatures all;
  for (const auto entry : absl::StrSplit(kInternalFunctions, absl::ByAnyChar(" \n"))) {
    const std::vector<std::string> parts = absl::StrSplit(entry, ':');
    all.emplace(parts[0], std::vector(parts.begin() + 1, parts.end()));
  }
  return all;
}

bool FitsInternalParameter(TypeId argument, const std::string& parameter) {
  if (argument == TypeId::kUnknown || parameter == "any") return true;
  const std::optional<TypeId> type = parameter == "char" ? TypeId::kChar : TypeByName(parameter);
  return type.has_value() && CanCoerce(argument, *type, CastContext::kImplicit);
}

}  // namespace

bool CallsInternalFunction(const std::string& name, std::span<const TypeId> arguments) {
  static const auto* const signatures = new InternalSignatures(ParseInternalFunctions());
  const auto [first, last] = signatures->equal_range(name);
  return std::any_of(first, last, [arguments](const auto& signature) {
    return std::ranges::equal(arguments, signature.second, FitsInternalParameter);
  });
}

}  // namespace steno::sql
