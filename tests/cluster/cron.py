"""What the tests of scheduled jobs share."""

import re
import subprocess

from harness import cluster as c

WAIT_S = 120
ERROR_DETAILS = re.compile(r"(DETAIL|HINT|LOCATION|LINE \d+|\w+ NAME):| *\^")


def psql(url: str, *statements: str) -> str:
    """Runs the statements in one session. Returns their output, with errors as "SQLSTATE: message"."""
    script = "".join(f"{statement};\n" for statement in statements)
    done = subprocess.run([c.postgres_program("psql"), "-XqAt", "-v", "VERBOSITY=verbose",
                           "-v", "SHOW_CONTEXT=never", "-d", url],
                          input=script, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          timeout=WAIT_S, check=True)
    lines = (re.sub(r"^(psql:\S+ )?(ERROR|WARNING):  ", "", line) for line in done.stdout.splitlines()
             if not ERROR_DETAILS.match(line))
    return "\n".join(lines).strip()


def url_of(node: c.Node, user: str = "root", database: str = "defaultdb") -> str:
    return node.url.replace("root@", f"{user}@").replace("/defaultdb", f"/{database}")


def await_value(node: c.Node, query: str, expected: str = "t") -> None:
    c.wait_until(lambda: node.sql(query) == expected, WAIT_S, f"{query} returns {expected}", interval_s=0.3)


def launcher(cluster: c.Cluster) -> c.Node:
    """Returns the node that is running a job, once there is one."""
    def find() -> c.Node | None:
        return next((node for node in cluster.alive() if node.metric("steno_cron_jobs_running") > 0), None)
    node: c.Node = c.wait_until(find, WAIT_S, "a job runs")
    return node
