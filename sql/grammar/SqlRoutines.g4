// Functions, procedures and aggregates, privileges on them and on languages, DO and CALL.
//
// Any word may be a name here, so some text matches several alternatives. The first one wins.
parser grammar SqlRoutines;

// WINDOW, SUPPORT and TRANSFORM are unsupported, whatever follows them.
createRoutine
  : kind=(K_FUNCTION | K_PROCEDURE) name=objectName parameters=parameterList result=routineResult?
    clauses+=routineClause* (body=routineBody | refused=(K_WINDOW | K_SUPPORT | K_TRANSFORM) .*?)?
  ;

parameterList
  : LPAREN (items+=routineParameter (COMMA items+=routineParameter)*)? RPAREN
  ;

// A parameterList that may also be an aggregate's.
argumentList
  : LPAREN
    ( STAR
    | (items+=routineParameter (COMMA items+=routineParameter)*)?
      (order=K_ORDER K_BY routineParameter (COMMA routineParameter)*)?
    )
    RPAREN
  ;

routineParameter
  : ( direction=parameterMode (type=routineType | name=colLabel type=routineType)
    | type=routineType
    | name=colLabel direction=parameterMode? type=routineType
    )
    ((K_DEFAULT | EQ) value=expr)?
  ;

parameterMode
  : word=K_IN out=K_OUT?
  | word=(K_OUT | K_INOUT | K_VARIADIC)
  ;

routineType
  : type=typeName (PERCENT column=K_TYPE)?
  ;

routineResult
  : K_RETURNS (K_TABLE columns=parameterList | setof=K_SETOF? type=routineType)
  ;

routineClause
  : K_LANGUAGE language=plainValue
  | K_AS source=SCONST (COMMA symbol=SCONST)?
  | shared=routineOption
  ;

// The clauses that ALTER also has.
routineOption
  : flag=routineFlagPhrase
  | word=(K_PARALLEL | K_COST | K_ROWS) value=plainValue
  | K_SET setting=routineSetting
  | K_RESET reset=colLabel
  ;

routineFlagPhrase
  : word=(K_IMMUTABLE | K_STABLE | K_VOLATILE | K_STRICT)
  | word=K_RETURNS K_NULL K_ON K_NULL K_INPUT
  | word=K_CALLED K_ON K_NULL K_INPUT
  | neg=K_NOT? word=K_LEAKPROOF
  | K_EXTERNAL? K_SECURITY word=(K_DEFINER | K_INVOKER)
  ;

// The builder checks that ZONE follows TIME, and that DEFAULT stands alone.
routineSetting
  : name=dottedName
    ( current=fromCurrentPhrase
    | assign=(K_TO | EQ | K_ZONE) values+=plainValue (COMMA values+=plainValue)*
    )
  ;

fromCurrentPhrase
  : K_FROM K_CURRENT
  ;

routineBody
  : K_RETURN value=expr
  | K_BEGIN K_ATOMIC tokensBeforeEnd K_END
  ;

// The statements of a body are kept as text, and parsed when the routine is compiled.
tokensBeforeEnd
  : (~(K_CASE | K_END) | K_CASE tokensBeforeEnd K_END)*
  ;

// The old syntax has no argument list: the argument is the option BASETYPE.
createAggregate
  : K_AGGREGATE name=objectName arguments=argumentList?
    LPAREN options+=aggregateOption (COMMA options+=aggregateOption)* RPAREN
  ;

// The option's name decides which kind of value it takes; the builder checks that. The token pass
// marks the options whose value is kept as text.
aggregateOption
  : name=colLabel (EQ (type=routineType | names=dottedName | value=plainValue))?
  | VERBATIM_OPTION EQ verbatim=tokensBeforeComma
  ;

tokensBeforeComma
  : ( ~(COMMA | SEMI | LPAREN | LPAREN_SELECT | RPAREN)
    | (LPAREN | LPAREN_SELECT) tokensBeforeComma (COMMA tokensBeforeComma)* RPAREN
    )*
  ;

routineKind
  : word=(K_FUNCTION | K_PROCEDURE | K_ROUTINE | K_AGGREGATE)
  ;

routineRef
  : name=objectName arguments=argumentList?
  ;

routineRefs
  : items+=routineRef (COMMA items+=routineRef)*
  ;

alterRoutine
  : kind=routineKind routine=routineRef
    ( change=renameOrOwnerPhrase to=colLabel
    | setSchemaPhrase to=colLabel
    | options+=routineOption+ K_RESTRICT?
    )
  ;

dropRoutine
  : kind=routineKind exists=ifExists? routines=routineRefs behavior=dropBehavior?
  ;

// The objects of GRANT and REVOKE that are code: routines and languages.
codeObject
  : kind=(K_FUNCTION | K_PROCEDURE | K_ROUTINE) routines=routineRefs
  | (K_LANGUAGE | K_ALL many=(K_PROCEDURES | K_ROUTINES) K_IN K_SCHEMA) names=labelList
  ;

codeGrantees
  : items+=codeGrantee (COMMA items+=codeGrantee)*
  ;

codeGrantee
  : group=K_GROUP? name=colLabel
  ;

grantOptionPhrase
  : K_WITH K_GRANT K_OPTION
  ;

grantedByPhrase
  : K_GRANTED K_BY
  ;

doStatement
  : K_DO (K_LANGUAGE languages+=plainValue)* source=SCONST (K_LANGUAGE languages+=plainValue)*
  ;

// The builder checks that the expression is a function call.
callStatement
  : K_CALL call=expr
  ;
