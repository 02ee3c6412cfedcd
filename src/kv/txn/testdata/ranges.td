# Over several ranges a transaction reads one state. A stale route heals by the range's answer.
seed rows=(a=1 m=1 t=1)
split m t
begin T
get T m
multiget T a t
log
scan T a..z
scan T m..z
log
scan T a..z reverse
commit T
log
----
1
1 1
n1 r1: get m;
n1 r2: get m;
n1 r1: get a;
n1 r3: get t;
a=1 ... m
m=1 ... t
n1 r1: scan [a, m);
n1 r2: scan [m, t);
t=1 ... t
committed
n1 r3: scan [t, z);

# Writes and reads in one range: one proposal, which picks its time.
begin T
get T m lock=exclusive
put T m 2
put T n 2
commit T
log
locks
----
1
committed
n1 r2: get m locking;
n1 r2: commit m=2 n=2, reads m;
none

# Reads elsewhere: one proposal at exactly the time of the reads.
begin T
get T a
put T m 3
commit T
log
----
1
committed
n1 r1: get a;
n1 r2: commit m=3, exactly;

# Somebody has read the key since: the commit moves above it, as the other read still stands.
begin T
get T a
begin U
get U m
put T m 4
commit T
log
get U m
----
1
3
committed
n1 r1: get a;
n1 r2: get m;
n1 r2: commit m=4, exactly;
n1 r1: refresh a;
n1 r2: commit m=4, exactly;
3

# ... or it does not.
begin T
get T a
begin U
get U m
put T m 5
other rows=(a=2)
commit T
begin V
get V m
log
----
1
4
error: retry on a: another transaction changed what this one has read
4
n1 r2: get m;
n1 r1: get a;
n1 r2: get m;
n1 r2: commit m=5, exactly;
n1 r1: refresh a;
n1 r2: get m;

# Writes in several ranges: told once all stand, settled behind that.
begin T
get T a lock=exclusive
get T t lock=exclusive
put T a 7
put T m 7
put T t 7
commit T
log
advance 1100
log
intents
records
locks
begin U
multiget U a m t
----
2
1
committed
n1 r1: get a locking;
n1 r3: get t locking;
n1 r1: stage a=7, record of a m t;
n1 r2: stage m=7;
n1 r3: stage t=7;
n1 r1: committed a;
n1 r2: committed m;
n1 r3: committed t;
n1 r1: commit record at a;
n1 r2: commit intents m;
n1 r3: commit intents t;
n1 r1: forget record at a;
none
committed, forgotten
none
7 7 7

# A key that was read since moves all of it.
begin T
get T a
begin U
get U t
put T m 8
put T t 8
log
commit T
advance 1100
log
advance 10
begin V
multiget V m t
----
7
7
n1 r1: get a;
n1 r2: get m;
n1 r3: get t;
n1 r1: get a;
n1 r3: get t;
committed
n1 r2: stage m=8, record of m t;
n1 r3: stage t=8;
n1 r2: ask record at m;
n1 r1: refresh a;
n1 r2: stage m=8, record of m t;
n1 r3: stage t=8;
n1 r2: committed m;
n1 r3: committed t;
n1 r2: commit record at m;
n1 r3: commit intents t;
n1 r2: forget record at m;
8 8

# What was read has changed: nothing of it stays.
begin T
get T a
begin U
get U t
put T m 9
put T t 9
other rows=(a=9)
commit T
advance 10
log
intents
begin V
multiget V a m t
----
7
8
error: retry on a: another transaction changed what this one has read
n1 r2: get m;
n1 r3: get t;
n1 r1: get a;
n1 r3: get t;
n1 r2: stage m=9, record of m t;
n1 r3: stage t=9;
n1 r2: ask record at m;
n1 r1: refresh a;
n1 r2: abort record at m;
n1 r3: remove intents t;
none
9 8 8

# Locks are let go in all ranges, and kept alive there.
begin T
get T a lock=exclusive
get T t lock=exclusive
advance 2500
log
rollback T
locks
log
----
9
8
n1 r1: get a;
n1 r2: get m;
n1 r3: get t;
n1 r1: get a locking;
n1 r3: get t locking;
n1 r1: heartbeat;
n1 r3: heartbeat;
n1 r1: heartbeat;
n1 r3: heartbeat;
none
n1 r1: rollback;
n1 r3: rollback;

# What is read for its presence alone must be there, whatever its value.
begin T
get T a presence
put T m 10
put T t 10
advance 60
other rows=(a=10)
log
commit T
advance 1100
log
----
9
n1 r1: get a;
committed
n1 r1: get a;
n1 r2: stage m=10, record of m t;
n1 r3: stage t=10;
n1 r2: committed m;
n1 r3: committed t;
n1 r2: commit record at m;
n1 r3: commit intents t;
n1 r2: forget record at m;

begin T
get T a presence
begin U
get U a lock=exclusive
del U a
commit U
put T m 11
put T t 11
advance 60
commit T
advance 10
intents
begin V
multiget V m t
----
10
10
committed
error: retry on a: another transaction changed what this one has read
none
10 10

# A long read goes on while others write, in ranges that it has read and in those that it comes to.
seed rows=(a=1 m=1 t=1)
begin T
scan T a..z
other rows=(a=2 m=2 t=2)
scan T m..z
scan T t..z
commit T
----
a=1 ... m
m=1 n=2 ... t
t=1 end
committed
