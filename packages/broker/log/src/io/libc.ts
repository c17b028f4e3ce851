/** The part of `node:ffi` (Node 26) that is used here. */
export interface Ffi {
  dlopen<Functions>(path: null, signatures: Signatures<Functions>): { readonly functions: Functions }
  toBuffer(pointer: bigint, length: number, copy: boolean): Buffer
}

type Signatures<Functions> = Record<keyof Functions, { arguments: string[]; return: string }>

interface LibcFunctions {
  aligned_alloc(alignment: bigint, bytes: bigint): bigint
  fcntl(descriptor: number, command: number, argument: number): number
  getpagesize(): number
  madvise(pointer: bigint, bytes: bigint, advice: number): number
  mincore(pointer: bigint, bytes: bigint, pages: Uint8Array): number
  mmap(...call: [hint: bigint, bytes: bigint, protection: number, flags: number, file: number, at: bigint]): bigint
  munmap(pointer: bigint, bytes: bigint): number
  sched_getscheduler(thread: number): number
  sched_setscheduler(thread: number, policy: number, parameters: Int32Array): number
  sendfile(socket: number, file: number, position: BigInt64Array, bytes: bigint): bigint
  setsockopt(socket: number, level: number, name: number, value: Int32Array, bytes: number): number
}

/** The unit in deploy/systemd must allow each of these that is a system call. */
export const SIGNATURES: Signatures<LibcFunctions> = {
  aligned_alloc: { arguments: ['u64', 'u64'], return: 'u64' },
  fcntl: { arguments: ['i32', 'i32', 'i32'], return: 'i32' },
  getpagesize: { arguments: [], return: 'i32' },
  madvise: { arguments: ['u64', 'u64', 'i32'], return: 'i32' },
  mincore: { arguments: ['i64', 'u64', 'pointer'], return: 'i32' },
  mmap: { arguments: ['u64', 'u64', 'i32', 'i32', 'i32', 'i64'], return: 'i64' },
  munmap: { arguments: ['i64', 'u64'], return: 'i32' },
  sched_getscheduler: { arguments: ['i32'], return: 'i32' },
  sched_setscheduler: { arguments: ['i32', 'i32', 'pointer'], return: 'i32' },
  sendfile: { arguments: ['i32', 'i32', 'pointer', 'u64'], return: 'i64' },
  setsockopt: { arguments: ['i32', 'i32', 'i32', 'pointer', 'u32'], return: 'i32' }
}

export interface Libc {
  readonly ffi: Ffi
  readonly functions: LibcFunctions
}

/** Null if this process cannot call the C library. */
let libc: Libc | null | undefined

/** Runs `work` with the C library. Returns undefined unless the process runs on 64-bit Linux with `node:ffi`. */
export function withLibc<Value>(work: (libc: Libc) => Value): Value | undefined {
  try {
    if (libc === undefined) libc = load()
    return libc === null ? undefined : work(libc)
  } catch {
    // The permission model forbids FFI, or the experimental API has changed.
    libc = null
    return undefined
  }
}

function load(): Libc | null {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return null
  // Node warns that the module is experimental. The warning is not JSON, and an operator cannot do anything about it.
  // oxlint-disable-next-line typescript/unbound-method -- it is only stored and put back
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    const ffi = process.getBuiltinModule('node:ffi') as Ffi | undefined
    // The functions remain valid only as long as the library object is referenced.
    return ffi === undefined ? null : Object.assign(ffi.dlopen<LibcFunctions>(null, SIGNATURES), { ffi })
  } finally {
    process.emitWarning = emitWarning
  }
}
