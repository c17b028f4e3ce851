// A streams group that uses every feature.
import { StreamsGroupHeartbeatApi } from '@gregor/protocol/messages/streams-group-heartbeat'
import { StreamsGroupTopologyDescriptionUpdateApi } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { internalTopic, StreamsThread, topologyOf } from '../../../../../test/support/java/streams.ts'
import type { Link } from './link.ts'

const groupId = 'streams'
const stored = { replicationFactor: 2, topicConfigs: [{ key: 'retention.ms', value: '-1' }] }
const topology = {
  ...topologyOf(
    { sourceTopics: ['full'], repartitionSinkTopics: ['repartition'] },
    {
      repartitionSourceTopics: [internalTopic('repartition', { ...stored, partitions: 6 })],
      stateChangelogTopics: [internalTopic('changelog', stored)]
    }
  ),
  epoch: 1
}
const node = {
  name: 'node',
  nodeType: 1,
  sourceTopics: ['full'],
  sinkTopic: 'full',
  stores: ['store'],
  successors: ['node']
}
const topologyDescription = {
  subtopologies: [{ subtopologyId: '0', nodes: [node] }],
  globalStores: [{ source: node, processor: node }]
}

export const descriptionUpdate = { groupId, memberId: 'a', topologyEpoch: topology.epoch, topologyDescription }

const threadOf = (memberId: string): StreamsThread =>
  new StreamsThread(memberId, {
    groupId,
    topology,
    instanceId: memberId,
    rackId: 'rack',
    userEndpoint: { host: memberId, port: 80 },
    clientTags: [{ key: 'zone', value: memberId }]
  })

/** A member that rejoins gets all its tasks in the response. */
export const streamsJoin = threadOf('a').joinRequest()

/**
 * Two members use version 0 heartbeats and split the tasks immediately. A third member gets warm-up tasks, which never
 * catch up.
 */
export async function fillStreamsGroup(coordinatorOf: (groupId: string) => Promise<Link>): Promise<void> {
  const coordinator = await coordinatorOf(groupId)
  const offsets = (offset: number) => [{ subtopologyId: '1', partition: 1, offset }]
  const threads = ['a', 'b', 'c'].map(threadOf)
  for (const count of [2, 3]) {
    for (let round = 0; round < 8; round++) {
      for (const thread of threads.slice(0, count)) {
        const request =
          thread.epoch === 0
            ? thread.joinRequest()
            : thread.request({ taskOffsets: offsets(1), taskEndOffsets: offsets(1e6) })
        thread.receive(await coordinator.request(StreamsGroupHeartbeatApi, thread.memberId === 'c' ? 1 : 0, request))
      }
    }
  }
  await coordinator.request(StreamsGroupTopologyDescriptionUpdateApi, 0, descriptionUpdate)
}
