import { err, ok, type Result } from '@gregor/base'
import type { SchemaTag } from '@gregor/data'
import { type KafkaRecord, prepareZstd, ProtocolError } from '@gregor/protocol'
import type { Filter } from '../filter/condition.ts'
import type { OpenedRecord, ReadAs, SaveFormat, ScanOrder } from '../responses.ts'
import type { Sifted } from '../read/scan.ts'
import type { Slice } from '../read/slices.ts'
import { createDecoder, type Decode, type Side } from './decode.ts'
import { compileFilter } from './filter.ts'
import { openRecord } from './open.ts'
import { savedLine } from './saved-line.ts'
import { type KnownSchemas, SchemaDecoder } from './schema-decoder.ts'
import { batchesIn, recordsIn, rowOf, sift } from './sift.ts'

export type Job =
  | { readonly kind: 'sift'; readonly filter: Filter; readonly order: ScanOrder; readonly rowsMax: number }
  | { readonly kind: 'save'; readonly filter: Filter; readonly topic: string; readonly format: SaveFormat }
  | { readonly kind: 'open' }
  | { readonly kind: 'copy' }

export type RawRecord = Pick<KafkaRecord, 'key' | 'value' | 'headers'>

/** `open` and `copy` return the first record of the slice, if there is one. */
export interface JobResults {
  readonly sift: Sifted
  readonly save: Sifted<string>
  readonly open: OpenedRecord | undefined
  readonly copy: RawRecord | undefined
}

export interface Task {
  readonly job: Job
  readonly slice: Slice
  readonly readAs: Readonly<Record<Side, ReadAs>>
  readonly schemas: KnownSchemas
  readonly batchBytesMax: number
}

export interface Done {
  readonly result: Result<JobResults[Job['kind']], string>
  /** The schemas that the worker does not have, but needs in order to produce a better result. */
  readonly wanted: readonly SchemaTag[]
}

/** These limits bound the text that one task returns, however well a batch was compressed. */
const saving = { order: 'oldest', rowsMax: 5000, matchedBytesMax: 1 << 20 } as const

/** Decoding must run in the worker, because a producer can write records that take a long time to decode. */
export async function runTask(task: Task): Promise<Done> {
  await prepareZstd()
  const schemas = await SchemaDecoder.open(task.schemas)
  try {
    return { result: runJob(task, schemas), wanted: schemas.wanted }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return { result: err(`The record cannot be opened here: ${error.message}. Try \`gregor consume\`.`), wanted: [] }
  }
}

function runJob(task: Task, schemas: SchemaDecoder): Done['result'] {
  const { job, slice, readAs, batchBytesMax } = task
  const decode = createDecoder(readAs, (data, header) => schemas.decode(data, header, 'display'))
  if ('filter' in job) {
    const matches = compileFilter(job.filter, decode, readAs.key)
    if (!matches.ok) return matches
    const options = { batchBytesMax, matches: matches.value }
    return job.kind === 'sift'
      ? ok(sift(slice, { ...job, ...options, render: (partition, record) => rowOf(partition, record, decode) }))
      : ok(
          sift(slice, {
            ...saving,
            ...options,
            render: (partition, record) => savedLine({ ...job, partition }, record, decode)
          })
        )
  }
  const [batch] = batchesIn(slice)
  const [record] = batch === undefined ? [] : recordsIn(slice, batch, batchBytesMax).records
  if (record === undefined) return ok(undefined)
  if (job.kind === 'copy') return ok({ key: record.key, value: record.value, headers: record.headers })
  return ok(openRecord(slice.span.partition, record, decode, exactDecoder(readAs, schemas)))
}

/** Returns a decoder whose output can be encoded back into the same bytes, which text with invalid bytes cannot. */
function exactDecoder({ key, value }: Task['readAs'], schemas: SchemaDecoder): Decode {
  const exact = (readAs: ReadAs): ReadAs => (readAs === 'text' ? 'auto' : readAs)
  return createDecoder({ key: exact(key), value: exact(value) }, (data, header) => schemas.decode(data, header, 'form'))
}
