import type { Session } from '@gregor/admin'
import type { GroupState } from '@gregor/admin/groups'
import {
  type Fact,
  type Facts,
  type InternalFacts,
  probeBroker,
  readJobs,
  readLinks,
  readMoves,
  readQueues,
  readStreams
} from '@gregor/admin/health'
import { failedLeaderLogs } from '@gregor/client'
import { type CallContext, type HttpNode, type HttpRequest, type Part, permissions } from '@gregor/http'
import { hasJobs, hasLinks } from '@gregor/metadata'
import { asBroker } from '@gregor/runtime'
import { partitionFactsOf } from '../partition-health.ts'
import { leaderReport } from '../quorum/read.ts'
import { allPartitions } from '../topics/topic-of.ts'
import { clusterVitals } from '../vitals/index.ts'
import { CachedValue } from '../vitals/cached-value.ts'
import type { LocalNode, Vitals } from '../vitals/vitals.ts'
import { clientFacts } from './client-watch.ts'

const readings: Part<Map<string, CachedValue<unknown>>> = { open: () => new Map() }

/**
 * A broker is reported if it does not respond within this time, which is slightly shorter than the page's timeout for a
 * value.
 */
const PROBE_TIMEOUT_MS = 2300
const PROBE_FRESH_MS = 250
/** The cache lifetime for data that takes many requests to read. A failure still appears within ten seconds. */
const SURVEY_FRESH_MS = 4000

/** Runs `read` with the broker's own permissions, and shares the result between all viewers for `freshMs`. */
function cached<Value>(
  node: HttpNode,
  key: string,
  { freshMs, ...options }: { readonly freshMs: number; readonly timeoutMs?: number },
  read: (session: Session) => Promise<Value>
) {
  const all = node.part(readings)
  if (!all.has(key)) all.set(key, new CachedValue(node, freshMs, () => asBroker(node, read, options)))
  return all.get(key) as CachedValue<Value>
}

function denial({ caller }: CallContext) {
  const missing = caller.lacks(permissions.cluster.describe)
  return missing === undefined ? undefined : { failure: `missing permission: ${missing}`, isUnknown: true }
}

export async function internalFacts(request: CallContext): Promise<InternalFacts> {
  const { node, caller } = request
  const [vitals, ofClients] = await Promise.all([node.part(clusterVitals).read(), clientFacts(node, caller)])
  const maySee = ({ partition }: { readonly partition: string }): boolean =>
    caller.may(permissions.topic.describe, partition.replace(/-\d+$/, ''))
  // These fields contain the names of topics and groups that the caller may not be allowed to see.
  const value = vitals.map(({ stalls: _stalls, retentionUsed: _retention, tier: _tier, strayLogs, ...rest }) => ({
    ...rest,
    strayLogs: strayLogs && { ...strayLogs, first: strayLogs.first.filter(maySee) }
  }))
  const topics = [...node.metadata.image.topics.values()]
  const hasForbiddenTopics = topics.some(({ name }) => !caller.may(permissions.topic.describe, name))
  return { vitals: denial(request) ?? { value }, ...ofClients, hasForbiddenTopics }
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
    const key = `${id} ${broker.host} ${broker.port}`
    const timing = { freshMs: PROBE_FRESH_MS, timeoutMs: PROBE_TIMEOUT_MS }
    const probe = denied ?? (await cached(node, key, timing, (own) => probeBroker(own, broker)).current())
    const shown = map(probe, (value) =>
      caller.may(permissions.cluster.describeConfigs)
        ? value
        : { ...value, hasOpenNodePort: false, settings: undefined }
    )
    return { ...broker, fencedMs: local.fencedMs(id), probe: shown }
  })
  const survey = { freshMs: SURVEY_FRESH_MS }
  const readQuorum = async (): Promise<Facts['quorum']> => denied ?? node.part(leaderReport).current()
  const probing = Promise.all(probes)
  // If a probe has timed out, the controller will also have noticed by now that the broker is silent, so read the
  // quorum again.
  const readQuorumAfterProbes = async () => {
    const [early, probed] = await Promise.all([readQuorum(), probing])
    return early.failure === undefined && probed.some(({ probe }) => probe.failure !== undefined) ? readQuorum() : early
  }
  const [brokers, internal, vitals, quorum, failedLogs, moves, queues, streams, links, jobs] = await Promise.all([
    probing,
    internalFacts(request),
    denied ? [] : node.part(clusterVitals).read(),
    readQuorumAfterProbes(),
    cached(node, 'failed logs', survey, ({ cluster }) => failedLeaderLogs(cluster, allPartitions(node))).get(),
    denied ?? cached(node, 'moves', survey, readMoves).get(),
    denied ?? cached(node, 'queues', survey, readQueues).get(),
    denied ? undefined : cached(node, 'streams', survey, readStreams).get(),
    hasLinks(node.metadata.image) ? (denied ?? cached(node, 'links', { freshMs: 1000 }, readLinks).get()) : undefined,
    hasJobs(node.metadata.image) ? (denied ?? cached(node, 'jobs', { freshMs: 1000 }, readJobs).get()) : undefined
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
    checkedBy: node.nodeId,
    brokers: brokers.sort((a, b) => a.id - b.id),
    quorum: isLeaderLost ? { failure: `broker ${node.nodeId} does not know of a leader` } : quorum,
    partitions: { value: partitions },
    failedLogs,
    links,
    jobs,
    moves: map(moves, (all) => ({
      moves: all.moves.filter(maySee),
      drains: all.drains.map((drain) => ({ ...drain, stuck: drain.stuck.filter(maySee) }))
    })),
    queues: map(queues, ({ items, missing }) => ({
      items: items.filter(
        (queue) => caller.may(permissions.group.describe, queue.state.id) && queue.partitions.every(maySee)
      ),
      missing: missing.map(() => 'some share groups could not be read')
    })),
    streams: streams?.value && {
      value: {
        items: streams.value.items.filter(
          (group) => caller.may(permissions.group.describe, group.id) && streamsTopics(group).every(maySee)
        ),
        missing: streams.value.missing.map(() => 'some streams groups could not be read')
      }
    },
    tier: brokers.some(({ probe }) => probe.value?.isTiered) ? tierOf(vitals, brokers, maySee) : undefined
  }
}

const streamsTopics = ({ streams }: GroupState) =>
  (streams?.subtopologies ?? []).flatMap(({ inputTopics, changelogTopics }) =>
    [...inputTopics, ...changelogTopics].map((topic) => ({ topic }))
  )

const map = <From, To>(fact: Fact<From>, change: (value: From) => To): Fact<To> =>
  fact.failure === undefined ? { value: change(fact.value) } : fact

/** Uses the brokers' status summaries, because full reports for thousands of partitions are too large to poll. */
function tierOf(
  vitals: readonly Vitals[],
  brokers: Facts['brokers'],
  maySee: (place: { readonly topic: string }) => boolean
): Facts['tier'] {
  const troubles = vitals.flatMap(({ tier }) => tier.troubles)
  return {
    troubles: troubles.map((trouble) => ({ ...trouble, places: trouble.places.filter(maySee) })),
    withoutBucket: vitals.flatMap(({ id, tier }) =>
      tier.claimProblem ? { broker: id, message: tier.claimProblem } : []
    ),
    missing: brokers.flatMap(({ id, fenced }) =>
      fenced || vitals.some((own) => own.id === id) ? [] : `broker ${id} did not respond`
    )
  }
}
