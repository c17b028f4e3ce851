import { type ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import { type CommittedView, CommittedReader } from './committed-reader.ts'
import { stableOffset } from './group-position.ts'
import type { ProducerSlot } from './producer-slot.ts'
import type { TransactionalClient } from './transactional-client.ts'
import type { TransactionLog } from './transaction-log.ts'
import { finish } from './writer.ts'

/** The group that stores the copier's progress. */
export const COPY_GROUP = 'copy'

export interface CopyOptions {
  readonly inputs: readonly TransactionLog[]
  readonly outputs: readonly TransactionLog[]
  readonly viewOf: (log: TransactionLog) => CommittedView
  readonly intervalMs: number
}

interface Input {
  readonly log: TransactionLog
  readonly reader: CommittedReader
}

const ABORTS_OF_100 = 12
const MAX_WAIT_MS = 100

/**
 * Runs a process that copies each committed record exactly once (T8). The process commits the copies and the input
 * offset in one transaction. It resumes from the committed offsets when it starts and after each abort.
 */
export async function copy(client: TransactionalClient, slot: ProducerSlot, options: CopyOptions): Promise<void> {
  const { process } = client
  const { random } = process.world
  const groupCoordinator = new CoordinatorLink(process, { kind: CoordinatorKind.group, key: COPY_GROUP })
  const inputs = options.inputs.map((log) => ({
    log,
    reader: new CommittedReader(process, { log, view: options.viewOf(log), maxWaitMs: MAX_WAIT_MS })
  }))
  if ((await client.initialize()) !== 'done') return
  await goToCommitted(process, inputs, groupCoordinator)
  while (slot.running) {
    const { log, reader } = inputs[random.int(inputs.length)]!
    const batches = await reader.poll()
    if (batches.length === 0) {
      await process.sleep(1 + random.int(options.intervalMs))
      continue
    }
    if (!slot.running) return
    slot.endanger(process)
    const offsets = batches.flatMap(({ baseOffset, lastOffset }) =>
      Array.from({ length: lastOffset + 1 - baseOffset }, (_, index) => baseOffset + index)
    )
    const transaction = client.begin()
    transaction.copied.push({ partition: log.name, offsets })
    const output = options.outputs[random.int(options.outputs.length)]!
    const values = offsets.map((offset) => `copy of ${log.name} ${offset}`)
    let step = await client.write(transaction, [{ log: output, values }])
    if (step === 'done') {
      const committed = { groupId: COPY_GROUP, groupCoordinator, log, offset: reader.offset }
      step = await client.commitOffsets(transaction, committed)
    }
    const commit = step === 'done' && random.int(100) >= ABORTS_OF_100
    if (step === 'fenced' || !(await finish(client, transaction, commit))) return
    if (transaction.outcome !== 'committed') await goToCommitted(process, inputs, groupCoordinator)
  }
}

async function goToCommitted(
  process: ClientProcess,
  inputs: readonly Input[],
  groupCoordinator: CoordinatorLink
): Promise<void> {
  for (const { log, reader } of inputs) {
    const offset = await stableOffset(process, { groupId: COPY_GROUP, groupCoordinator, log })
    reader.seek(Math.max(offset, 0))
  }
}
