import type { Mutant } from './mutant.ts'

export const brokerMutants: readonly Mutant[] = [
  {
    name: 'produce-acks-all-is-one',
    in: 'produce',
    find: "ports.replicas.append({ acks, timeoutMs, origin: 'client', entries: verified.entries }",
    replace: "ports.replicas.append({ acks: Math.abs(acks), timeoutMs, origin: 'client', entries: verified.entries }",
    breaks: 'acks=all is treated as acks=1.',
    violates: ['P3', 'P4']
  },
  {
    name: 'produce-answers-first-partition',
    in: 'targetOf',
    find: 'entry: entries.length - 1 };',
    replace: 'entry: 0 };',
    breaks: "All partitions of a request get the first partition's response.",
    bug: 'B29',
    violates: ['T1', 'P3']
  },
  {
    name: 'producer-id-given-twice',
    in: 'take',
    find: 'return ProducerId(this.next++);',
    replace: 'return ProducerId(this.next - (this.next++ % 2));',
    breaks: 'Two producers get the same producer id.',
    violates: ['T1', 'P3']
  },
  {
    name: 'offsets-acked-by-leader-alone',
    in: 'coordinatorLog',
    find: 'replicas.append({ acks: -1, timeoutMs',
    replace: 'replicas.append({ acks: 1, timeoutMs',
    breaks: 'An offset commit is acknowledged before it is replicated to other brokers.',
    violates: ['C3']
  },
  {
    name: 'min-isr-of-topic-ignored',
    in: 'topicSettings',
    find: '...resolveTopicConfig(overrides, sources),',
    replace: "...resolveTopicConfig(overrides, sources), 'min.insync.replicas': 1,",
    breaks: "The leader ignores the topic's min.insync.replicas.",
    violates: ['P4', 'P5']
  },
  {
    name: 'storage-id-survives-wipe',
    in: 'readDirectoryIdentities',
    find: 'directoryId: randomUuid(random)',
    replace: "directoryId: (randomUuid(random), 'AAAAAAAAAAAAAAAAAAAAAA')",
    breaks: 'A new log directory reuses the id of the lost directory.',
    bug: 'B18',
    violates: ['P3', 'P8']
  },
  {
    name: 'image-forgets-producer-ids',
    in: 'imageRecords',
    find: 'if (nextProducerId > 0)',
    replace: 'if (nextProducerId < 0)',
    breaks: 'A metadata snapshot does not record which producer ids have been allocated.',
    violates: ['T1', 'P3']
  },
  {
    name: 'image-snapshot-on-top',
    in: 'prepareRestore',
    find: 'const next = new MetadataStore();',
    replace: 'const next = this.clone();\n        next.#appliedIndex = 0;',
    breaks: 'A snapshot is merged into the existing metadata instead of replacing it.',
    violates: ['P2', 'R5']
  },
  {
    name: 'image-forgets-fencing',
    in: 'applyFencing',
    find: '{ ...registration, fenced, inControlledShutdown }',
    replace: '{ ...registration, fenced: registration.fenced && fenced, inControlledShutdown }',
    breaks: 'After a broker has been unfenced, it is never considered fenced again.',
    violates: ['P9', 'L1']
  }
]
