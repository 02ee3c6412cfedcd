# Five replicas in three zones are 2+2+1, although one zone has most nodes.
nodes 4 locality="zone=a"
nodes 2 locality="zone=b"
nodes 1 locality="zone=c"
ranges 4 on=(1 2 3) factor=5
settle
----
14 moves, 4 ranges, replicas: 2 2 2 2 4 4 4

# A node that is alone in its zone holds every range, and the others share theirs.
reset
nodes 1 locality="zone=a"
nodes 1 locality="zone=b"
nodes 4 locality="zone=c"
ranges 20 on=(1 2 3)
settle
----
15 moves, 20 ranges, replicas: 20 20 5 5 5 5

# A region counts for more than a zone.
reset
nodes 1 locality="region=x,zone=a"
nodes 1 locality="region=x,zone=b"
nodes 1 locality="region=x,zone=c"
nodes 1 locality="region=y,zone=a"
ranges 1 on=(1 2 3)
plan
----
r1: add n4 for n1 (locality)

# A lost zone is repaired into the others.
reset
nodes 2 locality="zone=a"
nodes 2 locality="zone=b"
nodes 1 locality="zone=c"
ranges 4 on=(1 3 5)
node 5 lost
settle
----
6 moves, 4 ranges, replicas: 3 3 3 3 0
