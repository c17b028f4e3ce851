import { expect, test } from '@jest/globals'
import { RunningServices, type Service, type ServiceContext } from '../../src/services/service.ts'

const context = {} as ServiceContext
const withoutLifecycle: Service = { title: 'Routes only', introduction: '', operations: async () => [] }

function recording(name: string, events: string[]): Service<{ readonly name: string }> {
  return {
    ...withoutLifecycle,
    start() {
      events.push(`start ${name}`)
      return { name }
    },
    async stop(state) {
      events.push(`stopping ${state.name}`)
      await Promise.resolve()
      events.push(`stopped ${state.name}`)
    }
  }
}

test('starts services in table order, and stops them one at a time in reverse order', async () => {
  const events: string[] = []
  await new RunningServices([recording('a', events), withoutLifecycle, recording('b', events)], context).stop()
  expect(events).toEqual(['start a', 'start b', 'stopping b', 'stopped b', 'stopping a', 'stopped a'])
})

test('keeps separate state for each node in a process', () => {
  const service = recording('a', [])
  const [first, second] = [1, 2].map(() => new RunningServices([service], context).stateOf(service))
  expect(first).toEqual({ name: 'a' })
  expect(first).not.toBe(second)
})
