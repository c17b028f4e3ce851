import type { Route } from '@gregor/http'
import { route } from '../route.ts'
import { changeConfig, previewConfig } from './change.ts'
import { listConfigs } from './describe.ts'

const path = 'configs/{type}/{name}'
const toAlter = 'AlterConfigs on the topic, the group or the cluster'

export const configsRoutes: readonly Route[] = [
  route.get(
    path,
    'Lists the configs of a topic, group or broker with their description, source and default.',
    'DescribeConfigs on the topic, the group or the cluster',
    listConfigs
  ),
  route.ask(`${path}/preview`, 'Previews the effects of a config change.', toAlter, previewConfig),
  route.patch(
    path,
    'Sets or removes one config. Fails if the config has changed since it was read.',
    toAlter,
    changeConfig
  )
]
