// Publications and subscriptions.
parser grammar SqlReplication;

createPublication
  : K_PUBLICATION name=colLabel (K_FOR (all=K_ALL K_TABLES | objects=publishedObjects))?
    (K_WITH options=definitionList)?
  ;

alterPublication
  : K_PUBLICATION name=colLabel
    ( change=renameOrOwnerPhrase to=colLabel
    | verb=(K_ADD | K_DROP | K_SET) objects=publishedObjects
    | K_SET options=definitionList
    )
  ;

dropPublication
  : K_PUBLICATION exists=ifExists? names=labelList dropBehavior?
  ;

publishedObjects
  : items+=publishedObject (COMMA items+=publishedObject)*
  ;

// An object without a prefix is of the same kind as the previous one. The builder checks that the
// first has a prefix, and that a schema is a single word.
publishedObject
  : (schemas=K_TABLES K_IN K_SCHEMA | table=K_TABLE)? target=publishedTable
  ;

publishedTable
  : only=K_ONLY? name=objectName STAR? (LPAREN columns=labelList RPAREN)?
    (K_WHERE LPAREN filter=expr RPAREN)?
  ;

createSubscription
  : K_SUBSCRIPTION name=colLabel K_CONNECTION connection=SCONST K_PUBLICATION publications=labelList
    (K_WITH options=definitionList)?
  ;

alterSubscription
  : K_SUBSCRIPTION name=colLabel
    ( verb=(K_ENABLE | K_DISABLE)
    | verb=K_CONNECTION connection=SCONST
    | verb=(K_SET | K_SKIP) options=definitionList
    | change=renameOrOwnerPhrase to=colLabel
    | list=changePublicationsPhrase publications=labelList (K_WITH options=definitionList)?
    | refreshPublicationsPhrase (K_WITH options=definitionList)?
    )
  ;

changePublicationsPhrase
  : word=(K_SET | K_ADD | K_DROP) K_PUBLICATION
  ;

refreshPublicationsPhrase
  : K_REFRESH K_PUBLICATION
  ;

dropSubscription
  : K_SUBSCRIPTION exists=ifExists? name=colLabel dropBehavior?
  ;
