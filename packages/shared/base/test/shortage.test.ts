import { describe, expect, test } from '@jest/globals'
import { transientErrorCode, shortageAdvice } from '../src/index.ts'

describe('a transient error', () => {
  test.each(['EMFILE', 'ENFILE', 'ENOSPC', 'EDQUOT', 'ENOMEM', 'EAGAIN', 'EINTR'])(
    'is recognized by its code: %s',
    (code) => {
      expect(transientErrorCode(Object.assign(new Error('x'), { code }))).toBe(code)
    }
  )

  test.each([
    ['IO error: /data/metadata/000007.log: No space left on device', 'ENOSPC'],
    ['IO error: /data/metadata/LOCK: Too many open files', 'EMFILE'],
    ['IO error: /data/metadata/LOCK: Too many open files in system', 'ENFILE'],
    ['IO error: /data/metadata/000007.log: Disk quota exceeded', 'EDQUOT'],
    ['Worker initialization failure: EMFILE', 'EMFILE']
  ])('is recognized by its message if it comes from LevelDB or a thread: %s', (message, code) => {
    const cause = Object.assign(new Error(message), { code: 'LEVEL_IO_ERROR' })
    expect(transientErrorCode(cause)).toBe(code)
    expect(transientErrorCode(new Error('Database failed to open', { cause }))).toBe(code)
  })

  test.each(['EIO', 'EROFS', 'ENOENT', 'EACCES', 'ENXIO'])('is not confused with another error: %s', (code) => {
    expect(transientErrorCode(Object.assign(new Error('No space left on device'), { code }))).toBeUndefined()
  })

  test('comes with advice if an operator can fix it', () => {
    expect(shortageAdvice('EMFILE')).toMatch(/ulimit -n/)
    expect(shortageAdvice('EINTR')).toBeUndefined()
  })
})
