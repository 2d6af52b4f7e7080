/** Each replica's value before and after its last operation or merge, for the page of a run. */
import { type GridRow, type StateDiagram, sortNodes, type TraceRecord } from 'faultlab';
import type { CrdtContract } from '../checks/types.ts';
import { formatValue } from './format.ts';

export function stateDiagram(): StateDiagram {
  const rows = new Map<string, GridRow>();
  /** What each replica shows, by node and type. */
  const lastValues = new Map<string, string>();
  return {
    update({ node = '', details: { kind, emitted } }: TraceRecord<CrdtContract>) {
      if (kind === 'crash') {
        for (const key of lastValues.keys()) if (key.startsWith(`${node} `)) lastValues.delete(key);
        rows.set(node, { label: node, cells: [null, { text: 'crashes', style: 'outline' }, null] });
        return true;
      }
      if (emitted?.name !== 'did' && emitted?.name !== 'merged') return false;
      const report = emitted.value;
      const before = lastValues.get(`${node} ${report.type}`);
      const after = formatValue(report.type, report.shows);
      lastValues.set(`${node} ${report.type}`, after);
      const step =
        'from' in report
          ? `merges the state of ${report.from}`
          : `${report.method}(${report.args.join(', ')})`;
      rows.set(node, {
        label: node,
        note: report.type,
        cells: [
          before === undefined ? null : { text: before, style: 'faint' },
          { text: step, style: 'outline' },
          { text: after, colour: 1, style: 'solid' },
        ],
      });
      return true;
    },
    draw: () => ({
      title: 'Replicas',
      caption: 'the last step of each',
      columns: ['before', 'step', 'after'],
      rows: sortNodes(rows.keys()).flatMap((node) => rows.get(node) ?? []),
    }),
  };
}
