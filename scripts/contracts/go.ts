/**
 * Writes a contract in Go, as gofmt would lay it out. Go has no unions, so one struct has the fields
 * of all variants, and all fields called `error` or `kind` share one type with its constants.
 */
import { columns, comment, type Row } from './go-layout.ts';
import type { Contract, Declaration, Member, Type } from './read.ts';
import {
  capitalized,
  introductionOf,
  parameterTypeName,
  requireReadable,
  tagOf,
  wordsOf,
} from './words.ts';

const INITIALISMS = new Set(['id', 'ok', 'kv', 'rpc']);
const PRIMITIVES = {
  string: 'string',
  int: 'int',
  float: 'float64',
  bool: 'bool',
  unknown: 'any',
  void: '',
};
const SHARED_ENUMS: Readonly<Record<string, string>> = {
  Err: 'Err says why a request has failed. It is empty after a success.',
  Kind: 'Kind says which operation is meant, and so which of its fields count.',
};
const GIVEN = `This file is given: the grader uses its own copy. You may add RPCs, and fields to a message by embedding it in a struct of your own.`;

const goName = (name: string) =>
  wordsOf(name)
    .map((word) => (INITIALISMS.has(word) ? word.toUpperCase() : capitalized(word)))
    .join('');

const keyOf = (field: Member) => field.tags.get('goField') ?? field.name;

export function writeGo(file: string, contract: Contract): string {
  const { declarations } = contract;
  const blocks: string[] = [];
  /** The values of each string type, with their comments. */
  const enums = new Map<string, Map<string, string>>();
  const nullableIds = new Set<string>();
  /** Searched for the names and the values that comments mention. */
  const model = JSON.stringify(declarations);

  function variantsOf(type: Type): Type[] {
    const declared = declarations.find(({ name }) => type.kind === 'named' && name === type.name);
    if (declared?.kind === 'type') return variantsOf(declared.type);
    return type.kind === 'union' ? type.parts.flatMap(variantsOf) : [type];
  }
  const isEnum = (type: Type) =>
    variantsOf(type).every((each) => each.kind === 'literal' && typeof each.value === 'string');

  /** A comment's code in Go's spelling. Parameters keep their names. */
  function inGo(doc: string, parameters: readonly Member[] = []): string {
    const spell = (code: string) => {
      if (parameters.some(({ name }) => name === code)) return code;
      if (model.includes(`"name":"${code}"`)) return goName(code);
      if (model.includes(`"value":"${code}"`)) return `"${code}"`;
      return code
        .replace(/^new /, 'New')
        .replace(/\.ts$/, '.go')
        .replace(/(?<=^node\.)\w+/, goName);
    };
    return doc
      .replace(/`(.+?)`/g, (_, code) => spell(code))
      .replace(/\b[A-Z]+(_[A-Z]+)+\b/g, goName)
      .replace(/\b([Nn])ull\b/g, '$1il')
      .replace(/\byour class(es)?\b/g, (_, plural) => (plural ? 'your types' : 'your type'));
  }

  /** Makes a comment a sentence about `name`. A leading "Part C:" moves to the end. */
  function about(name: string, doc: string, verb = 'is', parameters?: readonly Member[]): string {
    const [, part, text = ''] =
      /^(?:(Parts? [A-Z](?:(?:,| and) [A-Z])*)[.:,] )?(.*)$/s.exec(doc) ?? [];
    if (text === '') return '';
    const rest = inGo(text.charAt(0).toLowerCase() + text.slice(1), parameters);
    const hasVerb = /^(?!this|its)\w+s\b/.test(rest);
    const start = hasVerb ? name : `${name} ${rest.startsWith('whether') ? 'says' : verb}`;
    return `${start} ${rest}${part ? ` (${part})` : ''}`;
  }

  /** `name` and `doc` are for the declaration that the type needs if it is spelled out in place. */
  function goType(type: Type, name: string, doc = ''): string {
    if (type.kind === 'named' && !type.name.endsWith('Error')) return goName(type.name);
    if (isEnum(type))
      return declareEnum(type, /Error$/.test(name) ? 'Err' : name.replace(/.*Kind$/, 'Kind'));
    switch (type.kind) {
      case 'literal':
        return 'bool';
      case 'list':
        return `[]${goType(type.of, name)}`;
      case 'map':
        return `map[${goType(type.key, name)}]${goType(type.of, name)}`;
      case 'nullable': {
        const inner = goType(type.of, name);
        if (inner.endsWith('ID')) nullableIds.add(inner);
        return inner.endsWith('ID') ? inner : `*${inner}`;
      }
      case 'tuple': {
        const types = type.parts.map((part) => goType(part, name));
        return `[${types.length}]${only(types, name)}`;
      }
      case 'named':
      case 'union':
      case 'record':
        return declareStruct(variantsOf(type), name, doc);
      default:
        return PRIMITIVES[type.kind];
    }
  }

  const typeOf = ({ tags, type }: Member, name: string) => tags.get('goType') ?? goType(type, name);

  function only(types: readonly string[], name: string): string {
    const [type, other] = new Set(types);
    if (type && !other) return type;
    throw new Error(
      `${file}: ${name} would be both ${type} and ${other}. Use @goField or @byHand.`,
    );
  }

  function declareEnum(type: Type, name: string): string {
    const values = enums.getOrInsert(name, new Map());
    for (const each of variantsOf(type)) {
      if (each.kind === 'literal')
        values.set(`${each.value}`, values.get(`${each.value}`) || each.doc);
    }
    return name;
  }

  function declareStruct(variants: readonly Type[], name: string, doc: string): string {
    const records = variants.filter((each) => each.kind === 'record');
    if (records.length < variants.length)
      throw new Error(`${file}: ${name} is no union of objects.`);
    const fields = Map.groupBy(
      records.flatMap((each) => each.fields),
      keyOf,
    );
    const rows = [...fields].map(([key, uses]): Row => {
      const hint = name.replace(/Args$/, '') + goName(key);
      const types = uses.map((use) => typeOf(use, hint));
      const type = only(types, `${name}.${key}`);
      const meaning = uses.find((use) => use.doc)?.doc ?? '';
      const sentence = about(goName(key), meaning, type.startsWith('[]') ? 'holds' : 'is');
      // A field may be left out of the JSON only if its zero value is none of its real values.
      const isNeverZero = uses.every((use) => use.tags.has('neverEmpty') || isEnum(use.type));
      const isOptional = uses.some((use) => use.isOptional && !use.tags.has('goType'));
      const canOmit = isOptional || (isNeverZero && uses.length < records.length);
      const pointer = isOptional && !isNeverZero && !/^(\*|\[\]|map\[)/.test(type) ? '*' : '';
      const tag = `\`json:"${key}${canOmit ? ',omitzero' : ''}"\``;
      return [sentence, goName(key), pointer + type, tag];
    });
    const paragraphs =
      records.length > 1 ? [doc || `${name} has several cases.`, casesOf(records)] : [doc];
    blocks.push(`${comment(paragraphs.join('\n\n'))}type ${name} struct {\n${columns(rows)}}`);
    return name;
  }

  function casesOf(variants: readonly Extract<Type, { kind: 'record' }>[]): string {
    if (variants.every((each) => typeof tagOf(each) === 'boolean'))
      return 'If OK is false, only Error counts.';
    const cases = variants.map((variant) => {
      const [, ...fields] = variant.fields.map((field) => goName(keyOf(field)));
      return `- Kind${goName(`${tagOf(variant)}`)}: ${fields.join(', ')}. ${inGo(variant.doc)}`.trim();
    });
    return ['Each kind uses these fields:', ...cases].join('\n');
  }

  function signature(method: Member): string {
    const { name, doc, type, parameters } = method;
    const list = (parameters ?? []).map((each) => [
      each.name,
      typeOf(each, parameterTypeName(method, each)),
    ]);
    const shortened = list.map(([key, type], index) =>
      type === list[index + 1]?.[1] ? key : `${key} ${type}`,
    );
    const hasOk = type.kind === 'nullable';
    const result = typeOf({ ...method, type: hasOk ? type.of : type }, `${goName(name)}Result`);
    const results = hasOk ? `(${result}, bool)` : result;
    // A second result takes the place of null.
    const meaning = results.startsWith('(') ? doc.replace(/\bnull\b/g, 'false') : doc;
    const text = about(goName(name), meaning, 'returns', parameters);
    return `${comment(text, '\t')}\t${goName(name)}(${shortened.join(', ')}) ${results}`.trimEnd();
  }

  /** An RPC or an output is a constant for its name, whose comment gives the types. */
  function nameRow({ name, doc, type, parameters }: Member): Row {
    const args = parameters?.[0] && goType(parameters[0].type, `${goName(name)}Args`);
    const result = goType(type, goName(name) + (args ? 'Reply' : 'Output')) || 'nothing';
    const constant = (args ? 'RPC' : 'Output') + goName(name);
    const types = args ? `takes ${args} and answers with ${result}` : `carries ${result}`;
    return [`${constant} ${types}. ${inGo(doc)}`, constant, `= "${name}"`];
  }

  function declare(declaration: Declaration): string | undefined {
    const isNode = declaration.kind === 'constant' && declaration.isNode;
    const name = goName(declaration.name) + (isNode ? 'ID' : '');
    const doc = about(name, declaration.doc);
    switch (declaration.kind) {
      case 'constant':
        return `${comment(doc)}const ${name}${isNode ? ' NodeID' : ''} = ${JSON.stringify(declaration.value)}`;
      case 'interface': {
        const gap = declaration.members.every((member) => member.doc) ? '\n\n' : '\n';
        return `${comment(doc)}type ${name} interface {\n${declaration.members.map(signature).join(gap)}\n}`;
      }
      case 'type': {
        const type = goType(declaration.type, name, doc);
        if (type === name) return undefined;
        return `${comment(doc)}type ${name} ${name.endsWith('ID') ? '' : '= '}${type}`;
      }
      default:
        return `${comment(inGo(declaration.doc))}const (\n${columns(declaration.members.map(nameRow))})`;
    }
  }

  for (const declaration of declarations) {
    const block = declare(declaration);
    if (block) blocks.push(block);
  }
  for (const [name, values] of enums) {
    const doc =
      SHARED_ENUMS[name] ?? about(name, declarations.find((each) => each.name === name)?.doc ?? '');
    const rows = [...values].map(([value, meaning]): Row => {
      const constant = name + goName(value);
      return [meaning && `${constant}: ${inGo(meaning)}`, constant, name, `= "${value}"`];
    });
    blocks.push(`${comment(doc)}type ${name} string`, `const (\n${columns(rows)})`);
  }
  nullableIds.delete('NodeID');
  const body = [...blocks, ...[...nullableIds].map(emptyAsNull)].join('\n\n');
  const text = [
    '// Code generated from contract.ts. DO NOT EDIT.',
    comment(`${inGo(introductionOf(contract))}\n\n${GIVEN}`).trimEnd(),
    'package main',
    /\bjson\.[A-Z]/.test(body)
      ? 'import (\n\t"encoding/json"\n\n\t"lab/faultlab"\n)'
      : 'import "lab/faultlab"',
    '// NodeID names a node. The empty NodeID means nobody.\ntype NodeID = faultlab.NodeID',
    body,
  ].join('\n\n');
  return requireReadable(file, `${text}\n`, /(?<=^(type|const) )\w+/gm);
}

const emptyAsNull = (name: string) => `\
// MarshalJSON writes the empty ${name}, which means none, as the grader expects it.
func (id ${name}) MarshalJSON() ([]byte, error) {
	if id == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(id))
}`;
