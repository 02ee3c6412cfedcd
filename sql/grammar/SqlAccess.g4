// Who may do what, beside roles and GRANT: policies, default privileges, what roles own. Words that
// are no tokens of their own are IDENT here, and the builder looks at them.
parser grammar SqlAccess;

createPolicy
  : word=IDENT name=colId K_ON table=qualifiedName (K_AS kind=IDENT)?
    (K_FOR command=(K_ALL | K_SELECT | K_INSERT | K_UPDATE | K_DELETE))?
    (K_TO roles=roleNames)? rows=policyRows
  ;

alterPolicy
  : word=IDENT name=colId K_ON table=qualifiedName
    (rename=K_RENAME K_TO newName=colId | (K_TO roles=roleNames)? rows=policyRows)
  ;

policyRows
  : (K_USING LPAREN visible=expr RPAREN)? (K_WITH K_CHECK LPAREN allowed=expr RPAREN)?
  ;

dropPolicy
  : word=IDENT exists=ifExists? name=colId K_ON table=qualifiedName behavior=dropBehavior?
  ;

defaultPrivileges
  : K_PRIVILEGES scope+=defaultScope*
    ( K_GRANT privileges=privilegeList K_ON object=defaultObject K_TO roles=granteeList
      (K_WITH withOption=K_GRANT K_OPTION)?
    | revoke=K_REVOKE (only=K_GRANT K_OPTION K_FOR)? privileges=privilegeList K_ON
      object=defaultObject K_FROM roles=granteeList behavior=dropBehavior?
    )
  ;

defaultScope
  : K_FOR (K_ROLE | K_USER) roles=roleNames
  | K_IN K_SCHEMA schemas=nameList
  ;

defaultObject
  : word=(K_TABLES | K_SEQUENCES | K_FUNCTIONS | K_ROUTINES | IDENT)
  ;

reassignStatement
  : word=IDENT K_OWNED K_BY roles=roleNames K_TO to=roleName
  ;
