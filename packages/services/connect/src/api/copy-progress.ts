import type { ConnectorStatus } from '@gregor/admin/connect'
import { stoppedTables } from '@gregor/admin/jobs'
import { endOffsets, retry } from '@gregor/client'
import type { HttpRequest } from '@gregor/http'
import { entriesOf, requestsOf } from '../connectors/postgres/reads/entries.ts'
import type { CopyNames, CopyProgress } from '../verify/catch-up.ts'
import { askCluster, sinkOffsets } from './offsets/sink-offsets.ts'
import { currentStatus } from './reading.ts'
import { sourceState } from './snapshots.ts'
import { findConnector } from './stored-connectors.ts'

/** Tells how far a table's changes have come, in the order in which they travel. */
export async function progressOf(request: HttpRequest, names: CopyNames): Promise<CopyProgress> {
  const { table, topic } = names
  const [source, sink] = await Promise.all([names.source, names.sink].map((name) => findConnector(request, name)))
  if (!source || !sink) throw new Error(`Connector ${source ? names.sink : names.source} was deleted.`)
  const { config, offsets } = await sourceState(request, source)
  const read = entriesOf(config, offsets).find(({ name }) => name === table)?.read
  const readRows = read?.rows ?? (requestsOf(config, offsets).length > 0 ? 0 : null)
  const partitions = Array.from(request.node.metadata.image.topicByName(topic)?.partitions ?? [], (_, partition) => ({
    topic,
    partition
  }))
  const ends = await askCluster(request, (session) =>
    retry(session, () => endOffsets(session.cluster, partitions, { readCommitted: true }))
  )
  const committed = (await sinkOffsets(request, sink).read()).filter(
    ({ partition }) => partition['kafka_topic'] === topic
  )
  const written = partitions.map(({ partition }) =>
    Number(committed.find((one) => one.partition['kafka_partition'] === partition)?.offset?.['kafka_offset'] ?? 0)
  )
  const [reading, writing] = await Promise.all([currentStatus(request, source), currentStatus(request, sink)])
  return {
    obstacle: obstacleOf(reading, table) ?? obstacleOf(writing, topic),
    readRows,
    hasStaleRows: Boolean(writing.gregor.details['staleRows']),
    removalSteps: Number(writing.gregor.details['removalSteps'] ?? 0),
    ends: ends.map(({ offset }) => offset),
    written
  }
}

function obstacleOf({ name, gregor }: ConnectorStatus, table: string): string | null {
  if (gregor.state === 'paused' || gregor.state === 'stopped') return `Connector ${name} is ${gregor.state}.`
  const stopped = stoppedTables(gregor).find((one) => one.name === table)
  if (stopped) return `Connector ${name} has stopped it: ${stopped.reason}`
  return gregor.state === 'failed' ? `Connector ${name} has failed: ${gregor.error}` : null
}
