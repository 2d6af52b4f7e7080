/** Echo: the smallest lab there is. A node answers a string with the same string. */
import { defineClauses, defineLab } from 'faultlab';

const clauses = defineClauses({
  echo: {
    kind: 'liveness',
    text: 'A node sends back a text within a second, even if it is cut off.',
    headline: 'A text comes back within a second.',
  },
});

export default defineLab({
  slug: 'echo',
  title: 'Echo',
  summary: 'A node sends back what it was sent, also when others are cut off.',
  entry: 'echo.ts',
  given: [],
  methods: ['echo'],
  randomize: { names: ['n'], clockSkewMs: 60_000 },
  hours: '1',
  clauses: Object.values(clauses),
  invariants: () => [],
  parts: [
    {
      id: 'A',
      title: 'Answer',
      scenarios: [
        {
          id: 'A1',
          title: 'a text comes back while other nodes are cut off',
          points: 100,
          nodes: 3,
          hint: 'does the answer need anybody else? (CONTRACT.md)',
          run(cluster) {
            const { n1 } = cluster.ids;
            const text = `hello ${cluster.rng.int(100, 999)}`;
            cluster.isolate(n1);
            let answer: unknown;
            cluster.request(n1, 'echo', [text], (outcome) => {
              answer = outcome.ok ? outcome.value : outcome.error;
            });
            cluster.runUntil(() => answer !== undefined, 1000);
            const evidence = `"${text}" was sent to ${n1}; after 1 s the answer was ${String(answer)}`;
            cluster.check(answer === text, clauses.echo, evidence);
          },
        },
      ],
    },
  ],
});
