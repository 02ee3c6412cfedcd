"""Content management systems that never retry a transaction, with four editors on a new cluster."""

import shutil

import apps

WAGTAIL_SETTINGS = """
import os
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "app", "USER": "app",
                         "HOST": "127.0.0.1", "PORT": os.environ["PGPORT"]}}
INSTALLED_APPS.append("django.contrib.postgres")
"""
WAGTAIL_EDITORS = """
import concurrent.futures, os, threading
from django.contrib.auth.models import User
from django.db import connection
from django.test import Client
from django.urls import reverse
from home.models import HomePage
from wagtail.models import Page

ports = os.environ["PORTS"].split()
home = HomePage.objects.get()
sections = [home.add_child(instance=HomePage(title=f"Section {i}")) for i in range(4)]
users = [User.objects.create_superuser(f"editor{i}") for i in range(4)]
ready = threading.Barrier(4, timeout=120)

def edit(i):
    connection.settings_dict = {**connection.settings_dict, "PORT": ports[i % len(ports)]}
    client = Client()
    client.force_login(users[i])
    url = reverse("wagtailadmin_pages:add", args=["home", "homepage", sections[i].id])
    ready.wait()
    for page in range(4):
        # If all titles have the average length, every save locks the whole search index.
        form = {"title": f"Story {page} about local weather", "slug": f"story-{page}", "action-publish": "1"}
        response = client.post(url, form)
        assert response.status_code == 302, response

with concurrent.futures.ThreadPoolExecutor(4) as pool:
    list(pool.map(edit, range(4)))
assert not any(Page.find_problems()), Page.find_problems()
print(Page.objects.live().search("story").count())
"""


class ContentTest(apps.NewClusterTest):
    def test_payload(self) -> None:
        program = shutil.copy(apps.HERE / "node/payload.js", apps.INSTALLED / "node")
        output = self.run_program("node", program, self.create_database()[1], cwd=self.directory,
                                  env=self.conda_environment("conda"))
        acknowledged = output.split()[-1].split(",")
        self.assertEqual(24, len(acknowledged))
        # Payload ignores an error of COMMIT.
        self.assertEqual(acknowledged,
                         self.sql("SELECT id FROM posts WHERE _status = 'published' ORDER BY id").split())

    def test_wagtail(self) -> None:
        self.create_database()
        env = {**self.conda_environment("wagtail"), "PGPORT": str(self.ports[0]),
               "PORTS": " ".join(map(str, self.ports))}
        self.run_program("wagtail", "start", "news", cwd=self.directory, env=env)
        site = self.directory / "news"
        with open(site / "news/settings/dev.py", "a") as settings:
            settings.write(WAGTAIL_SETTINGS)
        self.run_program("python", "manage.py", "migrate", cwd=site, env=env)
        output = self.run_program("python", "manage.py", "shell", "-c", WAGTAIL_EDITORS, cwd=site, env=env)
        self.assertEqual("16", output.split()[-1])
