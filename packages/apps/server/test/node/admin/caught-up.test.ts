import { BrokerEpoch, BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import type { ControllerNode, DeltaListener } from '@gregor/controller'
import { type MetadataRecord, MetadataStore } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { CaughtUp } from '../../../src/node/admin/caught-up.ts'

const self = BrokerId(1)
const topicId = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
const ids = (...numbers: number[]): BrokerId[] => numbers.map(BrokerId)

function partition(index: number, leader: number, isr: number[]): MetadataRecord {
  const epochs = { leaderEpoch: LeaderEpoch(0), partitionEpoch: PartitionEpoch(0) }
  const brokers = { replicas: ids(1, 2), leader: BrokerId(leader), isr: ids(...isr), elr: [], lastKnownElr: [] }
  return { type: 'partition', topicId, partition: PartitionIndex(index), ...brokers, ...epochs }
}

function start(...records: MetadataRecord[]) {
  const image = new MetadataStore()
  const voters = [1, 2, 3]
  let listener: DeltaListener = () => {}
  const apply = (...more: MetadataRecord[]): void => listener(image.replay(image.appliedIndex + 1, more), image)
  apply({ type: 'topic', topicId, name: 'orders' }, ...records)
  const quorumStatus = { voting: true, confState: { voters } } as unknown as ControllerNode['quorumStatus']
  const onDelta = (added: DeltaListener) => {
    listener = added
    return () => {}
  }
  const caughtUp = new CaughtUp({ image, quorumStatus, onDelta }, self)
  return { apply, voters, detail: () => caughtUp.check().detail }
}

test('a broker is not ready after startup or fencing until every replica has caught up', () => {
  const { apply, detail } = start(partition(0, 2, [2]), partition(1, 2, [2]))
  expect(detail()).toBe('catching up: 2 replicas (see gregor doctor)')
  apply(partition(0, 2, [2, 1]), partition(1, 2, [2, 1]))
  expect(detail()).toBe('caught up')
  apply(partition(0, 2, [2]))
  expect(detail()).toBe('caught up')
  const address = { endpoints: [], rpcHost: 'h', rpcPort: 1, rack: undefined }
  const registration = {
    id: self,
    incarnationId: 'i',
    epoch: BrokerEpoch(1),
    ...address,
    fenced: true,
    inControlledShutdown: false
  }
  apply({ type: 'registerBroker', registration })
  expect(detail()).toBe('catching up: 1 replica (see gregor doctor)')
})

test('the readiness check ignores leaderless partitions, so that a cold start cannot deadlock', () => {
  const { apply, detail } = start(partition(0, -1, []))
  expect(detail()).toBe('caught up')
  apply(partition(0, 2, [2]))
  expect(detail()).toBe('catching up: 1 replica (see gregor doctor)')
})

test('the readiness check ignores a replica that is being moved to this broker', () => {
  const reassignment = { original: ids(2), target: ids(1) }
  const { detail } = start(partition(0, 2, [2]), {
    type: 'reassignment',
    topicId,
    partition: PartitionIndex(0),
    reassignment
  })
  expect(detail()).toBe('caught up')
})

test('a former voter is not ready until it has rejoined the quorum', () => {
  const { voters, detail } = start({
    type: 'quorumMember',
    member: { nodeId: self, directoryId: 'd', host: 'h', port: 1, voter: true }
  })
  voters.shift()
  expect(detail()).toBe('catching up: has not rejoined the quorum as a voter yet')
  voters.push(1)
  expect(detail()).toBe('caught up')
})
