"""Raft's leader election (part A) over the line protocol; see docs/reference/line-protocol.md."""

import json
import random
import sys

HEARTBEAT_MS = 50
ELECTION_MS = (150, 300)
RPC_TIMEOUT_MS = 1000
TIMER = 1  # A leader's timer is for heartbeats, and any other node's for an election.


def effect(kind, **fields):
    print(json.dumps({"type": kind, **fields}), flush=kind == "done")


class Raft:
    def __init__(self, boot):
        if boot["protocol"] != 1:
            sys.exit(f"this program speaks protocol 1, not {boot['protocol']}")
        self.id, self.peers = boot["node"], boot["peers"]
        self.random = random.Random(boot["seed"])
        self.role, self.term, self.voted_for = "follower", 0, None
        self.votes = self.last_call_id = 0
        self.reset_election_timer()

    def reset_election_timer(self):
        effect("setTimer", id=TIMER, delayMs=self.random.uniform(*ELECTION_MS))

    def broadcast(self, method, **fields):
        body = {"term": self.term, **fields}
        for to in self.peers:
            self.last_call_id += 1
            effect(
                "call",
                id=self.last_call_id,
                to=to,
                method=method,
                body=body,
                timeoutMs=RPC_TIMEOUT_MS,
            )

    def observe_term(self, term):
        if term > self.term:
            if self.role == "leader":
                self.reset_election_timer()
            self.role, self.term, self.voted_for = "follower", term, None

    def campaign(self):
        self.role, self.term, self.voted_for, self.votes = "candidate", self.term + 1, self.id, 0
        self.reset_election_timer()
        self.broadcast("requestVote", candidateId=self.id, lastLogIndex=0, lastLogTerm=0)
        self.count_vote()

    def count_vote(self):
        self.votes += 1
        if 2 * self.votes > len(self.peers) + 1:
            self.role = "leader"
            self.send_heartbeats()

    def send_heartbeats(self):
        log = {"prevLogIndex": 0, "prevLogTerm": 0, "entries": [], "leaderCommit": 0}
        self.broadcast("appendEntries", leaderId=self.id, **log)
        effect("setTimer", id=TIMER, delayMs=HEARTBEAT_MS)

    def on_request_vote(self, args):
        granted = args["term"] == self.term and self.voted_for in (None, args["candidateId"])
        if granted:
            self.voted_for = args["candidateId"]
            self.reset_election_timer()
        return {"term": self.term, "voteGranted": granted}

    def on_append_entries(self, args):
        is_current = args["term"] == self.term
        if is_current:
            self.role = "follower"
            self.reset_election_timer()
        return {"term": self.term, "success": is_current}

    def handle(self, event):
        match event:
            case {"type": "timer"} if self.role == "leader":
                self.send_heartbeats()
            case {"type": "timer"}:
                self.campaign()
            case {"type": "request", "method": method, "body": args}:
                self.observe_term(args["term"])
                serve = self.on_request_vote if method == "requestVote" else self.on_append_entries
                effect("reply", id=event["id"], body=serve(args))
            case {"type": "reply", "body": body}:
                self.observe_term(body["term"])
                is_vote = body.get("voteGranted") and body["term"] == self.term
                if is_vote and self.role == "candidate":
                    self.count_vote()
            case {"type": "invoke", "method": method}:
                refusal = {"isLeader": False, "term": self.term, "index": 0}
                effect("return", id=event["id"], value=refusal if method == "propose" else None)

    def inspect(self):
        log = {"commitIndex": 0, "lastApplied": 0, "lastLogIndex": 0}
        return {"role": self.role, "term": self.term, "votedFor": self.voted_for, **log}


for line in sys.stdin:
    event = json.loads(line)
    if event["type"] == "boot":
        raft = Raft(event)
    else:
        raft.handle(event)
    effect("state", value=raft.inspect())
    effect("done")
