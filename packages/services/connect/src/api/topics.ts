import { type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { type StoredState, topicRecord } from '../runtime/stored-offsets.ts'
import { readState, writeState } from './state-topic.ts'
import { type Connector, findConnector } from './stored-connectors.ts'

/** Lists the topics that a connector has used (KIP-558). As in Kafka Connect, an unknown connector has no topics. */
export async function readTopics(request: HttpRequest): Promise<HttpResponse> {
  const name = request.param('connector')
  const connector = await findConnector(request, name)
  return json({ [name]: { topics: connector === undefined ? [] : (await readState(request, connector)).topics } })
}

/** Clears the list of topics that the connector has used, and returns the previous state. */
export async function forgetTopics(request: HttpRequest, connector: Connector): Promise<StoredState> {
  const state = await readState(request, connector)
  await writeState(
    request,
    connector,
    state.topics.map((topic) => topicRecord(topic, false))
  )
  return state
}
