"""The functions of the jobs: what a user of MapReduce would write. This file is given. A function
takes time in proportion to its input, and reports to the grader when it runs. The grader compares
each output with a sequential run of the same functions.
"""

import json
from collections import defaultdict

from contract import BEGINS, ENDS, Functions, Job, Pair, Phase, TaskId
from faultlab import Node

COST_MS = {"map": 4, "reduce": 1}
"""The cost of each word that a map task reads, and of each pair that a reduce task gets."""


class JobFunctions(Functions):
    def __init__(self, node: Node) -> None:
        self._node = node

    async def map(self, job: Job, task: int, text: str) -> list[list[Pair]]:
        words = text.split()
        if job["app"] == "count":
            pairs = [(word, "1") for word in words]
        else:
            pairs = [(word, job["inputs"][task]) for word in dict.fromkeys(words)]
        parts: list[list[Pair]] = [[] for _ in job["outputs"]]
        for key, value in pairs:
            parts[hash_of(key) % len(parts)].append((key, value))
        await self._run(job, "map", task, len(words), parts)
        return parts

    async def reduce(self, job: Job, task: int, pairs: list[Pair]) -> str:
        groups = defaultdict(list)
        for key, value in pairs:
            groups[key].append(value)
        text = ""
        for key in sorted(groups, key=code_units):
            values = sorted(groups[key], key=code_units)
            text += (
                f"{key} {sum(map(int, values)) if job['app'] == 'count' else ' '.join(values)}\n"
            )
        await self._run(job, "reduce", task, len(pairs), text)
        return text

    async def _run(self, job: Job, phase: Phase, task: int, size: int, result: object) -> None:
        """Takes the time that the function needs. The digest shows that its result is right."""
        run: TaskId = {"job": job["id"], "phase": phase, "task": task}
        self._node.emit(BEGINS, {**run, "size": size})
        await self._node.work(size * COST_MS[phase] / 1000)
        digest = hash_of(json.dumps(result, ensure_ascii=False, separators=(",", ":")))
        self._node.emit(ENDS, {**run, "digest": digest})


def code_units(text: str) -> list[int]:
    """The grader sorts and hashes a text as UTF-16. The first unit only marks the byte order."""
    return list(memoryview(text.encode("utf-16")).cast("H")[1:])


def hash_of(text: str) -> int:
    result = 0
    for unit in code_units(text):
        result = (result * 31 + unit) & 0xFFFFFFFF
    return result
