import type { Mutant } from './mutant.ts'

export const logCompactionMutants: readonly Mutant[] = [
  {
    name: 'compaction-drops-newest',
    in: 'isKept',
    find: 'offset < newestOffset',
    replace: 'offset <= newestOffset',
    breaks: 'Compaction also removes the newest record of a key.',
    violates: ['P15', 'C3'],
    outside: {
      suite: 'packages/broker/log/test/compaction.test.ts',
      why: 'A run that lasts only a few seconds rarely compacts a log or loads a compacted log.'
    }
  },
  {
    name: 'compaction-not-synced',
    in: 'finish',
    find: 'await this.#file.sync();',
    replace: '',
    breaks: 'A compacted file replaces the original before its content is durable.',
    violates: ['P15', 'C3', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/compaction.test.ts',
      why: 'A run of a few seconds rarely compacts, and rarely loses power at that moment.'
    }
  }
]
