import type { Value } from '@gregor/data'
import { crc32c } from '@gregor/protocol'
import { FileWriter } from '../../../../src/connectors/file-sink/file-writer.ts'
import { confluentKeys } from '../../../../src/connectors/file-sink/confluent-keys.ts'
import { confluentSettings } from '../../../../src/connectors/file-sink/confluent-settings.ts'
import { fileKeys, fileSettings } from '../../../../src/connectors/file-sink/keys.ts'
import type { Chunk, Spool, Target } from '../../../../src/connectors/file-sink/ports.ts'
import { Config, type SinkContext, type SinkRecord } from '../../../../src/kit/index.ts'

import { writeHalving } from '../../../../src/runtime/sink/halving.ts'

export const NOON = Date.parse('2026-03-28T12:00:00Z')

export const recordOf = (offset: number, more: Partial<SinkRecord> = {}, partition = 0): SinkRecord => ({
  topic: 'orders',
  timestamp: NOON,
  keySchema: null,
  key: null,
  valueSchema: null,
  value: new Map<Value, Value>([['n', offset]]),
  origin: { topic: 'orders', partition, offset },
  ...more
})

export const recordsOf = (from: number, to: number, partition = 0): SinkRecord[] =>
  Array.from({ length: to - from }, (_, at) => recordOf(from + at, {}, partition))

async function bytesOf(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for await (const part of chunks) parts.push(part)
  return Buffer.concat(parts)
}

const memorySpool = (tag: string): Spool => ({
  tag,
  relieve: async () => {},
  close: async () => {},
  create() {
    const chunks: Chunk[] = []
    return {
      append: (chunk) => void chunks.push(chunk),
      async *chunks() {
        yield* chunks
      },
      async store(parts) {
        const bytes = await bytesOf(parts)
        async function* read() {
          yield bytes
        }
        return { sizeBytes: bytes.length, crc32c: crc32c(bytes), chunks: read }
      },
      remove: async () => {}
    }
  }
})

export interface TaskOptions {
  /** Called before and after each change of the state or the target. It can throw or wait. */
  readonly onStep?: () => void | Promise<void>
  readonly partitions?: number
  readonly committed?: number
  readonly topicId?: string
  readonly id?: string
}

/**
 * Holds everything that outlives a task: the state, the files and the clock. Starting a task fences the previous one.
 */
export class World {
  readonly state = new Map<string, string>()
  readonly files = new Map<string, Buffer>()
  readonly temporary = new Set<string>()
  readonly rejected: string[] = []
  readonly details: Record<string, unknown> = {}
  nowMs = NOON
  commits = 0
  #epoch = 0

  /** The field `n` of the records in each JSON file. */
  get numbers(): Record<string, number[]> {
    const numbersOf = (bytes: Buffer) =>
      bytes
        .toString()
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).n)
    return Object.fromEntries([...this.files].map(([path, bytes]) => [path, numbersOf(bytes)]))
  }

  /** A config that contains `flush.size` is treated as a config for Confluent's connector. */
  async start(given: Record<string, string>, options: TaskOptions = {}) {
    const { onStep, partitions = 1, committed, topicId = 'first', id = 'first' } = options
    const epoch = ++this.#epoch
    const [keys, settingsOf] =
      'flush.size' in given ? [confluentKeys, confluentSettings] : [fileKeys('json'), fileSettings]
    const context = {
      id,
      stopping: new AbortController().signal,
      clock: { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs },
      report: (details) => void Object.assign(this.details, details),

      state: {
        get: (key) => this.state.get(key),
        put: async (entries) => {
          await onStep?.()
          if (epoch !== this.#epoch) throw new Error('fenced')
          for (const [key, value] of entries) this.state.set(key, value!)
          this.commits++
          await onStep?.()
        }
      }
    } satisfies Partial<SinkContext> as unknown as SinkContext
    const settings = settingsOf(new Config(new Map(Object.entries(given)), keys))
    const writer = new FileWriter(context, settings, memorySpool(`task${epoch}`), async () => this.#target(onStep))
    const [position] = await writer.assign(
      Array.from({ length: partitions }, (_, partition) => ({ topic: 'orders', partition, topicId })),
      committed === undefined ? [] : [{ topic: 'orders', partition: 0, offset: committed }]
    )
    /**
     * Returns the durable offsets. `end` is the next offset of partition 0, if that differs from the offset after the
     * last record.
     */
    const write = async (records: readonly SinkRecord[] = [], end?: number): Promise<number[]> => {
      const ends = new Map(records.map(({ origin }) => [origin.partition, { ...origin, offset: origin.offset + 1 }]))
      if (end !== undefined) ends.set(0, { topic: 'orders', partition: 0, offset: end })
      const durable: number[] = []
      await writeHalving(
        { records, ends: [...ends.values()] },
        {
          write: async (batch) => void durable.push(...(await writer.write(batch)).map(({ offset }) => offset)),
          reject: async (_, error) => void this.rejected.push(error.message)
        }
      )
      return durable
    }
    return { position: position?.offset ?? committed ?? 0, write, writer }
  }

  #target(onStep: TaskOptions['onStep']): Target {
    const { files, temporary } = this
    return {
      concurrency: 1,
      sizeOf: async (path) => files.get(path)?.length,
      async *read(path) {
        yield files.get(path)!
      },
      async create(path, file, tag) {
        temporary.add(path + tag)
        await onStep?.()
        const bytes = await bytesOf(file.chunks())
        const isNew = !files.has(path)
        if (isNew) files.set(path, bytes)
        temporary.delete(path + tag)
        await onStep?.()
        return isNew
      },
      discard: async (path, tag) => void temporary.delete(path + tag),
      close: async () => {}
    }
  }
}
