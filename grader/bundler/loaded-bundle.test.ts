import { SourceMap } from 'node:module';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { BUNDLE_NAME, createSourceLocator } from './loaded-bundle.ts';

test('finds the same source position as Node, anywhere in the code', () => {
  const source = `class A {\n  async f(x: number) {\n\n    return [x].map((y) => y + "é😀" + x);\n  }\n}`;
  const { code, map } = transformSync(source, {
    loader: 'ts',
    target: 'es2016',
    sourcemap: true,
    sourcefile: 'a.ts',
  });
  const [nodeSourceMap, locate] = [new SourceMap(JSON.parse(map)), createSourceLocator({ map })];
  for (const [line, text] of code.split('\n').entries()) {
    for (let column = 0; column <= text.length; column++) {
      const entry = nodeSourceMap.findEntry(line, column);
      expect(locate(`at f (${BUNDLE_NAME}:${line + 1}:${column + 1})`)).toBe(
        'originalLine' in entry
          ? `a.ts:${entry.originalLine + 1}:${entry.originalColumn + 1}`
          : undefined,
      );
    }
  }
});
