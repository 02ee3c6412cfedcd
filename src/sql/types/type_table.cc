// The built-in types, as `select ... from pg_type order by oid` of PostgreSQL 15 lists them.
#include <algorithm>
#include <iterator>

#include "sql/types/added_types.h"
#include "sql/types/bit_string.h"
#include "sql/types/hstore.h"
#include "sql/types/lsn.h"
#include "sql/types/network/mac_address.h"
#include "sql/types/network/network.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"
#include "sql/types/range/range.h"
#include "sql/types/text/citext.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/text_search.h"
#include "sql/types/type.h"
#include "sql/types/type_ops.h"

namespace steno::sql {
namespace {

using T = TypeId;
using C = TypeCategory;

constexpr TypeInfo kTypes[] = {
    // clang-format off
    {T::kBool, "bool", "boolean", 1, true, 'c', 'p', 'b', C::kBoolean, true, T::kInvalid, T::kBoolArray},
    {T::kBytea, "bytea", "bytea", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, T::kByteaArray},
    {T::kChar, "char", "\"char\"", 1, true, 'c', 'p', 'b', C::kInternal, false, T::kInvalid, T::kCharArray},
    {T::kName, "name", "name", 64, false, 'c', 'p', 'b', C::kString, false, T::kChar, T::kNameArray},
    {T::kInt8, "int8", "bigint", 8, true, 'd', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kInt8Array},
    {T::kInt2, "int2", "smallint", 2, true, 's', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kInt2Array},
    {T::kInt2Vector, "int2vector", "int2vector", -1, false, 'i', 'p', 'b', C::kArray, false, T::kInt2, T::kInt2VectorArray},
    {T::kInt4, "int4", "integer", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kInt4Array},
    {T::kRegProc, "regproc", "regproc", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegProcArray},
    {T::kText, "text", "text", -1, false, 'i', 'x', 'b', C::kString, true, T::kInvalid, T::kTextArray},
    {T::kOid, "oid", "oid", 4, true, 'i', 'p', 'b', C::kNumeric, true, T::kInvalid, T::kOidArray},
    {T::kTid, "tid", "tid", 6, false, 's', 'p', 'b', C::kUser, false, T::kInvalid, T::kTidArray},
    {T::kXid, "xid", "xid", 4, true, 'i', 'p', 'b', C::kUser, false, T::kInvalid, T::kXidArray},
    {T::kCid, "cid", "cid", 4, true, 'i', 'p', 'b', C::kUser, false, T::kInvalid, T::kCidArray},
    {T::kOidVector, "oidvector", "oidvector", -1, false, 'i', 'p', 'b', C::kArray, false, T::kOid, T::kOidVectorArray},
    {kDdlCommandType, "pg_ddl_command", "pg_ddl_command", 8, true, 'd', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kJson, "json", "json", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, T::kJsonArray},
    {T::kPgNodeTree, "pg_node_tree", "pg_node_tree", -1, false, 'i', 'x', 'b', C::kInternal, false, T::kInvalid, T::kInvalid},
    {T::kJsonArray, "_json", "json[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kJson, T::kInvalid},
    {kPointType, "point", "point", 16, false, 'd', 'p', 'b', kGeometricCategory, false, T::kFloat8, T{1017}, &kShapeOps},
    {kLsegType, "lseg", "lseg", 32, false, 'd', 'p', 'b', kGeometricCategory, false, kPointType, T{1018}, &kShapeOps},
    {kPathType, "path", "path", -1, false, 'd', 'x', 'b', kGeometricCategory, false, T::kInvalid, T{1019}, &kShapeOps},
    {kBoxType, "box", "box", 32, false, 'd', 'p', 'b', kGeometricCategory, false, kPointType, T{1020}, &kShapeOps},
    {kPolygonType, "polygon", "polygon", -1, false, 'd', 'x', 'b', kGeometricCategory, false, T::kInvalid, T{1027}, &kShapeOps},
    {kLineType, "line", "line", 24, false, 'd', 'p', 'b', kGeometricCategory, false, T::kFloat8, T{629}, &kShapeOps},
    {T{629}, "_line", "line[]", -1, false, 'd', 'x', 'b', C::kArray, false, kLineType, T::kInvalid},
    {kCidrType, "cidr", "cidr", -1, false, 'i', 'm', 'b', kNetworkCategory, false, T::kInvalid, kCidrArrayType, &kNetworkOps},
    {kCidrArrayType, "_cidr", "cidr[]", -1, false, 'i', 'x', 'b', C::kArray, false, kCidrType, T::kInvalid},
    {T::kFloat4, "float4", "real", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kFloat4Array},
    {T::kFloat8, "float8", "double precision", 8, true, 'd', 'p', 'b', C::kNumeric, true, T::kInvalid, T::kFloat8Array},
    {T::kUnknown, "unknown", "unknown", -2, false, 'c', 'p', 'p', C::kUnknown, false, T::kInvalid, T::kInvalid},
    {kCircleType, "circle", "circle", 24, false, 'd', 'p', 'b', kGeometricCategory, false, T::kInvalid, T{719}, &kShapeOps},
    {T{719}, "_circle", "circle[]", -1, false, 'd', 'x', 'b', C::kArray, false, kCircleType, T::kInvalid},
    {kMac8Type, "macaddr8", "macaddr8", 8, false, 'i', 'p', 'b', C::kUser, false, T::kInvalid, kMac8ArrayType, &kMacAddressOps},
    {kMac8ArrayType, "_macaddr8", "macaddr8[]", -1, false, 'i', 'x', 'b', C::kArray, false, kMac8Type, T::kInvalid},
    {kMoneyType, "money", "money", 8, true, 'd', 'p', 'b', C::kNumeric, false, T::kInvalid, T{791}},
    {T{791}, "_money", "money[]", -1, false, 'd', 'x', 'b', C::kArray, false, kMoneyType, T::kInvalid},
    {kMacType, "macaddr", "macaddr", 6, false, 'i', 'p', 'b', C::kUser, false, T::kInvalid, kMacArrayType, &kMacAddressOps},
    {kInetType, "inet", "inet", -1, false, 'i', 'm', 'b', kNetworkCategory, true, T::kInvalid, kInetArrayType, &kNetworkOps},
    {T::kBoolArray, "_bool", "boolean[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kBool, T::kInvalid},
    {T::kByteaArray, "_bytea", "bytea[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kBytea, T::kInvalid},
    {T::kCharArray, "_char", "\"char\"[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kChar, T::kInvalid},
    {T::kNameArray, "_name", "name[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kName, T::kInvalid},
    {T::kInt2Array, "_int2", "smallint[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kInt2, T::kInvalid},
    {T::kInt2VectorArray, "_int2vector", "int2vector[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kInt2Vector, T::kInvalid},
    {T::kInt4Array, "_int4", "integer[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kInt4, T::kInvalid},
    {T::kRegProcArray, "_regproc", "regproc[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegProc, T::kInvalid},
    {T::kTextArray, "_text", "text[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kText, T::kInvalid},
    {T::kTidArray, "_tid", "tid[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kTid, T::kInvalid},
    {T::kXidArray, "_xid", "xid[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kXid, T::kInvalid},
    {T::kCidArray, "_cid", "cid[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kCid, T::kInvalid},
    {T::kOidVectorArray, "_oidvector", "oidvector[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kOidVector, T::kInvalid},
    {T::kBpcharArray, "_bpchar", "character[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kBpchar, T::kInvalid},
    {T::kVarcharArray, "_varchar", "character varying[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kVarchar, T::kInvalid},
    {T::kInt8Array, "_int8", "bigint[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kInt8, T::kInvalid},
    {T{1017}, "_point", "point[]", -1, false, 'd', 'x', 'b', C::kArray, false, kPointType, T::kInvalid},
    {T{1018}, "_lseg", "lseg[]", -1, false, 'd', 'x', 'b', C::kArray, false, kLsegType, T::kInvalid},
    {T{1019}, "_path", "path[]", -1, false, 'd', 'x', 'b', C::kArray, false, kPathType, T::kInvalid},
    {T{1020}, "_box", "box[]", -1, false, 'd', 'x', 'b', C::kArray, false, kBoxType, T::kInvalid},
    {T::kFloat4Array, "_float4", "real[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kFloat4, T::kInvalid},
    {T::kFloat8Array, "_float8", "double precision[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kFloat8, T::kInvalid},
    {T{1027}, "_polygon", "polygon[]", -1, false, 'd', 'x', 'b', C::kArray, false, kPolygonType, T::kInvalid},
    {T::kOidArray, "_oid", "oid[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kOid, T::kInvalid},
    {T::kAclItem, "aclitem", "aclitem", 12, false, 'i', 'p', 'b', C::kUser, false, T::kInvalid, T::kAclItemArray},
    {T::kAclItemArray, "_aclitem", "aclitem[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kAclItem, T::kInvalid},
    {kMacArrayType, "_macaddr", "macaddr[]", -1, false, 'i', 'x', 'b', C::kArray, false, kMacType, T::kInvalid},
    {kInetArrayType, "_inet", "inet[]", -1, false, 'i', 'x', 'b', C::kArray, false, kInetType, T::kInvalid},
    {T::kBpchar, "bpchar", "character", -1, false, 'i', 'x', 'b', C::kString, false, T::kInvalid, T::kBpcharArray},
    {T::kVarchar, "varchar", "character varying", -1, false, 'i', 'x', 'b', C::kString, false, T::kInvalid, T::kVarcharArray},
    {T::kDate, "date", "date", 4, true, 'i', 'p', 'b', C::kDateTime, false, T::kInvalid, T::kDateArray},
    {T::kTime, "time", "time without time zone", 8, true, 'd', 'p', 'b', C::kDateTime, false, T::kInvalid, T::kTimeArray},
    {T::kTimestamp, "timestamp", "timestamp without time zone", 8, true, 'd', 'p', 'b', C::kDateTime, false, T::kInvalid, T::kTimestampArray},
    {T::kTimestampArray, "_timestamp", "timestamp without time zone[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kTimestamp, T::kInvalid},
    {T::kDateArray, "_date", "date[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kDate, T::kInvalid},
    {T::kTimeArray, "_time", "time without time zone[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kTime, T::kInvalid},
    {T::kTimestampTz, "timestamptz", "timestamp with time zone", 8, true, 'd', 'p', 'b', C::kDateTime, true, T::kInvalid, T::kTimestampTzArray},
    {T::kTimestampTzArray, "_timestamptz", "timestamp with time zone[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kTimestampTz, T::kInvalid},
    {T::kInterval, "interval", "interval", 16, false, 'd', 'p', 'b', C::kTimespan, true, T::kInvalid, T::kIntervalArray},
    {T::kIntervalArray, "_interval", "interval[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kInterval, T::kInvalid},
    {T::kNumericArray, "_numeric", "numeric[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kNumeric, T::kInvalid},
    {T::kCstringArray, "_cstring", "cstring[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kCstring, T::kInvalid},
    {T::kTimeTz, "timetz", "time with time zone", 12, false, 'd', 'p', 'b', C::kDateTime, false, T::kInvalid, T::kTimeTzArray},
    {T::kTimeTzArray, "_timetz", "time with time zone[]", -1, false, 'd', 'x', 'b', C::kArray, false, T::kTimeTz, T::kInvalid},
    {kBitType, "bit", "bit", -1, false, 'i', 'x', 'b', kBitCategory, false, T::kInvalid, kBitArrayType, &kBitStringOps},
    {kBitArrayType, "_bit", "bit[]", -1, false, 'i', 'x', 'b', C::kArray, false, kBitType, T::kInvalid},
    {kVarbitType, "varbit", "bit varying", -1, false, 'i', 'x', 'b', kBitCategory, true, T::kInvalid, kVarbitArrayType, &kBitStringOps},
    {kVarbitArrayType, "_varbit", "bit varying[]", -1, false, 'i', 'x', 'b', C::kArray, false, kVarbitType, T::kInvalid},
    {T::kNumeric, "numeric", "numeric", -1, false, 'i', 'm', 'b', C::kNumeric, false, T::kInvalid, T::kNumericArray},
    {kRefcursorType, "refcursor", "refcursor", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, T{2201}},
    {T{2201}, "_refcursor", "refcursor[]", -1, false, 'i', 'x', 'b', C::kArray, false, kRefcursorType, T::kInvalid},
    {T::kRegProcedure, "regprocedure", "regprocedure", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegProcedureArray},
    {T::kRegOper, "regoper", "regoper", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegOperArray},
    {T::kRegOperator, "regoperator", "regoperator", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegOperatorArray},
    {T::kRegClass, "regclass", "regclass", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegClassArray},
    {T::kRegType, "regtype", "regtype", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegTypeArray},
    {T::kRegProcedureArray, "_regprocedure", "regprocedure[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegProcedure, T::kInvalid},
    {T::kRegOperArray, "_regoper", "regoper[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegOper, T::kInvalid},
    {T::kRegOperatorArray, "_regoperator", "regoperator[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegOperator, T::kInvalid},
    {T::kRegClassArray, "_regclass", "regclass[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegClass, T::kInvalid},
    {T::kRegTypeArray, "_regtype", "regtype[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegType, T::kInvalid},
    {T::kRecord, "record", "record", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kRecordArray},
    {T::kCstring, "cstring", "cstring", -2, false, 'c', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kCstringArray},
    {T::kAny, "any", "\"any\"", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kAnyArray, "anyarray", "anyarray", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kVoid, "void", "void", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kTrigger, "trigger", "trigger", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kInternal, "internal", "internal", 8, true, 'd', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kAnyElement, "anyelement", "anyelement", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kRecordArray, "_record", "record[]", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kRecord, T::kInvalid},
    {T::kAnyNonArray, "anynonarray", "anynonarray", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kUuid, "uuid", "uuid", 16, false, 'c', 'p', 'b', C::kUser, false, T::kInvalid, T::kUuidArray},
    {T::kUuidArray, "_uuid", "uuid[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kUuid, T::kInvalid},
    {kLsnType, "pg_lsn", "pg_lsn", 8, true, 'd', 'p', 'b', C::kUser, false, T::kInvalid, kLsnArrayType, &kLsnOps},
    {kLsnArrayType, "_pg_lsn", "pg_lsn[]", -1, false, 'd', 'x', 'b', C::kArray, false, kLsnType, T::kInvalid},
    {T::kAnyEnum, "anyenum", "anyenum", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {kTsVectorType, "tsvector", "tsvector", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, kTsVectorArrayType, &kTsVectorOps},
    {kTsQueryType, "tsquery", "tsquery", -1, false, 'i', 'p', 'b', C::kUser, false, T::kInvalid, kTsQueryArrayType, &kTsQueryOps},
    {kTsVectorArrayType, "_tsvector", "tsvector[]", -1, false, 'i', 'x', 'b', C::kArray, false, kTsVectorType, T::kInvalid},
    {kTsQueryArrayType, "_tsquery", "tsquery[]", -1, false, 'i', 'x', 'b', C::kArray, false, kTsQueryType, T::kInvalid},
    {kRegConfigType, "regconfig", "regconfig", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, kRegConfigArrayType},
    {kRegConfigArrayType, "_regconfig", "regconfig[]", -1, false, 'i', 'x', 'b', C::kArray, false, kRegConfigType, T::kInvalid},
    {kRegDictionaryType, "regdictionary", "regdictionary", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, kRegDictionaryArrayType},
    {kRegDictionaryArrayType, "_regdictionary", "regdictionary[]", -1, false, 'i', 'x', 'b', C::kArray, false, kRegDictionaryType, T::kInvalid},
    {T::kJsonb, "jsonb", "jsonb", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, T::kJsonbArray},
    {T::kJsonbArray, "_jsonb", "jsonb[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kJsonb, T::kInvalid},
    {kAnyRange, "anyrange", "anyrange", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {kEventTriggerType, "event_trigger", "event_trigger", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {kInt4Range, "int4range", "int4range", -1, false, 'i', 'x', 'r', kRangeCategory, false, T::kInvalid, ArrayOfRange(kInt4Range), &kRangeOps},
    {ArrayOfRange(kInt4Range), "_int4range", "int4range[]", -1, false, 'i', 'x', 'b', C::kArray, false, kInt4Range, T::kInvalid},
    {kNumRange, "numrange", "numrange", -1, false, 'i', 'x', 'r', kRangeCategory, false, T::kInvalid, ArrayOfRange(kNumRange), &kRangeOps},
    {ArrayOfRange(kNumRange), "_numrange", "numrange[]", -1, false, 'i', 'x', 'b', C::kArray, false, kNumRange, T::kInvalid},
    {kTsRange, "tsrange", "tsrange", -1, false, 'd', 'x', 'r', kRangeCategory, false, T::kInvalid, ArrayOfRange(kTsRange), &kRangeOps},
    {ArrayOfRange(kTsRange), "_tsrange", "tsrange[]", -1, false, 'd', 'x', 'b', C::kArray, false, kTsRange, T::kInvalid},
    {kTstzRange, "tstzrange", "tstzrange", -1, false, 'd', 'x', 'r', kRangeCategory, false, T::kInvalid, ArrayOfRange(kTstzRange), &kRangeOps},
    {ArrayOfRange(kTstzRange), "_tstzrange", "tstzrange[]", -1, false, 'd', 'x', 'b', C::kArray, false, kTstzRange, T::kInvalid},
    {kDateRange, "daterange", "daterange", -1, false, 'i', 'x', 'r', kRangeCategory, false, T::kInvalid, ArrayOfRange(kDateRange), &kRangeOps},
    {ArrayOfRange(kDateRange), "_daterange", "daterange[]", -1, false, 'i', 'x', 'b', C::kArray, false, kDateRange, T::kInvalid},
    {kInt8Range, "int8range", "int8range", -1, false, 'd', 'x', 'r', kRangeCategory, false, T::kInvalid, ArrayOfRange(kInt8Range), &kRangeOps},
    {ArrayOfRange(kInt8Range), "_int8range", "int8range[]", -1, false, 'd', 'x', 'b', C::kArray, false, kInt8Range, T::kInvalid},
    {T::kJsonPath, "jsonpath", "jsonpath", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, T::kJsonPathArray},
    {T::kJsonPathArray, "_jsonpath", "jsonpath[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kJsonPath, T::kInvalid},
    {T::kRegNamespace, "regnamespace", "regnamespace", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegNamespaceArray},
    {T::kRegNamespaceArray, "_regnamespace", "regnamespace[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegNamespace, T::kInvalid},
    {T::kRegRole, "regrole", "regrole", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegRoleArray},
    {T::kRegRoleArray, "_regrole", "regrole[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegRole, T::kInvalid},
    {T::kRegCollation, "regcollation", "regcollation", 4, true, 'i', 'p', 'b', C::kNumeric, false, T::kInvalid, T::kRegCollationArray},
    {T::kRegCollationArray, "_regcollation", "regcollation[]", -1, false, 'i', 'x', 'b', C::kArray, false, T::kRegCollation, T::kInvalid},
    {kInt4Multirange, "int4multirange", "int4multirange", -1, false, 'i', 'x', 'm', kRangeCategory, false, T::kInvalid, T{6150}, &kMultirangeOps},
    {kNumMultirange, "nummultirange", "nummultirange", -1, false, 'i', 'x', 'm', kRangeCategory, false, T::kInvalid, T{6151}, &kMultirangeOps},
    {kTsMultirange, "tsmultirange", "tsmultirange", -1, false, 'd', 'x', 'm', kRangeCategory, false, T::kInvalid, T{6152}, &kMultirangeOps},
    {kTstzMultirange, "tstzmultirange", "tstzmultirange", -1, false, 'd', 'x', 'm', kRangeCategory, false, T::kInvalid, T{6153}, &kMultirangeOps},
    {kDateMultirange, "datemultirange", "datemultirange", -1, false, 'i', 'x', 'm', kRangeCategory, false, T::kInvalid, T{6155}, &kMultirangeOps},
    {kInt8Multirange, "int8multirange", "int8multirange", -1, false, 'd', 'x', 'm', kRangeCategory, false, T::kInvalid, T{6157}, &kMultirangeOps},
    {kAnyMultirange, "anymultirange", "anymultirange", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {kAnyCompatibleMultirange, "anycompatiblemultirange", "anycompatiblemultirange", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kAnyCompatible, "anycompatible", "anycompatible", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T::kAnyCompatibleArray, "anycompatiblearray", "anycompatiblearray", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {kAnyCompatibleNonArray, "anycompatiblenonarray", "anycompatiblenonarray", 4, true, 'i', 'p', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {kAnyCompatibleRange, "anycompatiblerange", "anycompatiblerange", -1, false, 'd', 'x', 'p', C::kPseudo, false, T::kInvalid, T::kInvalid},
    {T{6150}, "_int4multirange", "int4multirange[]", -1, false, 'i', 'x', 'b', C::kArray, false, kInt4Multirange, T::kInvalid},
    {T{6151}, "_nummultirange", "nummultirange[]", -1, false, 'i', 'x', 'b', C::kArray, false, kNumMultirange, T::kInvalid},
    {T{6152}, "_tsmultirange", "tsmultirange[]", -1, false, 'd', 'x', 'b', C::kArray, false, kTsMultirange, T::kInvalid},
    {T{6153}, "_tstzmultirange", "tstzmultirange[]", -1, false, 'd', 'x', 'b', C::kArray, false, kTstzMultirange, T::kInvalid},
    {T{6155}, "_datemultirange", "datemultirange[]", -1, false, 'i', 'x', 'b', C::kArray, false, kDateMultirange, T::kInvalid},
    {T{6157}, "_int8multirange", "int8multirange[]", -1, false, 'd', 'x', 'b', C::kArray, false, kInt8Multirange, T::kInvalid},
    {kCitextType, "citext", "citext", -1, false, 'i', 'x', 'b', C::kString, false, T::kInvalid, kCitextArrayType},
    {kCitextArrayType, "_citext", "citext[]", -1, false, 'i', 'x', 'b', C::kArray, false, kCitextType, T::kInvalid},
    {kHstoreType, "hstore", "hstore", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, kHstoreArrayType, &kHstoreOps},
    {kHstoreArrayType, "_hstore", "hstore[]", -1, false, 'i', 'x', 'b', C::kArray, false, kHstoreType, T::kInvalid},
    {kLtreeType, "ltree", "ltree", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, kLtreeArrayType, &kLtreeOps},
    {kLtreeArrayType, "_ltree", "ltree[]", -1, false, 'i', 'x', 'b', C::kArray, false, kLtreeType, T::kInvalid},
    {kLqueryType, "lquery", "lquery", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, kLqueryArrayType, &kLtreeQueryOps},
    {kLqueryArrayType, "_lquery", "lquery[]", -1, false, 'i', 'x', 'b', C::kArray, false, kLqueryType, T::kInvalid},
    {kLtxtqueryType, "ltxtquery", "ltxtquery", -1, false, 'i', 'x', 'b', C::kUser, false, T::kInvalid, kLtxtqueryArrayType, &kLtreeQueryOps},
    {kLtxtqueryArrayType, "_ltxtquery", "ltxtquery[]", -1, false, 'i', 'x', 'b', C::kArray, false, kLtxtqueryType, T::kInvalid},
    {kVectorType, "vector", "vector", -1, false, 'i', 'e', 'b', C::kUser, false, T::kInvalid, kVectorArrayType, &kVectorOps},
    {kVectorArrayType, "_vector", "vector[]", -1, false, 'i', 'x', 'b', C::kArray, false, kVectorType, T::kInvalid},
    {kHalfvecType, "halfvec", "halfvec", -1, false, 'i', 'e', 'b', C::kUser, false, T::kInvalid, kHalfvecArrayType, &kVectorOps},
    {kHalfvecArrayType, "_halfvec", "halfvec[]", -1, false, 'i', 'x', 'b', C::kArray, false, kHalfvecType, T::kInvalid},
    {kSparsevecType, "sparsevec", "sparsevec", -1, false, 'i', 'e', 'b', C::kUser, false, T::kInvalid, kSparsevecArrayType, &kVectorOps},
    {kSparsevecArrayType, "_sparsevec", "sparsevec[]", -1, false, 'i', 'x', 'b', C::kArray, false, kSparsevecType, T::kInvalid},
    // clang-format on
};

constexpr TypeInfo kEnumInfo = {T::kInvalid, "",  "",       4,     true,        'i',
                                'p',         'e', C::kEnum, false, T::kInvalid, T::kInvalid};
constexpr TypeInfo kCompositeInfo = {
    T::kInvalid, "", "", -1, false, 'd', 'x', 'c', C::kComposite, false, T::kInvalid, T::kInvalid};
constexpr TypeInfo kOwnRangeInfo = {
    T::kInvalid,    "",    "",          -1,          false,     'd', 'x', 'r',
    kRangeCategory, false, T::kInvalid, T::kInvalid, &kRangeOps};
constexpr TypeInfo kOwnMultirangeInfo = {
    T::kInvalid,    "",    "",          -1,          false,          'd', 'x', 'm',
    kRangeCategory, false, T::kInvalid, T::kInvalid, &kMultirangeOps};
constexpr TypeInfo kOwnArrayInfo = {T::kInvalid, "",  "",        -1,    false,       'i',
                                    'x',         'b', C::kArray, false, T::kInvalid, T::kInvalid};

}  // namespace

std::span<const TypeInfo> AllTypes() {
  return kTypes;
}

const TypeInfo* FindType(TypeId id) {
  if (IsOwnType(id)) {
    if (IsEnum(id)) return &kEnumInfo;
    if (IsOwnRangeId(id)) {
      if (IsRange(id)) return &kOwnRangeInfo;
      if (IsMultirange(id)) return &kOwnMultirangeInfo;
      if (!IsRange(EnumOf(id)) && !IsMultirange(EnumOf(id))) return nullptr;
    }
    return IsComposite(id) ? &kCompositeInfo : &kOwnArrayInfo;
  }
  id = Uncollated(id);
  const auto* it =
      std::lower_bound(std::begin(kTypes), std::end(kTypes), id,
                       [](const TypeInfo& info, TypeId wanted) { return info.id < wanted; });
  return it != std::end(kTypes) && it->id == id ? it : nullptr;
}

}  // namespace steno::sql
