import { ErrorCode } from '@gregor/protocol'
import type {
  SharePartitionKey,
  ShareStates,
  StateOutcome,
  StateStart,
  StateSummary,
  Ticket
} from '../../src/share/share-states.ts'

type State = Omit<StateSummary, keyof StateOutcome | 'logEpochs' | 'seenEndOffset' | 'revision'>

const done: StateOutcome = { errorCode: ErrorCode.NONE, errorMessage: null }
const noState: State = { stateEpoch: 0, leaderEpoch: -1, startOffset: -1, deliveryCompleteCount: -1 }
const nameOf = ({ groupId, topicId, partition }: SharePartitionKey): string => `${groupId} ${topicId} ${partition}`

/** Fake share coordinators that respond immediately. They implement only what a group coordinator needs. */
export class MemoryShareStates implements ShareStates {
  /** Keyed by "group topicId partition". */
  readonly states = new Map<string, State>()
  readonly tickets: Ticket[] = []
  /** Returns the error outcome for a call that should fail, or undefined otherwise. */
  refuse: (key: SharePartitionKey) => StateOutcome | undefined = () => undefined

  async initialize(key: SharePartitionKey, { ticket, stateEpoch, startOffset }: StateStart): Promise<StateOutcome> {
    const start = { stateEpoch, startOffset }
    this.tickets.push(ticket)
    const isFenced = (this.states.get(nameOf(key))?.stateEpoch ?? 0) > start.stateEpoch
    if (isFenced) return { errorCode: ErrorCode.FENCED_STATE_EPOCH, errorMessage: null }
    const refused = this.refuse(key)
    const deliveryCompleteCount = start.startOffset < 0 ? -1 : 0
    if (refused === undefined) this.states.set(nameOf(key), { ...start, leaderEpoch: -1, deliveryCompleteCount })
    return refused ?? done
  }

  async readSummary(key: SharePartitionKey): Promise<StateSummary> {
    return {
      ...(this.states.get(nameOf(key)) ?? noState),
      logEpochs: [],
      seenEndOffset: -1,
      revision: '',
      ...(this.refuse(key) ?? done)
    }
  }

  async delete(key: SharePartitionKey, ticket: Ticket): Promise<StateOutcome> {
    this.tickets.push(ticket)
    const refused = this.refuse(key)
    if (refused === undefined) this.states.delete(nameOf(key))
    return refused ?? done
  }

  read(): never {
    throw new Error('Only leaders read states')
  }

  write(): never {
    throw new Error('Only leaders write states')
  }
}
