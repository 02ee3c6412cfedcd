# A node that is about to end hands leadership over. Its successor serves at once, although lease_until
# lies ahead of every clock, and writes above what the old leader has read.
group 3
pause 1600
elect 1
tick
commit c1 at=1 txn=a put=(x=1)
get g1 at=1 txn=b k=y ts=1900
leave 1
state
get g2 at=1 txn=b k=y
commit c2 at=leader txn=c put=(y=2)
get g3 at=leader txn=d k=y
----
c1: committed @1700+
g1: none
1: follows, applied 3
2: follows, applied 3
3: leads, serves, applied 4
g2: refused: NotLeaseholder(3)
c2: committed @1900+
g3: 2 @1900+

# The transfer does not widen a reader's uncertainty interval.
get g4 at=leader txn=d k=x ts=1690
----
g4: none

# It does not ask for leadership again, whoever else is gone.
cut 2
cut 3
tick times=40
state
----
1: follows, applied 4
2: follows, applied 4
3: follows, applied 5

# Who could not serve is not chosen, however much it has.
group 3
pause 1600
elect 1
tick
leave 1 not-to=(3)
state
----
1: follows, applied 2
2: leads, serves, applied 3
3: follows, applied 2

# A clock that is so far behind that it may not take that time in waits for it.
group 3
pause 1600
elect 1
tick
clock 2 ms=-900
clock 3 ms=-900
get g5 at=1 txn=a k=x
leave 1
state
tick times=10
state
----
g5: none
1: follows, applied 2
2: follows, applied 2
3: leads, applied 3
1: follows, applied 3
2: follows, applied 3
3: leads, serves, applied 3

# What a clock says that cannot be relied on is nothing to begin at: the successor inherits lease_until.
group 3
pause 1600
elect 1
tick
refuse 1 why="the clock is off"
tick
state
tick times=20
state
----
1: follows, applied 2
2: follows, applied 2
3: leads, applied 3
1: follows, applied 3
2: follows, applied 3
3: leads, serves, applied 3
