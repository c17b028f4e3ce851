import type { MarkerTask } from './marker-task.ts'

export type TransactionEvent =
  /** The outcome is committed. The caller must now write the markers and then send the 'markers-written' input. */
  | { readonly type: 'markers-due'; readonly task: MarkerTask }
  /** Aborting a timed-out transaction requires a new producer id. The caller must send it in 'abort-timed-out'. */
  | { readonly type: 'producer-id-due'; readonly transactionalId: string }
  | {
      readonly type: 'initialized'
      readonly transactionalId: string
      readonly producerId: number
      readonly producerEpoch: number
    }
  | {
      readonly type: 'completed'
      readonly transactionalId: string
      readonly producerId: number
      readonly commit: boolean
      readonly durationMs: number
    }
  | {
      readonly type: 'aborting'
      readonly transactionalId: string
      readonly producerId: number
      readonly cause: 'timeout' | 'a new instance of the producer'
    }
  | { readonly type: 'expired'; readonly transactionalId: string }
