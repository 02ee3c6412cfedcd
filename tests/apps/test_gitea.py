"""Gitea installs its schema, and several clients open issues and comment on them at once."""

import base64
import json

import apps
from harness import cluster as c

CLIENTS = 4
ISSUES = 5
CONFIGURATION = """WORK_PATH = {home}
[database]
DB_TYPE = postgres
HOST = 127.0.0.1:{sql_port}
NAME = app
USER = root
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
DISABLE_SSH = true
OFFLINE_MODE = true
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
"""


class GiteaTest(apps.AppTest):
    def test_issues(self) -> None:
        home = self.directory_of_nobody("gitea")
        (port,) = c.free_ports(1)
        (home / "app.ini").write_text(CONFIGURATION.format(home=home, sql_port=self.ports[1], port=port))
        self.run_program("chown", "nobody", home / "app.ini")
        gitea = [apps.INSTALLED / "conda/bin/gitea", "--config", home / "app.ini"]
        env = {"HOME": str(home), "USER": "nobody"}
        self.run_program(*gitea, "migrate", env=env, user="nobody", cwd=home)
        self.run_program(*gitea, "admin", "user", "create", "--username=ann", "--password=for-the-test",
                         "--email=ann@example.com", env=env, user="nobody", cwd=home)
        self.serve("gitea", *gitea, "web", env=env, user="nobody", cwd=home)
        api = f"http://127.0.0.1:{port}/api/v1"
        c.wait_until(lambda: apps.answers(api + "/version"), apps.SLOW_S, "Gitea", 1)
        headers = {"Content-Type": "application/json",
                   "Authorization": "Basic " + base64.b64encode(b"ann:for-the-test").decode()}

        def post(path: str, **fields: str) -> dict[str, object]:
            return json.loads(apps.fetch(api + path, json.dumps(fields).encode(), headers))

        def report(client: int) -> None:
            for n in range(ISSUES):
                issue = post("/repos/ann/shop/issues", title=f"Broken cart {client}.{n}")
                post(f"/repos/ann/shop/issues/{issue['number']}/comments", body="Seen again")
        post("/user/repos", name="shop")
        apps.at_once(report, CLIENTS)
        total = CLIENTS * ISSUES
        self.assertEqual(f"{total}|{total}",
                         self.sql("SELECT count(DISTINCT index), sum(num_comments) FROM issue"))
