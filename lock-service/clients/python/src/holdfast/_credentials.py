"""The bearer token and the TLS context, and the files and variables that they come from."""

import codecs
import os
import re
import ssl
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from typing import Any, Generic, TypeVar

from . import _arguments
from ._threads import log

T = TypeVar("T")
Path = str | os.PathLike[str]

TOKEN_FILE_BYTES_MAX = 64 << 10
PEM_FILE_BYTES_MAX = 16 << 20

VARIABLES = {
    "endpoints": "HOLDFAST_ENDPOINTS",
    "token": "HOLDFAST_BEARER_TOKEN",
    "token_file": "HOLDFAST_BEARER_TOKEN_FILE",
    "tls_ca": "HOLDFAST_TLS_CA",
    "tls_certificate": "HOLDFAST_TLS_CERTIFICATE",
    "tls_key": "HOLDFAST_TLS_KEY",
}


class _Source(Generic[T]):
    """The last good content of some files. A pipe has its content only once."""

    def __init__(self, load: Callable[[], T], *paths: str | None) -> None:
        self.value = load()
        self.is_renewable = any(paths) and all(os.path.isfile(it) for it in paths if it)
        self._load = load
        self._trouble = ""

    def reread(self) -> None:
        try:
            self.value, self._trouble = self._load(), ""
        except ValueError as error:
            if self._trouble != str(error):
                self._trouble = str(error)
                log.warning("%s; the last good content stays in use", error)


class Credentials:
    """Any thread may use it. Only the constructor and `reread` touch files."""

    def __init__(
        self,
        token: str | None,
        token_file: Path | None,
        tls: ssl.SSLContext | bool,
        tls_ca: Path | None,
        tls_certificate: Path | None,
        tls_key: Path | None,
    ) -> None:
        if not isinstance(tls, ssl.SSLContext | bool):
            raise TypeError(f"tls must be an ssl.SSLContext or a bool, not {type(tls).__name__}")
        self.set_token(token)
        if path := _path("token_file", token_file):
            if token is not None:
                raise ValueError("give either token or token_file, not both")
            self._token: _Source[str | None] = _Source(partial(_read_token, path), path)
        ca = _path("tls_ca", tls_ca)
        certificate, key = _path("tls_certificate", tls_certificate), _path("tls_key", tls_key)
        if isinstance(tls, ssl.SSLContext) and (ca or certificate or key):
            raise ValueError("give either an ssl.SSLContext or the TLS files, not both")
        if bool(certificate) != bool(key):
            raise ValueError("tls_certificate and tls_key must be given together")
        if certificate and not (ca or tls):
            raise ValueError("tls_certificate needs tls_ca, or tls=True for the system's CAs")
        self._tls: _Source[ssl.SSLContext | None]
        if ca or tls is True:
            self._tls = _Source(partial(_read_tls, ca, certificate, key), ca, certificate, key)
        else:
            given = tls if isinstance(tls, ssl.SSLContext) else None
            self._tls = _Source(lambda: given)

    @property
    def token(self) -> str | None:
        return self._token.value

    @property
    def tls(self) -> ssl.SSLContext | None:
        return self._tls.value

    def set_token(self, token: str | None) -> None:
        self._token = _Source(partial(_arguments.token, token))

    def has_files(self) -> bool:
        return self._token.is_renewable or self._tls.is_renewable

    def reread(self) -> None:
        for source in self._token, self._tls:
            if source.is_renewable:
                source.reread()


def with_environment(given: dict[str, Any]) -> dict[str, Any]:
    """The arguments of a client: those given, and the variables that they do not override."""
    found: dict[str, Any] = {
        option: value
        for option, variable in VARIABLES.items()
        if (value := os.environ.get(variable, "").strip())
    }
    overridden = set(given)
    if overridden & {"token", "token_file"}:
        overridden |= {"token", "token_file"}
    if "tls" in given and given["tls"] is not True:
        overridden |= {"tls_ca", "tls_certificate", "tls_key"}
    if "token_file" in found:
        overridden.add("token")
    found = {option: value for option, value in found.items() if option not in overridden}
    options = found | given
    if "endpoints" not in options:
        raise ValueError("HOLDFAST_ENDPOINTS is not set; it must name at least one host:port")
    for option in ("tls_ca", "tls_certificate", "tls_key"):
        if VARIABLES[option] in os.environ and not options.keys() & {"tls", "tls_ca", option}:
            raise ValueError(
                f"{VARIABLES[option]} is empty; name a PEM file, or unset it to connect without TLS"
            )
    for option, needed in (
        ("tls_certificate", "tls_key"),
        ("tls_key", "tls_certificate"),
        ("tls_certificate", "tls" if options.get("tls") else "tls_ca"),
    ):
        if option in found and not options.get(needed):
            raise ValueError(f"{VARIABLES[option]} is set, but {VARIABLES[needed]} is not")
    if "endpoints" in found:
        try:
            listed = filter(str.strip, found["endpoints"].split(","))
            options["endpoints"] = _arguments.endpoints(listed)
        except ValueError as error:
            raise ValueError(f"HOLDFAST_ENDPOINTS: {error}") from None
    return options


def _path(field: str, value: Path | None) -> str | None:
    """Absolute, since a daemon changes its directory. Links are followed anew by every read."""
    if value is None:
        return None
    if not isinstance(value, str | os.PathLike):
        raise TypeError(f"{field} must be a path, not {type(value).__name__}")
    path = os.fspath(value)
    return path if os.path.isabs(path) else os.path.join(os.getcwd(), path)


def _read(path: str, bytes_max: int = PEM_FILE_BYTES_MAX) -> bytes:
    with open(path, "rb") as file:
        content = file.read(bytes_max + 1)
    if len(content) > bytes_max:
        raise ValueError(f"it has more than {bytes_max} bytes")
    return content


def _decode(content: bytes) -> str:
    """In the encoding that the byte order mark names, which is UTF-8 without one."""
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return content.decode("utf-16" if is_wide else "utf-8-sig")
    except UnicodeDecodeError:
        raise ValueError("it is binary, or not UTF-8 or UTF-16 with a byte order mark") from None


def _read_token(path: str) -> str | None:
    try:
        token = _decode(_read(path, TOKEN_FILE_BYTES_MAX)).strip()
        if not token or re.search(r"[\x00-\x1f\x7f-\x9f]", token):
            raise ValueError("it must have exactly one line, without control characters")
        return _arguments.token(token)
    except (OSError, ValueError) as error:
        raise _unusable(f"the token file {path}", error) from None


def _read_tls(ca: str | None, certificate: str | None, key: str | None) -> ssl.SSLContext:
    try:
        context = _trusting(ca) if ca else ssl.create_default_context()
    except (OSError, ValueError) as error:
        raise _unusable(f"the CA file {ca}", error) from None
    if certificate and key:
        try:
            with ExitStack() as files:
                chain = files.enter_context(_as_utf8(certificate))
                secret = chain if key == certificate else files.enter_context(_as_utf8(key))
                context.load_cert_chain(chain, secret, password=_no_password)
        except (OSError, ValueError) as error:
            raise _unusable(f"the certificate {certificate} with the key {key}", error) from None
    return context


def _trusting(ca: str) -> ssl.SSLContext:
    with _as_utf8(ca) as file:  # `cadata` would skip a TRUSTED CERTIFICATE that rejects a CA.
        context = ssl.create_default_context(cafile=file)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # An intermediate CA suffices.
    # The default from Python 3.13 refuses a CA without key usage, which the other clients take.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


@contextmanager
def _as_utf8(path: str) -> Iterator[str]:
    """The name of a regular file with the text of `path`, for OpenSSL, which decodes nothing.

    That is the original if it has the same bytes. A copy stays in memory where the system can.
    """
    content = _read(path)
    text = _decode(content).encode()
    if re.search(rb"(?m)^[ \t]+-----BEGIN ", text):  # OpenSSL would skip it silently.
        raise ValueError("a block is indented; unindent it or comment it out")
    if text == content and os.path.isfile(path):
        yield path
    elif hasattr(os, "memfd_create") and os.path.isdir("/proc/self/fd"):
        with open(os.memfd_create("holdfast"), "wb") as memory:
            memory.write(text)
            memory.flush()
            yield f"/proc/self/fd/{memory.fileno()}"
    else:
        with tempfile.TemporaryDirectory() as private:
            with open(os.path.join(private, "copy.pem"), "wb") as copy:
                copy.write(text)
            yield copy.name


def _no_password() -> str:
    raise ValueError("the key has a password")


def _unusable(what: str, error: Exception) -> ValueError:
    if isinstance(error, ssl.SSLError) and getattr(error, "reason", None) in (None, "PEM_LIB"):
        return ValueError(f"cannot use {what}: the PEM format is incomplete or invalid")
    return ValueError(f"cannot use {what}: {getattr(error, 'strerror', None) or error}")
