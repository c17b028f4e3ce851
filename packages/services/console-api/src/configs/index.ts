import { json, type Route } from '@gregor/http'
import { changeConfig, previewConfig } from './change.ts'
import { listConfigs } from './describe.ts'

const path = '/console/api/configs/{type}/{name}'

export const configsRoutes: readonly Route[] = [
  {
    method: 'GET',
    path,
    doc: 'Lists the configs of a topic, group or broker with their description, source and default.',
    permission: 'DescribeConfigs on the topic, the group or the cluster',
    handle: async (request) => json(await listConfigs(request))
  },
  {
    method: 'POST',
    path: `${path}/preview`,
    doc: 'Previews the effects of a config change.',
    permission: 'AlterConfigs on the topic, the group or the cluster',
    isReadOnly: true,
    handle: async (request) => json(await previewConfig(request))
  },
  {
    method: 'PATCH',
    path,
    doc: 'Sets or removes one config, unless it was changed in the meantime.',
    permission: 'AlterConfigs on the topic, the group or the cluster',
    handle: async (request) => json(await changeConfig(request))
  }
]
