import { addressText } from '@gregor/base'
import type { PartitionFacts } from './partition-facts.ts'

/** A problem with the storage of a replica, or a failure to check it. The replica can have it and still be in sync. */
export interface StorageTrouble {
  readonly broker: number
  readonly title: string
  /** Describes the problem in the replica's row, unless the row does so already. */
  readonly note?: string
  readonly todo: string
}

export function storageTroubles({ state, brokers, replicas }: PartitionFacts): StorageTrouble[] {
  return state.replicas.flatMap((broker) => {
    const { unreachable, shortDir, move, hasMissingRecords } = replicas.get(broker) ?? {}
    const known = brokers.find(({ id }) => id === broker)
    const troubles: StorageTrouble[] = []
    // A fenced broker has left the ISR, so the partition's status already shows the problem.
    if (unreachable !== undefined && known?.fenced === false)
      troubles.push({
        broker,
        title: 'a replica could not be checked',
        todo: `check that broker ${broker} is running and that its advertised address, ${addressText(known)}, is reachable`
      })
    if (shortDir !== undefined)
      troubles.push({
        broker,
        title: 'low on disk space',
        note: `the disk of ${shortDir} is nearly full`,
        todo: `free space in ${shortDir} on broker ${broker}; docs/runbooks/disk-short.md explains how`
      })
    if (move?.isShort === true)
      troubles.push({
        broker,
        title: 'a move is waiting for disk space',
        note: `the move is paused, because the disk of ${move.to} is nearly full`,
        todo: `free space in ${move.to} on broker ${broker}, or cancel the move; docs/operate/disks.md explains how`
      })
    if (hasMissingRecords === true)
      troubles.push({
        broker,
        title: 'records are missing',
        note: 'some of its records are missing or unreadable',
        todo: `repair the replica on broker ${broker}; docs/runbooks/records-missing.md explains how`
      })
    return troubles
  })
}

/** Returns undefined if the leader's disk has enough space to accept writes. */
export function leaderDiskRejection({ state, replicas }: PartitionFacts): string | undefined {
  const isShort = (broker: number): boolean => replicas.get(broker)?.shortDir !== undefined
  if (!isShort(state.leader)) return undefined
  const rejection = "writes are rejected with KAFKA_STORAGE_ERROR, because the leader's disk is nearly full"
  return state.isr.every(isShort)
    ? rejection
    : `${rejection}; after a rejected write, the leader tries to transfer leadership to another in-sync replica`
}
