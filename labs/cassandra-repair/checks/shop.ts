/**
 * The shop's tables, a record of every acknowledged change, and the check that the nodes store
 * exactly that.
 */
import { KEYSPACE, type Order } from '../contract.ts';
import { clauses } from './clauses.ts';
import { type CassandraContext, type CassandraServer, retryStep } from './ring.ts';

export const TEN_DAYS_S = 864_000;

interface ShopSpec {
  readonly replicas: number;
  /** `gc_grace_seconds` of each table. */
  readonly graceSeconds: Readonly<Record<string, number>>;
}

interface WriteOptions {
  readonly via: CassandraServer;
  readonly consistency: 'ONE' | 'QUORUM' | 'ALL';
  /** Completes the evidence: `while n2 was away`. */
  readonly when: string;
}

/** The last acknowledged change of a row. A deletion has no item. */
interface Change {
  readonly item: string | undefined;
  readonly description: string;
}

export const idsFrom = (first: number, count: number) =>
  Array.from({ length: count }, (_, i) => first + i);

/** Applies each change to every table. */
export class ShopWorkload {
  readonly #ctx: CassandraContext;
  readonly #replicas: number;
  readonly #tables: readonly string[];
  readonly #changes = new Map<number, Change>();
  #schema = '';

  private constructor(ctx: CassandraContext, { replicas, graceSeconds }: ShopSpec) {
    this.#ctx = ctx;
    this.#replicas = replicas;
    this.#tables = Object.keys(graceSeconds).map((name) => `${KEYSPACE}.${name}`);
  }

  static async open(
    ctx: CassandraContext,
    via: CassandraServer,
    spec: ShopSpec,
  ): Promise<ShopWorkload> {
    const tables = Object.entries(spec.graceSeconds).map(
      ([name, seconds]) =>
        `${name} (id int PRIMARY KEY, item text) WITH gc_grace_seconds = ${seconds}`,
    );
    await ctx.cluster.createKeyspace(KEYSPACE, { replicas: spec.replicas, tables });
    const shop = new ShopWorkload(ctx, spec);
    shop.#schema = await schemaOn(via);
    return shop;
  }

  async setGcGrace(via: CassandraServer, table: string, seconds: number): Promise<void> {
    await this.#ctx.cluster.changeSchema(
      `ALTER TABLE ${KEYSPACE}.${table} WITH gc_grace_seconds = ${seconds}`,
    );
    this.#schema = await schemaOn(via);
  }

  async write(ids: readonly number[], options: WriteOptions): Promise<void> {
    for (const id of ids) {
      const item = `item-${this.#ctx.rng.int(1000, 9999)}`;
      await this.#change(
        { id, item },
        options,
        (table) => `INSERT INTO ${table} (id, item) VALUES (${id}, '${item}')`,
      );
    }
  }

  async delete(ids: readonly number[], options: WriteOptions): Promise<void> {
    for (const id of ids)
      await this.#change({ id }, options, (table) => `DELETE FROM ${table} WHERE id = ${id}`);
  }

  async #change(
    { id, item }: { id: number; item?: string },
    { via, consistency, when }: WriteOptions,
    statement: (table: string) => string,
  ): Promise<void> {
    for (const table of this.#tables)
      await retryStep(this.#ctx, `row ${id} to be changed`, () =>
        via.cql(statement(table), { consistency }),
      );
    this.#changes.set(id, {
      item,
      description: `${item ? 'written' : 'deleted'} at ${consistency} through ${via.name} ${when}`,
    });
  }

  async expectStored(members: readonly [CassandraServer, ...CassandraServer[]]): Promise<void> {
    const [first] = members;
    const schema = await schemaOn(first);
    this.#ctx.check(
      schema === this.#schema,
      clauses.schemaKept,
      `the shop had ${this.#schema}; now it has ${schema}`,
    );
    for (const table of this.#tables) {
      // Look at the replicas before any read, because read repair would hide differences.
      const replicaContents = await Promise.all(
        members.map(async (node) => ({
          name: node.name,
          rows: await node.localRows<Order>(table),
        })),
      );
      let rowsReadAtAll: Order[] = [];
      await retryStep(this.#ctx, `a read of ${table}`, async () => {
        rowsReadAtAll = await first.cql<Order>(`SELECT id, item FROM ${table}`, {
          consistency: 'ALL',
        });
      });
      const rows = [...this.#changes].map(([id, { item, description }]) => {
        const matches = (row: Order) => row.id === id && (item === undefined || row.item === item);
        const holders = replicaContents.filter(({ rows }) => rows.some(matches));
        const evidence = `row ${id}, ${description}, is stored on ${
          holders
            .map(({ name }) => name)
            .sort()
            .join(', ') || 'no member'
        }`;
        return {
          isLive: item !== undefined,
          isFound: rowsReadAtAll.some(matches),
          copies: holders.length,
          evidence,
        };
      });
      for (const { isViolatedBy, what: label, clause } of RULES) {
        const violating = rows.filter((row) => isViolatedBy(row, this.#replicas));
        const evidence = `${table}, ${label}: ${violating.length}; ${violating.at(-1)?.evidence}`;
        this.#ctx.check(violating.length === 0, clause, evidence);
      }
    }
  }
}

async function schemaOn(node: CassandraServer): Promise<string> {
  const where = `WHERE keyspace_name = '${KEYSPACE}'`;
  const [keyspace] = await node.cql<{ replication: Record<string, string> }>(
    `SELECT replication FROM system_schema.keyspaces ${where}`,
  );
  const tables = await node.cql(
    `SELECT table_name, gc_grace_seconds FROM system_schema.tables ${where}`,
  );
  return [
    `replication factor ${keyspace?.replication.replication_factor}`,
    ...tables.map((table) => `${table.table_name} with ${table.gc_grace_seconds} s`),
  ].join(', ');
}

interface RowStatus {
  readonly isLive: boolean;
  readonly isFound: boolean;
  readonly copies: number;
}

/** The rules, most severe first. */
const RULES = [
  {
    clause: clauses.acknowledgedLost,
    what: 'rows that are lost',
    isViolatedBy: ({ isLive, isFound }: RowStatus) => isLive && !isFound,
  },
  {
    clause: clauses.deletedBack,
    what: 'deleted rows that are back',
    isViolatedBy: ({ isLive, isFound }: RowStatus) => !isLive && isFound,
  },
  {
    clause: clauses.replicaBehind,
    what: 'rows in which replicas differ',
    isViolatedBy: ({ isLive, copies }: RowStatus, replicas: number) =>
      isLive ? copies < replicas : copies > 0,
  },
  {
    clause: clauses.strayCopy,
    what: 'rows with a copy too many',
    isViolatedBy: ({ copies }: RowStatus, replicas: number) => copies > replicas,
  },
];
