# Replica 4 replaces 2, and nothing is proposed afterwards. Then 2 and 3 are gone, and the others crash
# and lose what they have applied. Their stored commit index must cover the end of the joint
# configuration, because the old voters have no majority that could commit it again.
nodes 4 learners=(4)
elect 1
conf 1 v4 r2
stabilize silent
crash 2
crash 3
crash 1 applied=1
crash 4 applied=1
restart 1
restart 4
wait 1000
elect 1
state 1 4
----
1→2 Append term=1 prev=1@1 commit=1 [2@1 conf(v4 r2)]
1→3 Append term=1 prev=1@1 commit=1 [2@1 conf(v4 r2)]
1→4 Append term=1 prev=1@1 commit=1 [2@1 conf(v4 r2)]
1: apply 2@1 conf(v4 r2)
1: conf (1 3 4)&&(1 2 3) auto
1: apply 3@1 conf(leave)
1: conf (1 3 4)
4: apply 2@1 conf(v4 r2)
4: conf (1 3 4)&&(1 2 3) auto
4: apply 3@1 conf(leave)
4: conf (1 3 4)
1: leader term=2 commit=4 applied=4 last=4@2
4: follower term=2 commit=4 applied=4 last=4@2 leader=1
