import type { Variant } from 'faultlab';

export default [
  {
    name: 'last-is-primary',
    what: 'The node with the last name has the values.',
    edit: [{ file: 'example-lab.ts', find: '.at(0)', replace: '.at(-1)' }],
  },
] satisfies Variant[];
