import type { ConnectorConfig, ConnectorInfo } from '@gregor/admin/connect'
import { api, Loaded, navigate, notify, Page, type PageProps, path, Text, useResource } from '../../ui/index.ts'
import { ConfigForm } from './config-form.tsx'
import { connectorPath, connectorsLink } from './parts.ts'

function showSaved(verb: string, { name, gregor }: ConnectorInfo): void {
  navigate(path`#/connectors/${name}`)
  const warnings = gregor?.warnings ?? []
  notify([`${verb} ${name}.`, ...warnings].join(' '), warnings.length > 0 ? { tone: 'warn' } : {})
}

export function CreatePage({ params: { plugin } }: PageProps<'plugin'>) {
  const create = async (config: ConnectorConfig): Promise<void> =>
    showSaved('Created', await api.post('/connect/connectors', { name: config['name'], config }))
  return (
    <Page title="Create connector" parent={connectorsLink} summary={<Text value={plugin} />}>
      <ConfigForm
        act="Create connector"
        initial={{ 'connector.class': plugin }}
        onSave={create}
        onCancel={() => navigate(connectorsLink.href)}
      />
    </Page>
  )
}

export function EditPage({ params: { name } }: PageProps<'name'>) {
  const url = `${connectorPath(name)}/config`
  const resource = useResource<ConnectorConfig>(url, { everyMs: 0 })
  const parent = { label: name, href: path`#/connectors/${name}` }
  // Only the changed keys are sent, so that the form does not undo changes that somebody else has made since the form
  // was opened.
  async function save(config: ConnectorConfig, initial: ConnectorConfig): Promise<void> {
    const changed = Object.keys({ ...initial, ...config }).filter((key) => config[key] !== initial[key])
    showSaved('Saved', await api.patch(url, Object.fromEntries(changed.map((key) => [key, config[key] ?? null]))))
  }
  return (
    <Page title={`Edit ${name}`} parent={parent} summary="Saving restarts the connector, and makes you its owner.">
      <Loaded resource={resource}>
        {(config) => <ConfigForm act="Save" initial={config} onSave={save} onCancel={() => navigate(parent.href)} />}
      </Loaded>
    </Page>
  )
}
