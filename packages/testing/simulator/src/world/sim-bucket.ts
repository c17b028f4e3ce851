import { asError } from '@gregor/base'
import { type Bucket, BucketError } from '@gregor/s3'
import { type BucketCall, MemoryBucket } from '@gregor/tier/memory-bucket'
import type { BucketChange } from '../types.ts'
import type { SeededRandom } from './random.ts'
import type { SimProcess } from './sim-process.ts'
import type { WorldTime } from './world-time.ts'

/**
 * The faults that can affect a call:
 * - slow: the call takes seconds
 * - refused: the call fails immediately and has no effect
 * - unanswered: the call takes effect but returns an error
 * - late: the call returns an error and takes effect afterwards
 * - twice: the call succeeds and takes effect again later
 * - away: the call fails after a delay and has no effect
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
const TIMEOUT_MS = 1_500

export interface SimBucketOptions {
  readonly time: WorldTime
  readonly random: SeededRandom
  readonly onChange: (change: BucketChange) => void
}

/** The cluster's object store. An in-flight request takes effect even if the process that sent it dies. */
export class SimBucket {
  readonly objects = new Map<string, Buffer>()
  /** The fraction of bucket requests that each fault currently affects. */
  readonly trouble = new Map<BucketFault, number>()
  onStep: (step: BucketStep, nodeId: number) => void = () => {}
  readonly #options: SimBucketOptions

  constructor(options: SimBucketOptions) {
    this.#options = options
  }

  /** Returns a bucket client for a process. The client lists objects in small pages. */
  attach(process: SimProcess): Bucket {
    const bucket = new MemoryBucket(this.objects)
    bucket.pageSize = 10
    bucket.intercept = (call, perform) =>
      new Promise((resolve, reject) => this.#carry(process, call, () => outcomeOf(perform, resolve, reject), reject))
    return bucket
  }

  /** `perform` executes the call and returns a function that delivers the result to the caller. */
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
    const respond = (delayMs: number, notify: () => void): void => {
      const run = (): void => {
        notify()
        this.onStep(`${kind} answered`, process.host)
      }
      time.plan({ delayMs, process, label: 'bucket answers', run })
    }
    const oneWayMs = (): number =>
      fault === 'slow'
        ? random.between(latencyMs.most, latencyMs.slowest)
        : random.skewed(latencyMs.least, latencyMs.most)
    const giveUp = (): void => fail(new BucketError('unavailable', 'the bucket does not respond'))
    this.onStep(`${kind} sent`, process.host)
    if (fault === 'refused')
      return respond(oneWayMs(), () => fail(new BucketError('forbidden', 'the bucket rejected the request')))
    if (fault === 'late' || fault === 'twice') arrive(TIMEOUT_MS + random.between(1, latencyMs.slowest), true)
    if (fault === 'late' || fault === 'away') return respond(TIMEOUT_MS, giveUp)
    arrive(oneWayMs(), false, (notify) =>
      fault === 'unanswered' ? respond(TIMEOUT_MS, giveUp) : respond(oneWayMs(), notify)
    )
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

/** The server.properties lines that configure this bucket. No request is ever sent to the endpoint. */
export const bucketSettings = {
  'remote.log.storage.system.enable': 'true',
  'gregor.tier.bucket': 'simulated',
  'gregor.tier.endpoint': 'http://bucket.invalid'
}
