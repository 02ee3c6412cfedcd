"""Clients with another encoding than UTF8, and binary values from another server."""

import struct

from psycopg import errors

from psycopg3 import Psycopg3Test

# In SJIS the second byte of the first character is a backslash.
WORDS = {"LATIN1": "Grüße", "WIN1252": "5 €", "KOI8R": "привет", "SJIS": "表示", "GB18030": "𠀀中"}


class EncodingTest(Psycopg3Test):
    def test_statements_names_parameters_and_rows(self):
        for encoding, word in WORDS.items():
            conn = self.connect(client_encoding=encoding)
            for binary, mark in (False, "%t"), (True, "%b"):
                with self.subTest(encoding, binary=binary):
                    # The driver takes any 0x5C in the text of an array for a backslash.
                    words = [None] if encoding == "SJIS" and not binary else [word, None]
                    cursor = conn.execute(
                        f"""SELECT E'{word}' AS "{word}", convert_to({mark}, 'UTF8'), {mark}::text[],
                                   pg_client_encoding()""", (word, words), binary=binary)
                    self.assertEqual((word, word.encode(), words, encoding), cursor.fetchone())
                    self.assertEqual(word, cursor.description[0].name)

    def test_errors_and_missing_characters(self):
        conn = self.connect(client_encoding="LATIN1", autocommit=True)
        with self.assertRaisesRegex(errors.UndefinedTable, "größe"):
            conn.execute("SELECT * FROM größe")
        with self.assertRaises(errors.UntranslatableCharacter):
            conn.execute("SELECT chr(8364)")
        conn.execute("SET client_encoding = 'WIN1252'")
        self.assertEqual(("€",), conn.execute("SELECT chr(8364)").fetchone())

    def test_an_error_quotes_whole_characters(self):
        with self.assertRaisesRegex(errors.InvalidDatetimeFormat, '"日"'):
            self.conn.execute("SELECT to_date('日本', 'yyyy')")

    def test_copy_with_a_character_in_two_messages(self):
        self.conn.execute("CREATE TEMP TABLE words (word text)")
        data = "表示\n".encode("sjis")
        with self.conn.cursor().copy("COPY words FROM STDIN (ENCODING 'SJIS')") as copy:
            copy.write(data[:1])
            copy.write(data[1:])
        self.assertEqual("表示", self.one("SELECT word FROM words"))
        with self.conn.cursor().copy("COPY words TO STDOUT (ENCODING 'SJIS')") as copy:
            self.assertEqual(data, b"".join(copy))
        with self.assertRaises(errors.CharacterNotInRepertoire):
            with self.conn.cursor().copy("COPY words FROM STDIN (ENCODING 'SJIS')") as copy:
                copy.write(data[:1])

    def test_no_conversion_gives_a_quote_or_a_backslash(self):
        for encoding in "GBK", "BIG5", "EUC_KR", "EUC_JP":
            with self.subTest(encoding), self.assertRaises(errors.CharacterNotInRepertoire):
                self.conn.execute("SELECT convert_from(%s, %s)", (b"\x80'", encoding))
        if self.one("SELECT current_setting('steno.postgres_version', true)"):
            # PostgreSQL writes a backslash, which it escapes afterwards.
            with self.assertRaises(errors.UntranslatableCharacter):
                with self.conn.cursor().copy("COPY (SELECT '¥', 1) TO STDOUT (ENCODING 'SJIS')") as copy:
                    list(copy)

    def test_binary_array_with_the_element_oid_of_another_server(self):
        self.conn.execute("CREATE TYPE mood AS ENUM ('ok')")
        self.addCleanup(self.conn.execute, "DROP TYPE mood")
        self.create("moods", "all_moods mood[]")
        array = struct.pack(">iiiiii", 1, 0, 987654, 1, 1, 2) + b"ok"
        with self.conn.cursor().copy("COPY moods FROM STDIN (FORMAT binary)") as copy:
            copy.write(b"PGCOPY\n\xff\r\n\0" + struct.pack(">iihi", 0, 0, 1, len(array)))
            copy.write(array + b"\xff\xff")
        self.assertEqual("{ok}", self.one("SELECT all_moods::text FROM moods"))
