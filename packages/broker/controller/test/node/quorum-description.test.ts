import { BrokerEpoch, BrokerId } from '@gregor/base'
import { MetadataStore, type QuorumMember } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import type { RaftStatus } from 'raft-ts'
import { describeQuorum } from '../../src/node/quorum-description.ts'

/** Returns the listeners of nodes 1 and 2, where node 1 is the active controller. */
function listeners(image: MetadataStore, adminPort: number | undefined): string[][] {
  const status = { leaderId: 1 } as Partial<RaftStatus> as RaftStatus
  const situation = { status, image, nowMs: 0, tickMs: 100, listenerName: 'CONTROLLER', adminPort, version: 2 }
  const { nodes } = describeQuorum({ topics: [] }, situation)
  return nodes!.map(({ listeners: all }) => all.map(({ name, host, port }) => `${name} ${host}:${port}`))
}

test('an active controller that is not a broker advertises its admin server', () => {
  const image = new MetadataStore()
  const members = [1, 2].map((id): QuorumMember => ({
    nodeId: BrokerId(id),
    directoryId: '',
    host: `h${id}`,
    port: 9093,
    voter: true
  }))
  image.replay(
    1,
    members.map((member) => ({ type: 'quorumMember', member }))
  )
  const plain = [['CONTROLLER h1:9093'], ['CONTROLLER h2:9093']]
  expect(listeners(image, 9644)).toEqual([['CONTROLLER h1:9093', 'ADMIN h1:9644'], plain[1]])
  for (const none of [undefined, 0, -1]) expect(listeners(image, none)).toEqual(plain)
  const registration = {
    id: BrokerId(1),
    incarnationId: 'a',
    epoch: BrokerEpoch(2),
    endpoints: [],
    rpcHost: 'h1',
    rpcPort: 9093,
    rack: undefined,
    fenced: false,
    inControlledShutdown: false
  }
  image.replay(2, [{ type: 'registerBroker', registration }])
  expect(listeners(image, 9644)).toEqual(plain)
})
