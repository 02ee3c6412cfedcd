# Answers that are lost: what is repeated changes nothing.
seed rows=(a=1 m=1)
split m
begin T
get T m
put T a 2
put T m 2
fault next=(lose-answer none lose-answer none lose-answer none lose-answer none)
commit T
advance 2000
intents
records
begin U
multiget U a m
----
1
committed
none
committed, forgotten
2 2

# A range that does not answer: the record is closed, and has the last word.
log
begin T
put T a 3
put T m 3
fault next=(none unavailable) for-ever
commit T
fault next=(none)
advance 20000
intents
begin U
multiget U a m
----
n1 r1: get m;
n1 r2: get m;
n1 r1: stage a=2, record of a m;
n1 r2: stage m=2;
n2 r1: stage a=2, record of a m;
n1 r1: stage a=2, record of a m;
n1 r1: committed a;
n1 r2: committed m;
n2 r1: committed a;
n1 r1: committed a;
n1 r1: commit record at a;
n1 r2: commit intents m;
n1 r1: forget record at a;
n1 r1: get a;
n1 r2: get m;
error: ambiguous: the outcome is not known: the range of the transaction's record does not answer
a 
2 2

