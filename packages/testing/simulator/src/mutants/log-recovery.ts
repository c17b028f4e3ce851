import type { Mutant } from './mutant.ts'

export const logRecoveryMutants: readonly Mutant[] = [
  {
    name: 'recovery-skipped',
    in: 'load',
    find: 'clean: this.cleanEpoch !== undefined || !known',
    replace: 'clean: true',
    breaks: 'The log is not validated after a crash.',
    violates: ['P3', 'S1']
  },
  {
    name: 'recovery-cuts-too-much',
    in: 'cut',
    find: 'file.truncate(check.position)',
    replace: 'file.truncate(0 * check.position)',
    breaks: 'Recovery discards the whole segment instead of only its torn tail.',
    violates: ['P3', 'S1', 'L1']
  },
  {
    name: 'recovery-ignores-crc',
    in: 'isGood',
    find: 'hasValidCrc(buffer, at) &&',
    replace: '',
    breaks: 'A batch whose disk sectors were partly lost is considered valid.',
    bug: 'B22',
    violates: ['P10', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/recovery.test.ts',
      why: 'Batches are smaller than a sector, so a header rarely survives without its records.'
    }
  },
  {
    name: 'recovery-takes-a-flip-for-torn',
    in: 'checkSegment',
    find: 'if (hasFlippedBit(bad, nextOffset))',
    replace: 'if (hasFlippedBit(bad, nextOffset) && bad.length > segment.sizeBytes)',
    breaks: 'A final batch with a flipped bit is truncated as if it were torn.',
    bug: 'B22',
    violates: ['P3', 'P6'],
    outside: {
      suite: 'packages/broker/log/test/recovery.test.ts',
      why: 'The bit must be flipped in the last batch of a replica that is still in sync or eligible.'
    }
  },
  {
    name: 'scrub-ignores-crc',
    in: 'checkPiece',
    find: 'if (!hasValidCrc(piece, at))',
    replace: 'if (!hasValidCrc(piece, at) && cursor.endBytes < 0)',
    breaks: 'The scrubber checks only batch headers.',
    bug: 'B22',
    violates: ['P10', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/scrub.test.ts',
      why: 'Runs are so short that crash recovery checks nearly all data, which leaves little for the scrubber to find.'
    }
  },
  {
    name: 'copies-ignore-crc',
    in: 'checkCrcs',
    find: 'if (!hasValidCrc(records, at))',
    replace: 'if (records.length === 0)',
    breaks: 'Damaged records are replicated to followers.',
    bug: 'B22',
    violates: ['P10', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/scrub.test.ts',
      why: 'Runs are so short that a follower rarely needs the damaged records.'
    }
  },
  {
    name: 'compaction-ignores-crc',
    in: 'findDamaged',
    find: 'if (!hasValidCrc(batches, at))',
    replace: 'if (batches.length === 0)',
    breaks: 'Compaction copies damaged records and gives them a valid checksum.',
    bug: 'B22',
    violates: ['P10', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/scrub.test.ts',
      why: 'Runs are too short for compaction to reach the damaged records.'
    }
  },
  {
    name: 'recovery-point-ahead',
    in: 'recoveryPoint',
    find: 'return this.#state.syncedOffset;',
    replace: 'return this.#state.syncedOffset + 1;',
    breaks: 'The recovery point is one offset past the durable data.',
    violates: ['P3', 'S1', 'L1']
  },
  {
    name: 'clean-marker-stays',
    in: 'takeCleanMarker',
    find: 'await fileSystem.remove(path);\n    await fileSystem.syncDirectory(directory);',
    replace: '',
    breaks: 'The clean shutdown marker is not removed, so the next crash looks like a clean shutdown.',
    violates: ['P3', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/crash.test.ts',
      why: 'This requires a clean shutdown, a restart, a power failure that tears a log, and another restart.'
    }
  },
  {
    name: 'failed-log-dir-is-asked-again',
    in: 'refuseOffline',
    find: 'if (failure !== undefined)\n            throw failure;',
    replace: '',
    breaks: 'The broker resumes writing to a failed log directory as soon as its disk accepts writes.',
    violates: ['P3'],
    outside: {
      suite: 'packages/broker/log/test/log-dirs.test.ts',
      why: 'When a directory fails, all of its logs fail too, so the broker would write only checkpoints and markers.'
    }
  },
  {
    name: 'old-copy-kept',
    in: 'holdsAllOf',
    find: 'known?.epoch === lastEpoch && known.endOffset >= logEndOffset',
    replace: 'true',
    breaks:
      'When a log directory comes back online, its stale copy of a log replaces the log that was recreated in the meantime.',
    violates: ['P3']
  },
  {
    name: 'old-copy-trusted',
    in: 'rejectIfUncertain',
    find: 'places.some(({ path }) => !this.#history.missed(path))',
    replace: 'places.length > 0',
    breaks:
      'The broker trusts a log directory that was offline, although a newer copy of a log may be in another directory that is now offline.',
    violates: ['P3'],
    outside: {
      suite: 'packages/broker/log/test/log-dirs.test.ts',
      why: 'The simulator fails only one log directory per node.'
    }
  },
  {
    name: 'start-takes-all-for-committed',
    in: 'assemble',
    find: 'Math.min(Math.max(options.highWatermark ?? 0, logStartOffset), logEndOffset)',
    replace: 'logEndOffset',
    breaks: 'After a restart, the entire log is considered committed.',
    violates: ['P12', 'P13']
  },
  {
    name: 'producers-not-tracked',
    in: 'appendBatch',
    find: 'trackProducer(state.producers, source, header);',
    replace: 'undefined;',
    breaks: 'Retried batches are appended twice.',
    bug: 'B23',
    violates: ['T1', 'P3']
  },
  {
    name: 'producers-lost-at-start',
    in: 'loadLog',
    find: 'state.producers = await loadProducersAndAborted(state, services, snapshots, content);',
    replace: 'state.producers = new ProducerStateManager();',
    breaks:
      'Producer state is lost on restart, so retries of batches that were acknowledged before the restart are appended again.',
    bug: 'B23',
    violates: ['T1']
  },
  {
    name: 'producers-not-truncated',
    in: 'truncateLog',
    find: 'state.producers = await loadProducers(state, services, snapshots);',
    replace: '',
    breaks: 'The producer state still lists a truncated batch, so a retry is acknowledged but not appended.',
    bug: 'B31',
    violates: ['P3', 'T1']
  },
  {
    name: 'producers-remember-one-batch',
    in: 'REMEMBERED_BATCHES',
    find: 'REMEMBERED_BATCHES = 5',
    replace: 'REMEMBERED_BATCHES = 1',
    breaks: 'Only the last in-flight batch is recognized as a duplicate when it is retried.',
    bug: 'B23',
    violates: ['T1', 'L1']
  },
  {
    name: 'producers-sequence-unchecked',
    in: 'checkSequence',
    find: 'if (batch.baseSequence === (last + 1) % SEQUENCE_MODULUS)',
    replace: 'if (batch.baseSequence !== last)',
    breaks: 'A batch is appended although the previous batch never arrived.',
    bug: 'B23',
    violates: ['T1']
  },
  {
    name: 'producers-repeat-has-other-offset',
    in: 'firstOutcome',
    find: 'const baseOffset = Offset(lastOffset - offsetDelta);',
    replace: 'const baseOffset = Offset(lastOffset + offsetDelta);',
    breaks: 'The response to a duplicate batch reports the wrong offset.',
    bug: 'B26',
    violates: ['T1', 'P3']
  },
  {
    name: 'producers-repeat-not-recognised',
    in: 'checkBatch',
    find: 'if (repeated !== undefined)',
    replace: 'if (repeated === entry)',
    breaks: 'A duplicate batch is rejected as out of order.',
    bug: 'B23',
    violates: ['T1', 'L1']
  }
]
