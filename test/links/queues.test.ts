// Reversing a link truncates messages that were already completed in the old source's queues. Different messages are
// then written at the same offsets.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { LinkResults } from '@gregor/link'
import { callOperation } from '../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

let east: TestCluster
let west: TestCluster
beforeAll(() =>
  Promise.all([
    startTestCluster({ brokers: 1 }).then((cluster) => (east = cluster)),
    startTestCluster({ brokers: 1 }).then((cluster) => (west = cluster))
  ])
)
afterAll(() => Promise.all([east?.dispose(), west?.dispose()]), 60_000)

async function gregor({ bootstrap }: TestCluster, command: string, ...rest: string[]): Promise<string> {
  const args = [...command.split(' '), '--bootstrap', bootstrap, ...rest]
  return (await runOk(join(repository, 'node_modules/.bin/gregor'), args)).stdout
}

/**
 * Runs a worker on the old source cluster, and returns the messages that it received. The worker fails the message
 * `failing`.
 */
async function work(group: string, limit: string, failing = ''): Promise<string[]> {
  const script = `job=$(cat); echo "$job"; [ "$job" != "${failing}" ]`
  const output = await gregor(east, `queue work jobs --group ${group} --quiet ${limit}`, '--', 'sh', '-c', script)
  return output.split('\n').filter(Boolean)
}

test('after a link is reversed, no share group skips the messages that replace the divergent messages', async () => {
  const groups = ['copied', 'finished', 'retrying']
  for (const group of groups)
    await gregor(east, `queue setup jobs --partitions 1 --group ${group} --backoff 10m --backoff-max 10m`)
  await gregor(east, 'queue send jobs a b')
  await gregor(west, `link create dr jobs --source ${east.bootstrap} --groups copied`)
  await until('the link has caught up', async () => {
    const { links } = (await callOperation(west, 'link status')).json as LinkResults['status']
    return links[0]!.lag === 0 && links[0]!.copiedGroups === 1
  })
  await gregor(west, 'link pause dr')
  await gregor(east, 'queue send jobs lost-1 lost-2')
  // The start offset of `retrying` stays at the first message, so only its acknowledgements lie beyond the truncation
  // point.
  const before = await Promise.all([
    work('copied', '--count 4'),
    work('finished', '--count 4'),
    work('retrying', '--count 4', 'a')
  ])
  expect(before).toEqual(groups.map(() => ['a', 'b', 'lost-1', 'lost-2']))

  await gregor(west, 'link failover dr --yes')
  await gregor(west, 'queue send jobs c d')
  await gregor(east, `link reverse dr --source ${west.bootstrap}`)
  await gregor(east, 'link promote dr')
  // The copied group takes the other cluster's start offset, which is still 0.
  expect(await Promise.all(groups.map((group) => work(group, '--until-empty')))).toEqual([
    ['a', 'b', 'c', 'd'],
    ['c', 'd'],
    ['a', 'c', 'd']
  ])
})
