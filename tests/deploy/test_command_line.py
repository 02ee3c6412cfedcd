"""The man page, the completions and the settings that the program prints, read by what they are for."""

import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

STENO = os.environ["STENO_BINARY"]
ROOT = pathlib.Path(__file__).resolve().parents[2]


def steno(*arguments: str) -> str:
    return subprocess.run([STENO, *arguments], check=True, capture_output=True, text=True).stdout


def run(*command: str, text: str = "") -> str:
    """Standard output of a program that has to be there, to succeed and to say nothing else."""
    if shutil.which(command[0]) is None:
        raise FileNotFoundError(f"{command[0]} is missing: run tools/setup")
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=60)
    if done.returncode != 0 or done.stderr:
        raise AssertionError(f"{command[0]} ended with {done.returncode}: {done.stderr}")
    return done.stdout


class Version(unittest.TestCase):
    def test_forms_agree(self) -> None:
        fields = json.loads(steno("version", "--json"))
        line = steno("version")
        self.assertEqual(line, steno("--version"))
        self.assertTrue(line.startswith(f"steno {fields['version']} ("), line)
        for name in ("commit", "date", "compiler", "architecture"):
            self.assertIn(fields[name], line)

    def test_number_stands_in_cmake(self) -> None:
        number = re.search(r"project\(steno VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())
        assert number is not None
        self.assertEqual(json.loads(steno("version", "--json"))["version"], number[1])


class Help(unittest.TestCase):
    def test_same_as_flag(self) -> None:
        self.assertEqual(steno("help"), steno("--help"))
        self.assertEqual(steno("help", "start"), steno("start", "--help"))
        self.assertEqual(steno("help", "node", "ls"), steno("node", "ls", "--help"))

    def test_unknown_command(self) -> None:
        done = subprocess.run([STENO, "help", "node", "rm"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 2)
        self.assertIn('unknown command "node rm"', done.stderr)

    def test_sim_lists_every_workload(self) -> None:
        done = subprocess.run([STENO, "sim", "--workload=x"], capture_output=True, text=True)
        names = (done.stdout + done.stderr).split("no workload is named x: ")[1].strip().split(", ")
        self.assertIn("sql_queue", names)
        self.assertLessEqual(set(names), set(re.findall(r"\w+", steno("sim", "--help"))))

    def test_man_page(self) -> None:
        page = steno("help", "--format=man")
        run("mandoc", "-T", "lint", "-W", "warning", text=page)
        text = re.sub(".\b", "", run("mandoc", "-T", "ascii", text=page))
        for command in ("steno start", "steno node status", "steno completion"):
            self.assertIn(command, text)
        self.assertIn("STENO_MAX_OFFSET", text)

    def test_settings_are_what_start_takes(self) -> None:
        settings = steno("help", "start", "--format=settings")
        names = re.findall(r"^#(STENO_\w+)=", settings, re.MULTILINE)
        self.assertIn("STENO_JOIN", names)
        self.assertEqual(sorted(names), sorted(re.findall(r"Env:(STENO_\w+)", steno("help", "start"))))


class Flags(unittest.TestCase):
    def test_an_empty_value_does_not_swallow_the_next_flag(self) -> None:
        for words, error in (("cert ls --certs-dir= -h", "--certs-dir=: the value is missing"),
                             ("import - --skip-errors= --dry-run", "the value is missing"),
                             ("start --store=/dev/null/a --locality= --log-level=loud", "loud")):
            with self.subTest(words):
                done = subprocess.run([STENO, *words.split()], input="", capture_output=True,
                                      text=True, timeout=60)
                self.assertEqual(done.returncode, 2)
                self.assertIn(error, done.stderr)


class Certificates(unittest.TestCase):
    def test_concurrent_revocations_all_count(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        certs = f"--certs-dir={directory}"
        steno("cert", "create-ca", certs)
        files = [steno("cert", "create-client", f"u{i}", certs).splitlines()[0] for i in range(10)]
        with concurrent.futures.ThreadPoolExecutor(len(files)) as pool:
            list(pool.map(lambda file: steno("cert", "revoke", file, certs), files))
        self.assertEqual(steno("cert", "ls", certs).count("revoked"), len(files))


class Completion(unittest.TestCase):
    def bash(self, line: str) -> list[str]:
        """What bash offers with the cursor at the line's end, split into words as bash does."""
        words = re.findall(r"=|[^\s=]+", line) + ([""] if line.endswith(" ") else [])
        script = steno("completion", "bash") + f"""
          COMP_WORDS=({' '.join(repr(word) for word in words)})
          COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1))
          _steno 2>/dev/null
          printf '%s\\n' "${{COMPREPLY[@]}}"
        """
        return run("bash", "-c", script).split()

    def test_bash(self) -> None:
        self.assertEqual(self.bash("steno ver"), ["version"])
        self.assertIn("status", self.bash("steno node "))
        self.assertNotIn("status", self.bash("steno "))
        self.assertEqual(self.bash("steno start --max-o"), ["--max-offset"])
        self.assertEqual(self.bash("steno completion f"), ["fish"])
        self.assertEqual(self.bash("steno help --format=m"), ["man", "markdown"])
        self.assertEqual(self.bash("steno start --http "), [])

    def test_bash_completes_directories(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            (pathlib.Path(directory) / "store").mkdir()
            (pathlib.Path(directory) / "stone").touch()
            self.assertEqual(self.bash(f"steno start --store={directory}/st"), [f"{directory}/store"])

    def test_fish(self) -> None:
        with tempfile.NamedTemporaryFile("w", suffix=".fish") as script:
            script.write(steno("completion", "fish"))
            script.flush()

            def complete(line: str) -> list[str]:
                offers = run("fish", "--no-config", "-c", f"source {script.name}; complete -C '{line}'")
                return [offer.split("\t")[0] for offer in offers.splitlines()]

            self.assertEqual(complete("steno ver"), ["version"])
            self.assertIn("status", complete("steno node "))
            self.assertNotIn("status", complete("steno "))
            self.assertEqual(complete("steno start --max-o"), ["--max-offset"])
            self.assertEqual(complete("steno completion z"), ["zsh"])

    def test_zsh(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            (pathlib.Path(directory) / "_steno").write_text(steno("completion", "zsh"))
            for line, offer in {"steno ver": "steno version", "steno node stat": "steno node status",
                                "steno start --max-o": "--max-offset", "steno completion fi": "fish"}.items():
                self.assertIn(offer, self.zsh(directory, line))

    def zsh(self, directory: str, line: str) -> str:
        """What a zsh that believes in its terminal shows once Tab was pressed."""
        script = f"""
          zmodload zsh/zpty
          zpty shell "PS1= zsh -f -i"
          zpty -w shell 'PS1= PROMPT_EOL_MARK=; fpath=({directory} $fpath); autoload -Uz compinit'
          zpty -w shell 'compinit -u -D; show() {{ print -r -- "SHOWN"; exit }}'
          zpty -w shell 'zle -N show; bindkey "^X" show; print READY'
          zpty -r shell output '*READY*READY*'
          zpty -w -n shell '{line}'$'\\t\\x18'
          zpty -r shell output '*SHOWN*'
          print -r -- "$output"
        """
        return run("zsh", "-f", "-c", script)


if __name__ == "__main__":
    unittest.main()
