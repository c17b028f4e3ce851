import type { Property } from '@gregor/config'
import type { AdminResponse } from '../node/admin/admin-responses.ts'

/** Messages from `gregor server` to one of its broker processes. */
export type ToProcess =
  /** The first message. It carries the config, because passwords must not appear in arguments or files. */
  | { readonly type: 'start'; readonly file: string; readonly properties: readonly Property[] }
  /** Sent together with an HTTP connection. `first` holds the bytes that were already read from the connection. */
  | { readonly type: 'connection'; readonly first: Uint8Array }
  | AdminMessage

export type FromProcess = { readonly type: 'ready' } | AdminMessage

/** A metrics or health request, or its response. */
export type AdminMessage =
  | { readonly type: 'ask'; readonly id: number; readonly url: string }
  | { readonly type: 'answer'; readonly id: number; readonly answer: AdminResponse }
