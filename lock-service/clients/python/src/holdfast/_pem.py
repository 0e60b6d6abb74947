"""Certificates and keys in every format that a peer reads, as PEM that OpenSSL reads.

Text around the blocks and blocks of other kinds are ignored. Errors never quote a file.
The Java and Go clients have the same rules; `clients/pem-files` has the cases of all three.
"""

import base64
import codecs
import os
import re
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from enum import Enum, auto
from typing import NamedTuple

Warn = Callable[[str], None]

BEGIN = re.compile(r"-----BEGIN ([A-Z0-9 ]+)-----")
COMMENT = re.compile(r"\s*([#;%!*]|/[/*]|<!--|::|(--|(?i:rem))(\s|$))")
COMMENT_IN_BODY = re.compile(r"\n[ \t]*[#;]")
START_OF_VALUE = re.compile(r"(^[\s,-]*|[=:]\s*|[\"'`]|\w>)$")
KNOWN_LABEL = re.compile(r"(X509 |TRUSTED )?CERTIFICATE|PKCS7|.*PRIVATE KEY")
LINE_LENGTH = 64

# DER
SEQUENCE = 0x30
OBJECT_IDENTIFIER = 0x06
FIRST_OPTION = 0xA0
LONG_LENGTH = 0x80
SERVER_AUTHENTICATION = bytes.fromhex("06082b06010505070301")
ANY_PURPOSE = bytes.fromhex("0604551d2500")


class _Form(Enum):
    PLAIN = auto()  # as OpenSSL reads it
    EMBEDDED = auto()  # indented, or in a value of JSON, YAML or a shell
    DOUBTFUL = auto()  # after other text or with an unknown label, which may be meant to disable it
    COMMENTED = auto()


class _Found(NamedTuple):
    label: str
    body: str | None  # None without an END line
    line: int
    form: _Form


def decode(content: bytes, errors: str = "strict") -> str:
    """UTF-8 with or without a byte order mark, or UTF-16 with one."""
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return content.decode("utf-16" if is_wide else "utf-8-sig", errors)
    except UnicodeDecodeError:
        raise ValueError("it is not UTF-8 text") from None


def certificates(content: bytes, warn: Warn) -> str:
    """All of them in order, from PEM or DER, and from PKCS #7 in either."""
    return "".join(_block("CERTIFICATE", it) for it, _ in _entries(content, warn))


def authorities(content: bytes, warn: Warn) -> tuple[str, str]:
    """The certificates that are trusted for servers, and the rejected ones with their settings."""
    first: dict[bytes, bytes | None] = {}
    for certificate, rejection in _entries(content, warn):
        first.setdefault(certificate, rejection)
    if all(first.values()):
        raise ValueError("it has no certificate whose trust settings allow TLS servers")
    return (
        "".join(_block("CERTIFICATE", it) for it, rejection in first.items() if not rejection),
        "".join(_block("TRUSTED CERTIFICATE", it) for it in first.values() if it),
    )


def private_key(content: bytes, warn: Warn) -> str:
    """The first one."""
    for label, body in _blocks(content, ("PRIVATE KEY",), warn):
        if label.startswith("ENCRYPTED") or "Proc-Type:" in body:
            raise ValueError("the key has a password")
        return _block(label, _from_base64(body))
    raise ValueError("there is no private key in PEM format")


@contextmanager
def as_file(pem: str, path: str = "", content: bytes = b"") -> Iterator[str]:
    """The name of a file with `pem`, which came from `path`: OpenSSL takes a key only from a file.

    That is the original if it has the same lines. A copy stays in memory where the system can.
    """
    lines = content.replace(b"\r\n", b"\n").split(b"\n")
    if os.path.isfile(path) and set(pem.encode().splitlines()) <= set(lines):
        yield path
    elif hasattr(os, "memfd_create") and os.path.isdir("/proc/self/fd"):
        with open(os.memfd_create("holdfast"), "w") as memory:
            memory.write(pem)
            memory.flush()
            yield f"/proc/self/fd/{memory.fileno()}"
    else:
        with tempfile.TemporaryDirectory() as private:
            with open(os.path.join(private, "copy.pem"), "w") as copy:
                copy.write(pem)
            yield copy.name


def _entries(content: bytes, warn: Warn) -> list[tuple[bytes, bytes | None]]:
    """Each certificate, and its whole block if the settings there reject servers."""
    found: list[tuple[bytes, bytes | None]] = []
    try:
        for label, body in _blocks(content, ("CERTIFICATE", "PKCS7"), warn):
            der = _from_base64(body)
            if label == "TRUSTED CERTIFICATE":
                found.append((next(_certificates_in(der)), None if _may_trust(der) else der))
            else:
                found += ((it, None) for it in _certificates_in(der))
        if not found and content.startswith(bytes([SEQUENCE])):
            found += ((it, None) for it in _certificates_in(content))
    except (ValueError, StopIteration):
        raise ValueError("a certificate is incomplete or damaged, or not in PEM format") from None
    if not found:
        raise ValueError("it has no certificate in PEM format")
    return found


def _blocks(content: bytes, kinds: tuple[str, ...], warn: Warn) -> Iterator[tuple[str, str]]:
    """The label and the body of each block in use whose label ends in one of `kinds`."""
    found = [it for it in _scan(content) if it.label.endswith(kinds)]
    has_plain = any(it.form is _Form.PLAIN for it in found)
    for label, body, line, form in found:
        which = f"the {label} in line {line}"
        if form is _Form.COMMENTED:
            warn(f"{which} is commented out, and is ignored")
            continue
        if form is _Form.DOUBTFUL:
            which += " follows other text or has an unknown label"
            if has_plain:
                warn(f"{which}, and is ignored")
                continue
            warn(f"{which}, but is used")
        if body is None:
            raise ValueError("the PEM format is incomplete")
        yield label, body


def _scan(content: bytes) -> Iterator[_Found]:
    text = re.sub(r"\r\n?", "\n", re.sub("[\ufeff\xa0]", "", decode(content, "ignore")))
    has_lines = "\n" in text.strip()
    line, at = 1, 0
    for begin in BEGIN.finditer(text):
        line, at = line + text.count("\n", at, begin.start()), begin.start()
        end = text.find("-----", begin.end())
        is_complete = text.startswith(f"-----END {begin[1]}-----", end)
        body = _unescaped(text[begin.end() : end]) if is_complete else None
        before = text[text.rfind("\n", 0, at) + 1 : at]
        is_commented = (has_lines and COMMENT.match(before)) or COMMENT_IN_BODY.search(body or "")
        form = _Form.COMMENTED if is_commented else _form(before, begin[1])
        yield _Found(begin[1], body, line, form)


def _form(before: str, label: str) -> _Form:
    line = _unescaped(before).rpartition("\n")[2]
    lead = line.rpartition("-----")[2]
    if COMMENT.match(line) or lead.strip().endswith("#"):
        return _Form.COMMENTED
    if not START_OF_VALUE.search(lead) or not KNOWN_LABEL.fullmatch(label):
        return _Form.DOUBTFUL
    return _Form.EMBEDDED if before else _Form.PLAIN


def _unescaped(text: str) -> str:
    """A file that was copied out of JSON or a variable has its line ends escaped."""
    return text.replace("\\r", "\n").replace("\\n", "\n")


def _from_base64(body: str) -> bytes:
    return base64.b64decode(re.sub(r"[^A-Za-z0-9+/]", "", body) + "==")


def _block(label: str, der: bytes) -> str:
    text = base64.b64encode(der).decode()
    lines = [text[at : at + LINE_LENGTH] for at in range(0, len(text), LINE_LENGTH)]
    return "\n".join([f"-----BEGIN {label}-----", *lines, f"-----END {label}-----", ""])


def _certificates_in(der: bytes) -> Iterator[bytes]:
    for whole, content in _elements(der):
        if content.startswith(bytes([OBJECT_IDENTIFIER])):  # PKCS #7 (RFC 2315, section 9.1)
            signed_data = _child(_child(content, FIRST_OPTION), SEQUENCE)
            yield from (it for it, _ in _elements(_child(signed_data, FIRST_OPTION)))
        elif content.startswith(bytes([SEQUENCE])):
            yield whole
        else:
            raise ValueError("not a certificate")


def _may_trust(der: bytes) -> bool:
    """Whether the lists of trusted and rejected purposes after a certificate allow servers."""
    for _, settings in list(_elements(der))[1:]:
        for whole, purposes in _elements(settings):
            is_listed = SERVER_AUTHENTICATION in purposes or ANY_PURPOSE in purposes
            if whole[0] == (FIRST_OPTION if is_listed else SEQUENCE):
                return False
    return True


def _child(der: bytes, tag: int) -> bytes:
    """The content of the first element with this tag."""
    for whole, content in _elements(der):
        if whole[0] == tag:
            return content
    raise ValueError("an element is missing")


def _elements(der: bytes) -> Iterator[tuple[bytes, bytes]]:
    """Each element, with and without its tag and length."""
    while len(der) >= 2:
        start, length = 2, der[1]
        if length >= LONG_LENGTH:
            start += length - LONG_LENGTH
            length = int.from_bytes(der[2:start], "big")
        if start + length > len(der):
            raise ValueError("an element is incomplete")
        yield der[: start + length], der[start : start + length]
        der = der[start + length :]
