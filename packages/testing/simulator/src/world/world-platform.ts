import { type Logger, noMetrics, type Random } from '@gregor/base'
import type { RaftWrite } from '@gregor/controller'
import { CompactionPass, noDirectoryLocks, surveyBy } from '@gregor/log'
import { prepareBatch } from '@gregor/protocol'
import type { Platform } from '@gregor/server/node'
import type { PeerWorld } from './peers.ts'
import { SimRaftStorage } from './raft-disk.ts'
import type { SimDisk } from './sim-disk.ts'
import type { SimProcess } from './sim-process.ts'

export interface WorldPlatformOptions {
  readonly process: SimProcess
  readonly disk: SimDisk
  readonly peers: PeerWorld
  readonly random: Random
  readonly logger: Logger
  /** Simulates a worker thread: runs the work and delivers the result later. */
  readonly inThread: <Value>(work: () => Value) => Promise<Value>
  readonly onRaftWritten: (write: RaftWrite) => void
  readonly createClientListener: Platform['createClientListener']
}

export function worldPlatform(options: WorldPlatformOptions): Platform {
  const { process, disk, peers, inThread, onRaftWritten } = options
  const fileSystem = disk.attach(process)
  return {
    clock: process,
    scheduler: process,
    random: options.random,
    logger: options.logger,
    metrics: noMetrics,
    fileSystem,
    directorySurvey: surveyBy(fileSystem),
    locks: noDirectoryLocks,
    createPeers: (identity) => peers.peers(process, identity),
    createPeerServer: ({ identity }) => peers.server(process, identity),
    createRaftStorage: ({ expectExisting }) =>
      new SimRaftStorage({
        disk: disk.raft,
        expectExisting,
        wait: (kind) => disk.raftWait(process, kind),
        onWritten: onRaftWritten
      }),
    prepareBatch: (...task) => inThread(() => prepareBatch(...task)),
    openCompactionPass: (passOptions) => {
      const pass = new CompactionPass(passOptions)
      return {
        noteKeys: (batches) => inThread(() => pass.noteKeys(batches)),
        clean: (batches) => inThread(() => pass.clean(batches)),
        close: () => {}
      }
    },
    createClientListener: options.createClientListener
  }
}
