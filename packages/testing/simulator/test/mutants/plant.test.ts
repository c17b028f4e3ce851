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
    ['in another file', '', lamp],
    ['a method', 'class Lamp { shines(now) { return lamp.on && isDark(now) } }', ''],
    ['a private method', 'class Lamp { async #shines({ now }) { return lamp.on && isDark(now) } }', ''],
    ['a constant', 'const shines = (now) => { return lamp.on && isDark(now) }', ''],
    ['written in other lines', 'function shines(now) {\n  return lamp.on // by hand\n    && isDark(now);\n}', '']
  ])('finds a function that is %s', (_what, code, other) => {
    expect(planted(code, other).code).toContain('return lamp.on || now > 0')
  })

  test('goes by the names of today, in the replacement too', () => {
    expect(planted('function shines(time) { return lamp.on && isDark(time) }').code).toBe(
      'function shines(time) { return lamp.on || time > 0 }'
    )
  })

  test('takes the place with the most names of the mutant', () => {
    const code = 'function shines(now) { if (now) { return lamp.broken && isDark(now) } return lamp.on && isDark(now) }'
    expect(planted(code).code).toContain('return lamp.broken && isDark(now) } return lamp.on || now > 0')
  })

  test('keeps what looks like a pattern as it is', () => {
    const dollars = { ...mutant, replace: "return '$&'" }
    expect(plant(dollars, [{ path: 'lamp.js', code: lamp }]).code).toBe("function shines(now) { return '$&'; }")
  })

  test('is not led astray by brackets in texts and patterns', () => {
    const code =
      "function shines(now) { const odd = /[/}]'/.test('}') ? `}${1}` : \"}\"; return lamp.on && isDark(now) }"
    expect(planted(code).code).toContain('return lamp.on || now > 0')
  })

  test('is refused when the function is gone: the message says where its text is', () => {
    expect(() => planted('function burns(now) { return lamp.on && isDark(now) }')).toThrow(
      /targets the function shines\(\), which was not found[^]*Similar code is in burns \(lamp.js\)/
    )
  })

  test('is refused when the text is gone, is another, or is there twice', () => {
    expect(() => planted('function shines(now) { return true }')).toThrow(
      'replaces text that does not occur in shines()'
    )
    expect(() => planted('function shines(day) { return sun.up && isHigh(day) }')).toThrow('does not occur in shines()')
    expect(() => planted(lamp, lamp)).toThrow('replaces text that occurs 2 times in shines()')
  })
})

test('the loader gives one file its bug, and lets all others be', async () => {
  const context = { conditions: [], format: 'module' as const, importAssertions: {}, importAttributes: {} }
  const next = () => ({ format: 'module' as const, source: 'as it is', shortCircuit: true })
  initialize({ url: 'file:///lamp/dist/lamp.js', code: 'with a bug' })
  expect((await load('file:///lamp/dist/lamp.js', context, next)).source).toBe('with a bug')
  expect((await load('file:///lamp/dist/door.js', context, next)).source).toBe('as it is')
})
