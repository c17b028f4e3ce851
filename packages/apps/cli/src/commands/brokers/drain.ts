import type { Session } from '@gregor/admin'
import {
  drainBroker,
  type DrainPreview,
  type DrainStatus,
  drainStatus,
  previewDrain,
  reasonsOfController,
  type StuckReplica
} from '@gregor/admin/brokers'
import { drainPreviewText } from '@gregor/admin/brokers/drain-preview-text'
import { KafkaError } from '@gregor/client'
import type { TerminalSession } from '../../terminal-session.ts'
import { drainLine, type DrainRate, drainText, stuckText } from './drain-text.ts'
import type { Report } from '../../report.ts'

/** The rate fluctuates as replicas start and finish copying, so it is averaged over this window. */
const AVERAGE_MS = 30_000

export interface DrainOptions {
  readonly dryRun?: boolean
  readonly wait: boolean
  readonly json?: boolean
}

const POLL_INTERVAL_MS = 2000
const SAMPLES_MAX = 30
/**
 * The interval at which the command asks the controller why replicas are stuck. It does not ask more often, because the
 * controller has to compute a plan for each such request.
 */
const REASONS_INTERVAL_MS = 30_000
/** If all remaining replicas are stuck for this long, an operator has to intervene. */
const STUCK_TIMEOUT_MS = 30_000
/** A drain can take hours, so the command tolerates broker restarts and network failures for this long. */
const UNREACHABLE_TIMEOUT_MS = 120_000

/** Starts a drain and shows its progress. The drain runs in the cluster, so it continues if this command is stopped. */
export async function drain(session: TerminalSession, id: number, options: DrainOptions): Promise<Report> {
  if (options.dryRun === true) return dryRunReport(await previewDrain.run(session, { id }))
  await drainBroker.run(session, { id })
  const watch = new DrainWatch(session, id)
  if (options.wait && options.json !== true) return follow(session, id, watch)
  const first = await watch.poll()
  // Two samples are needed to compute a rate.
  if (options.json === true && first.moving > 0) await session.pause(POLL_INTERVAL_MS)
  return report(options.json === true && first.moving > 0 ? await watch.poll() : first, watch)
}

/** A partition without a leader cannot be copied, even if the controller has found a target for every replica. */
function dryRunReport(status: DrainPreview): Report {
  const { replicas, stuck } = status
  const summary = drainPreviewText(status)
  if (replicas === 0) return { json: status, text: summary }
  const text = [`${summary} Nothing was changed.`, ...stuckText(stuck)].join('\n')
  return { json: status, text, healthy: stuck.length === 0 }
}

const report = (status: DrainStatus, { samples }: DrainWatch): Report => ({
  json: { ...status, ...rateOf(samples) },
  text: drainText(status)
})

async function follow(session: TerminalSession, id: number, watch: DrainWatch): Promise<Report> {
  const { clock, pause, status: show, stopping } = session
  let movedMs = clock.monotonicMs()
  let respondedMs = movedMs
  while (!stopping.aborted) {
    const status = await watch.poll().catch((error: unknown) => {
      if (error instanceof KafkaError && clock.monotonicMs() - respondedMs < UNREACHABLE_TIMEOUT_MS) return undefined
      throw error
    })
    const nowMs = clock.monotonicMs()
    if (status !== undefined) {
      respondedMs = nowMs
      if (status.state !== 'draining') return { ...report(status, watch), healthy: status.state === 'drained' }
      if (status.stuck.length < status.replicas) movedMs = nowMs
      if (nowMs - movedMs >= STUCK_TIMEOUT_MS) return stuckReport(status, watch)
      show(drainLine(status, rateOf(watch.samples)))
    }
    await pause(POLL_INTERVAL_MS)
  }
  const text = `The drain continues. Run \`gregor brokers drain ${id}\` to see its progress, or \`gregor brokers undrain ${id}\` to stop it.`
  return { json: null, text, healthy: false }
}

function stuckReport(status: DrainStatus, watch: DrainWatch): Report {
  const { json, text } = report(status, watch)
  return { json, text: `${text}\nThe drain will continue automatically once these problems are fixed.`, healthy: false }
}

class DrainWatch {
  readonly #session: Session
  readonly #id: number
  #reasons: readonly StuckReplica[] = []
  #reasonsAtMs = Number.NEGATIVE_INFINITY
  samples: readonly Sample[] = []

  constructor(session: Session, id: number) {
    this.#session = session
    this.#id = id
  }

  async poll(): Promise<DrainStatus> {
    const status = await drainStatus(this.#session, this.#id, () => this.#cachedReasons())
    this.samples = [
      ...this.samples.slice(-SAMPLES_MAX),
      { atMs: this.#session.clock.monotonicMs(), bytes: status.bytes }
    ]
    return status
  }

  async #cachedReasons(): Promise<readonly StuckReplica[]> {
    const nowMs = this.#session.clock.monotonicMs()
    if (nowMs - this.#reasonsAtMs >= REASONS_INTERVAL_MS) {
      this.#reasonsAtMs = nowMs
      this.#reasons = await reasonsOfController(this.#session, this.#id)
    }
    return this.#reasons
  }
}

interface Sample {
  readonly atMs: number
  readonly bytes: number
}

function rateOf(samples: readonly Sample[]): DrainRate {
  const last = samples.at(-1)
  const first = samples.find(({ atMs }) => last !== undefined && last.atMs - atMs <= AVERAGE_MS)
  const copied = (first?.bytes ?? 0) - (last?.bytes ?? 0)
  if (first === undefined || last === undefined || copied <= 0 || last.bytes === 0) {
    return { bytesPerSecond: null, secondsLeft: null }
  }
  const bytesPerSecond = (copied * 1000) / (last.atMs - first.atMs)
  return { bytesPerSecond: Math.round(bytesPerSecond), secondsLeft: Math.round(last.bytes / bytesPerSecond) }
}
