import { expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { type Cluster, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { askAllBrokers } from '../../src/state/vanished-topics.ts'
import { mirrorTopic } from '../support/state.ts'

const metadata = (topic: object, brokers = [{}]) => ({
  brokers,
  topics: [{ name: 't', errorCode: ErrorCode.NONE, topicId: 't-id', partitions: [{}, {}], ...topic }]
})
const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
const views = {
  same: metadata({}),
  unknown: metadata(unknown),
  starting: metadata(unknown, []),
  denied: metadata({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }),
  leaderless: metadata({ errorCode: ErrorCode.LEADER_NOT_AVAILABLE }),
  otherId: metadata({ topicId: 'other' }),
  noId: metadata({ topicId: ZERO_TOPIC_ID }),
  smaller: metadata({ topicId: ZERO_TOPIC_ID, partitions: [{}] }),
  down: undefined
}

test.each<[(keyof typeof views)[], string]>([
  [['unknown', 'unknown', 'down'], 'deleted'],
  [['unknown', 'same'], 'present'],
  [['otherId', 'same'], 'present'],
  [['otherId', 'unknown'], 'recreated'],
  [['noId'], 'present'],
  [['smaller'], 'recreated'],
  [['denied', 'unknown'], 'hidden'],
  [['leaderless', 'unknown'], 'uncertain'],
  [['starting', 'down'], 'uncertain']
])('if the brokers respond with %j, the topic is %s', async (names, expected) => {
  const cluster = {
    brokers: async () => new Map(names.entries()),
    broker: async (id: number) => ({ request: async () => views[names[id]!] ?? Promise.reject(new KafkaError('down')) })
  }
  const presences = await askAllBrokers(cluster as unknown as Cluster, [mirrorTopic('t', 2)])
  expect([...presences.values()]).toEqual([expected])
})
