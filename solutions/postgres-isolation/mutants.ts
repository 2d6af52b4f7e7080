import { defineMutants, mutantsIn } from 'faultlab';
import variants from './variants.ts';

const USE_INDEPENDENT_SOLUTION = variants.find(({ name }) => name === 'independent')?.edit ?? [];

const runbook = mutantsIn('runbook.ts');
const client = mutantsIn('client.ts');
const independentRunbook = mutantsIn('alternatives/independent/runbook.ts');
const independentClient = mutantsIn('alternatives/independent/client.ts');

export default defineMutants([
  runbook('adds-in-the-database', {
    bug: 'SET n = n + 1 reads what it writes: nothing is lost, and nothing is shown.',
    killedBy: 'A1',
    common: true,
    find: "'UPDATE counter SET n = $1', [(seen[i] ?? 0) + 1]",
    replace: "'UPDATE counter SET n = n + 1 + 0 * $1::int', [seen[i]]",
  }),
  runbook('same-row', {
    bug: 'Both write the same row: first-committer-wins ends one of them.',
    killedBy: 'A2',
    find: 'WHERE name = $1',
    replace: 'WHERE name <> $1 AND false',
  }),
  runbook('deletes-the-doctors', {
    bug: 'The doctors are deleted, which the trigger does not see.',
    killedBy: 'A2',
    find: 'UPDATE doctors SET on_call = false WHERE name = $1',
    replace: 'DELETE FROM doctors WHERE name = $1',
  }),
  client('repeatable-read', {
    bug: 'REPEATABLE READ is used as if it were serializable: it is snapshot isolation, and has write skew.',
    killedBy: 'B1',
    common: true,
    isExample: true,
    find: "const LEVEL = 'SERIALIZABLE';",
    replace: "const LEVEL = 'REPEATABLE READ';",
  }),
  client('default-level', {
    bug: 'The default level is used: READ COMMITTED.',
    killedBy: 'B1',
    common: true,
    find: '`BEGIN ISOLATION LEVEL $' + '{LEVEL}`',
    replace: "LEVEL && 'BEGIN'",
  }),
  client('gives-up-at-once', {
    bug: 'A serialization failure is passed on to the caller.',
    killedBy: 'B1',
    common: true,
    find: 'const ATTEMPTS_MAX = 60;',
    replace: 'const ATTEMPTS_MAX = 1;',
  }),
  client('remembers-reads', {
    bug: 'Reads of the first attempt are kept for the next ones, when they are out of date.',
    killedBy: 'B1',
    edit: [
      {
        find: "output.push(['r', key, rows[0]?.items ?? []]);",
        replace: `const name = JSON.stringify(operations) + key;
      output.push(REMEMBERED.get(name) ?? ['r', key, rows[0]?.items ?? []]);
      REMEMBERED.set(name, output.at(-1) as ListOperation);`,
      },
      {
        find: 'const ATTEMPTS_MAX = 60;',
        replace: 'const ATTEMPTS_MAX = 60;\nconst REMEMBERED = new Map<string, ListOperation>();',
      },
    ],
  }),
  client('tries-everything-again', {
    bug: 'Whatever the error, the transaction is tried again, even when its commit was interrupted.',
    killedBy: 'B2',
    common: true,
    find: '      if (!RETRYABLE_CODES.includes(code)) {',
    replace: '      if (code === "99999") {',
  }),
  client('an-end-is-an-abort', {
    bug: 'A transaction whose session ended while it committed is called aborted.',
    killedBy: 'B2',
    find: "return isCommitting ? 'unknown' : 'aborted';",
    replace: "return isCommitting && !code ? 'unknown' : 'aborted';",
  }),
  client('an-end-is-a-commit', {
    bug: 'A session that ends after COMMIT was sent is taken to have committed.',
    killedBy: 'B2',
    find: "await session.query('COMMIT');",
    replace:
      "await session.query('COMMIT').catch((error) => { if (error.code !== '57P01') throw error; });",
  }),
  client('throws-when-ended', {
    bug: 'The end of a session before COMMIT is passed on as an error.',
    killedBy: 'B2',
    find: "return isCommitting ? 'unknown' : 'aborted';",
    replace: `if (!isCommitting) throw error;
        return 'unknown';`,
  }),
  client('few-attempts', {
    bug: 'Three attempts are enough for everybody but eight clients on two lists.',
    killedBy: 'B3',
    find: 'const ATTEMPTS_MAX = 60;',
    replace: 'const ATTEMPTS_MAX = 3;',
  }),
  client('level-before-begin', {
    bug: 'SET TRANSACTION comes before BEGIN, where it causes a warning and nothing else.',
    killedBy: 'B1',
    find: '  await session.query(`BEGIN ISOLATION LEVEL ${LEVEL}`);',
    replace: `  await session.query('SET TRANSACTION ISOLATION LEVEL ' + LEVEL);
  await session.query('BEGIN');`,
  }),
  client('commits-after-an-error', {
    bug: 'The error of an append is only logged. COMMIT then rolls back, without an error of its own.',
    killedBy: 'B3',
    find: 'await session.query(APPEND, [key, operation[2]]);',
    replace: 'await session.query(APPEND, [key, operation[2]]).catch(console.log);',
  }),
  client('deadlock-is-final', {
    bug: 'Only a serialization failure is tried again, and the victim of a deadlock is not.',
    killedBy: 'B4',
    find: "['40001', '40P01']",
    replace: "['40001']",
  }),
  client('readers-need-no-level', {
    bug: 'A transaction that only reads runs at the default level, with a new snapshot for each read.',
    killedBy: 'B4',
    find: '  await session.query(`BEGIN ISOLATION LEVEL ${LEVEL}`);',
    replace: `  const writes = operations.some(([f]) => f === 'append');
  await session.query(writes ? 'BEGIN ISOLATION LEVEL ' + LEVEL : 'BEGIN READ ONLY');`,
  }),
  client('sorts-by-key', {
    bug: 'Operations are sorted by key against deadlocks, and returned in that order.',
    killedBy: 'B4',
    find: 'const operation of operations',
    replace: 'const operation of [...operations].sort((a, b) => a[1] - b[1])',
  }),
  client('appends-at-the-end', {
    bug: 'Appends are saved up until the end: a read misses those of its own transaction.',
    killedBy: 'B4',
    edit: [
      { find: '      await session.query(APPEND, [key, operation[2]]);\n', replace: '' },
      {
        find: `  }
  return output;`,
        replace: `  }
  for (const [f, key, value] of operations) {
    if (f === 'append') await session.query(APPEND, [key, value]);
  }
  return output;`,
      },
    ],
  }),
  client('readers-at-repeatable-read', {
    bug: 'A transaction that only reads runs at REPEATABLE READ, where no conflict of it is tracked.',
    killedBy: 'B4',
    find: 'session.query(`BEGIN',
    replace:
      "session.query(operations.every(([f]) => f === 'r') ? 'BEGIN ISOLATION LEVEL REPEATABLE READ' : `BEGIN",
  }),
  client('blind-writers-at-read-committed', {
    bug: 'A transaction that only appends runs at READ COMMITTED, where no conflict of it is tracked.',
    killedBy: 'B4',
    find: 'session.query(`BEGIN',
    replace: "session.query(operations.every(([f]) => f === 'append') ? 'BEGIN' : `BEGIN",
  }),
  client('rollback-cannot-fail', {
    bug: 'The ROLLBACK after a conflict is not guarded, although the session may have ended by then.',
    killedBy: 'B2',
    find: '    } finally {',
    replace: "      await session.query('ROLLBACK');\n    } finally {",
  }),
  independentRunbook('two-doctors-only', {
    bug: 'writeSkew assumes exactly two doctors.',
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'index + 1 < rows.length', replace: 'index === 0' },
    ],
  }),
  independentClient('in-progress-is-aborted', {
    bug: 'Any status but committed is taken as aborted.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "if (status === 'committed' || status === 'aborted') return status;",
        replace: "if (status) return status === 'committed' ? 'committed' : 'aborted';",
      },
    ],
  }),
  client('connect-cannot-fail', {
    bug: 'The end of a session during connect is passed on as an error.',
    killedBy: 'B2',
    find: "} catch {\n      return 'aborted'; // Nothing was sent.",
    replace: '} catch (error) {\n      throw error;',
  }),
  client('skips-a-value-that-is-there', {
    bug: 'To make a retry harmless, a value that the list has already is not appended.',
    killedBy: 'B4',
    find: '|| excluded.items',
    replace: '|| excluded.items WHERE NOT lists.items @> excluded.items',
  }),
  independentClient('failed-lookup-is-aborted', {
    bug: 'A commit whose status cannot be looked up is taken as aborted.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: 'rows?.[0]?.status;', replace: "rows?.[0]?.status ?? 'aborted';" },
    ],
  }),
  independentClient('in-progress-is-committed', {
    bug: 'Any status but aborted is taken as committed.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "if (status === 'committed' || status === 'aborted') return status;",
        replace: "if (status) return status === 'aborted' ? 'aborted' : 'committed';",
      },
    ],
  }),
  independentClient('results-survive-retry', {
    bug: 'The result list is made outside the retry loop.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '): Promise<TransactionEnd> {\n  const results: ListOperation[] = [];',
        replace: '  results: ListOperation[],\n): Promise<TransactionEnd> {',
      },
      {
        find: '+ RETRY_FOR_MS;',
        replace: '+ RETRY_FOR_MS;\n  const results: ListOperation[] = [];',
      },
      {
        find: "cluster.node('n1'), operations)",
        replace: "cluster.node('n1'), operations, results)",
      },
    ],
  }),
  independentClient('slow-commit-presumed-aborted', {
    bug: 'A commit still in progress after three seconds is taken as aborted.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      { find: '10_000', replace: '3_000' },
      { find: "  return 'unknown';", replace: "  return 'aborted';" },
    ],
  }),
  independentClient('sleeps-then-presumes-commit', {
    bug: 'A second after a lost connection, any status but aborted is taken as committed.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    ignoreTransient(error);',
        replace: `    ignoreTransient(error);
    if (committingXid !== undefined && error.code === '08006') {
      await sleep(1000);
      const [row] = await node.sql('SELECT pg_xact_status($1) AS status', [committingXid]).catch(() => []);
      if (row === undefined) return 'unknown';
      return row.status === 'aborted' ? 'aborted' : results;
    }`,
      },
    ],
  }),
  independentClient('admin-shutdown-means-rollback', {
    bug: '57P01 is taken as proof of a rollback, even at COMMIT.',
    killedBy: 'B2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: '    ignoreTransient(error);',
        replace:
          "    ignoreTransient(error);\n    if (error instanceof SqlError && error.code === '57P01') return 'aborted';",
      },
    ],
  }),
  independentRunbook('doctor-name-not-escaped', {
    bug: "The doctor's name is pasted into the UPDATE without escaping.",
    killedBy: 'A2',
    edit: [
      ...USE_INDEPENDENT_SOLUTION,
      {
        find: "'UPDATE doctors SET on_call = false WHERE name = $1', [name]",
        replace: `\`UPDATE doctors SET on_call = false WHERE name = '\${name}'\``,
      },
    ],
  }),
  client('readers-roll-back', {
    bug: 'A transaction that only reads ends with ROLLBACK, so the server forgets what it has read.',
    killedBy: 'B4',
    find: "session.query('COMMIT')",
    replace: "session.query(operations.every(([f]) => f === 'r') ? 'ROLLBACK' : 'COMMIT')",
  }),
  client('value-in-list-is-committed', {
    bug: 'An interrupted commit counts as done if the list has the value, which an earlier call may have appended.',
    killedBy: 'B2',
    edit: [
      {
        find: "        return isCommitting ? 'unknown' : 'aborted';",
        replace: `        if (!isCommitting) return 'aborted';
        const [, key, value] = operations.find(([f]) => f === 'append') ?? [];
        const found = await cluster.node('n1')
          .sql('SELECT FROM lists WHERE key = $1 AND $2 = ANY (items)', [key, value]).catch(() => []);
        return found.length > 0 ? output : 'unknown';`,
      },
      {
        find: 'let isCommitting = false;',
        replace: `let isCommitting = false;
    let output: ListOperation[] = [];`,
      },
      { find: 'const output = await perform(', replace: 'output = await perform(' },
    ],
  }),
  client('last-operation-picks-the-lock', {
    bug: 'The last operation on a key picks its lock, so a list that is appended to and then read gets a shared one.',
    killedBy: 'B4',
    find: `  await session.query(\`BEGIN ISOLATION LEVEL \${LEVEL}\`);`,
    replace: `  await session.query('BEGIN');
  const kinds = new Map(operations.map(([f, key]) => [key, f]));
  for (const [key, f] of [...kinds].sort(([a], [b]) => a - b))
    await session.query('SELECT pg_advisory_xact_lock' + (f === 'r' ? '_shared' : '') + '($1)', [key]);`,
  }),
  client('deadlock-only-logged', {
    bug: 'Any error of an append but 40001 is only logged, so the victim of a deadlock is returned as committed.',
    killedBy: 'B4',
    find: 'await session.query(APPEND, [key, operation[2]]);',
    replace: `await session.query(APPEND, [key, operation[2]]).catch((error) => {
        if (error.code === '40001') throw error;
        console.log(error.message);
      });`,
  }),
]);
