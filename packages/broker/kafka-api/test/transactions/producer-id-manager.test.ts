import { expect, test } from '@jest/globals'
import { ProducerId } from '@gregor/base'
import { kinds, MetadataStore } from '@gregor/metadata'
import { ProducerIdManager } from '../../src/transactions/producer-id-manager.ts'

test('a broker drops its block of producer ids when the first cluster link is created', async () => {
  const image = new MetadataStore()
  const blocks = [0, 2 ** 32]
  const allocateProducerIds = () => Promise.resolve({ first: ProducerId(blocks.shift()!), count: 1000 })
  const ids = new ProducerIdManager({ allocateProducerIds }, image)
  expect([await ids.take(), await ids.take()]).toEqual([0, 1])
  image.replay(1, [kinds.ambiguousProducerIdsEnd.record(1000)])
  expect([await ids.take(), await ids.take()]).toEqual([2 ** 32, 2 ** 32 + 1])
})
