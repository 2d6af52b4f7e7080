"""The log: a snapshot of its beginning (§7), and the entries after it."""

from typing import NamedTuple

from contract import LogEntry

BATCH_ENTRIES_MAX = 200
BATCH_CHARS_MAX = 200_000
UNKNOWN_TERM = -1


class Snapshot(NamedTuple):
    last_index: int
    last_term: int
    data: str


class Log:
    def __init__(self) -> None:
        self.snapshot = Snapshot(0, 0, "")
        self.entries: list[LogEntry] = []

    @property
    def last_index(self) -> int:
        return self.snapshot.last_index + len(self.entries)

    @property
    def last_term(self) -> int:
        return self.term_at(self.last_index)

    def __getitem__(self, index: int) -> LogEntry:
        return self.entries[self._offset_of(index)]

    def term_at(self, index: int) -> int:
        offset = self._offset_of(index)
        if 0 <= offset < len(self.entries):
            return self.entries[offset]["term"]
        return self.snapshot.last_term if offset == -1 else UNKNOWN_TERM

    def batch(self, start: int) -> list[LogEntry]:
        """The entries from `start` on that fit into one message. A single one always does."""
        offset, size = self._offset_of(start), 0
        entries = self.entries[offset : offset + BATCH_ENTRIES_MAX]
        for count, entry in enumerate(entries):
            size += len(entry["command"] or "")
            if count > 0 and size > BATCH_CHARS_MAX:
                return entries[:count]
        return entries

    def replace_from(self, start: int, entries: list[LogEntry]) -> None:
        self.entries[self._offset_of(start) :] = entries

    def compact(self, snapshot: Snapshot) -> None:
        """Puts a snapshot in place of what it covers. The rest stays only if it agrees."""
        agrees = self.term_at(snapshot.last_index) == snapshot.last_term
        self.entries = self.entries[self._offset_of(snapshot.last_index + 1) :] if agrees else []
        self.snapshot = snapshot

    def _offset_of(self, index: int) -> int:
        return index - self.snapshot.last_index - 1
