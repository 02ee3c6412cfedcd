# An old transaction checks its reads and writes its intents with one request for the node.
seed rows=(a=1 m=1 t=1)
split m t
node-batches
begin T
multiget T a m t
log
----
1 1 1
n1 r1: get a; get m; get t;
n1 r1: get a;
n1 r2: get m;
n1 r3: get t;

put T a 2
put T m 2
advance 100
commit T
log
----
committed
n1: refresh a; refresh m; refresh t; stage a=2, record of a m; stage m=2;
n1: committed a; committed m;

# A check fails in a range that was only read: nothing is written, and the record is aborted.
advance 1000
begin T
get T t
put T a 3
put T m 3
other rows=(t=2)
advance 100
commit T
intents
----
1
error: retry on t: another transaction changed what this one has read
none

# The answer is lost. The checks and the intents are sent again, range by range.
advance 1000
begin T
get T t
put T a 4
put T m 4
advance 100
fault next=(lose-answer)
commit T
advance 1000
begin U
multiget U a m
----
2
committed
4 4

# A split separates a check from its intent. The check still counts.
begin T
get T p
put T a 5
put T m 5
split o
other rows=(p=1)
advance 100
commit T
begin U
multiget U a m
----
-
error: retry on p: another transaction changed what this one has read
4 4

# A recent transaction needs no checks, and commits although its read has changed.
advance 1000
begin T
get T t
put T a 6
put T m 6
other rows=(t=3)
commit T
----
2
committed
