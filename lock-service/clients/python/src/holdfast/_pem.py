"""Certificates and keys in every format that a peer reads, as PEM that OpenSSL reads.

Text around the blocks and blocks of other kinds are ignored. Errors never quote a file.
"""

import base64
import codecs
import os
import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

BEGIN = re.compile(r"-----BEGIN ([A-Z0-9 ]+)-----")
LINE_LENGTH = 64

# DER
SEQUENCE = 0x30
OBJECT_IDENTIFIER = 0x06
FIRST_OPTION = 0xA0
LONG_LENGTH = 0x80
SERVER_AUTHENTICATION = bytes.fromhex("06082b06010505070301")
ANY_PURPOSE = bytes.fromhex("0604551d2500")


def decode(content: bytes, errors: str = "strict") -> str:
    """UTF-8 with or without a byte order mark, or UTF-16 with one."""
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return content.decode("utf-16" if is_wide else "utf-8-sig", errors)
    except UnicodeDecodeError:
        raise ValueError("it is not UTF-8 text") from None


def certificates(content: bytes, *, to_trust: bool = False) -> str:
    """All of them in order, from PEM or DER, and from PKCS #7 in either.

    OpenSSL's settings may follow a trusted certificate, and `to_trust` obeys them.
    """
    found: list[bytes] = []
    try:
        for label, body in _blocks(content, ("CERTIFICATE", "PKCS7")):
            inside = _certificates_in(_from_base64(body))
            if label != "TRUSTED CERTIFICATE":
                found += inside
            elif not to_trust or _may_trust(_from_base64(body)):
                found.append(next(inside))
        if not found and content.startswith(bytes([SEQUENCE])):
            found += _certificates_in(content)
    except (ValueError, StopIteration):
        raise ValueError("a certificate is incomplete or damaged, or not in PEM format") from None
    if not found:
        raise ValueError("it has no certificate in PEM format")
    return "".join(_block("CERTIFICATE", it) for it in found)


def private_key(content: bytes) -> str:
    """The first one."""
    for label, body in _blocks(content, ("PRIVATE KEY",)):
        if label.startswith("ENCRYPTED") or "Proc-Type:" in body:
            raise ValueError("the key has a password")
        return _block(label, _from_base64(body))
    raise ValueError("there is no private key in PEM format")


@contextmanager
def as_file(pem: str, path: str, content: bytes) -> Iterator[str]:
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


def _blocks(content: bytes, kinds: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    """The label and the body of each block whose label ends in one of `kinds`, except comments."""
    # A file that was copied out of JSON or a variable has its line ends escaped.
    text = re.sub(r"\\[rn]|\r", "\n", decode(content, "ignore"))
    for begin in BEGIN.finditer(text):
        line = text[text.rfind("\n", 0, begin.start()) + 1 : begin.start()]
        if begin[1].endswith(kinds) and not line.lstrip().startswith("#"):
            end = text.find("-----", begin.end())
            if end < 0 or not text.startswith(f"-----END {begin[1]}-----", end):
                raise ValueError("the PEM format is incomplete")
            yield begin[1], text[begin.end() : end]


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
