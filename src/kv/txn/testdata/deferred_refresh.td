# A move past a newer version skips the rows that are locked and written. The commit checks them.
seed rows=(a=1 m=1 t=1)
split m t
begin T
hide T
get T a lock=exclusive
put T a 2
other rows=(m=5)
get T m lock=exclusive
put T m 6
commit T
log
----
1
5
committed
n1 r1: get a locking;
n1 r1: get m locking;
n1 r2: get m locking;
n1 r2: get m locking;
n1 r1: refresh, seen a;
n1 r1: stage a=2, record of a m;
n1 r2: stage m=6;
n1 r1: committed a;
n1 r2: committed m;

# The lock was lost and the row has changed: the commit fails.
advance 1000
begin T
hide T
get T a lock=exclusive
put T a 3
lose-locks
other rows=(a=7 m=7)
get T m lock=exclusive
put T m 8
commit T
----
2
7
error: retry on a: another transaction changed what this one has read

# So does the first read that a client may see, even of the transaction's own write.
advance 1000
begin T
hide T
get T a lock=exclusive
put T a 3
lose-locks
other rows=(a=9 m=9)
get T m lock=exclusive
put T m 10
show T
get T m
----
7
9
error: retry on a: another transaction changed what this one has read

# A row that was only read fails the statement itself.
advance 1000
begin T
hide T
get T t
other rows=(m=11 t=11)
get T m lock=exclusive
----
1
error: retry on t: another transaction changed what this one has read
