import { setTimeout as pause } from 'node:timers/promises'
import kafkajs, { type Kafka } from 'kafkajs'
import { startTailReader } from './reader.ts'

/** Writers and readers that run until they are stopped. */
export interface Load {
  readonly partitions: number
  /** Values whose write was acknowledged by all in-sync replicas. */
  readonly acknowledged: ReadonlyMap<string, true>
  /** All values that were sent, in send order. */
  readonly sent: readonly string[]
  /** The positions (`partition/offset`) of the records that have been read. */
  readonly consumed: ReadonlySet<string>
  /** The longest gap between acknowledged writes. */
  readonly pauseMs: number
  /** Sends that failed despite the client's retries. */
  readonly failures: readonly string[]
  /** Makes each writer pause between its batches from now on, which saves CPU time while a test only waits. */
  slowDown(): void
  /** Stops the writers. The readers continue. */
  stopWriting(): Promise<void>
  stop(): Promise<void>
}

const batchSize = 10
const partitions = 6
const SLOW_PAUSE_MS = 100

/**
 * Starts three idempotent writers, plus readers for all partitions. Each writer has its own keys and keeps one batch in
 * flight.
 *
 * Each send targets one partition, to avoid a bug in kafkajs 2.2.4. If a send spans several brokers and a leader dies
 * during the send, the retry omits any partition whose new leader has already responded. The send still reports
 * success.
 */
export function startLoad(kafka: Kafka, layout: Parameters<typeof startTailReader>[0], topic: string): Load {
  const acknowledged = new Map<string, true>()
  const sent: string[] = []
  const failures: string[] = []
  const life = { running: true, isSlow: false, acknowledgedMs: performance.now(), pauseMs: 0 }

  async function write(writer: number): Promise<void> {
    const producer = kafka.producer({
      idempotent: true,
      maxInFlightRequests: 1,
      createPartitioner: kafkajs.Partitioners.DefaultPartitioner
    })
    await producer.connect()
    for (let round = 0; life.running; round++) {
      const values = Array.from({ length: batchSize }, (_, index) => `${writer}-${round}-${index}`)
      const partition = round % partitions
      sent.push(...values)
      try {
        await producer.send({
          topic,
          acks: -1,
          messages: values.map((value, index) => ({ key: `${writer}-${partition}-${index}`, value, partition }))
        })
        for (const value of values) acknowledged.set(value, true)
        const nowMs = performance.now()
        life.pauseMs = Math.max(life.pauseMs, nowMs - life.acknowledgedMs)
        life.acknowledgedMs = nowMs
      } catch (error) {
        failures.push(`${(error as Error).name}: ${(error as Error).message}`)
        await pause(50)
      }
      if (life.isSlow) await pause(SLOW_PAUSE_MS)
    }
    await producer.disconnect()
  }

  const reader = startTailReader(layout, topic, partitions)
  const writers = [1, 2, 3].map(write)
  async function stopWriting(): Promise<void> {
    life.running = false
    await Promise.all(writers)
  }
  let stopped: Promise<void> | undefined
  return {
    partitions,
    acknowledged,
    sent,
    consumed: reader.positions,
    failures,
    get pauseMs() {
      return life.pauseMs
    },
    slowDown: () => void (life.isSlow = true),
    stopWriting,
    stop: () => (stopped ??= stopWriting().then(() => reader.stop()))
  }
}
