# A lost node is replaced after the delay, if there is a spare.
range applied=100
peer 3 down=400
follower 3 match=50 silent=400
replicate after=300
peer 4
replicate after=500
replicate after=0
replicate after=300
----
nothing
nothing
nothing
nodes 1 2 3 4(learner)

# Not by a leader that started less than the delay ago.
replicate after=300 uptime=200
----
nothing

# Nor if the node answers Raft again, although not yet a ping.
follower 3 match=50
replicate after=300
----
nothing

# A learner is promoted only when it has nearly caught up.
range applied=1000 learner=3
follower 3 match=935
replicate
follower 3 match=936
replicate
----
nothing
nodes 1 2 3

# A damaged node without a spare leaves the range first, to return empty.
range applied=100
peer 2 damaged
replicate
----
nodes 1 3
