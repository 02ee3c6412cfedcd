# The empty range ahead of a load goes to the least used nodes.
nodes 6
ranges 1 on=(1 2 3) mib=100
ranges 1 on=(1 2 3)
load 2 mib=100
plan
----
r2: add n4 for n1 (bulk load)

settle
----
3 moves, 2 ranges, replicas: 1 1 1 1 1 1

# An earlier load counts before a report shows its bytes.
reset
nodes 6
ranges 2 on=(1 2 3)
ranges 2 on=(4 5 6)
load 3 mib=100 placed
load 4 mib=100
plan
----
r4: add n1 for n4 (bulk load)

# If no node is less used, the load need not wait.
reset
nodes 6
ranges 1 on=(1 2 3) mib=100
ranges 1 on=(4 5 6) mib=100
ranges 1 on=(4 5 6)
load 3 mib=100
plan
----
r3: placed

# Nor does it wait for nodes that are full, down or busy.
reset
nodes 6
ranges 1 on=(1 2 3) mib=100
ranges 1 on=(1 2 3)
ranges 1 on=(6 4 5) load=400
node 4 disk=82
node 5 down
load 2 mib=100
plan
----
r2: placed

# A range that has filled meanwhile stays.
reset
nodes 6
ranges 1 on=(1 2 3) mib=100
ranges 1 on=(1 2 3) mib=300
load 2 mib=300
plan
----
r2: placed

# The range keeps a replica in each zone.
reset
nodes 1 locality=zone=a
nodes 1 locality=zone=b
nodes 4 locality=zone=c
ranges 1 on=(1 2 3) mib=100
ranges 1 on=(1 2 3)
load 2 mib=100
settle
----
1 moves, 2 ranges, replicas: 2 2 1 1 0 0
