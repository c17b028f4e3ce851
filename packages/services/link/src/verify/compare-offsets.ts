import { groupBy } from '@gregor/base'
import { type Cluster, partitionText, retry } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import type { LinkPorts } from '../ports.ts'
import { readHeldOffsets } from '../state/offsets/held-offsets.ts'
import { readOffsets } from '../state/offsets/read-offsets.ts'
import { withDrainedAtEnd } from '../state/queues/drained.ts'
import { groupMatcher } from '../state/select-topics.ts'
import { type Comparison, locally, type Problem, someOf } from '../state/task.ts'

/** An offset that a running link has not copied within this time is not merely on its way. */
const SETTLE_MS = 5000
const POLL_MS = 500

interface Position {
  readonly group: string
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** Reads the group offsets in both clusters. Consumers may keep committing at the source. */
export async function compareOffsets(ports: LinkPorts, { link, source, topics }: Comparison): Promise<Problem[]> {
  const { clock, local } = ports
  const query = { isGroupWanted: groupMatcher(link), isTopicWanted: (topic: string) => topics.has(topic) }
  const read = (cluster: Cluster): Promise<Map<string, Position>> =>
    retry(source, async () => {
      const { groups, failures } = await readOffsets(cluster, { ...query, requiresStable: false })
      if (failures[0] !== undefined) throw failures[0]
      const current = await withDrainedAtEnd({ ...source, cluster }, groups)
      const all = [...current.values()].flatMap(({ group, offsets }) => offsets.map((one) => ({ ...one, group })))
      return new Map(all.map((one) => [`${partitionText(one)} ${one.group}`, one]))
    })
  const first = await read(source.cluster)
  const sourceGroups = new Set(Array.from(first.values(), ({ group }) => group))
  const deadlineMs = clock.monotonicMs() + (link.state === 'running' ? SETTLE_MS : 0)
  for (let open: Position[] | undefined; ; await source.pause(POLL_MS)) {
    const here = await locally('read its group offsets', read(local.cluster))
    const last = await read(source.cluster)
    const offsetsOf = (one: Position) =>
      [first, here, last].map((offsets) => offsets.get(`${partitionText(one)} ${one.group}`)?.offset)
    // A group that exists only in this cluster is nothing that an application of the source would miss.
    open ??= [...new Map([...here, ...first]).values()].filter(({ group }) => sourceGroups.has(group))
    open = await withoutOwned(
      ports,
      link,
      open.filter((one) => !isBetween(offsetsOf(one)))
    )
    if (open.length > 0 && clock.monotonicMs() < deadlineMs && !source.stopping.aborted) continue
    return [...groupBy(open, ({ group, topic }) => `${topic} ${group}`).values()].map((same) => {
      const { group, topic } = same[0]!
      const places = same.map((one) => {
        const [, own = 'none', latest = 'none'] = offsetsOf(one)
        return `${partitionText(one)} (${own} here, ${latest} at the source)`
      })
      const nextStep = `A running link copies offsets within seconds. \`gregor link status ${link.name}\` shows why it does not.`
      return {
        code: 'offsets-differ',
        message: `Group ${group} has other offsets in ${someOf(places)}.`,
        nextStep,
        topic
      }
    })
  }
}

/** A group that reads a mirror here has moved. A running link itself reports the other offsets that were committed here. */
async function withoutOwned(ports: LinkPorts, link: Link, positions: readonly Position[]): Promise<Position[]> {
  if (positions.length === 0) return []
  const names = new Set(positions.map(({ group }) => group))
  const { groups } = await locally(
    'read its group offsets',
    readHeldOffsets(ports, (group) => names.has(group))
  )
  return positions.filter((one) => {
    const held = groups.get(one.group)?.get(partitionText(one))
    return !(held?.isRead === true || (held?.mark?.isOwn === true && link.state === 'running'))
  })
}

/** Whether this cluster's offset is one that the source may have had between its two readings. */
function isBetween([before, own, after]: readonly (number | undefined)[]): boolean {
  if (own === before || own === after) return true
  if (own === undefined || after === undefined) return false
  return own >= Math.min(before ?? 0, after) && own <= Math.max(before ?? 0, after)
}
