/**
 * Keeps a transaction open between its reads and its writes, either for a fixed time or until a directed scenario
 * releases it.
 */
import type { Perform } from '../sql/client.ts'

/**
 * The release signal is a sequence, because an open transaction sees a sequence change and takes no predicate lock on
 * it.
 */
export const CREATE_GATE = [
  'CREATE SEQUENCE IF NOT EXISTS ordeal_gate',
  'CREATE TABLE IF NOT EXISTS ordeal_filler (n int)',
]

/** Returns the SQL with which a transaction waits, for a value of the setting `hold`. */
export function holdSql(hold: string): string | undefined {
  if (hold === 'none') return undefined
  // Reading pg_locks delays other sessions that take a predicate lock, which widens races around that step.
  if (hold === 'pg-locks') return 'DO $$ BEGIN FOR i IN 1..5 LOOP PERFORM count(*) FROM pg_locks; END LOOP; END $$'
  if (hold !== 'until-released') return `SELECT pg_sleep_for('${hold}')`
  return 'DO $$ BEGIN WHILE NOT (SELECT is_called FROM ordeal_gate) LOOP PERFORM pg_sleep(0.05); END LOOP; END $$'
}

/** Returns the number of transactions that are currently being held open. */
export const countHeld: Perform = async (_request, { send }) => {
  const [rows] = await send(`SELECT count(*) AS val FROM pg_stat_activity WHERE wait_event = 'PgSleep'`)
  return Number(rows?.[0]?.val)
}

/**
 * Commits `value` serializable transactions on a separate table, and then releases the transactions that are held open.
 */
export const releaseAfter: Perform = async ({ value }, { commit }) => {
  await commit(`DO $$ BEGIN
    FOR i IN 1..${Number(value)} LOOP
      COMMIT;
      SET TRANSACTION ISOLATION LEVEL SERIALIZABLE;
      SET LOCAL synchronous_commit = off;
      INSERT INTO ordeal_filler VALUES (i);
    END LOOP;
    COMMIT;
    PERFORM nextval('ordeal_gate');
  END $$`)
  return value
}
