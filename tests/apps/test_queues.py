"""Job queues with a producer and workers on each node: every job is done exactly once."""

import json
import shutil

import apps

JOBS = 150


class QueuesTest(apps.AppTest):
    def check_queue(self, script: str) -> None:
        program = shutil.copy(apps.HERE / "node" / script, apps.INSTALLED / "node")
        outcome = json.loads(self.run_program(apps.INSTALLED / "conda/bin/node", program, JOBS, *self.urls))
        self.assertEqual([], outcome["errors"])
        self.assertEqual(list(range(JOBS)), sorted(outcome["done"]))

    def test_pg_boss(self) -> None:
        self.check_queue("boss.js")
        self.assertEqual(str(JOBS), self.sql("SELECT count(*) FROM pgboss.job WHERE state = 'completed'"))

    def test_graphile_worker(self) -> None:
        self.check_queue("graphile.js")
