#!/usr/bin/python3
"""The console in a browser: each page at two widths, without a word in the browser's own console.
Leaves pictures of them in build/deploy/console, to be looked at."""

import pathlib
import subprocess
import sys
import time

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/cluster"))

import cluster as c  # noqa: E402
from test_certificates import SecureNode, make_certificates  # noqa: E402

PICTURES = ROOT / "build/deploy/console"
WIDTHS = (400, 1280)
EVIL = "<script>document.title = 'taken'</script>"


def open_browser() -> webdriver.Chrome:
    options = webdriver.ChromeOptions()
    for flag in ("--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
                 "--ignore-certificate-errors", "--disable-background-networking"):
        options.add_argument(flag)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)


def check_page(browser: webdriver.Chrome, name: str) -> None:
    for width in WIDTHS:
        browser.set_window_size(width, 900)
        wide = browser.execute_script("return document.documentElement.scrollWidth > innerWidth")
        assert not wide, f"{name} is wider than {width}"
        height = browser.execute_script("return document.documentElement.scrollHeight")
        browser.set_window_size(width, min(max(height + 150, 600), 3000))
        browser.save_screenshot(str(PICTURES / f"{name}-{width}.png"))
    assert "taken" not in browser.title, f"{name} has run a table's name"
    words = browser.get_log("browser")
    assert not words, f"{name}: {words}"


def fill(cluster: c.Cluster) -> None:
    cluster.sql(f"""
        CREATE TABLE customer (id int PRIMARY KEY, name text, city text);
        CREATE INDEX ON customer (city);
        INSERT INTO customer SELECT i, 'customer ' || i, 'city ' || i % 50 FROM generate_series(1, 20000) i;
        CREATE TABLE "{EVIL}" (id int PRIMARY KEY); ANALYZE customer""")
    for city in range(20):
        cluster.nodes[city % 3].sql(f"SELECT count(*) FROM customer WHERE city = 'city {city}'")


def log_in(browser: webdriver.Chrome, node: c.Node, password: str) -> None:
    browser.get(f"https://localhost:{node.http_port}/")
    check_page(browser, "login")
    browser.find_element(By.NAME, "user").send_keys("root")
    browser.find_element(By.NAME, "password").send_keys(password)
    browser.find_element(By.TAG_NAME, "button").click()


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
            with c.Client(cluster.nodes[1]) as holder, c.Client(cluster.nodes[2]) as waiter:
                holder.run("BEGIN; UPDATE customer SET name = 'x' WHERE id = 1")
                waiter.process.stdin.write("UPDATE customer SET name = 'y' WHERE id = 1;\n\\echo END\n")
                waiter.process.stdin.flush()
                time.sleep(21)  # two samples of the history
                for page in ("Overview", "Charts", "Map", "Keys", "Statements",
                             "Sessions", "Data", "Operations"):
                    browser.find_element(By.LINK_TEXT, page).click()
                    assert browser.title.startswith(page), browser.title
                    check_page(browser, page.lower())
                browser.find_element(By.LINK_TEXT, "Statements").click()
                browser.find_element(By.PARTIAL_LINK_TEXT, "SELECT count(*) FROM customer").click()
                check_page(browser, "plan")
                browser.find_element(By.LINK_TEXT, "Sessions").click()
                row = browser.find_element(By.XPATH, "//tr[td[starts-with(text(), 'session ')]]")
                row.find_element(By.XPATH, ".//button[text()='Cancel']").click()
                assert "was asked to cancel its statement" in browser.page_source
                assert "57014" in waiter.process.stdout.readline()
            browser.find_element(By.XPATH, "//button[text()='Log out']").click()
            assert browser.title.startswith("Log in"), browser.title
        finally:
            browser.quit()
    print(f"console: good at widths {WIDTHS}; look at {PICTURES}")


if __name__ == "__main__":
    main()
