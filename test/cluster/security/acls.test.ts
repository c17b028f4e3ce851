// Tests ACLs on real brokers. The test runs the commands in docs/operate/security.md, and then checks what clients are
// allowed to do.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import {
  ConsumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { blocksOf, outputPattern } from '../../docs/blocks.ts'
import { killBroker, type TestCluster, startTestCluster } from '../../support/brokers/cluster.ts'
import { kafkaClient } from '../../support/clients/kafka.ts'
import { rawClient } from '../../support/clients/raw-client.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

jest.setTimeout(120_000)

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true'
    }
  })
}, 90_000)
afterAll(() => cluster?.dispose(), 60_000)

/** Runs commands in a shell, exactly as they appear in the docs. */
function shell(text: string) {
  const environment = {
    GREGOR_BOOTSTRAP: cluster.bootstrap,
    PATH: `${join(repository, 'node_modules/.bin')}:${process.env['PATH']}`
  }
  return run('bash', ['-e', '-c', text], { environment, timeoutMs: 50_000 })
}

test('the commands in docs/operate/security.md have the documented effect', async () => {
  const blocks = blocksOf(await readFile(join(repository, 'docs/operate/security.md'), 'utf8'))
  const commands = blocks.filter(({ elsewhere }) => elsewhere === 'acls')
  expect(commands.length).toBeGreaterThan(1)
  for (const { text, output } of commands) {
    const { code, stdout, stderr } = await shell(text)
    expect({ text, code, stderr }).toEqual({ text, code: 0, stderr: '' })
    if (output !== undefined) expect(stdout).toMatch(outputPattern(output))
  }
})

describe('an ACL', () => {
  /** Requests the topic's metadata from each broker and returns the error codes. */
  const errorsOf = (topic: string) =>
    Promise.all(
      cluster.bootstrap.split(',').map(async (address) => {
        const admin = kafkaClient(address).admin()
        await admin.connect()
        try {
          await admin.fetchTopicMetadata({ topics: [topic] })
          return 'none'
        } catch (error) {
          return (error as { type?: string }).type
        } finally {
          await admin.disconnect()
        }
      })
    )

  test("changes the topics that a consumer group's regular expression matches", async () => {
    await shell('gregor topics create late --partitions 1 && gregor acls add alice read --topic late')
    const clients = await Promise.all(cluster.layout.brokers.map(({ kafkaPort }) => rawClient(kafkaPort)))
    const member = { groupId: 'regex', memberId: 'a', memberEpoch: 0, rebalanceTimeoutMs: 60_000 }
    let topicPartitions: ConsumerGroupHeartbeatRequest['topicPartitions'] = []
    /** Sends a heartbeat to every broker, because one of them is the coordinator. */
    const hasTopics = (count: number) => async () => {
      for (const client of clients) {
        await client.request(FindCoordinatorApi, 3, { key: member.groupId, keyType: 0 })
        const request = { ...member, subscribedTopicRegex: 'lat.', topicPartitions }
        const { errorCode, memberEpoch, assignment } = await client.request(ConsumerGroupHeartbeatApi, 1, request)
        if (errorCode !== 0) continue
        member.memberEpoch = memberEpoch
        topicPartitions = assignment?.topicPartitions ?? topicPartitions
      }
      return member.memberEpoch > 0 && topicPartitions!.length === count
    }
    try {
      await until('the member has joined', hasTopics(0))
      await shell('gregor acls add ANONYMOUS read --topic late')
      expect(await until('the topic is assigned', hasTopics(1))).toBe(true)
    } finally {
      for (const client of clients) client.close()
    }
  })

  test('is enforced by all brokers as soon as it is added, survives a controller change, and can be removed', async () => {
    await shell('gregor topics create secrets --partitions 3')
    expect(await errorsOf('secrets')).toEqual(['none', 'none', 'none'])
    expect((await shell('gregor acls add alice write --topic secrets')).code).toBe(0)
    const refused = 'TOPIC_AUTHORIZATION_FAILED'
    expect(await errorsOf('secrets')).toEqual([refused, refused, refused])
    const remedy = 'kafka-acls --add --allow-principal User:ANONYMOUS --operation Describe --topic secrets'
    await until('the log says what would allow it', () => cluster.output.some(({ line }) => line.includes(remedy)))

    await killBroker(cluster, 1)
    await cluster.start(1)
    await cluster.ready(60_000)
    expect(await errorsOf('secrets')).toEqual([refused, refused, refused])
    expect((await shell('gregor acls remove alice write --topic secrets')).code).toBe(0)
    expect(await errorsOf('secrets')).toEqual(['none', 'none', 'none'])
  })
})
