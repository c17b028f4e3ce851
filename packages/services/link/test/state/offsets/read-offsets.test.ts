import { expect, test } from '@jest/globals'
import { type Cluster, KafkaError } from '@gregor/client'
import { type Api, encodeRequest, ErrorCode } from '@gregor/protocol'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { readOffsets } from '../../../src/state/offsets/read-offsets.ts'

const ids = Array.from({ length: 1200 }, (_, index) => `g${index}`)
const partitions = [{ partitionIndex: 0, errorCode: 0, committedOffset: 7, committedLeaderEpoch: 2, metadata: null }]
const responseOf = (groupId: string) => ({
  groupId,
  errorCode: groupId === 'g1' ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NONE,
  topics: ['wanted', 'other'].map((name) => ({ name, partitions }))
})

test.each([
  [5, 1199],
  [7, 1199],
  [10, 3]
])(
  'reads 1,200 groups from a broker with OffsetFetch version %i in %i requests, despite failures',
  async (max, count) => {
    let fetches = 0
    const broker = {
      served: new Map([[OffsetFetchApi.key, { min: 1, max }]]),
      async request(
        api: Api<unknown, unknown, unknown, unknown>,
        message: { groupId?: string; groups?: { groupId: string }[] },
        range: { max?: number }
      ) {
        if (api.key !== OffsetFetchApi.key)
          return { errorCode: 0, groups: ids.map((groupId) => ({ groupId, protocolType: '' })) }
        // Encoding fails if the request has a field that the version lacks.
        encodeRequest(api, {
          correlationId: ++fetches,
          clientId: '',
          version: Math.min(max, range.max ?? max),
          message
        })
        return message.groups === undefined
          ? responseOf(message.groupId!)
          : { groups: message.groups.map(({ groupId }) => responseOf(groupId)) }
      }
    }
    const cluster = {
      refresh: async () => new Map([1, 2].map((id) => [id, {}])),
      broker: async (id: number) => (id === 1 ? broker : Promise.reject(new KafkaError('broker 2 is down')))
    }
    const { groups, failures } = await readOffsets(cluster as unknown as Cluster, {
      isGroupWanted: (group) => group !== 'g0',
      isTopicWanted: (topic) => topic === 'wanted',
      requiresStable: true
    })
    expect([groups.size, fetches]).toEqual([1198, count])
    expect(groups.get('g2')?.offsets).toEqual([
      { topic: 'wanted', partition: 0, offset: 7, leaderEpoch: 2, metadata: '' }
    ])
    expect(failures.map(({ message }) => message)).toEqual(['broker 2 is down', expect.stringContaining('group g1')])
  }
)
