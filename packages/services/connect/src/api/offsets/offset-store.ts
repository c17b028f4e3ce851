import { asError } from '@gregor/base'
import { HttpError, type HttpRequest } from '@gregor/http'
import { configOf, maskText } from '../../config/index.ts'
import type { SourceOffset } from '../../kit/index.ts'
import { offsetRecord } from '../../runtime/stored-offsets.ts'
import { resolveOn } from '../child-settings.ts'
import { readState, writeState } from '../state-topic.ts'
import type { Connector } from '../stored-connectors.ts'
import type { OffsetStore } from './ports.ts'
import { sinkOffsets } from './sink-offsets.ts'

export function offsetStoreOf(request: HttpRequest, connector: Connector): OffsetStore {
  if (connector.connector.type === 'sink') return sinkOffsets(request, connector)
  const read = async (): Promise<SourceOffset[]> => (await readState(request, connector)).offsets
  const alter: OffsetStore['alter'] = async (offsets) => {
    await checkOffsets(request, connector, offsets)
    await writeState(request, connector, offsets.map(offsetRecord))
  }
  return { read, alter, reset: async () => alter((await read()).map(({ partition }) => ({ partition, offset: null }))) }
}

/** Kafka Connect also responds with 500 if a connector rejects an offset. */
async function checkOffsets(
  { node }: HttpRequest,
  connector: Connector,
  offsets: readonly SourceOffset[]
): Promise<void> {
  const resolved = await resolveOn(node, connector.config.config)
  const { plugin, config } = configOf(resolved.config)
  try {
    for (const offset of offsets) if (offset.offset !== null) plugin.checkOffset?.(offset, config)
  } catch (error) {
    throw new HttpError(500, maskText(asError(error).message, resolved.secrets))
  }
}
