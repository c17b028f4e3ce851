// Tests the check that is run on a migrated node after the node first starts. The cluster must serve all the data that
// was in Kafka's files.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { PartitionIndex } from '@gregor/base'
import { partitionFor } from '@gregor/coordinator'
import { decodeMetadataBatch, encodeMetadataBatch, type MetadataRecord } from '@gregor/metadata'
import * as internal from '../../../packages/apps/migrate/test/support/kafka-coordinators.ts'
import { writeKafkaDirectory } from '../../../packages/apps/migrate/test/support/kafka-directory.ts'
import * as kafka from '../../../packages/apps/migrate/test/support/kafka-records.ts'
import { loneNode, writeProperties } from '../../support/brokers/lone-node.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { run } from '../../support/run.ts'
import { until } from '../../support/until.ts'

const gregor = fileURLToPath(new URL('../../../bin/gregor.cjs', import.meta.url))
const timeoutMs = 240_000
const groups = internal.manyNames('group', 300)
const modern = internal.manyNames('modern', 100)
const ids = internal.manyNames('payer', 200)
const isMisplaced = (key: string): boolean => partitionFor(key, 51) !== partitionFor(key, 50)
let directory: string
let file: string
let node: Program | undefined

const migrate = (...flags: string[]) =>
  run(process.execPath, [gregor, 'migrate', '--from', file, ...flags], { timeoutMs })
const built = (...path: string[]): string => join(directory, 'data-gregor', ...path)

/** Starts the node and returns its log once the check has finished. */
async function logOfStart(settings: Record<string, string> = {}): Promise<string> {
  await node?.kill()
  await writeProperties(directory, { ...(await loneNode(directory)), ...settings })
  const { lines, errors } = (node = startProgram(process.execPath, [gregor, 'server', file]))
  const hasEnded = (): boolean => lines.some((line) => /migration check (?:passed|FAILED)/.test(line))
  await until('the check ends', hasEnded, timeoutMs / 2).catch((error: Error) => {
    throw new Error([error.message, ...lines.slice(-20), ...errors].join('\n'))
  })
  return lines.join('\n')
}

async function changeMetadata(change: (record: MetadataRecord) => MetadataRecord[]): Promise<void> {
  const records = decodeMetadataBatch(await readFile(built('from-kafka.metadata')))
  await writeFile(built('from-kafka.metadata'), encodeMetadataBatch(records.flatMap(change)))
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-migrate-'))
  file = await writeProperties(directory, await loneNode(directory))
  const metadata = [
    kafka.broker(1),
    kafka.topic('t'),
    kafka.partition('t', [1]),
    kafka.acl('alice'),
    ...internal.internalTopicRecords(internal.OFFSETS, internal.TRANSACTIONS)
  ]
  await writeKafkaDirectory(join(directory, 'data'), { metadata, logs: { t: { segments: [['a', 'b']] } } })
  await internal.writeInternalTopics(join(directory, 'data'), [
    ...groups.map((group, index) => internal.offset(group, index)),
    ...modern.flatMap((group) => internal.consumerGroup(group)),
    ...ids.map((id, index) => internal.transaction(id, index, index < 20 ? 'Ongoing' : 'Empty'))
  ])
  expect(await migrate()).toMatchObject({ code: 0, stdout: expect.stringContaining('400 groups') })
}, timeoutMs)

afterEach(async () => {
  await node?.kill()
  await rm(directory, { recursive: true, force: true })
})

test(
  'passes and prints the counts even if members time out during the check',
  async () => {
    const log = await logOfStart({
      'group.consumer.session.timeout.ms': '2',
      'group.consumer.min.session.timeout.ms': '1',
      'group.consumer.heartbeat.interval.ms': '1',
      'group.consumer.min.heartbeat.interval.ms': '1'
    })
    const passed =
      /check passed.* 3 topics, 101 log ends, 400 groups, (\d+) members?, 300 offsets, 200 transactional ids, 20 open transactions, 0 share partitions, 1 ACL that came from Kafka's files on this node\.(?: Another (\d+) changed)?/
    expect(log).toMatch(passed)
    const { code, stdout } = await migrate()
    // A member's session may expire either before or after that member is checked.
    const [, served, changed = 0] = passed.exec(stdout)!
    expect([code, Number(served) + Number(changed)]).toEqual([0, modern.length])
  },
  timeoutMs
)

test(
  'fails and lists the groups, members, transactions, ACLs and logs that the cluster does not serve',
  async () => {
    // Drop an ACL. Also give the internal topics 51 partitions, so that the broker looks up keys in the wrong
    // partition.
    await changeMetadata((record) => {
      if (record.type === 'acl') return []
      const isLast = record.type === 'partition' && record.partition === 49
      return isLast ? [record, { ...record, partition: PartitionIndex(50) }] : [record]
    })
    // Corrupt one member's record. Also edit the inventory so that one log appears to have had more records when Kafka
    // was running.
    const skipped = modern.find((group) => !isMisplaced(group))!
    const segment = internal.segmentOf(built(), { topic: internal.OFFSETS, owner: skipped })
    const bytes = await readFile(segment)
    const unreadable = (baseOffset: number): Buffer => internal.consumerGroup(skipped, 9)[0]!.batch(baseOffset)
    const batchStart = bytes.indexOf(internal.keyOf(5, skipped, 'm')) - 66
    unreadable(Number(bytes.readBigInt64BE(batchStart))).copy(bytes, batchStart)
    await writeFile(segment, bytes)
    const inventory = await readFile(built('from-kafka.inventory.json'), 'utf8')
    await writeFile(built('from-kafka.inventory.json'), inventory.replace(/("topic":"t".*?"endOffset":)2/, '$13'))

    expect(await logOfStart()).toMatch(/"level":50.*The ACL .*User:alice.* is missing[^]*"level":50.*check FAILED/)
    const { code, stdout } = await migrate('--json')
    const { verdict, mismatches } = JSON.parse(stdout).check as { verdict: string; mismatches: string[] }
    expect([code, verdict]).toEqual([1, 'failed'])
    const text = mismatches.join('\n')
    expect(text).toContain(`member m of group ${skipped} (protocol consumer), but Gregor serves nothing`)
    expect(text).toContain("t-0 ends at offset 3 in Kafka's files, but at 2 on broker 1")
    const lost = [...groups, ...ids].filter(isMisplaced)
    expect(lost.length).toBeGreaterThan(400)
    expect([...groups, ...ids].filter((name) => text.includes(` ${name} `))).toEqual(lost)

    const [, port] = /^listeners=PLAINTEXT:\/\/[^:]*:(\d+)/m.exec(await readFile(file, 'utf8'))!
    const doctor = await run(process.execPath, [gregor, 'doctor', '--bootstrap', `127.0.0.1:${port}`])
    expect(doctor).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(
        `PROBLEM  migration: .*including ${groups.filter(isMisplaced).length} committed offsets`
      )
    })
  },
  timeoutMs
)
