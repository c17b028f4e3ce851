import { cp, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { Level } from 'level'
import type { Entry, Snapshot } from 'raft-ts'
import {
  createLevelRaftStorage,
  type QuorumOrigin,
  type RaftStorage,
  type RaftWrite,
  type StoredRaft
} from '../../src/index.ts'

let root: string
let directory: string
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'gregor-raft-'))
  directory = join(root, 'metadata')
})
afterEach(() => rm(root, { recursive: true, force: true }))

const nothing: RaftWrite = { snapshot: undefined, entries: [], hardState: undefined, sync: true }
const state = (term: number, commit: number): RaftWrite['hardState'] => ({ term, vote: 1, commit })

function entry(index: number, term = 1, text = `entry ${index}`): Entry {
  return { index, term, kind: 'normal', data: Buffer.from(text) }
}

function snapshot(index: number, term = 1): Snapshot {
  const confState = { voters: [1, 2, 3], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }
  return { index, term, confState, data: Buffer.from(`state at ${index}`) }
}

interface OpenOptions {
  readonly nodeId?: number
  readonly directoryId?: string
  readonly expectExisting?: boolean
  readonly sealed?: boolean
  readonly at?: string
}

function open(options: OpenOptions = {}): RaftStorage {
  const { nodeId = 1, directoryId = 'folder-1', expectExisting = false, sealed = true, at = directory } = options
  return createLevelRaftStorage({ directory: at, nodeId, directoryId, expectExisting, sealed }, silentLogger)
}

/** Summarizes the stored state, such as "term 2 commit 3 snapshot 5 entries 6:2 7:2". */
function told({ hardState, snapshot: base, entries }: StoredRaft): string {
  const numbers = entries.map(({ index, term }) => `${index}:${term}`).join(' ')
  return `term ${hardState?.term} commit ${hardState?.commit} snapshot ${base?.index} entries ${numbers}`
}

const origin: QuorumOrigin = { directoryId: 'folder-1', firstVoters: [], contacts: [], joining: true }

/** Starts a member, runs `work` on its storage and closes it. Returns the state that a new instance then loads. */
async function after(work: (storage: RaftStorage) => Promise<void>): Promise<string> {
  const storage = open()
  const stored = await storage.load()
  if (stored.origin === undefined) await storage.write({ ...nothing, origin })
  await work(storage)
  await storage.close()
  return reopened()
}

async function reopened(at = directory): Promise<string> {
  const storage = open({ at })
  try {
    return told(await storage.load())
  } finally {
    await storage.close()
  }
}

async function spoil(work: (db: Level<string, Uint8Array>) => Promise<void>): Promise<void> {
  const db = new Level<string, Uint8Array>(directory, { valueEncoding: 'buffer' })
  await work(db)
  await db.close()
}

describe('the metadata log on disk', () => {
  test('is empty at first and does not change across a restart', async () => {
    expect(await after(async () => {})).toBe('term undefined commit undefined snapshot undefined entries ')
    const write = { ...nothing, entries: [entry(2), entry(3)], hardState: state(1, 2) }
    expect(await after((storage) => storage.write(write))).toBe('term 1 commit 2 snapshot undefined entries 2:1 3:1')
  })

  test("persists the member's origin, including whether the member may vote", async () => {
    await after(async () => {})
    const read = async (): Promise<QuorumOrigin | undefined> => {
      const storage = open()
      const stored = await storage.load()
      await storage.close()
      return stored.origin
    }
    expect(await read()).toEqual(origin)
    await after((storage) => storage.write({ ...nothing, origin: { ...origin, joining: false } }))
    expect(await read()).toEqual({ ...origin, joining: false })
  })

  test('has no origin if the directory has never been used', async () => {
    const storage = open()
    expect((await storage.load()).origin).toBeUndefined()
    await storage.close()
    const again = open({ nodeId: 2 })
    expect((await again.load()).origin).toBeUndefined()
    await again.close()
  })

  test('preserves the bytes of entries and snapshots', async () => {
    await after(async (storage) => {
      await storage.write({ ...nothing, entries: [{ ...entry(2), kind: 'config' }], hardState: state(7, 2) })
      await storage.compact(snapshot(2), 2)
    })
    const storage = open()
    const stored = await storage.load()
    await storage.close()
    expect(stored.hardState).toEqual({ term: 7, vote: 1, commit: 2 })
    expect(stored.entries.map(({ kind, data }) => [kind, String(data)])).toEqual([['config', 'entry 2']])
    expect({ ...stored.snapshot, data: String(stored.snapshot?.data) }).toEqual({ ...snapshot(2), data: 'state at 2' })
  })

  test('writing an entry at an existing index replaces the entry at that index and all later entries', async () => {
    const found = await after(async (storage) => {
      await storage.write({ ...nothing, entries: [entry(2), entry(3), entry(4)], hardState: state(1, 2) })
      await storage.write({ ...nothing, entries: [entry(3, 2)], hardState: state(2, 2) })
    })
    expect(found).toBe('term 2 commit 2 snapshot undefined entries 2:1 3:2')
  })

  test('replaces entries even if the old entries and their replacements are part of the same write', async () => {
    const entries = [entry(2), entry(3), entry(4), entry(3, 2)]
    const found = await after((storage) => storage.write({ ...nothing, entries, hardState: state(2, 2) }))
    expect(found).toBe('term 2 commit 2 snapshot undefined entries 2:1 3:2')
  })

  test('is replaced entirely by a snapshot from the leader, and later entries are appended after the snapshot', async () => {
    const found = await after(async (storage) => {
      await storage.write({ ...nothing, entries: [entry(2), entry(3)], hardState: state(1, 2) })
      await storage.write({ ...nothing, snapshot: snapshot(9, 2), entries: [entry(10, 2)], hardState: state(2, 9) })
    })
    expect(found).toBe('term 2 commit 9 snapshot 9 entries 10:2')
  })

  test('keeps the entries that precede a local snapshot, so that lagging members can catch up', async () => {
    const entries = [2, 3, 4, 5].map((index) => entry(index))
    const found = await after(async (storage) => {
      await storage.write({ ...nothing, entries, hardState: state(1, 5) })
      await storage.compact(snapshot(5), 4)
      await storage.write({ ...nothing, entries: [entry(6)] })
    })
    expect(found).toBe('term 1 commit 5 snapshot 5 entries 4:1 5:1 6:1')
  })

  test('retains everything that a process wrote before being killed', async () => {
    const storage = open()
    await storage.load()
    await storage.write({ ...nothing, origin })
    await storage.write({ ...nothing, entries: [entry(2), entry(3)], hardState: state(3, 3) })
    // Copy the files while the storage is still open, so that nothing is closed or flushed on exit.
    const copy = join(root, 'copy')
    await cp(directory, copy, { recursive: true })
    await storage.close()
    await rm(join(copy, 'LOCK'), { force: true })
    expect(await reopened(copy)).toBe('term 3 commit 3 snapshot undefined entries 2:1 3:1')
  })
})

async function filled(): Promise<void> {
  const entries = [2, 3, 4].map((index) => entry(index))
  await after((storage) => storage.write({ ...nothing, entries, hardState: state(1, 2) }))
}

/** All files in the test's directory, by path. */
async function files(): Promise<ReadonlyMap<string, string>> {
  const found = (await readdir(root, { recursive: true, withFileTypes: true })).filter((file) => file.isFile())
  const paths = found.map((file) => join(file.parentPath, file.name)).toSorted()
  return new Map(await Promise.all(paths.map(async (path) => [path, await readFile(path, 'latin1')] as const)))
}

describe('an unusable metadata log', () => {
  async function problem(options: OpenOptions = {}): Promise<string> {
    const before = await files()
    const storage = open(options)
    const error: unknown = await storage.load().then(
      () => new Error('loaded'),
      (reason: unknown) => reason
    )
    await storage.close()
    expect(error).toMatchObject({ name: 'RaftStorageError' })
    expect(await files()).toEqual(before)
    return (error as Error).message
  }

  test('causes a clear startup error and is left unchanged if it belongs to another node', async () => {
    await filled()
    expect(await problem({ nodeId: 2 })).toMatch(/belongs to node 1, but node.id is 2/)
  })

  test('is left unchanged and causes a clear error at startup if the log belongs to another directory', async () => {
    await filled()
    expect(await problem({ directoryId: 'folder-2' })).toMatch(
      /belongs to directory folder-1, but .* folder-2: restore/
    )
  })

  test("causes a clear startup error and is left unchanged if it is in another version's format", async () => {
    await filled()
    await spoil((db) => db.put('format', Buffer.from(JSON.stringify({ version: 3, nodeId: 1 }))))
    expect(await problem({ sealed: false })).toMatch(
      /has format 3, but this version supports 2: start the version of Gregor that wrote it/
    )
  })

  test('causes a clear startup error and is left unchanged if another process is using it', async () => {
    const first = open()
    await first.load()
    const second = open()
    await expect(second.load()).rejects.toThrow(/another process is using it/)
    await first.close()
  })
})

describe('a lost metadata log', () => {
  /** Returns the reported reason for the loss. Also checks that the directory is unchanged. */
  async function loss(options: OpenOptions = {}): Promise<string> {
    const before = await files()
    const storage = open(options)
    const { lost, origin: found, entries } = await storage.load()
    await storage.close()
    expect({ found, entries }).toEqual({ found: undefined, entries: [] })
    expect(await files()).toEqual(before)
    return `${lost?.reason}; ${lost?.remedy}`
  }

  test('is detected if the log is missing', async () => {
    expect(await loss({ expectExisting: true })).toMatch(
      /is missing, although node 1 was already a member.*restore .* from a backup$/
    )
  })

  test('is detected if the log has a flipped bit', async () => {
    await filled()
    await spoil(async (db) => {
      const key = 'entry/00000000000003'
      const value = Buffer.from((await db.get(key)) ?? [])
      value[value.length - 1]! ^= 1
      await db.put(key, value)
    })
    expect(await loss()).toMatch(/entry 3 of the metadata log is damaged/)
  })

  test.each([
    ['entry/00000000000003', /entry 2 of the metadata log is followed by entry 4/],
    ['entry/00000000000002', /the metadata log is missing the entries before entry 3/],
    ['origin', /the origin record of the metadata log is missing/],
    ['format', /the origin record of the metadata log is missing/],
    ['state', /the stored vote is missing from the metadata log/]
  ])('is detected if the key %s is missing', async (key, reason) => {
    await filled()
    await spoil((db) => db.del(key))
    expect(await loss({ sealed: false })).toMatch(reason)
    expect(await loss()).toMatch(/is missing data that was written to it/)
  })

  test('is detected if its files no longer form a valid database', async () => {
    await filled()
    for (const name of await readdir(directory)) {
      if (name.startsWith('MANIFEST')) await writeFile(join(directory, name), 'nonsense')
    }
    expect(await loss()).toMatch(/restore .* from a backup/)
  })

  test('is detected when the log has been replaced with an old copy', async () => {
    await filled()
    await cp(directory, join(root, 'copy'), { recursive: true })
    await after((storage) => storage.write({ ...nothing, entries: [entry(5)] }))
    await rm(directory, { recursive: true })
    await rename(join(root, 'copy'), directory)
    expect(await loss()).toMatch(
      /the end of the metadata log is missing: write number 3 \(up to entry 5\) was synced to disk, but is no longer in the log; .* or remove .*metadata\.end to continue .* after entry 4 will then be lost/
    )
    // Follow the advice in the message, as an operator would.
    await rm(`${directory}.end`)
    expect(await reopened()).toBe('term 1 commit 2 snapshot undefined entries 2:1 3:1 4:1')
  })

  test('is moved aside when its node restarts with an empty log', async () => {
    await filled()
    await spoil((db) => db.del('state'))
    const storage = open()
    expect((await storage.load()).lost).toBeDefined()
    await storage.write({ ...nothing, origin: { ...origin, directoryId: 'folder-2' }, hardState: state(4, 0) })
    await storage.close()
    expect((await readdir(root)).toSorted()).toEqual([
      'metadata',
      expect.stringMatching(/^metadata\.\d+-damaged$/),
      'metadata.end'
    ])
    const again = open({ directoryId: 'folder-2' })
    expect(told(await again.load())).toBe('term 4 commit 0 snapshot undefined entries ')
    await again.close()
  })
})

describe('a metadata log from a version that did not write seals', () => {
  test('is accepted and then sealed', async () => {
    await filled()
    await spoil(async (db) => {
      await db.put('entry/00000000000005', Buffer.from((await db.get('entry/00000000000004')) ?? []))
      await db.del('seal')
    })
    const storage = open({ sealed: false })
    expect(told(await storage.load())).toBe('term 1 commit 2 snapshot undefined entries 2:1 3:1 4:1 5:1')
    await storage.close()
    expect(await reopened()).toBe('term 1 commit 2 snapshot undefined entries 2:1 3:1 4:1 5:1')
  })
})
