import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import {
  ConsumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequestInput
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { Cluster } from '../../src/cluster.ts'
import type { Connection } from '../../src/connection.ts'
import { GroupMember } from '../../src/consumer/group-member.ts'
import { KafkaError } from '../../src/errors.ts'
import type { Session } from '../../../admin/src/session.ts'

type Beat = ConsumerGroupHeartbeatRequestInput
/** A scripted heartbeat response: an error, an epoch with an optional assignment, or a dropped connection. */
type Answer =
  | { readonly errorCode: number; readonly errorMessage?: string }
  | { readonly epoch: number; readonly partitions?: readonly number[] }
  | 'silence'

const topic = { name: 'orders', id: '0123456789abcdefghijkl' }

/** A coordinator that follows a script of responses and repeats the last one forever. Only pauses advance the clock. */
function scripted(script: readonly Answer[], { served = [ConsumerGroupHeartbeatApi.key], answersLater = false } = {}) {
  const beats: Beat[] = []
  const remarks: string[] = []
  const stop = new AbortController()
  let nowMs = 0
  let resume = () => {}
  const answer = (beat: Beat) => {
    const line = script[Math.min(beats.push(beat), script.length) - 1]!
    if (line === 'silence') throw new KafkaError('127.0.0.1:1 closed the connection')
    if ('errorCode' in line) return { errorMessage: null, ...line }
    const { epoch, partitions } = line
    const assignment = partitions === undefined ? null : { topicPartitions: [{ topicId: topic.id, partitions }] }
    return { errorCode: ErrorCode.NONE, memberEpoch: epoch, heartbeatIntervalMs: 1000, assignment }
  }
  const connection: Connection = {
    address: { host: '127.0.0.1', port: 1 },
    served: new Map(served.map((key) => [key, { min: 0, max: 1 }])),
    features: {},
    open: true,
    // oxlint-disable-next-line typescript/no-explicit-any
    request: async (api, message): Promise<any> => {
      if (api.key === ConsumerGroupHeartbeatApi.key) {
        if (answersLater) await settled()
        return answer(message as Beat)
      }
      expect(api.key).toBe(FindCoordinatorApi.key)
      return { coordinators: [{ errorCode: ErrorCode.NONE, nodeId: 1, host: '127.0.0.1', port: 1 }] }
    },
    send: () => Promise.resolve(),
    close() {}
  }
  const session = {
    cluster: new Cluster({ bootstrap: [{ host: '127.0.0.1', port: 1 }], dial: () => Promise.resolve(connection) }),
    clock: { wallMs: () => nowMs, monotonicMs: () => nowMs },
    pause: async (delayMs: number, until?: AbortSignal) => {
      // The member waits between heartbeats until something wakes it up.
      if (delayMs === 1000) {
        await new Promise<void>((resolve) => {
          resume = resolve
          until!.addEventListener('abort', () => resolve())
        })
      } else nowMs += delayMs
    },
    newId: () => 'member',
    stopping: stop.signal,
    remark: (line: string) => void remarks.push(line)
  } as unknown as Session
  const member = new GroupMember(session, { group: 'shop', subscription: { subscribedTopicNames: [topic.name] } })
  /** Simulates a process that is suspended for a minute. */
  const suspend = () => {
    nowMs += 60_000
    resume()
  }
  return { member, beats, remarks, suspend }
}

const settled = () => new Promise((resolve) => setImmediate(resolve))

describe('GroupMember', () => {
  test('sends all fields when it joins, and then only the changed fields until it leaves', async () => {
    const { member, beats, remarks } = scripted([{ epoch: 3, partitions: [1, 0] }, { epoch: 3 }])
    await member.join()
    expect(member.assignment).toEqual({ incarnation: 0, topics: [{ topicId: topic.id, partitions: [0, 1] }] })
    member.own(member.assignment)
    await settled()
    await member.leave()
    expect(beats).toEqual([
      {
        groupId: 'shop',
        memberId: 'member',
        memberEpoch: 0,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: ['orders'],
        topicPartitions: []
      },
      {
        groupId: 'shop',
        memberId: 'member',
        memberEpoch: 3,
        topicPartitions: [{ topicId: topic.id, partitions: [0, 1] }]
      },
      { groupId: 'shop', memberId: 'member', memberEpoch: -1 }
    ])
    expect(remarks).toEqual([])
  })

  test('resends all fields after a failure, because the coordinator may have changed', async () => {
    const { member, beats } = scripted([{ epoch: 3, partitions: [0] }, 'silence', { epoch: 3 }])
    await member.join()
    member.own(member.assignment)
    await settled()
    expect(
      beats
        .slice(1)
        .map(({ memberEpoch, subscribedTopicNames, topicPartitions }) => [
          memberEpoch,
          subscribedTopicNames,
          topicPartitions
        ])
    ).toEqual([
      [3, undefined, [{ topicId: topic.id, partitions: [0] }]],
      [3, ['orders'], [{ topicId: topic.id, partitions: [0] }]]
    ])
    await member.leave()
  })

  test('reports that it was removed, and rejoins without partitions', async () => {
    const { member, beats, remarks } = scripted([
      { epoch: 3, partitions: [0] },
      { errorCode: ErrorCode.FENCED_MEMBER_EPOCH, errorMessage: 'Its session has ended' },
      { epoch: 5, partitions: [0] }
    ])
    await member.join()
    member.own(member.assignment)
    await settled()
    expect(member.assignment).toEqual({ incarnation: 1, topics: [{ topicId: topic.id, partitions: [0] }] })
    expect(beats[2]).toMatchObject({ memberEpoch: 0, topicPartitions: [] })
    expect(remarks).toEqual([
      'this member was removed from group shop: Its session has ended (FENCED_MEMBER_EPOCH); rejoining, so records since its last commit may be delivered again'
    ])
    const was = { what: 'it', incarnation: 0 }
    expect(await member.request(was, () => Promise.resolve({ errorCode: ErrorCode.NONE, value: 1 }))).toBeUndefined()
    await member.leave()
  })

  test('waits for a heartbeat response after the process was suspended', async () => {
    const script = [
      { epoch: 3, partitions: [0] },
      { errorCode: ErrorCode.UNKNOWN_MEMBER_ID },
      { epoch: 5, partitions: [] }
    ]
    const { member, suspend } = scripted(script, { answersLater: true })
    await member.join()
    await settled()
    await member.awake()
    expect(member.assignment).toEqual({ incarnation: 0, topics: [{ topicId: topic.id, partitions: [0] }] })
    suspend()
    // After a suspension, overdue timers run before pending I/O.
    for (let times = 0; times < 2; times++) await new Promise<void>((resolve) => process.nextTick(resolve))
    expect(member.assignment.incarnation).toBe(0)
    await member.awake()
    expect(member.assignment).toEqual({ incarnation: 1, topics: [] })
    await member.leave()
  })

  test('retries with its new epoch after STALE_MEMBER_EPOCH', async () => {
    const { member } = scripted([{ epoch: 3 }, { epoch: 4 }])
    await member.join()
    const epochs: number[] = []
    const answer = await member.request({ what: 'it', incarnation: 0 }, async (_, { memberEpoch }) => {
      epochs.push(memberEpoch)
      return { errorCode: memberEpoch === 4 ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH, value: 'done' }
    })
    expect({ answer, first: epochs[0], last: epochs.at(-1) }).toEqual({ answer: 'done', first: 3, last: 4 })
    await member.leave()
  })

  test('reports why the group rejected it', async () => {
    const refusal = { errorCode: ErrorCode.GROUP_MAX_SIZE_REACHED, errorMessage: 'The group is full' }
    await expect(scripted([refusal]).member.join()).rejects.toThrow(
      'cannot join group shop: The group is full (GROUP_MAX_SIZE_REACHED)'
    )
  })

  test('reports that it is retrying, and fails if no coordinator is available for 30 seconds', async () => {
    const { member, remarks } = scripted([{ errorCode: ErrorCode.NOT_COORDINATOR }])
    await expect(member.join()).rejects.toThrow(/^group shop has no available coordinator: .*\(NOT_COORDINATOR\)$/)
    expect(remarks).toEqual([
      expect.stringMatching(/^group shop: the coordinator is not responding \(.*NOT_COORDINATOR\)\); retrying$/)
    ])
  })

  test('fails immediately if the broker does not support KIP-848', async () => {
    await expect(scripted([], { served: [] }).member.join()).rejects.toThrow(
      '127.0.0.1:1 does not support KIP-848 consumer groups; they require Gregor or Kafka 4.0'
    )
  })

  test('explains the consequences when it cannot leave the group', async () => {
    const { member, remarks } = scripted([{ epoch: 3 }, 'silence'])
    await member.join()
    await member.leave()
    expect(remarks).toEqual([
      'group shop: could not notify the coordinator that this member is leaving (127.0.0.1:1 closed the connection); its partitions will be reassigned after the session timeout'
    ])
  })
})
