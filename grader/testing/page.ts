/** A sample run with one of everything that the viewer draws, for its tests. */
import type { TraceLine } from '../grading/replay.ts';
import type { FaultCall, TraceEvent } from '../trace/event.ts';
import type { Grid, StateDiagram } from '../trace/state-diagram.ts';
import { TraceRecord } from '../trace/trace.ts';
import type { RunPageOptions } from '../viewer/run/page.ts';

const MARKUP_INJECTION = '</script><script>alert(1)</script>';

const WRITE = message(1, 'request', 'c1', 'n1', 'write', { x: '1' });
const WRITE_REPLY = message(2, 'reply', 'n1', 'c1', 'write', null);
const APPEND = message(4, 'request', 'n1', 'n2', 'append', {});

function message(
  number: number,
  kind: 'request' | 'reply',
  from: string,
  to: string,
  method: string,
  body: unknown,
) {
  return {
    message: number,
    method,
    wire: { kind, from, to, method, body, args: {}, rpc: 1, sizeBytes: 9 },
  };
}

/**
 * Two nodes and a client. c1 puts and gets; n1 leads, is cut off, crashes and restarts. One message
 * arrives at once, one late, one twice and one never.
 */
const TRACE: readonly TraceLine[] = [
  traceLine(0, 'n1', { kind: 'boot' }),
  traceLine(0, 'n2', { kind: 'boot' }),
  traceLine(0, 'c1', { kind: 'boot' }),
  traceLine(1, 'n1', { kind: 'state', role: 'leader', term: 2 }),
  stateChangeLine(1, 'n1', { role: 'leader', term: 2, log: [] }),
  stateChangeLine(1, 'n2', { role: 'follower', term: 2, log: [] }),
  traceLine(2, 'c1', {
    kind: 'call',
    call: 4,
    callId: 1,
    called: { method: 'put', args: ['x', '1'] },
  }),
  traceLine(3, 'c1', { kind: 'send', ...WRITE }),
  traceLine(5, 'n1', { kind: 'deliver', ...WRITE }),
  stateChangeLine(5, 'n1', { log: ['x=1'] }),
  traceLine(5, 'n1', { kind: 'send', ...WRITE_REPLY }),
  traceLine(6, 'c1', { kind: 'deliver', ...WRITE_REPLY }),
  traceLine(7, 'c1', { kind: 'deliver', ...WRITE_REPLY, isCopy: true }),
  traceLine(7, 'c1', {
    kind: 'return',
    call: 4,
    answered: { method: 'put', ok: true, value: null },
  }),
  fault(8, 'isolate n2', { do: 'isolate', node: 'n2' }, { cuts: ['n1>n2', 'n2>n1'] }),
  traceLine(9, 'n1', {
    kind: 'send',
    ...message(3, 'request', 'n1', 'n2', 'append', MARKUP_INJECTION),
  }),
  traceLine(9, 'n2', {
    kind: 'drop',
    ...message(3, 'request', 'n1', 'n2', 'append', MARKUP_INJECTION),
    why: 'cut',
  }),
  fault(10, 'heal the network', { do: 'heal' }, { cuts: [] }),
  fault(
    11,
    'the clocks of n2 run at 0.5 × speed',
    { do: 'clockRate', node: 'n2', rate: 0.5 },
    { clock: { node: 'n2', rate: 0.5 } },
  ),
  traceLine(12, 'n1', { kind: 'send', ...APPEND }),
  traceLine(13, 'n1', { kind: 'crash', lostOperations: 0, undoneNames: [] }),
  traceLine(14, 'n2', { kind: 'pause' }),
  traceLine(200, 'n2', { kind: 'resume', waited: 1 }),
  traceLine(212, 'n2', { kind: 'deliver', ...APPEND }),
  traceLine(213, 'n1', { kind: 'restart' }),
  traceLine(220, 'c1', {
    kind: 'call',
    call: 7,
    callId: 2,
    called: { method: 'get', args: ['x'] },
  }),
  traceLine(221, 'c1', {
    kind: 'return',
    call: 7,
    answered: { method: 'get', ok: true, value: '' },
  }),
  traceLine(230, undefined, { kind: 'note', words: 'the scenario reads once more' }),
];

function traceLine(atMs: number, node: string | undefined, details: TraceEvent): TraceLine {
  return new TraceRecord(atMs, node, details);
}

function stateChangeLine(atMs: number, node: string, changes: Record<string, unknown>): TraceLine {
  return traceLine(atMs, node, { kind: 'change', changes, before: {} });
}

function fault(
  atMs: number,
  description: string,
  args: FaultCall,
  details: Pick<TraceEvent & { kind: 'fault' }, 'cuts' | 'clock'>,
): TraceLine {
  return traceLine(atMs, undefined, { kind: 'fault', words: description, fault: args, ...details });
}

export function samplePage(): RunPageOptions {
  const finding = {
    kind: 'safety',
    ruleId: 'r',
    rule: 'Rule (a paper): <b>no</b> text of a submission is ever markup',
    evidence: `n1 said ${MARKUP_INJECTION}`,
    lookAt: 'what is durable?',
    atMs: 231,
    story: [
      { atMs: 1, text: 'n1 is leader in term 2', event: 3 },
      { atMs: 13, text: 'n1 crashes', event: 20 },
    ],
    core: [
      { client: 'c1', callId: 1, callAtMs: 2, returnAtMs: 7, text: 'put x "1"' },
      {
        client: 'c1',
        callId: 2,
        callAtMs: 220,
        returnAtMs: 221,
        text: 'get x → ""',
        isCulprit: true,
      },
    ],
  } as const;
  const counts = { traceHash: '0', virtualMs: 231, events: TRACE.length };
  return {
    replay: {
      result: { seed: 7, verdict: 'failed', finding, ...counts },
      trace: TRACE,
      nodes: ['n1', 'n2', 'n3', 'c1'],
    },
    title: 'a claim',
    lab: 'A lab',
    scenario: 'A1',
    command: 'lab replay x A1 --seed 7',
  };
}

/** A state diagram of which nodes are up. The text of a node that is down looks like markup. */
export function sampleDiagram(): StateDiagram<Grid> {
  const texts = new Map<string, string>();
  return {
    update({ node = '', details: { kind } }) {
      if (kind !== 'boot' && kind !== 'restart' && kind !== 'crash') return false;
      texts.set(node, kind === 'crash' ? '<b>down</b>' : 'up');
      return true;
    },
    draw: () => ({
      title: 'Nodes',
      caption: '',
      columns: ['state'],
      rows: [...texts].map(([label, text]) => ({ label, cells: [{ text, style: 'solid' }] })),
    }),
  };
}
