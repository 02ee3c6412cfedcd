"""Roles may do on Steno what they may do on PostgreSQL, and see no more; see privilege_matrix.py."""

import contextlib
import unittest

import privilege_cases
import privilege_matrix
from harness import cluster, logic_servers, wire
from harness.prerequisites import requires
from privilege_matrix import Verdict, surprises
from privilege_outcome import DENIED, OK, Outcome, agree


@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class MatrixTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.matrix = cls.enterClassContext(privilege_matrix.Matrix())

    def test_cases(self):
        known = self.matrix.known()
        cases = set()
        for name in privilege_matrix.FILES:
            with self.subTest(name):
                verdicts = self.matrix.run(name)
                cases.update(verdict.case for verdict in verdicts)
                self.assertLessEqual({True, False}, {verdict.steno.status == OK for verdict in verdicts})
                if found := surprises(verdicts, known):
                    self.fail("\n".join(found))
        self.assertEqual(set(), known.keys() - cases, "known.txt lists cases that do not exist")

    def test_a_revocation_stays_in_its_database(self):
        create = "CREATE FUNCTION pg_temp.f() RETURNS int LANGUAGE plpgsql AS 'BEGIN END'"
        steno = self.matrix.steno
        steno.require("CREATE DATABASE other")
        self.addCleanup(steno.require, "DROP DATABASE other WITH (FORCE)")
        for privilege, use in (("USAGE ON LANGUAGE plpgsql", create),
                               ("USAGE ON SCHEMA public", "SELECT FROM public.tenants")):
            root, user = (wire.Connection(steno.port, role, "other") for role in ("root", "grantee"))
            with self.subTest(privilege), contextlib.closing(root), contextlib.closing(user):
                root.simple("CREATE TABLE IF NOT EXISTS tenants (); GRANT SELECT ON tenants TO grantee")
                self.assertIsNone(root.simple(f"REVOKE {privilege} FROM PUBLIC").error)
                self.assertEqual(DENIED, user.simple(use).error["C"])
                self.assertEqual(OK, steno.run(f"grantee: {use}").status)
                self.assertIsNone(root.simple(f"GRANT {privilege} TO PUBLIC").error)

    def test_a_revocation_on_built_in_objects_takes_effect(self):
        lines = (privilege_cases.DIRECTORY / "built_in.txt").read_text()
        for case in privilege_cases.read(lines, {}, self.matrix.steno.require):
            *setup, revoke, use = privilege_cases.statements(case)
            for sessions in (self.matrix.postgres_18, self.matrix.steno):
                with self.subTest(case, steno=sessions is self.matrix.steno), contextlib.ExitStack() as stack:
                    stack.callback(sessions.require, "ROLLBACK")
                    sessions.require("; ".join(["BEGIN", *setup]))
                    sessions.require(f"SAVEPOINT s; SET ROLE stranger; {use}; ROLLBACK TO s")
                    sessions.require(revoke)
                    used = sessions.of("root").simple(f"SET ROLE stranger; {use}")
                    self.assertEqual(DENIED, Outcome.of([used]).status)

    def test_follower_reads_follow_grants(self):
        steno = self.matrix.steno
        steno.require("CREATE ROLE follower LOGIN; CREATE TABLE followed AS SELECT 'secret-1' AS s")
        steno.require("SET steno.max_staleness = '3s'", "follower")
        for change, status in (("GRANT SELECT ON followed TO follower", OK),
                               ("REVOKE SELECT ON followed FROM follower", DENIED)):
            steno.require(change)
            cluster.wait_until(lambda: steno.run("follower: ! SELECT s FROM followed").status == status,
                               60, change)


class FormatTest(unittest.TestCase):
    def test_expansion(self):
        text = ("# a comment\nlet a = x | {y|z}\nlet b from SELECT {1|2}\n"
                "{a}: {p|q {b}}\n  end\nlet c = 1 | 2\n{c} || {c}{|!}\n")
        lines = privilege_cases.read(text, {}, lambda sql: [sql[-1]])
        self.assertEqual([f"{a}: {s} end" for a in "xyz" for s in ("p", "q 1", "q 2")]
                         + ["1 || 1", "1 || 1!", "2 || 2", "2 || 2!"], lines)

    def test_statements(self):
        self.assertEqual(["DO $$a; b$$", "SELECT ';'"],
                         privilege_cases.statements("DO $$a; b$$; SELECT ';'"))


class ComparisonTest(unittest.TestCase):
    @staticmethod
    def error(status, detail=""):
        return Outcome.of([wire.Result(error={"C": status, "M": "no", "D": detail})])

    def test_rows_must_match_in_any_order(self):
        one, two, other = (Outcome.of([wire.Result(rows=[[v] for v in values])])
                           for values in ("ab", "ba", "abc"))
        self.assertTrue(agree(one, two, {OK}))
        self.assertFalse(agree(other, two, {OK}))
        self.assertFalse(agree(one, self.error(DENIED), {OK, DENIED}))

    def test_steno_may_disclose_less_but_not_more(self):
        quiet, telling = self.error("23514"), self.error("23514", "Failing row contains (secret-1).")
        self.assertTrue(agree(quiet, telling, {"23514"}))
        self.assertFalse(agree(telling, quiet, {"23514"}))
        notice = Outcome.of([wire.Result(notices=[{"M": "hidden-3"}])])
        self.assertFalse(agree(notice, Outcome.of([wire.Result()]), {OK}))

    def test_only_a_static_error_may_precede_a_denial(self):
        denied = self.error(DENIED)
        self.assertTrue(agree(self.error("55000"), denied, {DENIED, "55000"}))
        self.assertFalse(agree(self.error("55000"), denied, {DENIED, OK}))
        self.assertFalse(agree(self.error("23505"), denied, {DENIED, "23505"}))

    def test_known_differences_must_stay_as_listed(self):
        differs, agrees = (Verdict("case", same, self.error("0A000"), "ok") for same in (False, True))
        self.assertFalse(surprises([differs], {"case": "0A000"}))
        self.assertTrue(surprises([differs], {"case": OK}))
        self.assertTrue(surprises([differs], {}))
        self.assertTrue(surprises([agrees], {"case": "0A000"}))


if __name__ == "__main__":
    unittest.main()
