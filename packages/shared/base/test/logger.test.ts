import { expect, test } from '@jest/globals'
import { LoggerTree, silentLogger, type Logger } from '../src/index.ts'

/** A sink that records each line, including the fields of child loggers. */
function recording(lines: string[], fields: object = {}): Logger {
  const write = (own: object, message: string): void =>
    void lines.push(`${message} ${JSON.stringify({ ...fields, ...own })}`)
  const child = (more: object): Logger => recording(lines, { ...fields, ...more })
  return { ...silentLogger, debug: write, info: write, warn: write, child }
}

test('a logger inherits the root level until it is given a level of its own', () => {
  const lines: string[] = []
  const tree = new LoggerTree(recording(lines), 'INFO')
  const logger = tree.of('gregor.broker')
  const child = logger.child({ partition: 1 })
  child.debug({}, 'one')
  tree.setLevel('gregor.broker', 'DEBUG')
  child.debug({ at: 2 }, 'two')
  tree.root.debug({}, 'three')
  tree.setLevel('gregor.broker', undefined)
  tree.setLevel('root', 'ERROR')
  logger.warn({}, 'four')
  expect(lines).toEqual(['two {"partition":1,"at":2}'])
  expect([...tree.levels()]).toEqual([
    ['root', 'ERROR'],
    ['gregor.broker', 'ERROR']
  ])
})
