import type { History } from '@gregor/admin/health'
import { type HttpNode, json, type Part, rights, type Route } from '@gregor/http'
import { Recent } from './recent.ts'
import type { LocalNode, Vitals } from './vitals.ts'

const path = '/console/api/vitals'
const FRESH_MS = 2000
const TIMEOUT_MS = 5000

export interface HeardVitals extends Vitals {
  /** Its clock against that of this broker. */
  readonly clock: { readonly aheadMs: number; readonly uncertainMs: number }
}

export const vitalsRoutes = (local: LocalNode): readonly Route[] => [
  {
    method: 'GET',
    path,
    doc: 'Tells another broker of the disks, the memory and the last hour of this one.',
    right: 'Describe on the cluster',
    access: 'brokers',
    async handle({ caller }) {
      caller.require(rights.cluster.describe)
      return json(await local.vitals())
    }
  }
]

/** The vitals of all brokers. They are read with all rights: show them only to who may describe the cluster. */
class ClusterVitals {
  /** Also of brokers that have died since, so that the past of the cluster does not change with them. */
  readonly histories = new Map<number, History>()
  readonly #node: HttpNode
  readonly #readings = new Map<number, Recent<HeardVitals>>()

  constructor(node: HttpNode) {
    this.#node = node
  }

  /** Of those that answer. */
  async read(): Promise<HeardVitals[]> {
    const { metadata, nodeId } = this.#node
    const live = [...metadata.image.brokers.values()].filter(({ id, fenced }) => !fenced || id === nodeId)
    const outcomes = await Promise.all(live.map(({ id }) => this.#readingOf(id).get()))
    return outcomes.flatMap(({ value }) => value ?? []).sort((a, b) => a.id - b.id)
  }

  #readingOf(id: number): Recent<HeardVitals> {
    const reading = this.#readings.get(id) ?? new Recent(this.#node, FRESH_MS, () => this.#ask(id))
    this.#readings.set(id, reading)
    return reading
  }

  async #ask(id: number): Promise<HeardVitals> {
    const { self, clock, nodeId } = this.#node
    const askedMs = clock.wallMs()
    const { status, body } = await self.askBroker(id, { method: 'GET', url: path, timeoutMs: TIMEOUT_MS })
    if (status !== 200) throw new Error(`broker ${id} answers with status ${status}`)
    const uncertainMs = (clock.wallMs() - askedMs) / 2
    const vitals = JSON.parse(body.toString()) as Vitals
    this.histories.set(id, vitals.history)
    const aheadMs = vitals.clockMs - askedMs - uncertainMs
    return { ...vitals, clock: id === nodeId ? { aheadMs: 0, uncertainMs: 0 } : { aheadMs, uncertainMs } }
  }
}

export const clusterVitals: Part<ClusterVitals> = { open: (node) => new ClusterVitals(node) }
