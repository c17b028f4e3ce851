import { withLibc } from './libc.ts'

type Option = readonly [level: number, name: number]

const SO_RCVBUF: Option = [1, 8]
const SO_BUF_LOCK: Option = [1, 72]
const TCP_NOTSENT_LOWAT: Option = [6, 25]

/**
 * Limits the bytes that the kernel holds for a TCP socket. Connections inherit the limits of their listening socket.
 * Does nothing without `node:ffi`.
 */
export function limitSocketBuffers(
  descriptor: number,
  limits: { readonly receiveBytes: number; readonly mayGrow: boolean; readonly unsentBytes: number }
): void {
  withLibc(({ functions }) => {
    const set = ([level, name]: Option, value: number): number =>
      functions.setsockopt(descriptor, level, name, Int32Array.of(value), Int32Array.BYTES_PER_ELEMENT)
    set(TCP_NOTSENT_LOWAT, limits.unsentBytes)
    // Linux before 5.14 cannot unlock a size once it is set, so a buffer that may grow is left alone there.
    if (limits.mayGrow && set(SO_BUF_LOCK, 0) !== 0) return
    // The kernel doubles the value, and locks the size.
    set(SO_RCVBUF, limits.receiveBytes / 2)
    if (limits.mayGrow) set(SO_BUF_LOCK, 0)
  })
}
