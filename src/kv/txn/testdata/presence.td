# Who read a key for its presence alone commits whatever others have written there since.
seed rows=(parent=1)
begin T
get T parent presence
other rows=(parent=2)
log
put T child x
commit T
log
----
1
n1: get parent;
committed
n1: commit child=x, reads none, with parent;

# A key that is not there is validated like any other read.
begin T
get T missing presence
put T child x
log
commit T
log
----
-
n1: get missing;
committed
n1: commit child=x, reads none, of missing --;

# Who deletes the key is in the way.
begin T
get T parent presence
begin U
get U parent lock=exclusive
del U parent
commit U
put T child y
commit T
log
----
2
2
committed
error: retry on parent: another transaction changed what this one has read
n1: get parent;
n1: get parent locking;
n1: commit parent=-, reads parent;
n1: commit child=y, reads none, with parent;

# What the transaction has written itself needs no proof.
begin T
put T own 1
get T own presence
put T child z
commit T
log
----
1
committed
n1: commit child=z own=1, reads none;

# Writing the key again does not undo that it was deleted after the check.
other rows=(again=1)
begin T
get T again presence
begin U
get U again lock=exclusive
del U again
commit U
get T again lock=exclusive
----
1
1
committed
error: retry on again: another transaction changed what this one has read
