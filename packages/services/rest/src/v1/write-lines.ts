import { yieldToEventLoop } from '@gregor/base'
import { count } from '@gregor/base/format'
import { holdBack, linesOf, LongLineError, type RecordMetadata } from '@gregor/client'
import { isJsonObject, printJson } from '@gregor/data'
import { type HttpResponse, errorBody, HttpError, type HttpRequest, json, jsonCost } from '@gregor/http'
import { concurrencyLimit } from '../concurrency-limit.ts'
import { errors, RestCode, restErrorOf } from '../errors.ts'
import { countedStream, RECORD_BYTES } from '../input/counted-stream.ts'
import { Fields, parsed, requireJson } from '../input/fields.ts'
import type { OutgoingRecord, TopicWriter } from '../writing/topic-writer.ts'
import type { LineEncoder, LineRecord } from './line-encoder.ts'

/** A body within these limits is fully validated before the first record is written. */
const holdLimits = { bytesMax: 1 << 20, quietMs: 100 }
const LINES_PER_TURN = 1000
const BUFFER_OBJECT_BYTES = 128
/** A body below this size uses about as much memory as its connection, so it does not count toward the upload limit. */
const UPLOAD_BYTES_MIN = 64 << 10
const countUpload = concurrencyLimit(32, 'large line uploads')

const writtenFields = ['key', 'keySchema', 'value', 'valueSchema', 'headers', 'partition', 'timestamp']
/** These fields appear in the output of a read, so they are accepted but ignored. */
const ignoredFields = ['topic', 'offset', 'id']

interface LineWriting {
  readonly writer: TopicWriter
  readonly encoder: LineEncoder
  /** Defaults for the fields that a line does not set. */
  readonly common: Omit<OutgoingRecord, 'value'>
  /** Whether each line is just a value or a complete record. Complete records use the same format as read responses. */
  readonly lines: 'values' | 'records'
}

interface Block {
  readonly records: readonly LineRecord[]
  readonly bytes: number
  /** The memory that is reserved for the records. */
  readonly cost: number
}

/**
 * Produces the lines of an unbounded request body to the topic as they arrive. If an error occurs, the response lists
 * the lines that were not written.
 */
export async function writeLines(request: HttpRequest, writing: LineWriting): Promise<HttpResponse> {
  if (Number(request.headers['content-length'] ?? Infinity) >= UPLOAD_BYTES_MIN) countUpload(request)
  const tally = new Tally()
  const rejected: { readonly line: number; readonly error: HttpError }[] = []
  let nextLine = 1
  try {
    const blocks = holdBack(blocksOf(request, writing), ({ bytes }) => bytes, {
      ...holdLimits,
      pause: request.session.pause
    })
    for await (const { records, cost } of blocks) {
      for (const [index, result] of (await writing.writer.write(records)).entries())
        if ('error' in result) rejected.push({ line: records[index]!.line, ...result })
        else tally.add(result)
      request.memory.release(cost)
      nextLine = records.at(-1)!.line + 1
      if (rejected[0] !== undefined) throw inLine(rejected[0].line, rejected[0].error)
    }
    return json(tally.summary)
  } catch (cause) {
    const error = restErrorOf(cause)
    const { summary } = tally
    const message = `${error.message} (${count(summary.records, 'record')} written)`
    const failedLines = rejected.map(({ line }) => line)
    return json({ ...errorBody(error), message, ...summary, failedLines, nextLine }, error)
  }
}

const inLine = (line: number, error: HttpError): HttpError =>
  new HttpError(error.status, `Line ${line}: ${error.message}`, error)

async function* blocksOf(request: HttpRequest, writing: LineWriting): AsyncGenerator<Block> {
  // The key and headers from the URL are added to every record.
  const commonBytes = request.url.length
  const blockLines = Math.min(LINES_PER_TURN, Math.ceil(holdLimits.bytesMax / commonBytes))
  let line = 0
  for await (const lines of linesIn(request, writing.writer.recordBytesMax)) {
    for (let at = 0; at < lines.length; at += blockLines) {
      const some = lines.slice(at, at + blockLines)
      const bytes = some.reduce((sum, { length }) => sum + length + commonBytes, 0)
      const cost = some.reduce((sum, text) => sum + RECORD_BYTES + (isParsed(writing) ? jsonCost(text) : 0), bytes)
      await request.memory.take(cost)
      const records = some.flatMap((text) => recordOf(text, ++line, writing) ?? [])
      if (records.length > 0) yield { records: await writing.encoder.encode(records), bytes, cost }
      else request.memory.release(cost)
      await yieldToEventLoop(request.node)
    }
  }
}

/** All lines of a chunk are cut out at once, and each becomes a buffer object. */
function splitCost(chunk: Buffer): number {
  let cost = chunk.length
  for (let at = chunk.indexOf(0x0a); at >= 0; at = chunk.indexOf(0x0a, at + 1)) cost += BUFFER_OBJECT_BYTES
  return cost
}

async function* linesIn(request: HttpRequest, bytesMax: number): AsyncGenerator<readonly Buffer[]> {
  try {
    yield* countedStream(request, (chunks) => linesOf(chunks, bytesMax), splitCost)
  } catch (error) {
    if (error instanceof LongLineError)
      throw errors.tooLarge(`In the body, ${error.message}. Raise the topic's max.message.bytes.`)
    throw error instanceof HttpError ? error : errors.malformed(restErrorOf(error).message)
  }
}

/** A plain value is stored as it is, so it only has to be checked. */
const isParsed = ({ lines, encoder }: LineWriting): boolean => lines === 'records' || encoder.encodesAllValues

/** Returns undefined for an empty line. */
function recordOf(text: Buffer, line: number, writing: LineWriting): LineRecord | undefined {
  const { common, lines, encoder } = writing
  if (text.every((byte) => byte === 0x20)) return undefined
  if (!isParsed(writing)) {
    requireJson(text, `Line ${line}`)
    return { ...common, value: text, line, pending: {} }
  }
  const document = parsed(text, `Line ${line}`)
  if (lines === 'values') return { ...common, value: text, line, pending: { value: { json: document } } }
  const fields = new Fields(document, RestCode.malformed, `line ${line}`)
  fields.only([...writtenFields, ...ignoredFields])
  const pending = { key: encoder.pendingIn(fields, 'key'), value: encoder.pendingIn(fields, 'value') }
  const headers = (fields.objects('headers') ?? []).map((header) => ({
    key: header.text('key') ?? header.missing('key'),
    value: bytesIn(header, 'value')
  }))
  return {
    key: pending.key ? null : (bytesIn(fields, 'key') ?? common.key),
    value: pending.value ? null : bytesIn(fields, 'value'),
    headers: [...(common.headers ?? []), ...headers],
    partition: fields.integer('partition') ?? common.partition,
    timestamp: fields.long('timestamp') ?? common.timestamp,
    line,
    pending
  }
}

/** Encodes a string as UTF-8 and decodes `{"base64": …}`. Any other value is stored as JSON text. */
function bytesIn(fields: Fields, name: string): Buffer | null {
  const value = fields.json(name)
  if (value === undefined) return null
  const bytes = isJsonObject(value) && value.size === 1 ? fields.object(name)?.base64('base64') : undefined
  return bytes ?? Buffer.from(typeof value === 'string' ? fields.text(name)! : printJson(value))
}

class Tally {
  readonly #partitions = new Map<
    number,
    { partition: number; records: number; firstOffset: number; lastOffset: number }
  >()

  add({ partition, offset }: RecordMetadata): void {
    const { records = 0, firstOffset = offset } = this.#partitions.get(partition) ?? {}
    this.#partitions.set(partition, { partition, records: records + 1, firstOffset, lastOffset: offset })
  }

  get summary(): { readonly records: number; readonly partitions: readonly object[] } {
    const partitions = [...this.#partitions.values()].sort((a, b) => a.partition - b.partition)
    return { records: partitions.reduce((sum, { records }) => sum + records, 0), partitions }
  }
}
