"""The jobs of `tools/test --long`. To add one, add an entry; driver.Job describes the fields.

To move a ctest here, give it the label `long`.
"""

from driver import Job

# The modules that run their own threads, and clusters whose nodes have several shards.
_THREADED = "^(runtime|storage|store|link|rpc|server|cluster_pgbench_kill|cluster_ranges)$"
_SIM = '"${{STENO_BINARY:-build/release/steno}}" sim'

JOBS = [
    Job("generator", "tests/sql/generator --seed {seed} --seconds {seconds}", share=6),
    Job("simulator", _SIM + " --seed={seed} --seeds=100", share=4),
    Job("held_faults", _SIM + " --hold-faults --seed={seed} --seeds=100"),
    Job("table_locks", _SIM + " --workload=sql_table_lock --seed={seed} --seeds=50"),
    Job("gap_locks", _SIM + " --workload=sql_runs --seed={seed} --seeds=50"),
    Job("incidents",
        "STENO_INCIDENT_SEED={seed} build/release/src/sim/sim_test --gtest_filter='Seeds/Incidents.*'"),
    Job("contexts", "tests/sql/logic --sample=100 --pairs --seed={seed}", share=2),
    Job("dependencies", "tests/sql/dependency_matrix.py --full", repeats=False),
    Job("ddl_histories", "tests/sql/ddl_histories.py --seed {seed} --seconds {seconds}", share=2),
    Job("dumps", "tests/sql/logic --context=dump", repeats=False),
    Job("remote", "tests/sql/logic --repeat --remote", repeats=False),
    Job("streams", "env -C tests/cluster STENO_STREAM_SEED={seed} STENO_STREAM_SECONDS={seconds} "
        "/usr/bin/python3 -B -m unittest -k equals_postgres test_replication_streams"),
    Job("round_trips", "env -C tests/cluster STENO_ROUND_TRIP_SEED={seed} STENO_ROUND_TRIP_SECONDS={seconds} "
        "/usr/bin/python3 -B -m unittest test_replication_round_trips"),
    Job("stream_seeds", _SIM + " --workload=sql_stream --seed={seed} --seeds=50"),
    Job("vectors", "env -C tests/sql STENO_VECTOR_SEED={seed} python3 -B -m unittest test_vectors"),
    Job("clients_18", "env STENO_POSTGRES_VERSION=18 ctest --test-dir build/release --output-on-failure "
        "--no-tests=error -R '^{test}$'",
        list_tests="ctest --test-dir build/release -N -L '^clients$'", repeats=False),
    Job("unattended", "bench/peers/unattended --minutes=3 --kill-every=20 --gc-ttl=20", repeats=False),
    Job("mutations", "tests/sql/mutations --seed {seed} --statements 1000000000 --seconds {seconds}"),
    Job("edge_calls", "python3 -B tests/sql/edge_calls.py --seed {seed} --calls 20"),
    Job("tests", "ctest --test-dir build/release --output-on-failure --no-tests=error -R '^{test}$'",
        list_tests="ctest --test-dir build/release -N -L '^(long|deferred)$'", share=3, repeats=False),
    Job("tsan", "tools/test --preset=tsan -- -R '^{test}$'",
        list_tests=f"tools/test --preset=tsan -- -N -R '{_THREADED}'", share=3),
    Job("analyzer", "tools/lint/tidy --analyze --seconds {seconds}", share=2, repeats=False),
]
