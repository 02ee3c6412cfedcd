"""A token issuer on loopback. The openssl command signs, so no code is shared with the verifier."""

import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import threading
import typing


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def _openssl(*arguments: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout


class Key:
    """An RSA key of `bits`, or one on P-256."""

    def __init__(self, directory: pathlib.Path, name: str, bits: int = 0):
        self.name = name
        self.algorithm = "RS256" if bits else "ES256"
        self._path = str(directory / f"{name}.pem")
        kind, size = ("RSA", f"rsa_keygen_bits:{bits}") if bits else ("EC", "ec_paramgen_curve:P-256")
        _openssl("genpkey", "-algorithm", kind, "-pkeyopt", size, "-out", self._path)
        self.jwk = {"kid": name, "kty": kind}
        if bits:
            modulus = _openssl("rsa", "-in", self._path, "-noout", "-modulus").decode().split("=")[1]
            self.jwk |= {"n": base64url(bytes.fromhex(modulus)), "e": "AQAB"}
        else:
            point = _openssl("pkey", "-in", self._path, "-pubout", "-outform", "DER")[-64:]
            self.jwk |= {"crv": "P-256", "x": base64url(point[:32]), "y": base64url(point[32:])}

    def public_pem(self) -> bytes:
        return _openssl("pkey", "-in", self._path, "-pubout")

    def sign(self, claims: dict[str, typing.Any] | str, **header: typing.Any) -> str:
        """Returns a token. A member that is None is left out."""
        header = {"alg": self.algorithm, "kid": self.name} | header
        texts = [part if isinstance(part, str)
                 else json.dumps({k: v for k, v in part.items() if v is not None})
                 for part in (header, claims)]
        signed = ".".join(base64url(text.encode()) for text in texts)
        pss = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"]
        options = {"RS512": ["-sha512"], "PS256": ["-sha256", *pss]}.get(header["alg"], ["-sha256"])
        signature = _openssl("dgst", *options, "-sign", self._path, data=signed.encode())
        if self.algorithm == "ES256":  # from DER to two numbers of fixed size
            r_end = 4 + signature[3]
            numbers = signature[4:r_end], signature[r_end + 2:]
            signature = b"".join(number[-32:].rjust(32, b"\0") for number in numbers)
        return f"{signed}.{base64url(signature)}"


class Issuer:
    """Serves `keys` over HTTPS, with the node certificate in `certs`."""

    def __init__(self, certs: pathlib.Path, keys: list[dict[str, str]]):
        self.keys = keys
        self.status = 200
        self.requests = 0
        self.answers = threading.Event()  # while it is clear, requests hang
        self.answers.set()
        issuer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                issuer.requests += 1
                if not issuer.answers.is_set():
                    issuer.answers.wait()
                    return
                body = json.dumps({"keys": issuer.keys}).encode()
                self.send_response(issuer.status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: typing.Any) -> None:
                pass

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certs / "node.crt", certs / "node.key")
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self._server.socket = context.wrap_socket(self._server.socket, server_side=True)
        self.url = f"https://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self) -> None:
        self.answers.set()
        self._server.shutdown()
        self._server.server_close()
