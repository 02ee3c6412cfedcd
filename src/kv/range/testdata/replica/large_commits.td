# The younger of two large commits yields, however long the older one has had its intent.
group 1
elect 1
tick times=20
spans older at=1 txn=P ts=2100
tick times=12
spans younger at=1 txn=Q ts=3300
tick
----
older: done
younger: refused: IntentInWay(a @1002100000 of 00000000, which is older)
