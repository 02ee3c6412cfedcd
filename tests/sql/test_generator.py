"""Random SQL on three Steno nodes and on PostgreSQL 18 with fixed seeds, and the generator's own parts."""

import itertools
import pathlib
import subprocess
import sys
import unittest
from unittest import mock

from harness import logic_servers, wire
from harness.generator_lib import (calls, compare, coverage, datatypes, excuses, program, runner, servers,
                                   shrink, steps)
from harness.generator_lib.client import Answer, Result
from harness.generator_lib.context import Context
from harness.generator_lib.nodes import Literal, Node, clause, listed, optional, parameterized
from harness.generator_lib.schema import Column, Index, Relation, Routine, Schema
from harness.prerequisites import requires

HERE = pathlib.Path(__file__).resolve().parent
# Enough to run every plan node and fast path. A change of the grammar may need more.
SEEDS = 40


@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class GeneratorTest(unittest.TestCase):
    def test_fixed_seeds(self):
        result = subprocess.run([sys.executable, "-B", str(HERE / "generator"), "--seed", "1", "--seeds",
                                 str(SEEDS), "--shrink-seconds", "5", "--require-coverage"],
                                capture_output=True, text=True)
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)

    def test_a_difference_is_found_and_shrunk(self):
        planted = [steps.ddl("CREATE TABLE t1 (", listed(["a int", "b text", "c int"]), ")"),
                   steps.ddl("CREATE TABLE t2 (a int)"), steps.ddl("CREATE INDEX ON t1 (a)"),
                   steps.write("INSERT INTO t1 (b) VALUES ", listed(["('x')", "(version())", "('y')"])),
                   steps.read("SELECT ", listed(["a", "b"]), " FROM t1", optional(" WHERE a IS NULL"))]
        with servers.started() as running:
            self.assertIsNone(runner.replay(running, planted[:-1]))
            failure = shrink.Shrinker(running, runner.replay(running, planted), seconds=500).shrink()
        self.assertEqual("rows", failure.fault)
        self.assertEqual(["CREATE TABLE t1 (b text);", "INSERT INTO t1 (b) VALUES (version());",
                          "SELECT b FROM t1;"], failure.script[1:])


def catalog():
    def peer(sql):
        if "pg_operator" in sql:
            return [["+", "integer", "integer", "integer"], ["+", "money", "money", "money"]]
        return [["abs", "f", "f", "f", "integer", "integer"], ["sum", "a", "f", "f", "bigint", "integer"],
                ["acosd", "f", "f", "f", "double precision", "double precision"],
                ["generate_series", "f", "t", "f", "integer", "integer;integer"]]

    return calls.Catalog(lambda _: [["abs"], ["sum"], ["generate_series"]], peer)


class GrammarTest(unittest.TestCase):
    def statements(self, seed):
        columns = [Column("a", "integer", "int"), Column("b", "numeric", "numeric")]
        indexes = [Index("t_pkey", True, "", [("a", "int")])]
        context = Context(seed, catalog())
        context.schema = Schema([Relation(name, "r", columns, indexes) for name in ("t1", "t2", "t3")],
                                [Routine("f1", "f", "s", False, "int", ["int"])])
        return [str(step.statement) for step in itertools.islice(program.steps(context, 300), 1000)]

    def test_a_seed_determines_its_statements(self):
        self.assertEqual(self.statements(3), self.statements(3))
        self.assertNotEqual(self.statements(3), self.statements(4))

    def test_calls_are_of_what_both_servers_have(self):
        self.assertEqual(["abs"], [function.name for function in catalog().functions])
        self.assertEqual([["integer", "integer"]], [operator.parameters for operator in catalog().operators])

    def test_a_twin_has_an_equal_but_different_constant(self):
        node = Node("date", "d + ", datatypes.literal("interval", "1 mon"), " + ",
                    datatypes.literal("int", "1"))
        self.assertEqual("d + '30 days'::interval + 1", str(Context(1, catalog()).twin(node)))

    def test_a_shared_literal_is_one_parameter(self):
        key = Node("text", "a || ", datatypes.literal("text", "it's"))
        query = clause("SELECT ", key, ", ", datatypes.literal("int", "-1"), " GROUP BY ", key)
        self.assertEqual(("SELECT a || $1::text, $2::integer GROUP BY a || $1::text", ("it's", "-1")),
                         parameterized(query))

    def test_pinned_literals_have_an_offset(self):
        for value in ("2024-01-01 10:30:00.25", "2024-01-01 10:30:00.25+00"):
            self.assertEqual("'2024-01-01 10:30:00.25+00'::timestamptz",
                             str(datatypes.pinned(datatypes.literal("timestamptz", value))))


def rows(*values, type_="int4", tag="SELECT"):
    return Answer([Result([("a", type_)], [[value] for value in values], tag)])


class CompareTest(unittest.TestCase):
    def fault(self, sql, steno, peer):
        return compare.judge(steps.read(sql), steno, peer).fault

    def test_rows_are_a_multiset_unless_ordered(self):
        one, two = rows("1", "2"), rows("2", "1")
        self.assertEqual("", self.fault("SELECT a FROM t", one, two))
        self.assertEqual("rows", self.fault("SELECT a FROM t ORDER BY 1", one, two))
        self.assertEqual("", self.fault("SELECT a FROM (SELECT b FROM t ORDER BY 1) x", one, two))
        self.assertEqual("rows", self.fault("SELECT a FROM t", rows("1", "1", "2"), rows("1", "2", "2")))
        self.assertEqual("rows", self.fault("SELECT a FROM t", rows(None), rows("")))

    def test_an_excuse_covers_only_its_difference(self):
        call = steps.Step(clause("SELECT unicode_version()"), steps.Effect.READ, optional_functions=True)
        self.assertEqual("", compare.judge(call, rows("15.0"), rows("16.0")).fault)
        self.assertEqual("XX000", compare.judge(call, Answer(state="XX000"), rows("16.0")).fault)
        self.assertEqual("", self.fault("(..) AS extra", rows("0"), rows("1")))
        self.assertEqual("rows", self.fault("(..) AS extra", rows("1"), rows("0")))

    def test_an_audit_entry_must_be_sent(self):
        step, answer = steps.Step(clause("TABLE t"), steps.Effect.READ, audit_entry="OBJECT,"), rows("1")
        for notice, fault in (("AUDIT: SESSION,1", compare.NOT_AUDITED), ("AUDIT: OBJECT,1", "")):
            answer.notices.append(notice)
            self.assertEqual(fault, compare.judge(step, answer, rows("1")).fault)

    def test_types_and_tags(self):
        self.assertEqual("types", self.fault("", rows(), rows(type_="int8")))
        self.assertEqual("tag", self.fault("", rows(), rows(tag="INSERT 0 1")))

    def test_errors(self):
        self.assertEqual("success instead of 42501", self.fault("", rows(), Answer(state="42501")))
        self.assertEqual("23505 instead of success", self.fault("UPDATE", Answer(state="23505"), rows()))
        self.assertEqual("XX000", self.fault("", Answer(state="XX000"), Answer(state="22012")))
        self.assertEqual("", self.fault("", Answer(state="23502"), Answer(state="23505")))
        self.assertEqual("", self.fault("UPDATE", rows(), Answer(state="23505")))
        self.assertEqual("", self.fault("MERGE THEN DELETE THEN INSERT", rows(), Answer(state="23505")))
        self.assertNotEqual("", self.fault("MERGE THEN INSERT", rows(), Answer(state="23505")))

    def test_any_equal_value_may_represent_its_group(self):
        for type_, one, two in (("numeric", "1.0", "1.00"), ("float8", "-0", "0"), ("citext", "a", "A"),
                                ("interval", "1 day", "24:00:00"), ("interval", "1 mon -1 days", "29 days"),
                                ("jsonb", '{"a": 1}', '{"a": 1.0}')):
            one, two = rows(one, type_=type_), rows(two, type_=type_)
            self.assertEqual("", self.fault("SELECT DISTINCT a FROM t", one, two))
            self.assertEqual("rows", self.fault("SELECT a FROM t", one, two))
        self.assertEqual("rows", self.fault("SELECT DISTINCT a", rows("1", type_="numeric"),
                                            rows("1.01", type_="numeric")))

    def test_a_json_number_is_not_a_string(self):
        self.assertEqual("rows", self.fault("SELECT DISTINCT a", rows("[1]", type_="jsonb"),
                                            rows('["1"]', type_="jsonb")))


class ExcuseTest(unittest.TestCase):
    def is_excused(self, sql, steno, peer):
        return bool(compare.judge(steps.write(sql), steno, peer).excuse)

    def test_a_procedure_keeps_the_accepted_differences(self):
        columns = Answer(state="42601", message="subquery has too few columns")
        denied = Answer(state="42501", message="permission denied for table t1")
        self.assertTrue(self.is_excused("CALL run1(0)", rows(), columns))
        self.assertTrue(self.is_excused("CALL run1(0)", denied, rows()))
        self.assertFalse(self.is_excused("CALL run1(0)", rows(), denied))

    def test_only_an_unused_parameter_may_skip_its_domain(self):
        failed = Answer(state="23514", message="value for domain bounded")
        value = Literal("int", "-9", ["-9"])
        upsert = clause("INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE SET c = ", value)
        insert = clause("INSERT INTO t VALUES (", value, ") ON CONFLICT (a) DO UPDATE SET c = 1")
        for statement, protocol, excused in ((upsert, steps.Protocol.PREPARED, True),
                                             (upsert, steps.Protocol.SIMPLE, False),
                                             (insert, steps.Protocol.PREPARED, False)):
            step = steps.Step(statement, steps.Effect.WRITE, protocol)
            self.assertEqual(excused, bool(compare.judge(step, rows(), failed).excuse))

    def test_only_a_json_target_may_miss_its_index(self):
        query = "JSON_QUERY(c, '$[0]' RETURNING jsonb WITH UNCONDITIONAL WRAPPER KEEP QUOTES)"
        insert = "INSERT INTO t VALUES (1) ON CONFLICT "
        missed = Answer(state="42P10")
        self.assertTrue(self.is_excused(f"{insert}(a, ({query})) DO NOTHING", rows(), missed))
        self.assertFalse(self.is_excused(f"{insert}(a, ({query})) DO NOTHING", missed, rows()))
        self.assertFalse(self.is_excused(f"{insert}(a) DO UPDATE SET c = {query}", rows(), missed))

    def test_a_refusal_must_be_known(self):
        listed_one = Answer(state="0A000", message="correlated subqueries in ON CONFLICT are not supported")
        other = Answer(state="0A000", message="joins are not supported")
        self.assertTrue(self.is_excused("", listed_one, rows()))
        self.assertFalse(self.is_excused("", other, rows()))
        self.assertTrue(self.is_excused("", other, Answer(state="42P10")))
        self.assertFalse(self.is_excused("", Answer(state="53200"), rows()))

    def test_a_plan_can_skip_only_a_function(self):
        for routine in ("inline_code_block", "run1(bigint)", "trigger2()"):
            denied = Answer(state="42501", context=f"PL/pgSQL function {routine} line 1 at SQL statement")
            self.assertFalse(self.is_excused("", rows(), denied))
            self.assertFalse(self.is_excused("", denied, rows()))
            self.assertTrue(self.is_excused("", Answer(state="2D000"), denied))
            denied.context = f'SQL function "f1" during inlining\n{denied.context}'
            self.assertTrue(self.is_excused("", rows(), denied))

    def test_a_lease_transfer_explains_no_crash(self):
        rival = steps.Step(clause("TABLE t"), steps.Effect.READ, target=steps.Target.RIVAL)
        self.assertTrue(excuses.if_not_repeated(rival, "rows"))
        self.assertTrue(excuses.if_not_repeated(steps.read(""), "40001 instead of success"))
        self.assertFalse(excuses.if_not_repeated(steps.read(""), "rows"))
        for fault in ("lost", "XX000"):
            self.assertFalse(excuses.if_not_repeated(rival, fault))

    def test_a_timeout_of_steno_must_not_recur(self):
        self.assertTrue(self.is_excused("", rows(), Answer(state="57014")))
        self.assertFalse(self.is_excused("", Answer(state="57014"), rows()))
        self.assertTrue(self.is_excused("SELECT f3(a) FROM t CROSS JOIN u", Answer(state="57014"), rows()))
        self.assertTrue(excuses.if_not_repeated(steps.read(""), "57014 instead of success"))


class RunnerTest(unittest.TestCase):
    def fault(self, script, ours, theirs):
        """Runs the statements on servers that give these answers in turn."""
        def server(answers):
            def run(statement, _):
                session.sent = [str(statement)]
                return answers.pop(0)

            session = mock.Mock(run=run, transaction_status=wire.IDLE)
            return lambda *_: session

        running = mock.Mock(steno=server(ours), peer=server(theirs))
        failure = runner.replay(running, [steps.write(sql) for sql in script])
        return failure.fault if failure else ""

    def test_an_excused_error_does_not_cover_earlier_rows(self):
        script = ["TABLE t; INSERT INTO t SELECT -9 WHERE false"]
        failed = Answer(rows("1").results, "23514", "value for domain bounded")
        for value, fault in (("1", ""), ("2", "rows")):
            ours = Answer(rows(value).results + [Result([], [], "INSERT 0 0")])
            self.assertEqual(fault, self.fault(script, [ours, rows()], [failed]))

    def test_a_seed_that_is_cut_short_is_checked(self):
        for check, fault in ((rows(), ""), (rows("public.t"), "rows")):
            self.assertEqual(fault, self.fault(["UPDATE t SET a = 1"], [rows(), check],
                                               [Answer(state="23505")]))

    def test_few_seeds_may_be_cut_short(self):
        self.assertFalse(runner.Statistics(diverged=6).has_diverged_too_often(40))
        self.assertTrue(runner.Statistics(diverged=20).has_diverged_too_often(40))


class ReduceTest(unittest.TestCase):
    def test_keeps_what_fails(self):
        guilty = Node("bool", "(", Node("int", "x.a"), " = 7)")
        query = clause("SELECT ", listed(["1", "2"]), " FROM x",
                       optional(" WHERE ", Node("bool", "(", Node("bool", "true"), " AND ", guilty, ")")),
                       optional(" LIMIT 3"))
        shrink.reduce(query, lambda: "x.a = 7" in str(query))
        self.assertEqual("SELECT 2 FROM x WHERE (x.a = 7)", str(query))

    def test_keeps_a_canonical_form(self):
        value = datatypes.canonical(Node("numeric", Node("numeric", "x.b")))
        shrink.reduce(value, lambda: "x.b" in str(value))
        self.assertEqual("trim_scale(x.b)", str(value))


class CoverageTest(unittest.TestCase):
    def test_a_node_that_did_not_run_is_missing(self):
        counted = coverage.Coverage()
        counted.add_plan('[{"Plan": {"Node Type": "Limit", "Actual Loops": 1,'
                         ' "Plans": [{"Node Type": "WindowAgg", "Actual Loops": 0}]}}]')
        self.assertNotIn("Limit", counted.missing())
        self.assertIn("WindowAgg", counted.missing())


if __name__ == "__main__":
    unittest.main()
