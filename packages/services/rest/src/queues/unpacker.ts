import { Unpacker } from '@gregor/client'
import { storedBatchBytesMax } from '@gregor/config'
import type { Part } from '@gregor/http'
import { unpackLimits } from '../reading/http-consumer.ts'

/** Decompresses the messages of a broker's HTTP workers. Each takes several times its size while it becomes JSON. */
export const queueUnpacker: Part<Unpacker> = {
  open({ clock, config }) {
    const batchBytesMax = storedBatchBytesMax(config.values)
    return new Unpacker(clock, {
      batchBytesMax,
      // The response for a larger message could take the broker past its default memory limit.
      recordBytesMax: 32 << 20,
      heldBytesMax: batchBytesMax / 4,
      headersMax: unpackLimits.headersMax,
      costOf: jsonBytes
    })
  }
}

/** JSON needs up to six bytes for a control character, and such data compresses especially well. */
function jsonBytes(record: Buffer): number {
  let bytes = record.length
  for (let at = 0; at < record.length; at++) if (record[at]! < 0x20) bytes += 5
  return bytes
}
