/**
 * The start of every generated program: its registers and the functions that manage them.
 *
 * - `v0`, `c0`, `n0`: the current value, its id, and the next value of variable 0
 * - `hasIds`: whether the ids belong to the current values; false in an intermediate state
 * - `currentVersion`, `nextVersion`: incremented when that state changes, to invalidate caches
 * - `multiplicity`: the number of ways in which the guards passed so far are true
 */
import type { Fragment } from './code.ts';
import { RUNTIME } from './runtime.ts';

export function preludeFor(variables: readonly string[]): Fragment {
  const all = variables.map((_, i) => i);
  const perVariable = (code: (i: number) => string) => all.map(code).join('');
  return [
    `'use strict';const {${Object.keys(RUNTIME)}}=runtime;const {value:valueOf,next:nextIds,id,countIntermediate}=host;\n`,
    'var multiplicity=1,hasIds=false,currentVersion=0,nextVersion=0;',
    perVariable((i) => `var v${i},c${i}=-1,n${i};`),
    '\n',
    `function emit(){${perVariable((i) => `nextIds[${i}]=n${i}===v${i}&&c${i}>=0?c${i}:id(n${i});`)}nextVersion++;host.found(multiplicity);}\n`,
    `function unset(i){fail((variableNames[i]??i)+"' is needed before the action gives it a value");}\n`,
    `function incomplete(names,at){throw incompleteError(names,at);}\n`,
    `function load(r){${perVariable((i) => `c${i}=r[${i}];v${i}=valueOf(c${i});`)}hasIds=true;currentVersion++;}\n`,
    `function loadNext(r){${perVariable((i) => `n${i}=valueOf(nextIds[${i}]=r[${i}]);`)}nextVersion++;}\n`,
    `function clearNext(){${perVariable((i) => `n${i}=undefined;`)}}\n`,
    `function suspend(){const s=[${all.map((i) => `n${i}`)}];clearNext();clearSlots();return [s];}\n`,
    `function advance(){const s=[${all.map((i) => `n${i}`)}];const t=[hasIds,${all.map((i) => `v${i}`)}];hasIds=false;currentVersion++;`,
    `${perVariable((i) => `v${i}=n${i};`)}clearNext();clearSlots();return [s,t];}\n`,
    `function resume([s,t]){${perVariable((i) => `n${i}=s[${i}];`)}if(t){${perVariable((i) => `v${i}=t[${i + 1}];`)}hasIds=t[0];currentVersion++;}}\n`,
  ];
}
