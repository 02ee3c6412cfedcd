"""A wiki, a mail client, a name server and a chat server. Each has a process for each node."""

import pathlib

import apps

EDITS = 4
ROUNDCUBE_CONTACTS = """<?php
define('INSTALL_PATH', '/usr/share/roundcube/');
require INSTALL_PATH . 'program/include/clisetup.php';
$user = rcube_user::create($argv[1], 'localhost');
$book = new rcube_contacts(rcmail::get_instance()->get_dbh(), $user->ID);
$group = $book->create_group('Friends');
foreach (range(1, 10) as $n) {
    $contact = $book->insert(['name' => "Friend $n", 'email' => ["f$n@example.com"]]);
    $book->add_to_group($group['id'], [$contact]);
}
$user->save_prefs(['timezone' => 'UTC']);
echo $book->search(['name'], 'friend 1')->count;
"""


class ServicesTest(apps.AppTest):
    def test_mediawiki(self) -> None:
        scripts = pathlib.Path("/usr/share/mediawiki/maintenance")
        self.run_program("php", scripts / "install.php", "--dbtype=postgres", "--dbserver=127.0.0.1",
                         f"--dbport={self.ports[0]}", "--dbname=app", "--dbuser=root", "--dbpass=unused",
                         "--server=http://127.0.0.1", "--skins=Vector", "--pass=only-for-the-test",
                         f"--confpath={self.directory}", "Shop", "Ann",
                         env={"MW_CONFIG_FILE": str(self.directory / "LocalSettings.php")})
        settings = (self.directory / "LocalSettings.php").read_text()

        def edit(node: int) -> None:
            own = self.directory / f"settings{node}.php"
            own.write_text(f"{settings}\n$wgDBport = {self.ports[node]};\n")
            for n in range(EDITS):
                self.run_program("php", scripts / "edit.php", f"--conf={own}", "--user=Ann",
                                 f"Page {node} {n % 2}",
                                 input=f"Selling carrots, [[Page {n}]]. [[Category:Food]]")
            self.run_program("php", scripts / "runJobs.php", f"--conf={own}")
        apps.at_once(edit, 3)
        self.run_program("php", scripts / "update.php", "--quick", f"--conf={self.directory}/settings1.php")
        self.assertEqual("6|6", self.sql(
            "SELECT count(*), (SELECT count(*) FROM mediawiki.categorylinks) FROM mediawiki.text"
            " WHERE textvector @@ to_tsquery('carrot')"))

    def test_roundcube(self) -> None:
        self.load(pathlib.Path("/usr/share/roundcube/SQL/postgres.initial.sql").read_text())
        (self.directory / "contacts.php").write_text(ROUNDCUBE_CONTACTS)

        def fill(node: int) -> None:
            home = self.directory / f"roundcube{node}"
            home.mkdir()
            (home / "defaults.inc.php").symlink_to("/etc/roundcube/defaults.inc.php")
            (home / "config.inc.php").write_text(
                f"<?php $config['db_dsnw'] = 'pgsql://root@127.0.0.1:{self.ports[node]}/app';")
            env = {"ROUNDCUBE_CONFIG_DIR": str(home)}
            found = self.run_program("php", self.directory / "contacts.php", f"user{node}", env=env)
            self.assertEqual("2", found)
            self.run_program("php", "/usr/share/roundcube/bin/cleandb.sh", env=env)
        apps.at_once(fill, 3)
        self.assertEqual("30", self.sql("SELECT count(*) FROM contactgroupmembers"))

    def test_powerdns(self) -> None:
        self.load(pathlib.Path("/usr/share/pdns-backend-pgsql/schema/schema.pgsql.sql").read_text())

        def keep_zone(node: int) -> None:
            (self.directory / f"pdns-{node}.conf").write_text(
                f"launch=gpgsql\ngpgsql-host=127.0.0.1\ngpgsql-port={self.ports[node]}\ngpgsql-dbname=app\n"
                "gpgsql-user=root\ngpgsql-dnssec=yes\n")
            zone = f"shop{node}.example"
            pdnsutil = ["pdnsutil", f"--config-dir={self.directory}", f"--config-name={node}"]
            self.run_program(*pdnsutil, "create-zone", zone, f"ns.{zone}")
            for name in ("ns", "www", "a.b"):
                self.run_program(*pdnsutil, "add-record", zone, name, "A", "192.0.2.1")
            for command in ("secure-zone", "rectify-zone", "increase-serial", "check-zone"):
                self.run_program(*pdnsutil, command, zone)
            self.assertIn(f"www.{zone}", self.run_program(*pdnsutil, "list-zone", zone))
        apps.at_once(keep_zone, 3)
        self.assertEqual("3", self.sql("SELECT count(*) FROM cryptokeys"))

    def test_prosody(self) -> None:
        home = self.directory_of_nobody("prosody")

        def prosodyctl(node: int, *words: str) -> None:
            (home / f"{node}.cfg.lua").write_text(
                f'data_path = "{home}"\ncertificates = "{home}"\nstorage = "sql"\n'
                f'sql = {{driver = "PostgreSQL", host = "127.0.0.1", port = {self.ports[node]}, '
                'database = "app", username = "root"}\nVirtualHost "localhost"\n')
            self.run_program("prosodyctl", "--config", home / f"{node}.cfg.lua", *words,
                             user="nobody", cwd=home)

        def register(node: int) -> None:
            for n in range(4):
                prosodyctl(node, "register", f"user{node}{n}", "localhost", "only-for-the-test")
            prosodyctl(node, "deluser", f"user{node}0@localhost")
        prosodyctl(0, "register", "admin", "localhost", "only-for-the-test")
        apps.at_once(register, 3)
        self.assertEqual("10", self.sql('SELECT count(DISTINCT "user") FROM prosody'))
