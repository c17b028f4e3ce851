import { connectPath } from '@gregor/admin/connect'
import { json, type Method, permissions, type Route } from '@gregor/http'
import { hasJobs } from '@gregor/metadata'
import type * as handlers from './handlers.ts'
import { readHealth } from './health.ts'

/** The Kafka Connect version whose API Gregor implements. Clients use it to find out which requests they can make. */
const CONNECT_VERSION = '4.3.1'

/** The handlers are loaded at first use. Every request other than GET needs Alter on the cluster. */
function route(line: `${Method} /${string}`, name: keyof typeof handlers, doc: string): Route {
  const [method, path] = line.split(' ') as [Method, string]
  const toRead = path.startsWith('/connectors')
    ? 'Describe on the cluster, for connectors owned by other users'
    : 'none'
  return {
    method,
    path: connectPath + path,
    doc,
    permission: method === 'GET' ? toRead : 'Alter on the cluster',
    async handle(request) {
      if (method !== 'GET') request.caller.require(permissions.cluster.alter)
      if (name === 'listConnectors' && !hasJobs(request.node.metadata.image))
        return json(request.query.has('expand') ? {} : [])
      return (await import('./handlers.ts'))[name](request)
    }
  }
}

const one = '/connectors/{connector}'

export const connectRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: connectPath,
    doc: "Returns the version of the API, Gregor's version and the cluster id.",
    permission: 'none',
    handle: ({ node }) =>
      json({
        version: CONNECT_VERSION,
        commit: `gregor-${node.version}`,
        kafka_cluster_id: node.metadata.image.clusterId
      })
  },
  {
    method: 'GET',
    path: `${connectPath}/health`,
    doc: 'Returns 200 if this broker can handle requests about connectors. It does not check the connectors themselves.',
    permission: 'none',
    access: 'guests',
    handle: readHealth
  },
  route('GET /connectors', 'listConnectors', 'Lists the connectors. `?expand=status` and `?expand=info` add details.'),
  route('POST /connectors', 'createConnector', 'Validates and creates a connector, optionally with `initial_state`.'),
  route(`GET ${one}`, 'readInfo', "Returns a connector's masked config, its tasks and its type."),
  route(
    `DELETE ${one}`,
    'deleteConnector',
    'Deletes a connector. `?cleanup=true` also deletes its offsets and its replication slot.'
  ),
  route(`GET ${one}/config`, 'readConfig', "Returns a connector's config, with masks for its secrets."),
  route(`PUT ${one}/config`, 'putConfig', 'Creates a connector, or replaces its config.'),
  route(`PATCH ${one}/config`, 'patchConfig', 'Changes the given keys. A null removes a key.'),
  route(`GET ${one}/status`, 'readStatus', 'Returns the state of a connector and its tasks, with lag and errors.'),
  route(`PUT ${one}/pause`, 'pauseConnector', 'Pauses a connector.'),
  route(`PUT ${one}/resume`, 'resumeConnector', 'Starts a paused or stopped connector.'),
  route(`PUT ${one}/stop`, 'stopConnector', 'Stops a connector, so that its offsets can be changed.'),
  route(
    `POST ${one}/restart`,
    'restartConnector',
    'Restarts a connector and its tasks. `?onlyFailed=true` skips a healthy one.'
  ),
  route(
    `POST ${one}/snapshot`,
    'snapshotConnector',
    'Makes a Postgres source read the `tables` of the body again, or all its tables.'
  ),
  route(
    `POST ${one}/forget`,
    'forgetTables',
    'Makes a Postgres source no longer list the `tables` of the body, or all that are gone.'
  ),
  {
    ...route(
      `POST ${one}/verify`,
      'verifyConnector',
      'Compares the tables of a Postgres source with their copies in database sinks.'
    ),
    isReadOnly: true
  },
  route(`GET ${one}/tasks`, 'readTasks', "Lists a connector's tasks with their configs."),
  route(`GET ${one}/tasks/{task}/status`, 'readTaskStatus', 'Returns the state of a task.'),
  route(
    `POST ${one}/tasks/{task}/restart`,
    'restartTask',
    'Restarts a task, together with the other tasks of its connector.'
  ),
  route(`GET ${one}/topics`, 'readTopics', 'Lists the topics that a connector has used.'),
  route(`PUT ${one}/topics/reset`, 'resetTopics', 'Clears that list, and restarts the connector.'),
  route(`GET ${one}/offsets`, 'readOffsets', "Returns a connector's offsets."),
  route(`PATCH ${one}/offsets`, 'alterOffsets', 'Changes offsets of a stopped connector.'),
  route(`DELETE ${one}/offsets`, 'resetOffsets', 'Deletes all offsets of a stopped connector.'),
  route('GET /connector-plugins', 'listPlugins', 'Lists the built-in connectors.'),
  route(
    'GET /connector-plugins/{plugin}/config',
    'readPluginKeys',
    "Lists a connector's keys with their types and defaults."
  ),
  {
    ...route(
      'PUT /connector-plugins/{plugin}/config/validate',
      'validateConfig',
      'Checks a config, and connects to the external system unless `?connect=false` is given.'
    ),
    isReadOnly: true
  }
]
