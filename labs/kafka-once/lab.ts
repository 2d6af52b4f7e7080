/** An order on its way through Kafka: written once, kept through an outage, and booked once. */
import { defineLab } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import publish from './scenarios/a-publish.ts';
import elect from './scenarios/b-election.ts';
import consume from './scenarios/c-consume.ts';

export default defineLab({
  slug: 'kafka-once',
  title: 'Kafka: every order, once',
  summary: 'Acknowledgements that hold, an unclean election, and consumers that book exactly once.',
  on: 'kafka',
  entry: 'shop.ts',
  given: ['contract.ts'],
  hours: '7–10',
  clustersPerCore: 2,
  clauses: Object.values(clauses),
  parts: [
    { id: 'A', title: 'Write it once', scenarios: publish },
    { id: 'B', title: 'No leader is left', scenarios: elect },
    { id: 'C', title: 'Book it once', scenarios: consume },
  ],
});
