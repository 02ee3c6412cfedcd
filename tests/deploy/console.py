#!/usr/bin/python3
"""The console in a browser: each page wide and narrow, light and dark, without a word in the browser's
own console. A node fails under load, and then the quorum. Leaves pictures in build/deploy/console, to be
looked at; failover.png is the one for docs/console.png."""

import contextlib
import pathlib
import random
import subprocess
import threading
import time
from collections.abc import Iterator

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By

from harness import cluster as c
from harness.secure_cluster import SecureNode, make_certificates

ROOT = pathlib.Path(__file__).resolve().parents[2]
PICTURES = ROOT / "build/deploy/console"
WIDTHS = (400, 1280)
THEMES = ("light", "dark")
PAGES = ("Overview", "Nodes", "Map", "Charts", "Operations", "Statements", "Sessions", "Keys", "Tables",
         "Slots", "Subscriptions")
EVIL = "<script>document.title = 'taken'</script>"


def open_browser() -> webdriver.Chrome:
    options = webdriver.ChromeOptions()
    for flag in ("--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
                 "--ignore-certificate-errors", "--disable-background-networking", "--hide-scrollbars"):
        options.add_argument(flag)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)


def set_screen(browser: webdriver.Chrome, width: int, height: int, theme: str) -> None:
    browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                            {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})
    browser.execute_cdp_cmd("Emulation.setEmulatedMedia",
                            {"features": [{"name": "prefers-color-scheme", "value": theme}]})


def check_page(browser: webdriver.Chrome, name: str) -> None:
    for width in WIDTHS:
        set_screen(browser, width, 600, THEMES[0])
        wide = browser.execute_script("return document.documentElement.scrollWidth > innerWidth")
        assert not wide, f"{name} is wider than {width}"
        height = browser.execute_script("return document.documentElement.scrollHeight")
        for theme in THEMES:
            set_screen(browser, width, min(height, 2000), theme)
            browser.save_screenshot(str(PICTURES / f"{name}-{width}-{theme}.png"))
    assert "taken" not in browser.title, f"{name} has run a table's name"
    words = browser.get_log("browser")
    assert not words, f"{name}: {words}"


def click(browser: webdriver.Chrome, *labels: str) -> None:
    """Follows links, and keeps the last page from reloading."""
    for label in labels:
        browser.find_element(By.PARTIAL_LINK_TEXT, label).click()
    for link in browser.find_elements(By.LINK_TEXT, "Pause updates"):
        link.click()


def wait_for(browser: webdriver.Chrome, page: str, text: str) -> None:
    def is_shown() -> bool:
        click(browser, page)
        return text in browser.page_source

    c.wait_until(is_shown, 60, f"{text} on {page}", 2)


@contextlib.contextmanager
def light_load(nodes: list[c.Node]) -> Iterator[None]:
    """Clients that move on to the next node if theirs fails."""
    stopped = threading.Event()

    def work(number: int) -> None:
        while not stopped.is_set():
            number += 1
            node = nodes[number % len(nodes)]
            # Either is raised when psql has lost its node.
            with contextlib.suppress(OSError, AssertionError), c.Client(node) as client:
                while node.alive() and not stopped.wait(0.02):
                    row = random.randint(2, 20000)
                    client.run(f"SELECT name FROM customer WHERE id = {row}")
                    client.run(f"UPDATE customer SET name = 'visitor' WHERE id = {row}")

    clients = [threading.Thread(target=work, args=(number,)) for number in range(len(nodes))]
    for client in clients:
        client.start()
    try:
        yield
    finally:
        stopped.set()
        for client in clients:
            client.join()


def fill(cluster: c.Cluster) -> None:
    cluster.sql(f"""
        CREATE TABLE customer (id int PRIMARY KEY, name text, city text);
        CREATE INDEX ON customer (city);
        INSERT INTO customer SELECT i, 'customer ' || i, 'city ' || i % 50 FROM generate_series(1, 20000) i;
        CREATE TABLE "{EVIL}" (id int PRIMARY KEY); ANALYZE customer""")
    cluster.sql("ALTER TABLE customer SPLIT AT VALUES (5000), (10000), (15000)")
    cluster.sql("SELECT pg_create_logical_replication_slot('orders_feed', 'wal2json')")
    cluster.sql("""CREATE SUBSCRIPTION shop CONNECTION 'dbname=shop' PUBLICATION shop
        WITH (connect = false)""")
    cluster.sql("SELECT city FROM customer WHERE name = 'customer 7'")
    for city in range(20):
        cluster.nodes[city % 3].sql(f"SELECT count(*) FROM customer WHERE city = 'city {city}'")


def log_in(browser: webdriver.Chrome, node: c.Node, password: str) -> None:
    browser.get(f"https://localhost:{node.http_port}/")
    check_page(browser, "login")
    browser.find_element(By.NAME, "user").send_keys("root")
    browser.find_element(By.NAME, "password").send_keys(password)
    browser.find_element(By.TAG_NAME, "button").click()


def check_pages(browser: webdriver.Chrome, cluster: c.Cluster) -> None:
    with c.Client(cluster.nodes[1]) as holder, c.Client(cluster.nodes[2]) as waiter:
        holder.run("BEGIN; UPDATE customer SET name = 'x' WHERE id = 1")
        waiter.process.stdin.write("UPDATE customer SET name = 'y' WHERE id = 1;\n\\echo END\n")
        waiter.process.stdin.flush()
        wait_for(browser, "Overview", "orders_feed is stalled")
        for page in PAGES:
            click(browser, page)
            assert browser.title.startswith(page), browser.title
            assert not browser.find_elements(By.CSS_SELECTOR, "p.bad"), browser.page_source
            check_page(browser, page.lower())
        for name, labels, text in (
                ("node", ("Nodes", "Node 1"), "Serving"),
                ("table", ("Tables", "customer"), "customer_city_idx"),
                ("plan", ("Overview", "A query reads"), "CREATE INDEX ON public.customer (name);")):
            click(browser, *labels)
            assert text in browser.page_source, browser.page_source
            check_page(browser, name)
        click(browser, "Sessions")
        set_screen(browser, 1280, 600, THEMES[0])
        blocker = browser.find_element(By.XPATH, "//tr[td[contains(., 'idle in transaction')]]")
        (button,) = blocker.find_elements(By.TAG_NAME, "button")
        assert button.text == "Disconnect" and button.rect["x"] + button.rect["width"] < 1280, button.rect
        assert "1 session" in blocker.text, blocker.text
        row = browser.find_element(By.XPATH, "//tr[td[starts-with(text(), 'session ')]]")
        row.find_element(By.XPATH, ".//button[text()='Cancel']").click()
        assert "was asked to cancel its statement" in browser.page_source
        assert "57014" in waiter.process.stdout.readline()
        browser.refresh()
        assert "was asked to" not in browser.page_source, "a reload has repeated the form"


def check_failover(browser: webdriver.Chrome, cluster: c.Cluster) -> None:
    cluster.sql("SELECT pg_drop_replication_slot('orders_feed')")
    time.sleep(40)  # undisturbed samples for the charts, before and after
    number = cluster.nodes[2].number()
    cluster.nodes[2].kill()
    time.sleep(45)
    wait_for(browser, "Overview", "is unreachable")
    assert f"\nnode {number}: " in browser.page_source, "the charts have lost the node's past"
    check_page(browser, "failover")
    set_screen(browser, 1400, 890, THEMES[0])
    browser.save_screenshot(str(PICTURES / "failover.png"))


def check_lost_quorum(browser: webdriver.Chrome, cluster: c.Cluster) -> None:
    cluster.nodes[1].kill()
    for page, text in (("Overview", "are unavailable: no quorum"), ("Map", "no quorum</span>")):
        wait_for(browser, page, text)
        check_page(browser, f"no-quorum-{page.lower()}")
    browser.delete_all_cookies()
    log_in(browser, cluster.nodes[0], "wrong")
    assert "Wrong" in browser.find_element(By.CLASS_NAME, "bad").text
    browser.get_log("browser")  # tells of the refusal's status
    log_in(browser, cluster.nodes[0], "open sesame")
    assert "are unavailable: no quorum" in browser.page_source, browser.page_source


def main() -> None:
    PICTURES.mkdir(parents=True, exist_ok=True)
    with c.Cluster(nodes=3) as cluster:
        certs = make_certificates(cluster.directory / "certs")
        for node in cluster.nodes:
            node.__class__ = SecureNode
            node.certs = certs
            node.start()
        (cluster.directory / "password").write_text("open sesame\n")
        subprocess.run([c.binary(), "init", f"--certs-dir={certs}", f"--host={cluster.nodes[0].rpc}",
                        f"--password-file={cluster.directory}/password"], check=True, timeout=90)
        for node in cluster.nodes:
            cluster.wait_serving(node)
        fill(cluster)
        browser = open_browser()
        try:
            log_in(browser, cluster.nodes[0], "wrong")
            assert "Wrong" in browser.find_element(By.CLASS_NAME, "bad").text
            browser.get_log("browser")  # tells of the refusal's status
            log_in(browser, cluster.nodes[0], "open sesame")
            assert browser.title.startswith("Overview"), browser.title
            with light_load(cluster.nodes):
                check_pages(browser, cluster)
                check_failover(browser, cluster)
            check_lost_quorum(browser, cluster)
            browser.find_element(By.XPATH, "//button[text()='Log out']").click()
            assert browser.title.startswith("Log in"), browser.title
        finally:
            browser.quit()
    print(f"console: good at widths {WIDTHS}; look at {PICTURES}")


if __name__ == "__main__":
    main()
