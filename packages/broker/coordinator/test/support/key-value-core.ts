import {
  committedResponse,
  type Effect,
  type RecordCodec,
  type RequestId,
  type ShardCore
} from '../../src/runtime/core.ts'
import { UndoLog } from '../../src/runtime/undo-log.ts'
import { VersionedMap } from '../../src/runtime/versioned-map.ts'

export interface KeyValue {
  readonly key: string
  readonly value: string | null
}

/** The response to a write: the previous value and the log's error code. */
export interface PutResponse {
  readonly before: string | undefined
  readonly errorCode: number
}

export type KeyValueInput =
  | {
      readonly type: 'put'
      readonly request: RequestId<PutResponse>
      readonly key: string
      readonly value: string | null
    }
  | { readonly type: 'read'; readonly request: RequestId<string | undefined>; readonly key: string }
  | { readonly type: 'remind'; readonly key: string; readonly delayMs: number }
  | { readonly type: 'forget' }
  | { readonly type: 'reminded'; readonly key: string }

type KeyValueEffect = Effect<KeyValue, KeyValueInput, string>

const REMINDER = 1

/** A minimal coordinator: a map that is stored in a log. */
export class KeyValueCore implements ShardCore<KeyValue, KeyValueInput, string> {
  readonly undoLog = new UndoLog()
  readonly map = new VersionedMap<string, string>(this.undoLog)

  replay({ key, value }: KeyValue): void {
    if (value === null) this.map.delete(key)
    else this.map.set(key, value)
  }

  loaded(): readonly KeyValueEffect[] {
    return [{ type: 'event', event: 'loaded' }]
  }

  handle(input: KeyValueInput): readonly KeyValueEffect[] {
    switch (input.type) {
      case 'put': {
        const { request, key, value } = input
        const before = this.map.get(key)
        const response = committedResponse(request, { before, errorCode: 0 }, (errorCode) => ({ before, errorCode }))
        return [{ type: 'append', records: [{ key, value }], completion: { responses: [response] } }]
      }
      case 'read':
        return [{ type: 'respond', request: input.request, response: this.map.committed(input.key) }]
      case 'remind': {
        const reminder = { type: 'reminded', key: input.key } as const
        return [{ type: 'set-timer', timer: REMINDER, delayMs: input.delayMs, input: reminder }]
      }
      case 'forget':
        return [{ type: 'cancel-timer', timer: REMINDER }]
      case 'reminded':
        return [{ type: 'event', event: input.key }]
    }
  }
}

/** The value "?" simulates a record from a later version. The value "!" simulates a record that cannot be decoded. */
export const keyValueCodec: RecordCodec<KeyValue> = {
  encode: ({ key, value }) => ({ key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }),
  decode(key, value) {
    const text = value?.toString() ?? null
    if (text === '!') throw new Error('cannot be read')
    return text === '?' ? undefined : { key: key.toString(), value: text }
  }
}
