// Tests the balancer's disk usage limit on real brokers. Each test sets the block counts that the disks report.
import { afterEach, expect, test } from '@jest/globals'
import { callOperation } from '../../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'

const BLOCK_BYTES = 4096
const SIZE_GIB = 250

let cluster: TestCluster
afterEach(() => cluster?.dispose(), 60_000)

function diskEnvironment(usedGib: number, freeGib: number): Record<string, string> {
  const [blocks, bfree, bavail] = [SIZE_GIB, SIZE_GIB - usedGib, freeGib].map((gib) => (gib * 2 ** 30) / BLOCK_BYTES)
  return { FIXED_DISK_BLOCKS: JSON.stringify({ bsize: BLOCK_BYTES, blocks, bfree, bavail }) }
}

const refused = { status: 409, text: expect.stringContaining('without exceeding the disk usage limit of 80 %') }

test.each([
  ['proceeds if most blocks are reserved and df would show 79%', 79, 21, { status: 200 }],
  ['is refused if df would show 81%', 81, 19, refused]
])(
  'a drain %s',
  async (_, usedGib, freeGib, expected) => {
    cluster = await startTestCluster({ prepare: async () => diskEnvironment(usedGib, freeGib) })
    const topic = { topic: 'pair', partitions: 3, replicationFactor: 2 }
    expect((await callOperation(cluster, 'topics create', topic)).status).toBe(200)
    // The drain check waits only two seconds for the disk sizes, which may be too short on a busy machine.
    expect((await callOperation(cluster, 'balance')).status).toBe(200)
    const { status, text } = await callOperation(cluster, 'brokers drain preview', { id: 3 })
    expect({ status, text }).toMatchObject(expected)
  },
  120_000
)
