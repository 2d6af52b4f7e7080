import { SourceMap } from 'node:module';
import { transformSync } from 'esbuild';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeMappings, encodeMappings, mappingAt } from './source-map.ts';

test('finds the same source position as Node, anywhere in the code', () => {
  const source = `class A {\n  async f(x: number) {\n\n    return [x].map((y) => y + "é😀" + x);\n  }\n}`;
  const { code, map } = transformSync(source, { loader: 'ts', target: 'es2016', sourcemap: true });
  const [nodeSourceMap, mappings] = [
    new SourceMap(JSON.parse(map)),
    decodeMappings(JSON.parse(map).mappings),
  ];
  for (const [line, text] of code.split('\n').entries()) {
    for (let column = 0; column <= text.length; column++) {
      const actual = mappingAt(mappings, { line, column });
      const entry = nodeSourceMap.findEntry(line, column);
      const expected =
        'originalLine' in entry ? [entry.originalLine, entry.originalColumn] : undefined;
      expect(actual && [actual.sourceLine, actual.sourceColumn]).toEqual(expected);
    }
  }
});

test('decodes what it has encoded', () => {
  const mapping = fc.record({
    line: fc.nat(5),
    column: fc.nat(100_000),
    source: fc.nat(3),
    sourceLine: fc.nat(100_000),
    sourceColumn: fc.nat(200),
  });
  const property = fc.property(fc.array(mapping), (mappings) => {
    mappings.sort((a, b) => a.line - b.line || a.column - b.column);
    expect(decodeMappings(encodeMappings(mappings))).toEqual(mappings);
  });
  fc.assert(property, { seed: 1 });
});
