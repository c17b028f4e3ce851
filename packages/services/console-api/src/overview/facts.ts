import type { Session } from '@gregor/admin'
import { quorumState } from '@gregor/admin/brokers'
import { type Fact, type Facts, type InternalFacts, probeBroker, readMoves, readQueues } from '@gregor/admin/health'
import { failedLeaderLogs } from '@gregor/client'
import { type HttpNode, type HttpRequest, type Part, permissions } from '@gregor/http'
import { asBroker } from '../as-broker.ts'
import { partitionFactsOf } from '../partition-health.ts'
import { allPartitions } from '../topics/topic-of.ts'
import { clusterVitals } from '../vitals/index.ts'
import { CachedValue } from '../vitals/cached-value.ts'
import type { LocalNode, Vitals } from '../vitals/vitals.ts'
import { clientFacts } from './client-watch.ts'

const readings: Part<Map<string, CachedValue<unknown>>> = { open: () => new Map() }

/** Runs `read` with the broker's own permissions, and shares the result between all viewers for `freshMs`. */
function cached<Value>(node: HttpNode, key: string, freshMs: number, read: (session: Session) => Promise<Value>) {
  const all = node.part(readings)
  if (!all.has(key)) all.set(key, new CachedValue(node, freshMs, () => asBroker(node, read)))
  return all.get(key)!.get() as Promise<Fact<Value>>
}

function denial({ caller }: HttpRequest) {
  const missing = caller.lacks(permissions.cluster.describe)
  return missing === undefined ? undefined : { failure: `missing permission: ${missing}`, isUnknown: true }
}

export async function internalFacts(request: HttpRequest): Promise<InternalFacts> {
  const { node, caller } = request
  const [vitals, ofClients] = await Promise.all([node.part(clusterVitals).read(), clientFacts(node, caller)])
  // These fields contain the names of topics and groups that the caller may not be allowed to see.
  const value = vitals.map(({ stalls: _stalls, retentionUsed: _retention, tier: _tier, ...rest }) => rest)
  return { vitals: denial(request) ?? { value }, ...ofClients }
}

/**
 * Gathers the cluster state that the caller is allowed to see, using the same readers as `gregor doctor`. Brokers and
 * partitions come from this broker's metadata. Every other read has its own timeout, so the overview responds even if
 * the rest of the cluster is down.
 */
export async function factsFor(request: HttpRequest, local: LocalNode): Promise<Facts> {
  const { node, caller } = request
  const denied = denial(request)
  const maySee = ({ topic }: { readonly topic: string }): boolean => caller.may(permissions.topic.describe, topic)
  const probes = Array.from(node.metadata.image.brokers.values(), async ({ id, rack = null, fenced, endpoints }) => {
    const broker = { id, rack, fenced, host: endpoints[0]?.host ?? '', port: endpoints[0]?.port ?? 0 }
    const probe =
      denied ?? (await cached(node, `${id} ${broker.host} ${broker.port}`, 2000, (own) => probeBroker(own, broker)))
    const shown = map(probe, (value) =>
      caller.may(permissions.cluster.describeConfigs) ? value : { ...value, hasOpenNodePort: false }
    )
    return { ...broker, fencedMs: local.fencedMs(id), probe: shown }
  })
  const [brokers, internal, vitals, quorum, failedLogs, moves, queues] = await Promise.all([
    Promise.all(probes),
    internalFacts(request),
    denied ? [] : node.part(clusterVitals).read(),
    denied ?? cached(node, 'quorum', 0, ({ cluster }) => quorumState(cluster)),
    cached(node, 'failed logs', 15_000, ({ cluster }) => failedLeaderLogs(cluster, allPartitions(node))),
    denied ?? cached(node, 'moves', 10_000, readMoves),
    denied ?? cached(node, 'queues', 10_000, readQueues)
  ])
  const factsOf = partitionFactsOf(node)
  const partitions = allPartitions(node)
    .filter(maySee)
    .map((each) => ({ ...factsOf(each), onset: local.onsetOf(each) }))
  // Report a missing leader regardless of permissions, because every user needs to know that the page may be stale.
  const isLeaderLost = !local.knowsController() && (quorum.failure === undefined || quorum.isUnknown === true)
  return {
    ...internal,
    nowMs: node.clock.wallMs(),
    brokers: brokers.sort((a, b) => a.id - b.id),
    quorum: isLeaderLost ? { failure: `broker ${node.nodeId} does not know of a leader` } : quorum,
    partitions: { value: partitions },
    failedLogs,
    moves: map(moves, (all) => ({
      moves: all.moves.filter(maySee),
      drains: all.drains.map((drain) => ({ ...drain, stuck: drain.stuck.filter(maySee) }))
    })),
    queues: map(queues, ({ items, missing }) => ({
      items: items.filter(
        (queue) => caller.may(permissions.group.describe, queue.state.id) && queue.partitions.every(maySee)
      ),
      missing: missing.map(() => 'a share group could not be read')
    })),
    tier: brokers.some(({ probe }) => probe.value?.isTiered) ? tierOf(vitals, maySee) : undefined
  }
}

const map = <From, To>(fact: Fact<From>, change: (value: From) => To): Fact<To> =>
  fact.failure === undefined ? { value: change(fact.value) } : fact

/** Uses the brokers' status summaries, because full reports for thousands of partitions are too large to poll. */
function tierOf(vitals: readonly Vitals[], maySee: (place: { readonly topic: string }) => boolean): Facts['tier'] {
  const troubles = vitals.flatMap(({ tier }) => tier?.troubles ?? [])
  return {
    troubles: troubles.map((trouble) => ({ ...trouble, places: trouble.places.filter(maySee) })),
    withoutBucket: vitals.flatMap(({ id, tier }) =>
      tier?.claimProblem ? { broker: id, message: tier.claimProblem } : []
    ),
    missing: []
  }
}
