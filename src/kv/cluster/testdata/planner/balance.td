# New nodes get their share.
nodes 6
ranges 40 on=(1 2 3)
settle
----
57 moves, 40 ranges, replicas: 21 21 21 19 19 19

# One range is not worth moving.
reset
nodes 6
ranges 1 on=(1 2 3)
plan
----
no orders

# The counts are even here, but the hot ranges are all on the same nodes.
reset
nodes 6
ranges 4 on=(1 2 3) load=200
ranges 4 on=(4 5 6)
plan
----
r1: add n4 for n3 (load)
r4: add n5 for n2 (load)
r3: add n6 for n1 (load)
r2: add n4 for n3 (load)
r8: add n3 for n4 (replica count)
r5: add n1 for n6 (replica count)
r6: add n2 for n5 (replica count)
r7: add n3 for n4 (replica count)

settle
----
12 moves, 8 ranges, replicas: 4 4 4 4 4 4

# Likewise the large ones.
reset
nodes 6
ranges 4 on=(1 2 3) mib=400
ranges 4 on=(4 5 6)
plan
----
r1: add n4 for n3 (bytes)
r4: add n5 for n2 (bytes)
r3: add n6 for n1 (bytes)
r2: add n4 for n3 (bytes)
r8: add n3 for n4 (replica count)
r5: add n1 for n6 (replica count)
r6: add n2 for n5 (replica count)
r7: add n3 for n4 (replica count)

# A disk that fills up gives data away, but not to another full one.
reset
nodes 5
ranges 1 on=(1 2 3) mib=100
node 2 disk=90
node 4 disk=82
plan
----
r1: add n5 for n2 (disk space)

# A small range leaves only a disk that takes no more writes.
reset
nodes 4
ranges 1 on=(1 2 3)
node 2 disk=90
plan
----
no orders

node 2 full disk=98
plan
----
r1: add n4 for n2 (disk space)

# A range gets a replica on its clients' node, and keeps it.
reset
nodes 4
ranges 1 on=(1 2 3) gateway=4
plan
----
r1: add n4 for n1 (clients)

settle
----
1 moves, 1 ranges, replicas: 0 1 1 1

# The lease that it may have followed stays there, although other nodes have two replicas fewer.
reset
nodes 7
ranges 1 on=(4 5 6)
ranges 1 on=(1 2 3) gateway=4
settle
----
1 moves, 2 ranges, replicas: 0 1 1 2 1 1 0

# But one gateway does not attract more than its share.
reset
nodes 9
ranges 30 on=(1 2 3) gateway=9
settle
----
60 moves, 30 ranges, replicas: 10 10 10 10 10 10 9 9 12
