import type { Property } from '@gregor/config'
import type { AdminAnswer } from '../node/admin-answers.ts'

/** From `gregor server` to one of its broker processes. */
export type ToProcess =
  /** The first message: the config. It goes no other way, because it has passwords. */
  | { readonly type: 'start'; readonly file: string; readonly properties: readonly Property[] }
  /** Comes with an HTTP connection, of which `first` was read already. */
  | { readonly type: 'connection'; readonly first: Uint8Array }
  | AdminMessage

/** From a broker process to the `gregor server` that started it. */
export type FromProcess =
  /** It serves clients. */
  { readonly type: 'ready' } | AdminMessage

/** A request for metrics or health, or its answer. */
export type AdminMessage =
  | { readonly type: 'ask'; readonly id: number; readonly url: string }
  | { readonly type: 'answer'; readonly id: number; readonly answer: AdminAnswer }
