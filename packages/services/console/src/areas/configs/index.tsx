import type { ConfigList, ConfigRow } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import {
  Badge,
  Button,
  Checkbox,
  type Column,
  dialogFor,
  Empty,
  Loaded,
  plural,
  query,
  queryField,
  SearchField,
  setQuery,
  Table,
  Text,
  useResource
} from '../../ui/index.ts'
import { ConfigValue } from './config-value.tsx'
import { type ConfigOwner, configsPath, EditConfig } from './edit-config.tsx'

const whyFixed = {
  'at once': undefined,
  restart: 'Set it in the properties file, and restart the broker',
  none: 'This config has no effect in Gregor'
}

const whyCopied = ({ copied }: ConfigList, { key }: ConfigRow): string | undefined =>
  copied?.keys.includes(key) === true
    ? `Link ${copied.link} copies this config. Change it in the source cluster`
    : undefined

const isSet = ({ source }: ConfigRow): boolean => source !== 'default'

/** Overridden configs come first. Configs that have no effect come last. */
const rankOf = (config: ConfigRow): number =>
  [config.isOwn, isSet(config), config.effect !== 'none', true].indexOf(true)

/** Shows the configs of a topic, a group or a broker. `keys` selects which configs to show. */
export function Configs({ keys = /^/, ...owner }: ConfigOwner & { readonly keys?: RegExp }) {
  const resource = useResource<ConfigList>(configsPath(owner), { everyMs: 10_000 })
  return (
    <Loaded resource={resource}>
      {(list) => (
        <ConfigTable owner={owner} list={{ ...list, configs: list.configs.filter(({ key }) => keys.test(key)) }} />
      )}
    </Loaded>
  )
}

function ConfigTable({ owner, list }: { readonly owner: ConfigOwner; readonly list: ConfigList }) {
  // A snapshot of the row, taken when the dialog opened. It is used to detect concurrent changes.
  const edited = useSignal<ConfigRow | undefined>(undefined)
  const search = query.value.get('search') ?? ''
  const onlySet = query.value.has('set')
  const has = (text: string): boolean => text.toLowerCase().includes(search.trim().toLowerCase())
  const found = list.configs
    .filter((config) => (has(config.key) || has(config.doc)) && (!onlySet || isSet(config)))
    .toSorted((a, b) => Number(has(b.key)) - Number(has(a.key)) || rankOf(a) - rankOf(b))
  const edit = (config: ConfigRow) => (
    <Button
      small
      changes
      label={`Edit ${config.key}`}
      denied={list.denied.change}
      off={whyCopied(list, config) ?? (config.isOwn ? undefined : whyFixed[config.effect])}
      onClick={() => (edited.value = config)}
    >
      Edit
    </Button>
  )
  return (
    <>
      <div class="toolbar">
        <SearchField label="Search configs" {...queryField('search')} />
        <Checkbox label="Hide defaults" value={onlySet} onChange={(isOn) => setQuery({ set: isOn || undefined })} />
        <span class="muted push" role="status">
          {plural(found.length, 'config')}
        </span>
      </div>
      <Table
        label="Configs"
        columns={[...columns, { title: 'Change', kind: 'actions', cell: edit }]}
        rows={found}
        rowKey={({ key }) => key}
        pageSize={50}
        empty={
          <Empty title={search === '' ? 'All configs have their default values' : `No config matches "${search}"`} />
        }
      />
      {dialogFor(edited, (config) => (
        <EditConfig owner={owner} config={config} />
      ))}
    </>
  )
}

const columns: readonly Column<ConfigRow>[] = [
  {
    title: 'Config',
    kind: 'wide',
    cell: ({ key, doc }) => (
      <>
        <Text strong value={key} />
        <Text small value={doc} />
      </>
    )
  },
  {
    title: 'Value',
    cell: (config) => (
      <>
        <ConfigValue config={config} value={config.value} />
        {config.isOwn && (
          <small>
            Default: <ConfigValue config={config} value={config.fallback.value} />
          </small>
        )}
      </>
    )
  },
  {
    title: 'Set by',
    kind: 'narrow',
    cell: (config) =>
      isSet(config) ? (
        <Badge tone={config.isOwn ? 'info' : 'neutral'}>{config.source}</Badge>
      ) : (
        <span class="muted">default</span>
      )
  },
  {
    title: 'Takes effect',
    kind: 'narrow',
    cell: ({ effect }) => (
      <span class="muted">{{ 'at once': 'immediately', restart: 'after a restart', none: 'never' }[effect]}</span>
    )
  }
]
