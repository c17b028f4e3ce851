import fsPromises, {
  appendFile,
  chmod,
  link,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  symlink,
  truncate,
  writeFile
} from 'node:fs/promises'
import { silentLogger } from '@gregor/base'
import { nodeFileSystem, nodeDirectoryLocks, offsetFileName, parseOffsetCheckpoint } from '@gregor/log'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { directoryChecksums } from '../../../../test/support/disk/directory-checksums.ts'
import { openMigrated, settingsAfterMigration } from '../src/io/start.ts'
import { Host } from './support/host.ts'
import { batchOf, type DirectorySpec, type LogSpec, writeKafkaDirectory } from './support/kafka-directory.ts'
import * as kafka from './support/kafka-records.ts'

const host = new Host()
afterEach(() => void jest.restoreAllMocks())

const gibibyte = 2 ** 30
const segments = [
  ['a', 'b'],
  ['c', 'd'],
  ['e', 'f']
]
const metadata = [kafka.topic('t'), kafka.partition('t', [1, 2])]
const withLog = (log: Partial<LogSpec> = {}, spec: DirectorySpec = {}) =>
  host.kafka(metadata, { logs: { t: { segments, ...log } }, ...spec })
const inLog = (offset: number, suffix: string, dir = 'data'): string =>
  host.path(dir, 't-0', offsetFileName(offset, suffix))
const metadataLog = (): string => host.path('data', '__cluster_metadata-0', offsetFileName(0, '.log'))
const checkpoint = async (name: string) =>
  parseOffsetCheckpoint(await readFile(host.path('data-gregor', name), 'utf8'))?.get('t-0')
const kafkaRuns = () => appendFile(metadataLog(), batchOf(5, kafka.record(20, 0)))
const gregorRuns = () => appendFile(host.path('data-gregor', 'meta.properties'), 'gregor.quorum.member=true\n')
const start = () =>
  openMigrated({ logDirs: [host.path('data-gregor')], metadataDir: host.path('data-gregor') }, silentLogger)

describe('the files of a log', () => {
  test("are hard-linked if they belong to closed segments, and Kafka's directory is not changed", async () => {
    await withLog({ logStartOffset: 1 })
    const before = await directoryChecksums(host.path('data'))
    expect((await host.migrate()).outcome).toBe('built')
    expect(await host.files('t-0')).toEqual([
      ...['0.index', '0.log', '0.timeindex', '2.index', '2.log', '2.snapshot', '2.timeindex'].map(
        (name) => `${name} linked`
      ),
      ...[
        '4.index',
        '4.log',
        '4.snapshot',
        '4.timeindex',
        '6.snapshot',
        'leader-epoch-checkpoint',
        'partition.metadata'
      ].map((name) => `${name} own`)
    ])
    expect([
      await checkpoint('log-start-offset-checkpoint'),
      await checkpoint('replication-offset-checkpoint')
    ]).toEqual([1, 6])
    expect(await directoryChecksums(host.path('data'))).toEqual(before)
  })

  test('are copied if they hold records above the high watermark, because Kafka may truncate them', async () => {
    await withLog({ highWatermark: 3 })
    await host.migrate()
    expect(await host.files('t-0', '.log')).toEqual(['0.log linked', '2.log own', '4.log own'])
  })

  test('do not include the indexes past the recovery point if Kafka was killed, so that Gregor runs recovery', async () => {
    await withLog({ recoveryPoint: 2 }, { ended: 'killed' })
    await appendFile(inLog(4, '.log'), 'torn')
    expect((await host.migrate()).notes).toContain('Kafka was killed on this node')
    expect(await host.files('t-0', '.log')).toEqual(['0.log linked', '2.log own', '4.log own'])
    expect(await host.files('t-0', 'index')).toEqual(['0.index linked', '0.timeindex linked'])
    expect(await readdir(host.path('data-gregor'))).not.toContain('.kafka_cleanshutdown')
    expect([await checkpoint('recovery-point-offset-checkpoint'), (await start())?.run?.wasKilled]).toEqual([2, true])
  })

  test('do not include a producer snapshot that Gregor would mistake for the end of the log', async () => {
    await withLog()
    for (const offset of [5, 7]) await writeFile(inLog(offset, '.snapshot'), 'producers')
    await host.migrate()
    expect(await host.files('t-0', '.snapshot')).toEqual(['2.snapshot linked', '4.snapshot own', '6.snapshot own'])
  })

  test('are not migrated if they are left over from compaction or deletion', async () => {
    await withLog()
    for (const suffix of ['.log.cleaned', '.log.swap', '.log.deleted', '.index.deleted'])
      await writeFile(inLog(0, suffix), 'x')
    for (const kind of ['delete', 'future', 'stray']) await mkdir(host.path('data', `t-0.0123abcd-${kind}`))
    expect((await host.migrate()).notes).toContain(
      'not migrated: t-0.0123abcd-delete, t-0.0123abcd-future, t-0.0123abcd-stray'
    )
    expect(await host.files('t-0')).toHaveLength(14)
    expect((await readdir(host.path('data-gregor'))).filter((name) => name.startsWith('t-'))).toEqual(['t-0'])
  })
})

describe('logs of 100 GiB with 1 GiB segments', () => {
  test('are hard-linked rather than copied, and Gregor rolls a new segment in each log', async () => {
    const names = Array.from({ length: 50 }, (_, index) => `t${index}`)
    const logs = Object.fromEntries(
      names.map((name) => [name, { segments: segments.slice(0, 2), holeBytes: gibibyte }])
    )
    await host.kafka(
      names.flatMap((name) => [kafka.topic(name), kafka.partition(name, [1, 2])]),
      { logs }
    )
    const [directory] = (await host.migrate()).plan.folders
    expect(directory!.linked.bytes).toBeGreaterThan(100 * gibibyte)
    expect(directory!.copied.bytes).toBeLessThan(10_000)
    expect(await host.files('t7-0', '.log')).toEqual(['0.log linked', '2.log linked', '4.log own'])
    expect(await host.files('t7-0', '.index')).toEqual(['0.index linked', '2.index own'])
  })

  test('do not include records that Kafka appends after the migration', async () => {
    await withLog({ segments: [['a', 'b']], holeBytes: gibibyte / 4 })
    await host.migrate()
    const { size } = await stat(inLog(0, '.log'))
    await gregorRuns()
    await start()
    expect(await host.files('t-0', '.log')).toEqual(['0.log linked', '2.log own'])
    const added = batchOf(2, 'only in Kafka')
    await appendFile(inLog(0, '.log'), added)
    await start()
    const sizes = await Promise.all(
      ['data', 'data-gregor'].map(async (dir) => (await stat(inLog(0, '.log', dir))).size)
    )
    expect(sizes).toEqual([size + added.length, size])
  })
})

describe("Gregor's directories", () => {
  test("are created next to Kafka's directories, and Gregor finds them through Kafka's config file", async () => {
    const [logDirs, metadataDir] = [[host.path('a'), host.path('b')], host.path('data')]
    await host.kafka(metadata)
    await writeKafkaDirectory(logDirs[0]!, {})
    await writeKafkaDirectory(logDirs[1]!, { logs: { t: { segments } } })
    const settings = () =>
      Object.fromEntries(settingsAfterMigration({ logDirs, metadataDir, cordonedDirs: [logDirs[0]!], hasVoters: true }))
    expect(settings()).toEqual({})
    const { plan } = await host.migrate({ logDirs })
    expect(plan.folders.map(({ replicas }) => replicas)).toEqual([0, 0, 1])
    // If one directory is missing, Gregor fails to start rather than fall back to Kafka's directory.
    await rm(host.path('b-gregor'), { recursive: true })
    const moved = { logDirs: logDirs.map((dir) => `${dir}-gregor`), metadataDir: `${metadataDir}-gregor` }
    await expect(openMigrated(moved, silentLogger)).rejects.toThrow('built 3 directories, but only')
    expect(settings()).toEqual({
      'log.dirs': `${host.path('a-gregor')},${host.path('b-gregor')}`,
      'cordoned.log.dirs': host.path('a-gregor'),
      'metadata.log.dir': host.path('data-gregor')
    })
  })

  test('are not created for a disk that is added later, because Gregor uses such a disk directly', async () => {
    await withLog()
    await host.migrate()
    const logDirs = [host.path('data'), host.path('disk')]
    const inUse = () =>
      settingsAfterMigration({ logDirs, metadataDir: logDirs[0]!, cordonedDirs: [], hasVoters: true }).get('log.dirs')
    await mkdir(host.path('disk', 'lost+found'), { recursive: true })
    expect(inUse()).toBe(`${host.path('data-gregor')},${host.path('disk')}`)
    await writeFile(host.path('disk', 'meta.properties'), 'node.id=1\ngregor.quorum.member=false\n')
    expect(inUse()).toBe(`${host.path('data-gregor')},${host.path('disk')}`)
  })

  const onLinux = process.platform === 'linux' ? test : test.skip
  onLinux('are copied if they are on another file system', async () => {
    await withLog()
    const elsewhere = await mkdtemp('/dev/shm/gregor-migrate-')
    try {
      await symlink(elsewhere, host.path('data-gregor'))
      expect((await host.migrate()).notes).toContain('All records are copied')
      expect(await host.files('t-0', '.log')).toEqual(['0.log own', '2.log own', '4.log own'])
    } finally {
      await rm(elsewhere, { recursive: true })
    }
  })

  onLinux("get the same permissions as Kafka's directories", async () => {
    await withLog()
    await chmod(host.path('data'), 0o750)
    await host.migrate()
    expect((await stat(host.path('data-gregor'))).mode & 0o777).toBe(0o750)
  })

  test('are built with a warning if there is enough disk space to start Gregor but not enough to accept records', async () => {
    await withLog()
    expect((await host.migrate({ isDryRun: true })).notes).not.toContain('log.dir.reserved.bytes')
    jest.spyOn(nodeFileSystem, 'freeBytes').mockResolvedValue(gibibyte / 8)
    expect((await host.migrate()).notes).toContain('less than log.dir.reserved.bytes (256.0 MiB)')
  })

  test('are not built by a dry run', async () => {
    await withLog()
    expect(await host.migrate({ isDryRun: true })).toMatchObject({
      outcome: 'checked',
      plan: { folders: [{ linked: { files: 7 } }] }
    })
    expect(await readdir(host.folder)).toEqual(['data'])
  })

  test('are removed if the disk fills up while they are being built', async () => {
    await withLog()
    const replaceFile = nodeFileSystem.replaceFile.bind(nodeFileSystem)
    const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
    jest
      .spyOn(nodeFileSystem, 'replaceFile')
      .mockImplementation((path, content) =>
        path.endsWith('meta.properties') ? Promise.reject(full) : replaceFile(path, content)
      )
    expect(await host.refusal()).toContain('There is no space left on the disk')
  })
})

test('topics that differ only in case are refused if the new directory ignores case', async () => {
  const twins = ['t', 'T'].flatMap((name) => [kafka.topic(name), kafka.partition(name, [1, 2])])
  await host.kafka(twins, { logs: { t: { segments }, T: { segments } } })
  const create = fsPromises.mkdir
  const folded = (path: unknown): string => String(path).replace(/T-0$/, 't-0')
  jest.spyOn(fsPromises, 'mkdir').mockImplementation((path, options) => create(folded(path), options))
  expect(await host.refusal()).toContain('ignores case')
})

describe('a log directory that is a volume root', () => {
  const inside = '__cluster_metadata-0.gregor-future'
  const logDirsInUse = () =>
    settingsAfterMigration({ ...host.node(), cordonedDirs: [], hasVoters: true }).get('log.dirs')

  test("gets a nested Gregor directory, which is still used after Kafka's files are deleted", async () => {
    await withLog()
    await mkdir(host.path('data', 'lost+found'))
    const { plan, notes } = await host.migrate()
    expect(plan.folders).toMatchObject([{ gregor: host.path('data', inside), linked: { files: 7 } }])
    expect(notes).toContain('is the root of a volume')
    expect(await readdir(host.folder)).toEqual(['data'])
    await kafkaRuns()
    expect((await host.migrate()).notes).not.toContain('not migrated')
    for (const name of await readdir(host.path('data')))
      if (name !== inside) await rm(host.path('data', name), { recursive: true })
    expect(logDirsInUse()).toBe(host.path('data', inside))
  })

  const onLinux = process.platform === 'linux' ? test : test.skip
  onLinux('is recognized behind a symbolic link to another file system', async () => {
    const volume = await mkdtemp('/dev/shm/gregor-migrate-')
    try {
      await symlink(volume, host.path('data'))
      await withLog()
      await host.migrate()
      expect(await readdir(volume)).toContain(inside)
      expect(await readdir(host.folder)).toEqual(['data'])
    } finally {
      await rm(volume, { recursive: true })
    }
  })

  test('keeps using a sibling directory that the operator or an earlier release created', async () => {
    await withLog()
    await Promise.all([mkdir(host.path('data', 'lost+found')), mkdir(host.path('data-gregor'))])
    expect((await host.migrate()).notes).toContain('In a container, that directory must be a volume too')
    expect(logDirsInUse()).toBe(host.path('data-gregor'))
  })
})

describe('a dry run while Kafka is running', () => {
  async function running(records: readonly Buffer[]): Promise<void> {
    await host.kafka([...metadata, ...records], { logs: { t: { segments, leaderEpoch: 6 } }, ended: 'killed' })
    jest.spyOn(nodeDirectoryLocks, 'isHeld').mockResolvedValue(true)
    for (const file of [metadataLog(), inLog(4, '.log')]) await appendFile(file, batchOf(99, 'x').subarray(0, 30))
  }

  test('prints the plan even if batches are half written, and changes nothing', async () => {
    await running([kafka.partitionChange('t', { isr: [1] })])
    await truncate(inLog(4, '.index'), 10 * 2 ** 20)
    const before = await directoryChecksums(host.folder)
    const { outcome, plan, notes } = await host.migrate({ isDryRun: true })
    expect([outcome, plan.metadata.topics, plan.folders[0]!.linked.files]).toEqual(['checked', 1, 7])
    expect(plan.folders[0]!.copied.bytes).toBeLessThan(10_000)
    expect(notes).toMatch(/Kafka is running[^]*Replicas of t-0 are out of sync/)
    expect(await directoryChecksums(host.folder)).toEqual(before)
  })

  test('lists all blocking problems in one run', async () => {
    await running([kafka.config(2, 't', 'remote.storage.enable', 'true')])
    await writeFile(inLog(0, '.log'), Buffer.from(batchOf(0, 'old')).fill(1, 16, 17))
    await expect(host.migrate({ isDryRun: true })).rejects.toThrow(/remote storage[^]*message format v1/)
  })

  test('rereads a log if Kafka deletes one of its files', async () => {
    await running([])
    const open = nodeFileSystem.open.bind(nodeFileSystem)
    jest.spyOn(nodeFileSystem, 'open').mockImplementation(async (path, mode) => {
      if (path === inLog(0, '.log')) await rm(path)
      return open(path, mode)
    })
    expect((await host.migrate({ isDryRun: true })).plan.folders[0]!.replicas).toBe(1)
  })
})

describe('the migration explains the problem and changes nothing when it finds', () => {
  const edit = (name: string, text: string) => writeFile(host.path('data', name), text)
  const v1 = Buffer.from(batchOf(0, 'old')).fill(1, 16, 17)
  test.each<[string, () => unknown, string]>([
    ['a missing directory', () => rm(host.path('data'), { recursive: true }), 'the directory does not exist'],
    ["another node's directory", () => edit('meta.properties', 'version=1\nnode.id=2'), 'belongs to node 2'],
    [
      'a directory of a ZooKeeper-based cluster',
      () => edit('meta.properties', 'version=0\nbroker.id=1'),
      'ZooKeeper-based Kafka cluster'
    ],
    ['a Gregor directory', () => edit('meta.properties', 'gregor.quorum.member=true'), 'already a Gregor directory'],
    [
      'a directory that was formatted but never used',
      () => rm(host.path('data', '__cluster_metadata-0'), { recursive: true }),
      'Kafka has never used this directory'
    ],
    [
      'a copy taken while Kafka was running',
      () => rm(host.path('data', '.kafka_cleanshutdown')),
      'copied while Kafka was running'
    ],
    [
      'logs from an earlier run',
      () => edit('.kafka_cleanshutdown', '{"brokerEpoch":3}'),
      'closed in broker epoch 3, but the metadata has epoch 11'
    ],
    [
      'a torn metadata log',
      async () => truncate(metadataLog(), (await stat(metadataLog())).size - 5),
      'metadata log is truncated or corrupt'
    ],
    [
      'a corrupt byte in the metadata log',
      async () => writeFile(metadataLog(), (await readFile(metadataLog())).fill(255, 70, 71)),
      'no valid batch at byte 0'
    ],
    [
      'a gap in the metadata log',
      () => appendFile(metadataLog(), batchOf(9, kafka.record(20, 0))),
      'offsets 5 to 8 are missing'
    ],
    [
      'a truncated snapshot',
      () => edit('__cluster_metadata-0/00000000000000000002-0000000001.checkpoint', ''),
      'checkpoint is truncated'
    ],
    [
      'a log that is newer than the metadata',
      () => withLog({ leaderEpoch: 6 }),
      "The log of t-0 is newer than Kafka's metadata log"
    ],
    [
      'a topic that is missing from the metadata',
      () => withLog({}, { logs: { u: { segments } } }),
      'The log of u-0 is newer'
    ],
    [
      'a missing replica',
      () => rm(host.path('data', 't-0'), { recursive: true }),
      'this broker has a complete replica of t-0'
    ],
    ['a missing segment', () => rm(inLog(4, '.log')), 'shorter than it was when Kafka stopped'],
    ['a torn segment', () => appendFile(inLog(4, '.log'), 'torn'), 'although Kafka shut down cleanly'],
    [
      'a damaged checkpoint',
      () => edit('log-start-offset-checkpoint', '0\n7\n'),
      'log-start-offset-checkpoint is damaged'
    ],
    [
      'an unfinished compaction',
      () => rename(inLog(0, '.log'), inLog(0, '.log.swap')),
      'replacing compacted segments of t-0'
    ],
    ['records in an old message format', () => writeFile(inLog(0, '.log'), v1), 'message format v1'],
    [
      "unrelated files in Gregor's directory",
      () => mkdir(host.path('data-gregor', 'mine'), { recursive: true }),
      'contains other files'
    ],
    [
      'too little disk space',
      () => jest.spyOn(nodeFileSystem, 'freeBytes').mockResolvedValue(1024),
      'but the disk has 1.0 KiB'
    ],
    [
      'that Kafka is running',
      () => jest.spyOn(nodeDirectoryLocks, 'isHeld').mockResolvedValue(true) && edit('.lock', ''),
      'Kafka is still running'
    ]
  ])('%s', async (_, spoil, reason) => {
    await withLog()
    await spoil()
    expect(await host.refusal()).toContain(reason)
  })

  test('a hard-linked copy taken while Kafka was running', async () => {
    await withLog({}, { ended: 'killed' })
    await link(metadataLog(), host.path('original'))
    expect(await host.refusal()).toContain('copied while Kafka was running')
  })

  test('the same replica in two log directories', async () => {
    await withLog()
    await writeKafkaDirectory(host.path('b'), { logs: { t: { segments } } })
    expect(await host.refusal({ logDirs: [host.path('data'), host.path('b')] })).toContain(
      'More than one log directory contains t-0'
    )
  })
})

describe('a repeated migration', () => {
  async function again(meanwhile: () => Promise<unknown>) {
    await withLog()
    await host.migrate()
    await meanwhile()
    return directoryChecksums(host.folder)
  }

  test.each([
    ['already built', async () => {}],
    ['in use', gregorRuns]
  ])('changes nothing if the directories are %s', async (outcome, meanwhile) => {
    const before = await again(meanwhile)
    expect(await host.migrate()).toMatchObject({ outcome })
    expect(await directoryChecksums(host.folder)).toEqual(before)
  })

  test('restarts an interrupted build, and Gregor cannot start until that build has finished', async () => {
    await again(() =>
      Promise.all([writeFile(host.path('data-gregor', 'from-kafka.json'), '{}'), rm(inLog(2, '.log', 'data-gregor'))])
    )
    await expect(start()).rejects.toThrow('was interrupted')
    expect((await host.migrate()).notes).toContain('An earlier attempt was interrupted')
    expect(await host.files('t-0', '.log')).toHaveLength(3)
  })

  test('rebuilds the outdated directories if Kafka has run since the previous migration but Gregor has not', async () => {
    await again(kafkaRuns)
    await expect(start()).rejects.toThrow('Apache Kafka has used')
    expect((await host.migrate()).notes).toContain('Kafka has run since the last attempt')
    expect((await start())?.metadata).toMatchObject({ endOffset: 6 })
  })

  test('rebuilds directories that an earlier release built but never used', async () => {
    await again(() => rm(host.path('data-gregor', 'from-kafka.check.json')))
    expect(await host.migrate()).toMatchObject({ outcome: 'built', notes: expect.stringContaining('earlier version') })
  })

  test('is rejected if both Kafka and Gregor have run', async () => {
    await again(() => Promise.all([kafkaRuns(), gregorRuns()]))
    expect(await host.refusal()).toContain('Records written only to Gregor would be lost')
  })
})
