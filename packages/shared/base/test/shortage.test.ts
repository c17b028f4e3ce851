import { describe, expect, test } from '@jest/globals'
import { transientErrorCode, shortageAdvice } from '../src/index.ts'

describe('what passes by itself', () => {
  test.each(['EMFILE', 'ENFILE', 'ENOSPC', 'EDQUOT', 'ENOMEM', 'EAGAIN', 'EINTR'])(
    'is known by its code: %s',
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
  ])('is known by the words of the system, as LevelDB and threads pass them on: %s', (message, code) => {
    const cause = Object.assign(new Error(message), { code: 'LEVEL_IO_ERROR' })
    expect(transientErrorCode(cause)).toBe(code)
    expect(transientErrorCode(new Error('Database failed to open', { cause }))).toBe(code)
  })

  test.each(['EIO', 'EROFS', 'ENOENT', 'EACCES', 'ENXIO'])('is no other error: %s', (code) => {
    expect(transientErrorCode(Object.assign(new Error('No space left on device'), { code }))).toBeUndefined()
  })

  test('comes with advice where an operator can do something', () => {
    expect(shortageAdvice('EMFILE')).toMatch(/ulimit -n/)
    expect(shortageAdvice('EINTR')).toBeUndefined()
  })
})
