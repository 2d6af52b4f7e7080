"""A key-value server on a replicated log. Each write becomes an entry. Every server executes the
entry when Raft applies it, and the server that proposed it answers the client.
"""

import asyncio
import json

from contract import (
    REQUEST,
    SNAPSHOT_EVERY,
    Entry,
    LogIndex,
    Operation,
    Raft,
    Reply,
    RequestArgs,
    Result,
    Snapshot,
    StateMachine,
)
from faultlab import Node, NodeId

NOT_LEADER: Reply = {"ok": False, "error": "not-leader"}

type Outcome = tuple[int | None, Result]
"""The term and the result of an entry. The term is None if a snapshot has replaced the entry."""


class Server(StateMachine):
    def __init__(self, node: Node, raft: Raft) -> None:
        self._raft = raft
        self._data: dict[str, str] = {}
        self._sessions: dict[NodeId, tuple[int, Result]] = {}
        """The number and the result of each client's last request."""
        self._applied = self._snapshot_index = 0
        self._outcomes: dict[LogIndex, asyncio.Future[Outcome]] = {}
        """The entries that requests are waiting for."""
        node.serve(REQUEST, self._on_request)

    async def _on_request(self, args: RequestArgs, sender: NodeId) -> Reply:
        if args["operation"]["kind"] == "get":
            return await self._read(args["operation"])
        proposal = self._raft.propose(json.dumps(args))
        if not proposal["isLeader"]:
            return NOT_LEADER
        term, result = await self._outcome_at(proposal["index"])
        # A different term means that another leader's entry has replaced the proposed one.
        return {"ok": True, "result": result} if term == proposal["term"] else NOT_LEADER

    async def _read(self, operation: Operation) -> Reply:
        """ReadIndex: apply everything committed before the request, then answer (thesis §6.4)."""
        index = await self._raft.read_index()
        if index is None:
            return NOT_LEADER
        if self._applied < index:
            await self._outcome_at(index)
        return {"ok": True, "result": self._execute(operation)}

    def _outcome_at(self, index: LogIndex) -> asyncio.Future[Outcome]:
        return self._outcomes.setdefault(index, asyncio.Future())

    def apply(self, entry: Entry) -> None:
        index, command = entry["index"], entry["command"]
        result: Result = {} if command is None else self._execute_once(json.loads(command))
        self._applied = index
        if index in self._outcomes:
            self._outcomes.pop(index).set_result((entry["term"], result))
        if index - self._snapshot_index >= SNAPSHOT_EVERY:
            self._snapshot_index = index
            self._raft.snapshot(index, json.dumps([self._data, self._sessions]))

    def _execute_once(self, request: RequestArgs) -> Result:
        """A request may be in the log twice. Every server skips the same duplicates here."""
        last_seq, result = self._sessions.get(request["client"], (0, Result()))
        # A lower number is a late duplicate of an old request, whose result nobody waits for.
        if request["seq"] > last_seq:
            result = self._execute(request["operation"])
            self._sessions[request["client"]] = (request["seq"], result)
        return result

    def _execute(self, operation: Operation) -> Result:
        key = operation["key"]
        value = self._data.get(key, "")
        match operation["kind"]:
            case "get":
                return {"value": value}
            case "put":
                self._data[key] = operation["value"]
            case "append":
                self._data[key] = value + operation["value"]
            case "cas":
                if value == operation["from"]:
                    self._data[key] = operation["to"]
                return {"done": value == operation["from"]}
        return {}

    def restore(self, snapshot: Snapshot) -> None:
        self._data, self._sessions = json.loads(snapshot["data"])
        self._applied = self._snapshot_index = snapshot["index"]
        for index in [index for index in self._outcomes if index <= self._applied]:
            self._outcomes.pop(index).set_result((None, {}))

    def dump(self) -> dict[str, str]:
        return {key: value for key, value in self._data.items() if value}
