import { readFileSync } from 'node:fs'
import { expect, jest, test } from '@jest/globals'

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')

test('the README example runs and matches its copy in the tests', async () => {
  const log = jest.spyOn(console, 'log').mockImplementation(() => undefined)
  await import('./example/replicated-map.ts')
  expect(log.mock.calls.flat()).toEqual([true, 'blue', 'blue', 'blue'])
  log.mockRestore()
  expect(read('../README.md')).toContain(read('./example/replicated-map.ts'))
})

test.each(['disk.ts', 'replica.ts'])('%s in the LevelDB and TCP example matches the README', (name) => {
  expect(read('../README.md')).toContain(`\`\`\`ts\n${read(`../examples/replicated-map/${name}`)}\`\`\`\n`)
})

test('the README mentions every value that the package exports', async () => {
  const readme = read('../README.md')
  const surface = await import('../src/index.ts')
  expect(Object.keys(surface).filter((name) => !readme.includes(name))).toEqual([])
})
