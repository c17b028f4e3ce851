// Damages each byte of a small metadata log in turn. Also truncates each of its files to every possible length.
import { existsSync } from 'node:fs'
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import type { Entry } from 'raft-ts'
import { createLevelRaftStorage, type RaftStorage, type RaftWrite, type StoredRaft } from '../../src/index.ts'

/** The test opens thousands of databases. A memory-backed directory avoids the cost of syncing them. */
const place = existsSync('/dev/shm') ? '/dev/shm' : tmpdir()
const atOnce = 8

let root: string
let whole: unknown
beforeAll(async () => {
  root = await mkdtemp(join(place, 'gregor-damage-'))
})
afterAll(() => rm(root, { recursive: true, force: true }))

const nothing: RaftWrite = { snapshot: undefined, entries: [], hardState: undefined, sync: true }
const origin = { directoryId: 'folder-1', firstVoters: [], contacts: [], joining: false }
const entry = (index: number, term: number): Entry => {
  return { index, term, kind: 'normal', data: Buffer.from(`${index} of ${term}`) }
}

function storageIn(at: string): RaftStorage {
  const identity = { nodeId: 1, directoryId: 'folder-1' }
  return createLevelRaftStorage(
    { directory: join(at, 'metadata'), ...identity, expectExisting: existsSync(join(at, 'metadata')), sealed: true },
    silentLogger
  )
}

/**
 * Returns the state that must never be lost: the vote, the entries and the snapshot. The commit index is excluded,
 * because it is written without a sync.
 */
function promised({ hardState, snapshot, entries }: StoredRaft): unknown {
  const { term, vote } = hardState ?? {}
  return {
    vote: [term, vote],
    snapshot: snapshot && [snapshot.index, snapshot.term, String(snapshot.data)],
    entries: entries.map(({ index, term: ofEntry, data }) => [index, ofEntry, String(data)])
  }
}

/**
 * Simulates a member that votes and appends entries. A later leader overwrites the entries. The member then takes a
 * snapshot and votes again.
 */
async function life(storage: RaftStorage): Promise<void> {
  await storage.write({ ...nothing, origin, hardState: { term: 1, vote: 1, commit: 0 } })
  await storage.write({ ...nothing, entries: [entry(2, 1), entry(3, 1), entry(4, 1)] })
  await storage.write({ ...nothing, entries: [entry(4, 2)], hardState: { term: 2, vote: 3, commit: 2 } })
  const confState = { voters: [1, 2, 3], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }
  await storage.compact({ index: 3, term: 1, confState, data: Buffer.from('all up to 3') }, 3)
  await storage.write({ ...nothing, entries: [entry(5, 2)] })
  await storage.write({ ...nothing, hardState: { term: 3, vote: 2, commit: 4 } })
  await storage.write({ ...nothing, hardState: { term: 3, vote: 2, commit: 5 }, sync: false })
}

/** Opens a copy of the database with one file replaced, and returns the outcome. */
async function outcome(from: string, file: string, content: Uint8Array): Promise<string> {
  const at = await mkdtemp(join(root, 'copy-'))
  await cp(from, at, { recursive: true })
  await writeFile(join(at, file), content)
  const storage = storageIn(at)
  try {
    const stored = await storage.load()
    if (stored.lost !== undefined) return 'noticed'
    expect(promised(stored)).toEqual(whole)
    return 'whole'
  } catch (error) {
    return `neither: ${(error as Error).message.replaceAll(at, '')}`
  } finally {
    await storage.close()
    await rm(at, { recursive: true })
  }
}

/** Replaces a file with each of the given contents in turn, and counts the outcomes. */
async function outcomes(from: string, file: string, contents: readonly Uint8Array[]): Promise<Record<string, number>> {
  const counts: Record<string, number> = {}
  const left = contents.values()
  const work = async (): Promise<void> => {
    for (const content of left) {
      const found = await outcome(from, file, content)
      counts[found] = (counts[found] ?? 0) + 1
    }
  }
  await Promise.all(Array.from({ length: atOnce }, work))
  return counts
}

/** Returns copies of the content, each with a different byte changed. */
function flipped(content: Buffer, step: number): Buffer[] {
  return positions(content, step).map((at) => {
    const changed = Buffer.from(content)
    changed[at]! ^= 1 << (at % 8)
    return changed
  })
}

const cutOff = (content: Buffer, step: number): Buffer[] =>
  positions(content, step).map((length) => content.subarray(0, length))

const positions = (content: Buffer, step: number): number[] =>
  Array.from({ length: Math.ceil(content.length / step) }, (_, index) => index * step)

/**
 * The test damages every nth byte of the end marker and of LevelDB's write-ahead log, where n is this value. A full run
 * tests every byte.
 */
const stepOfNewest = Number(process.env['DAMAGE_STEP'] ?? 1)
const stepElsewhere = 7

/** Two copies of the files: one taken just after the process was killed, and one taken after the next startup. */
let killed: string
let restarted: string
beforeAll(async () => {
  const storage = storageIn(root)
  // A directory that was never used does not count as lost.
  await storage.load()
  await life(storage)
  killed = await mkdtemp(join(place, 'gregor-killed-'))
  await cp(join(root, 'metadata'), join(killed, 'metadata'), { recursive: true })
  await storage.close()
  await cp(join(root, 'metadata.end'), join(killed, 'metadata.end'))
  restarted = await mkdtemp(join(place, 'gregor-restarted-'))
  await cp(killed, restarted, { recursive: true })
  const again = storageIn(restarted)
  whole = promised(await again.load())
  await again.close()
})
afterAll(() => Promise.all([killed, restarted].map((directory) => rm(directory, { recursive: true, force: true }))))

describe.each([
  ['a log left by a killed process', () => killed],
  ['a reopened log', () => restarted]
])('%s', (_, directory) => {
  test.each([
    ['a flipped bit', flipped],
    ['a truncated file', cutOff]
  ])(
    '%s is either harmless or detected',
    async (__, damage) => {
      const from = directory()
      const names = (await readdir(from, { recursive: true })).filter((name) =>
        /end$|CURRENT|MANIFEST|\.log$|\.ldb$/.test(name)
      )
      const sum: Record<string, number> = {}
      for (const name of names) {
        const step = /\.log$|end$/.test(name) ? stepOfNewest : stepElsewhere
        const found = await outcomes(from, name, damage(await readFile(join(from, name)), step))
        for (const [outcome, count] of Object.entries(found)) sum[outcome] = (sum[outcome] ?? 0) + count
      }
      expect(Object.keys(sum).toSorted()).toEqual(['noticed', 'whole'])
    },
    300_000
  )
})
