import {
  batchesOf,
  type BatchHeader,
  controlRecordTypeOf,
  ControlRecordType,
  isControl,
  recordsOf
} from '@gregor/protocol'
import { Violation } from '../../types.ts'
import { describeSend, type NewSend, type Send, Sends } from '../history/sends.ts'

/** A batch as consumers receive it. It contains either a producer's data or a transaction marker. */
export type ServedItem = { readonly header: BatchHeader } & (
  | { readonly type: 'data'; readonly send: Send }
  | { readonly type: 'marker'; readonly commits: boolean }
)

export class TransactionLog {
  readonly topic: string
  readonly index: number
  readonly name: string
  readonly #sends = new Sends()
  readonly #served = new Map<number, { readonly item: ServedItem; readonly bytes: Buffer }>()

  constructor(topic: string, index: number) {
    this.topic = topic
    this.index = index
    this.name = `${topic}-${index}`
  }

  get sends(): readonly Send[] {
    return this.#sends.all
  }

  begin(send: NewSend): Send {
    return this.#sends.add(send)
  }

  served(baseOffset: number): ServedItem | undefined {
    return this.#served.get(baseOffset)?.item
  }

  acknowledged(send: Send, baseOffset: number): void {
    if (baseOffset < 0) throw this.violation('B29', `${describeSend(send)} was acknowledged at offset ${baseOffset}`)
    send.ackedAt ??= baseOffset
    this.#checkPlaces(send)
  }

  /** Checks the batches of a fetch that started at `from`. They must be in order, contiguous and below `limit`. */
  take(
    records: Buffer,
    { from, limit, limitName }: { readonly from: number; readonly limit: number; readonly limitName: string }
  ): ServedItem[] {
    const items: ServedItem[] = []
    let next = from
    for (const header of batchesOf(records)) {
      const { baseOffset, lastOffset } = header
      const follows = items.length === 0 ? baseOffset <= next && lastOffset >= next : baseOffset === next
      if (!follows) throw this.violation('poll-skip', `requested offset ${next} and got ${baseOffset}-${lastOffset}`)
      if (lastOffset >= limit) {
        const invariant = limitName === 'last stable offset' ? 'T3' : 'P13'
        throw this.violation(invariant, `offset ${lastOffset} was served with a ${limitName} of ${limit}`)
      }
      items.push(this.#serve(header, records))
      next = lastOffset + 1
    }
    return items
  }

  violation(invariant: string, message: string): Violation {
    return new Violation(invariant, `${this.name}: ${message}`)
  }

  #serve(header: BatchHeader, records: Buffer): ServedItem {
    const { baseOffset, position, sizeBytes } = header
    const view = records.subarray(position, position + sizeBytes)
    const known = this.#served.get(baseOffset)
    if (known !== undefined) {
      if (known.bytes.equals(view)) return known.item
      throw this.violation('P13', `offset ${baseOffset} was previously served with different bytes`)
    }
    const item = this.#itemOf(header, view)
    this.#served.set(baseOffset, { item, bytes: Buffer.from(view) })
    if (item.type === 'data') {
      item.send.places.push(baseOffset)
      this.#checkPlaces(item.send)
    }
    return item
  }

  #itemOf(header: BatchHeader, view: Buffer): ServedItem {
    if (!isControl(header.attributes)) {
      const send = this.#sends.find(view)
      if (send !== undefined) return { type: 'data', header, send }
      throw this.violation('S1', `offset ${header.baseOffset} contains a batch that no producer sent`)
    }
    const [record] = recordsOf(view, { decompressedBytesMax: view.length })
    const type = controlRecordTypeOf(record?.key ?? null)
    if (type === undefined) throw this.violation('S1', `offset ${header.baseOffset} contains an unknown control record`)
    return { type: 'marker', header, commits: type === ControlRecordType.COMMIT }
  }

  /** Checks that a batch appears only once in the log, and that it is at the acknowledged offset. */
  #checkPlaces(send: Send): void {
    const { places, ackedAt } = send
    if (places.length > 1) throw this.violation('T1', `${describeSend(send)} is at offsets ${places.join(', ')}`)
    const elsewhere = ackedAt === undefined ? undefined : places.find((place) => place !== ackedAt)
    if (elsewhere !== undefined) throw this.violation('B26', `${describeSend(send)} was read at offset ${elsewhere}`)
  }
}
