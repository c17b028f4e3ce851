import { linkManagerOf } from '@gregor/metadata'
import { FaultInjector } from '../faults/fault-injector.ts'
import type { SimCluster } from '../world/sim-cluster.ts'
import type { SimNode } from '../world/sim-node.ts'
import type { linkFaultKinds } from './draw-link-run.ts'
import { imageOf, type TwoClusters } from './two-clusters.ts'

type LinkFaultKind = (typeof linkFaultKinds)[number]

/** Injects the faults of both clusters, and those of the link between them. */
export class LinkFaults {
  readonly #world: TwoClusters
  readonly #struck = new Map<string, number>()
  readonly #injectors: FaultInjector[] = []
  /** The injectors that are running. Each period of faults has its own array. */
  #active: readonly FaultInjector[] | undefined
  readonly #mirrorCluster: () => SimCluster

  constructor(world: TwoClusters, mirrorCluster: () => SimCluster) {
    this.#world = world
    this.#mirrorCluster = mirrorCluster
  }

  get struck(): ReadonlyMap<string, number> {
    const all = new Map(this.#struck)
    for (const [kind, count] of this.#injectors.flatMap(({ struck }) => [...struck]))
      all.set(kind, (all.get(kind) ?? 0) + count)
    return all
  }

  start(): void {
    if (this.#active !== undefined) return
    const { clusters, draw } = this.#world
    this.#active = clusters.map((cluster, index) => new FaultInjector(cluster, draw.clusterFaults[index]!))
    this.#injectors.push(...this.#active)
    for (const injector of this.#active) injector.start()
    for (const [kind, perMinute] of draw.linkFaults) this.#repeat(kind, 60_000 / perMinute)
  }

  heal(): void {
    if (this.#active !== undefined) this.#world.note('healing')
    for (const injector of this.#active ?? []) injector.heal()
    this.#active = undefined
  }

  /**
   * Called after a mirror state change or an incident. May take down the controller, the link manager, or a partition
   * leader in either cluster.
   */
  afterStep(cluster: SimCluster): void {
    const { random, draw, clusters } = this.#world
    if (!random.chance(draw.stepFaultChance)) return
    this.#later(random.skewed(0, 300), () => {
      const leaderIn = (one: SimCluster): SimNode | undefined => {
        const partitions = [...(imageOf(one)?.topics.values() ?? [])].flatMap((topic) => topic.partitions)
        return one.node(random.pick(partitions)?.leader ?? -1)
      }
      const controller = cluster.nodes.find(({ running }) => running?.controller.isActive)
      this.#note('strikeLinkStep')
      this.#takeOut(random.pick([...clusters.map(leaderIn), controller, managerOf(cluster)]))
    })
  }

  /** Called when the mirrors are closing for a failover, so that the next manager has to finish it. */
  duringFailover(cluster: SimCluster): void {
    const { random } = this.#world
    if (!random.chance(0.3)) return
    this.#later(random.skewed(0, 600), () => {
      this.#note('strikeFailover')
      this.#takeOut(managerOf(cluster))
    })
  }

  /** Makes the source unreachable from the other cluster, or cuts power to all of the source's nodes. */
  disaster(source: SimCluster): void {
    const { random } = this.#world
    const forMs = random.between(1_500, 6_000)
    this.#note('disaster')
    if (random.chance(0.6)) return this.#cut(this.#world.routes, { forMs })
    for (const node of source.nodes) node.powerCut()
    for (const node of source.nodes) this.#later(forMs, () => node.boot())
  }

  #repeat(kind: LinkFaultKind, everyMs: number): void {
    const { random, routes } = this.#world
    this.#later(-Math.log(1 - random.fraction()) * everyMs, () => {
      this.#note(kind)
      if (kind === 'killManager') this.#takeOut(managerOf(this.#mirrorCluster()))
      else {
        const cut = kind === 'cutLinkPair' ? [random.pick(routes)!] : routes
        this.#cut(cut, { forMs: random.skewed(300, 8_000), isOneWay: kind === 'cutLinkOneWay' })
      }
      this.#repeat(kind, everyMs)
    })
  }

  /** A frozen node later resumes where it left off, even though another node may have taken over its role. */
  #takeOut(node: SimNode | undefined): void {
    const { random } = this.#world
    if (node === undefined) return
    const how = random.pick(['kill', 'kill', 'powerCut', 'freeze'] as const)!
    if (how === 'freeze') this.#world.note(`freeze ${node.id}`)
    node[how]()
    this.#later(random.skewed(300, 8_000), () => (how === 'freeze' ? node.thaw() : node.boot()))
  }

  #cut(routes: TwoClusters['routes'], { forMs, isOneWay = false }: { forMs: number; isOneWay?: boolean }): void {
    const { random, clusters } = this.#world
    const { network } = clusters[0]
    const directions = [routes, routes.map(([one, other]) => [other, one] as const)]
    for (const [from, to] of isOneWay ? random.pick(directions)! : directions.flat()) {
      network.cut(from, to)
      this.#later(forMs, () => network.heal(from, to))
    }
  }

  #note(kind: string): void {
    this.#world.note(`trouble: ${kind}`)
    this.#struck.set(kind, (this.#struck.get(kind) ?? 0) + 1)
  }

  /** Runs a task later, unless the current fault injection period has ended by then. */
  #later(delayMs: number, task: () => void): void {
    const period = this.#active
    const run = (): void => (period !== undefined && period === this.#active ? task() : undefined)
    this.#world.clusters[0].time.plan({ delayMs, process: undefined, label: 'link fault', run })
  }
}

/**
 * Returns the link manager according to the cluster's newest metadata, provided that the node is running and its own
 * metadata agrees.
 */
export function managerOf(cluster: SimCluster): SimNode | undefined {
  const image = imageOf(cluster)
  const node = image && cluster.nodes.find(({ id }) => id === linkManagerOf(image))
  return node?.running !== undefined && linkManagerOf(node.running.controller.image) === node.id ? node : undefined
}
