import { expect, test } from '@jest/globals'
import { CommandWorld } from '../support/command-world.ts'

test('names the local topic that is in the way, also if its name only collides', async () => {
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
