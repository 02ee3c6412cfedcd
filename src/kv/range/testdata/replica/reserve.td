# A ReserveRequest is answered at once, and makes nobody wait.
group 3
pause 1600
elect 1
tick
reserve first at=1 txn=T k=a
reserve second at=1 txn=U k=a
----
first: 0
second: 0
