// SQL/JSON. None of its words is reserved: src/sql/parser/json_tokens.cc makes the JSON_ tokens
// only inside calls that have such clauses. A call without any is an ordinary function call.
//
// All functions share one list of clauses. The builder checks which a function takes, and their
// order.
parser grammar SqlJson;

jsonCall
  : name=JSON_CALL
    ( LPAREN (items+=jsonItem (COMMA items+=jsonItem)*)? order=orderBy?
    | LPAREN_SELECT body=query format=jsonFormat?
    )
    clauses+=jsonClause* close=RPAREN
    (K_FILTER LPAREN K_WHERE filter=expr RPAREN)? (K_OVER over=overClause)?
  ;

jsonItem
  : first=jsonValue (pair=(COLON | K_VALUE) second=jsonValue)?
  ;

jsonValue
  : value=expr format=jsonFormat?
  ;

jsonFormat
  : JSON_FORMAT IDENT (K_ENCODING encoding=colId)?
  ;

jsonClause
  : passing=jsonPassing
  | K_RETURNING type=typeName format=jsonFormat?
  | with=(K_WITH | K_WITHOUT) kind=IDENT? K_ARRAY? JSON_WRAPPER
  | quotes=IDENT JSON_QUOTES (K_ON scalar=IDENT string=IDENT)?
  | behavior=jsonBehavior K_ON event=(IDENT | K_NULL)
  | unique=jsonUnique
  ;

jsonPassing
  : JSON_PASSING values+=jsonValue K_AS names+=colLabel (COMMA values+=jsonValue K_AS names+=colLabel)*
  ;

jsonBehavior
  : word=K_DEFAULT value=expr
  | word=(K_NULL | K_TRUE | K_FALSE | K_UNKNOWN)
  | word=IDENT kind=(K_ARRAY | IDENT)?
  ;

// The first token is WITH or WITHOUT.
jsonUnique
  : JSON_UNIQUE K_UNIQUE JSON_KEYS?
  ;

jsonTest
  : IS_JSON kind=JSON_KIND? unique=jsonUnique?
  ;

jsonTable
  : JSON_TABLE_CALL LPAREN document=jsonValue COMMA path=expr (K_AS name=colId)?
    passing=jsonPassing? columns=jsonColumns clauses+=jsonClause* RPAREN
  ;

jsonColumns
  : JSON_COLUMNS LPAREN items+=jsonColumn (COMMA items+=jsonColumn)* RPAREN
  ;

jsonColumn
  : name=colId
    ( K_FOR K_ORDINALITY
    | type=typeName (format=jsonFormat | exists=K_EXISTS)? (JSON_PATH path=SCONST)?
      clauses+=jsonClause*
    )
  | JSON_NESTED JSON_PATH? path=SCONST (K_AS name=colId)? nested=jsonColumns
  ;
