# A scan sees committed intents as the newest versions: new, changed and deleted rows.
put k=b ts=10 v=old
put k=c ts=10 v=old
put k=e ts=10 v=old
put k=f ts=10 v=old
stage txn=T ts=20 put=(a=new d=new e=new g=new) del=(b c) record
told txn=T ts=20 spans=(a-z)
scan txn=R ts=20 k=a end=z
scan txn=R ts=20 k=a end=z order=desc
scan txn=R ts=20 k=b end=d
scan txn=R ts=15 k=a end=z
scan txn=R ts=15 k=a end=z uncertain=20
----
staged @20
a b c d e g
a=new d=new e=new f=old g=new
g=new f=old e=new d=new a=new
nothing
b=old c=old e=old f=old
refused: ReadUncertain(a @20)

# Pages are full despite the deleted rows, and no longer than asked.
scan txn=R ts=20 k=a end=z rows=1
scan txn=R ts=20 k=b end=z rows=3
scan txn=R ts=20 k=f end=z rows=1
scan txn=R ts=20 k=a end=z rows=2 order=desc
scan txn=R ts=20 k=a end=d rows=1 order=desc
----
a=new resume=b
d=new e=new f=old resume=g
f=old resume=g
g=new f=old resume=f
a=new
