import type { BrokerVitals, History } from '@gregor/admin/health'
import { type HttpNode, json, type Part, permissions, type Route } from '@gregor/http'
import { CachedValue } from './cached-value.ts'
import { watchPeers } from './silent-peers.ts'
import type { LocalNode, Vitals } from './vitals.ts'

const path = '/console/api/vitals'
const FRESH_MS = 1000
const TIMEOUT_MS = 5000

type SentVitals = Vitals & Pick<BrokerVitals, 'silentPeers' | 'silentForMs'>

export interface ReportedVitals extends SentVitals {
  /** The skew between the reporting broker's clock and this broker's clock. */
  readonly clock: BrokerVitals['clock']
}

export const vitalsRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path,
    doc: "Returns information about this broker's disks and memory, and its recent metrics. Called by other brokers.",
    permission: 'Describe on the cluster',
    access: 'brokers',
    async handle({ caller, node }) {
      caller.require(permissions.cluster.describe)
      const [own, peers] = await Promise.all([local.vitals(), watchPeers(node)])
      return json({ ...own, ...peers } satisfies SentVitals)
    }
  }
]

/** Health data is read with the broker's own permissions, so show it only to callers who may describe the cluster. */
class ClusterVitals {
  /** Brokers that have died are kept in this map, so that the cluster's history does not change when a broker fails. */
  readonly histories = new Map<number, History>()
  readonly #node: HttpNode
  readonly #readings = new Map<number, CachedValue<ReportedVitals>>()

  constructor(node: HttpNode) {
    this.#node = node
  }

  async read(): Promise<ReportedVitals[]> {
    const { metadata, nodeId } = this.#node
    const live = [...metadata.image.brokers.values()].filter(({ id, fenced }) => !fenced || id === nodeId)
    const outcomes = await Promise.all(live.map(({ id }) => this.#readingOf(id).current()))
    return outcomes.flatMap(({ value }) => value ?? []).sort((a, b) => a.id - b.id)
  }

  #readingOf(id: number): CachedValue<ReportedVitals> {
    const reading = this.#readings.get(id) ?? new CachedValue(this.#node, FRESH_MS, () => this.#ask(id))
    this.#readings.set(id, reading)
    return reading
  }

  async #ask(id: number): Promise<ReportedVitals> {
    const { self, clock, nodeId } = this.#node
    const askedMs = clock.wallMs()
    const { status, body } = await self.askBroker(id, { method: 'GET', url: path, timeoutMs: TIMEOUT_MS })
    if (status !== 200) throw new Error(`broker ${id} responded with status ${status}`)
    const uncertainMs = (clock.wallMs() - askedMs) / 2
    const vitals = JSON.parse(body.toString()) as SentVitals
    this.histories.set(id, vitals.history)
    const aheadMs = vitals.clockMs - askedMs - uncertainMs
    return { ...vitals, clock: id === nodeId ? { aheadMs: 0, uncertainMs: 0 } : { aheadMs, uncertainMs } }
  }
}

export const clusterVitals: Part<ClusterVitals> = { open: (node) => new ClusterVitals(node) }
