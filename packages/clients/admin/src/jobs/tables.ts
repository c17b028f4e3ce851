import type { JobStatus, TableStatus } from './status.ts'

export const stoppedTables = ({ tables = [] }: Pick<JobStatus, 'tables'>): TableStatus[] =>
  tables.filter(({ state }) => state === 'stopped')

/** Returns a line for each of these stopped tables. */
export const stopReasons = (tables: readonly TableStatus[]): string =>
  tables.map(({ name, reason }) => `${name} is stopped: ${reason}`).join('\n')
