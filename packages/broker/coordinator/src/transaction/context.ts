import type { RelocationCoreOptions } from '../relocation/inputs.ts'
import type { CommittedResponse, Completion, Effect, Now, RequestId } from '../runtime/core.ts'
import type { TransactionEvent } from './events.ts'
import type { TransactionInput } from './inputs.ts'
import type { TransactionMetadata } from './metadata.ts'
import type { TransactionRecord } from './record-codec.ts'
import type { TransactionSettings } from './settings.ts'
import type { TransactionsState } from './state.ts'

export type TransactionEffect = Effect<TransactionRecord, TransactionInput, TransactionEvent>

export interface TransactionCoreOptions extends RelocationCoreOptions {
  readonly settings: TransactionSettings
  /** The leader epoch of the partition. */
  readonly coordinatorEpoch: number
  /**
   * Whether another partition may have copied the state of this transactional id. If so, that partition must end the
   * transaction.
   */
  readonly isOffered?: (transactionalId: string) => boolean
}

/**
 * What to do when an append completes. The responses are sent first, and then `whenComplete` is called with the
 * append's error code (0 on success).
 */
interface TransactionCompletion {
  readonly responses?: readonly CommittedResponse[]
  readonly whenComplete?: (context: TransactionContext, errorCode: number) => void
}

/** Collects the effects that the coordinator produces while it handles one input. */
export class TransactionContext {
  readonly state: TransactionsState
  readonly settings: TransactionSettings
  readonly coordinatorEpoch: number
  readonly now: Now
  readonly effects: TransactionEffect[] = []
  private readonly options: TransactionCoreOptions

  constructor(state: TransactionsState, options: TransactionCoreOptions, now: Now) {
    this.state = state
    this.options = options
    this.settings = options.settings
    this.coordinatorEpoch = options.coordinatorEpoch
    this.now = now
  }

  isOffered(transactionalId: string): boolean {
    return this.options.isOffered?.(transactionalId) === true
  }

  respond<Response>(request: RequestId<Response>, response: Response): void {
    this.effects.push({ type: 'respond', request, response })
  }

  /** Replaces the record of a transactional id; null deletes it. */
  append(transactionalId: string, value: TransactionMetadata | null, completion: TransactionCompletion): void {
    const records = [{ transactionalId, value }]
    this.effects.push({ type: 'append', records, completion: this.completionOf(completion) })
  }

  after(delayMs: number, input: TransactionInput): void {
    this.effects.push({ type: 'set-timer', timer: this.state.nextTimer++, delayMs, input })
  }

  emit(event: TransactionEvent): void {
    this.effects.push({ type: 'event', event })
  }

  private completionOf({ responses = [], whenComplete }: TransactionCompletion): Completion<TransactionEffect> {
    if (whenComplete === undefined) return { responses }
    const { state, options } = this
    return {
      responses,
      whenComplete(errorCode, now) {
        const context = new TransactionContext(state, options, now)
        whenComplete(context, errorCode)
        return context.effects
      }
    }
  }
}
