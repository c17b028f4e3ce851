import { brokerKeys } from '@gregor/config'
import { queueSteps, queueTopics } from '../workloads/queues/settings.ts'
import { bucketSteps, bucketFaults } from '../world/sim-bucket.ts'
import type { SimCluster } from '../world/sim-cluster.ts'
import type { SimNode } from '../world/sim-node.ts'
import type { SeededRandom } from '../world/random.ts'
import { type DiskFaults, spareDir, workingDisk } from '../world/sim-disk.ts'
import { damageSomeBatch } from './bit-flip.ts'
import type { FaultKind } from './rates.ts'
import { removeFiles } from './remove-files.ts'
import { removeLogs } from './remove-logs.ts'
import type { Step, Steps } from './steps.ts'
import { swapAddresses } from './swap-addresses.ts'

export interface FaultContext {
  readonly cluster: SimCluster
  readonly random: SeededRandom
  readonly steps: Steps
  /** Schedules a later phase of this fault. The phase is skipped if the run has started healing by then. */
  readonly later: (delayMs: number, run: () => void) => void
}

/** Injects one fault. Returns false if there was no suitable target. */
export function strike(kind: FaultKind, context: FaultContext): boolean {
  const struck = strikes[kind](context)
  if (struck) context.cluster.note(`trouble: ${kind}`)
  if (struck && kind !== 'slow') context.cluster.onlySlow = false
  return struck
}

const strikes: Record<FaultKind, (context: FaultContext) => boolean> = {
  kill: (context) => withNode(context, up(context), (node) => killAndBoot(context, node)),
  killLeader: (context) => withNode(context, leaders(context), (node) => killAndBoot(context, node)),
  killController: (context) => withNode(context, controllers(context), (node) => killAndBoot(context, node)),
  powerCut: (context) => withNode(context, up(context), (node) => powerCutAndBoot(context, node)),
  clusterPowerCut: (context) => {
    for (const node of context.cluster.nodes) powerCutAndBoot(context, node)
    return true
  },
  freeze: (context) =>
    withNode(context, up(context), (node) => {
      node.freeze()
      context.later(context.random.skewed(300, 20_000), () => node.thaw())
    }),
  slow: (context) => withNode(context, up(context), (node) => runSlowly(context, node)),
  stop: (context) =>
    withNode(context, up(context), (node) => {
      node.stop()
      bootWhenDown(context, node, context.random.skewed(200, 6_000))
    }),
  isolate: (context) => {
    const { cluster, random } = context
    const node = random.pick(cluster.nodes)!
    const clientsToo = random.chance(0.5)
    const others = cluster.hosts.filter((host) => host !== node.id && (clientsToo || host <= cluster.nodes.at(-1)!.id))
    const routes = others.flatMap((other) => bothWays(node.id, other))
    return cutFor(context, routes)
  },
  loneController: (context) =>
    withNode(context, controllers(context), (node) => {
      const routes = peerRoutes(context, node)
      cutFor(context, context.random.chance(0.7) ? routes : routes.filter(([from]) => from === node.id))
    }),
  cutOneWay: (context) => cutFor(context, [twoHosts(context)]),
  cutPair: (context) => cutFor(context, bothWays(...twoHosts(context))),
  cutReplicaLink: (context) => {
    const { cluster, random, later } = context
    const topics = [...(cluster.active?.controller.image.topics.values() ?? [])]
    const links = topics
      .flatMap(({ partitions }) => partitions)
      .flatMap(({ leader, isr }) => isr.flatMap((id) => (id === leader || leader < 0 ? [] : bothWays(leader, id))))
    const route = random.pick(links)
    if (route === undefined) return false
    cluster.network.cut(...route)
    // Most link failures last until the leader has removed the follower from the ISR.
    later(random.between(1_500, 6_000), () => cluster.network.heal(...route))
    return true
  },
  islands: (context) => {
    const { cluster, random } = context
    const island = new Map(cluster.hosts.map((host) => [host, random.int(3)]))
    const routes = cluster.hosts.flatMap((from) =>
      cluster.hosts.filter((to) => island.get(to) !== island.get(from)).map((to): Route => [from, to])
    )
    return cutFor(context, routes)
  },
  cutSites: (context) => {
    const { cluster, random } = context
    const [site, others] = pickSite(context)
    const otherSite = cluster.sites![random.pick(others)!.id - 1]
    // Either the site loses all its links, or the link to one other site fails in one or both directions.
    const extent = random.pick(['site', 'link', 'direction'])
    const far = others.filter(({ id }) => extent === 'site' || cluster.sites![id - 1] === otherSite)
    const routes = site.flatMap((one) =>
      far.flatMap((other) => bothWays(one.id, other.id).slice(extent === 'direction' ? 1 : 0))
    )
    return cutFor(context, routes)
  },
  loseSite: (context) => {
    const { cluster, random } = context
    const [site] = pickSite(context)
    if (cluster.lostSite !== undefined || random.chance(0.3)) {
      for (const node of site) powerCutAndBoot(context, node)
      return true
    }
    // The site is permanently lost. New machines with empty disks take its place when the faults end.
    cluster.lostSite = cluster.sites![site[0]!.id - 1]
    for (const node of site) {
      node.powerCut()
      node.wipe()
    }
    return true
  },
  swapAddresses: ({ cluster, random, later }) => swapAddresses(cluster, random, later),
  clog: (context) => {
    const { cluster, random, later } = context
    const [from, to] = twoHosts(context)
    cluster.network.clog(from, to, random.skewed(20, 5_000))
    later(random.skewed(500, 10_000), () => cluster.network.clog(from, to, 0))
    return true
  },
  diskFull: (context) => withNode(context, context.cluster.nodes, (node) => failDisk(context, node, 'full', true)),
  noDescriptors: (context) =>
    withNode(context, context.cluster.nodes, (node) => failDisk(context, node, 'noDescriptors', true)),
  diskShort: (context) =>
    withNode(context, context.cluster.nodes, (node) => {
      failDisk(context, node, 'freeBytes', reservedBytesDefault * context.random.pick([0, 0.3, 0.7])!)
    }),
  diskErrors: (context) =>
    withNode(context, disksAtRisk(context), (node) => {
      failDisk(context, node, 'errors', context.random.chance(0.5) ? 0.02 : 1)
      // With two log directories, the first write error takes the affected directory offline.
      if (context.cluster.logDirs.includes(spareDir)) node.lostDir = true
    }),
  slowDisk: (context) =>
    withNode(context, context.cluster.nodes, (node) => {
      failDisk(context, node, 'slowMs', context.random.skewed(20, 2_000))
    }),
  bitFlip: (context) =>
    withLossyNode(context, (node) => {
      node.powerCut()
      const { random } = context
      if (random.chance(0.5)) node.storage.raft.damage(random)
      else {
        damageSomeBatch(node.disk, random)
        node.damaged = true
      }
      bootWhenDown(context, node, random.skewed(200, 4_000))
    }),
  wipe: (context) =>
    withLossyNode(context, (node) => {
      node.powerCut()
      node.wipe()
      bootWhenDown(context, node, context.random.skewed(200, 4_000))
    }),
  removeLogs: (context) =>
    withLossyNode(context, (node) => {
      // A node that goes down alone usually leaves the ISR before it returns.
      if (context.random.chance(0.5)) strikes.clusterPowerCut(context)
      else powerCutAndBoot(context, node)
      void removeLogs(node.disk)
      node.damaged = true
    }),
  removeFiles: (context) =>
    withLossyNode(context, (node) => {
      // If the whole cluster stops, the node can be elected as soon as it returns.
      const stopping = context.random.chance(0.3) ? context.cluster.nodes : [node]
      for (const one of stopping) one.stop()
      for (const other of stopping) if (other !== node) bootWhenDown(context, other, context.random.skewed(200, 2_000))
      removeFilesWhenDown(context, node)
    }),
  absence: (context) =>
    // Compaction goes on only while the other nodes can commit records.
    withNode(context, context.cluster.nodes.every((node) => node.up) ? up(context) : [], (node) => {
      const { random } = context
      if (random.chance(0.2)) return cutOffFromNodes(context, node)
      if (random.chance(0.5)) node.stop()
      else node.kill()
      bootWhenDown(context, node, random.between(1_500, 4_000))
    }),
  logDirFails: (context) =>
    withNode(context, context.cluster.logDirs.includes(spareDir) ? disksAtRisk(context) : [], (node) => {
      node.storage.faults.spareFails = true
      node.lostDir = true
      const { random, later } = context
      if (random.chance(0.3)) killAndBoot(context, node)
      later(random.skewed(300, 5_000), () => {
        node.storage.faults.spareFails = false
        const replaced = node === context.cluster.lossyNode && random.chance(0.5)
        if (replaced) {
          node.powerCut()
          void node.storage.replaceSpare()
          // Set the flag again. If the disk was wiped in the meantime, the wipe cleared the flag.
          node.lostDir = true
        }
        // The log directory becomes usable again only after a restart.
        if (replaced || random.chance(0.7)) killAndBoot(context, node)
      })
    }),
  clockJump: (context) =>
    withNode(context, up(context), (node) => {
      const { random } = context
      const jumpMs = random.pick([10_000, 3_600_000, 86_400_000 * 365])! * random.between(-1, 1)
      node.setClock(node.process!.clockError.wallOffsetMs + jumpMs)
    }),
  strikeMove: (context) => {
    whenMoving(context, (nodes) => {
      const { lossyNode } = context.cluster
      const node = context.random.pick(nodes)!
      if (node === lossyNode && context.random.chance(0.5)) strikes.wipe(context)
      else if (context.random.chance(0.5)) killAndBoot(context, node)
      else powerCutAndBoot(context, node)
    })
    return true
  },
  strikeQueue: (context) => {
    const { cluster, random, later } = context
    context.steps.atNext(random.pick(queueSteps)!, (nodeId) =>
      later(random.skewed(0, 60), () => {
        const topic = random.pick([undefined, undefined, ...topicsBehindQueues])
        const nodes = topic === undefined ? [cluster.node(nodeId)] : leaders(context, topic)
        withNode(context, nodes, (node) => random.pick([killAndBoot, powerCutAndBoot, cutOffFromNodes])!(context, node))
      })
    )
    return true
  },
  bucketFails: ({ cluster: { bucket }, random, later }) => {
    const fault = random.pick(bucketFaults)!
    bucket.trouble.set(fault, fault === 'away' ? 1 : random.between(0.2, 1))
    later(random.skewed(300, 5_000), () => bucket.trouble.delete(fault))
    return true
  },
  strikeTier: (context) => strikeAtStep(context, context.random.pick(bucketSteps)!),
  strikeRevocation: (context) => strikeAtStep(context, 'revoke')
}

function removeFilesWhenDown(context: FaultContext, node: SimNode): void {
  context.later(50, () => {
    if (node.up) return node.stopping ? removeFilesWhenDown(context, node) : undefined
    node.disk.intercept(undefined)
    node.damaged = true
    void removeFiles(node.disk, context.random.fork())
    bootWhenDown(context, node, context.random.skewed(100, 1_000))
  })
}

function strikeAtStep(context: FaultContext, step: Step): boolean {
  const { cluster, random, later } = context
  context.steps.atNext(step, (nodeId) =>
    later(random.skewed(0, 30), () =>
      random.pick([killAndBoot, powerCutAndBoot, cutOffFromNodes])!(context, cluster.node(nodeId))
    )
  )
  return true
}

/** The minimum and maximum duration of each temporary disk fault. */
const diskFaultMs = {
  full: [300, 8_000],
  noDescriptors: [100, 5_000],
  freeBytes: [300, 8_000],
  errors: [50, 3_000],
  slowMs: [500, 10_000]
} as const

function failDisk<Key extends keyof typeof diskFaultMs>(
  { random, later }: FaultContext,
  { storage }: SimNode,
  key: Key,
  value: DiskFaults[Key]
): void {
  const [leastMs, mostMs] = diskFaultMs[key]
  storage.faults[key] = value
  later(random.skewed(leastMs, mostMs), () => (storage.faults[key] = workingDisk()[key]))
}

/** The brokers that lead these topics act as share or group coordinators, or receive dead letters. */
const topicsBehindQueues = ['__share_group_state', '__share_group_state', '__consumer_offsets', queueTopics.deadLetters]

/** Clients can still reach the node, so it keeps acting as leader until it learns that it was replaced. */
function cutOffFromNodes(context: FaultContext, node: SimNode): void {
  cutFor(context, peerRoutes(context, node))
}

const peerRoutes = ({ cluster }: FaultContext, node: SimNode): Route[] =>
  cluster.nodes.flatMap((other) => (other === node ? [] : bothWays(node.id, other.id)))

/** Waits for a step of a reassignment, and then calls `act` with the participating brokers and the controller. */
function whenMoving(context: FaultContext, act: (nodes: readonly SimNode[]) => void): void {
  const { cluster, random, later } = context
  const poll = (pollsLeft: number): void =>
    later(2, () => {
      const image = cluster.active?.controller.image
      const [topicId, moving] = [...(image?.reassignments ?? [])][0] ?? []
      const partition = moving && image?.partition(topicId!, [...moving.keys()][0]!)
      if (partition !== undefined) {
        const nodes = [...partition.replicas.map((id) => cluster.node(id)), ...controllers(context)]
        later(random.between(0, 50), () => act(nodes))
      } else if (pollsLeft > 0) poll(pollsLeft - 1)
    })
  poll(1_000)
}

/** Returns the nodes of a random site, and all other nodes. */
function pickSite({ cluster: { nodes, sites = [] }, random }: FaultContext): [SimNode[], SimNode[]] {
  const site = random.pick(sites)
  return [nodes.filter(({ id }) => sites[id - 1] === site), nodes.filter(({ id }) => sites[id - 1] !== site)]
}

function up({ cluster }: FaultContext): SimNode[] {
  return cluster.nodes.filter((node) => node.running !== undefined)
}

function controllers({ cluster }: FaultContext): SimNode[] {
  return cluster.nodes.filter((node) => node.running?.controller.isActive === true)
}

function leaders(context: FaultContext, topic?: string): SimNode[] {
  const image = up(context)[0]?.running?.controller.image
  const leading = new Set<number>()
  for (const { name, partitions } of image?.topics.values() ?? []) {
    if (name === (topic ?? name)) for (const { leader } of partitions) leading.add(leader)
  }
  return up(context).filter(({ id }) => leading.has(id))
}

function withNode({ random }: FaultContext, nodes: readonly SimNode[], act: (node: SimNode) => void): boolean {
  const node = random.pick(nodes)
  if (node !== undefined) act(node)
  return node !== undefined
}

/**
 * Only one node per run may lose data permanently. A second loss could destroy the last copy of a record, which no
 * replication protocol can prevent.
 */
function withLossyNode(context: FaultContext, act: (node: SimNode) => void): boolean {
  const { cluster } = context
  if (cluster.lossyNode === undefined) return false
  act(cluster.lossyNode)
  return true
}

/** A replica on a failed disk cannot be elected, so if one node may lose its disk, no other node's disk may fail. */
function disksAtRisk({ cluster }: FaultContext): readonly SimNode[] {
  return cluster.lossyNode === undefined ? cluster.nodes : [cluster.lossyNode]
}

/** Runs the process in short bursts, as on a busy machine. Each pause is up to 50% longer than the previous one. */
function runSlowly({ random, later }: FaultContext, node: SimNode): void {
  const pauseMsMax = random.between(200, 2_500)
  const run = (pauseMs: number, leftMs: number): void => {
    node.thaw()
    if (leftMs <= 0) return
    const stop = (): void => {
      node.freeze()
      later(pauseMs, () => run(Math.min(pauseMs * 1.5, pauseMsMax), leftMs - pauseMs))
    }
    later(1, stop)
  }
  run(50, random.between(3_000, 15_000))
}

function killAndBoot(context: FaultContext, node: SimNode): void {
  node.kill()
  bootWhenDown(context, node, context.random.skewed(100, 8_000))
}

function powerCutAndBoot(context: FaultContext, node: SimNode): void {
  node.powerCut()
  bootWhenDown(context, node, context.random.skewed(300, 8_000))
}

function bootWhenDown(context: FaultContext, node: SimNode, delayMs: number): void {
  context.later(delayMs, () => {
    if (node.up && node.stopping) bootWhenDown(context, node, 500)
    else node.boot()
  })
}

const reservedBytesDefault = brokerKeys['log.dir.reserved.bytes'].defaultValue

type Route = readonly [from: number, to: number]

function bothWays(one: number, other: number): Route[] {
  return [
    [one, other],
    [other, one]
  ]
}

function twoHosts({ cluster, random }: FaultContext): Route {
  const one = random.pick(cluster.nodes)!.id
  const other = random.pick(cluster.hosts.filter((host) => host !== one))!
  return random.chance(0.5) ? [one, other] : [other, one]
}

function cutFor({ cluster, random, later }: FaultContext, routes: readonly Route[]): boolean {
  for (const [from, to] of routes) cluster.network.cut(from, to)
  later(random.skewed(200, 15_000), () => {
    for (const [from, to] of routes) cluster.network.heal(from, to)
  })
  return true
}
