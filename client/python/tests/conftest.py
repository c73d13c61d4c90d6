import pytest

from causeway_sync import _core


@pytest.fixture(autouse=True)
def hurry(monkeypatch: pytest.MonkeyPatch) -> None:
    """Pauses are short."""
    monkeypatch.setattr(_core, "FIRST_PAUSE", 0.0001)
    monkeypatch.setattr(_core, "LONGEST_PAUSE", 0.001)
    monkeypatch.setattr(_core, "TOKEN_ROUNDS", 5)
