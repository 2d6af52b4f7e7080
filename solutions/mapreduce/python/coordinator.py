"""The coordinator gives tasks to workers that ask, and decides which attempt at a task counts.

A worker that is silent may have crashed, or may finish its task later, so a task can have several
attempts. For a map task, any attempt counts whose pairs can be fetched. For a reduce task, the
first that is reported does: the coordinator writes that choice to its journal, never changes it,
and renames the attempt's draft. So a late worker cannot create an output file.
"""

import asyncio
import itertools
import time
from dataclasses import dataclass, field

import journal
from contract import FILES, RENAME, CoordinatorLike, CoordinatorState, Job, Phase, RenameArgs
from faultlab import Node, NodeId
from messages import ASK, BEAT, REPORT, Assignment, Attempt, Report, draft_of, retry

LEASE_SECONDS = 1.0
"""If a worker is silent for this long, another one gets its task."""
BACKUP_SECONDS_MIN, BACKUP_SECONDS_MAX = 0.3, 1.0
"""A task gets a backup attempt after twice the median time, within these bounds (§3.6)."""


@dataclass
class Lease:
    worker: NodeId
    began_at: float
    renewed_at: float


@dataclass
class Task:
    number: int
    running: dict[str, Lease] = field(default_factory=dict)
    result: Attempt | None = None
    """The attempt that counts."""
    journaled: asyncio.Event = field(default_factory=asyncio.Event)


class Progress:
    """The state of a job."""

    def __init__(self, job: Job) -> None:
        self.job = job
        self.tasks: dict[Phase, list[Task]] = {
            "map": [Task(number) for number in range(len(job["inputs"]))],
            "reduce": [Task(number) for number in range(len(job["outputs"]))],
        }
        self.durations: dict[Phase, list[float]] = {"map": [], "reduce": []}

    @property
    def phase(self) -> Phase:
        return "reduce" if all(task.result for task in self.tasks["map"]) else "map"

    def open_tasks(self) -> list[Task]:
        return [task for task in self.tasks[self.phase] if not task.result]

    def task_of(self, attempt: Attempt) -> Task:
        return self.tasks[attempt["phase"]][attempt["task"]]

    def next_task(self, worker: NodeId) -> Task | None:
        """A task that nobody runs, or else one that one other worker has run for too long."""
        now, tasks = time.monotonic(), self.open_tasks()
        for task in tasks:
            task.running = {
                name: lease
                for name, lease in task.running.items()
                if now - lease.renewed_at <= LEASE_SECONDS
            }
            if not task.running:
                return task
        durations = sorted(self.durations[self.phase]) or [BACKUP_SECONDS_MAX]
        limit = min(max(2 * durations[len(durations) // 2], BACKUP_SECONDS_MIN), BACKUP_SECONDS_MAX)
        for task in tasks:
            lease, *others = task.running.values()
            if not others and lease.worker != worker and now - lease.began_at > limit:
                return task
        return None


class Coordinator(CoordinatorLike):
    def __init__(self, node: Node) -> None:
        self._node = node
        self._journal_lock = asyncio.Lock()
        self._boots = 0
        self._attempts = itertools.count(1)
        self._progress: Progress | None = None
        """The current or the last job, once it is in the journal."""
        node.serve(ASK, self._on_ask)
        node.serve(BEAT, self._on_beat)
        node.serve(REPORT, self._on_report)

    async def start(self) -> None:
        async with self._journal_lock:
            progress = None
            for record in await journal.read(self._node.disk):
                match record:
                    case {"boots": boots}:
                        self._boots = boots
                    case {"job": job}:
                        progress = Progress(job)
                    case {"result": attempt} if progress:
                        progress.task_of(attempt).result = attempt
                        progress.task_of(attempt).journaled.set()
            # Workers may still run attempts from before the crash. New ones must have other names.
            self._boots += 1
            await journal.add(self._node.disk, {"boots": self._boots})
            self._progress = progress

    async def run(self, job: Job) -> None:
        async with self._journal_lock:
            if self._progress is None or self._progress.job["id"] != job["id"]:
                await journal.rewrite(self._node.disk, {"boots": self._boots}, {"job": job})
                self._progress = Progress(job)
        await asyncio.gather(*map(self._commit, self._progress.tasks["reduce"], job["outputs"]))

    async def _commit(self, task: Task, output: str) -> None:
        """A rename is never given up, or it might arrive after the outputs were taken away."""
        await task.journaled.wait()
        assert task.result
        args: RenameArgs = {"from": draft_of(task.result), "to": output}
        # The reply "no-file" is fine: an earlier request has arrived, and only its reply was lost.
        await retry(self._node, FILES, RENAME, args)

    def inspect(self) -> CoordinatorState:
        progress = self._progress
        if progress is None or not (tasks := progress.open_tasks()):
            return {"job": None, "phase": None, "open": []}
        numbers = [task.number for task in tasks]
        return {"job": progress.job["id"], "phase": progress.phase, "open": numbers}

    def _on_ask(self, args: None, worker: NodeId) -> Assignment | None:
        progress = self._progress
        if progress is None or not (task := progress.next_task(worker)):
            return None
        job, phase = progress.job, progress.phase
        name = f"{job['id']}.{self._boots}.{next(self._attempts)}"
        task.running[name] = Lease(worker, time.monotonic(), time.monotonic())
        attempt: Attempt = {"name": name, "phase": phase, "task": task.number, "worker": worker}
        maps = progress.tasks["map"] if phase == "reduce" else []
        return {"job": job, "attempt": attempt, "sources": [m.result for m in maps if m.result]}

    def _on_beat(self, attempt: Attempt, worker: NodeId) -> None:
        for task in self._progress.tasks[attempt["phase"]] if self._progress else []:
            if lease := task.running.get(attempt["name"]):
                lease.renewed_at = time.monotonic()

    async def _on_report(self, report: Report, worker: NodeId) -> bool:
        # A losing attempt deletes its draft, so it must wait until the choice is durable.
        async with self._journal_lock:
            progress, attempt = self._progress, report["attempt"]
            if progress is None or progress.job["id"] != report["job"]:
                return False
            task = progress.task_of(attempt)
            lease = task.running.pop(attempt["name"], None)
            for source in report["lost"]:
                # The map task may have been run again meanwhile.
                if progress.task_of(source).result == source:
                    progress.task_of(source).result = None
            if report["done"] and task.result is None:
                task.result = attempt
                if lease:
                    progress.durations[attempt["phase"]].append(time.monotonic() - lease.began_at)
                await journal.add(self._node.disk, {"result": attempt})
                task.journaled.set()
            return task.result == attempt
