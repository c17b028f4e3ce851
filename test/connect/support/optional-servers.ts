import { describe } from '@jest/globals'

/** Skips the tests unless the variable is set. `.ci/full` sets those that scripts/install/databases.sh prints. */
const describeWith = (variable: string): ((name: string, tests: () => void) => void) =>
  process.env[variable] ? describe : describe.skip

export const describeWithPostgres18 = describeWith('PG18_BIN')
export const describeWithMysql = describeWith('MYSQL_BIN')
export const describeWithPgBouncer = describeWith('PGBOUNCER')
