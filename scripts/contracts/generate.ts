/** Generates `contract.py` and `contract.go` from each lab's `contract.ts`. `npm run docs` writes them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../grader/os/root.ts';
import { writeGo } from './go.ts';
import { writePython } from './python.ts';
import { readContract } from './read.ts';

/** Raft's `contract.go` is handwritten. */
const TARGETS = [
  {
    file: 'go/contract.go',
    write: writeGo,
    labs: ['payments', 'kv-server', 'mapreduce', 'kv-raft', 'sharded-kv'],
  },
  {
    file: 'python/contract.py',
    write: writePython,
    labs: ['payments', 'kv-server', 'mapreduce', 'raft', 'kv-raft'],
  },
];

/** The parts that can be solved only in TypeScript, and what the contract says about that. */
const LACKING: Readonly<Record<string, { parts: string; note: string }>> = {
  'sharded-kv': {
    parts: 'EFG',
    note: 'Go has parts A to D of this lab. Where a comment speaks of parts E to G, or of splits, which belong to part G, it does not concern you.',
  },
};

/** The text of each generated contract, by its path from the root. */
export function generateContracts(): Map<string, string> {
  const contracts = new Map<string, string>();
  for (const { file, write, labs } of TARGETS) {
    for (const lab of labs) {
      const [source, target] = [`labs/${lab}/contract.ts`, `labs/${lab}/${file}`];
      const text = readFileSync(join(ROOT, source), 'utf8');
      const { parts, note } = LACKING[lab] ?? {};
      const contract = readContract(source, text, parts);
      const doc = note ? `${contract.doc}\n\n${note}` : contract.doc;
      contracts.set(target, write(target, { ...contract, doc }));
    }
  }
  return contracts;
}
