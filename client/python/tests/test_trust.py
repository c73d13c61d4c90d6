"""A file of certificates is read as Windows saves it."""

import ssl
from pathlib import Path

import pytest

from causeway_sync import _http

ROOT = """\
-----BEGIN CERTIFICATE-----
MIIBhjCCASygAwIBAgIUPFp/Qe5vMAGYfAQ2IsN7/ByQJMUwCgYIKoZIzj0EAwIw
DzENMAsGA1UEAwwEdGVzdDAgFw0yNjEyMzEwMTAyMDlaGA8yMTI2MTIwNzAxMDIw
OVowDzENMAsGA1UEAwwEdGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABBfg
JSHJ0PC1tU52uKKH3KF6g3GrT9t1lwZPmVh5dq9sLoYp2uTDH3nna14rRYzmmwbl
A2XsXxq57zW7P9G9nwejZDBiMB0GA1UdDgQWBBTk6L8x4nGYkKtOxxDnd1/cccIM
MTAfBgNVHSMEGDAWgBTk6L8x4nGYkKtOxxDnd1/cccIMMTAPBgNVHRMBAf8EBTAD
AQH/MA8GA1UdEQQIMAaHBH8AAAEwCgYIKoZIzj0EAwIDSAAwRQIhAPsqz1vo+f1P
apNHavfTGjhjNrO0mKe7LLI7G6Y3yL/gAiBpJaj+gKQW6itIZlz+NzPB9MjyBWIq
5/wkQG8rkykWTw==
-----END CERTIFICATE-----
"""


def trusted(file: Path) -> list[bytes]:
    context = _http.setup(("https://127.0.0.1:1",), None, None, file, 0).options["verify"]
    return list(context.get_ca_certs(binary_form=True))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
def test_encodings(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "root.pem"
    file.write_text(ROOT, encoding, newline="\r\n")
    assert ssl.PEM_cert_to_DER_cert(ROOT) in trusted(file)


@pytest.mark.parametrize("text", ["", "no certificate", ROOT[:200]], ids=["empty", "other text", "cut off"])
def test_no_certificate(tmp_path: Path, text: str) -> None:
    file = tmp_path / "root.pem"
    file.write_text(text, "utf-16")
    with pytest.raises(ssl.SSLError):
        trusted(file)
