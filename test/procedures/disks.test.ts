// Tests the procedures for disks and backups. Every broker has two log directories. The first one holds the metadata
// log.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { cp, mkdir, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect } from '@jest/globals'
import { run, runOk } from '../support/run.ts'
import { retry } from './support/client.ts'
import { commitOffsets, expectOffsets } from './support/group-offsets.ts'
import { type Ledger, messages } from './support/ledger.ts'
import { proceduresOn } from './support/procedure.ts'
import { gregorCommand, type Site } from './support/site.ts'

const oneReplica = { 'min.insync.replicas': 1 }
const firstDisk = (site: Site, id: number): string => site.broker(id).dataFolder
const secondDisk = (site: Site, id: number): string => `${firstDisk(site, id)}-2`

function logOf(site: Site, id: number, topic: string): string {
  const paths = [firstDisk(site, id), secondDisk(site, id)].map((disk) => join(disk, `${topic}-0`))
  return paths.find((path) => existsSync(path))!
}

/** Moves the replica on the first broker in `replicas` to the given log directory. */
async function moveToDisk(site: Site, topic: string, replicas: readonly number[], disk: string): Promise<void> {
  const file = await site.reassignment([topic], replicas, [disk, ...replicas.slice(1).map(() => 'any')])
  await site.startMoves(file)
  await site.untilMoved(file)
}

/**
 * Flips a bit in the first batch of a log while the broker is stopped. The scrubber finds the corruption after a
 * restart.
 */
async function damage(log: string): Promise<void> {
  const file = await open(join(log, '00000000000000000000.log'), 'r+')
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, 1000)
  await file.write(Buffer.from([buffer[0]! ^ 1]), 0, 1, 1000)
  await file.close()
}

describe('two log dirs', () => {
  const procedure = proceduresOn(() => ({
    settings: ({ dataFolder }) => ({ 'log.dirs': `${dataFolder},${dataFolder}-2` })
  }))

  procedure(
    ['back-up-and-restore'],
    'a broker is restored from a backup that was taken after it last ran',
    async (stage) => {
      const { site, orders, killAfterwards } = stage
      await orders.underLoad(async () => {
        await site.stop(1)
        await site.backUp(1)
        await site.restore(1)
        await site.start(1)
      })
      killAfterwards(2)
    }
  )

  procedure(['back-up-and-restore'], 'the whole cluster is restored', async ({ site, orders }) => {
    await site.stop(1, 2, 3)
    for (const id of [1, 2, 3]) await site.backUp(id)
    const { entries } = orders
    orders.entries = []
    await site.start(1, 2, 3)
    await orders.write(messages('discarded', 100))
    await commitOffsets(site.client, 'orders', 1000)
    await site.stop(1, 2, 3)
    for (const id of [1, 2, 3]) await site.restore(id)
    orders.entries = entries
    await site.start(1, 2, 3)
    await expectOffsets(site.client, 'orders', 0)
  })

  procedure(
    ['replace-a-disk-or-a-broker', 'broker-down.md', 'broker-fenced.md', 'no-active-controller.md'],
    'a voter starts with empty disks under load',
    async ({ site, orders, killAfterwards }) => {
      await orders.underLoad(async () => {
        await site.killAndDiagnose(3)
        await site.wipe(3)
        await site.start(3)
      })
      killAfterwards(1)
    }
  )

  procedure(
    ['when-disks-fail', 'log-dir-offline.md', 'flush-slow.md', 'fetch-fails.md'],
    'an empty disk is mounted in place of a broken one',
    async ({ site, orders, killAfterwards }) => {
      await orders.underLoad(async () => {
        await site.stop(2)
        await rm(secondDisk(site, 2), { recursive: true })
        await mkdir(secondDisk(site, 2))
        await site.start(2)
      })
      killAfterwards(3)
    }
  )

  /** Simulates the loss of a topic's only replica by replacing broker 1's second disk with an empty disk. */
  async function loseOnlyReplica(site: Site, { topic }: Ledger): Promise<void> {
    await moveToDisk(site, topic, [1], secondDisk(site, 1))
    await site.stop(1)
    await site.backUp(1)
    await rm(secondDisk(site, 1), { recursive: true })
    await mkdir(secondDisk(site, 1))
    await site.start(1)
    await site.health.expectNamed({ conditions: ['log-dir-offline', 'log-failed', 'leader-log-failed'] })
    await site.untilReported('doctor', topic)
    await site.stop(1)
  }

  procedure(
    ['log-dir-offline.md', 'offline-partitions.md'],
    "a log dir with a partition's only replica is restored",
    async (stage) => {
      const { site, createTopic, killAfterwards } = stage
      await loseOnlyReplica(site, await createTopic('restored', [1], oneReplica))
      await rm(secondDisk(site, 1), { recursive: true })
      await cp(join(`${site.home(1)}.backup`, 'log-2'), secondDisk(site, 1), { recursive: true })
      await site.start(1)
      killAfterwards(2)
    }
  )

  procedure(['log-dir-offline.md'], 'a partition restarts empty after losing its only replica', async (stage) => {
    const { site, createTopic, killAfterwards } = stage
    const emptied = await createTopic('emptied', [1], oneReplica)
    await loseOnlyReplica(site, emptied)
    const history = join(firstDisk(site, 1), 'log-dirs-history')
    const lines = (await readFile(history, 'utf8')).split('\n')
    await writeFile(history, lines.filter((line) => !line.includes(secondDisk(site, 1))).join('\n'))
    await site.start(1)
    emptied.entries = []
    killAfterwards(3)
  })

  procedure(['fetch-fails.md'], 'the directory of a partition is removed and copied again', async (stage) => {
    const { site, createTopic, killAfterwards } = stage
    await createTopic('removed', [2, 3, 1])
    await site.stop(2)
    await rm(logOf(site, 2, 'removed'), { recursive: true })
    await site.start(2)
    await site.untilLeads(2, ['removed'])
    killAfterwards(3)
  })

  procedure(
    ['log-damaged.md', 'log-failed.md'],
    'a damaged replica is copied again, or restored if it is the only replica',
    async (stage) => {
      const { site, createTopic, killAfterwards } = stage
      const topics = [await createTopic('repaired', [3, 1, 2]), await createTopic('unique', [3], oneReplica)]
      for (const topic of topics) await topic.write(messages('second', 100))
      await site.stop(3)
      const [repaired, unique] = [logOf(site, 3, 'repaired'), logOf(site, 3, 'unique')]
      const backup = join(site.cluster.layout.folder, 'unique-0')
      await cp(unique, backup, { recursive: true })
      for (const log of [repaired, unique]) await damage(log)
      await site.start(3)
      const setAside = await retry('setting the log aside', async () => {
        const names = (await readdir(join(repaired, '..'))).filter((name) => /^repaired-0\..*-damaged$/.test(name))
        expect(names).toHaveLength(1)
        return join(repaired, '..', names[0]!)
      })
      await rm(setAside, { recursive: true })
      await site.untilReported('why unique-0', /unique-0: offline/)
      const dump = [gregorCommand, 'log', 'dump', join(unique, '00000000000000000000.log'), '--records']
      expect((await run(process.execPath, dump)).stdout).toContain('second-99')
      await site.stop(3)
      await rm(unique, { recursive: true })
      await rename(backup, unique)
      await site.start(3)
      killAfterwards(1)
    }
  )

  procedure(['log-damaged.md'], 'a replica that has lost a middle segment is replaced', async (stage) => {
    const { site, createTopic, killAfterwards } = stage
    const ledger = await createTopic('gapped', [3, 1, 2], { 'segment.bytes': 1 << 20 })
    for (const label of ['second', 'third', 'fourth']) await ledger.write(messages(label, 100, 6000))
    await site.stop(3)
    await rm(await middleSegmentOf(logOf(site, 3, 'gapped')))
    await site.start(3)
    await site.untilLeads(3, ['gapped'])
    killAfterwards(1)
  })

  procedure(
    ['log-failed.md', 'records-missing.md'],
    'the only replica has lost a middle segment, and continues without it until it is restored',
    async (stage) => {
      const { site, createTopic, killAfterwards } = stage
      const ledger = await createTopic('holed', [3], { ...oneReplica, 'segment.bytes': 1 << 20 })
      for (const label of ['second', 'third', 'fourth']) await ledger.write(messages(label, 100, 6000))
      await site.stop(3)
      const log = logOf(site, 3, 'holed')
      const [segment, backup] = [await middleSegmentOf(log), join(site.cluster.layout.folder, 'holed.log')]
      await rename(segment, backup)
      await site.start(3)
      await site.untilReported('doctor', /offline.*holed-0/)
      await site.stop(3)
      await writeFile(join(log, 'accept-loss'), '')
      await site.start(3)
      await site.untilReported('doctor', /broker 3 has missing or unreadable records in 1 of its logs/)
      await site.stop(3)
      await rename(backup, segment)
      await site.start(3)
      await site.untilLeads(3, ['holed'])
      killAfterwards(1)
    }
  )

  procedure(
    ['log-failed.md'],
    "when a partition's only replica is damaged, its intact records are salvaged before it restarts empty",
    async (stage) => {
      const { site, createTopic, killAfterwards } = stage
      const ledger = await createTopic('salvaged', [3], oneReplica)
      const damagedCount = ledger.entries.length
      await ledger.write(messages('intact', 100))
      await site.stop(3)
      const log = logOf(site, 3, 'salvaged')
      await damage(log)
      await site.start(3)
      // The time limit for the diagnosis must not include the 10 seconds that the scrubber waits after startup.
      await retry('finding the corruption', () => readFile(join(log, 'damaged.txt')))
      await site.health.expectNamed({ conditions: ['log-damaged', 'log-failed', 'leader-log-failed'] })
      await site.untilReported('doctor', /offline.*salvaged-0/)
      await site.stop(3)
      await rm(join(log, 'damaged.txt'))
      site.edit(3, { 'log.scrub.bytes.per.second': '0' })
      await site.start(3)
      await site.untilReported(`consume salvaged --from ${damagedCount}`, /^intact-0 [^]*^intact-99 /m)
      await site.stop(3)
      await rename(log, join(site.cluster.layout.folder, 'salvaged-0'))
      site.edit(3, { 'log.scrub.bytes.per.second': '1048576' })
      await site.start(3)
      await site.untilReported('doctor', /missing or unreadable records/)
      await site.stop(3)
      await site.start(3)
      ledger.entries = []
      killAfterwards(2)
    }
  )

  procedure(
    ['move-replicas-off-a-disk', 'disk-short.md'],
    'a log dir is emptied and removed from the broker',
    async (stage) => {
      const { site, orders, killAfterwards } = stage
      const [kept, emptied] = [firstDisk(site, 3), secondDisk(site, 3)]
      await orders.underLoad(async () => {
        await site.gregor(`configs set broker 3 cordoned.log.dirs=${emptied}`)
        const described = await site.kafka('kafka-log-dirs', '--describe --broker-list 3')
        const { logDirs } = JSON.parse(described.slice(described.indexOf('{'))).brokers[0] as {
          logDirs: { logDir: string; partitions: { partition: string }[] }[]
        }
        const moves = logDirs
          .find(({ logDir }) => logDir === emptied)!
          .partitions.map(async (each) => {
            const [, topic, index] = /^(.*)-(\d+)$/.exec(each.partition)!
            const replicas = (await site.client.describe(topic!)).partitions[Number(index)]!.replicaNodes
            return {
              topic,
              partition: Number(index),
              replicas,
              log_dirs: replicas.map((id) => (id === 3 ? kept : 'any'))
            }
          })
        expect(moves.length).toBeGreaterThan(10)
        const file = await site.reassignmentOf(await Promise.all(moves))
        await site.startMoves(file, '--replica-alter-log-dirs-throttle 50000000')
        await site.untilMoved(file)
        await site.stop(3)
        site.edit(3, { 'log.dirs': kept })
        await rm(emptied, { recursive: true })
        await site.start(3)
        await site.gregor('configs unset broker 3 cordoned.log.dirs')
      })
      killAfterwards(2)
    }
  )

  procedure(
    ['no-active-controller.md'],
    'all voters restart with what is left of their corrupted metadata logs',
    async ({ site }) => {
      const voters = [1, 2, 3]
      const logOfVoter = (id: number): string => join(firstDisk(site, id), 'metadata')
      await site.untilHealthy()
      for (const id of voters) site.cluster.process(id).signal('SIGSTOP')
      for (const id of voters) await cp(logOfVoter(id), join(site.home(id), 'shorter'), { recursive: true })
      for (const id of voters) site.cluster.process(id).signal('SIGCONT')
      await retry('changing a config', () => site.gregor('configs set topic orders segment.ms=604800001'))
      await site.kill(...voters)
      for (const id of voters) {
        await rm(logOfVoter(id), { recursive: true })
        await rename(join(site.home(id), 'shorter'), logOfVoter(id))
        await rm(`${logOfVoter(id)}.end`)
      }
      await site.start(...voters)
    }
  )

  procedure(
    ['controller-unstable.md', 'metadata-slow.md'],
    'the metadata log moves to its own disk',
    async ({ site, orders, killAfterwards }) => {
      const disk = join(site.home(1), 'metadata-disk')
      site.edit(1, { 'metadata.log.dir': disk })
      await orders.underLoad(() => site.restart(1))
      expect(await readdir(disk)).toContain('metadata')
      killAfterwards(2)
    }
  )
})

const mayMount = spawnSync('unshare', ['-m', 'mount', '-t', 'tmpfs', 'gregor-test', '/mnt']).status === 0

;(mayMount ? describe : describe.skip)('a small disk', () => {
  let disk: string
  const resize = (megabytes: number) => runOk('mount', ['-o', `remount,size=${megabytes}m`, disk])
  const expectLowDisk = ({ health }: Site) =>
    health.expectNamed({ conditions: ['disk-short', 'disk-low'], brokers: [1], text: new RegExp(disk) })
  const procedure = proceduresOn(() => ({
    async prepare({ brokers }) {
      disk = brokers[0]!.dataFolder
      await mkdir(disk, { recursive: true })
      await runOk('mount', ['-t', 'tmpfs', '-o', 'size=4096m', 'gregor-test', disk])
      return {}
    },
    cleanUp: async () => void (await run('umount', ['-l', disk]))
  }))

  procedure(['disk-short.md', 'produce-fails.md'], 'a disk that is low on space is enlarged', async (stage) => {
    const { site, orders, killAfterwards } = stage
    // The default reserve is 256 MiB.
    await resize(200)
    await expectLowDisk(site)
    await orders.write(messages('short', 10))
    await resize(4096)
    killAfterwards(2)
  })

  procedure(['disk-short.md', 'disk-fills.md'], 'a shorter retention frees space', async (stage) => {
    const { site, createTopic, killAfterwards } = stage
    const large = await createTopic('large', [1, 2, 3], { 'segment.bytes': 1 << 20 })
    for (let batch = 0; batch < 8; batch++) await large.write(messages(`large-${batch}`, 10, 90_000))
    await resize(200)
    await expectLowDisk(site)
    await site.gregor('configs set topic large retention.bytes=2000000')
    await retry('retention', async () =>
      expect(await readdir(join(disk, 'large-0'))).not.toContain('00000000000000000000.log')
    )
    await resize(4096)
    await site.gregor('configs unset topic large retention.bytes')
    large.acceptLossAfter(0)
    killAfterwards(3)
  })
})

async function middleSegmentOf(log: string): Promise<string> {
  const segments = (await readdir(log)).filter((name) => name.endsWith('.log')).toSorted()
  expect(segments).toHaveLength(3)
  return join(log, segments[1]!)
}
