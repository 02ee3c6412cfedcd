"""Modules of Django's own test suite, a third of them through each node at the same time."""

import sys

import apps

MODULES = [
    ["basic", "aggregation", "annotations", "bulk_create", "lookup"],
    ["transactions", "select_for_update", "get_or_create", "constraints", "delete"],
    ["indexes", "many_to_many", "expressions_window", "update", "introspection"],
]
SETTINGS = """
DATABASES = {{name: {{"ENGINE": "django.db.backends.postgresql", "NAME": name + "{node}", "USER": "root",
                    "HOST": "127.0.0.1", "PORT": {port}}} for name in ("default", "other")}}
SECRET_KEY = "test"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
"""


class DjangoTest(apps.AppTest):
    def test_own_suite(self) -> None:
        # Django creates its databases itself.
        self.cluster.sql("ALTER ROLE root SET default_transaction_isolation = 'read committed'")

        def run_modules(node: int) -> None:
            settings = SETTINGS.format(node=node, port=self.ports[node])
            (self.directory / f"on_node{node}.py").write_text(settings)
            self.run_program(sys.executable, apps.INSTALLED / "django/tests/runtests.py", "--noinput",
                             "--parallel=1", f"--settings=on_node{node}", *MODULES[node],
                             env={"PYTHONPATH": f"{self.directory}:{apps.INSTALLED}/django"})
        apps.at_once(run_modules, 3)
