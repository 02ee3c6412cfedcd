# A slow commit in one range is one request, in which the range validates up to the floor.
seed rows=(a=1 b=1)
begin T
get T a
advance 60
put T b 2
commit T
log
----
1
committed
n1: get a;
n1: commit b=2, reads a, from the floor;

# At format 8 the gateway validates the reads itself, and then commits at exactly that time.
format 8
begin T
get T a
advance 60
put T b 3
commit T
log
----
1
committed
n1: get a;
n1: refresh a;
n1: commit b=3, exactly;

# A changed read fails it there too.
begin T
get T a
advance 60
other rows=(a=2)
put T b 4
commit T
----
1
error: retry on a: another transaction changed what this one has read
