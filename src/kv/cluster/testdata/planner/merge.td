# Small, idle neighbors merge pairwise.
nodes 3
ranges 5 on=(1 2 3) mergeable
plan
----
r2: freeze (merge)
r4: freeze (merge)

settle
----
0 moves, 1 ranges, replicas: 1 1 1

# Large, hot and kept ones do not, nor those with different factors.
reset
nodes 3
ranges 2 on=(1 2 3) mib=200 mergeable
ranges 2 on=(1 2 3) load=100 mergeable
ranges 2 on=(1 2 3)
ranges 1 on=(1) factor=1 mergeable
settle
----
0 moves, 7 ranges, replicas: 7 6 6

# The smaller range first moves to the nodes of the larger.
reset
nodes 6
ranges 1 on=(1 2 3)
ranges 1 on=(4 5 6) mib=50 mergeable
plan
----
r1: add n4 for n1 (merge)

settle
----
3 moves, 1 ranges, replicas: 0 0 0 1 1 1

# A merge waits until every replica has flushed the freeze.
reset
nodes 3
ranges 2 on=(1 2 3) mergeable
range 2 frozen-for=0 flushed=(1 2)
plan
----
no orders

range 2 flushed=3
plan
----
r1: merge (merge)

# After some seconds the left range aborts it.
later 5
plan
----
r1: bump (abort merge)

# The right range thaws only once the left one has moved on.
range 1 generation=1
plan
----
r2: bump (thaw)

# This right range was merged, and the boundary made again: it must stay frozen.
range 1 generation=3 neighbor=7
plan
----
no orders

# A full disk could not flush the freeze.
reset
nodes 3
ranges 2 on=(1 2 3) mergeable
node 3 full
plan
----
no orders
