// MERGE. The token pass makes MERGE_INTO of the word where INTO follows; MATCHED is no token of its
// own, and the builder looks at it.
parser grammar SqlMerge;

mergeStatement
  : MERGE_INTO K_INTO table=relationExpr alias=updateAlias?
    K_USING source=tableRef K_ON condition=expr whens+=mergeWhen+
    (K_RETURNING returning=returningList)?
  ;

mergeWhen
  : K_WHEN neg=K_NOT? matched=IDENT (K_BY side=IDENT)? (K_AND condition=expr)? K_THEN
    ( upd=K_UPDATE K_SET sets+=assignment (COMMA sets+=assignment)*
    | del=K_DELETE
    | ins=mergeInsert
    | K_DO K_NOTHING
    )
  ;

mergeInsert
  : K_INSERT (LPAREN columns+=targetColumn (COMMA columns+=targetColumn)* RPAREN)?
    (K_OVERRIDING overriding=(K_SYSTEM | K_USER) K_VALUE)?
    (K_VALUES row=valuesRow | K_DEFAULT K_VALUES)
  ;
