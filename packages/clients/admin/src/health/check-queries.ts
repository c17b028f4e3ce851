import { count, sizeText } from '@gregor/base/format'
import {
  causesText,
  lateStreamAdvice,
  type QueryFigures,
  queryFigures,
  rejectionRemedies
} from '../jobs/query-figures.ts'
import type { JobStatus } from '../jobs/status.ts'
import { upstreamNotes } from '../jobs/upstream-notes.ts'
import type { Observation } from './check.ts'
import { conditions } from './conditions.ts'

type Query = Pick<JobStatus, 'name' | 'details'> & { readonly config?: { readonly kind?: unknown } }
type Found = Pick<Observation, 'condition' | 'title' | 'detail' | 'todo'> & { readonly key?: string }

/** Says where the result of a continuous query is incomplete, or soon will be. The query need not be running. */
export function queryObservations(query: Query): Observation[] {
  const figures = queryFigures(query)
  if (figures === undefined) return []
  return [rejections, badRecords, failedRows, trimmedTable, stuckWatermark, largeState]
    .flatMap((check) => check(query, figures))
    .map((found) => ({ key: query.name, ...found, subjects: [{ type: 'jobs' }] }))
}

export const queryNotes = (query: Query): string[] =>
  queryObservations(query).map(({ title, detail }) => (detail === undefined ? title : `${title} (${detail})`))

/** Reports the running queries whose input stands still. Their own state and lag do not show that. */
export function upstreamObservations(jobs: readonly JobStatus[]): Observation[] {
  const queries = new Map(jobs.filter(({ kind }) => kind === 'sql').map((job) => [job.name, job]))
  const visible = new Set(queries.keys())
  return [...queries.values()].flatMap(({ name, state }): Observation[] => {
    const [note, ...others] = state === 'running' ? upstreamNotes(name, queries, visible) : []
    if (note === undefined) return []
    return [
      {
        condition: 'query-stale',
        key: `${name}/upstream`,
        title: `query ${note}`,
        ...(others.length > 0 && { detail: others.join('; ') }),
        todo: 'repair that query, or resume it with `gregor jobs resume`',
        subjects: [{ type: 'jobs' }]
      }
    ]
  })
}

function rejections({ name, config, details: { tables } }: Query, figures: QueryFigures): Found[] {
  const isFinal = (cause: string): boolean => cause === 'late' && config?.kind === 'stream'
  // A discard takes all records, so those that a replay can save come first.
  const [cause] = figures.rejected.find(([one]) => !isFinal(one)) ?? figures.rejected[0] ?? []
  if (cause === undefined) return []
  const stale = tables ? `a rejected row of ${tables} leaves the earlier value of its key in use; ` : ''
  const remedy = rejectionRemedies[cause] ?? rejectionRemedies['unknown']
  return [
    {
      condition: 'query-rejects',
      title: `the result of query ${name} lacks ${count(figures.rejectedRecords, 'rejected record')}`,
      detail: `${causesText(figures)}; ${stale}see the topic ${name}.rejected`,
      todo: isFinal(cause)
        ? lateStreamAdvice(name)
        : `${remedy}; then run \`gregor sql replay ${name}\`, with --discard for the records that cannot be used`
    }
  ]
}

function badRecords({ name }: Query, { badRecords: records }: QueryFigures): Found[] {
  if (records === 0) return []
  return [
    {
      condition: 'query-rejects',
      title: `view ${name} uses NULL for ${count(records, 'record')} that it cannot read`,
      detail: "the input's column _error has the reasons",
      todo: rejectionRemedies['unreadable']!
    }
  ]
}

function failedRows({ name, details }: Query, { failedRows: rows }: QueryFigures): Found[] {
  const error = details['failedRowError']
  if (rows === 0) return []
  return [
    {
      condition: 'query-rows-fail',
      title: `query ${name} cannot compute ${count(rows, 'row')}`,
      detail: typeof error === 'string' ? error : `see the topic ${name}.rejected`,
      todo: `replace the query with one that cannot fail, for example with TRY(…); for a stream, accept the missing rows with \`gregor sql replay ${name} --discard\``
    }
  ]
}

function trimmedTable({ name, details: { trimmedTable: partitions } }: Query): Found[] {
  if (typeof partitions !== 'string') return []
  return [
    {
      condition: 'query-stale',
      title: `query ${name} still uses the rows that were deleted from the table ${partitions}`,
      detail: 'computing it again would lose what it has counted from expired input',
      todo: `to accept that loss, run \`gregor sql verify ${name} --repair --accept-loss\`; for a stream, run its statement with CREATE OR REPLACE … WITH (accept_loss = true)`
    }
  ]
}

function stuckWatermark({ name, details }: Query, { stuckSeconds }: QueryFigures): Found[] {
  if (stuckSeconds <= conditions['watermark-stuck'].threshold) return []
  return [
    {
      condition: 'watermark-stuck',
      title: `the watermark of stream ${name} has been stuck for ${count(Math.floor(stuckSeconds / 60), 'minute')}, so its results wait`,
      detail: String(details['watermarkStuckBy']),
      todo: "repair that input; for a partition that is silent on purpose, set the stream's `idle` option"
    }
  ]
}

const limitSettings = { memory: 'sql.state.max.bytes', disk: 'sql.state.disk.max.bytes' }

function largeState({ name }: Query, { state }: QueryFigures): Found[] {
  return state
    .filter(({ bytes, bytesMax = Infinity }) => bytes / bytesMax > conditions['query-state-large'].threshold)
    .map(({ medium, bytes, bytesMax }) => ({
      condition: 'query-state-large',
      key: `${name}/${medium}`,
      title: `the state of query ${name} takes ${sizeText(bytes)} of ${medium}, and its limit is ${sizeText(bytesMax!)}`,
      detail: 'a query stops at the limit',
      todo: `raise ${limitSettings[medium]}, or limit the state with a window or the \`retention\` option`
    }))
}
