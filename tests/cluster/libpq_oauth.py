"""Logs in through libpq 18's OAuth hook, and prints what the hook was told and what happened.

    libpq_oauth.py LIBRARY CONNINFO TOKEN

It is a program, so that the library's OpenSSL does not meet that of Python's ssl module.
"""

import ctypes
import sys
import typing


class BearerRequest(ctypes.Structure):
    _fields_ = [("configuration", ctypes.c_char_p), ("scope", ctypes.c_char_p), ("poll", ctypes.c_void_p),
                ("cleanup", ctypes.c_void_p), ("token", ctypes.c_char_p), ("user", ctypes.c_void_p)]


def main(library: str, conninfo: str, token: str) -> None:
    bearer = token.encode()

    @ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_int, ctypes.c_void_p, ctypes.POINTER(BearerRequest))
    def give_token(_kind: int, _connection: int, request: typing.Any) -> int:
        print(request.contents.configuration.decode(), request.contents.scope.decode())
        request.contents.token = bearer
        return 1

    libpq = ctypes.CDLL(library)
    libpq.PQconnectdb.restype = libpq.PQexec.restype = ctypes.c_void_p
    libpq.PQerrorMessage.restype = libpq.PQgetvalue.restype = ctypes.c_char_p
    libpq.PQsetAuthDataHook(give_token)
    connection = ctypes.c_void_p(libpq.PQconnectdb(conninfo.encode()))
    if libpq.PQstatus(connection) != 0:
        print(libpq.PQerrorMessage(connection).decode())
        return
    result = ctypes.c_void_p(libpq.PQexec(connection, b"SELECT current_user || ' ' || system_user"))
    print(libpq.PQgetvalue(result, 0, 0).decode())


if __name__ == "__main__":
    main(*sys.argv[1:])
