/** The viewer's styles that figures use. For a browser, the bundler puts their text in this place. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../os/root.ts';

const read = (path: string) => readFileSync(join(ROOT, 'grader', 'viewer', path), 'utf8');

export default {
  rules: read('run/browser/diagram.css') + read('figure/figure.css'),
  tokens: read('shared/browser/tokens.css'),
};
