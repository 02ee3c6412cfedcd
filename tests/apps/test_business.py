"""A ticket system, an ERP system and a calendar server, whose installers connect to template1."""

import base64
import urllib.request

import apps
from harness import cluster as c

RT_PRELUDE = 'use lib "/usr/share/request-tracker5/lib"; use RT -init;'
RT_TICKETS = """
use MIME::Entity;
for my $word (qw(carrots apples pears)) {
    my $ticket = RT::Ticket->new(RT->SystemUser);
    my ($id, undef, $error) = $ticket->Create(
        Queue => "General", Subject => "Order", MIMEObj => MIME::Entity->build(Data => ["Send $word"]));
    die $error unless $id;
    ($id, $error) = $ticket->SetStatus("resolved");
    die $error unless $id;
}
"""
RT_SEARCH = """
my $tickets = RT::Tickets->new(RT->SystemUser);
$tickets->FromSQL("Content LIKE 'carrot' AND Status = 'resolved'");
print $tickets->Count;
"""
TRYTON_COMPANY = """
from trytond import backend
assert backend.Database().list() == ["app"]
def create(model, **fields):
    record = Model.get(model)(**fields)
    record.save()
    return record
company = create("company.company", party=create("party.party", name="Shop"),
                 currency=create("currency.currency", name="Euro", code="EUR", symbol="E"))
user = Model.get("res.user")(session.user)
user.companies.append(company)
user.company = Model.get("company.company")(company.id)
user.save()
unit, = Model.get("product.uom").find([("name", "=", "Unit")])
create("product.template", name="Pen", type="goods", default_uom=unit)
"""
TRYTON_MOVES = """
import decimal
product, = Model.get("product.product").find([])
company, = Model.get("company.company").find([])
supplier, storage = (Model.get("stock.location").find([("code", "=", code)])[0] for code in ("SUP", "STO"))
for _ in range(3):
    Model.get("stock.move")(product=product, quantity=2, from_location=supplier, to_location=storage,
                            unit_price=decimal.Decimal(1), currency=company.currency).click("do")
with session.set_context(locations=[storage.id]):
    assert Model.get("product.product")(product.id).quantity >= 6
"""
EVENT = """BEGIN:VCALENDAR
VERSION:2.0
BEGIN:VEVENT
UID:event{day}
DTSTAMP:20240101T000000Z
DTSTART:2024010{day}T100000Z
DTEND:2024010{day}T110000Z
RRULE:FREQ=WEEKLY;COUNT=5
SUMMARY:Meeting
END:VEVENT
END:VCALENDAR
"""
EVENTS_OF_A_DAY = """<calendar-query xmlns="urn:ietf:params:xml:ns:caldav" xmlns:d="DAV:">
<d:prop><d:getetag/></d:prop><filter><comp-filter name="VCALENDAR"><comp-filter name="VEVENT">
<time-range start="20240116T000000Z" end="20240117T000000Z"/></comp-filter></comp-filter></filter>
</calendar-query>"""


class BusinessTest(apps.NewClusterTest):
    def test_request_tracker(self) -> None:
        def run(node: int, *command: str, settings: str = "") -> str:
            path = self.write(f"rt{node}/RT_SiteConfig.pm", f"""
                Set($DatabaseType, 'Pg'); Set($DatabaseHost, '127.0.0.1'); Set($DatabaseName, 'app');
                Set($DatabasePort, {self.ports[node]}); Set($DatabaseUser, 'app');
                Set($MailCommand, sub {{ 1 }}); Set($LogToSyslog, undef); {settings} 1;""")
            return self.run_program(*command, input="", env={"RT_SITE_CONFIG": str(path),
                                                             "RT_SITE_CONFIG_DIR": f"{path}.d"})
        administrator = ("--dba=root", "--dba-password=unused")
        run(0, "rt-setup-database-5", "--action=init", *administrator)
        apps.at_once(lambda node: run(node, "perl", "-e", RT_PRELUDE + RT_TICKETS), 3)
        run(1, "rt-setup-fulltext-index-5", "--no-ask", *administrator)
        self.assertEqual("3", run(2, "perl", "-e", RT_PRELUDE + RT_SEARCH, settings="""Set(%FullTextSearch,
            Enable => 1, Indexed => 1, Column => 'ContentIndex', Table => 'AttachmentsIndex');"""))

    def test_tryton(self) -> None:
        urls = self.create_database()
        configuration = self.write("trytond.conf", f"[database]\nuri = {urls[0]}\npath = {self.directory}\n")
        self.run_program("trytond-admin", "-c", configuration, "-d", "app", "-u", "stock",
                         "--activate-dependencies", "--email=ann@example.com",
                         env={"TRYTONPASSFILE": str(self.write("password", "only-for-the-test"))})

        def run(node: int, script: str) -> None:
            self.run_program("/usr/bin/python3", "-c", "from proteus import Model, config\n"
                             f"session = config.set_trytond('{urls[node]}')\n{script}")
        run(0, TRYTON_COMPANY)
        apps.at_once(lambda node: run(node, TRYTON_MOVES), 3)
        self.assertEqual("18", self.sql("SELECT sum(quantity) FROM stock_move WHERE state = 'done'"))

    def test_davical(self) -> None:
        installer = "/usr/share/davical/dba/create-database.sh"
        output = self.run_program("sh", "-c", f"{installer} app for-the-test 2>&1",
                                  env={**self.libpq_environment(), "DBAOPTS": f"--dbport {self.ports[0]}"})
        self.assertNotIn("ERROR", output)
        (port,) = c.free_ports(1)
        # The configuration file has a fixed path, so the server gets a mount namespace.
        self.write("etc/config.php", "<?php $c->pg_connect[] = "
                   f"'host=127.0.0.1 port={self.ports[1]} dbname=app user=davical_app';")
        self.serve_http("davical", f"http://127.0.0.1:{port}/davical.css", "unshare", "--mount", "sh", "-c",
                        f"mount --bind etc /etc/davical && exec php -S 127.0.0.1:{port} "
                        "-t /usr/share/davical/htdocs", cwd=self.directory)

        def dav(method: str, name: str, body: str, kind: str = "xml") -> str:
            headers = {"Authorization": "Basic " + base64.b64encode(b"admin:for-the-test").decode(),
                       "Content-Type": f"text/{kind}", "Depth": "1"}
            request = urllib.request.Request(f"http://127.0.0.1:{port}/caldav.php/admin/team/{name}",
                                             body.encode(), headers, method=method)
            with urllib.request.urlopen(request, timeout=120) as response:
                return response.read().decode()
        dav("MKCALENDAR", "", "")
        for day in range(1, 5):
            dav("PUT", f"{day}.ics", EVENT.format(day=day), "calendar")
        found = dav("REPORT", "", EVENTS_OF_A_DAY)
        self.assertEqual([2], [day for day in range(1, 5) if f"/{day}.ics" in found])
        self.assertNotIn("SQL error", self.log_of("davical"))
