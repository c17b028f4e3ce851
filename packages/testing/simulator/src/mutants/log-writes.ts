import type { Mutant } from './mutant.ts'

export const logWriteMutants: readonly Mutant[] = [
  {
    name: 'log-flush-without-sync',
    in: 'writeSegment',
    find: 'if (sync)\n            await syncSegment(file, segment);',
    replace: '',
    breaks: 'Acknowledged records are written but not synced.',
    bug: 'B19',
    violates: ['P3', 'S1']
  },
  {
    name: 'log-flush-for-marks-only',
    in: 'flushActive',
    find: '(options.sync || flushBeforeAck || mark !== undefined)',
    replace: '(options.sync || mark !== undefined)',
    breaks: 'flush.before.ack is ignored.',
    bug: 'B19',
    violates: ['P3', 'S1']
  },
  {
    name: 'log-flushed-too-far',
    in: 'flushActive',
    find: 'advance(state, nextOffset, sync);',
    replace: 'advance(state, state.logEndOffset, sync);',
    breaks: 'A flush is assumed to cover records that were appended while it was running.',
    bug: 'B19',
    violates: ['P3', 'S1']
  },
  {
    name: 'log-name-not-synced',
    in: 'writeSegment',
    find: 'await services.fileSystem.syncDirectory(state.directory);\n        segment.nameDurable = true;',
    replace: 'segment.nameDurable = true;',
    breaks: 'The directory of a new segment is not synced, so a power failure loses the file.',
    violates: ['P3', 'S1']
  },
  {
    name: 'log-closed-segment-not-synced',
    in: 'completeSegments',
    find: 'await writeSegment(state, services, segment, { to: segment.sizeBytes, sync: true });',
    replace: 'await writeSegment(state, services, segment, { to: segment.sizeBytes, sync: false });',
    breaks: 'A closed segment is considered durable without a sync.',
    violates: ['P3', 'S1']
  },
  {
    name: 'log-failed-sync-counts',
    in: 'syncSegment',
    find: 'throw error;',
    replace: 'return;',
    breaks: 'A failed sync is treated as successful.',
    violates: ['P3', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/flush.test.ts',
      why: 'The simulated disk keeps the data of a failed sync, and the next sync makes it durable.'
    }
  },
  {
    name: 'log-reads-beyond-limit',
    in: 'takeBatches',
    find: 'const ended = countWhile(slab.nextOffsets, (next) => next <= wanted.upTo);',
    replace: 'const ended = slab.nextOffsets.length;',
    breaks: 'Reads from memory return records past the high watermark.',
    violates: ['P13']
  },
  {
    name: 'log-serves-truncated-batches',
    in: 'cutMemory',
    find: 'state.tail.clear();',
    replace: '',
    breaks: 'Truncated batches are still served from memory.',
    violates: ['P10', 'P13']
  },
  {
    name: 'log-empty-epochs-not-truncated',
    in: 'truncateLog',
    find: 'if (state.epochs.truncateFromEnd(offset))',
    replace: 'if (offset < 0)',
    breaks: 'Truncation at the log end offset does not remove leader epochs that have no records.',
    bug: 'B13',
    violates: ['L1', 'P11']
  },
  {
    name: 'log-epoch-ends-too-early',
    in: 'endOffsetForEpoch',
    find: 'if (entry.epoch > epoch)',
    replace: 'if (entry.epoch >= epoch)',
    breaks: "A lookup of an epoch's end offset returns the end offset of the previous epoch.",
    bug: 'B14',
    violates: ['P11', 'L1']
  }
]
