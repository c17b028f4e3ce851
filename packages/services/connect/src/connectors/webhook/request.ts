import { createHash, createHmac } from 'node:crypto'
import { entryOf } from '@gregor/base'
import type { Delivery } from '@gregor/client'
import { jsonPrinter, type Schema, type Value } from '@gregor/data'
import type { Config, SinkRecord } from '../../kit/index.ts'
import { markedColumns } from '../../values/large-value-headers.ts'

/** Many servers reject a request whose headers exceed 8 KiB, and would also reject every retry. */
const HEADER_CHARACTERS_MAX = 2048

/** A small Avro record can expand to more JSON than fits in memory. It is then a bad record. */
const limitedJsonOf = jsonPrinter({ lengthMax: 256 << 20 })

export interface WebhookRequest {
  readonly headers: Readonly<Record<string, string>>
  readonly body: Uint8Array
}

/**
 * Returns a function that gives each record its `webhook-id`. An offset is used again in another cluster, in a topic
 * that was created again, and in a log that lost its end, so the id also depends on the topic's id and the record's
 * timestamp. Two connectors may send different bodies for one record, so it depends on the connector's name too.
 */
export function webhookIds(connector: string): (delivery: Delivery) => string {
  const scopes = new Map<string, string>()
  return ({ topic, topicId, partition, offset, timestamp }) => {
    const scope = entryOf(scopes, topicId, () =>
      createHash('sha256').update(`${topicId}:${connector}`).digest('hex').slice(0, 16)
    )
    // The Standard Webhooks specification forbids dots in an id, because they separate the signed parts.
    return `${topic.replaceAll('.', '%2E')}-${partition}-${offset}-${scope}${Math.max(0, timestamp).toString(16)}`
  }
}

/** Returns the parts of a record's request that are the same for every attempt. */
export function requestOf(record: SinkRecord, id: string): WebhookRequest {
  const { type, bytes: body } = contentOf(record.valueSchema, record.value)
  const headers: Record<string, string> = {
    'content-type': type,
    'content-length': String(body.length),
    'webhook-id': id,
    'kafka-topic': percentEncoded(Buffer.from(record.topic))
  }
  const key = record.key === null ? undefined : percentEncoded(contentOf(record.keySchema, record.key).bytes)
  if (key !== undefined && key.length <= HEADER_CHARACTERS_MAX) headers['kafka-key'] = key
  else if (key !== undefined) headers['kafka-key-omitted'] = 'true'
  for (const [header, columns] of markedColumns(record)) {
    const names = columns.map((name) => percentEncoded(Buffer.from(name))).join(',')
    headers[header.replace('__gregor.', 'gregor-')] = names.length <= HEADER_CHARACTERS_MAX ? names : '*'
  }
  return { headers, body }
}

function contentOf(schema: Schema | null, value: Value): { type: string; bytes: Uint8Array } {
  if (typeof value === 'string') return { type: 'text/plain; charset=utf-8', bytes: Buffer.from(value) }
  if (value instanceof Uint8Array && schema?.name === undefined && schema?.logical === undefined)
    return { type: 'application/octet-stream', bytes: value }
  return { type: 'application/json', bytes: Buffer.from(limitedJsonOf(schema, value)) }
}

const percentEncoded = (bytes: Uint8Array): string =>
  Buffer.from(bytes)
    .toString('latin1')
    .replaceAll(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)

/** Returns a function that adds the authorization header, the timestamp and the signature before each attempt. */
export function signer(config: Config): (request: WebhookRequest, nowMs: number) => WebhookRequest {
  const keys = ['webhook.secret', 'webhook.secret.previous'].flatMap((name) => {
    const secret = config.optional(name)?.trim()
    return secret ? [Buffer.from(secret.replace(/^whsec_/, ''), 'base64')] : []
  })
  const authorization = config.optional('webhook.authorization')?.trim()
  const common = {
    'user-agent': 'gregor-webhook-sink',
    ...(authorization ? { [config.string('webhook.authorization.header')]: authorization } : {})
  }
  return ({ headers, body }, nowMs) => {
    const timestamp = String(Math.floor(nowMs / 1000))
    const signed: Record<string, string> = { ...common, ...headers, 'webhook-timestamp': timestamp }
    const signatureOf = (key: Buffer): string =>
      `v1,${createHmac('sha256', key).update(`${headers['webhook-id']}.${timestamp}.`).update(body).digest('base64')}`
    if (keys.length > 0) signed['webhook-signature'] = keys.map(signatureOf).join(' ')
    return { headers: signed, body }
  }
}
