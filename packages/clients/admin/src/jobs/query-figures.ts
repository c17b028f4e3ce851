import type { JobStatus } from './status.ts'

/** A query's details have the number of rejected records of each cause under this prefix. */
export const REJECTED_PREFIX = 'rejected.'

/** What to do about the rejected records of each cause before they are replayed. */
export const rejectionRemedies: Readonly<Record<string, string>> = {
  unreadable: 'give the topic columns that fit with CREATE TABLE or a schema, and replace the query',
  expression: 'replace the query with one whose expressions cannot fail, for example with TRY(…)',
  'no-time': 'replace the query with one that has an event time for every record',
  'no-key': 'make the producer write keys',
  'too-large': 'raise max.message.bytes of the output topic',
  late: "raise the view's `retention`",
  rebuild: 'replace the stream with one that accepts them',
  incomplete: 'make the source send complete rows',
  unknown: 'read the reasons in the headers of the rejected records'
}

/** A replay cannot help with the late records of a stream. */
export const lateStreamAdvice = (name: string): string =>
  `raise \`lateness\` for future records, and discard the late ones with \`gregor sql replay ${name} --discard\`, because a stream cannot reopen a window`

export interface StateSize {
  readonly medium: 'memory' | 'disk'
  readonly bytes: number
  readonly bytesMax: number | undefined
}

export interface QueryFigures {
  readonly rejectedRecords: number
  /** The causes that have records, the most frequent first. */
  readonly rejected: readonly (readonly [cause: string, records: number])[]
  /** The records that a refreshed view has read as NULL, because it cannot decode them. */
  readonly badRecords: number
  readonly failedRows: number
  readonly stuckSeconds: number
  readonly state: readonly StateSize[]
}

/** Reads the details of a continuous query. Returns undefined for other jobs, and if the figures are not known. */
export function queryFigures({ details }: Pick<JobStatus, 'details'>): QueryFigures | undefined {
  const numberAt = (key: string): number | undefined => (typeof details[key] === 'number' ? details[key] : undefined)
  const badRecords = numberAt('badRecords')
  const rejectedRecords = numberAt('rejectedRecords') ?? (badRecords === undefined ? undefined : 0)
  if (rejectedRecords === undefined) return undefined
  const known = Object.keys(details)
    .filter((key) => key.startsWith(REJECTED_PREFIX))
    .map((key) => [key.slice(REJECTED_PREFIX.length), numberAt(key) ?? 0] as const)
  const unknown = known.reduce((rest, [, records]) => rest - records, rejectedRecords)
  const sizeOf = (medium: StateSize['medium'], key: string): StateSize[] => {
    const bytes = numberAt(key)
    return bytes === undefined ? [] : [{ medium, bytes, bytesMax: numberAt(`${key}Max`) }]
  }
  return {
    rejectedRecords,
    rejected: [...known, ['unknown', unknown] as const]
      .filter(([, records]) => records > 0)
      .sort((a, b) => b[1] - a[1]),
    badRecords: badRecords ?? 0,
    failedRows: numberAt('failedRows') ?? 0,
    stuckSeconds: numberAt('watermarkStuckSeconds') ?? 0,
    state: [...sizeOf('memory', 'stateBytes'), ...sizeOf('disk', 'stateDiskBytes')]
  }
}

/** For example `3 late, 1 unreadable`. */
export const causesText = ({ rejected }: QueryFigures): string =>
  rejected.map(([cause, records]) => `${records} ${cause}`).join(', ')
