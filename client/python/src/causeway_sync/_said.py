"""Puts the pieces of streams together for a listener. It does no IO."""

from ._types import Change, Signal


class Said:
    """The streams and lasting signals of a session, as far as one connection has told them."""

    def __init__(self) -> None:
        self.held: dict[tuple[str, str], Signal] = {}

    def take(self, signal: Signal) -> bool:
        """Gives a piece of a stream its ``text``. It returns False if words before that piece are missing."""
        name = (signal["kind"], signal.get("stream") or str(signal.get("from", "")))
        if "stream" in signal:
            at = signal.get("at", 0)
            before = self.held[name]["text"] if at and name in self.held else ""
            if len(before) != at:
                return False
            signal["text"] = before + signal.setdefault("delta", "")
        if signal.get("ended"):
            self.held.pop(name, None)
        elif "stream" in signal or "ttl" in signal:
            self.held[name] = signal.copy()
        return True

    def changed(self, change: Change) -> None:
        if "message" in change:
            self.held.pop(("stream", change["message"]["id"]), None)

    def over(self) -> list[Signal]:
        """Ends everything, because the connection is lost. The next connection tells what still holds."""
        held, self.held = list(self.held.values()), {}
        for signal in held:
            signal["ended"] = True
            if "stream" in signal:
                signal.update({"at": 0, "delta": "", "text": ""})
        return held
