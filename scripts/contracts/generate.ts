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

/** The parts that can be solved only in TypeScript. */
const WITHOUT_PARTS: Readonly<Record<string, string>> = { 'sharded-kv': 'EFG' };

/** The text of each generated contract, by its path from the root. */
export function generateContracts(): Map<string, string> {
  const contracts = new Map<string, string>();
  for (const { file, write, labs } of TARGETS) {
    for (const lab of labs) {
      const [source, target] = [`labs/${lab}/contract.ts`, `labs/${lab}/${file}`];
      const text = readFileSync(join(ROOT, source), 'utf8');
      contracts.set(target, write(target, readContract(source, text, WITHOUT_PARTS[lab])));
    }
  }
  return contracts;
}
