"""Redmine runs its migrations, and one process for each node creates and updates issues."""

import apps

ISSUES = 8
PREPARE = """
Redmine::DefaultData::Loader.load('en')
project = Project.create!(name: 'Shop', identifier: 'shop')
project.trackers = Tracker.all
"""
WORK = f"""
User.current = User.find_by!(login: 'admin')
project = Project.find('shop')
{ISSUES}.times do |n|
  issue = Issue.create!(project: project, tracker: project.trackers.first, author: User.current,
                        subject: "Broken cart #{{n}}")
  issue.reload.init_journal(User.current, 'Seen again')
  issue.update!(done_ratio: 50)
end
query = IssueQuery.new(name: '_', project: project, group_by: 'tracker')
raise 'not listed' if query.issues.size < {ISSUES} || query.result_count_by_group.empty?
raise 'not found' if Redmine::Search::Fetcher.new('cart', User.current, ['issues'], nil).result_count == 0
"""


class RedmineTest(apps.AppTest):
    def rails(self, node: int, *command: str) -> None:
        self.run_program(*command, cwd="/usr/share/redmine",
                         env={"RAILS_ENV": "production", "DATABASE_URL": self.urls[node],
                              "SCHEMA": str(self.directory / "schema.rb"), "SECRET_KEY_BASE": "test"})

    def test_issues(self) -> None:
        self.rails(0, "bin/rake", "db:migrate")
        self.rails(1, "bin/rails", "runner", PREPARE)
        apps.at_once(lambda node: self.rails(node, "bin/rails", "runner", WORK), 3)
        self.assertEqual(str(3 * ISSUES), self.sql("SELECT count(*) FROM issues WHERE done_ratio = 50"))
        self.assertEqual(str(3 * ISSUES), self.sql("SELECT count(*) FROM journals"))
