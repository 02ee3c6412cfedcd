value
BEGIN RETURN a + b; END
----
1 block
  1 return {a + b}

value
DECLARE
  x int := 1;
  r record;
  k CONSTANT text NOT NULL DEFAULT 'a;b';
  v t.price%TYPE;
  z timestamp with time zone;
  a2 ALIAS FOR $1;
BEGIN
  x := a2 + 1; r.f = 3; v[x + 1][2] := 4; f.a := 1;
  RETURN x;
END f2;
----
42601: end label "f2" specified for unlabeled block at 218

value
DECLARE x int; x text; BEGIN NULL; END
----
42601: duplicate declaration at or near "x" at 16

value
BEGIN
  IF a > 1 THEN RETURN 1;
  ELSIF CASE WHEN a THEN b END THEN NULL;
  ELSE a := 2;
  END IF;
  CASE a WHEN 1, 2 THEN NULL; ELSE RETURN 3; END CASE;
  CASE WHEN a > 1 THEN NULL; END CASE;
END;
----
1 block
  2 if
    when {a > 1}
      2 return {1}
    when {CASE WHEN a THEN b END}
      3 null
    else
      4 assign target=a {2}
  6 case target=__Case__Variable_1__ {a}
    when {"__Case__Variable_1__" IN (1, 2)}
      6 null
    else
      6 return {3}
  7 case
    when {a > 1}
      7 null

value
<<outer>>
BEGIN
  <<l>> LOOP EXIT l WHEN a = 1; CONTINUE; END LOOP l;
  WHILE a < 3 LOOP a := a + 1; END LOOP;
  FOR i IN REVERSE 10 .. 1 BY 2 LOOP EXIT outer; END LOOP;
  FOR i IN 1..a LOOP i := i; END LOOP;
  FOR a IN SELECT x FROM t WHERE y = b LOOP NULL; END LOOP;
  FOR a, b IN EXECUTE 'SELECT $1' USING 1, b LOOP NULL; END LOOP;
  FOREACH a SLICE 1 IN ARRAY ARRAY[1, 2] LOOP NULL; END LOOP;
END outer
----
2 block label=outer
  3 loop label=l
    3 exit name=l {a = 1}
    3 continue
  4 while {a < 3}
    4 assign target=a {a + 1}
  5 for-numbers flag target=i {10} argument={1} argument={2}
    5 exit name=outer
  6 for-numbers target=i {1} argument={a}
    6 assign target=i {i}
  7 for-query target=a {SELECT x FROM t WHERE y = b}
    7 null
  8 for-query flag target=a target=b {'SELECT $1'} argument={1} argument={b}
    8 null
  9 for-each number=1 target=a {ARRAY[1, 2]}
    9 null

value
BEGIN
  SELECT count(*) INTO a FROM t WHERE x = b;
  INSERT INTO t VALUES (1) RETURNING id INTO STRICT a;
  SELECT 1, 2 INTO a, b;
  PERFORM f(1), 2;
  EXECUTE 'x' || a INTO a USING b, 2;
  EXECUTE format('%s', a) USING b INTO b;
  GET DIAGNOSTICS a = ROW_COUNT, b := pg_context;
  ALTER TABLE t ADD COLUMN c int DEFAULT 5;
  RETURN NULL;
END
----
1 block
  2 sql target=a {SELECT count(*)        FROM t WHERE x = b}
  3 sql strict target=a {INSERT INTO t VALUES (1) RETURNING id}
  4 sql target=a target=b {SELECT 1, 2}
  5 perform {SELECT f(1), 2}
  6 execute target=a {'x' || a} argument={b} argument={2}
  7 execute target=b {format('%s', a)} argument={b}
  8 get-diagnostics target=a target=b item=row_count item=pg_context
  9 sql {ALTER TABLE t ADD COLUMN c int DEFAULT 5}
  10 return {NULL}

set
BEGIN
  RETURN NEXT a;
  RETURN NEXT a + 1;
  RETURN QUERY SELECT 1 WHERE a = 1;
  RETURN QUERY EXECUTE 'x' USING a;
  RETURN;
END
----
1 block
  2 return-next variable=a
  3 return-next {a + 1}
  4 return-query {SELECT 1 WHERE a = 1}
  5 return-query flag {'x'} argument={a}
  6 return

value
BEGIN RETURN NEXT 1; END
----
42804: cannot use RETURN NEXT in a non-SETOF function at 7

void
BEGIN RETURN; END
----
1 block
  1 return

void
BEGIN RETURN 1; END
----
42804: RETURN cannot have a parameter in function returning void at 14

value
BEGIN
  RAISE NOTICE 'x % y %%', a USING HINT = 'h' || a, ERRCODE = '22012';
  RAISE EXCEPTION 'no';
  RAISE division_by_zero;
  RAISE SQLSTATE 'P0099' USING MESSAGE = 'm';
  RAISE USING MESSAGE = 'm';
  ASSERT a > 1, 'too small';
EXCEPTION
  WHEN unique_violation OR check_violation THEN RAISE;
  WHEN SQLSTATE '22012' THEN GET STACKED DIAGNOSTICS a = MESSAGE_TEXT;
  WHEN OTHERS THEN a := SQLERRM;
END
----
1 block flag
  variable sqlstate: pg_catalog.text
  variable sqlerrm: pg_catalog.text
  2 raise level=notice format='x % y %%' argument={a} hint={'h' || a} errcode={'22012'}
  3 raise level=exception format='no'
  4 raise name=division_by_zero level=exception
  5 raise name='P0099' level=exception message={'m'}
  6 raise level=exception message={'m'}
  7 assert {a > 1} argument={'too small'}
  when unique_violation check_violation
    9 raise
  when '22012'
    10 get-diagnostics flag target=a item=message_text
  when others
    11 assign target=a {SQLERRM}

value
BEGIN RAISE NOTICE '%'; END
----
42601: too few parameters specified for RAISE at 0

value
BEGIN RAISE NOTICE 'a', 1; END
----
42601: too many parameters specified for RAISE at 0

value
BEGIN RAISE nothing_known; END
----
42704: unrecognized exception condition "nothing_known" at 13

value
BEGIN x := 1; END
----
42601: "x" is not a known variable at 7

value
BEGIN EXIT; END
----
42601: EXIT cannot be used outside a loop, unless it has a label at 7

value
BEGIN IF a THEN NULL; END; END
----
42601: syntax error at or near ";" at 26

value
BEGIN RETURN 1 END
----
42601: missing ";" at end of SQL expression at 14

value
DECLARE c CURSOR (k int) FOR SELECT k; r refcursor; BEGIN
  OPEN c(1); OPEN r FOR SELECT 1; OPEN r FOR EXECUTE 'x' USING a;
  FETCH c INTO a; FETCH RELATIVE 2 FROM c INTO a, b; MOVE NEXT FROM r; CLOSE c;
  FOR a IN c(2) LOOP NULL; END LOOP;
END
----
1 block
  variable c: refcursor query={SELECT k}
  variable r: refcursor
  2 open variable=c argument={1}
  2 open variable=r {SELECT 1}
  2 open flag variable=r {'x'} argument={a}
  3 fetch variable=c target=a
  3 fetch direction=relative variable=c target=a target=b {2}
  3 move variable=r
  3 close variable=c
  4 for-cursor variable=c target=a argument={2}
    4 null

value
#variable_conflict use_column
BEGIN COMMIT; ROLLBACK; END
----
2 block
  2 commit
  2 rollback

value
DECLARE x int; r t; n int[];
BEGIN CALL s.p(x, r.f, b => x, n[1], x + 1, f(x, 2)); CALL p(); END
----
2 block
  variable x: int
  variable r: t
  variable n: int[]
  2 call target=x target=r.f target=x target=- target=- target=- item=b {CALL s.p(x, r.f, b => x, n[1], x + 1, f(x, 2))}
  2 call {CALL p()}
