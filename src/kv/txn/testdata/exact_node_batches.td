# The writes are in one range. The commit goes with the checks, and releases its locks itself.
seed rows=(a=6 t=3)
split t
node-batches
begin T
get T t
get T a lock=exclusive
put T a 7
advance 100
log
----
3
6
n1 r1: get t;
n1 r2: get t;
n1 r1: get a locking;

commit T
log
----
committed
n1: refresh a; refresh t; commit a=7, exactly;

# Its answer is lost. The repeated check fails over its own write, and the record tells the outcome.
begin T
multiget T a t
put T a 8
advance 100
fault next=(lose-answer)
commit T
----
7 3
committed

# The request is late, and the check fails meanwhile.
begin T
multiget T a t
put T a 9
other rows=(t=4)
advance 100
fault next=(late)
commit T
advance 1000
begin U
get U a
----
8 3
error: retry on t: another transaction changed what this one has read
8
