import { describe, expect, test } from '@jest/globals'
import { initialize, load } from '../../src/io/mutant-loader.ts'
import type { Mutant } from '../../src/mutants/mutant.ts'
import { plant } from '../../src/mutants/plant.ts'

const mutant: Mutant = {
  name: 'lamp-always-on',
  in: 'shines',
  find: 'return lamp.on && isDark(now)',
  replace: 'return lamp.on || now > 0',
  breaks: 'The lamp burns by day.',
  violates: ['X1']
}

const planted = (code: string, other = '') => {
  const files = [
    { path: 'lamp.js', code },
    { path: 'other.js', code: other }
  ]
  return plant(mutant, files)
}
const lamp = 'function shines(now) { return lamp.on && isDark(now); }'

describe('planting a bug', () => {
  test('replaces text in the function that the mutant names', () => {
    const door = 'function opens(now) { return lamp.on && isDark(now); }'
    expect(planted(`${door}\n${lamp}`)).toEqual({
      path: 'lamp.js',
      code: `${door}\nfunction shines(now) { return lamp.on || now > 0; }`
    })
  })

  test.each([
    ['in a different file', '', lamp],
    ['a method', 'class Lamp { shines(now) { return lamp.on && isDark(now) } }', ''],
    ['a private method', 'class Lamp { async #shines({ now }) { return lamp.on && isDark(now) } }', ''],
    ['a constant', 'const shines = (now) => { return lamp.on && isDark(now) }', ''],
    ['formatted differently', 'function shines(now) {\n  return lamp.on // by hand\n    && isDark(now);\n}', '']
  ])('finds a function that is %s', (_what, code, other) => {
    expect(planted(code, other).code).toContain('return lamp.on || now > 0')
  })

  test('if identifiers have been renamed, both the search text and the replacement text are adapted to the new names', () => {
    expect(planted('function shines(time) { return lamp.on && isDark(time) }').code).toBe(
      'function shines(time) { return lamp.on || time > 0 }'
    )
  })

  test('chooses the match in which the fewest identifiers were renamed', () => {
    const code = 'function shines(now) { if (now) { return lamp.broken && isDark(now) } return lamp.on && isDark(now) }'
    expect(planted(code).code).toContain('return lamp.broken && isDark(now) } return lamp.on || now > 0')
  })

  test('inserts the replacement literally, even if it looks like a replacement pattern', () => {
    const dollars = { ...mutant, replace: "return '$&'" }
    expect(plant(dollars, [{ path: 'lamp.js', code: lamp }]).code).toBe("function shines(now) { return '$&'; }")
  })

  test('ignores brackets inside strings and regular expressions', () => {
    const code =
      "function shines(now) { const odd = /[/}]'/.test('}') ? `}${1}` : \"}\"; return lamp.on && isDark(now) }"
    expect(planted(code).code).toContain('return lamp.on || now > 0')
  })

  test('if the target function no longer exists, the error points to similar code', () => {
    expect(() => planted('function burns(now) { return lamp.on && isDark(now) }')).toThrow(
      /targets the function shines\(\), which was not found[^]*Similar code is in burns \(lamp.js\)/
    )
  })

  test('fails if the text is missing, has changed or occurs twice', () => {
    expect(() => planted('function shines(now) { return true }')).toThrow(
      'replaces text that does not occur in shines()'
    )
    expect(() => planted('function shines(day) { return sun.up && isHigh(day) }')).toThrow('does not occur in shines()')
    expect(() => planted(lamp, lamp)).toThrow('replaces text that occurs 2 times in shines()')
  })
})

test('the loader mutates one file and leaves all others unchanged', async () => {
  const context = { conditions: [], format: 'module' as const, importAssertions: {}, importAttributes: {} }
  const next = () => ({ format: 'module' as const, source: 'as it is', shortCircuit: true })
  initialize({ url: 'file:///lamp/dist/lamp.js', code: 'with a bug' })
  expect((await load('file:///lamp/dist/lamp.js', context, next)).source).toBe('with a bug')
  expect((await load('file:///lamp/dist/door.js', context, next)).source).toBe('as it is')
})
