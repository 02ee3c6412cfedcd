"""Zero follows a database by logical replication, and learns of schema changes from event triggers."""

import shutil

import apps
from harness import cluster as c


class ZeroTest(apps.NewClusterTest):
    def test_live_queries_follow_a_schema_change(self) -> None:
        self.cluster.sql("CREATE DATABASE app")
        self.sql("CREATE TABLE note (id serial PRIMARY KEY, body text NOT NULL);"
                 "INSERT INTO note (body) VALUES ('first'), ('second')")
        port, streamer_port, query_port = c.free_ports(3)
        url = f"http://127.0.0.1:{port}"
        environment = self.conda_environment("conda")
        self.serve_http(
            "zero", url, apps.INSTALLED / "node/node_modules/.bin/zero-cache", cwd=self.directory, env={
                **environment, "ZERO_UPSTREAM_DB": self.urls[0], "ZERO_CVR_DB": self.urls[1],
                "ZERO_CHANGE_DB": self.urls[2], "ZERO_PORT": str(port),
                "ZERO_CHANGE_STREAMER_PORT": str(streamer_port), "ZERO_NUM_SYNC_WORKERS": "1",
                "ZERO_QUERY_URL": f"http://127.0.0.1:{query_port}/", "ZERO_ADMIN_PASSWORD": "secret",
                "ZERO_ENABLE_TELEMETRY": "false",
                # Otherwise Zero would recover from a missed schema change by copying everything again.
                "ZERO_AUTO_RESET": "false"})
        program = shutil.copy(apps.HERE / "node/zero.js", apps.INSTALLED / "node")
        output = self.run_program("node", program, url, query_port, *self.urls, env=environment)
        self.assertIn("16 rows of id,body,stars", output)
