import { sizeText } from '@gregor/base'
import { count } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { type DrainStatus, drainStatus, reasonsOfController, type StuckReplica } from './drain-status.ts'
import { drainLine, drainText, stuckText } from './drain-text.ts'
import { isDraining, setDraining } from './draining.ts'
import { knownBroker } from './known.ts'
import { rateOf, type Sample } from './rate.ts'

/** `status` receives a line of progress after each poll. */
type WatchingSession = Session & { readonly status?: (line: string) => void }

export interface DrainOptions {
  readonly dryRun?: boolean
  readonly wait: boolean
  readonly json?: boolean
}

const LOOK_EVERY_MS = 2000
const SAMPLES_MAX = 30
/** The controller makes a plan for it, so it is asked less often. */
const ASK_EVERY_MS = 30_000
/** After this time without a replica that could leave, only a person can help. */
const STUCK_MS = 30_000
/** Brokers may restart, and the network fail, while a drain goes on for hours. */
const SILENT_MS = 120_000

/** `gregor brokers drain ID`. The cluster drains the broker by itself: this command begins it, and watches. */
export async function drainBroker(session: WatchingSession, id: number, options: DrainOptions): Promise<Report> {
  const { cluster } = session
  const broker = await knownBroker(cluster, id)
  if (options.dryRun === true) {
    await setDraining(cluster, id, { draining: true, validateOnly: true })
    return dryRunReport(await drainStatus(session, id, () => Promise.resolve([])))
  }
  if (!(await isDraining(cluster, broker))) await setDraining(cluster, id, { draining: true })
  const watch = new DrainWatch(session, id)
  if (options.wait && options.json !== true) return follow(session, id, watch)
  const first = await watch.look()
  // A rate takes two looks.
  if (options.json === true && first.moving > 0) await session.pause(LOOK_EVERY_MS)
  return report(options.json === true && first.moving > 0 ? await watch.look() : first, watch)
}

/** The controller has found a place for all replicas. Those without a leader cannot be copied there even so. */
function dryRunReport(status: DrainStatus): Report {
  const { broker, replicas, stuck } = status
  if (replicas === 0) return { json: status, text: `Broker ${broker} has no replicas to give away.` }
  const room = `Other brokers have room for the ${count(replicas, 'replica')} (${sizeText(status.bytes)}) of broker ${broker}.`
  const text = [`${room} Nothing was changed.`, ...stuckText(stuck)].join('\n')
  return { json: status, text, healthy: stuck.length === 0 }
}

const report = (status: DrainStatus, { samples }: DrainWatch): Report => ({
  json: { ...status, ...rateOf(samples) },
  text: drainText(status)
})

/** Shows the progress until the broker has no replica left. */
async function follow(session: WatchingSession, id: number, watch: DrainWatch): Promise<Report> {
  const { clock, pause, status: show = () => {}, stopping } = session
  let movedMs = clock.monotonicMs()
  let heardMs = movedMs
  while (!stopping.aborted) {
    const status = await watch.look().catch((error: unknown) => {
      if (error instanceof KafkaError && clock.monotonicMs() - heardMs < SILENT_MS) return undefined
      throw error
    })
    const nowMs = clock.monotonicMs()
    if (status !== undefined) {
      heardMs = nowMs
      if (status.state !== 'draining') return { ...report(status, watch), healthy: status.state === 'drained' }
      if (status.stuck.length < status.replicas) movedMs = nowMs
      if (nowMs - movedMs >= STUCK_MS) return givenUp(status, watch)
      show(drainLine(status, rateOf(watch.samples)))
    }
    await pause(LOOK_EVERY_MS)
  }
  const text = `The drain goes on. \`gregor brokers drain ${id}\` shows how far it is, \`gregor brokers undrain ${id}\` ends it.`
  return { json: null, text, healthy: false }
}

function givenUp(status: DrainStatus, watch: DrainWatch): Report {
  const { json, text } = report(status, watch)
  return { json, text: `${text}\nThe drain goes on by itself when that has changed.`, healthy: false }
}

/** Looks at a drain again and again. */
class DrainWatch {
  readonly #session: Session
  readonly #id: number
  #reasons: readonly StuckReplica[] = []
  #askedMs = Number.NEGATIVE_INFINITY
  samples: readonly Sample[] = []

  constructor(session: Session, id: number) {
    this.#session = session
    this.#id = id
  }

  async look(): Promise<DrainStatus> {
    const status = await drainStatus(this.#session, this.#id, () => this.#ask())
    this.samples = [
      ...this.samples.slice(-SAMPLES_MAX),
      { atMs: this.#session.clock.monotonicMs(), bytes: status.bytes }
    ]
    return status
  }

  async #ask(): Promise<readonly StuckReplica[]> {
    const nowMs = this.#session.clock.monotonicMs()
    if (nowMs - this.#askedMs >= ASK_EVERY_MS) {
      this.#askedMs = nowMs
      this.#reasons = await reasonsOfController(this.#session, this.#id)
    }
    return this.#reasons
  }
}
