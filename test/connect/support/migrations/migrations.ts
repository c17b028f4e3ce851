import { type Column, KEYS, pick, type Random, type Table } from './application.ts'

interface Subject {
  readonly random: Random
  readonly table: Table
  /** Another table, or the same one if there is only one. */
  readonly other: Table
  /** A name that has never been used. */
  readonly fresh: string
}

/** Returns the transactions of a migration, or undefined if it does not apply to the table. */
type Migration = (subject: Subject) => readonly string[] | undefined

const ofColumn =
  (
    fits: (column: Column) => boolean,
    migrate: (table: string, column: string, subject: Subject) => string[]
  ): Migration =>
  (subject) => {
    const columns = subject.table.columns.filter(fits)
    return columns.length === 0 ? undefined : migrate(subject.table.name, pick(subject.random, columns).name, subject)
  }

const isPlain = ({ isKey, isGenerated }: Column): boolean => !isKey && !isGenerated

const retype = (from: RegExp, to: string, using = '$') =>
  ofColumn(
    (column) => !column.isGenerated && from.test(column.type) && (!column.isKey || to === 'bigint'),
    (table, column) => [
      `ALTER TABLE ${table} ALTER COLUMN ${column} TYPE ${to} USING ${using.replaceAll('$', column)}::${to}`
    ]
  )

const add =
  (...transactions: string[]): Migration =>
  ({ table, fresh }) =>
    transactions.map((sql) => sql.replaceAll('$T', table.name).replaceAll('$C', fresh))

const ofPartition =
  (migrate: (table: string, partition: string, fresh: string) => string[]): Migration =>
  ({ random, table, fresh }) =>
    table.partitions.length === 0 ? undefined : migrate(table.name, pick(random, table.partitions), fresh)

const ofWhole =
  (migrate: (subject: Subject) => string[] | undefined): Migration =>
  (subject) =>
    subject.table.partitions.length === 0 ? migrate(subject) : undefined

const dropKey = (table: string): string =>
  `DO $$BEGIN EXECUTE format('ALTER TABLE ${table} DROP CONSTRAINT %I',
     (SELECT conname FROM pg_constraint WHERE conrelid = '${table}'::regclass AND contype = 'p')); END$$`

const writtenOf = ({ columns }: Table): string =>
  columns.flatMap((column) => (column.isGenerated ? [] : column.name)).join(', ')

/** Each is undone in its own transaction, so that no check of the catalog can see it. */
export const undoneMigrations: Readonly<Record<string, Migration>> = {
  'add a column, fill it and drop it': add('ALTER TABLE $T ADD $C int; UPDATE $T SET $C = 1; ALTER TABLE $T DROP $C'),
  'Rails: redo a migration': add('ALTER TABLE $T ADD $C int; UPDATE $T SET $C = 1; ALTER TABLE $T DROP $C, ADD $C int'),
  'rename a column and rename it back': ofColumn(isPlain, (table, column, { fresh }) => [
    `ALTER TABLE ${table} RENAME ${column} TO ${fresh}; UPDATE ${table} SET ${fresh} = ${fresh};
     ALTER TABLE ${table} RENAME ${fresh} TO ${column}`
  ]),
  'drop the key, remove a duplicate and add the key again': ofWhole(({ table }) => {
    const { name } = table
    const key = table.columns.flatMap((column) => (column.isKey ? column.name : [])).join(', ')
    const duplicate = `DO $$DECLARE place tid; BEGIN
      INSERT INTO ${name} (${writtenOf(table)}) SELECT ${writtenOf(table)} FROM ${name} LIMIT 1 RETURNING ctid INTO place;
      DELETE FROM ${name} WHERE ctid = place; END$$`
    return key === ''
      ? undefined
      : [
          `ALTER TABLE ${name} REPLICA IDENTITY FULL; ${dropKey(name)}; ${duplicate};
           ALTER TABLE ${name} ADD PRIMARY KEY (${key}), REPLICA IDENTITY DEFAULT`
        ]
  }),
  'change the key and change it back': ({ table: { name, columns }, fresh }) => {
    const key = columns.flatMap((column) => (column.isKey ? column.name : [])).join(', ')
    return key === ''
      ? undefined
      : [
          `ALTER TABLE ${name} ADD ${fresh} int NOT NULL DEFAULT 0; ${dropKey(name)};
           ALTER TABLE ${name} ADD PRIMARY KEY (${key}, ${fresh}); UPDATE ${name} SET ${fresh} = 1;
           ALTER TABLE ${name} DROP ${fresh}; ALTER TABLE ${name} ADD PRIMARY KEY (${key})`
        ]
  },
  'attach a table, write to it and detach it': ({ table, fresh }) => {
    const { name, columns, partitions } = table
    const start = -KEYS
    const moved = columns.flatMap((column) =>
      column.isGenerated ? [] : column.isKey ? `${start} + ${column.name} % ${KEYS}` : column.name
    )
    return partitions.length === 0
      ? undefined
      : [
          `CREATE TABLE ${fresh} (LIKE ${name} INCLUDING ALL)`,
          'SELECT pg_sleep(3)',
          `ALTER TABLE ${name} ATTACH PARTITION ${fresh} FOR VALUES FROM (${start}) TO (0);
           INSERT INTO ${name} (${writtenOf(table)}) SELECT ${moved.join(', ')} FROM ${name} ON CONFLICT DO NOTHING;
           ALTER TABLE ${name} DETACH PARTITION ${fresh}`
        ]
  }
}

export const migrations: Readonly<Record<string, Migration>> = {
  'add a nullable column': add('ALTER TABLE $T ADD COLUMN $C jsonb'),
  'Django: add a column with a default': add(
    'ALTER TABLE $T ADD COLUMN $C boolean DEFAULT true NOT NULL; ALTER TABLE $T ALTER COLUMN $C DROP DEFAULT'
  ),
  'Rails: add a column, then its default': add(
    'ALTER TABLE $T ADD $C character varying',
    "ALTER TABLE $T ALTER COLUMN $C SET DEFAULT 'trial'"
  ),
  'Rails: add a column, fill it and forbid NULL': add(
    'ALTER TABLE $T ADD $C integer',
    'UPDATE $T SET $C = 3; ALTER TABLE $T ALTER COLUMN $C SET NOT NULL'
  ),
  'Prisma: add a time': add('ALTER TABLE $T ADD COLUMN $C TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP'),
  'add a column with a volatile default': add('ALTER TABLE $T ADD COLUMN $C uuid NOT NULL DEFAULT gen_random_uuid()'),
  'add a generated column': ofColumn(
    ({ isKey }) => isKey,
    (table, key, { fresh }) => [`ALTER TABLE ${table} ADD ${fresh} bigint GENERATED ALWAYS AS (2 * ${key}) STORED`]
  ),
  'rename a column': ofColumn(
    () => true,
    (table, column, { fresh }) => [`ALTER TABLE ${table} RENAME COLUMN ${column} TO ${fresh}`]
  ),
  'drop a column': ofColumn(isPlain, (table, column, { table: { columns } }) =>
    columns.filter(isPlain).length > 1 ? [`ALTER TABLE ${table} DROP COLUMN ${column} CASCADE`] : []
  ),
  'Prisma: drop a column and add it again': ofColumn(isPlain, (table, column) => [
    `ALTER TABLE ${table} DROP COLUMN ${column}, ADD COLUMN ${column} INTEGER`
  ]),
  'exchange the names of two columns': ({ table, fresh }) => {
    const [a, b] = table.columns.filter(isPlain).map(({ name }) => name)
    const renames = [`${a} TO ${fresh}`, `${b} TO ${a}`, `${fresh} TO ${b}`]
    return b === undefined
      ? undefined
      : [renames.map((rename) => `ALTER TABLE ${table.name} RENAME ${rename}`).join(';')]
  },
  'integer to bigint': retype(/^integer$/, 'bigint'),
  'real to double': retype(/^real$/, 'double precision'),
  'prices to cents': retype(/^numeric/, 'bigint', '($ * 100)'),
  'varchar to text': retype(/^character varying/, 'text'),
  'anything to text': retype(/^(?:mood|integer|boolean|uuid)$/, 'text'),
  'add a time zone': retype(/^timestamp.* without/, 'timestamptz'),
  'rewrite the values of a column': retype(/^text$/, 'text', "($ || '!')"),
  'rename an enum label': ({ fresh }) => [
    `DO $$BEGIN EXECUTE format('ALTER TYPE mood RENAME VALUE %L TO %L', enum_first(NULL::mood), '${fresh}'); END$$`
  ],
  'change the primary key': ofColumn(
    ({ isKey }) => isKey,
    (table, key, { fresh }) => [
      `ALTER TABLE ${table} ADD ${fresh} int NOT NULL DEFAULT 0;
       ${dropKey(table)}; ALTER TABLE ${table} ADD PRIMARY KEY (${key}, ${fresh})`
    ]
  ),
  'create a table': ({ fresh }) => [
    `CREATE TABLE ${fresh} (id bigserial PRIMARY KEY, body text); INSERT INTO ${fresh} (body) VALUES ('first'), (NULL)`
  ],
  'rename a table': ({ table, fresh }) => [`ALTER TABLE ${table.name} RENAME TO ${fresh}`],
  'swap two tables': ({ table, other, fresh }) =>
    table === other
      ? undefined
      : [
          `ALTER TABLE ${table.name} RENAME TO ${fresh}; ALTER TABLE ${other.name} RENAME TO ${table.name};
           ALTER TABLE ${fresh} RENAME TO ${other.name}`
        ],
  'replace a table with a filled copy': ofWhole(({ table, fresh }) => {
    const [{ name, columns }, list] = [table, writtenOf(table)]
    const identity = columns.some(({ isKey }) => isKey) ? 'DEFAULT' : 'FULL'
    return [
      `CREATE TABLE ${fresh} (LIKE ${name} INCLUDING ALL EXCLUDING DEFAULTS); ALTER TABLE ${fresh} REPLICA IDENTITY ${identity};
       INSERT INTO ${fresh} (${list}) SELECT ${list} FROM ${name} OFFSET 3`,
      `DROP TABLE ${name}; ALTER TABLE ${fresh} RENAME TO ${name}`
    ]
  }),
  truncate: add('TRUNCATE $T'),
  'truncate and load': ofWhole(({ table }) => {
    const [{ name }, list] = [table, writtenOf(table)]
    return [
      `CREATE TEMP TABLE kept AS SELECT ${list} FROM ${name} OFFSET 5; TRUNCATE ${name}; INSERT INTO ${name} (${list}) TABLE kept`
    ]
  }),
  'truncate a partition': ofPartition((_, partition) => [`TRUNCATE ${partition}`]),
  'detach a partition': ofPartition((table, partition) => [`ALTER TABLE ${table} DETACH PARTITION ${partition}`]),
  'drop a partition': ofPartition((_, partition) => [`DROP TABLE ${partition}`]),
  'attach a filled partition': ({ random, table: { name, columns, partitions }, fresh }) => {
    if (partitions.length === 0) return undefined
    const start = KEYS * (2 + random.int(1000))
    const written = columns.filter(({ isGenerated }) => !isGenerated)
    const moved = written.map((column) => (column.isKey ? `${start} + ${column.name} % ${KEYS}` : column.name))
    return [
      `CREATE TABLE ${fresh} (LIKE ${name} INCLUDING ALL); INSERT INTO ${fresh} (${written.map((one) => one.name).join(', ')})
       SELECT ${moved.join(', ')} FROM ${name} ON CONFLICT DO NOTHING`,
      `ALTER TABLE ${name} ATTACH PARTITION ${fresh} FOR VALUES FROM (${start}) TO (${start + KEYS})`
    ]
  },
  'write to a table while it is unlogged': ofWhole(({ table: { name } }) => [
    `ALTER TABLE ${name} SET UNLOGGED`,
    `DELETE FROM ${name} WHERE ctid = (SELECT ctid FROM ${name} LIMIT 1)`,
    `ALTER TABLE ${name} SET LOGGED`
  ]),
  'VACUUM FULL': add('VACUUM FULL $T'),
  ...undoneMigrations
}
