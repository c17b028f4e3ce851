import type { Mutant } from './mutant.ts'

export const controllerRaftMutants: readonly Mutant[] = [
  {
    name: 'driver-sends-before-write',
    in: 'take',
    find: 'this.#send(ready.messages);',
    replace: 'this.#send([...ready.messages, ...ready.messagesAfterPersist]);',
    breaks: 'A message is sent before the write that it depends on is durable.',
    bug: 'B3',
    violates: ['R1', 'R6', 'R7']
  },
  {
    name: 'driver-does-not-wait-for-disk',
    in: 'run',
    find: 'await storage.write(merge(readies));',
    replace: 'storage.write(merge(readies)).catch(() => {});',
    breaks: 'A write is considered durable as soon as it starts.',
    bug: 'B3',
    violates: ['R1', 'R6', 'R7']
  },
  {
    name: 'driver-writes-first-vote-only',
    in: 'merge',
    find: 'hardState: readies.findLast(',
    replace: 'hardState: readies.find(',
    breaks: 'When several votes are written together, the first is kept instead of the last.',
    bug: 'B3',
    violates: ['R1', 'R6']
  },
  {
    name: 'driver-sync-of-first-ready-only',
    in: 'merge',
    find: 'sync: readies.some((ready) => ready.mustSync)',
    replace: 'sync: readies[0].mustSync',
    breaks: 'A multi-step write is synced only if its first step requires a sync.',
    violates: ['R1', 'R6', 'R7']
  },
  {
    name: 'driver-active-too-early',
    in: 'changeRole',
    find: "if (soft.role !== 'leader' || soft.term !== before.term)\n            this.#deactivate();",
    replace:
      "if (soft.role !== 'leader' || soft.term !== before.term)\n            this.#deactivate();\n        if (soft.role === 'leader' && !this.#active) {\n            this.#active = true;\n            this.#options.listener.onActive();\n        }",
    breaks: 'A new controller makes decisions before it has applied everything that its predecessors committed.',
    bug: 'B20',
    violates: ['P1', 'P2', 'P7']
  },
  {
    name: 'controller-answers-before-commit',
    in: 'run',
    find: "(await awaited) !== 'committed'",
    replace: '(await new Promise((resolve) => void scheduler.after(1, resolve))) !== undefined',
    breaks: 'The controller responds before its decision is committed.',
    violates: ['P3', 'P6']
  },
  {
    name: 'controller-does-not-run-ahead',
    in: 'propose',
    find: 'core.proposed(firstIndex + offset, chunk, nowMs);',
    replace: 'void chunk;',
    breaks: 'The controller does not see its own decisions and works from a stale metadata image.',
    violates: ['P1', 'P7', 'P9']
  }
]
