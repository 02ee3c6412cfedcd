# A login, and a wrong password.
server password=pencil salt=salt iterations=2
first "n,,n=,r=client"
login password=pencil
----
r=clientserver,s=c2FsdA==,i=2
v=2b1Wc4/aIqV9oqz0dNZjpLjecxzrBDxhDQ9t/wRisXw=

server password=pencil salt=salt iterations=2
first "n,,n=ignored,r=client,x=later"
login password=pen
----
r=clientserver,s=c2FsdA==,i=2
proof: password authentication failed

# Nobody learns that there is no such role, or that it has no password, before the end.
server password=pencil salt=salt iterations=2 refuses
first "n,,n=,r=client"
login password=pencil
----
r=clientserver,s=c2FsdA==,i=2
proof: password authentication failed

# With channel binding; and somebody between the two who shows another certificate.
server password=pencil salt=salt iterations=2 channel=digest binds
first "p=tls-server-end-point,,n=,r=client"
login password=pencil
----
r=clientserver,s=c2FsdA==,i=2
v=27Q/CVVHXY83DHe/D/Bv1ZDe9V1IxsKo3Se2/A7d9o4=

server password=pencil salt=salt iterations=2 channel=digest binds
first "p=tls-server-end-point,,n=,r=client"
final "c=cD10bHMtc2VydmVyLWVuZC1wb2ludCwsb3RoZXI=,r=clientserver,p=AAAA"
----
r=clientserver,s=c2FsdA==,i=2
channel: SCRAM channel binding check failed

# Somebody has taken the mechanism with binding out of the offer.
server password=pencil salt=salt iterations=2 channel=digest
first "y,,n=,r=client"
----
channel: SCRAM channel binding negotiation error | The client supports SCRAM channel binding but thinks the server does not.  However, this server does support channel binding.

# Where there is nothing to bind to, the client is right.
server password=pencil salt=salt iterations=2
first "y,,n=,r=client"
login password=pencil
----
r=clientserver,s=c2FsdA==,i=2
v=/F8LteLu3llPXWyEEuERGo+9TUD0yAuMyrAi8d5h1Mk=

# What is no SCRAM, cut or repeated.
server password=pencil salt=salt iterations=2
first ""
first "n"
first "n,"
first "x,,n=,r=client"
first "p=tls-unique,,n=,r=client"
first "n,a=other,n=,r=client"
first "n,,m=must,n=,r=client"
first "n,,r=client"
first "n,,n="
first "n,,n=,r="
first "n,,n=,r=a b"
first "n,,n=,r=client,1"
first "n,,n=,r=client"
final "n,,n=,r=client"
final "c=biws"
final "c=eSws,r=clientserver,p=AAAA"
final "c=biws,r=client,p=AAAA"
final "c=biws,r=clientserver"
final "c=biws,r=clientserver,p=AAAA"
final "c=biws,r=clientserver,p=!"
final "c=biws,r=clientserver,p=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
----
malformed: malformed SCRAM message | Comma expected, but not found.
malformed: malformed SCRAM message | Comma expected, but not found.
malformed: malformed SCRAM message | Comma expected, but not found.
malformed: malformed SCRAM message | Unexpected channel-binding flag "x".
malformed: malformed SCRAM message | The client selected SCRAM-SHA-256 without channel binding, but the SCRAM message includes channel binding data.
unsupported: client uses authorization identity, but it is not supported
unsupported: client requires an unsupported SCRAM extension
malformed: malformed SCRAM message | Expected attribute "n".
malformed: malformed SCRAM message | Expected attribute "r".
malformed: non-printable characters in SCRAM nonce
malformed: non-printable characters in SCRAM nonce
malformed: malformed SCRAM message | Attribute expected, but found something else.
r=clientserver,s=c2FsdA==,i=2
malformed: malformed SCRAM message | Expected attribute "c".
malformed: malformed SCRAM message | Expected attribute "r".
malformed: unexpected SCRAM channel-binding attribute in client-final-message
malformed: invalid SCRAM response | Nonce does not match.
malformed: malformed SCRAM message | Expected attribute "p".
malformed: malformed SCRAM message | Malformed proof in client-final-message.
malformed: malformed SCRAM message | Malformed proof in client-final-message.
proof: password authentication failed

server password=pencil salt=salt iterations=2 channel=digest binds
first "n,,n=,r=client"
first "p=tls-unique,,n=,r=client"
----
malformed: malformed SCRAM message | The client selected SCRAM-SHA-256-PLUS, but the SCRAM message does not include channel binding data.
malformed: unsupported SCRAM channel-binding type "tls-unique"

verifier password=pencil salt=salt
----
SCRAM-SHA-256$4096:c2FsdA==$u+iLs9qG4xpz8n4iBFJlze/fVOjP2jhqQIXx/NAiFSQ=:elQh4wT48epeZpwXBxlihIdim+BEkjp3sUAFd/ICyyI=

# Passwords as both sides reckon with them: soft hyphens, spaces, and characters that look alike.
prepare "I\xc2\xadX"
prepare "\xc2\xaa"
prepare "\xe2\x85\xa8"
prepare "a\xc2\xa0b"
prepare "e\xcc\x81"
# Neither prepared nor refused: a character that nobody sees, and two directions of writing.
prepare "\xc2\x80\xc2\xaa"
prepare "\xd8\xa71\xc2\xaa"
prepare "not \xff utf-8"
----
IX
a
IX
a b
é
ª
ا1ª
not � utf-8

# As libpq: a password with a character newer than Unicode 3.2 stays unchanged, and the zero width
# space is a space.
prepare "x\xc2\xb2\xe2\x82\xb9"
prepare "\xc2\xaa\xf0\x9f\x98\x80"
prepare "a\xe2\x80\x8bb"
----
x²₹
ª😀
a b
