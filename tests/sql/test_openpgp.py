"""Steno and PostgreSQL's pgcrypto read each other's messages. GnuPG generates the keys."""

import subprocess
import tempfile
import unittest

from harness import logic_servers, wire

OPTIONS = ["", "cipher-algo=aes256, compress-algo=1", "CIPHER-ALGO = aes192,compress-algo=2,compress-level=9",
           "cipher-algo=3des", "s2k-digest-algo=md5, s2k-count=1024", "unicode-mode=1"]
ONLY_DECRYPTED = ["disable-mdc=1", "sess-key=1, s2k-cipher-algo=aes256", "s2k-mode=0", "s2k-mode=1"]


def new_key(subkey: str, password: str, *flags: str) -> tuple[str, str]:
    """Returns the public and the secret key as SQL. They expire after a year."""
    with tempfile.TemporaryDirectory() as home:
        def gpg(*arguments: str, text: str = "") -> str:
            return subprocess.run(["gpg", "--homedir", home, "--batch", "--armor", "--pinentry-mode=loopback",
                                   "--passphrase", password, *flags, *arguments],
                                  input=text, capture_output=True, text=True, check=True).stdout

        try:
            gpg("--generate-key", text=f"Key-Type: RSA\nKey-Length: 1024\nSubkey-Type: {subkey}\n"
                "Subkey-Length: 1024\nSubkey-Usage: encrypt\nName-Real: Test key\nExpire-Date: 1y\n")
            return f"dearmor('{gpg('--export')}')", f"dearmor('{gpg('--export-secret-keys')}')"
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=False)


class OpenPgpTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(logic_servers.StenoServer())
        oracle = cls.enterClassContext(logic_servers.PostgresServer())
        cls.steno, cls.postgres = (wire.Connection(one.port, "root", "defaultdb")
                                   for one in (cls.node, oracle))
        cls.addClassCleanup(cls.steno.close)
        cls.addClassCleanup(cls.postgres.close)
        cls.postgres.simple("CREATE EXTENSION pgcrypto")

    def value(self, session: wire.Connection, query: str) -> str:
        result = session.simple(f"SELECT {query}")
        self.assertIsNone(result.error, query[:100])
        return result.rows[0][0]

    def error(self, session: wire.Connection, query: str) -> tuple[str, str]:
        error = session.simple(f"SELECT {query}").error
        self.assertIsNotNone(error, query[:100])
        return error["C"], error["M"]

    def exchange(self, kind: str, text: str, to_encrypt: str, to_decrypt: str) -> None:
        encrypt = f"pgp_{kind}_encrypt('{text}', {to_encrypt})"
        ours, theirs = self.value(self.steno, encrypt), self.value(self.postgres, encrypt)
        self.assertEqual(text, self.value(self.postgres, f"pgp_{kind}_decrypt('{ours}', {to_decrypt})"))
        for message in (ours, theirs):
            self.assertEqual(text, self.value(self.steno, f"pgp_{kind}_decrypt('{message}', {to_decrypt})"))
            key_id = f"pgp_key_id('{message}')"
            self.assertEqual(self.value(self.postgres, key_id), self.value(self.steno, key_id))

    def test_passwords(self) -> None:
        for options in OPTIONS:
            for text in ("", "é€\n", "long " * 20000):
                with self.subTest(options=options, length=len(text)):
                    self.exchange("sym", text, f"'pässword', '{options}'", "'pässword'")
        self.exchange("sym", "a", "repeat('k', 255)", "repeat('k', 255)")
        self.assertEqual("0A000", self.error(self.steno, "pgp_sym_encrypt('a', repeat('k', 256))")[0])

    def test_lengths_around_a_chunk(self) -> None:
        for length in (65529, 65530, 65531):
            self.exchange("sym", "x" * length, "'k'", "'k'")

    def test_bytes_are_not_marked_as_text(self) -> None:
        message = self.value(self.steno, "pgp_sym_encrypt_bytea('a', 'k')")
        self.assertEqual("Not text data", self.error(self.postgres, f"pgp_sym_decrypt('{message}', 'k')")[1])

    def test_options_that_are_only_decrypted(self) -> None:
        for options in ONLY_DECRYPTED:
            encrypt = f"pgp_sym_encrypt('a', 'k', '{options}')"
            self.assertEqual("0A000", self.error(self.steno, encrypt)[0])
            message = self.value(self.postgres, encrypt)
            self.assertEqual("a", self.value(self.steno, f"pgp_sym_decrypt('{message}', 'k', '{options}')"))

    def test_keys(self) -> None:
        public, secret = new_key("RSA", "word")
        expired, expired_secret = new_key("ELG", "", "--faked-system-time=20250101T000000",
                                          "--cert-digest-algo=SHA1")
        self.exchange("pub", "é€", public, f"{secret}, 'word'")
        self.exchange("pub", "long " * 20000, f"{expired}, 'cipher-algo=aes256'", expired_secret)
        ids = f"pgp_key_id({public}) || pgp_key_id({expired_secret})"
        self.assertEqual(self.value(self.postgres, ids), self.value(self.steno, ids))
        message = f"pgp_pub_encrypt('a', {public})"
        for query in (f"pgp_pub_encrypt('a', {expired_secret})",
                      *(f"pgp_pub_decrypt({message}, {key})"
                        for key in (public, secret, f"{secret}, 'wrong'", expired_secret))):
            self.assertEqual(self.error(self.postgres, query), self.error(self.steno, query))

    def test_lengths_around_the_buffer_of_the_library(self) -> None:
        for compression in range(3):
            encrypt = f"pgp_sym_encrypt(repeat('x', n), 'k', 's2k-count=1024, compress-algo={compression}')"
            self.assertEqual("t", self.value(
                self.steno, f"bool_and(pgp_sym_decrypt({encrypt}, 'k') = repeat('x', n)) "
                "FROM generate_series(32720, 32800) AS n"))

    def test_corrupt_messages_fail_without_a_log_line(self) -> None:
        message = bytes.fromhex(self.value(self.postgres, "pgp_sym_encrypt('some secret', 'k')")[2:])
        for at in range(20, len(message)):
            for corrupt in (message[:at], message[:at] + bytes([message[at] ^ 1]) + message[at + 1:]):
                state, _ = self.error(self.steno, f"pgp_sym_decrypt('\\x{corrupt.hex()}', 'k')")
                self.assertEqual("39000", state)
        self.assertNotIn("stream-parse.cpp", self.node.log_text())


if __name__ == "__main__":
    unittest.main()
