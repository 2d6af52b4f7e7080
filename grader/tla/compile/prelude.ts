/**
 * The start of every generated program: its registers and the functions that manage them.
 *
 * - `v0`, `c0`, `n0`: the current value, its id, and the next value of variable 0
 * - `hasIds`: whether the ids belong to the current values; false in an intermediate state
 * - `currentVersion`, `nextVersion`: incremented when that state changes, to invalidate caches
 * - `multiplicity`: the number of ways in which the guards passed so far are true
 * - `enabledInstance`: the instance that contains the running ENABLED; 0 for the root module
 * - `levelOffset`: 1 while a primed ENABLED has made the next state the current one
 * - `frame`: the id of the evaluation context; ENABLED and `\cdot` each begin a new one
 *
 * A lazy set or function may be evaluated outside the frame that created it.
 * `capture` closes its body over the registers, so that it keeps reading the same states.
 */
import type { Fragment } from './code.ts';
import { RUNTIME } from './runtime.ts';

/** @param slots hold the next values of the variables of instances, under ENABLED */
export function preludeFor(variables: readonly string[], slots: readonly string[]): Fragment {
  const indexes = variables.map((_, i) => i);
  const perVariable = (code: (i: number) => string) => indexes.map(code).join('');
  const nextStateRegisters = ['enabledInstance', ...slots, ...indexes.map((i) => `n${i}`)];
  const currentStateRegisters = ['hasIds', 'levelOffset', ...indexes.map((i) => `v${i}`)];
  const allRegisters = ['frame', ...nextStateRegisters, ...currentStateRegisters];
  const restore = (names: readonly string[], arrayName: string) =>
    names.map((name, i) => `${name}=${arrayName}[${i}];`).join('');
  return [
    `'use strict';const {${Object.keys(RUNTIME)}}=runtime;const {value:valueOf,next:nextIds,id,countIntermediate}=host;\n`,
    `var ${['multiplicity=1,hasIds=false,currentVersion=0,nextVersion=0,levelOffset=0,enabledInstance=0,frame=0,frameCount=0', ...slots]};`,
    perVariable((i) => `var v${i},c${i}=-1,n${i};`),
    '\n',
    `function emit(){${perVariable((i) => `nextIds[${i}]=n${i}===v${i}&&c${i}>=0?c${i}:id(n${i});`)}nextVersion++;host.onState(multiplicity);}\n`,
    `function failUnassigned(i){fail((variableNames[i]??i)+"' is needed before the action gives it a value");}\n`,
    `function failIncomplete(names,at){throw incompleteError(names,at);}\n`,
    `function load(r){${perVariable((i) => `c${i}=r[${i}];v${i}=valueOf(c${i});`)}hasIds=true;currentVersion++;}\n`,
    `function loadNext(r){${perVariable((i) => `n${i}=valueOf(nextIds[${i}]=r[${i}]);`)}nextVersion++;}\n`,
    `function clearNext(){${perVariable((i) => `n${i}=undefined;`)}multiplicity=1;levelOffset=0;}\n`,
    `function level(){return host.level()+levelOffset;}\n`,
    `function enterEnabled(instance){const s=[${nextStateRegisters},frame];frame=++frameCount;${nextStateRegisters
      .slice(1)
      .map((name) => `${name}=`)
      .join('')}undefined;enabledInstance=instance;return [s];}\n`,
    `function enterPrimedEnabled(instance){const t=[${currentStateRegisters}];${perVariable((i) => `v${i}=n${i};`)}hasIds=false;levelOffset++;currentVersion++;return [enterEnabled(instance)[0],t];}\n`,
    `function exitEnabled([s,t]){${restore([...nextStateRegisters, 'frame'], 's')}if(t){${restore(currentStateRegisters, 't')}currentVersion++;}}\n`,
    `function save(){return [${allRegisters}];}\n`,
    `function restore(s){${restore(allRegisters, 's')}currentVersion++;nextVersion++;}\n`,
    'function capture(body){const s=save();return (x)=>{if(frame===s[0])return body(x);',
    'const t=save();restore(s);hasIds=false;const value=body(x);restore(t);return value;};}\n',
  ];
}
