/** Known bugs of sharded stores, each planted in the reference solution. */
import { defineMutants, mutantsIn } from 'faultlab';
import {
  INQUIRY_ABORTS,
  READS_WITHOUT_UNCERTAINTY,
  SUCCESSOR_ABORTS,
  TIMEOUT_ABORTS,
  USE_INDEPENDENT_SOLUTION,
} from './variants.ts';

const assignment = mutantsIn('assignment.ts');
const controller = mutantsIn('controller.ts');
const client = mutantsIn('client.ts');
const shard = mutantsIn('shard.ts');
const locks = mutantsIn('transactions.ts');
const server = mutantsIn('server.ts');
const coordinator = mutantsIn('coordinator.ts');
const jobs = mutantsIn('jobs.ts');
const raft = mutantsIn('../raft/raft.ts');
const caller = mutantsIn('caller.ts');
const independentShard = mutantsIn('alternatives/independent/shard.ts');
const independentServer = mutantsIn('alternatives/independent/server.ts');
const independentGroup = mutantsIn('alternatives/independent/group.ts');
const independentRouter = mutantsIn('alternatives/independent/router.ts');

/** Edits that make the jobs of one kind pause after each run. `pauseMs` is a formula of `runs`. */
const withBackoff = (kind: string, pauseMs: string) => [
  {
    file: 'jobs.ts',
    find: '  readonly #running =',
    replace: '  readonly #runs = new Map<string, number>();\n  readonly #running =',
  },
  {
    file: 'jobs.ts',
    find: 'const promise = job().finally(',
    replace: `const runs = this.#runs.get(name) ?? 0;
    this.#runs.set(name, runs + 1);
    const pauseMs = name.startsWith('${kind}') ? ${pauseMs} : 0;
    const pause = () => new Promise<void>((done) => setTimeout(done, pauseMs));
    const promise = job().then(pause).finally(`,
  },
];

const LAST_DECISION_COUNTS = {
  file: 'transactions.ts',
  find: 'if (record === undefined || record.decision !== undefined) return undefined;',
  replace: 'if (record === undefined) return undefined;',
};

export default defineMutants([
  // ── Part A: who owns what ─────────────────────────────────────────────────────────────────────
  assignment('shared-out-anew', {
    bug: 'Each join and leave distributes all shards again, one group after the other.',
    killedBy: 'A2',
    id: 'H19',
    common: true,
    find: 'return kept.map((owner) => owner ?? free.shift() ?? null);',
    replace:
      'return owners.map((_, i) => [...groups].sort()[i % groups.length] ?? free.shift() ?? kept[0] ?? null);',
  }),
  assignment('remainder-to-the-first', {
    bug: 'Which group gets one shard more is decided by name, not by which has it already.',
    killedBy: 'A2',
    id: 'H19',
    find: 'load(b) - load(a) || (a < b ? -1 : 1)',
    replace: 'a < b ? -1 : 1',
  }),
  assignment('newcomers-get-nothing', {
    bug: 'Groups that join get only shards that are nobody’s.',
    killedBy: 'A2',
    find: 'if (owner === null || left === 0) return null;',
    replace: 'if (owner === null || !groups.includes(owner)) return null;',
  }),
  assignment('ties-by-chance', {
    bug: 'Of two groups with equally many shards, chance decides which one gets another.',
    killedBy: 'A3',
    id: 'K24',
    common: true,
    find: 'load(b) - load(a) || (a < b ? -1 : 1)',
    replace: 'load(b) - load(a) || (Math.random() < 0.5 ? -1 : 1)',
  }),
  assignment('all-may-leave', {
    bug: 'The last group may leave.',
    killedBy: 'A1',
    find: 'if (staying.length === 0) return undefined;',
    replace: '',
  }),
  assignment('joins-twice', {
    bug: 'A group that is in may join again, and a configuration is made.',
    killedBy: 'A1',
    find: 'joining.length === 0 || joining.some(isMember)',
    replace: 'joining.length === 0',
  }),
  assignment('move-to-a-stranger', {
    bug: 'A shard may be moved to a group that is not in.',
    killedBy: 'A1',
    find: 'if (!isMember(group) || owner === undefined',
    replace: 'if (owner === undefined',
  }),
  controller('old-configs-forgotten', {
    bug: 'Only the latest configuration is kept; a query for an older one gets that.',
    killedBy: 'A1',
    find: 'const known = this.#configs[num];',
    replace:
      'const known = num === this.latest().num ? this.latest() : undefined;\n    if (num >= 0 && num < this.latest().num) return { ok: true, config: this.latest() };',
  }),
  controller('query-from-memory', {
    bug: 'Any controller gives the last configuration that it has applied as the latest.',
    killedBy: 'A5',
    id: 'K01',
    common: true,
    find: 'if (!(await this.#log.sync())) return NOT_LEADER;',
    replace: '',
  }),
  controller('changes-not-numbered', {
    bug: 'A change that is requested again is made again.',
    killedBy: 'A4',
    common: true,
    find: 'if (last !== undefined && seq <= last.seq) return this.#configs[last.num] as Config;',
    replace: 'if (last !== undefined && seq < 0) return this.#configs[last.num] as Config;',
  }),
  controller('answers-with-the-latest', {
    bug: 'A change that is asked for again gets the latest configuration, not the one that it made.',
    killedBy: 'A4',
    find: 'return this.#configs[last.num] as Config;',
    replace: 'return this.latest();',
  }),
  controller('sessions-not-in-snapshot', {
    bug: 'The snapshot holds the configurations, but not whose change made them.',
    killedBy: 'A6',
    id: 'K07',
    find: 'sessions: [...this.#sessions] });',
    replace: 'sessions: [] });',
  }),
  controller('only-latest-in-snapshot', {
    bug: 'The snapshot holds only the latest few configurations.',
    killedBy: 'A6',
    find: 'JSON.stringify({ configs: this.#configs,',
    replace:
      'JSON.stringify({ configs: this.#configs.map((c, i) => (i > this.latest().num - 9 ? c : this.latest())),',
  }),
  assignment('move-changes-the-past', {
    bug: 'A move changes the list of owners in place, which the configuration before it shares.',
    killedBy: 'A1',
    find: 'shards: config.shards.with(shard, group) };',
    replace: 'shards: Object.assign(config.shards, { [shard]: group }) };',
  }),
  assignment('join-changes-the-past', {
    bug: 'A join adds to the groups in place, which the configuration before it shares.',
    killedBy: 'A1',
    find: 'const groups = { ...config.groups, ...change.groups };',
    replace: 'const groups = Object.assign(config.num === 0 ? {} : config.groups, change.groups);',
  }),
  assignment('more-groups-than-shards', {
    bug: 'With more groups than shards, a group may keep two while others have none.',
    killedBy: 'A2',
    find: 'base + (i < extra ? 1 : 0)',
    replace: 'base === 0 ? 2 : base + (i < extra ? 1 : 0)',
  }),
  controller('only-the-last-change-is-known', {
    bug: 'A change counts as repeated only if it has the very last number, so a late copy is made again.',
    killedBy: 'A4',
    find: 'seq <= last.seq',
    replace: 'seq === last.seq',
  }),
  controller('old-change-refused-on-arrival', {
    bug: 'An older change is refused when it arrives, and apply skips only the last one.',
    killedBy: 'A8',
    edit: [
      { find: 'seq <= last.seq', replace: 'seq === last.seq' },
      {
        find: '    const config = (await',
        replace: `    if (requestId.seq < (this.#sessions.get(requestId.client)?.seq ?? 0)) return NOT_LEADER;
    const config = (await`,
      },
    ],
  }),
  controller('impossible-change-not-remembered', {
    bug: 'An impossible change is not remembered, and is made when a copy of it comes later.',
    killedBy: 'A8',
    find: 'this.#sessions.set(client,',
    replace: 'if (config !== undefined) this.#sessions.set(client,',
  }),
  controller('unknown-number-unconfirmed', {
    bug: 'A query for a number that is not known here gets the last configuration that is.',
    killedBy: 'A5',
    find: 'if (!(await this.#log.sync()))',
    replace: 'if (num < 0 ? !(await this.#log.sync()) : !this.#log.isLeader)',
  }),
  client('operator-backs-off-for-8-s', {
    bug: 'The pause between two rounds of the controllers doubles up to 8 s.',
    killedBy: 'A8',
    find: '=== 0) await sleep(RETRY_DELAY_MS);',
    replace: '=== 0) await sleep(Math.min(8000, 20 * 2 ** (count / controllers.length)));',
  }),
  controller('controller-keeps-old-sessions', {
    bug: 'A controller that is sent a snapshot keeps the sessions that it had.',
    killedBy: 'A8',
    find: 'new Map(sessions)',
    replace: 'new Map([...sessions, ...this.#sessions])',
  }),
  // ── Part B: groups and shards ─────────────────────────────────────────────────────────────────
  server('executed-without-the-log', {
    bug: 'The leader executes a write at once, and proposes nothing.',
    killedBy: 'B1',
    find: "return ((await this.#submit({ kind: 'request', args, now })) as Reply) ?? refuse('not-leader');",
    replace: 'return this.#execute(args, now);',
  }),
  raft('leader-is-a-majority', {
    bug: 'What the leader of a group has written down itself counts as committed.',
    killedBy: 'B1',
    find: 'Math.floor((node.peers.length + 1) / 2) + 1',
    replace: '1',
  }),
  shard('no-dedup', {
    bug: 'Every entry is executed, even a request’s second one.',
    killedBy: 'B4',
    id: 'K05',
    find: 'if (last !== undefined && seq <= last.seq) return last.result;',
    replace: 'if (last !== undefined && seq < 0) return last.result;',
  }),
  shard('sessions-not-saved', {
    bug: 'A replica saves the keys of a shard, but not what clients were answered.',
    killedBy: 'C4',
    id: 'H12',
    common: true,
    isExample: true,
    find: 'sessions: [...this.#sessions],',
    replace: 'sessions: [],',
  }),
  shard('append-replaces', {
    bug: 'An append overwrites, as a put does.',
    killedBy: 'B1',
    find: 'this.#write(key, this.get(key) + operation.value, now)',
    replace: 'this.#write(key, operation.value, now)',
  }),
  server('sessions-of-the-leader', {
    bug: 'Only the leader notices that a request was done before; the other replicas do it again.',
    killedBy: 'B4',
    find: 'return replyOf(shard.execute(args, now));',
    replace:
      'const again = this.#log.isLeader ? args : { ...args, seq: Math.random() + args.seq * 2 };\n    return replyOf(shard.execute(again, now));',
  }),
  server('reads-from-memory', {
    bug: 'A server that believes it leads answers a get from its state, without asking whether it still does.',
    killedBy: 'C11',
    id: 'K01',
    find: "if (!(await this.#log.sync())) return refuse('not-leader');",
    replace: '',
  }),
  server('answers-for-nobodys-shards', {
    bug: 'A group that has no configuration yet answers for every key.',
    killedBy: 'B2',
    find: 'if (refusal !== undefined) return refusal;',
    replace:
      'if (refusal !== undefined)\n      return this.#config.num === 0 ? { ok: true, result: {} } : refusal;',
  }),
  client('no-config-no-question', {
    bug: 'The client asks the controllers when it starts, and then only if a group refuses.',
    killedBy: 'B2',
    find: '      await this.#refresh();\n    }\n  }',
    replace:
      '      if (count <= 2 || nodes.length > 0) await this.#refresh();\n      else await sleep(RETRY_DELAY_MS);\n    }\n  }',
  }),
  client('rejects-after-ten-attempts', {
    bug: 'After ten attempts at an operation the client throws.',
    killedBy: 'B2',
    find: 'if (count > 1) await sleep(RETRY_DELAY_MS);',
    replace:
      "if (count > 10) throw new Error('no owner');\n      if (count > 1) await sleep(RETRY_DELAY_MS);",
  }),
  client('flood', {
    bug: 'While a shard is nobody’s, the client asks the controllers again at once.',
    killedBy: 'B5',
    id: 'K25',
    find: 'if (count > 1) await sleep(RETRY_DELAY_MS);',
    replace: 'if (count % 3 === 2) await sleep(5);',
  }),
  client('config-forgotten', {
    bug: 'The client asks the controllers before each operation.',
    killedBy: 'B5',
    find: '    let refusals = 0;',
    replace: '    let refusals = 0;\n    await this.#refresh();',
  }),
  caller('leader-of-all-groups', {
    bug: 'The client remembers the place of one leader in the list, and takes it for that of all groups.',
    killedBy: 'B5',
    edit: [
      { find: "const [first = ''] = group;", replace: "const first = 'any1';" },
      {
        find: 'const target = leaders.get(first) ?? first;',
        replace: `const place = Number((leaders.get(first) ?? first).slice(-1)) - 1;
  const target = group[place % group.length] as NodeId;`,
      },
    ],
  }),
  server('config-of-this-replica', {
    bug: 'Each replica asks for the next configuration and takes it at once, without the log.',
    killedBy: 'B1',
    common: true,
    find: "await this.#submit({ kind: 'config', config: reply.config });",
    replace: 'this.#configure(reply.config);',
  }),
  server('state-not-in-snapshot', {
    bug: 'The snapshot of a replica holds its shards, but not which configuration they are of.',
    killedBy: 'B7',
    find: 'config: this.#config,\n      shards: [...',
    replace: 'config: NO_CONFIG,\n      shards: [...',
  }),
  client('number-per-attempt', {
    bug: 'Each attempt at an operation gets a number of its own.',
    killedBy: 'B4',
    find: "'request', args);",
    replace: "'request', { ...args, seq: ++this.#seq });",
  }),
  shard('only-the-last-request-is-known', {
    bug: 'A request counts as repeated only if it has the very last number, so a late copy is done again.',
    killedBy: 'B4',
    find: 'seq <= last.seq',
    replace: 'seq === last.seq',
  }),
  server('failed-cas-succeeds-after-boot', {
    bug: 'A snapshot has the last number of each client, and a repeated cas is told "done".',
    killedBy: 'B7',
    find: '[shard, new ShardState(saved)]',
    replace: `[shard, new ShardState(saved.replaceAll('"done":false,"at"', '"done":true,"at"'))]`,
  }),
  shard('failed-cas-not-remembered', {
    bug: 'A cas that changed nothing is not remembered, so a late copy of it may succeed.',
    killedBy: 'B4',
    find: '    this.#sessions.set(client, { seq, result });\n    return result;',
    replace:
      '    if (result.done !== false) this.#sessions.set(client, { seq, result });\n    return result;',
  }),
  shard('old-request-refused-on-arrival', {
    bug: 'An older request is refused when it arrives, and apply skips only the last one.',
    killedBy: 'B9',
    edit: [
      { find: 'seq <= last.seq', replace: 'seq === last.seq' },
      {
        find: '  get(key: string): string {',
        replace: `  isOld({ client, seq }: RequestArgs): boolean {
    return seq < (this.#sessions.get(client)?.seq ?? 0);
  }

  get(key: string): string {`,
      },
      {
        file: 'server.ts',
        find: "    if (operation.kind === 'begin') return",
        replace: `    if (this.#shards.get(this.#shardOf(operation) ?? 0)?.isOld(args)) return refuse('not-ready');
    if (operation.kind === 'begin') return`,
      },
    ],
  }),
  server('value-read-before-sync', {
    bug: 'A get takes its value when it arrives, and then only confirms that this node leads.',
    killedBy: 'B9',
    find: `      if (!(await this.#log.sync())) return refuse('not-leader');
      return this.#refusal(this.#shardOf(operation)) ?? this.#get(operation.key);`,
    replace: `      const reply = this.#get(operation.key);
      return (await this.#log.sync()) ? reply : refuse('not-leader');`,
  }),
  shard('idle-clients-forgotten', {
    bug: 'A shard forgets a client whose last write is a minute old.',
    killedBy: 'B10',
    find: '    const result = this.#perform(operation, now);',
    replace: `    for (const [id, { result }] of this.#sessions)
      if ((result.at ?? now) < now - 60_000 * TICKS) this.#sessions.delete(id);
    const result = this.#perform(operation, now);`,
  }),
  client('client-backs-off-for-8-s', {
    bug: 'The pause between two rounds of a group grows up to 8 s.',
    killedBy: 'B10',
    find: 'if (count > 1) await sleep(RETRY_DELAY_MS);',
    replace: 'if (count > 1) await sleep(Math.min(8000, RETRY_DELAY_MS * 1.15 ** count));',
  }),
  client('cas-reads-first', {
    bug: 'A cas begins with a get, to fail early.',
    killedBy: 'B5',
    find: "    return (await this.#request({ kind: 'cas'",
    replace:
      "    if ((await this.get(key)) !== from) return false;\n    return (await this.#request({ kind: 'cas'",
  }),
  // ── Part C: moving ────────────────────────────────────────────────────────────────────────────
  server('no-freeze', {
    bug: 'The old owner continues to serve a shard until the new one says that it has it.',
    killedBy: 'C3',
    id: 'H01',
    common: true,
    find: '        this.#shards.delete(shard);\n      } else if',
    replace: '      } else if',
  }),
  server('owner-checked-on-arrival', {
    bug: 'Whether a shard is the group’s own is checked when a request arrives, and not again when its entry is applied.',
    killedBy: 'C3',
    id: 'H01',
    common: true,
    find: 'if (shard === undefined) return this.#refusal(id) as Refusal;',
    replace: 'if (shard === undefined) return { ok: true, result: {} };',
  }),
  server('serves-before-it-has', {
    bug: 'The new owner serves a shard as soon as the configuration says so, and adds what it gets later.',
    killedBy: 'C1',
    find: 'else this.#incoming.set(shard, { ...move, from: before.groups[from] ?? [] });',
    replace:
      'else {\n          this.#shards.set(shard, new ShardState());\n          this.#incoming.set(shard, { ...move, from: before.groups[from] ?? [] });\n        }',
  }),
  server('config-skipped', {
    bug: 'A group goes straight to the latest configuration.',
    killedBy: 'C5',
    id: 'H03',
    common: true,
    edit: [
      {
        find: "operation: { kind: 'query', num } } as const;",
        replace: "operation: { kind: 'query', num: -1 } } as const;",
      },
      { find: 'reply.config.num === num', replace: 'reply.config.num >= num' },
      { find: 'config.num !== before.num + 1 ||', replace: 'config.num <= before.num ||' },
    ],
  }),
  server('next-config-too-early', {
    bug: 'The next configuration comes into force while shards of this one are still on their way.',
    killedBy: 'C5',
    id: 'H04',
    edit: [
      {
        find: "if (this.#incoming.size === 0)\n      this.#jobs.startUnlessRunning('config'",
        replace: "this.#jobs.startUnlessRunning('config'",
      },
      { find: 'before.num + 1 || this.#incoming.size > 0', replace: 'before.num + 1' },
    ],
  }),
  server('fetched-by-who-applied', {
    bug: 'A move is begun once, by the node that leads when the configuration is applied.',
    killedBy: 'C6',
    id: 'H05',
    common: true,
    edit: [
      {
        find: 'else this.#incoming.set(shard, { ...move, from: before.groups[from] ?? [] });',
        replace: `else {
          const migration = { ...move, from: before.groups[from] ?? [] };
          this.#incoming.set(shard, migration);
          const again = () => {
            if (!this.#incoming.has(shard)) return;
            void this.#fetch(migration);
            setTimeout(again, 400);
          };
          if (this.#log.isLeader) again();
        }`,
      },
      {
        find: `    for (const migration of this.#incoming.values())
      this.#jobs.startUnlessRunning(\`fetch \${moveId(migration)}\`, () => this.#fetch(migration));
`,
        replace: '',
      },
    ],
  }),
  server('deleted-when-given', {
    bug: 'The old owner deletes a shard as soon as it has been fetched.',
    killedBy: 'C7',
    id: 'H10',
    common: true,
    find: "    return state === undefined ? refuse('not-leader') : { ok: true, state };",
    replace:
      "    if (!this.#log.isLeader) return refuse('not-leader');\n    if (state !== undefined) void this.#submit({ kind: 'delete', ...move });\n    return state === undefined ? refuse('not-leader') : { ok: true, state };",
  }),
  server('deleted-before-install', {
    bug: 'The new owner lets the old one delete the shard before it has written it down itself.',
    killedBy: 'C7',
    id: 'H10',
    find: "    if (reply?.ok) await this.#submit({ kind: 'install',",
    replace:
      "    if (reply?.ok) await callLeader(this.#node, this.#leaders, from, 'deleteShard', { num, shard });\n    if (reply?.ok) await this.#submit({ kind: 'install',",
  }),
  server('late-install', {
    bug: 'A shard that comes a second time replaces what is there.',
    killedBy: 'C9',
    id: 'H15',
    common: true,
    find: 'if (migration === undefined || migration.num !== num) return; // It came late, or twice.',
    replace:
      'if (migration === undefined) {\n      if (this.#shards.has(shard)) this.#shards.set(shard, new ShardState(state));\n      return;\n    }',
  }),
  server('late-delete', {
    bug: 'A delete names the shard, but not the configuration in which it went.',
    killedBy: 'C9',
    id: 'H15',
    find: 'return this.#outgoing.delete(moveId(entry));',
    replace:
      "for (const name of this.#outgoing.keys())\n          if (name.split('/')[1] === String(entry.shard)) this.#outgoing.delete(name);\n        return true;",
  }),
  server('served-until-fetched', {
    bug: 'While a shard is on its way, the new owner answers gets with what it has: nothing.',
    killedBy: 'C10',
    find: "    return refuse(this.#incoming.has(shard) ? 'not-ready' : 'wrong-group');",
    replace:
      "    if (this.#incoming.has(shard)) return undefined;\n    return refuse('wrong-group');",
  }),
  server('wrong-group-is-an-empty-key', {
    bug: 'A get is checked when it arrives; if the shard has gone by the time the leader is sure that it leads, it gives nothing.',
    killedBy: 'C3',
    find: 'return this.#refusal(this.#shardOf(operation)) ?? this.#get(operation.key);',
    replace:
      "return this.#shards.has(shardIn(this.#config, operation.key))\n        ? this.#get(operation.key)\n        : { ok: true, result: { value: '' } };",
  }),
  client('config-never-asked-again', {
    bug: 'The client does not ask again where a shard is when a group refuses it.',
    killedBy: 'C1',
    id: 'H20',
    common: true,
    find: '      await this.#refresh();\n    }\n  }',
    replace: '      if (nodes.length === 0) await this.#refresh();\n    }\n  }',
  }),
  client('wrong-group-is-a-new-request', {
    bug: 'When a group refuses, the client begins anew, with another number.',
    killedBy: 'C4',
    id: 'H20',
    find: "const missedLeader = reply === null || reply.error === 'not-leader';",
    replace:
      "const missedLeader = reply === null || reply.error === 'not-leader';\n        if (reply?.error === 'wrong-group') Object.assign(request, { seq: ++this.#seq });",
  }),
  server('leaving-not-in-snapshot', {
    bug: 'The snapshot of a replica holds the shards that it serves, but not those that are to be fetched.',
    killedBy: 'C8',
    find: 'leaving: [...this.#outgoing],',
    replace: 'leaving: [],',
  }),
  server('awaited-not-in-snapshot', {
    bug: 'The snapshot does not say which shards are still awaited.',
    killedBy: 'C3',
    find: 'this.#incoming = new Map(state.incoming);',
    replace: '',
  }),
  server('snapshot-merged', {
    bug: 'A snapshot is added to the shards that a replica has, so those that were given away stay.',
    killedBy: 'C8',
    find: 'this.#shards = new Map(state.shards.map(([shard, saved]) => [shard, new ShardState(saved)]));',
    replace:
      'for (const [shard, saved] of state.shards) this.#shards.set(shard, new ShardState(saved));',
  }),
  server('giver-looked-up-too-late', {
    bug: 'The replicas of the old owner are looked up in the new configuration, which that group has left.',
    killedBy: 'C2',
    find: 'from: before.groups[from] ?? []',
    replace: 'from: config.groups[from] ?? []',
  }),
  server('config-applied-twice', {
    bug: 'A configuration that is in the log twice takes the group back to it.',
    killedBy: 'C1',
    find: 'config.num !== before.num + 1 || this.#incoming.size > 0',
    replace: 'config.num > before.num + 1 || this.#incoming.size > 0',
  }),
  server('owner-checked-before-the-read', {
    bug: 'A get does not check again who owns the shard after it has waited for the log.',
    killedBy: 'C3',
    find: 'return this.#refusal(this.#shardOf(operation)) ?? this.#get(operation.key);',
    replace:
      "return this.#refusal(this.#shardOf(operation)) ? replyOf({ value: '' }) : this.#get(operation.key);",
  }),
  server('empty-when-behind', {
    bug: 'A group that has not reached the configuration yet hands over an empty shard.',
    killedBy: 'C5',
    find: "return state === undefined ? refuse('not-leader') : { ok: true, state };",
    replace: 'return { ok: true, state: state ?? new ShardState().save() };',
  }),
  shard('results-do-not-move', {
    bug: 'A shard saves the last number of each client, but not what it was answered.',
    killedBy: 'C13',
    find: 'sessions: [...this.#sessions],',
    replace: 'sessions: [...this.#sessions].map(([id, { seq }]) => [id, { seq, result: {} }]),',
  }),
  server('failed-cas-succeeds-after-move', {
    bug: 'A shard moves with the last number of each client, and a repeated cas is told "done".',
    killedBy: 'C4',
    find: 'this.#shards.set(shard, new ShardState(state));',
    replace: `this.#shards.set(shard, new ShardState(state.replaceAll('"done":false,"at"', '"done":true,"at"')));`,
  }),
  server('any-copy-deleted', {
    bug: 'A delete drops every frozen copy of its shard, whichever move it belongs to.',
    killedBy: 'C14',
    find: 'return this.#outgoing.delete(moveId(entry));',
    replace: `for (const id of this.#outgoing.keys())
          if (id.endsWith('/' + entry.shard)) this.#outgoing.delete(id);
        return true;`,
  }),
  server('fetched-once-per-life', {
    bug: 'A node asks for a shard only so many times, and then waits for it forever.',
    killedBy: 'C15',
    find: '  async #fetch({ num, shard, from }: IncomingShard): Promise<void> {',
    replace: `  #fetches: string[] = [];

  async #fetch({ num, shard, from }: IncomingShard): Promise<void> {
    this.#fetches.push(moveId({ num, shard }));
    if (this.#fetches.filter((id) => id === moveId({ num, shard })).length > 4) return;`,
  }),
  {
    name: 'fetch-backs-off-for-8-s',
    bug: 'The pause between two requests for a shard grows up to 8 s.',
    killedBy: 'C13',
    edit: withBackoff('fetch', 'Math.min(8000, 1.4 ** runs)'),
  },
  server('idle-group-polls-ever-less', {
    bug: 'The longer a configuration has been in force, the less often a leader asks for the next.',
    killedBy: 'C13',
    edit: [
      {
        find: "this.#jobs.startUnlessRunning('config',",
        replace: 'this.#jobs.startUnlessRunning(`config ${this.#config.num}`,',
      },
      ...withBackoff('config', '1.2 ** runs'),
    ],
  }),
  // ── Part D: progress and garbage ──────────────────────────────────────────────────────────────
  server('all-shards-wait', {
    bug: 'While a shard is moving, the group serves none.',
    killedBy: 'D1',
    id: 'H17',
    common: true,
    find: 'if (this.#shards.has(shard)) return undefined;',
    replace: 'if (this.#shards.has(shard) && this.#incoming.size === 0) return undefined;',
  }),
  server('arrived-shards-wait', {
    bug: 'Shards that have come are served only when all those of their configuration have.',
    killedBy: 'D2',
    id: 'H18',
    common: true,
    find: `    this.#incoming.delete(shard);
    this.#shards.set(shard, new ShardState(state));`,
    replace: `    this.#incoming.delete(shard);
    const self = this as unknown as { held?: Map<Shard, ShardState> };
    self.held ??= new Map();
    self.held.set(shard, new ShardState(state));
    if (this.#incoming.size > 0) return;
    for (const [come, held] of self.held) this.#shards.set(come, held);
    self.held.clear();`,
  }),
  server('gives-only-when-complete', {
    bug: 'A group gives no shard away while it waits for one.',
    killedBy: 'D3',
    id: 'H16',
    find: '    const state = this.#outgoing.get(moveId(move));',
    replace:
      '    const state = this.#incoming.size > 0 ? undefined : this.#outgoing.get(moveId(move));',
  }),
  client('lost-without-controllers', {
    bug: 'A client that is refused goes on only when a controller has answered.',
    killedBy: 'D4',
    find: '      if (!reply?.ok) continue;',
    replace:
      '      if (!reply?.ok) {\n        count = 0;\n        await sleep(RETRY_DELAY_MS);\n        continue;\n      }',
  }),
  server('never-deleted', {
    bug: 'Nobody deletes a shard that has moved away.',
    killedBy: 'D5',
    id: 'H09',
    common: true,
    find: 'for (const migration of this.#pendingGc.values())',
    replace: 'for (const migration of [] as IncomingShard[])',
  }),
  server('deleted-by-who-installed', {
    bug: 'The old owner is told once that it may delete, by whoever led when the shard came.',
    killedBy: 'D5',
    id: 'H09',
    find: "    if (reply?.ok) await this.#submit({ kind: 'install', num, shard, state: reply.state });",
    replace:
      "    if (!reply?.ok) return;\n    await this.#submit({ kind: 'install', num, shard, state: reply.state });\n    await callLeader(this.#node, this.#leaders, from, 'deleteShard', { num, shard });\n    await this.#submit({ kind: 'forget', num, shard });",
  }),
  server('arrivals-never-forgotten', {
    bug: 'A group announces forever that it has a shard.',
    killedBy: 'D7',
    find: '        return this.#pendingGc.delete(moveId(entry));',
    replace: '        return false;',
  }),
  jobs('fetched-again-and-again', {
    bug: 'A shard that is on its way is asked for on each tick.',
    killedBy: 'D7',
    find: 'if (running !== undefined) return running;',
    replace: "if (running !== undefined && name === 'config') return running;",
  }),
  server('polls-without-a-pause', {
    bug: 'Every replica asks for the next configuration every five milliseconds.',
    killedBy: 'D7',
    find: 'const TICK_MS = 50;',
    replace: 'const TICK_MS = 5;',
  }),
  server('arrivals-not-saved', {
    bug: 'The snapshot does not hold which old owners have yet to delete what has come.',
    killedBy: 'D5',
    find: 'pendingGc: [...this.#pendingGc],',
    replace: 'pendingGc: [],',
  }),
  server('deletion-not-awaited', {
    bug: 'Any replica says that a shard is deleted, whether or not that got into the log.',
    killedBy: 'D5',
    find: "return done === null ? refuse('not-leader') : { ok: true };",
    replace: 'return { ok: true };',
  }),
  server('garbage-hidden', {
    bug: 'A deleted shard is left out of dump, but stays in every snapshot.',
    killedBy: 'D6',
    edit: [
      {
        find: 'return this.#outgoing.delete(moveId(entry));',
        replace: `this.#deleted.push(this.#outgoing.get(moveId(entry)));
        return this.#outgoing.delete(moveId(entry));`,
      },
      {
        find: '  #config = NO_CONFIG;',
        replace: '  #config = NO_CONFIG;\n  #deleted: unknown[] = [];',
      },
      { find: 'config: this.#config,', replace: 'config: this.#config, deleted: this.#deleted,' },
    ],
  }),
  server('arrivals-end-with-their-config', {
    bug: 'The next configuration makes a group forget whom it has yet to tell to delete.',
    killedBy: 'D8',
    find: '    this.#config = config;',
    replace: '    this.#config = config;\n    this.#pendingGc.clear();',
  }),
  {
    name: 'delete-backs-off-for-5-s',
    bug: 'The pause between two requests to delete a shard grows up to 5 s.',
    killedBy: 'D5',
    edit: withBackoff('delete', 'Math.min(5000, 1.4 ** runs)'),
  },
  server('old-owner-stops-serving', {
    bug: 'A group serves no shard while one that it has given away has not been fetched.',
    killedBy: 'D1',
    find: "    if (operation.kind === 'get') {\n",
    replace:
      "    if (this.#outgoing.size > 0) return refuse('not-ready');\n    if (operation.kind === 'get') {\n",
  }),
  server('old-owner-awaits-the-delete', {
    bug: 'A group asks for the next configuration only when all that it gave away is deleted.',
    killedBy: 'D1',
    find: 'if (this.#incoming.size === 0)\n      this',
    replace: 'if (this.#incoming.size + this.#outgoing.size === 0) this',
  }),
  server('new-owner-awaits-the-delete', {
    bug: 'A group asks for the next configuration only when all old owners have deleted their copies.',
    killedBy: 'D1',
    find: 'if (this.#incoming.size === 0)\n      this',
    replace: 'if (this.#incoming.size + this.#pendingGc.size === 0) this',
  }),
  server('deletes-wait-for-all-shards', {
    bug: 'Old owners are told to delete only when all shards of the configuration have come.',
    killedBy: 'D2',
    find: 'of this.#pendingGc.values())',
    replace: 'of this.#incoming.size > 0 ? [] : this.#pendingGc.values())',
  }),
  // ── Part E: times ─────────────────────────────────────────────────────────────────────────────
  shard('time-of-the-wall', {
    bug: 'A write gets the time of the leader’s clock, whatever time the shard has reached.',
    killedBy: 'E5',
    common: true,
    find: 'const at = Math.max(now, this.#clock + 1);',
    replace: 'const at = now;',
  }),
  shard('reads-the-latest', {
    bug: 'A read at a time gives the latest value.',
    killedBy: 'E1',
    find: '?.findLast(([time]) => time <= at)',
    replace: '?.at(-1)',
  }),
  shard('versions-dropped', {
    bug: 'Only the last two versions of a key are kept.',
    killedBy: 'E1',
    find: 'if (oldestNeededIndex > 0) versions.splice(0, oldestNeededIndex);',
    replace: 'if (oldestNeededIndex > 0 || versions.length > 2) versions.shift();',
  }),
  shard('pruned-by-their-age', {
    bug: 'Versions are dropped when they are old, not when they were overwritten long ago.',
    killedBy: 'E1',
    common: true,
    find: 'if (oldestNeededIndex > 0) versions.splice(0, oldestNeededIndex);',
    replace: 'versions.splice(0, oldestNeededIndex + 1);',
  }),
  shard('reads-leave-no-trace', {
    bug: 'The time of a read is not remembered: a later write may get an earlier time.',
    killedBy: 'E4',
    common: true,
    find: 'an earlier one.\n    this.#clock = Math.max(this.#clock, at);',
    replace: 'an earlier one.',
  }),
  server('reads-remembered-by-the-leader', {
    bug: 'A read at a time does not go through the log: the leader alone knows that it took place.',
    killedBy: 'E4',
    common: true,
    find: '    const now = this.#verifiedNow;\n',
    replace: `    const now = this.#verifiedNow;
    if (args.operation.kind === 'read') {
      if (!(await this.#log.sync())) return refuse('not-leader');
      return this.#execute(args, now);
    }
`,
  }),
  shard('time-does-not-move', {
    bug: 'A shard moves with its versions, but without the time up to which it was read.',
    killedBy: 'E5',
    find: 'this.#clock = saved?.clock ?? 0;',
    replace: 'this.#clock = 0;',
  }),
  shard('past-does-not-move', {
    bug: 'A shard moves with only the last value of each key.',
    killedBy: 'E5',
    find: 'keys: [...this.#versionsByKey],',
    replace: 'keys: [...this.#versionsByKey].map(([key, versions]) => [key, versions.slice(-1)]),',
  }),
  client('no-uncertainty', {
    bug: 'The client reads at the time of its own clock, and does not ask what could have come before.',
    killedBy: 'E3',
    common: true,
    find: 'await this.#readAt(keys, at, until);',
    replace: 'await this.#readAt(keys, at, Math.min(at, until));',
  }),
  client('half-the-uncertainty', {
    bug: 'The client reckons with half of the bound, as if its own clock were right.',
    killedBy: 'E3',
    find: '(Date.now() + MAX_OFFSET_MS) * TICKS',
    replace: '(Date.now() + MAX_OFFSET_MS / 2) * TICKS',
  }),
  client('one-shard-restarted', {
    bug: 'Only the shard that was uncertain is read at the later time.',
    killedBy: 'E3',
    find: 'if (uncertain === 0) return { at, ...read };',
    replace: 'if (uncertain === 0) return { at: until, ...read };',
  }),
  client('tells-nothing-of-time', {
    bug: 'The client does not tell the server which times it has seen.',
    killedBy: 'E2',
    common: true,
    find: 'after: this.#maxSeen };',
    replace: 'after: 0 };',
  }),
  server('observes-nothing', {
    bug: 'A server takes no notice of the times that others have seen.',
    killedBy: 'E2',
    find: 'for (const time of times) this.#clock.observe(time);',
    replace: '',
  }),
  server('skew-unnoticed', {
    bug: 'No server compares its clock with that of the client.',
    killedBy: 'E6',
    common: true,
    find: 'if (isFuture || isSkewed)',
    replace: 'if (isFuture && isSkewed && nowMs < 0)',
  }),
  server('clocks-of-clients-trusted', {
    bug: 'A write gets its time from the clock of its client, and nobody compares clocks.',
    killedBy: 'E6',
    edit: [
      { find: 'if (isFuture || isSkewed)', replace: 'if (false)' },
      {
        find: 'const now = this.#verifiedNow;',
        replace: 'const now = Math.max((args.nowMs ?? 0) * TICKS, (args.after ?? 0) + 1);',
      },
    ],
  }),
  server('believes-any-time', {
    bug: 'A server compares clocks, but believes any time that a client has seen or asks for.',
    killedBy: 'E6',
    common: true,
    find: 'if (isFuture || isSkewed)',
    replace: 'if (isSkewed || (isFuture && isSkewed))',
  }),
  server('only-who-is-ahead-is-refused', {
    bug: 'A client is refused when its clock is ahead, and not when it is behind.',
    killedBy: 'E6',
    find: 'Math.abs(localMs - nowMs) > MAX_OFFSET_MS',
    replace: 'nowMs - localMs > MAX_OFFSET_MS',
  }),
  shard('read-times-not-saved', {
    bug: 'The snapshot holds all versions, but not the time up to which the shard was read.',
    killedBy: 'E4',
    find: 'clock: this.#clock,',
    replace:
      'clock: Math.max(0, ...[...this.#versionsByKey.values()].map((versions) => versions.at(-1)?.[0] ?? 0)),',
  }),
  shard('gone-means-empty', {
    bug: 'A read at a time whose version is gone is not refused, and finds the key empty.',
    killedBy: 'E8',
    find: "if (at < this.#clock - HISTORY_MS * TICKS) return { ok: false, error: 'too-old' };",
    replace: '',
  }),
  {
    name: 'moved-shard-forgets-what-it-dropped',
    bug: 'A shard notes up to when it has dropped versions, but does not take that along.',
    killedBy: 'E8',
    edit: [
      { find: '  #clock: Timestamp;', replace: '  #clock: Timestamp;\n  #droppedUntil = 0;' },
      { find: 'at < this.#clock - HISTORY_MS * TICKS', replace: 'at < this.#droppedUntil' },
      {
        find: 'versions.splice(0, oldestNeededIndex);',
        replace: `{
      versions.splice(0, oldestNeededIndex);
      this.#droppedUntil = Math.max(this.#droppedUntil, versions[0][0]);
    }`,
      },
    ].map((edit) => ({ file: 'shard.ts', ...edit })),
  },
  shard('versions-kept-by-number', {
    bug: 'Only the last hundred versions of a key are kept, however young the others are.',
    killedBy: 'E8',
    find: 'if (oldestNeededIndex > 0) versions.splice(0, oldestNeededIndex);',
    replace: 'versions.splice(0, Math.max(oldestNeededIndex, versions.length - 100));',
  }),
  shard('repetition-gets-a-new-time', {
    bug: 'A repeated write is not done again, but is answered with the time of the repetition.',
    killedBy: 'E5',
    find: 'seq <= last.seq) return last.result;',
    replace: 'seq <= last.seq) return { ...last.result, at: now };',
  }),
  client('snapshot-needs-a-controller', {
    bug: 'A snapshot begins with a query for the latest configuration.',
    killedBy: 'E1',
    find: '    const { at, values } = await this.#readNow(keys);',
    replace:
      '    this.#config = await this.query(-1);\n    const { at, values } = await this.#readNow(keys);',
  }),
  client('snapshot-values-in-an-object', {
    bug: 'A snapshot collects its values in an object, which drops the key __proto__.',
    killedBy: 'E1',
    find: '    return { at, values };',
    replace:
      '    const byKey: Record<string, string> = {};\n    for (const [i, key] of keys.entries()) byKey[key] = values[i] as string;\n    return { at, values: keys.map((key) => String(byKey[key])) };',
  }),
  // ── Part F: transactions ──────────────────────────────────────────────────────────────────────
  client('abort-is-a-commit', {
    bug: 'Whatever the anchor answers, the transaction counts as committed.',
    killedBy: 'F2',
    find: 'if (result?.done) return',
    replace: 'if (result !== undefined) return',
  }),
  client('own-appends-unseen', {
    bug: 'A get of a transaction does not see the appends before it.',
    killedBy: 'F1',
    find: "if (step.kind === 'get') return value;",
    replace: "if (step.kind === 'get') return values[keys.indexOf(step.key)] ?? '';",
  }),
  shard('reads-not-validated', {
    bug: 'A transaction locks what it writes, and nobody checks that what it has read still holds.',
    killedBy: 'F2',
    common: true,
    find: 'if (!readsAreCurrent || !this',
    replace: 'if ((!readsAreCurrent && part.writes.length < 0) || !this',
  }),
  locks('reads-not-locked', {
    bug: 'What was only read is not locked: another transaction may change it before this one commits.',
    killedBy: 'F2',
    common: true,
    find: 'part.reads.some(matches) || part.writes.some(matches)',
    replace: 'part.writes.some(matches)',
  }),
  locks('no-locks', {
    bug: 'Two transactions may be prepared on the same key.',
    killedBy: 'F3',
    find: '!reads.some(([key]) => this.hasWriteLock(key)) && !writes.some(([key]) => this.isLocked(key))',
    replace: 'reads.length + writes.length >= 0',
  }),
  shard('reads-through-locks', {
    bug: 'A read at a time gives the last version, though a transaction may be committed before that time.',
    killedBy: 'F4',
    common: true,
    find: 'if (keys.some((key) => this.transactions.hasWriteLock(key, until))) return LOCKED;',
    replace: '',
  }),
  shard('each-part-its-time', {
    bug: 'Each shard writes at the time that it has promised, not at that of the transaction.',
    killedBy: 'F4',
    find: 'for (const [key, value] of prepared.part.writes) this.#addVersion(key, value, at);',
    replace:
      'for (const [key, value] of prepared.part.writes) this.#addVersion(key, value, prepared.at);',
  }),
  coordinator('commits-with-one-promise', {
    bug: 'A transaction is committed as soon as one of its parts has promised.',
    killedBy: 'F2',
    find: 'times.every((at) => at !== undefined)',
    replace:
      'times.some((at) => at !== undefined) && times.splice(0, 9, ...times.map((at) => at ?? 0))',
  }),
  coordinator('aborts-by-itself', {
    bug: 'A part that has waited long for a decision assumes an abort.',
    killedBy: 'F5',
    common: true,
    find: 'const { done, at = 0 } = await this.#client.inquire(attempt);',
    replace: 'const { done, at } = { done: false, at: 0 };',
  }),
  client('led-by-the-client', {
    bug: 'The client asks all parts to promise and tells them the outcome; no log has a record of it.',
    killedBy: 'F5',
    common: true,
    edit: [
      {
        find: "const result = await this.#request({ kind: 'begin', attempt, parts }, SKEW_REFUSALS_MAX);",
        replace: `const pending = await Promise.all(parts.map((part) => this.prepare(attempt, part)));
      const times = pending.flat().map((prepared) => prepared ?? Number.NaN);
      const decision = times.some(Number.isNaN) ? null : Math.max(...times);
      await Promise.all(parts.map((part) => this.decide(attempt, part, decision)));
      const result = decision === null ? undefined : { done: true, at: decision };`,
      },
      {
        file: 'coordinator.ts',
        find: 'if (Date.now() * TICKS - prepared.at > INQUIRE_AFTER_MS * TICKS)',
        replace: 'if (prepared.at < 0)',
      },
    ],
  }),
  coordinator('never-inquires', {
    bug: 'A part waits forever for its decision.',
    killedBy: 'F6',
    common: true,
    find: 'if (Date.now() * TICKS - prepared.at > INQUIRE_AFTER_MS * TICKS)',
    replace: 'if (prepared.at < 0)',
  }),
  coordinator('forgotten-before-told', {
    bug: 'The record goes before the parts know: one that asks later is told that there was no such transaction.',
    killedBy: 'F7',
    find: `    await Promise.all(parts.map((part) => this.#client.decide(attempt, part, decision)));
    await this.#submit({ kind: 'end', attempt });`,
    replace: `    await this.#submit({ kind: 'end', attempt });
    await Promise.all(parts.map((part) => this.#client.decide(attempt, part, decision)));`,
  }),
  shard('decision-not-remembered', {
    bug: 'Once all parts know of a transaction, its client is not known to have been answered.',
    killedBy: 'F6',
    find: 'this.#sessions.set(client, { seq, result: this.transactions.outcome(attempt) });',
    replace: 'void [client, seq];',
  }),
  shard('decision-overwrites-session', {
    bug: 'The outcome of a transaction replaces the session of its client, even one of a later request.',
    killedBy: 'F15',
    find: 'if (seq < (this.#sessions.get(client)?.seq ?? seq)) return;',
    replace: '',
  }),
  coordinator('resumed-only-by-the-client', {
    bug: 'A new leader resumes an open transaction only when its client retries.',
    killedBy: 'F11',
    find: 'this.coordinate(shards, record.attempt);',
    replace: 'continue;',
  }),
  locks('unknown-means-committed', {
    bug: 'An inquiry about a transaction without a record is told that it has committed.',
    killedBy: 'F12',
    find: 'if (record === undefined) return { done: false };',
    replace: 'if (record === undefined) return { done: true };',
  }),
  coordinator('tells-what-it-meant', {
    bug: 'The coordinator tells the parts what it has decided, whether its log has taken it or not.',
    killedBy: 'F7',
    find: "await this.#submit({ kind: 'conclude', attempt, at });",
    replace:
      "await this.#submit({ kind: 'conclude', attempt, at });\n    await this.#sendDecision({ ...record, decision: at });",
  }),
  {
    name: 'last-decision-counts',
    bug: 'Of two decisions about one transaction in the log, the last counts.',
    killedBy: 'F10',
    edit: [LAST_DECISION_COUNTS],
  },
  coordinator('inquirer-commits-at-its-promise', {
    bug: 'A part that learns of a commit by asking writes at the time that it promised.',
    killedBy: 'F10',
    find: `#inquire({ attempt, part }: PreparedPart): Promise<void> {
    const { done, at = 0 } =`,
    replace: `#inquire({ attempt, part, at }: PreparedPart): Promise<void> {
    const { done } =`,
  }),
  server('inquiry-answered-from-memory', {
    bug: 'Whoever believes that it leads answers an inquiry from its state, however old that is.',
    killedBy: 'F10',
    find: "    if (operation.kind === 'begin') return this.#onBegin(args);",
    replace: `    if (operation.kind === 'inquire') return this.#execute(args, 0);
    if (operation.kind === 'begin') return this.#onBegin(args);`,
  }),
  shard('locks-in-an-object', {
    bug: 'Locks are looked up in a plain object, so the key `__proto__` counts as locked.',
    killedBy: 'B7',
    find: 'if (transactions[lockCheck](operation.key))',
    replace: 'if (operation.key in {} || transactions[lockCheck](operation.key))',
  }),
  {
    name: 'commit-overrules-inquiry',
    bug: 'An inquiry aborts an open transaction, and a commit that follows it in the log counts.',
    killedBy: 'F10',
    edit: [...INQUIRY_ABORTS, LAST_DECISION_COUNTS],
  },
  {
    name: 'commit-overrules-timeout',
    bug: 'A coordinator aborts a slow transaction, and a commit that follows in the log counts.',
    killedBy: 'F10',
    edit: [...TIMEOUT_ABORTS, LAST_DECISION_COUNTS],
  },
  {
    name: 'successor-overrules-commit',
    bug: 'A new leader aborts what seems open to it, and that counts after a commit in the log.',
    killedBy: 'F10',
    edit: [...SUCCESSOR_ABORTS, LAST_DECISION_COUNTS],
  },
  independentShard('last-outcome-counts', {
    bug: 'In a design whose parts never inquire, the last of two decisions in the log counts.',
    killedBy: 'F10',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'transaction !== undefined && transaction.outcome === undefined',
        replace: 'transaction !== undefined',
      },
    ],
  }),
  shard('records-stay-behind', {
    bug: 'A shard moves without the records of the transactions that are anchored in it.',
    killedBy: 'F7',
    find: 'records: [...this.transactions.records.values()],',
    replace: 'records: [],',
  }),
  shard('promises-stay-behind', {
    bug: 'A shard moves without its locks.',
    killedBy: 'F7',
    common: true,
    find: 'prepared: [...this.transactions.prepared.values()],',
    replace: 'prepared: [],',
  }),
  shard('reads-what-is-locked', {
    bug: 'A get gives the last version, though a transaction may be committed that has replaced it.',
    killedBy: 'F8',
    common: true,
    find: 'return this.transactions.hasWriteLock(key) ? LOCKED : this.#latest(key);',
    replace: 'return this.#latest(key);',
  }),
  shard('writes-what-is-locked', {
    bug: 'A put or an append writes to a key that a transaction is about to write.',
    killedBy: 'F8',
    common: true,
    find: 'if (transactions[lockCheck](operation.key)) return LOCKED;',
    replace: 'if (isRead && transactions[lockCheck](operation.key)) return LOCKED;',
  }),
  shard('writes-what-was-read', {
    bug: 'A put or an append writes to a key that an open transaction has read.',
    killedBy: 'F8',
    find: "isRead ? 'hasWriteLock' : 'isLocked'",
    replace: "isRead ? 'hasWriteLock' : 'hasWriteLock'",
  }),
  shard('gets-leave-no-time', {
    bug: 'A transaction reads at the time of its client’s clock, or the last that it has seen; a get shows it none.',
    killedBy: 'F8',
    edit: [
      READS_WITHOUT_UNCERTAINTY,
      {
        find: 'return { value: this.get(key), at: this.#versionOf(key) };',
        replace: 'return { value: this.get(key) };',
      },
    ],
  }),
  server('gets-tell-the-time-of-day', {
    bug: 'A get gives the time of the server’s clock, which may be behind that of the version: the shard has moved.',
    killedBy: 'F8',
    edit: [
      READS_WITHOUT_UNCERTAINTY,
      {
        find: 'return this.#refusal(this.#shardOf(operation)) ?? this.#get(operation.key);',
        replace: `const reply = this.#refusal(this.#shardOf(operation)) ?? this.#get(operation.key);
      return reply.ok ? { ok: true, result: { ...reply.result, at: Date.now() * TICKS } } : reply;`,
      },
    ],
  }),
  shard('commit-leaves-the-clock', {
    bug: 'The time of a commit does not move the clock of the shard, so the next write may get an earlier one.',
    killedBy: 'F8',
    find: 'this.#clock = Math.max(this.#clock, at);\n      for (const [key, value] of prepared.part.writes) this.#addVersion(key, value, at);',
    replace:
      'const clock = this.#clock;\n      for (const [key, value] of prepared.part.writes) this.#addVersion(key, value, at);\n      this.#clock = clock;',
  }),
  shard('read-only-shard-misses-commit-time', {
    bug: 'A commit moves the clock of a shard only if it writes there, and transactions read without an uncertainty interval.',
    killedBy: 'F8',
    edit: [
      READS_WITHOUT_UNCERTAINTY,
      { find: 'this.#clock = Math.max(this.#clock, at);\n      for (', replace: 'for (' },
    ],
  }),
  coordinator('commits-at-the-earliest', {
    bug: 'A transaction commits at the earliest of the times that its parts have promised.',
    killedBy: 'F4',
    find: 'Math.max(...(times',
    replace: 'Math.min(...(times',
  }),
  coordinator('open-means-aborted', {
    bug: 'A part that asks about a transaction takes "not decided yet" for an abort.',
    killedBy: 'F5',
    find: 'if (done !== undefined) await',
    replace: 'await',
  }),
  shard('cas-ignores-locks', {
    bug: 'A put and an append wait for a lock, but a cas does not.',
    killedBy: 'F11',
    find: 'if (transactions[lockCheck](operation.key))',
    replace: "if (operation.kind !== 'cas' && transactions[lockCheck](operation.key))",
  }),
  shard('decision-for-any-attempt', {
    bug: 'A decision ends whichever attempt of its client holds a lock.',
    killedBy: 'F12',
    find: `    const prepared = this.transactions.prepared.get(attempt.id);
    this.transactions.prepared.delete(attempt.id);`,
    replace: `    const clientOf = ({ id }: Attempt) => id.split('/')[0];
    const prepared = [...this.transactions.prepared.values()].find(
      (part) => clientOf(part.attempt) === clientOf(attempt),
    );
    this.transactions.prepared.delete(prepared?.attempt.id ?? '');`,
  }),
  client('get-leaves-its-shard-behind', {
    bug: 'A get does not tell its shard what the client has seen, and a read looks for uncertain versions only once.',
    killedBy: 'F13',
    edit: [
      {
        file: 'server.ts',
        find: 'for (const time of times) this.#clock.observe(time);',
        replace:
          "if (operation.kind !== 'get') for (const time of times) this.#clock.observe(time);",
      },
      { find: 'const until = (Date.now()', replace: 'let until = (Date.now()' },
      { find: '      at = uncertain;', replace: '      at = until = uncertain;' },
    ],
  }),
  client('told-the-time-of-its-reads', {
    bug: 'A transaction resolves to the time at which it has read, not to that of its writes.',
    killedBy: 'F14',
    find: 'return { at: result.at ?? 0, values: results };',
    replace: 'return { at, values: results };',
  }),
  client('transaction-needs-a-controller', {
    bug: 'A transaction begins with a query for the latest configuration.',
    killedBy: 'F1',
    find: '    const keys = [...new Set(steps',
    replace: '    this.#config = await this.query(-1);\n    const keys = [...new Set(steps',
  }),
  coordinator('votes-are-collected-in-turn', {
    bug: 'A leader coordinates one transaction at a time, so a group that is away holds up all others.',
    killedBy: 'F11',
    find: '`decide ${attempt.id}`',
    replace: "'decide'",
  }),
  client('aborts-back-off-without-limit', {
    bug: 'The pause after an abort grows without limit.',
    killedBy: 'F11',
    edit: [
      {
        find: '    for (;;) {\n      const { at, values, versions }',
        replace: '    for (let aborts = 0; ; aborts++) {\n      const { at, values, versions }',
      },
      { find: '70 * Math.random()', replace: '70 * Math.random() * 1.2 ** aborts' },
    ],
  }),
  client('write-buffer-is-an-object', {
    bug: 'A transaction keeps its own writes in an object, which inherits the key constructor.',
    killedBy: 'F1',
    edit: [
      {
        find: '      const written = new Set<string>();',
        replace:
          '      const written = new Set<string>();\n      const buffer: Record<string, string> = {};',
      },
      {
        find: 'const value = current.get(step.key)',
        replace: 'const value = buffer[step.key] ?? current.get(step.key)',
      },
      {
        find: 'written.add(step.key);',
        replace: 'written.add(step.key);\n        buffer[step.key] = value + step.value;',
      },
    ],
  }),
  // ── Part G: splits ────────────────────────────────────────────────────────────────────────────
  assignment('splits-forgotten', {
    bug: 'A join makes a configuration without the list of splits.',
    killedBy: 'G1',
    common: true,
    find: '...change.groups };\n      return { ...config, num, groups,',
    replace: '...change.groups };\n      return { num, groups,',
  }),
  assignment('only-ten-shared-out', {
    bug: 'A join or a leave distributes only the first ten shards; those that splits have made stay where they are.',
    killedBy: 'G1',
    common: true,
    find: '  return kept.map((owner) => owner ?? free.shift() ?? null);',
    replace:
      '  const shared = kept.map((owner) => owner ?? free.shift() ?? null);\n  return shared.map((owner, shard) => (shard < 10 ? owner : (owners[shard] ?? owner)));',
  }),
  assignment('splits-anywhere', {
    bug: 'A shard may be split at a key that is not in it, or at which it begins.',
    killedBy: 'G1',
    find: 'if (isFirst || shardIn(config, at) !== of) return undefined;',
    replace: 'if ((isFirst && shards.length > 99) || shardIn(config, at) < 0) return undefined;',
  }),
  shard('upper-half-empty', {
    bug: 'The new shard begins empty, as when a shard was nobody’s before.',
    killedBy: 'G1',
    common: true,
    find: 'const keys = [...this.#versionsByKey].filter(([key]) => key >= at);',
    replace:
      'const keys = [...this.#versionsByKey].filter(([key]) => key >= at).slice(0, 0);\n    for (const key of [...this.#versionsByKey.keys()]) if (key >= at) this.#versionsByKey.delete(key);',
  }),
  shard('half-stays-behind', {
    bug: 'The shard that was split keeps forever the keys that it has given away.',
    killedBy: 'G1',
    find: 'for (const [key] of keys) this.#versionsByKey.delete(key);',
    replace: '',
  }),
  server('new-shard-is-awaited', {
    bug: 'The new shard is fetched from the group that has it, which is this one.',
    killedBy: 'G1',
    find: 'if (half !== undefined) this.#shards.set(split.shard, half);\n      return;',
    replace: `const migration = { num: config.num, shard: split.shard, from: config.groups[this.#group] ?? [] };
      if (half !== undefined) this.#outgoing.set(moveId(migration), half.save());
      if (half !== undefined) this.#incoming.set(split.shard, migration);
      return;`,
  }),
  server('splits-done-again', {
    bug: 'Each configuration repeats all splits on its list, even those that were done before.',
    killedBy: 'G2',
    common: true,
    find: '    const split = config.splits?.[before.splits?.length ?? 0];\n',
    replace: `    for (const { of, at, shard } of before.splits ?? []) {
      const again = this.#shards.get(of)?.split(at);
      if (again !== undefined && this.#shards.has(shard)) this.#shards.set(shard, again);
    }
    const split = config.splits?.[before.splits?.length ?? 0];
`,
  }),
  shard('failed-cas-succeeds-after-split', {
    bug: 'The new shard knows the last number of each client, and tells a repeated cas "done".',
    killedBy: 'G2',
    find: 'records: [], prepared }));',
    replace: `records: [], prepared }).replaceAll('"done":false,"at"', '"done":true,"at"'));`,
  }),
  shard('answers-stay-below', {
    bug: 'The new shard does not know what clients were answered.',
    killedBy: 'G2',
    common: true,
    find: '{ ...this.#saved(), keys, records: [], prepared }',
    replace: '{ ...this.#saved(), keys, sessions: [], records: [], prepared }',
  }),
  shard('answers-go-up', {
    bug: 'What clients were answered goes to the new shard, and is not kept.',
    killedBy: 'G2',
    find: '    return new ShardState(JSON.stringify({ ...this.#saved(), keys, records: [], prepared }));',
    replace: `    const upper = new ShardState(JSON.stringify({ ...this.#saved(), keys, records: [], prepared }));
    this.#sessions.clear();
    return upper;`,
  }),
  server('splits-not-in-snapshot', {
    bug: 'The snapshot of a replica holds who owns which shard, but not what was split.',
    killedBy: 'G3',
    find: 'config: this.#config,\n      shards: [...',
    replace: 'config: { ...this.#config, splits: [] },\n      shards: [...',
  }),
  controller('splits-not-in-its-snapshot', {
    bug: 'The snapshot of a controller holds who owns which shard, but not what was split.',
    killedBy: 'G3',
    find: 'JSON.stringify({ configs: this.#configs,',
    replace:
      'JSON.stringify({ configs: this.#configs.map((config) => ({ ...config, splits: [] })),',
  }),
  server('split-by-the-leader', {
    bug: 'The leader splits the shard when it hears of it, and the others when they apply the entry.',
    killedBy: 'G3',
    find: '    if (reply?.ok && reply.config.num === num)\n',
    replace: `    const made = reply?.ok ? reply.config.splits?.[this.#config.splits?.length ?? 0] : undefined;
    const half = made && this.#shards.get(made.of)?.split(made.at);
    if (made && half) this.#shards.set(made.shard, half);
    if (reply?.ok && reply.config.num === num)
`,
  }),
  locks('locks-stay-below', {
    bug: 'Locks stay with the shard that was split, even those of keys that are in the new one.',
    killedBy: 'G4',
    common: true,
    find: '      return [{ ...prepared, part: upper }];',
    replace: '      return [];',
  }),
  locks('empty-promise-stays', {
    bug: 'A split that takes all keys of a promise leaves an empty one behind, which no decision reaches.',
    killedBy: 'G4',
    find: 'if (keysOf(lower).length === 0) this.prepared.delete(attempt.id);\n      else this',
    replace: 'this',
  }),
  locks('locks-go-up', {
    bug: 'A promise about keys of both halves goes to the new shard with all its keys.',
    killedBy: 'G8',
    find: 'else this.prepared.set(attempt.id, { ...prepared, part: lower });\n      return [{ ...prepared, part: upper }];',
    replace: 'else this.prepared.delete(attempt.id);\n      return [{ ...prepared, part }];',
  }),
  client('first-key-decides', {
    bug: 'An operation on many keys goes to the shard of the first, and there nobody looks at the others.',
    killedBy: 'G4',
    common: true,
    find: 'return others.length === 0 ? shard : undefined;',
    replace: 'return others.length < 99 ? shard : undefined;',
  }),
  shard('promised-unasked', {
    bug: 'A part that has promised once says so again, even about other keys.',
    killedBy: 'G4',
    find: 'return keysOf(part).every((key) => lockedKeys.has(key)) ? { at: known.at } : { done: false };',
    replace: 'return { at: lockedKeys.size > 0 ? known.at : 0 };',
  }),
  client('grouped-once', {
    bug: 'A client that was refused asks for the same keys in one request again, though they are in two shards by now.',
    killedBy: 'G5',
    common: true,
    find: 'if (shard === undefined) return undefined;',
    replace:
      'if (shard === undefined) {\n        await sleep(RETRY_DELAY_MS);\n        continue;\n      }',
  }),
  shard('time-stays-below', {
    bug: 'The new shard does not know the time up to which it was read.',
    killedBy: 'G5',
    find: '{ ...this.#saved(), keys, records: [], prepared }',
    replace: '{ ...this.#saved(), clock: 0, keys, records: [], prepared }',
  }),
  shard('past-stays-below', {
    bug: 'The new shard begins with only the last value of each key.',
    killedBy: 'G5',
    find: 'const keys = [...this.#versionsByKey].filter(([key]) => key >= at);',
    replace:
      'const keys = [...this.#versionsByKey].filter(([key]) => key >= at).map(([key, all]): [string, Version[]] => [key, all.slice(-1)]);',
  }),
  client('old-owner-first', {
    bug: 'A client asks the owner of the shard in which the key once was, and the right one only when that refuses.',
    killedBy: 'G6',
    find: '      const owner = this.#config.shards[shard];',
    replace:
      "      const once = 'key' in operation ? shardIn(NO_CONFIG, operation.key) : shard;\n      const owner = this.#config.shards[count === 1 ? once : shard];",
  }),
  shard('split-key-stays-below', {
    bug: 'The key at which a shard is split stays in the lower half, where nobody looks for it.',
    killedBy: 'G1',
    find: '([key]) => key >= at',
    replace: '([key]) => key > at',
  }),
  shard('split-by-locale', {
    bug: 'A split compares keys as a dictionary does, without regard to case.',
    killedBy: 'G9',
    find: '([key]) => key >= at',
    replace: '([key]) => key.toLowerCase() >= at.toLowerCase()',
  }),
  server('records-never-end', {
    bug: 'The record of a transaction is never removed, so its parts are told forever.',
    killedBy: 'G10',
    find: '?.transactions.records.delete(entry.attempt.id);',
    replace: '?.transactions.records.has(entry.attempt.id);',
  }),
  server('split-when-nothing-is-promised', {
    bug: 'A split waits for the locks of its shard, whose transactions wait for a half that has moved on.',
    killedBy: 'G8',
    find: '    this.#config = config;\n    const split = config.splits?.[before.splits?.length ?? 0];\n',
    replace: `    const split = config.splits?.[before.splits?.length ?? 0];
    const parted = split && this.#shards.get(split.of);
    if (parted !== undefined && parted.transactions.prepared.size > 0) return;
    this.#config = config;
`,
  }),
  independentServer('get-joins-a-running-read-index', {
    bug: 'A get shares a ReadIndex that began before it arrived.',
    killedBy: 'B9',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '      if (!(await this.#log.sync())) return',
        replace: `      this.#syncing ??= this.#log.sync().finally(() => { this.#syncing = undefined; });
      if (!(await this.#syncing)) return`,
      },
      {
        find: '  readonly #tasks: LeaderTasks;',
        replace: '  readonly #tasks: LeaderTasks;\n  #syncing: Promise<boolean> | undefined;',
      },
    ],
  }),
  independentShard('read-locks-stay-behind', {
    bug: 'A shard moves with only those locks that carry a write.',
    killedBy: 'F11',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '  get transactions():',
        replace: `  pack(): string {
    for (const [key, lock] of this.#locks) if (lock.value === undefined) this.#locks.delete(key);
    return this.serialize();
  }

  get transactions():`,
      },
      {
        file: 'alternatives/independent/group.ts',
        find: '{ ...address, state: state.serialize() }',
        replace: '{ ...address, state: state.pack() }',
      },
    ],
  }),
  independentGroup('decision-for-the-first-half', {
    bug: 'A decision for keys that a split has separated is applied to the shard of the first alone.',
    killedBy: 'G8',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'return others.every(',
        replace: "return command.kind === 'decide' || others.every(",
      },
    ],
  }),
  independentShard('dump-is-empty', {
    bug: 'dump returns no keys, which hides the shards that were not deleted.',
    killedBy: 'B1',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'return this.#versions.entries();', replace: 'return [];' },
    ],
  }),
  independentRouter('queries-pile-up', {
    bug: 'Each failed attempt starts another query, and all share one queue of retries.',
    killedBy: 'D4',
    edit: [...USE_INDEPENDENT_SOLUTION, { find: 'if (this.#isRefreshing) return;', replace: '' }],
  }),
  independentShard('failed-cas-as-a-read', {
    bug: 'A cas that does not match is answered like a get, and leaves no session.',
    killedBy: 'B4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "    return 'key' in operation &&",
        replace: `    if (operation.kind === 'cas' && !this.#locks.has(operation.key) && this.#clock >= after) {
      const [at, value] = this.#versions.latest(operation.key);
      if (value !== operation.from) return okReply({ at, done: false });
    }
    return 'key' in operation &&`,
      },
    ],
  }),
  independentShard('lock-hides-an-uncertain-version', {
    bug: 'A read that skips a write lock in its future also skips the uncertainty check of that key.',
    killedBy: 'F13',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'const newest = Math.max(...keys.map(',
        replace:
          'const settled = keys.filter((key) => this.#locks.get(key)?.value === undefined);\n    const newest = Math.max(0, ...settled.map(',
      },
    ],
  }),
  independentShard('split-forgets-gc-threshold', {
    bug: 'The new half of a split shard forgets that old versions were collected.',
    killedBy: 'G5',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    upper.#transactions = [];',
        replace:
          '    upper.#transactions = [];\n    upper.#versions = this.#versions.copyFrom(at);',
      },
      {
        file: 'alternatives/independent/versions.ts',
        find: '  /** Forgets all other keys. */',
        replace:
          '  /** The versions of the keys from `first` on. */\n  copyFrom(first: string): Versions {\n    const copy = new Versions();\n    for (const [key, list] of this.#lists) {\n      if (key >= first) copy.#lists.set(key, [UNWRITTEN, ...list.filter(([time]) => time > 0)]);\n    }\n    return copy;\n  }\n\n  /** Forgets all other keys. */',
      },
    ],
  }),
  independentShard('abort-without-lock-leaves-no-record', {
    bug: 'A decision that finds no lock leaves no record.',
    killedBy: 'F12',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    this.#decided.set(client,',
        replace: '    if (keys.some((key) => this.#locks.has(key))) this.#decided.set(client,',
      },
    ],
  }),
  independentGroup('only-first-and-last-key-checked', {
    bug: 'Whether the keys of a request are all in one shard is judged by the first and the last, as if they were sorted.',
    killedBy: 'G5',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'others.every((other) => other === shard) ?',
        replace: '(others.at(-1) ?? shard) === shard ?',
      },
    ],
  }),
  controller('split-not-deduplicated', {
    bug: 'The controller does not recognise a retried split.',
    killedBy: 'G2',
    find: 'last !== undefined && seq <= last.seq',
    replace: "operation.kind !== 'split' && last !== undefined && seq <= last.seq",
  }),
  server('cas-ignores-skew', {
    bug: 'A compare-and-set is not checked for clock skew.',
    killedBy: 'E6',
    find: 'const isSkewed = ',
    replace: "const isSkewed = operation.kind !== 'cas' && ",
  }),
  coordinator('moved-records-wait-for-the-client', {
    bug: 'The new owner of a transaction record coordinates it only once the client retries.',
    killedBy: 'F7',
    edit: [
      {
        find: 'readonly #jobs: Jobs;',
        replace: 'readonly #jobs: Jobs; readonly begun = new Set<string>();',
      },
      {
        find: 'if (record.decision === undefined) this.coordinate(shards, record.attempt);',
        replace: `if (record.decision === undefined) {
 if (this.begun.has(record.attempt.id)) this.coordinate(shards, record.attempt);
 }`,
      },
      {
        file: 'server.ts',
        find: 'return replyOf(shard.execute(args, now));',
        replace: `if (args.operation.kind === 'begin') this.#coordinator.begun.add(args.operation.attempt.id);
 return replyOf(shard.execute(args, now));`,
      },
      {
        file: 'server.ts',
        find: 'this.#pendingGc = new Map(state.pendingGc);',
        replace: `this.#pendingGc = new Map(state.pendingGc);
 for (const { transactions } of this.#shards.values())
 for (const id of transactions.records.keys()) this.#coordinator.begun.add(id);`,
      },
    ],
  }),
  server('dump-omits-frozen-shards', {
    bug: 'dump lists only the shards that are served, which hides the copies that await deletion.',
    killedBy: 'C10',
    find: '[...frozen, ...this.#shards.values()]',
    replace: '[...this.#shards.values()]',
  }),
  shard('empty-value-drops-history', {
    bug: 'A write of the empty string deletes the key with all its versions, and leaves no tombstone.',
    killedBy: 'E1',
    find: 'this.#versionsByKey.set(key, versions);',
    replace: `if (value === '') this.#versionsByKey.delete(key);
    else this.#versionsByKey.set(key, versions);`,
  }),
  client('get-rejects-on-skew', {
    bug: 'A get rejects when clocks are too far apart, as a snapshot does.',
    killedBy: 'E6',
    find: "this.#request({ kind: 'get', key })",
    replace: "this.#request({ kind: 'get', key }, SKEW_REFUSALS_MAX)",
  }),
  client('skew-retried-at-once', {
    bug: 'A client takes each refusal for clock skew for a late message, and retries without a pause.',
    killedBy: 'E6',
    find: 'const missedLeader = ',
    replace: `if (reply?.error === 'clock-skew') continue;
        const missedLeader = `,
  }),
  client('transaction-swallows-skew', {
    bug: 'A transaction whose read is refused begins again, so it never tells its caller of a wrong clock.',
    killedBy: 'F15',
    find: 'const { at, values, versions } = await this.#readNow(keys);',
    replace: `const read = await this.#readNow(keys).catch(() => undefined);
      if (read === undefined) continue;
      const { at, values, versions } = read;`,
  }),
  client('retry-keeps-wrong-read-time', {
    bug: 'A read that was refused for clock skew is retried at the time that the wrong clock gave it.',
    killedBy: 'E6',
    find: 'if (this.#maxOriginMs - originMs > MAX_OFFSET_MS)',
    replace: 'if (false)',
  }),
  server('leader-verifies-own-clock', {
    bug: 'A leader that prepares on its own shard reads its clock again, and compares it only with itself.',
    killedBy: 'F15',
    find: 'if (args.client !== this.#node.id) this',
    replace: 'this',
  }),
  shard('commit-rewinds-shard-clock', {
    bug: 'A commit sets the clock of a shard to its own time, although the shard has been written since.',
    killedBy: 'F8',
    find: '      this.#clock = Math.max(this.#clock, at);\n      for',
    replace: '      this.#clock = at;\n      for',
  }),
  independentGroup('put-is-idempotent', {
    bug: 'A put is held to be idempotent, so its second entry in the log is executed again.',
    killedBy: 'B4',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: 'if (reply !== undefined) return reply;',
        replace:
          "if (reply !== undefined && !(reply.ok && command.operation?.kind === 'put')) return reply;",
      },
    ],
  }),
  client('clock-compared-only-after-read', {
    bug: 'A client looks for a jump of its clock only when a read ends, and misses one that is undone by then.',
    killedBy: 'E6',
    find: 'if (this.#maxOriginMs - originMs',
    replace: 'if (clockOriginMs() - originMs',
  }),
  server('dump-revives-emptied-key', {
    bug: 'dump drops empty keys before it merges the copies of a shard, so the value of a frozen copy shows.',
    killedBy: 'C10',
    find: "if (value === '') delete latest[key];",
    replace: "if (value === '') continue;",
  }),
  server('install-for-any-move', {
    bug: 'A fetched shard is installed if it is awaited, whichever move the copy belongs to.',
    killedBy: 'C14',
    find: 'migration === undefined || migration.num !== num',
    replace: 'migration === undefined',
  }),
  client('config-distrusted-after-a-move', {
    bug: 'A client that has seen a shard move asks the controllers after each operation.',
    killedBy: 'D9',
    find: '          this.#observe(reply.result.at ?? 0);\n',
    replace: `          this.#observe(reply.result.at ?? 0);
          if (this.#config.num > 1) await this.#refresh();
`,
  }),
]);
