import { groupBy } from '@gregor/base'
import { schemaHeaderOf } from '@gregor/data'
import { HttpError, type HttpRequest } from '@gregor/http'
import type { RecordMetadata } from '@gregor/client'
import { restErrorOf } from '../errors.ts'
import { Encoder } from '../schemas/encoder.ts'
import type { TopicWriter } from '../writing/topic-writer.ts'
import type { RecordRequest } from './record-request.ts'

interface Encoded {
  readonly bytes: Buffer | null
  /** The response fields that describe this key or value, other than its size. */
  readonly facts: object
}

/** A record that is being processed. If one step fails, the remaining steps skip the record. */
interface Job {
  record?: RecordRequest
  key?: Encoded
  value?: Encoded
  outcome?: object | HttpError
}

/** Writes records. Each one succeeds or fails independently. Returns a receipt or an error per record, in order. */
export async function produceEach(
  request: HttpRequest,
  writer: TopicWriter,
  parsers: readonly (() => RecordRequest)[]
): Promise<(object | HttpError)[]> {
  const jobs = parsers.map(jobOf)
  await encode(request, jobs, 'key')
  await encode(request, jobs, 'value')
  const ready = jobs.filter(isPending)
  const results = await writer.write(
    ready.map(({ record, key, value }) => ({ ...record, key: key?.bytes ?? null, value: value?.bytes ?? null }))
  )
  for (const [index, job] of ready.entries()) {
    const result = results[index]!
    job.outcome = 'error' in result ? result.error : receiptOf(request, job, result)
  }
  return jobs.map(({ outcome }) => outcome!)
}

const isPending = ({ outcome }: Job): boolean => outcome === undefined

function jobOf(parse: () => RecordRequest): Job {
  try {
    return { record: parse() }
  } catch (error) {
    return { outcome: restErrorOf(error) }
  }
}

/** Records that use the same schema are encoded together. */
async function encode(request: HttpRequest, jobs: readonly Job[], field: 'key' | 'value'): Promise<void> {
  const withSchema = []
  for (const job of jobs.filter(isPending)) {
    const data = job.record?.[field]
    if (data === undefined) continue
    if ('choice' in data) withSchema.push({ job, ...data })
    else job[field] = { bytes: data.bytes, facts: { type: data.type } }
  }
  for (const alike of groupBy(withSchema, ({ choice }) => JSON.stringify(choice)).values()) {
    try {
      const encoder = await Encoder.find(request, alike[0]!.choice)
      const results = await encoder.encode(
        alike.map(({ job, text }) => ({ text, header: schemaHeaderOf(job.record!, field) })),
        () => `"${field}.data"`,
        { isStandardJson: true }
      )
      for (const [index, bytes] of results.entries())
        if (bytes instanceof HttpError) alike[index]!.job.outcome = bytes
        else alike[index]!.job[field] = { bytes, facts: factsOf(encoder) }
    } catch (error) {
      for (const { job } of alike) job.outcome = restErrorOf(error)
    }
  }
}

function factsOf({ schema: { source, subject, id, version } }: Encoder): object {
  return { type: source.type === 'JSON' ? 'JSONSCHEMA' : source.type, subject, schema_id: id, schema_version: version }
}

function receiptOf({ param }: HttpRequest, { key, value }: Job, written: RecordMetadata): object {
  const described = (data?: Encoded) => data && { ...data.facts, size: data.bytes?.length ?? 0 }
  return {
    cluster_id: param('cluster'),
    topic_name: param('topic'),
    partition_id: written.partition,
    offset: written.offset,
    timestamp: new Date(written.timestamp).toISOString(),
    key: described(key),
    value: described(value)
  }
}
