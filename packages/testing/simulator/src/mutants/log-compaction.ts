import type { Mutant } from './mutant.ts'

/** What compaction leaves of a log. */
export const logCompactionMutants: readonly Mutant[] = [
  {
    name: 'compaction-drops-newest',
    in: 'isKept',
    find: 'offset < newestOffset',
    replace: 'offset <= newestOffset',
    breaks: 'Compaction removes the newest record of a key too.',
    violates: ['P15', 'C3'],
    outside: {
      suite: 'packages/broker/log/test/compaction.test.ts',
      why: 'A run of some seconds seldom compacts, and seldom loads what it has compacted.'
    }
  },
  {
    name: 'compaction-not-synced',
    in: 'finish',
    find: 'await this.#file.sync();',
    replace: '',
    breaks: 'A compacted file takes its place before its content is durable.',
    violates: ['P15', 'C3', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/compaction.test.ts',
      why: 'A run of some seconds seldom compacts, and seldom loses power at that moment.'
    }
  }
]
