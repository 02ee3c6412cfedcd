// Operators, casts, and text search configurations and dictionaries.
//
// The token pass renames the words that only these statements have: OPERATOR_KIND, SEARCH_KIND (TEXT,
// before SEARCH and the kind of object) and MAPPING_WORD.
parser grammar SqlOperators;

createDefinition
  : OPERATOR_KIND op=anyOperator attributes=attributeList
  | K_CAST cast=castRef (K_WITH (inout=K_INOUT | K_FUNCTION function=routineRef) | K_WITHOUT K_FUNCTION)
    (K_AS context=colLabel)?
  | kind=searchKind name=objectName attributes=attributeList
  ;

alterDefinition
  : OPERATOR_KIND op=operatorRef
    (owner=K_OWNER K_TO to=colLabel | K_SET K_SCHEMA to=colLabel | K_SET attributes=attributeList)
  | kind=searchKind name=objectName
    ( (rename=K_RENAME K_TO | owner=K_OWNER K_TO | K_SET K_SCHEMA) to=colLabel
    | attributes=attributeList
    | mapping=mappingChange
    )
  ;

mappingChange
  : verb=K_ADD MAPPING_WORD K_FOR kinds=labelList K_WITH names+=objectName (COMMA names+=objectName)*
  | verb=K_ALTER MAPPING_WORD
    ( K_FOR kinds=labelList K_WITH names+=objectName (COMMA names+=objectName)*
    | (K_FOR kinds=labelList)? replace=K_REPLACE names+=objectName K_WITH names+=objectName
    )
  | verb=K_DROP MAPPING_WORD exists=ifExists? K_FOR kinds=labelList
  ;

dropDefinition
  : ( OPERATOR_KIND exists=ifExists? ops+=operatorRef (COMMA ops+=operatorRef)*
    | K_CAST exists=ifExists? cast=castRef
    | kind=searchKind exists=ifExists? names+=objectName (COMMA names+=objectName)*
    )
    behavior=dropBehavior?
  ;

definitionRef
  : OPERATOR_KIND op=operatorRef
  | K_CAST cast=castRef
  | kind=searchKind name=objectName
  ;

searchKind
  : SEARCH_KIND colLabel word=colLabel
  ;

// The left type of a prefix operator is the word NONE.
operatorRef
  : op=anyOperator LPAREN left=typeName COMMA right=typeName RPAREN
  ;

castRef
  : LPAREN source=typeName K_AS target=typeName RPAREN
  ;

attributeList
  : LPAREN items+=attributeItem (COMMA items+=attributeItem)* RPAREN
  ;

attributeItem
  : colLabel EQ (op=anyOperator | OPERATOR_CALL LPAREN op=anyOperator RPAREN)
  | plain=aggregateOption
  ;
