import { readFile, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'
import { Actor, type Stage } from './actor.ts'
import { CommittedOffsets } from './committed-offsets.ts'
import { committedPoll } from './committed-reader.ts'
import { MarkedLog } from './committed-records.ts'
import { IsolationLevel, type Position, fetchFrom, readRecords } from './fetch.ts'

/** Handles a leader's response and returns the next fetch offset. */
type Take = (position: Position, data: PartitionData) => number

/** Reads every partition from start to end. Call this after the faults have ended and the producers have stopped. */
export async function readToTheEnd(stage: Stage, timeoutMs: number): Promise<void> {
  const actor = new Actor(stage, 'final reader')
  const take: Take = ({ partition, offset: from }, { highWatermark, records: bytes }) => {
    const records = bytes === null ? [] : readRecords(bytes)
    stage.history.finals.push({ reader: actor.name, partition, from, records, highWatermark })
    return records.at(-1) === undefined ? from : records.at(-1)!.offset + 1
  }
  await readAll(actor, { isolationLevel: IsolationLevel.readUncommitted, timeoutMs, take })
}

/** Like `readToTheEnd`, but with `read_committed`. Every transaction must complete within the timeout. */
export async function readCommittedToTheEnd(stage: Stage, timeoutMs: number): Promise<void> {
  const actor = new Actor(stage, 'final reader')
  const take: Take = (position, data) => {
    const poll = committedPoll(actor.name, { position, data, readMs: stage.world.clock.monotonicMs() })
    stage.history.committedFinals.push(poll)
    return poll.next
  }
  await readAll(actor, { isolationLevel: IsolationLevel.readCommitted, timeoutMs, take })
}

interface Reading {
  readonly isolationLevel: IsolationLevel
  readonly timeoutMs: number
  readonly take: Take
}

async function readAll(actor: Actor, reading: Reading): Promise<void> {
  await actor.refresh()
  const deadlineMs = performance.now() + reading.timeoutMs
  for (let partition = 0; partition < actor.stage.partitions; partition++) {
    await readPartition(actor, { ...reading, partition, deadlineMs })
  }
  actor.client.close()
}

async function readPartition(
  actor: Actor,
  reading: Reading & { readonly partition: number; readonly deadlineMs: number }
): Promise<void> {
  const { partition, isolationLevel, deadlineMs, take } = reading
  for (let offset = 0, failures = 0; ;) {
    const leader = actor.leaderOf(partition)
    const position = { partition, offset, leaderEpoch: leader?.leaderEpoch ?? -1 }
    const response =
      leader === undefined ? undefined : await fetchFrom(actor, leader.leaderId, [position], isolationLevel)
    const data = response?.get(partition)
    if (data?.errorCode === ErrorCode.NONE) {
      offset = take(position, data)
      if (offset >= data.highWatermark) return
    } else await actor.backOff(failures++)
    if (performance.now() > deadlineMs) {
      const { topic } = actor.stage
      const ends = data === undefined ? '' : `; high watermark ${data.highWatermark}, stable ${data.lastStableOffset}`
      throw new Error(`${topic}-${partition} cannot be read beyond offset ${offset}${ends}`)
    }
  }
}

/** Reads the groups' committed offsets after all faults have ended. */
export async function readCommittedOffsets(stage: Stage, groups: readonly string[], timeoutMs: number): Promise<void> {
  const actor = new Actor(stage, 'final committer')
  const deadlineMs = performance.now() + timeoutMs
  for (const group of groups) {
    const offsets = new CommittedOffsets(actor, group)
    for (let failures = 0; (await offsets.read({ final: true })) === undefined; failures++) {
      if (performance.now() > deadlineMs) throw new Error(`what ${group} committed cannot be read`)
      await actor.backOff(failures)
    }
  }
  actor.client.close()
}

/** Returns the data directory of a broker that has shut down cleanly. */
type DataDirectory = (broker: number) => string

const everything = Number.MAX_SAFE_INTEGER

/** Reads the segment files of every replica after all brokers have shut down cleanly. */
export async function readDisks(stage: Stage, dataFolder: DataDirectory): Promise<void> {
  for await (const { reader, partition, segments } of replicasOf(stage, dataFolder)) {
    for (const { from, bytes } of segments) {
      stage.history.finals.push({ reader, partition, from, records: readRecords(bytes), highWatermark: everything })
    }
  }
}

/** Like `readDisks`, but uses the markers on each disk to determine which records are committed. */
export async function readCommittedOnDisks(stage: Stage, dataFolder: DataDirectory): Promise<void> {
  for await (const { reader, partition, segments } of replicasOf(stage, dataFolder)) {
    const log = new MarkedLog()
    for (const { bytes } of segments) log.add(bytes)
    const limits = { highWatermark: everything, lastStableOffset: everything, readMs: performance.now() }
    const { committed: records, next } = log
    stage.history.committedFinals.push({ reader, partition, from: 0, next, records, ...limits })
  }
}

interface ReplicaFiles {
  readonly reader: string
  readonly partition: number
  readonly segments: readonly { readonly from: number; readonly bytes: Buffer }[]
}

async function* replicasOf(stage: Stage, dataFolder: DataDirectory): AsyncGenerator<ReplicaFiles> {
  for (const id of stage.world.brokerIds) {
    for (let partition = 0; partition < stage.partitions; partition++) {
      const directory = join(dataFolder(id), `${stage.topic}-${partition}`)
      const names = (await readdir(directory)).filter((name) => name.endsWith('.log')).sort()
      const read = async (name: string) => ({
        from: Number.parseInt(name, 10),
        bytes: await readFile(join(directory, name))
      })
      yield { reader: `the disk of broker ${id}`, partition, segments: await Promise.all(names.map(read)) }
    }
  }
}
