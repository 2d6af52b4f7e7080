/** Turns the names and comments of `contract.ts` into those of another language. */
import type { Contract, Member, Type } from './read.ts';

export const LINE_LENGTH = 100;

/** The words of `camelCase`, `PascalCase`, `UPPER_CASE` and `kebab-case`, in lower case. */
export const wordsOf = (name: string) =>
  name.split(/[-_]|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase());

export const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

export const pascalCase = (name: string) => wordsOf(name).map(capitalized).join('');

/** The name for a type that `contract.ts` spells out in the signature of a method. */
export const parameterTypeName = (method: Member, { name }: Member) =>
  pascalCase(name === 'args' ? `${method.name}Args` : name);

/** Breaks a text into lines that fit, each after `prefix`. An item of a list gets a hanging indent. */
export function wrap(text: string, prefix: string, width = LINE_LENGTH): string[] {
  const line = new RegExp(`\\S.{0,${width - prefix.length - 3}}(?<!Part)(?= |$)`, 'g');
  return text.split('\n').flatMap((paragraph) => {
    const hang = paragraph.startsWith('- ') ? '  ' : '';
    const lines = paragraph.match(line) ?? [''];
    return lines.map((each, index) => (prefix + (index > 0 ? hang : '') + each).trimEnd());
  });
}

/** What the contract says about itself, without what holds only for TypeScript's copy. */
export const introductionOf = ({ doc }: Contract) => doc.replace(/\s*This file is given.*/, '');

/** Refuses a comment that speaks TypeScript, and a name that was made up twice. */
export function requireReadable(file: string, text: string, declaration: RegExp): string {
  const word =
    /\b(resolve[sd]?|rejects|undefined|promise|null)\b(?!")|\b(?!contract)\w+\.ts\b/i.exec(
      text,
    )?.[0];
  if (word) throw new Error(`${file} would say "${word}". Reword the comment in contract.ts.`);
  const names: string[] = text.match(declaration) ?? [];
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice) throw new Error(`${file} would declare ${twice} twice. Name the type in contract.ts.`);
  return text;
}

/** The value that tells a variant of a union from the others: its first literal field. */
export function tagOf(variant: Type): string | boolean | undefined {
  if (variant.kind !== 'record') return undefined;
  return variant.fields.flatMap(({ type }) => (type.kind === 'literal' ? type.value : []))[0];
}
