import type { Report, Session } from '@gregor/admin'
import { configsOf, type Resource, resourceText } from '@gregor/admin/configs'
import { table } from '@gregor/admin/format/table'

/** `gregor configs describe KIND NAME`. */
export async function describeConfigs({ cluster }: Session, resource: Resource, all: boolean): Promise<Report> {
  // For a topic that does not exist a broker would return the defaults: check first.
  if (resource.kind === 'topic') await cluster.topic(resource.name)
  const found = (await configsOf(cluster, [resource])).get(resourceText(resource)) ?? []
  const configs = all ? found : found.filter(({ source }) => source !== 'default')
  const none = `all configs of ${resourceText(resource)} have their defaults; --all shows them`
  const rows = configs.map(({ name, value, source, readOnly, sensitive, withoutEffect }) => [
    name,
    sensitive ? '(hidden)' : value,
    source,
    withoutEffect === true ? 'without effect' : readOnly ? 'a change needs a restart' : ''
  ])
  return {
    json: { ...resource, configs },
    text: configs.length === 0 ? none : table(['key', 'value', 'set by', 'note'], rows)
  }
}
