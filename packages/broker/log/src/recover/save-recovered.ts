import { saveEpochs, writeSnapshot } from '../flush/save-log.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { producersAt } from '../producers/load-producers.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'

/**
 * Saves the epochs and producer state that recovery has rebuilt from closed segments. The next recovery will skip those
 * segments, and retention may have deleted them by then. Their indexes must already be durable.
 */
export async function saveRecovered(state: LogState, services: LogServices, newestSnapshot: number): Promise<void> {
  await saveEpochs(state, services)
  const endOffset = activeSegment(state).baseOffset
  if (endOffset <= newestSnapshot) return
  const producers = await producersAt(state, services, endOffset)
  await writeSnapshot(state, services, { endOffset, snapshot: encodeProducerSnapshot([...producers.entries()]) })
}
