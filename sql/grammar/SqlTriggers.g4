// Triggers.
parser grammar SqlTriggers;

createTrigger
  : constraint=K_CONSTRAINT? K_TRIGGER name=colLabel timing=triggerTimingPhrase
    events+=triggerEvent (K_OR events+=triggerEvent)* K_ON table=objectName
    (K_FROM from=objectName)? attributes+=deferralPhrase*
    (K_REFERENCING transitions+=transitionTable*)?
    (K_FOR K_EACH? level=(K_ROW | K_STATEMENT))? (K_WHEN LPAREN condition=expr RPAREN)?
    K_EXECUTE (K_FUNCTION | K_PROCEDURE) function=objectName
    LPAREN (args+=plainValue (COMMA args+=plainValue)*)? RPAREN
  ;

triggerTimingPhrase
  : word=(K_BEFORE | K_AFTER)
  | word=K_INSTEAD K_OF
  ;

triggerEvent
  : word=(K_INSERT | K_DELETE | K_TRUNCATE)
  | word=K_UPDATE (K_OF columns=labelList)?
  ;

deferralPhrase
  : attribute=constraintAttribute
  ;

transitionTable
  : age=(K_OLD | K_NEW) kind=(K_TABLE | K_ROW) as=K_AS? name=colLabel
  ;

alterTrigger
  : K_TRIGGER name=colLabel K_ON table=objectName K_RENAME K_TO newName=colLabel
  ;

dropTrigger
  : K_TRIGGER exists=ifExists? name=colLabel K_ON table=objectName behavior=dropBehavior?
  ;

// ALTER TABLE with ENABLE or DISABLE TRIGGER as its only action. alterRelation matches that too, so
// alterStatement lists this rule first.
enableTrigger
  : K_TABLE exists=ifExists? only=K_ONLY? change=enableTriggerPhrase
  ;

// Only this action allows a reserved word as the table's name. The phrase includes the name, so
// that with any other action the error is reported there.
enableTriggerPhrase
  : table=objectName STAR? verb=(K_ENABLE | K_DISABLE) firing=(K_ALWAYS | K_REPLICA)?
    K_TRIGGER name=colLabel
  ;

// The token pass renames the word EVENT of these statements to EVENT_KIND.
createEventTrigger
  : EVENT_KIND K_TRIGGER name=colLabel K_ON event=colLabel
    (K_WHEN filters+=eventFilter (K_AND filters+=eventFilter)*)?
    K_EXECUTE (K_FUNCTION | K_PROCEDURE) function=objectName LPAREN RPAREN
  ;

eventFilter
  : variable=colLabel K_IN LPAREN values=stringList RPAREN
  ;

alterEventTrigger
  : EVENT_KIND K_TRIGGER name=colLabel
    ( verb=K_ENABLE firing=(K_ALWAYS | K_REPLICA)?
    | verb=K_DISABLE
    | K_RENAME K_TO newName=colLabel
    | K_OWNER K_TO role=roleName
    )
  ;

dropEventTrigger
  : EVENT_KIND K_TRIGGER exists=ifExists? names=labelList dropBehavior?
  ;
