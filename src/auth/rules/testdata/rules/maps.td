# Identities and the roles that they may log in as.
ident
m /^(.*)@corp$ \1
m boss@corp root
m lead +staff
m /^ci /^test_
m any all
m one "all"
other eve root
----
1 | m | /^(.*)@corp$ | \1
2 | m | boss@corp | root
3 | m | lead | +staff
4 | m | /^ci | /^test_
5 | m | any | all
6 | m | one | all
7 | other | eve | root

map ann ann
----
yes

map ann Ann
----
no

map ann ann map=m
----
no

map ann ann map=missing
----
no

map ann@corp ann map=m
----
yes

map ann@corp.evil ann map=m
----
no

map eve root map=m
----
no

# A captured text is no keyword, group or pattern.
map all@corp ann map=m
----
no

map +staff@corp ann map=m of=staff
----
no

map /.@corp ann map=m
----
no

map "ci\n" test_1 map=m
----
no

map ci7 test_1 map=m
----
yes

map lead ann map=m
----
needs the role

map lead ann map=m of=staff
----
yes

map lead ann map=m of=ann
----
no

map any ann map=m
----
yes

map one ann map=m
----
no

# A token reaches a superuser only by a line with its name, which needs no catalog.
map boss@corp root token map=m
----
yes

map root@corp root token map=m
----
needs the role

map root@corp root token superuser map=m of=root
----
no

map any root token superuser map=m of=root
----
no

map lead dba token superuser map=m of=staff
----
no

map ci test_1 token superuser map=m of=test_1
----
no

map root root token superuser of=root
----
no

map ann@corp ann token map=m of=ann
----
yes

# A group takes its longest text, and not the first alternative. One that takes no part maps nothing.
ident
m /^(app|app_ro)_ \1
m /^(x)?@ app\1
----
1 | m | /^(app|app_ro)_ | \1
2 | m | /^(x)?@ | app\1

map app_1 app map=m
----
yes

map app_ro_1 app map=m
----
no

map app_ro_1 app_ro map=m
----
yes

map @ app map=m
----
no
