import type { HttpRequest } from '@gregor/http'
import type { SourceOffset } from '../../kit/index.ts'
import { offsetRecord } from '../../runtime/stored-offsets.ts'
import { readState, writeState } from '../state-topic.ts'
import type { Connector } from '../stored-connectors.ts'
import { sinkOffsets } from './sink-offsets.ts'

/** A connector's offsets in the form of KIP-875. Only those of a stopped connector may be changed. */
export interface OffsetStore {
  read(): Promise<readonly SourceOffset[]>
  alter(offsets: readonly SourceOffset[]): Promise<void>
  reset(): Promise<void>
}

export function offsetStoreOf(request: HttpRequest, connector: Connector): OffsetStore {
  if (connector.connector.type === 'sink') return sinkOffsets(request, connector)
  const read = async (): Promise<SourceOffset[]> => (await readState(request, connector)).offsets
  const alter: OffsetStore['alter'] = (offsets) => writeState(request, connector, offsets.map(offsetRecord))
  return { read, alter, reset: async () => alter((await read()).map(({ partition }) => ({ partition, offset: null }))) }
}
