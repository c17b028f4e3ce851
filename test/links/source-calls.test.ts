import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { Cluster, dialFromClientFile, parseBootstrap } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'

let source: TestCluster
let client: Cluster
beforeAll(async () => {
  source = await startTestCluster({ brokers: 1 })
  const dial = await dialFromClientFile(undefined, 'test')
  client = new Cluster({ bootstrap: parseBootstrap(source.bootstrap, 'the source'), dial })
})
afterAll(async () => {
  client?.close()
  await source?.dispose()
})

test.each(['link status', 'links.report', 'source.unknown', 'source./../link status'])(
  'a Kafka client cannot make the call %s',
  async (callName) => {
    const request = { includeClusterAuthorizedOperations: false, callName, callInput: Buffer.from('{}') }
    expect((await client.request(DescribeClusterApi, request)).callStatus).toBe(404)
  }
)
