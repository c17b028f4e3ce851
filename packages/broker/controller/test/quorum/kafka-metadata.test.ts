import { BrokerEpoch, BrokerId } from '@gregor/base'
import { encodeMetadataBatch } from '@gregor/metadata'
import { describe, expect, test } from '@jest/globals'
import { fetchFirstMetadata } from '../../src/quorum/kafka-metadata.ts'

const [self, other] = [BrokerId(1), BrokerId(2)]
const voters = [self, other].map((nodeId) => ({ nodeId, directoryId: 'dir', host: '', port: 0, voter: true }))
const state = { nodeId: other, directoryId: 'dir', empty: true, firstVoters: [], members: [], founders: [] }
const heard = new Map([[other, { ...state, kafkaPosition: { epoch: 1, endOffset: 20 } }]])
const address = { endpoints: [], rpcHost: '', rpcPort: 0, rack: undefined }
const registration = {
  id: self,
  incarnationId: 'last',
  epoch: BrokerEpoch(0),
  fenced: true,
  inControlledShutdown: false,
  ...address
}
const newest = encodeMetadataBatch([{ type: 'registerBroker', registration }])

function fetchAfter(incarnationId: string, response: Buffer | undefined) {
  const metadata = { epoch: 1, endOffset: 10, read: () => Promise.resolve(Buffer.alloc(0)) }
  const takenOver = { run: { incarnationId, wasKilled: false }, metadata }
  return fetchFirstMetadata({ nodeId: self, takenOver }, voters, {
    heard,
    fetchKafkaMetadata: () => Promise.resolve(response)
  })
}

describe("a voter whose copy of Kafka's metadata is older", () => {
  test('fetches the newest copy, and waits until it arrives', async () => {
    expect(await fetchAfter('last', newest)).toEqual({ type: 'imported', records: newest, from: other })
    expect(await fetchAfter('last', undefined)).toMatchObject({ type: 'wait' })
  })

  test("rejects a copy that lists a different Kafka incarnation for the voter's own broker", async () => {
    await expect(fetchAfter('earlier', newest)).rejects.toThrow(
      'do not match the newest Kafka metadata, which is on node 2'
    )
  })
})
