import { Recorder } from '../io/monitoring/recorder.ts'
import { NodeJobs } from './node-jobs.ts'
import type { Service } from './service.ts'

export const consoleService: Service<Recorder> = {
  title: 'Console',
  introduction:
    'The paths under `/console/api` are private to the [console](../operate/console.md) and may change in any release.',
  operations: async (wiring) => (await import('../http/console-routes.ts')).routes(wiring),
  start: ({ node, metrics }) => new Recorder(node, metrics),
  stop: (recorder) => recorder.stop()
}

const jobsService: Service<NodeJobs> = {
  start: (context) => new NodeJobs(context),
  stop: (jobs) => jobs.stop()
}

/** All of a broker's services, in startup order. To add a service, just add a row here. */
export const services: readonly Service[] = [
  {
    title: 'Metrics and health',
    introduction:
      'These paths need no login and accept any host name, but pages of other websites cannot read the metrics. See [Monitoring](../operate/monitoring.md).',
    operations: async (wiring) => (await import('../http/node-routes.ts')).nodeRoutes(wiring)
  },
  {
    title: 'Records, topics and groups',
    introduction: 'The [HTTP guide](../develop/http.md) has examples.',
    operations: async () => (await import('@gregor/rest')).restRoutes
  },
  {
    title: 'SQL',
    introduction: 'The [SQL guide](../develop/sql.md) describes the statements and the response.',
    operations: async () => (await import('@gregor/sql/routes')).sqlRoutes
  },
  {
    title: 'Admin API',
    introduction:
      'The [admin API reference](admin-api.md) lists the inputs and results. The paths under `/admin/v1/private` serve the `gregor` command and may change in any release.',
    operations: async () => {
      const { operations, privateOperations } = await import('@gregor/admin/operations')
      return (await import('../http/operation-routes.ts')).operationRoutes(operations, privateOperations)
    }
  },
  {
    title: 'Schema registry',
    introduction: 'The [schema registry guide](../develop/schema-registry.md) has examples.',
    operations: async () => (await import('@gregor/registry')).registryRoutes
  },
  {
    title: 'Connectors',
    introduction:
      "This is Kafka Connect's REST API. `connect.port` serves it without the prefix `/connect`. See [Operate connectors](../operate/connectors.md).",
    operations: async () => (await import('@gregor/connect/routes')).connectRoutes
  },
  jobsService,
  consoleService
]
