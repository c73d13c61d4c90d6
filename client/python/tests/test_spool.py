"""The outbox's files under the rules of Windows, which are imitated here."""

import os
from pathlib import Path
from unittest.mock import DEFAULT, Mock

import pytest

from causeway_sync import _spool

TO = {"space": "shop", "session": "hello", "actor": "", "durability": ""}


def test_waits_for_a_file_in_use(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_spool, "WINDOWS", True)
    for name in ("replace", "unlink"):
        monkeypatch.setattr(os, name, Mock(wraps=getattr(os, name), side_effect=[PermissionError, DEFAULT]))
    spool = _spool.Spool(tmp_path)
    spool.add({"content": "hello"}, **TO)
    (queue,) = spool.scan()
    ((name, letter),) = _spool.Spool(tmp_path).waiting(queue)
    assert letter.message == {"content": "hello"}
    with spool.store.claim(queue):
        spool.drop(queue, name)
    assert not list(tmp_path.iterdir())


def test_refuses_a_message_whose_file_stays_in_use(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_spool, "WINDOWS", True)
    monkeypatch.setattr(_spool, "LONGEST_IN_USE", 0)
    monkeypatch.setattr(os, "replace", Mock(side_effect=PermissionError))
    spool = _spool.Spool(tmp_path)
    with pytest.raises(PermissionError):
        spool.add({"content": "hello"}, **TO)
    assert len(spool) == 0
    assert not list(tmp_path.iterdir())
