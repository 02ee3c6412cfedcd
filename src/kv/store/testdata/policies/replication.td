# A learner is promoted only when it has nearly caught up.
range applied=1000 learner=3
follower 3 match=935
move
follower 3 match=936
move
----
nothing
nodes 1 2 3

# And only while its node can take writes.
peer 3 damaged
move
----
nothing
