import { expect, test } from '@jest/globals'
import { CommandWorld } from '../support/command-world.ts'

test('names the conflicting local topic, even if the names collide without being equal', async () => {
  const world = new CommandWorld()
  world.addMirror('app_log')
  world.sourceTopics = ['app.log', 'orders', 'returns']
  expect(await world.run({ kind: 'create', name: 'second', bootstrap: ['source:9092'] })).toMatchObject({
    problems: [
      { code: 'topic-exists', message: 'this cluster already has topics with these names: orders' },
      { code: 'topic-exists', message: expect.stringMatching(/collide.*: app\.log \(app_log here\)$/) }
    ]
  })
})
