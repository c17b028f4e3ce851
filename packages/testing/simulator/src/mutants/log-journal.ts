import type { Mutant } from './mutant.ts'

export const logJournalMutants: readonly Mutant[] = [
  {
    name: 'journal-not-synced',
    in: 'fileFor',
    find: "await fileSystem.open(path, 'durable')",
    replace: "await fileSystem.open(path, 'create')",
    breaks: 'Data written to the journal is considered flushed before it is durable.',
    violates: ['P3', 'P5', 'P7', 'S1']
  },
  {
    name: 'journal-name-not-durable',
    in: 'commit',
    find: 'if (isNew)\n            await this.#options.fileSystem.syncDirectory(this.#options.directory);',
    replace: '',
    breaks: 'The directory entry of a new journal file can be lost in a power failure.',
    violates: ['P3', 'P5', 'P7', 'S1']
  },
  {
    name: 'journal-not-replayed',
    in: 'lockAndRead',
    find: 'await replayJournal(services, { path, partitions: unopened });',
    replace: 'await removeJournal(fileSystem, path);',
    breaks: 'Crash recovery discards the journal.',
    violates: ['P3', 'P5', 'P7', 'S1']
  },
  {
    name: 'journal-survives-truncation',
    in: 'forgetJournaled',
    find: 'return this.#host.journal.forget({ name: basename(directory), topicId: identity.topicId });',
    replace: 'return Promise.resolve(void [basename(directory), identity]);',
    breaks: 'Crash recovery overwrites newer records with records that had been truncated.',
    violates: ['P10', 'P12', 'P3', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/power-cuts/removals.test.ts',
      why: 'The bug needs a truncation while the log has data in the journal, and then a crash before the journal file is deleted. Short runs rarely have both.'
    }
  },
  {
    name: 'journal-gone-too-soon',
    in: 'settle',
    find: 'await this.#settleLogs(file.logs);',
    replace: '',
    breaks: 'A full journal file is deleted before its data is durable in the logs.',
    violates: ['P3', 'P5', 'P7', 'S1']
  },
  {
    name: 'journal-removed-before-sync',
    in: 'block',
    find: 'await file.sync();',
    replace: '',
    breaks: 'Recovery deletes the journal before the data copied to the logs is durable.',
    violates: ['P3', 'P5', 'P7', 'S1'],
    outside: {
      suite: 'packages/broker/log/test/power-cuts/recovery.test.ts',
      why: 'Log recovery syncs the same files immediately afterwards. Only a second power failure before that sync exposes the bug.'
    }
  }
]
