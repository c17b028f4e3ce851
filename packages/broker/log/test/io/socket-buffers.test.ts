import { expect, test } from '@jest/globals'
import { withLibc } from '../../src/io/libc.ts'
import { limitSocketBuffers } from '../../src/io/socket-buffers.ts'

test('names the limits that the kernel refuses', () => {
  const refused = limitSocketBuffers(-1, { receiveBytes: 8192, mayGrow: false, unsentBytes: 8192 })
  expect(refused).toEqual(withLibc(() => ['TCP_NOTSENT_LOWAT', 'SO_RCVBUF']) ?? [])
})
