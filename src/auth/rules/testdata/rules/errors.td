# Whatever is not supported makes the file invalid.
hba
local all all peer
host,hostssl all all all reject
host all all
host all all all
host all all all trust
host all all example.com reject
host all all 10/8 reject
host all all 10.0.0.0/33 reject
host all all 10.0.0.0/ reject
host all all 10.0.0.1 reject
host all all 10.0.0.1 ffff:: reject
host all all ::ffff:10.0.0.0/104 reject
host all @admins all reject
include other.conf
host all "ann all reject
host all "" all reject
host all /( all reject
hostnossl all all all scram-sha-256
host all all all cert
hostssl all all all cert clientcert=verify-ca
hostssl all all all cert clientname=DN
hostssl all all all cert map=a map=b
hostssl all all all cert map=
hostssl all all all scram-sha-256 map=a
host all all all oauth issuer=i jwt_audiences=a jwt_jwks_path=/k
host all all all oauth issuer=i/.well-known/x scope=s jwt_audiences=a jwt_jwks_path=/k
host all all all oauth issuer=i scope=s jwt_audiences=a jwt_jwks_path=/k delegate_ident_mapping=1
host all all all jwt jwt_audiences=a jwt_jwks_path=/k
host all all all jwt jwt_issuers=i,j jwt_audiences=a jwt_jwks_path=/k
host all all all jwt jwt_issuers=i jwt_audiences=" , " jwt_jwks_path=/k
host all all all jwt jwt_issuers=i jwt_audiences=a
host all all all jwt jwt_issuers=i jwt_audiences=a jwt_jwks_path=k
host all all all jwt jwt_issuers=i jwt_audiences=a jwt_jwks_url=http://i/k
host all all all jwt jwt_issuers=i jwt_audiences=a jwt_jwks_url=https://u:p@i/k
----
1 | connection type "local" is not supported; use host or hostssl
2 | multiple values specified for connection type
3 | end-of-line before IP address
4 | end-of-line before authentication method
5 | authentication method "trust" is not supported; use scram-sha-256, cert, oauth, jwt or reject
6 | "example.com" is no IP address; host names, samehost and samenet are not supported
7 | "10/8" is no IP address; host names, samehost and samenet are not supported
8 | address "10.0.0.0/33" needs a valid CIDR length or netmask
9 | address "10.0.0.0/" needs a valid CIDR length or netmask
10 | address "10.0.0.1" needs a valid CIDR length or netmask
11 | address "10.0.0.1" needs a valid CIDR length or netmask
12 | write "::ffff:10.0.0.0/104" as an IPv4 address
13 | including a file with @ is not supported
14 | include is not supported
15 | unterminated quotes
16 | empty name
17 | invalid regular expression "(": parentheses () not balanced
18 | TLS is mandatory, so hostnossl supports only reject
19 | a client certificate needs the type hostssl
20 | invalid value for clientcert: "verify-ca"
21 | only clientname=CN is supported
22 | option "map" is repeated
23 | option "map" has no value
24 | option "map" is not supported for method scram-sha-256
25 | method oauth needs the options issuer and scope
26 | issuer must be the identifier in the tokens, not a discovery URL
27 | option "delegate_ident_mapping" is not supported for method oauth
28 | method jwt needs the option jwt_issuers
29 | option "j" is not in name=value format; put a list in quotes
30 | a token needs the option jwt_audiences
31 | a token needs either jwt_jwks_path or jwt_jwks_url
32 | path "k" is not absolute
33 | jwt_jwks_url must begin with https://
34 | jwt_jwks_url must not contain a user name or password

hba
----
the file has no rules

ident
m ann
m ann ann bob
m ann,bob ann
m /^a \1
----
1 | expected a map name, an identity and a role
2 | expected a map name, an identity and a role
3 | expected a map name, an identity and a role
4 | \1 needs parentheses in the regular expression
