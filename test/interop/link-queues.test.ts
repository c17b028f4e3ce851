// Apache Kafka gives a link the configs of its groups, but only the start offsets of its share groups.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { type KafkaBroker, startKafkaBroker } from '../support/java/kafka-broker.ts'
import { run, runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'

jest.setTimeout(240_000)

let kafka: KafkaBroker
let gregor: TestCluster
const settings = {
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.delivery.count.limit': '7'
}
beforeAll(() =>
  Promise.all([
    startKafkaBroker(settings).then((started) => (kafka = started)),
    startTestCluster({ brokers: 1 }).then((started) => (gregor = started))
  ])
)
afterAll(() => Promise.all([kafka?.dispose(), gregor?.dispose()]), 60_000)

const program = join(repository, 'node_modules/.bin/gregor')
const at = async (bootstrap: string, line: string, ...rest: string[]): Promise<string> =>
  (await runOk(program, [...line.split(' '), '--bootstrap', bootstrap, ...rest], { timeoutMs: 120_000 })).stdout

test('a promotion names only the share group whose finished messages may run again', async () => {
  const source = `127.0.0.1:${kafka.port}`
  await at(source, 'topics create jobs --partitions 1')
  for (const group of ['gaps', 'backlog', 'drained'])
    await at(source, `configs set group ${group} share.auto.offset.reset=earliest share.isolation.level=read_committed`)
  await at(source, 'queue send jobs slow quick')
  await at(source, 'queue work jobs --group gaps --count 2 --concurrency 2', '--', 'sh', '-c', '[ "$(cat)" = quick ]')
  await at(source, 'queue work jobs --group backlog --count 1', '--', 'false')
  await at(source, 'queue work jobs --group drained --count 2', '--', 'true')
  await at(gregor.bootstrap, `link create dr --source ${source}`)

  const refused = await run(program, ['link', 'promote', 'dr', '--bootstrap', gregor.bootstrap])
  expect(refused.code).toBe(1)
  expect(refused.stderr).toContain('because the source gives only their start offsets: gaps.')
  await at(gregor.bootstrap, 'link promote dr --accept queue-state-not-copied')
  const configs = await at(gregor.bootstrap, 'configs describe group backlog')
  expect(configs).toMatch(/share\.isolation\.level +read_committed/)
  expect(configs).toMatch(/share\.delivery\.count\.limit +7/)
  expect(configs.match(/^share\./gm)).toHaveLength(3)
  expect(await at(gregor.bootstrap, 'queue work jobs --group backlog --until-empty', '--', 'cat')).toBe('slowquick')
  await at(gregor.bootstrap, 'queue send jobs new')
  expect(await at(gregor.bootstrap, 'queue work jobs --group drained --until-empty', '--', 'cat')).toBe('new')
})
