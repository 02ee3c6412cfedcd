# A transaction moves past a change of letters that it has not read.
seed rows=(a=AA b=AA w=1)
begin T
get T a columns=x-
other rows=(a=AB w=2)
get T w lock=exclusive
put T w 3
commit T
log
----
AA
2
committed
n1: get a;
n1: get w locking;
n1: refresh, of a x-;
n1: get w locking;
n1: commit w=3, reads w, of a x-;

# The letters of several reads add up.
begin T
get T a columns=x-
multiget T a b columns=-x
other rows=(a=AC w=4)
get T w lock=exclusive
log
----
AB
AB AA
error: retry on a: another transaction changed what this one has read
n1: get a;
n1: get a; get b;
n1: get w locking;
n1: refresh, of a xx, of b -x;
n1: rollback;

# A key counts as a whole once it is locked or scanned.
begin T
multiget T a b columns=x-
get T a lock=exclusive columns=x-
scan T b..c
put T a BC
commit T
log
----
AC AA
AC
b=AA end
committed
n1: get a; get b;
n1: get a locking;
n1: scan [b, c);
n1: commit a=BC, reads a [b, c);

# Keys that were not used drop out.
begin T
multiget T a b columns=x-
use T unused=(b)
put T w 5
commit T
log
----
BC AA
committed
n1: get a; get b;
n1: commit w=5, reads none, of a x-;

# At REPEATABLE READ the whole row counts, as in PostgreSQL.
begin T level=rr
get T a columns=x-
other rows=(a=BD)
get T a lock=exclusive
log
----
BC
error: retry on a: another transaction changed what this one has read
n1: get a;
n1: get a locking;
n1: refresh a;
n1: rollback;

# A commit over ranges validates the letters in their own range.
split m
begin T
get T a columns=x-
get T w
advance 100
other rows=(a=BE)
put T w 6
commit T
begin U
get U a columns=-x
get U w
advance 100
other rows=(a=BF)
put U w 7
commit U
----
BD
5
committed
BE
6
error: retry on a: another transaction changed what this one has read
