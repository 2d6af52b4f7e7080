/**
 * Writes a contract in Python, as ruff would format it. Messages are TypedDicts, whose keys keep the
 * names that they have on the network. Each variant of a union gets a class of its own.
 */
import type { Contract, Declaration, Member, Type } from './read.ts';
import {
  introductionOf,
  LINE_LENGTH,
  parameterTypeName,
  pascalCase,
  requireReadable,
  tagOf,
  wordsOf,
  wrap,
} from './words.ts';

const PRIMITIVES = {
  string: 'str',
  int: 'int',
  float: 'float',
  bool: 'bool',
  unknown: 'Any',
  void: 'None',
};
const KEYWORDS = new Set(['from', 'in', 'is', 'with', 'pass', 'global', 'lambda']);
const IMPORTS = {
  typing: ['Any', 'Literal', 'NotRequired', 'Protocol', 'TypedDict'],
  faultlab: ['NodeId', 'Output', 'Rpc'],
};
const GIVEN = `This file is given: the grader uses its own copy. You may declare further RPCs in your own files, and add fields to a message by subclassing it.`;
const INDENT = '    ';

const snakeCase = (name: string) => wordsOf(name).join('_') + (KEYWORDS.has(name) ? '_' : '');

export function writePython(file: string, contract: Contract): string {
  const blocks: string[] = [];
  const members = contract.declarations.flatMap((each) =>
    each.kind === 'interface' ? each.members : [],
  );

  /** Code in a comment, in Python's spelling. */
  function docstring(doc: string, indent = '', parameters: readonly Member[] = []): string {
    const isRenamed = (code: string) =>
      [...members, ...parameters].some(({ name }) => name === code);
    const text = doc
      .replace(/`(\w+)`/g, (whole, code) => (isRenamed(code) ? `\`${snakeCase(code)}\`` : whole))
      .replace(/`new /g, '`')
      .replace(/\.ts`/g, '.py`')
      .replace(/\b[Nn]ull\b/g, 'None')
      .replace(/\b(true|false)\b/g, pascalCase);
    if (text === '') return '';
    const oneLine = `${indent}"""${text}"""`;
    if (oneLine.length <= LINE_LENGTH && !text.includes('\n')) return `${oneLine}\n`;
    return `${wrap(`"""${text}"""`, indent).join('\n').slice(0, -3)}\n${indent}"""\n`;
  }

  /** `name` and `doc` are for the declaration that the type needs if it is spelled out in place. */
  function pythonType(type: Type, name: string, doc = ''): string {
    switch (type.kind) {
      case 'named':
        return type.name;
      case 'literal':
        return `Literal[${typeof type.value === 'string' ? `"${type.value}"` : pascalCase(`${type.value}`)}]`;
      case 'list':
        return `list[${pythonType(type.of, name)}]`;
      case 'map':
        return `dict[${pythonType(type.key, name)}, ${pythonType(type.of, name)}]`;
      case 'nullable':
        return `${pythonType(type.of, name)} | None`;
      case 'tuple':
        return `tuple[${type.parts.map((part) => pythonType(part, name)).join(', ')}]`;
      case 'union': {
        const parts = type.parts.map((part) => pythonType(part, variantName(name, part)));
        return parts.join(' | ').replace(/(?<=Literal\[[^[]*)\] \| Literal\[/g, ', ');
      }
      case 'record':
        return declareTypedDict(type.fields, name, doc || type.doc);
      default:
        return PRIMITIVES[type.kind];
    }
  }

  function declareTypedDict(fields: readonly Member[], name: string, doc: string): string {
    const typeOf = (field: Member) => {
      const type = pythonType(field.type, name + pascalCase(field.name));
      return field.isOptional ? `NotRequired[${type}]` : type;
    };
    if (fields.some((field) => KEYWORDS.has(field.name))) {
      // A class cannot have a field that is named like a keyword.
      const entries = fields.map(
        (field) => `${INDENT.repeat(2)}"${field.name}": ${typeOf(field)},\n`,
      );
      const call = `TypedDict(\n${INDENT}"${name}",\n${INDENT}{\n${entries.join('')}${INDENT}},\n)`;
      blocks.push(
        `${name} = ${call}\n${docstring([doc, ...fields.map((field) => field.doc)].join(' ').trim())}`,
      );
    } else {
      const lines = fields.map(
        (field) => `${INDENT}${field.name}: ${typeOf(field)}\n${docstring(field.doc, INDENT)}`,
      );
      blocks.push(classOf(`${name}(TypedDict)`, doc, lines.join('')));
    }
    return name;
  }

  const classOf = (head: string, doc: string, body: string) =>
    `class ${head}:\n${doc && `${docstring(doc, INDENT)}\n`}${body}`;

  function method(member: Member): string {
    const { name, doc, type, isAsync, parameters } = member;
    const list = (parameters ?? []).map(
      (each) =>
        `, ${snakeCase(each.name)}: ${pythonType(each.type, parameterTypeName(member, each))}`,
    );
    const start = parameters ? (isAsync ? 'async def' : 'def') : `@property\n${INDENT}def`;
    const body = doc ? `\n${docstring(doc, INDENT.repeat(2), parameters)}` : ' ...\n';
    return `${INDENT}${start} ${snakeCase(name)}(self${list.join('')}) -> ${pythonType(type, `${pascalCase(name)}Result`)}:${body}`;
  }

  /** The meaning of each value of a union of strings follows in a list. */
  function declareAlias(type: Type, name: string, doc = ''): string {
    const meanings = (type.kind === 'union' ? type.parts : []).flatMap((part) =>
      part.kind === 'literal' && part.doc ? `- "${part.value}": ${part.doc}` : [],
    );
    const text = pythonType(type, name, doc);
    if (text !== name)
      blocks.push(
        `type ${name} = ${text}\n${docstring(`${doc}\n\n${meanings.join('\n')}`.trim())}`,
      );
    return name;
  }

  function declareRpcOrOutput({ name, doc, type, parameters }: Member): string {
    const args = parameters?.[0] && pythonType(parameters[0].type, `${pascalCase(name)}Args`);
    const result = (type.kind === 'union' ? declareAlias : pythonType)(
      type,
      pascalCase(name) + (args ? 'Reply' : 'Output'),
    );
    const kind = args ? `Rpc[${args}, ${result}]` : `Output[${result}]`;
    return `${snakeCase(name).toUpperCase()} = ${kind}("${name}")\n${docstring(doc)}`;
  }

  function declare(declaration: Declaration): void {
    const { name, doc } = declaration;
    if (declaration.kind === 'type') declareAlias(declaration.type, name, doc);
    else if (declaration.kind === 'constant') {
      const { value, isNode } = declaration;
      const literal =
        typeof value === 'string'
          ? JSON.stringify(value)
          : value.toLocaleString('en').replaceAll(',', '_');
      blocks.push(`${name}${isNode ? ': NodeId' : ''} = ${literal}\n${docstring(doc)}`);
    } else if (declaration.kind === 'interface') {
      blocks.push(classOf(`${name}(Protocol)`, doc, declaration.members.map(method).join('\n')));
    } else {
      const heading = doc
        ? wrap(doc.replace(/\.ts`/g, '.py`'), '# ').map((line) => `${line}\n`)
        : [];
      blocks.push([...heading, ...declaration.members.map(declareRpcOrOutput)].join(''));
    }
  }

  contract.declarations.forEach(declare);
  const code = blocks.join('').replace(/""".*?"""/gs, '');
  const imports = Object.entries(IMPORTS).map(([module, names]) => {
    const used = names.filter((name) => new RegExp(`\\b${name}\\b`).test(code));
    return `from ${module} import ${used.join(', ')}\n`;
  });
  const head = `# Generated from contract.ts. Do not edit.\n${docstring(`${introductionOf(contract)}\n\n${GIVEN}`)}`;
  const text = [head, ...imports, ...blocks].map((block, index, all) => {
    const touchesClass = [all[index - 1], block].some((each) => each?.startsWith('class '));
    return (touchesClass ? '\n' : '') + block;
  });
  return requireReadable(file, text.join('\n'), /(?<=^(type|class) )\w+/gm);
}

/** `GetOperation` for the kind "get", and `PutReplyOk` or `PutReplyFailed` for `ok`. */
function variantName(union: string, variant: Type): string {
  const tag = tagOf(variant);
  if (typeof tag === 'string') return pascalCase(tag) + union;
  return union + (tag ? 'Ok' : 'Failed');
}
