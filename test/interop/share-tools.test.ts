// Tests Apache Kafka's share group tools.
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { compileJava, type KafkaVersion, kafkaVersions } from '../support/java/java.ts'
import { tryKafkaTool } from '../support/java/kafka-tools.ts'
import { Queues, quickShareSettings } from '../support/clients/queues.ts'
import { type ShareMember, ShareMembers, tries } from '../support/clients/share-members.ts'
import { until } from '../support/until.ts'

let cluster: TestCluster
let queues: Queues
let members: ShareMembers
let directory: string
beforeAll(async () => {
  await compileJava()
  directory = await mkdtemp(join(tmpdir(), 'gregor-share-tools-'))
  cluster = await startTestCluster({ settings: quickShareSettings })
  members = new ShareMembers(cluster.bootstrap, '4.3')
  queues = new Queues(cluster.bootstrap)
  await queues.connect()
})
afterAll(async () => {
  await members?.kill()
  await queues?.disconnect()
  await cluster?.dispose()
  await rm(directory, { recursive: true, force: true })
})

/** Returns a tool's stdout and stderr together, because a tool may report errors on either stream. */
async function tool(name: string, line: string, version: KafkaVersion = '4.4'): Promise<string> {
  const args = ['--bootstrap-server', cluster.bootstrap, ...line.split(' ')]
  const { stdout, stderr } = await tryKafkaTool(name, args, { version })
  return `${stdout}\n${stderr}`.trim()
}

const tools = 'org.apache.kafka.tools'
const shareGroups = (line: string, version?: KafkaVersion) =>
  tool(`${tools}.consumer.group.ShareGroupCommand`, line, version)

/** Returns the table rows for the group `workers`. Each row is keyed by column title. */
function rows(table: string): Record<string, string>[] {
  const lines = table.split('\n')
  const titles = [...(lines.find((line) => line.startsWith('GROUP')) ?? table).matchAll(/\S+(?: \(ID\))?/g)]
  const cells = (line: string) =>
    titles.map(({ 0: title, index }, column) => [title, line.slice(index, titles[column + 1]?.index).trim()] as const)
  return lines.filter((line) => line.startsWith('workers ')).map((line) => Object.fromEntries(cells(line)))
}

const column = (table: string, title: string): string[] => rows(table).map((row) => row[title]!)
const startOffsets = async () => column(await shareGroups('--describe --group workers'), 'START-OFFSET')
const jsonLines = <Line>(output: string): Line[] =>
  output.split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line) as Line] : []))

describe('a share group with a member', () => {
  let member: ShareMember
  // Creates two partitions with ten records each. The timestamps are one hour apart. The member processes all but two
  // of the records in the first partition.
  beforeAll(async () => {
    await Promise.all([queues.createTopic('orders', { 'retention.ms': '-1' }, 2), queues.configureGroup('workers')])
    const records = (partition: number) =>
      Array.from({ length: 10 }, (_, hour) => ({
        partition,
        value: `${partition}:${hour}`,
        timestamp: String(Date.UTC(2026, 0, 1, hour))
      }))
    member = await members.join('workers', ['orders'], { 'client.id': 'java' })
    for (const partition of [1, 0]) {
      await queues.send('orders', ...records(partition))
      const taken = await member.take()
      await member.acknowledge(...taken.map(({ value }) => (['0:4', '0:5'].includes(value) ? 'RELEASE' : 'ACCEPT')))
      await member.commitSync()
    }
  })

  describe.each(kafkaVersions)('kafka-share-groups %s', (version) => {
    const described = async (options: string) =>
      rows(await shareGroups(`--describe --group workers ${options}`, version))

    test('lists the group', async () => {
      expect(await shareGroups('--list', version)).toBe('workers')
      expect(rows(await shareGroups('--list --state', version))).toEqual([{ GROUP: 'workers', STATE: 'Stable' }])
      expect(rows(await shareGroups('--list --state Empty', version))).toEqual([])
    })

    test("describes the group's offsets and excludes finished records from the lag", async () => {
      const expected = [
        { TOPIC: 'orders', PARTITION: '0', 'START-OFFSET': '4', LAG: '2' },
        { TOPIC: 'orders', PARTITION: '1', 'START-OFFSET': '10', LAG: '0' }
      ]
      expect(await described('--offsets')).toMatchObject(expected)
      expect(await described('--verbose')).toMatchObject(expected.map((row) => ({ ...row, 'LEADER-EPOCH': '0' })))
      expect(rows(await shareGroups('--describe --all-groups', version))).toMatchObject(expected)
    })

    test("describes the group's members and state", async () => {
      const expected = { HOST: '/127.0.0.1', 'CLIENT-ID': 'java', '#PARTITIONS': '2', ASSIGNMENT: 'orders:0,1' }
      expect(await described('--members')).toMatchObject([expected])
      expect(await described('--state')).toMatchObject([{ STATE: 'Stable', '#MEMBERS': '1' }])
      const epoch = (await described('--members --verbose'))[0]!['MEMBER-EPOCH']
      expect(await described('--state --verbose')).toMatchObject([{ 'GROUP-EPOCH': epoch, 'ASSIGNMENT-EPOCH': epoch }])
      expect(await shareGroups('--describe --group nobody --state', version)).toMatch(/GroupIdNotFoundException/)
    })

    test("cannot reset the group's offsets or delete the group", async () => {
      const refused = (line: string) => shareGroups(`${line} --group workers`, version)
      expect(await refused('--reset-offsets --topic orders --to-earliest --execute')).toMatch(/not empty/i)
      expect(await refused('--delete-offsets --topic orders')).toMatch(/not empty|has members/i)
      expect(await refused('--delete')).toMatch(/not empty/i)
      expect(await startOffsets()).toEqual(['4', '10'])
    })
  })

  test("kafka-groups shows the group's type, while kafka-consumer-groups omits the group", async () => {
    const listed = [{ GROUP: 'workers', TYPE: 'Share', PROTOCOL: 'share' }]
    expect(rows(await tool(`${tools}.GroupsCommand`, '--list'))).toEqual(listed)
    expect(rows(await tool(`${tools}.GroupsCommand`, '--list --share'))).toEqual(listed)
    expect(rows(await tool(`${tools}.GroupsCommand`, '--list --consumer'))).toEqual([])
    expect(await tool(`${tools}.consumer.group.ConsumerGroupCommand`, '--list')).toBe('')
  })

  test("kafka-configs manages both Kafka's and Gregor's group configs and rejects out-of-range values", async () => {
    const configs = (line: string) =>
      tool('kafka.admin.ConfigCommand', `--entity-type groups --entity-name workers ${line}`, '4.3')
    const shows = (text: string) => async () => (await configs('--describe --all')).includes(text)
    expect(await configs('--alter --add-config share.delivery.count.limit=3,share.topic.priority=[a,b]')).toMatch(
      /^Completed updating config/
    )
    await until('the limit is shown', shows('share.delivery.count.limit=3 '))
    await until('the priority is shown', shows('share.topic.priority=a,b '))
    expect(await configs('--alter --add-config share.delivery.count.limit=10001')).toMatch(
      /InvalidConfiguration.*\b10000\b/
    )
    await configs('--alter --delete-config share.delivery.count.limit,share.topic.priority')
    await until('the default is shown', shows('share.delivery.count.limit=5 '))
  })

  describe.each(kafkaVersions)("Kafka's formatters %s", (version) => {
    interface Formatted {
      readonly key: { readonly type: number; readonly data: object }
      readonly value: { readonly data: object } | null
    }
    /**
     * Returns all records of an internal topic, as printed by the formatter. The tool reads one partition at a time.
     * Otherwise it would join a group, and that group's records would count toward `--max-messages`.
     */
    async function formatted(topic: string, formatter: string): Promise<Formatted[]> {
      const records: Formatted[] = []
      for (const { partition, low, high } of await queues.admin.fetchTopicOffsets(topic)) {
        const count = Number(high) - Number(low)
        if (count === 0) continue
        const range = `--topic ${topic} --partition ${partition} --offset ${low} --max-messages ${count}`
        const read = `${range} --formatter ${tools}.consumer.${formatter}`
        const output = await tool(`${tools}.consumer.ConsoleConsumer`, read, version)
        expect(output).toContain(`Processed a total of ${count} messages`)
        records.push(...jsonLines<Formatted>(output.replaceAll('}{"key"', '}\n{"key"')))
      }
      return records
    }

    test('decode __share_group_state', async () => {
      const records = await formatted('__share_group_state', 'group.share.ShareGroupStateMessageFormatter')
      const ofPartition = records.filter(({ key }) => 'partition' in key.data && key.data.partition === 0)
      expect(ofPartition[0]!.key).toMatchObject({ type: 0, data: { groupId: 'workers' } })
      const released = { firstOffset: 4, lastOffset: 5, deliveryState: 0, deliveryCount: 1 }
      const accepted = { firstOffset: 6, lastOffset: 9, deliveryState: 2 }
      // This state record is not necessarily the last one. The member may have prefetched the released records, and in
      // that case the locks on those records expire.
      expect(ofPartition.map(({ value }) => value?.data)).toContainEqual(
        expect.objectContaining({
          startOffset: 4,
          deliveryCompleteCount: 4,
          stateBatches: expect.arrayContaining([released, expect.objectContaining(accepted)])
        })
      )
    })

    test("decode the group's records in __consumer_offsets", async () => {
      const records = await formatted('__consumer_offsets', 'ShareGroupMessageFormatter')
      const last = Object.fromEntries(records.map(({ key, value }) => [key.type, value?.data]))
      expect(last).toMatchObject({
        10: { clientId: 'java', subscribedTopicNames: ['orders'] },
        11: { epoch: expect.any(Number) },
        12: { assignmentEpoch: expect.any(Number) },
        13: { topicPartitions: [{ partitions: [0, 1] }] },
        14: { assignedPartitions: [{ partitions: [0, 1] }] },
        15: { initializingTopics: [], initializedTopics: [{ topicName: 'orders', partitions: [0, 1] }] }
      })
    })
  })

  describe('kafka-share-groups on an empty group', () => {
    beforeAll(async () => {
      await member.close()
      await writeFile(join(directory, 'offsets.csv'), 'orders,0,7\norders,1,9\n')
    })

    test.each([
      ['nothing in a dry run', '4.3', '--topic orders --to-earliest --dry-run', ['0', '0'], ['4', '10']],
      ['to the earliest offset', '4.3', '--topic orders --to-earliest --execute', ['0', '0'], ['0', '0']],
      ['one partition to the latest offset', '4.3', '--topic orders:1 --to-latest --execute', ['10'], ['0', '10']],
      // This time lies between the records at hour 2 and hour 3.
      [
        'to a timestamp',
        '4.3',
        '--all-topics --to-datetime 2026-01-01T02:30:00.000Z --execute',
        ['3', '3'],
        ['3', '3']
      ],
      ['to the current offset', '4.4', '--all-topics --to-current --execute', ['3', '3'], ['3', '3']],
      [
        'to a given offset, clamped to the log',
        '4.4',
        '--topic orders --to-offset 99 --execute',
        ['10', '10'],
        ['10', '10']
      ],
      ['from a file', '4.4', '--from-file FOLDER/offsets.csv --execute', ['7', '9'], ['7', '9']]
    ] as const)('resets %s', async (_, version, how, told, stored) => {
      const said = await shareGroups(`--reset-offsets --group workers ${how.replace('FOLDER', directory)}`, version)
      expect(column(said, 'NEW-OFFSET').toSorted()).toEqual(told)
      expect(await startOffsets()).toEqual(stored)
    })

    test('after a reset, records that were already finished are redelivered to the next member', async () => {
      const next = await members.join('workers', ['orders'])
      const polls = await next.work((seen) => seen.length >= 4)
      await next.close()
      expect(tries(polls.flat()).toSorted()).toEqual(['0:7#1', '0:8#1', '0:9#1', '1:9#1'])
    })

    test("deletes the group's offsets, and then the group", async () => {
      expect(await shareGroups('--delete-offsets --group workers --topic orders')).toMatch(/^orders +Successful/m)
      expect(await startOffsets()).toEqual([])
      expect(await shareGroups('--delete --group workers')).toMatch(/Deletion of requested share groups .* successful/)
      expect(await shareGroups('--list')).toBe('')
    })
  })
})

test.each(kafkaVersions)('kafka-console-share-consumer %s releases, rejects and accepts records', async (version) => {
  const name = `console-${version}`
  await Promise.all([queues.createTopic(name), queues.configureGroup(name)])
  const consume = async (options: string) => {
    const line = `--topic ${name} --group ${name} --formatter-property print.delivery=true ${options}`
    const output = await tool(`${tools}.consumer.ConsoleShareConsumer`, line, version)
    return output.split('\n').filter((printed) => printed.startsWith('Delivery:'))
  }
  await queues.send(name, 'a')
  expect(await consume('--max-messages 1 --release')).toEqual(['Delivery:1\ta'])
  expect(await consume('--max-messages 1 --reject')).toEqual(['Delivery:2\ta'])
  for (const value of ['b', 'c']) {
    await queues.send(name, value)
    expect(await consume('--max-messages 1')).toEqual([`Delivery:1\t${value}`])
  }
})

test.each([
  ['4.3', 'auto', '', undefined],
  ['4.4', 'sync', ' --ack-pattern accept,release,reject,renew', { ACCEPT: 1, RELEASE: 1, REJECT: 1, RENEW: 1 }]
] as const)('kafka-verifiable-share-consumer %s, %s%s', async (version, mode, pattern, ackTypeCounts) => {
  const name = `verifiable-${mode}`
  await queues.createTopic(name)
  await queues.send(name, 'a', 'b', 'c', 'd')
  const options = `--offset-reset-strategy earliest --acknowledgement-mode ${mode} --max-messages 4${pattern}`
  const output = await tool(
    `${tools}.VerifiableShareConsumer`,
    `--topic ${name} --group-id ${name} ${options}`,
    version
  )
  expect(jsonLines(output)).toMatchObject([
    { name: 'startup_complete' },
    { name: 'offset_reset_strategy_set' },
    { name: 'records_consumed', partitions: [{ offsets: [0, 1, 2, 3] }] },
    { name: 'offsets_acknowledged', count: 4, success: true, ...(ackTypeCounts && { ackTypeCounts }) },
    { name: 'shutdown_complete' }
  ])
})
