import { unreachable } from '@gregor/base'
import type { RelocationCoreOptions } from '../../relocation/inputs.ts'
import type { Now, ShardCore } from '../../runtime/core.ts'
import { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import { shareKeyName } from '../share-key.ts'
import { deleteState, initialize, read, readSummary, write } from './calls.ts'
import type { ShareCoreOptions, ShareEffect, ShareInput, ShareShard } from './context.ts'
import { beginPruning, continuePruning, removeOrphans } from './pruning.ts'
import type { ShareStateRecord } from './record-codec.ts'
import { adoptState, listMisplacedStates, releaseState } from './relocate.ts'
import { fromSnapshot, withUpdate } from './stored-state.ts'

/** The share coordinator of one partition of __share_group_state (KIP-932). */
export class ShareCore implements ShardCore<ShareStateRecord, ShareInput, never> {
  readonly undoLog = new UndoLog()
  readonly #shard: ShareShard
  #replayedCount = 0

  constructor({ settings, leaderEpochOf, mayAdopt = false }: ShareCoreOptions & RelocationCoreOptions) {
    const states: ShareShard['states'] = new VersionedMap(this.undoLog)
    this.#shard = {
      settings,
      leaderEpochOf,
      states,
      oversized: new Set(),
      deletedStates: mayAdopt ? new VersionedMap(this.undoLog) : undefined,
      round: 0,
      mark: undefined,
      hasObsolete: false
    }
  }

  get stateCount(): number {
    return this.#shard.states.size
  }

  replay(record: ShareStateRecord): void {
    const { states, round } = this.#shard
    const name = shareKeyName(record.key)
    this.#replayedCount++
    if (record.type === 'tombstone') {
      this.#shard.deletedStates?.set(name, true)
      return states.delete(name)
    }
    if (record.type === 'snapshot') return states.set(name, fromSnapshot(record.key, record.value, round))
    // A pruned log may start with updates whose snapshot has been deleted. A later snapshot includes the changes from
    // those updates.
    const state = states.get(name)
    if (state !== undefined) states.set(name, withUpdate(state, record.value))
  }

  loaded(): readonly ShareEffect[] {
    this.#shard.hasObsolete = this.#replayedCount > this.stateCount
    return removeOrphans(this.#shard)
  }

  handle(input: ShareInput, now: Now): readonly ShareEffect[] {
    const context = { shard: this.#shard, now }
    switch (input.type) {
      case 'initialize':
        return initialize(context, input)
      case 'read':
        return read(context, input)
      case 'write':
        return write(context, input)
      case 'read-summary':
        return readSummary(context, input)
      case 'delete':
        return deleteState(context, input)
      case 'topics-deleted':
        return removeOrphans(this.#shard)
      case 'prune':
        return beginPruning(context, input)
      case 'prune-on':
        return continuePruning(context, input.pruning)
      case 'list-misplaced':
        return listMisplacedStates(context, input)
      case 'adopt':
        return adoptState(context, input)
      case 'release':
        return releaseState(context, input)
      case 'relocation-done':
        this.#shard.deletedStates = undefined
        return []
      default:
        return unreachable(input)
    }
  }
}
