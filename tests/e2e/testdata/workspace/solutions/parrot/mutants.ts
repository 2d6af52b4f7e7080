import { defineMutants } from 'faultlab';

export default defineMutants([
  {
    name: 'shouts',
    bug: 'The text comes back in capitals.',
    killedBy: 'A1',
    edit: [
      { file: 'parrot.ts', find: '{\n    return text;', replace: '{ return text.toUpperCase();' },
    ],
  },
]);
