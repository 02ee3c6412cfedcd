# A scan that was announced needs no request of its own, and shows what was written since.
seed rows=(a=1 b=2 c=3 n=4 o=5)
begin T
scan T a..b
prefetch T b..d
log
----
a=1 end
n1: scan [a, b);
n1: scan [b, d);

put T bb 9
scan T b..d
log
----
b=2 bb=9 c=3 end

# What was only prefetched need not stand until the commit; what was then scanned has to.
begin U
scan U a..b
prefetch U n..p
put U x 1
begin V
scan V a..b
prefetch V n..p
scan V n..p
put V y 1
other rows=(n=6)
begin W
multiget W x y
commit U
commit V
----
a=1 end
a=1 end
n=4 o=5 end
- -
committed
error: retry on n: another transaction changed what this one has read

# After the timestamp has moved, the prefetched rows are old.
begin X
scan X a..b
prefetch X n..p
other rows=(c=7 o=7)
get X c lock=exclusive
scan X n..p
----
a=1 end
7
n=6 o=7 end

# So are they after a bulk write.
begin Y
scan Y a..b
prefetch Y p..r
bulk Y rows=(q=1)
scan Y p..r
----
a=1 end
written
q=1 end
