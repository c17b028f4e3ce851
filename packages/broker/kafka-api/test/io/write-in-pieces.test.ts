import { once } from 'node:events'
import type { Socket } from 'node:net'
import { Writable } from 'node:stream'
import { expect, test } from '@jest/globals'
import { LARGE_PIECE_BYTES, writeInPieces } from '../../src/io/write-in-pieces.ts'
import { ConnectionBudget } from '../../src/memory/connection-budget.ts'

test.each([
  ['plenty of', 100 * LARGE_PIECE_BYTES, LARGE_PIECE_BYTES, LARGE_PIECE_BYTES],
  ['little', LARGE_PIECE_BYTES, 16_383, 0]
])(
  'with %s memory for connections, a response is written unchanged in pieces',
  async (_, bytesMax, piece, reserved) => {
    const pieces: Buffer[] = []
    const socket = new Writable({
      writev(chunks, done) {
        pieces.push(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)))
        setImmediate(done)
      }
    })
    const budget = new ConnectionBudget(bytesMax, [])
    writeInPieces(socket as Socket, budget)
    const chunks = [10, 600_000, 0, 3, 40_000].map((size, index) => Buffer.alloc(size, `chunk ${index}`))
    socket.cork()
    for (const chunk of chunks) socket.write(chunk)
    socket.end()
    expect(budget.usedBytes).toBe(reserved)
    await once(socket, 'close')
    expect(Buffer.concat(pieces).equals(Buffer.concat(chunks))).toBe(true)
    expect([Math.max(...pieces.map(({ length }) => length)), budget.usedBytes]).toEqual([piece, 0])
  }
)
