// Tests the no-op broker, which stores nothing. The benchmarks use this broker to measure the maximum throughput of the
// clients.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { layOutCluster, startLocalCluster } from '../../../packages/apps/server/src/index.ts'
import { kafkaClient } from '../../support/clients/kafka.ts'
import { freePortRange } from '../../support/brokers/ports.ts'
import { repository } from '../../support/sources.ts'

test('every no-op broker acknowledges writes', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'gregor-ceiling-'))
  const [kafka, rpc, admin] = [await freePortRange(3), await freePortRange(3), await freePortRange(3)]
  const cluster = await startLocalCluster({
    layout: layOutCluster({ host: '127.0.0.1', folder, count: 3, ports: { kafka, rpc, admin } }),
    commandOf: () => join(repository, 'scripts/bench/ceiling-server.mjs'),
    onLine: (id, line) => process.stderr.write(`${id}: ${line}\n`)
  })
  const producer = kafkaClient(cluster.bootstrap).producer()
  try {
    await cluster.ready(60_000)
    await producer.connect()
    const messages = Array.from({ length: 6 }, (_, partition) => ({ partition, value: 'hello' }))
    const acknowledged = await producer.send({ topic: 'nowhere', messages })
    const inOrder = acknowledged.toSorted((a, b) => a.partition - b.partition)
    expect(inOrder.map(({ partition, errorCode }) => [partition, errorCode])).toEqual(
      messages.map(({ partition }) => [partition, 0])
    )
  } finally {
    await producer.disconnect()
    await cluster.stop(10_000)
    await rm(folder, { recursive: true, force: true })
  }
})
