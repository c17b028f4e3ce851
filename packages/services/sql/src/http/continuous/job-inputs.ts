import type { StoredJob } from '@gregor/jobs'
import { type QueryConfig, SQL_JOB_KIND } from '../../continuous/query-config.ts'

/** Returns a test for the topics that a continuous query reads. */
export function inputsOf({ kind, config }: StoredJob): (topic: string) => boolean {
  const tables = kind === SQL_JOB_KIND ? (config as QueryConfig).tables : []
  return (topic) => tables.some((table) => table.topic === topic)
}
