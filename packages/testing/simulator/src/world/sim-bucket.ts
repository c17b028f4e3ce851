import { asError } from '@gregor/base'
import { type Bucket, BucketError } from '@gregor/tier'
import { type BucketCall, MemoryBucket } from '@gregor/tier/memory-bucket'
import type { BucketChange } from '../types.ts'
import type { SeededRandom } from './random.ts'
import type { SimProcess } from './sim-process.ts'
import type { WorldTime } from './world-time.ts'

/**
 * What may become of a call:
 * - slow: it takes seconds
 * - refused: it fails at once, without an effect
 * - unanswered: it has its effect, and fails
 * - late: it fails, and has its effect afterwards
 * - twice: it works, and has its effect again afterwards
 * - away: it fails after a while, without an effect
 */
export const bucketFaults = ['slow', 'refused', 'unanswered', 'late', 'twice', 'away'] as const
export type BucketFault = (typeof bucketFaults)[number]

export const bucketSteps = [
  'put sent',
  'put done',
  'put answered',
  'list answered',
  'get sent',
  'delete sent',
  'delete done'
] as const
export type BucketStep = `${BucketCall['kind']} ${'sent' | 'done' | 'answered'}`

const latencyMs = { least: 1, most: 40, slowest: 3_000 }
/** When a broker gives up a call without an answer. */
const TIMEOUT_MS = 1_500

export interface SimBucketOptions {
  readonly time: WorldTime
  readonly random: SeededRandom
  readonly onChange: (change: BucketChange) => void
}

/** The object store of a cluster. A call that is on its way has its effect even if its process dies. */
export class SimBucket {
  readonly objects = new Map<string, Buffer>()
  /** The share of calls that each meets at present. */
  readonly trouble = new Map<BucketFault, number>()
  onStep: (step: BucketStep, nodeId: number) => void = () => {}
  readonly #options: SimBucketOptions

  constructor(options: SimBucketOptions) {
    this.#options = options
  }

  /** The bucket as a process reaches it. Its lists have short pages. */
  attach(process: SimProcess): Bucket {
    const bucket = new MemoryBucket(this.objects)
    bucket.pageSize = 10
    bucket.intercept = (call, perform) =>
      new Promise((resolve, reject) => this.#carry(process, call, () => outcomeOf(perform, resolve, reject), reject))
    return bucket
  }

  /** `perform` returns how to tell the caller what has come of it. */
  #carry(process: SimProcess, call: BucketCall, perform: () => () => void, fail: (error: Error) => void): void {
    const { time, random, onChange } = this.#options
    const { kind, key } = call
    const fault = [...this.trouble].find(([, share]) => random.chance(share))?.[0]
    const sent = { key, nodeId: process.host, sentMs: time.nowMs }
    const arrive = (delayMs: number, isLate: boolean, then: (notify: () => void) => void = () => {}): void => {
      const run = (): void => {
        const before = this.objects.get(key)
        const notify = perform()
        const bytes = this.objects.get(key)
        if (bytes !== before) onChange({ ...sent, bytes, arrivedMs: time.nowMs, isLate })
        this.onStep(`${kind} done`, process.host)
        then(notify)
      }
      time.plan({ delayMs, process: undefined, label: `bucket ${kind}`, run })
    }
    const response = (delayMs: number, notify: () => void): void => {
      const run = (): void => {
        notify()
        this.onStep(`${kind} answered`, process.host)
      }
      time.plan({ delayMs, process, label: 'bucket answers', run })
    }
    const way = (): number =>
      fault === 'slow'
        ? random.between(latencyMs.most, latencyMs.slowest)
        : random.skewed(latencyMs.least, latencyMs.most)
    const giveUp = (): void => fail(new BucketError('unavailable', 'the bucket does not respond'))
    this.onStep(`${kind} sent`, process.host)
    if (fault === 'refused')
      return response(way(), () => fail(new BucketError('forbidden', 'the bucket rejected the request')))
    if (fault === 'late' || fault === 'twice') arrive(TIMEOUT_MS + random.between(1, latencyMs.slowest), true)
    if (fault === 'late' || fault === 'away') return response(TIMEOUT_MS, giveUp)
    arrive(way(), false, (notify) => (fault === 'unanswered' ? response(TIMEOUT_MS, giveUp) : response(way(), notify)))
  }
}

function outcomeOf<Value>(
  perform: () => Value,
  resolve: (value: Value) => void,
  reject: (error: Error) => void
): () => void {
  try {
    const value = perform()
    return () => resolve(value)
  } catch (error) {
    return () => reject(asError(error))
  }
}

/** Lines of server.properties that give a node this bucket. Nothing is ever sent to the endpoint. */
export const bucketSettings = {
  'remote.log.storage.system.enable': 'true',
  'gregor.tier.bucket': 'simulated',
  'gregor.tier.endpoint': 'http://bucket.invalid'
}
