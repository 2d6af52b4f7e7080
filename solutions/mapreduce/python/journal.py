"""The coordinator's durable state: a file with one record per line. Each record begins with its
line break, so that a torn record does not damage the next one.
"""

import json
from contextlib import suppress
from typing import Any

from faultlab import Disk

FILE = "journal"
NEXT_FILE = "journal.next"


async def read(disk: Disk) -> list[Any]:
    records = []
    for line in (await disk.read(FILE) or b"").split(b"\n"):
        with suppress(ValueError):  # The line is empty, or torn.
            records.append(json.loads(line))
    return records


async def add(disk: Disk, record: object) -> None:
    await disk.append(FILE, _line_of(record))
    await disk.fsync(FILE)


async def rewrite(disk: Disk, *records: object) -> None:
    """Replaces all records in one step: a crash leaves either the old ones or the new ones."""
    await disk.write(NEXT_FILE, b"".join(map(_line_of, records)))
    await disk.fsync(NEXT_FILE)
    await disk.rename(NEXT_FILE, FILE)
    await disk.fsync_directory()


def _line_of(record: object) -> bytes:
    return f"\n{json.dumps(record)}".encode()
