/**
 * The pictures for the page of a run: each replica's last step in parts A, C and E, and who has
 * which element or operation in parts A, B and D.
 */
import {
  differencesOf,
  type Grid,
  type GridRow,
  type StateDiagram,
  sortNodes,
  type TraceRecord,
} from 'faultlab';
import { formatValue, quote } from '../checks/format.ts';
import type { CrdtContract } from '../checks/types.ts';
import { Holdings } from './holdings.ts';

const VALUE_CHARS_MAX = 28;

type Details = TraceRecord<CrdtContract>['details'];

export function stateDiagram(): StateDiagram {
  const steps = new LastSteps();
  const elements = new Holdings({
    title: 'Elements',
    caption: 'what each replica showed when it was last asked',
    items: 'elements',
  });
  const operations = new Holdings({
    title: 'Operations',
    caption: 'what each node has delivered since it booted',
    items: 'operations',
  });

  const setElements = (node: string, shown: unknown) =>
    Array.isArray(shown) && elements.set(node, new Set(Array.from(shown, String)));

  function updateElements(node: string, { kind, emitted }: Details): boolean {
    if (kind === 'crash' || kind === 'restart')
      return elements.has(node) && elements.set(node, kind === 'crash' ? 'down' : 'restarted');
    if (emitted?.name !== 'did' && emitted?.name !== 'merged') return false;
    return emitted.value.type === 'set' && setElements(node, emitted.value.shows);
  }

  function updateOperations(node: string, { kind, emitted }: Details): boolean {
    if (!node.startsWith('g')) return false;
    if (kind === 'boot' || kind === 'restart') operations.set(node, new Set());
    else if (kind === 'crash') operations.set(node, 'down');
    else if (emitted?.name === 'delivers') operations.add(node, String(emitted.value));
    else return false;
    return true;
  }

  return {
    focusOn(_finding, { keys, values }) {
      elements.subjects = operations.subjects = [...values, ...keys];
    },
    update: ({ node = '', details }: TraceRecord<CrdtContract>) =>
      [
        steps.update(node, details),
        updateElements(node, details),
        updateOperations(node, details),
      ].includes(true),
    onPoll: (node, method, result) => method === 'value' && setElements(node, result),
    draw: () => [elements.draw(), operations.draw(), steps.draw()],
  };
}

class LastSteps {
  readonly #rows = new Map<string, GridRow>();
  /** What each replica shows, by node and type. */
  readonly #values = new Map<string, Map<string, string>>();

  update(node: string, { kind, emitted }: Details): boolean {
    if ((kind === 'crash' || kind === 'restart') && this.#rows.has(node)) {
      this.#values.delete(node);
      this.#rows.set(node, {
        label: node,
        note: kind === 'crash' ? 'down' : 'restarted',
        cells: [],
      });
      return true;
    }
    const step = emitted && stepOf(emitted);
    if (step === undefined) return false;
    const { type, text, after } = step;
    const values = this.#values.get(node) ?? new Map<string, string>();
    const before = values.get(type);
    this.#values.set(node, values.set(type, after));
    const [afterText = '', beforeText = ''] = differencesOf(
      [after, before ?? after],
      VALUE_CHARS_MAX,
    );
    const [stepText = ''] = differencesOf([text], VALUE_CHARS_MAX);
    this.#rows.set(node, {
      label: node,
      note: type,
      cells: [
        before === undefined ? null : { text: beforeText, detail: before, style: 'faint' },
        { text: stepText, detail: text, style: 'outline' },
        {
          text: before === after ? 'unchanged' : afterText,
          detail: after,
          colour: 1,
          style: 'solid',
        },
      ],
    });
    return true;
  }

  draw(): Grid {
    return {
      title: 'Replicas',
      caption: 'the last step of each; of long values, only the part that differs',
      columns: ['before', 'step', 'after'],
      rows: sortNodes(this.#rows.keys()).flatMap((node) => this.#rows.get(node) ?? []),
    };
  }
}

function stepOf({ name, value }: NonNullable<Details['emitted']>) {
  switch (name) {
    case 'did':
    case 'merged': {
      const text =
        name === 'did'
          ? `${value.method}(${value.args.join(', ')})`
          : `merges the state of ${value.from}`;
      return { type: value.type, text, after: formatValue(value.type, value.shows) };
    }
    case 'edits': {
      const { at, text, count, shows } = value;
      const edit = text === undefined ? `deletes ${count}` : `types ${quote(text)}`;
      return { type: 'text', text: `at ${at}, ${edit}`, after: quote(shows) };
    }
    case 'applies':
      return { type: 'text', text: `applies edit ${value.id}`, after: quote(value.shows) };
    default:
      return undefined;
  }
}
