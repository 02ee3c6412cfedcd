# A new cluster gets its replicas.
nodes 3
ranges 1 on=(1)
settle
----
2 moves, 1 ranges, replicas: 1 1 1

# A node that is down is waited for; one that is lost is replaced.
reset
nodes 4
ranges 1 on=(1 2 3)
node 3 down
plan
----
no orders

node 3 lost
plan
----
r1: add n4 for n3 (lost replica)

# Without a spare node the lost voter stays.
reset
nodes 3
ranges 1 on=(1 2 3)
node 3 lost
plan
----
no orders

# The range that is closer to losing its quorum goes first.
reset
nodes 6
ranges 1 on=(1 2 3 4 5) factor=5
ranges 1 on=(1 2 3)
node 3 lost
plan
----
r2: add n6 for n3 (lost replica)
r1: add n6 for n3 (lost replica)

# A full disk takes nothing, not even a repair.
reset
nodes 4
ranges 1 on=(1 2 3)
node 3 lost
node 4 full
plan
----
no orders

# A damaged node without a spare leaves the range, and then starts over in it.
reset
nodes 3
ranges 1 on=(1 2 3)
node 3 damaged
plan
----
r1: remove n3 (corrupt replica)

reset
nodes 3
ranges 1 on=(1 2)
node 3 damaged
plan
----
r1: add n3 (missing replica)

# But not while the range needs its log for a quorum.
reset
nodes 3
ranges 1 on=(1 2 3)
node 3 damaged
node 2 down
plan
----
no orders

# Two damaged nodes are rebuilt one after the other.
reset
nodes 3
ranges 2 on=(1 2 3)
node 2 damaged
node 3 damaged
plan
----
r1: remove n3 (corrupt replica)
r2: remove n3 (corrupt replica)

# Also if ranges have already dropped different ones.
reset
nodes 3
ranges 1 on=(1 2)
ranges 1 on=(1 3)
node 2 damaged
node 3 damaged
plan
----
r1: add n3 (missing replica)
r2: remove n3 (corrupt replica)

# A corrupt replica goes before its successor comes, so that it cannot send the snapshot.
reset
nodes 4
ranges 1 on=(1 2 3)
range 1 corrupt=1
plan
----
r1: remove n1 (corrupt replica)

# Three of six nodes are decommissioned.
reset
nodes 6
ranges 20 on=(1 2 3)
node 1 leaving
node 2 leaving
node 3 leaving
settle
----
60 moves, 20 ranges, replicas: 0 0 0 20 20 20

# A node that has joined a single one can leave again.
reset
nodes 2
ranges 1 on=(1 2)
node 2 leaving
plan
----
r1: remove n2 (decommission)

# Otherwise decommissioning never lowers the number of replicas.
reset
nodes 3
ranges 1 on=(1 2 3)
node 3 leaving
plan
----
no orders

# The factor goes up and down, and is limited by the number of nodes.
reset
nodes 4
ranges 1 on=(1 2 3) factor=5
ranges 1 on=(1 2 3) factor=1
settle
----
1 moves, 2 ranges, replicas: 2 1 1 1

# A replica leaves a full disk although it lags there.
reset
nodes 4
ranges 1 on=(1 2 3)
node 2 full disk=100
range 1 lagging=2
plan
----
r1: add n4 for n2 (disk space)

# A range that cannot commit gets no orders.
node 3 lost
plan
----
no orders
