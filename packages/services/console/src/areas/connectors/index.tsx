import type { ConnectorStatus, ExpandedConnectors, PluginInfo } from '@gregor/admin/connect'
import {
  Button,
  type Column,
  Empty,
  Loaded,
  navigate,
  Page,
  type Pages,
  path,
  SearchedTable,
  Sentence,
  Table,
  Text,
  TextLink,
  useResource
} from '../../ui/index.ts'
import { Broker, Lag, State } from '../jobs/parts.tsx'
import { CreatePage, EditPage } from './config-pages.tsx'
import { ConnectorPage } from './connector-page.tsx'
import { connectorsLink, useDenied } from './parts.ts'

// The paths for creating a connector have three segments, so that they cannot collide with a connector's name.
export const pages: Pages = {
  '/connectors': Connectors,
  '/connectors/:name': ConnectorPage,
  '/connectors/:name/edit': EditPage,
  '/connectors/new/class': Plugins,
  '/connectors/new/:plugin': CreatePage
}

const columns: readonly Column<ConnectorStatus>[] = [
  {
    title: 'Name',
    cell: ({ name }) => <TextLink href={path`#/connectors/${name}`} value={name} />,
    sortBy: ({ name }) => name
  },
  {
    title: 'State',
    cell: ({ gregor }) => (
      <>
        <State job={gregor} />
        {gregor.state === 'failed' && gregor.error !== null && <Text small value={gregor.error} />}
        {gregor.tables?.[0]?.state === 'stopped' && <Text small value="A table is stopped." />}
      </>
    ),
    sortBy: ({ gregor }) => gregor.state
  },
  { title: 'Type', kind: 'narrow', cell: ({ type }) => type, sortBy: ({ type }) => type },
  {
    title: 'Class',
    kind: 'narrow',
    cell: ({ gregor }) => <Text value={gregor.class.split('.').at(-1)!} />,
    sortBy: ({ gregor }) => gregor.class
  },
  { title: 'Runs on', kind: 'narrow', cell: ({ gregor }) => <Broker job={gregor} /> },
  { title: 'Lag', kind: 'number', cell: ({ gregor }) => <Lag job={gregor} />, sortBy: ({ gregor }) => gregor.lag }
]

function Connectors() {
  const resource = useResource<ExpandedConnectors>('/connect/connectors?expand=status')
  const create = (
    <Button changes kind="primary" icon="plus" denied={useDenied()} onClick={() => navigate('#/connectors/new/class')}>
      Create connector
    </Button>
  )
  return (
    <Page title="Connectors" summary="The jobs that copy records between topics and other systems." actions={create}>
      <Loaded resource={resource}>
        {(byName) => {
          const names = Object.keys(byName).toSorted()
          return names.length === 0 ? (
            <Empty title="There are no connectors">
              <p>
                A connector reads a database or files into topics, or writes topics to a database, files or a webhook.
              </p>
            </Empty>
          ) : (
            <SearchedTable
              label="Connectors"
              noun="connector"
              hint="Search by name, class or state"
              words={({ name, gregor }) => [name, gregor.class, gregor.state]}
              columns={columns}
              rows={names.map((name) => byName[name]!.status)}
              rowKey={({ name }) => name}
            />
          )
        }}
      </Loaded>
    </Page>
  )
}

const pluginColumns: readonly Column<PluginInfo>[] = [
  {
    title: 'Class',
    cell: ({ class: name }) => (
      <>
        <TextLink href={path`#/connectors/new/${name}`} value={name.split('.').at(-1)!} />
        {name.includes('.') && <Text small value={name.slice(0, name.lastIndexOf('.'))} />}
      </>
    )
  },
  { title: 'Type', kind: 'narrow', cell: ({ type }) => type },
  { title: 'Purpose', cell: ({ gregor }) => <Sentence value={gregor.documentation} /> }
]

const isJavaName = (plugin: PluginInfo): number => Number(plugin.class.includes('.'))

function Plugins() {
  const resource = useResource<readonly PluginInfo[]>('/connect/connector-plugins', { everyMs: 0 })
  const summary = 'Choose a class. Classes with Java names accept configs that were written for Kafka Connect.'
  return (
    <Page title="Create connector" parent={connectorsLink} summary={summary}>
      <Loaded resource={resource}>
        {(plugins) => (
          <Table
            label="Connector classes"
            columns={pluginColumns}
            rows={plugins.toSorted((a, b) => isJavaName(a) - isJavaName(b))}
            rowKey={(plugin) => plugin.class}
          />
        )}
      </Loaded>
    </Page>
  )
}
