import { withLibc } from './libc.ts'

/** The level and the number of each option. */
const OPTIONS = { SO_RCVBUF: [1, 8], SO_BUF_LOCK: [1, 72], TCP_NOTSENT_LOWAT: [6, 25] } as const

/**
 * Limits the bytes that the kernel holds for a TCP socket. Connections inherit the limits of their listening socket.
 * Returns the names of the options that the kernel refused. Does nothing without `node:ffi`.
 */
export function limitSocketBuffers(
  descriptor: number,
  limits: { readonly receiveBytes: number; readonly mayGrow: boolean; readonly unsentBytes: number }
): string[] {
  const refused: string[] = []
  withLibc(({ functions }) => {
    const trySet = (option: keyof typeof OPTIONS, value: number): boolean => {
      const [level, name] = OPTIONS[option]
      return functions.setsockopt(descriptor, level, name, Int32Array.of(value), Int32Array.BYTES_PER_ELEMENT) === 0
    }
    const set = (option: keyof typeof OPTIONS, value: number): void => {
      if (!trySet(option, value)) refused.push(option)
    }
    set('TCP_NOTSENT_LOWAT', limits.unsentBytes)
    // Linux before 5.14 cannot unlock a size once it is set, so a buffer that may grow is left alone there.
    if (limits.mayGrow && !trySet('SO_BUF_LOCK', 0)) return
    // The kernel doubles the value, and locks the size.
    set('SO_RCVBUF', limits.receiveBytes / 2)
    if (limits.mayGrow) set('SO_BUF_LOCK', 0)
  })
  return refused
}
