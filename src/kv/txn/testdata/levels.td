# REPEATABLE READ: what others have changed since does not matter.
seed rows=(a=1 b=1 c=1)
begin T level=rr
get T a
other rows=(a=2)
get T a
get T b lock=exclusive
put T b 5
log
commit T
log
----
1
1
1
n1: get a;
n1: get a;
n1: get b locking;
committed
n1: commit b=5, reads none, seen b;

# Unless it is to be written: the transaction saw the row before.
begin T level=rr
get T a
other rows=(a=3)
get T a lock=exclusive
commit T
----
2
error: retry on a: another transaction changed what this one has read
error: retry on a: another transaction changed what this one has read

# Write skew is allowed, as in PostgreSQL.
begin T level=rr
begin U level=rr
get T a
get T b
get U a
get U b
get T a lock=exclusive
get U b lock=exclusive
put T a 0
put U b 0
commit T
commit U
----
3
5
3
5
3
5
committed
committed

# A constraint sees what is there now.
begin T level=rr
get T a
other rows=(new=1)
get T new
get T new lock=exclusive newest
get T new
----
0
-
1
-

# What was absent when it was looked at may have been there before.
begin T level=rr
get T a
put T k 1
get T k lock=exclusive newest
commit T
----
0
1
committed

# READ COMMITTED: each statement sees what has committed before it.
begin T level=rc
get T a
other rows=(a=4)
get T a
view T
get T a
----
0
0
4

# A statement that meets a newer row after it has read runs again; the lock stays.
begin T level=rc
scan T a..c
other rows=(b=7)
get T b lock=exclusive
locks
view T
scan T a..c
get T b lock=exclusive
put T b 8
log
commit T
log
----
a=4 b=0 end
error: old view on b: another transaction changed what this one has read
b: T
a=4 b=7 end
7
n1: get a;
n1: get a locking;
n1: refresh a;
n1: rollback;
n1: get a;
n1: get b;
n1: get a;
n1: get b;
n1: get a locking;
n1: get b locking;
n1: commit a=0, reads none, seen a;
n1: commit b=0, reads none, seen b;
n1: get a;
n1: get new;
n1: get new locking;
n1: get new;
n1: rollback;
n1: get a;
n1: get k locking;
n1: commit k=1, reads none, seen k;
n1: get a;
n1: get a;
n1: get a;
n1: scan [a, c);
n1: get b locking;
n1: refresh [a, c);
n1: scan [a, c);
n1: get b locking;
committed
n1: commit b=8, reads none, locked b;

# Nobody can change what was locked, so later versions of other rows do not matter.
begin T level=rc
get T a lock=exclusive
view T
other rows=(c=9)
get T c lock=exclusive
put T c 10
commit T
----
4
9
committed

# A cursor goes on in its own view.
begin T level=rc
view T keep=V
get T a
view T
other rows=(a=5)
get T a
to-view T V
get T a
view T
get T a
----
4
5
4
5

# Two who both have a row locked, as the first lost his lock with the lease, and write others: the
# first finds the lock taken.
begin T level=rc
get T a lock=exclusive
view T
get T b
lose-locks
begin U level=rc
get U a lock=exclusive
view U
get U c
put U b 1
put T c 1
log
commit T
log
commit U
----
5
8
5
10
n1: get a locking;
n1: get c locking;
n1: commit c=10, reads none, locked a c;
n1: get a;
n1: get a;
n1: get a;
n1: get a;
n1: get a locking;
n1: get b;
n1: get a locking;
n1: get c;
error: retry on a: another transaction changed what this one has read
n1: commit c=1, reads none, locked a;
n1: get a locking;
n1: rollback;
committed

# Whoever has lost his locks takes them again, and goes on if all is as it was.
begin T level=rc
get T a lock=exclusive
view T
get T b
lose-locks
put T c 2
log
commit T
log
locks
----
5
1
n1: commit b=1, reads none, locked a;
n1: get a locking;
n1: get b;
committed
n1: commit c=2, reads none, locked a;
n1: get a locking;
n1: refresh a;
n1: refresh b;
n1: commit c=2, reads none, locked a;
none

begin T level=rc
get T a lock=exclusive
view T
get T b
lose-locks
other rows=(b=11)
put T c 2
commit T
----
5
1
error: retry on a: another transaction changed what this one has read

# Without writes the locks are proven all the same, where several statements have read.
begin T level=rc
get T a lock=exclusive
log
commit T
log
begin T level=rc
get T a lock=exclusive
view T
get T b
log
commit T
log
----
5
n1: get a locking;
n1: get b;
n1: commit c=2, reads none, locked a;
n1: get a locking;
n1: refresh a;
n1: refresh b;
n1: rollback;
n1: get a locking;
committed
n1: rollback;
5
11
n1: get a locking;
n1: get b;
committed
n1: refresh, locked a;
n1: rollback;

# What a constraint has looked for has to stay away until the commit.
begin T level=rc
scan T x..y newest
view T
get T a
put T a 1
other rows=(x1=1)
begin U
get U a
commit T
----
end
5
5
error: retry on x1: another transaction changed what this one has read

begin T level=rc
scan T u..v newest
view T
scan T u..v newest
put T a 1
log
commit T
log
----
end
end
n1: scan [x, y);
n1: get a;
n1: get a;
n1: refresh [x, y);
n1: commit a=1, reads [x, y);
n1: scan [u, v);
n1: scan [u, v);
committed
n1: commit a=1, reads [u, v);

# What its reader has not looked at of that may change.
begin T level=rc
scan T m..n newest
use T nothing
put T a 1
other rows=(m1=1)
log
commit T
log
----
end
n1: scan [m, n);
committed
n1: commit a=1, reads none;

# Guards are proven by version.
begin T level=rc
guard T schema
get T a
view T
get T b
put T b 1
other rows=(schema=2)
commit T
----
1
11
error: retry on schema: another transaction changed what this one has read

# Over several ranges locks are proven before anything is written.
split b
begin T level=rc
get T a lock=exclusive
view T
get T c lock=exclusive
put T a 20
put T c 20
log
commit T
advance 1100
log
----
1
2
n1: guard schema get a;
n1: get b;
n1: commit b=1, reads none, seen schema;
n1 r1: get a locking;
n1 r1: get c locking;
n1 r2: get c locking;
committed
n1 r1: refresh, locked a;
n1 r2: refresh, locked c;
n1 r1: stage a=20, record of a c;
n1 r2: stage c=20;
n1 r1: committed a;
n1 r2: committed c;
n1 r1: commit record at a;
n1 r2: commit intents c;
n1 r1: forget record at a;

begin T level=rc
get T a lock=exclusive
get T c lock=exclusive
put T a 21
put T c 21
other rows=(c=30)
commit T
get T a
----
20
20
error: retry on c: another transaction changed what this one has read
error: internal: the transaction has ended already

# Also where nothing was read since, and the commit is a statement of its own.
begin T level=rc
get T a
scan T p..q newest
put T a 1
other rows=(p1=1)
advance 1100
view T
commit T
----
20
end
error: retry on p1: another transaction changed what this one has read

# The same where what is written lies in several ranges.
split m
begin T level=rc
get T a lock=exclusive
view T
get T b
lose-locks
put T c 3
put T z 3
log
commit T
advance 1100
log
locks
----
20
11
n1 r1: get a locking;
n1 r2: get c locking;
n1 r1: refresh, locked a;
n1 r2: refresh, locked c;
n1 r1: get a locking;
n1 r2: get c locking;
n1 r1: rollback;
n1 r2: rollback;
n1 r1: get a;
n1 r2: scan [p, q);
n1 r2: refresh [p, q);
n1 r1: get a locking;
n1 r2: get b;
committed
n1 r1: refresh, locked a;
n1 r1: get a locking;
n1 r1: refresh a;
n1 r2: refresh b;
n1 r1: refresh, locked a;
n1 r2: commit c=3 z=3, exactly;
n1 r2: stage c=3, record of c z;
n1 r3: stage z=3;
n1 r2: committed c;
n1 r3: committed z;
n1 r1: rollback;
n1 r2: commit record at c;
n1 r3: commit intents z;
n1 r2: forget record at c;
none

begin T level=rc
get T a lock=exclusive
view T
get T b
lose-locks
other rows=(a=6)
put T c 4
put T z 4
commit T
locks
----
20
11
error: retry on a: another transaction changed what this one has read
none
