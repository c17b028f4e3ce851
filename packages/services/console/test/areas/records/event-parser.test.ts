import { expect, test } from '@jest/globals'
import { EventParser } from '../../../src/areas/records/event-parser.ts'

test('the same events are parsed no matter where the stream is split', () => {
  const stream = ':\n\nid: 0:5\ndata: {"a":"\u2028"}\n\nevent: error\ndata: x\n\n'
  for (let cut = 0; cut < stream.length; cut++) {
    const parser = new EventParser()
    expect([...parser.push(stream.slice(0, cut)), ...parser.push(stream.slice(cut))]).toEqual([
      { id: '0:5', data: '{"a":"\u2028"}' },
      { event: 'error', data: 'x' }
    ])
  }
})
