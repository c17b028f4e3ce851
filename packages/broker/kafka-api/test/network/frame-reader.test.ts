import { describe, expect, test } from '@jest/globals'
import { FrameReader } from '../../src/network/frame-reader.ts'

const MAX = 1000

function frameOf(body: Buffer): Buffer {
  const size = Buffer.alloc(4)
  size.writeInt32BE(body.length)
  return Buffer.concat([size, body])
}

function drain(reader: FrameReader): string[] {
  const frames: string[] = []
  for (let frame = reader.next(); frame !== undefined; frame = reader.next()) {
    if (!Buffer.isBuffer(frame)) return [...frames, `refused ${frame.size}`]
    frames.push(frame.toString())
  }
  return frames
}

describe('FrameReader', () => {
  const stream = Buffer.concat(
    ['first request', 'second', 'x'.repeat(300)].map((text) => frameOf(Buffer.from(text.padEnd(8))))
  )
  const whole = ['first request', 'second  ', 'x'.repeat(300)]

  test('separates multiple frames that arrive in the same chunk', () => {
    const reader = new FrameReader(MAX)
    reader.push(stream)
    expect(drain(reader)).toEqual(whole)
    expect(reader.bufferedBytes).toBe(0)
  })

  test('reassembles frames from two chunks, for every split point', () => {
    for (let at = 0; at <= stream.length; at++) {
      const reader = new FrameReader(MAX)
      reader.push(stream.subarray(0, at))
      const before = drain(reader)
      reader.push(stream.subarray(at))
      expect([...before, ...drain(reader)]).toEqual(whole)
    }
  })

  test('reassembles frames that arrive byte by byte', () => {
    const reader = new FrameReader(MAX)
    const frames: string[] = []
    for (const byte of stream) {
      reader.push(Buffer.of(byte))
      frames.push(...drain(reader))
    }
    expect(frames).toEqual(whole)
  })

  test('reassembles frames even if the chunks do not align with frame boundaries', () => {
    for (let length = 2; length < 40; length++) {
      const reader = new FrameReader(MAX)
      const frames: string[] = []
      for (let at = 0; at < stream.length; at += length) {
        reader.push(stream.subarray(at, at + length))
        frames.push(...drain(reader))
      }
      expect(frames).toEqual(whole)
    }
  })
})

describe('memory', () => {
  test('a frame within one chunk is a view into that chunk', () => {
    const chunk = frameOf(Buffer.from('a request'))
    const reader = new FrameReader(MAX)
    reader.push(chunk)
    const frame = reader.next() as Buffer
    expect(frame.buffer).toBe(chunk.buffer)
    expect(frame.byteOffset).toBe(chunk.byteOffset + 4)
  })

  test('no memory is allocated based on the size field alone', () => {
    const size = Buffer.alloc(4)
    size.writeInt32BE(100 * 1024 * 1024)
    const reader = new FrameReader(200 * 1024 * 1024)
    reader.push(size)
    reader.push(Buffer.from('few bytes'))
    expect(reader.next()).toBeUndefined()
    expect(reader.bufferedBytes).toBe(13)
  })

  test('a large frame is assembled as it arrives', () => {
    const mebibyte = 1024 * 1024
    const body = Buffer.alloc(9 * mebibyte, 'abcdefg')
    const stream = Buffer.concat([frameOf(body), frameOf(Buffer.from('the next'))])
    for (const pieceBytes of [65_536, 100_000, 8 * mebibyte]) {
      const reader = new FrameReader(10 * mebibyte)
      const frames: Buffer[] = []
      for (let at = 0; at < stream.length; at += pieceBytes) {
        reader.push(stream.subarray(at, at + pieceBytes))
        expect(reader.bufferedBytes).toBe(
          Math.min(stream.length, at + pieceBytes) - (frames.length > 0 ? body.length + 4 : 0)
        )
        for (let frame = reader.next(); Buffer.isBuffer(frame); frame = reader.next()) frames.push(frame)
      }
      expect(frames.map((frame) => frame.length)).toEqual([body.length, 8])
      expect(frames[0]!.equals(body)).toBe(true)
      expect(frames[1]!.toString()).toBe('the next')
      expect(reader.bufferedBytes).toBe(0)
    }
  })

  test('a large frame can be filled in place, but not beyond its end', () => {
    const body = Buffer.alloc(300_000, 'abcdefg')
    const stream = Buffer.concat([frameOf(body), frameOf(Buffer.from('the next'))])
    const reader = new FrameReader(body.length)
    let at = 65_536
    const fill = (bytesMax: number): number => {
      const bytes = reader.fillInPlace((missing) => stream.copy(missing, 0, at, at + bytesMax))
      at += bytes
      return bytes
    }
    expect(fill(100)).toBe(0)
    reader.push(stream.subarray(0, at))
    expect(reader.next()).toBeUndefined()
    expect([fill(0), fill(100_000), reader.bufferedBytes]).toEqual([0, 100_000, 165_536])
    reader.push(stream.subarray(at, (at += 1000)))
    expect([fill(200_000), fill(200_000)]).toEqual([133_468, 0])
    reader.push(stream.subarray(at))
    expect(drain(reader)).toEqual([body.toString(), 'the next'])
  })

  test('a large frame that arrives in tiny chunks is assembled without retaining the chunks', () => {
    const body = Buffer.alloc(50_000, 'abcdefg')
    const reader = new FrameReader(100_000)
    for (const byte of frameOf(body)) reader.push(Buffer.of(byte))
    expect(reader.next()).toEqual(body)
  })
})

describe('invalid sizes', () => {
  test.each([
    [-1, 'negative'],
    [0, 'zero'],
    [7, 'too short for a header'],
    [MAX + 1, 'over the limit'],
    [0x7fffffff, 'the largest']
  ])('a size of %i is rejected: %s', (size) => {
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(size)
    const reader = new FrameReader(MAX)
    reader.push(bytes)
    expect(reader.next()).toEqual({ size, sizeBytes: bytes, why: 'size' })
  })

  test('both the minimum size of 8 and the maximum size are accepted', () => {
    const reader = new FrameReader(MAX)
    reader.push(frameOf(Buffer.alloc(8, 'a')))
    reader.push(frameOf(Buffer.alloc(MAX, 'b')))
    expect(drain(reader)).toEqual(['a'.repeat(8), 'b'.repeat(MAX)])
  })

  test('frames before an invalid size are still returned', () => {
    const reader = new FrameReader(MAX)
    reader.push(Buffer.concat([frameOf(Buffer.from('good one')), Buffer.alloc(4, 0xff)]))
    expect(drain(reader)).toEqual(['good one', 'refused -1'])
  })
})
