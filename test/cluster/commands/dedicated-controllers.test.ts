import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { authorizer } from '../../../packages/broker/kafka-api/test/support/acls.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { runOk } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'

let cluster: TestCluster | undefined
afterAll(() => cluster?.dispose(), 60_000)

test('a super user gets the plan of a dedicated controller, which knows no super users', async () => {
  cluster = await startTestCluster({
    brokers: 4,
    later: [4],
    settings: ({ id, rpcPort }) => ({
      'authorizer.class.name': authorizer,
      ...(id === 4
        ? { 'process.roles': 'broker', 'super.users': 'User:ANONYMOUS' }
        : { 'process.roles': 'controller', listeners: `CONTROLLER://127.0.0.1:${rpcPort}`, 'advertised.listeners': '' })
    })
  })
  await cluster.start(4)
  await cluster.ready(60_000)
  const bootstrap = `127.0.0.1:${cluster.layout.brokers[3]!.kafkaPort}`
  const { stdout } = await runOk(join(repository, 'node_modules/.bin/gregor'), ['balance', '--json', '-b', bootstrap])
  expect(JSON.parse(stdout)).toMatchObject({ moves: [], moving: [] })
}, 120_000)
