markdown
----
----
### steno run

Run; it's [quick]: mostly.

| Flag | Default | Environment | Meaning |
|---|---|---|---|
| `--store=DIR` | required | `STENO_STORE` | Directory of the data |
| `--level=info\|error` | `info` | `STENO_LEVEL` | How much to say |
| `--wait=NUMBER` | `3` |  | How long, in seconds |
| `-c, --command=TEXT` |  |  | .Run C:\x; may be repeated |
| `--quiet` |  | `STENO_QUIET` | Say nothing |

### steno node ls

List them.

### steno backup

Take a backup.

| Flag | Default | Environment | Meaning |
|---|---|---|---|
| `--to=TEXT` |  |  | Where to write it |

### steno backup ls

List backups.

### steno completion

A script for a shell.

| Flag | Default | Environment | Meaning |
|---|---|---|---|
| `SHELL` |  |  | The shell |
----
----
