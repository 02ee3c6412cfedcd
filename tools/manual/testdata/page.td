page
----
.TH STENO 1 "2001-02-03" "steno 1.2.3" "User Commands"
.SH NAME
steno \- A program
.SH SYNOPSIS
.B steno
.I COMMAND
[\fIFLAG\fR ...]
.SH DESCRIPTION
First.
.PP
Second.
.SH COMMANDS
.SS steno run
Run; it's [quick]: mostly.
.TP
\fB\-\-store\fR \fIDIR\fR
Directory of the data.
Required.
Environment: STENO_STORE.
.TP
\fB\-\-level\fR \fIinfo|error\fR
How much to say.
Default: info.
Environment: STENO_LEVEL.
.TP
\fB\-\-wait\fR \fINUMBER\fR
How long, in seconds.
Default: 3.
.TP
\fB\-c\fR, \fB\-\-command\fR \fITEXT\fR
\&.Run C:\ex; may be repeated.
.TP
\fB\-\-quiet\fR
Say nothing.
Environment: STENO_QUIET.
.SS steno node ls
List them.
.SS steno backup
Take a backup.
.TP
\fB\-\-to\fR \fITEXT\fR
Where to write it.
.SS steno backup ls
List backups.
.SS steno completion [SHELL]
A script for a shell.
.TP
\fBSHELL\fR \fIbash|fish\fR
The shell.
.SH EXIT STATUS
.TP
\fB0\fR
Good.
.TP
\fB1\fR
Bad.
