import type { PushInput } from '@gregor/rpc'

/** Holds the records of a push that is sent in parts because it is too large for one message. */
export class PushParts {
  readonly #records: Buffer
  readonly #onOver: (() => void) | undefined
  #position = 0

  /** `onOver` is called once, when the last part has been taken or the push is abandoned. */
  constructor(records: Buffer, onOver: (() => void) | undefined) {
    this.#records = records
    this.#onOver = onOver
  }

  get over(): boolean {
    return this.#position === this.#records.length
  }

  next(bytesMax: number): Pick<PushInput, 'part'> & { readonly records: Buffer } {
    const position = this.#position
    const size = this.#records.length
    const records = this.#records.subarray(position, position + bytesMax)
    this.#position += records.length
    if (this.over) this.#onOver?.()
    return { records, part: { position, size } }
  }

  giveUp(): void {
    if (this.over) return
    this.#position = this.#records.length
    this.#onOver?.()
  }
}
