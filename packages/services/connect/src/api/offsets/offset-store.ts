import type { HttpRequest } from '@gregor/http'
import type { SourceOffset } from '../../kit/index.ts'
import { offsetRecord } from '../../runtime/stored-offsets.ts'
import { readState, writeState } from '../state-topic.ts'
import type { Connector } from '../stored-connectors.ts'
import type { OffsetStore } from './ports.ts'
import { sinkOffsets } from './sink-offsets.ts'

export function offsetStoreOf(request: HttpRequest, connector: Connector): OffsetStore {
  if (connector.connector.type === 'sink') return sinkOffsets(request, connector)
  const read = async (): Promise<SourceOffset[]> => (await readState(request, connector)).offsets
  const alter: OffsetStore['alter'] = (offsets) => writeState(request, connector, offsets.map(offsetRecord))
  return { read, alter, reset: async () => alter((await read()).map(({ partition }) => ({ partition, offset: null }))) }
}
