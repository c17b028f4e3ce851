import { afterEach, expect, test } from '@jest/globals'
import {
  fileOperationsMax,
  RESERVED_THREADS,
  sizeThreadPool,
  THREADS_PER_DIR
} from '../../../src/tuning/io/thread-pool.ts'

const before = process.env['UV_THREADPOOL_SIZE']
afterEach(() => {
  if (before === undefined) delete process.env['UV_THREADPOOL_SIZE']
  else process.env['UV_THREADPOOL_SIZE'] = before
})

test.each([1, 2, 5, 20])(
  'each of %d log directories gets its full share of threads, and some threads remain for other work',
  (logDirs) => {
    delete process.env['UV_THREADPOOL_SIZE']
    sizeThreadPool(logDirs)
    expect(fileOperationsMax(logDirs)).toBe(THREADS_PER_DIR)
    expect(Number(process.env['UV_THREADPOOL_SIZE']) - logDirs * THREADS_PER_DIR).toBe(RESERVED_THREADS)
  }
)

test.each([
  ['4', 1, 3],
  ['4', 2, 1],
  ['12', 3, 3],
  ['1', 1, 1]
])(
  'with a pool of %s threads and %d log directories, each directory gets %d threads',
  (threads, logDirs, operations) => {
    process.env['UV_THREADPOOL_SIZE'] = threads
    expect(fileOperationsMax(logDirs)).toBe(operations)
  }
)
