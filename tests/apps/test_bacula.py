"""Bacula creates its catalog, backs up a directory twice, and restores it."""

import subprocess

import apps
from harness import cluster as c

SCRIPTS = "/usr/share/bacula-director"
CONFIGURATIONS = {
    "sd": """
Storage {{ Name = sd; SDAddress = 127.0.0.1; SDPort = {sd}; {directories} }}
Director {{ Name = dir; Password = test }}
Device {{ Name = disk; Media Type = File; Archive Device = {home}; LabelMedia = yes; Random Access = yes
          AutomaticMount = yes; RemovableMedia = no }}
Messages {{ Name = log; director = dir = all }}
""",
    "fd": """
FileDaemon {{ Name = fd; FDAddress = 127.0.0.1; FDPort = {fd}; {directories} }}
Director {{ Name = dir; Password = test }}
Messages {{ Name = log; director = dir = all }}
""",
    "dir": """
Director {{ Name = dir; DirAddress = 127.0.0.1; DirPort = {dir}; Password = test; QueryFile = /dev/null
            Messages = log; {directories} }}
Catalog {{ Name = steno; DB Address = 127.0.0.1; DB Port = {sql}; dbname = app; user = app }}
Storage {{ Name = sd; Address = 127.0.0.1; SDPort = {sd}; Password = test; Device = disk; Media Type = File }}
Client {{ Name = fd; Address = 127.0.0.1; FDPort = {fd}; Password = test; Catalog = steno }}
Pool {{ Name = pool; Pool Type = Backup; Label Format = volume }}
FileSet {{ Name = files; Include {{ File = {home}/files }} }}
Messages {{ Name = log; stdout = all; catalog = all }}
JobDefs {{ Name = job; Client = fd; FileSet = files; Storage = sd; Pool = pool; Messages = log }}
Job {{ Name = save; Type = Backup; Level = Incremental; Accurate = yes; JobDefs = job }}
Job {{ Name = load; Type = Restore; Where = {home}/restored; JobDefs = job }}
"""}


class BaculaTest(apps.NewClusterTest):
    def install(self) -> None:
        env = {**self.libpq_environment(), "db_name": "app", "db_user": "app"}
        created = subprocess.run(["sh", f"{SCRIPTS}/create_postgresql_database"], env=env, text=True,
                                 capture_output=True, timeout=apps.SLOW_S)
        self.assertIn("Creation of app database succeeded", created.stdout)
        # Its last step looks for SQL_ASCII, and Steno's databases are UTF8.
        self.assertIn("Database encoding bad", created.stdout)
        for script in ("make_postgresql_tables", "grant_postgresql_privileges"):
            self.assertNotIn("ERROR", self.run_program("sh", "-c", f"sh {SCRIPTS}/{script} 2>&1", env=env))

    def test_backup_and_restore(self) -> None:
        self.install()
        home = self.directory
        ports = dict(zip(CONFIGURATIONS, c.free_ports(3)))
        for name, text in CONFIGURATIONS.items():
            path = self.write(f"{name}.conf", text.format(
                home=home, sql=self.ports[1], directories=f"WorkingDirectory = {home}; PidDirectory = {home}",
                **ports))
            self.run_program(f"bacula-{name}", "-t", "-c", path)
            self.serve(name, f"bacula-{name}", "-f", "-c", path)
        console = self.write("console.conf", "Director { Name = dir; Address = 127.0.0.1; "
                             f"DirPort = {ports['dir']}; Password = test }}\n")

        def run(command: str) -> str:
            return self.run_program("bconsole", "-c", console, input=f"{command}\nwait\n")
        for batch in range(2):
            for n in range(20):
                self.write(f"files/{batch}-{n}", str(n))
            run("run job=save yes")
        run("restore client=fd select current all done yes")
        self.assertEqual("TTT", self.sql("SELECT string_agg(jobstatus, '') FROM job"), self.log_of("dir"))
        self.run_program("diff", "-r", home / "files", f"{home}/restored{home}/files")
        self.assertIn("1-19", run(f".bvfs_update\n.bvfs_lsfiles jobid=1,2 path={home}/files/"))
