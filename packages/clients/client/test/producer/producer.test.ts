import { setImmediate as nextTick } from 'node:timers/promises'
import { beforeAll, describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import {
  ApiKey,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  prepareZstd,
  readBatchHeader,
  recordsOf
} from '@gregor/protocol'
import type { ProduceRequest } from '@gregor/protocol/messages/produce'
import { Cluster } from '../../src/cluster.ts'
import type { Connection } from '../../src/connection.ts'
import type { ClientContext } from '../../src/context.ts'
import { KafkaError } from '../../src/errors.ts'
import { Producer, type ProducerOptions } from '../../src/producer/producer.ts'

beforeAll(() => prepareZstd())

interface Attempt {
  readonly partition: number
  readonly sequence: number
  readonly values: string[]
  readonly codec: number
}

/** An error code rejects the batch. 'lose' writes the batch but drops the response. */
type Fault = number | 'lose' | undefined

/** A producer for topic `t` with two partitions. The broker checks sequence numbers as Kafka does. */
function setUp(
  options: ProducerOptions = {},
  faultOf: (attempt: Attempt) => Fault | Promise<Fault> = () => undefined,
  idErrors: number[] = []
) {
  const logs: string[][] = [[], []]
  const recent: number[][] = [[], []]
  const attempts: Attempt[] = []
  const written: [records: number, baseOffset: number][] = []
  const pauses: number[] = []
  let nowMs = 0
  const append = ({ partition, sequence, values }: Attempt) => {
    const log = logs[partition]!
    if (recent[partition]!.slice(-5).includes(sequence)) return { baseOffset: sequence }
    if (sequence >= 0 && log.length > 0 && sequence !== log.length)
      return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER }
    if (sequence >= 0) recent[partition]!.push(sequence)
    return { baseOffset: log.push(...values) - values.length }
  }
  const produce = async ({ topicData }: ProduceRequest) => {
    const { index: partition, records } = topicData[0]!.partitionData[0]!
    const { baseSequence: sequence, attributes } = readBatchHeader(records!)
    const values = Array.from(recordsOf(records!, { decompressedBytesMax: 1 << 20 }), ({ value }) => String(value)[0]!)
    const attempt = { partition, sequence, values, codec: compressionOf(attributes) }
    attempts.push(attempt)
    const fault = await faultOf(attempt)
    const result = typeof fault === 'number' ? { errorCode: fault } : append(attempt)
    if (fault === 'lose') throw new KafkaError('the connection was closed')
    const defaults = { errorCode: ErrorCode.NONE, logAppendTimeMs: -1, recordErrors: [] }
    return { responses: [{ partitionResponses: [{ ...defaults, ...result }] }] }
  }
  const brokers = [{ nodeId: 1, host: 'broker', port: 1 }]
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, leaderId: 1 }))
  const request = async ({ key }: { key: number }, message: ProduceRequest) => {
    if (key === ApiKey.Metadata) return { brokers, topics: [{ name: 't', partitions }] }
    if (key === ApiKey.Produce) return produce(message)
    return { errorCode: idErrors.shift() ?? ErrorCode.NONE, producerId: 5, producerEpoch: 0 }
  }
  const context = {
    cluster: new Cluster({ bootstrap: brokers, dial: async () => ({ open: true, request }) as unknown as Connection }),
    clock: { monotonicMs: () => nowMs },
    pause: async (delayMs: number) => void pauses.push((nowMs += delayMs))
  } as unknown as ClientContext
  const producer = new Producer(context, {
    batchBytesMax: 1000,
    onWritten: (_, records, baseOffset) => written.push([records, baseOffset]),
    ...options
  })
  /** Appends one record per letter. An uppercase letter produces a record that fills a whole batch. */
  const add = (letters: string, partition = 0) => {
    for (const letter of letters) producer.append('t', partition, recordOf(letter))
  }
  const write = (letters: string) => {
    add(letters)
    return producer.flush()
  }
  const send = (letters: string) =>
    producer.send(Array.from(letters, (letter) => ({ topic: 't', partition: 0, ...recordOf(letter) })))
  const sent = () => attempts.map(({ values }) => values.join(''))
  return { producer, add, write, send, sent, logs, attempts, written, pauses }
}

const recordOf = (letter: string) => ({
  key: null,
  value: Buffer.from(letter < 'a' ? letter.repeat(600) : letter),
  timestamp: 0
})

/** The broker holds each request until the test calls `respond` with its index. */
function withHeldResponses() {
  const held: ((fault: Fault) => void)[] = []
  const respond = (index: number, fault?: Fault) => {
    held[index]!(fault)
    return nextTick()
  }
  return { ...setUp({}, () => new Promise((resolve) => held.push(resolve))), respond }
}

describe('getting a producer id', () => {
  test('is retried while the broker has no producer ids available', async () => {
    const { write, written, pauses } = setUp({}, undefined, [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS])
    await write('a')
    expect(written).toEqual([[1, 0]])
    expect(pauses).toHaveLength(1)
  })

  test('fails after the retry timeout', async () => {
    const codes = Array.from({ length: 1000 }, () => ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    await expect(setUp({}, undefined, codes).write('a')).rejects.toThrow(
      'cannot get a producer id: The coordinator is loading its state'
    )
  })

  test('fails immediately on an error that is not retriable', async () => {
    const { write, pauses } = setUp({}, undefined, [ErrorCode.CLUSTER_AUTHORIZATION_FAILED])
    await expect(write('a')).rejects.toThrow('CLUSTER_AUTHORIZATION_FAILED')
    expect(pauses).toHaveLength(0)
  })
})

describe('Producer.append', () => {
  test('batches the records that arrive while a request is in flight', async () => {
    const { producer, add, sent, respond } = withHeldResponses()
    add('a')
    add('x', 1)
    await producer.ready()
    await nextTick()
    for (const letter of 'bc') {
      add(letter)
      await producer.ready()
    }
    const flushed = producer.flush()
    await nextTick()
    expect(sent()).toEqual(['a', 'x'])
    await respond(0)
    expect(sent()).toEqual(['a', 'x', 'bc'])
    await Promise.all([respond(1), respond(2), flushed])
  })

  test('once the first batch is acknowledged, the producer pipelines up to five full batches and holds back the final batch', async () => {
    const { write, sent, respond, logs } = withHeldResponses()
    const flushed = write('ABCDEFGH')
    await nextTick()
    expect(sent().join('')).toBe('A')
    await respond(0)
    expect(sent().join('')).toBe('ABCDEF')
    for (const index of [1, 2, 3, 4, 5]) await respond(index)
    expect(sent().join('')).toBe('ABCDEFG')
    await respond(6)
    await Promise.all([respond(7), flushed])
    expect([sent().join(''), logs[0]!.join('')]).toEqual(['ABCDEFGH', 'ABCDEFGH'])
  })

  test('splits an oversized batch and preserves the record order and the sequence numbers', async () => {
    const { write, attempts, written } = setUp({}, ({ values }) =>
      values.length > 2 ? ErrorCode.MESSAGE_TOO_LARGE : undefined
    )
    await write('abcde')
    const accepted = attempts.filter(({ values }) => values.length <= 2)
    expect(accepted.map(({ sequence, values }) => `${sequence}: ${values.join(' ')}`)).toEqual([
      '0: a b',
      '2: c',
      '3: d e'
    ])
    expect(written.map(([, baseOffset]) => baseOffset)).toEqual([0, 2, 3])
  })

  test('writes each record once and in order despite errors and lost responses', async () => {
    const faults = fc.constantFrom<Fault>(undefined, undefined, ErrorCode.NOT_ENOUGH_REPLICAS, 'lose')
    const letters = 'AaBbcCDdEFGeHIJfK'
    await fc.assert(
      fc.asyncProperty(fc.array(faults, { maxLength: 40, size: 'max' }), async (script) => {
        let next = 0
        const { write, logs, written } = setUp({}, () => script[next++])
        await write(letters)
        expect(logs[0]!.join('')).toBe(letters)
        expect(written.map(([, baseOffset]) => baseOffset)).toEqual([0, 2, 5, 6, 8, 9, 10, 12, 13, 14, 16])
      })
    )
  })

  test('writes nothing after a rejected batch', async () => {
    const { write, logs } = setUp({}, ({ values }) => (values[0] === 'B' ? ErrorCode.INVALID_RECORD : undefined))
    await expect(write('ABCDE')).rejects.toMatchObject({ code: ErrorCode.INVALID_RECORD, retriable: false })
    expect(logs[0]).toEqual(['A'])
  })

  test('reports a failure only after the requests for other partitions have finished', async () => {
    const { producer, add, write, sent, respond } = withHeldResponses()
    add('a')
    add('b', 1)
    await producer.ready()
    await nextTick()
    let hasFailed = false
    const flushed = write('n')
    flushed.catch(() => (hasFailed = true))
    await respond(0, ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    expect(hasFailed).toBe(false)
    await respond(1)
    await expect(flushed).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
    await expect(producer.failed).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
    expect(sent()).toEqual(['a', 'b'])
  })

  test('does not resend a batch with acks=1 if the response is lost', async () => {
    const { write, logs } = setUp({ acks: 1 }, () => 'lose')
    await expect(write('a')).rejects.toThrow('the connection was closed')
    expect(logs[0]).toEqual(['a'])
  })
})

describe('Producer.send', () => {
  test('fails only the rejected record and writes the others in order', async () => {
    const { send, logs } = setUp({}, ({ values }) => (values.includes('x') ? ErrorCode.INVALID_RECORD : undefined))
    expect(await send('AxBC')).toMatchObject([
      { offset: 0 },
      { error: { code: ErrorCode.INVALID_RECORD } },
      { offset: 1 },
      { offset: 2 }
    ])
    expect(logs[0]!.join('')).toBe('ABC')
  })

  test('tries each fallback codec in turn if a record is too large', async () => {
    const { NONE, ZSTD, GZIP } = CompressionCodec
    const { send, attempts } = setUp({ fallbackCompression: [ZSTD, GZIP] }, ({ codec }) =>
      codec === GZIP ? undefined : ErrorCode.MESSAGE_TOO_LARGE
    )
    expect(await send('A')).toMatchObject([{ offset: 0 }])
    expect(attempts.map(({ codec }) => codec)).toEqual([NONE, ZSTD, GZIP])
  })
})
