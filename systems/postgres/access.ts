/**
 * Defines the ways in which transactions access PostgreSQL's rows. Both PostgreSQL-specific ones, `upsert` and
 * `whole-table`, have exposed a missing predicate lock (docs/findings/postgres.md).
 */
import { type AccessPath, byIndex } from '../sql/access.ts'
import { COLUMNS, ON_CONFLICT, select, TABLES, tableOf, textOf, upsert } from '../sql/tables.ts'

/** Rows or tables are created for this many keys at once. */
const BLOCK = 100
const GUESSES_MAX = 10_000

export function accessNamed(name: string): AccessPath {
  if (name === 'upsert') return byUpsert()
  return name === 'whole-table' ? byWholeTable() : byIndex(name, ON_CONFLICT)
}

/**
 * Turns every second read into an upsert whose condition is that the value differs from a guess, which is the last
 * value that this session saw. If the upsert returns no row, it changed nothing and the guess was right. Otherwise it
 * stores the current value again and returns it.
 */
function byUpsert(): AccessPath {
  const guesses = new Map<number, string>()
  let reads = 0
  const remember = (key: number, text: string) => {
    if (guesses.size === GUESSES_MAX) guesses.clear()
    guesses.set(key, text)
    return text
  }
  return {
    prepare: oncePerBlock(createRows),
    query(statement) {
      const [f, key] = statement
      const table = tableOf(key)
      if (f !== 'r' || reads++ % 2 === 0) {
        const sql = f === 'r' ? select(key) : `${upsert(table, statement, ON_CONFLICT)} RETURNING val`
        return { sql, text: (rows) => remember(key, textOf(rows)) }
      }
      const guess = guesses.get(key) ?? ''
      const update = `val = ${table}.val WHERE coalesce(${table}.val, '') <> '${guess}'`
      return {
        sql: `INSERT INTO ${table} VALUES (${key}, ${key}, NULL) ${ON_CONFLICT} ${update} RETURNING val`,
        text: (rows) => remember(key, rows.length === 0 ? guess : textOf(rows)),
      }
    },
  }
}

/** Gives each key its own table, which is empty until the first write. A read scans the table's whole index. */
function byWholeTable(): AccessPath {
  return {
    prepare: oncePerBlock(createTables),
    query(statement) {
      const table = `ordeal_key_${statement[1]}`
      const sql = statement[0] === 'r' ? `SELECT val FROM ${table} ORDER BY id` : upsert(table, statement, ON_CONFLICT)
      return { sql, text: textOf }
    },
  }
}

/** Sends the SQL from `create` once for each block of keys, before the session first uses a key in that block. */
function oncePerBlock(create: (first: number) => string): NonNullable<AccessPath['prepare']> {
  const created = new Set<number>()
  return async (statements, send) => {
    for (const [, key] of statements) {
      const first = key - (key % BLOCK)
      if (!created.has(first)) await send(create(first))
      created.add(first)
    }
  }
}

/** Returns the SQL that creates rows without values, so that an upsert of a new key has a row to conflict with. */
function createRows(first: number): string {
  const keys = `generate_series(${first}, ${first + BLOCK - 1}) AS k`
  return TABLES.map(
    (table, at) =>
      `INSERT INTO ${table} SELECT k, k FROM ${keys} WHERE k % ${TABLES.length} = ${at} ON CONFLICT DO NOTHING`,
  ).join('; ')
}

/**
 * Returns the SQL that creates the tables for a block of keys. An advisory lock keeps two sessions from creating the
 * same tables.
 */
function createTables(first: number): string {
  return `DO $$ BEGIN
    PERFORM pg_advisory_xact_lock(${first});
    IF EXISTS (SELECT FROM pg_class WHERE relname = 'ordeal_key_${first}') THEN RETURN; END IF;
    FOR k IN ${first}..${first + BLOCK - 1} LOOP EXECUTE format('CREATE TABLE ordeal_key_%s ${COLUMNS}', k); END LOOP;
  END $$`
}
