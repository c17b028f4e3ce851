import type { TopicFigures, TopicFiguresList, TopicList, TopicRow } from '@gregor/console-api/responses'
import { useMemo } from 'preact/hooks'
import {
  Callout,
  Checkbox,
  type Column,
  countText,
  DialogButton,
  Empty,
  Loaded,
  Page,
  path,
  plural,
  query,
  queryField,
  SearchField,
  Sentence,
  setQuery,
  Table,
  TextLink,
  useResource
} from '../../ui/index.ts'
import { Lag } from '../groups/words.tsx'
import { CreateTopic, FirstTopic } from './create-topic.tsx'
import { Health, healthRank, LastWrite, Rate, Readers, Size } from './figures.tsx'
import { TopicBadges } from './mirror.tsx'

/** With this many partitions or more, the leaders are polled less often. */
const MANY_PARTITIONS = 1000

export function TopicListPage() {
  const list = useResource<TopicList>('topics', { everyMs: 5000 })
  const create = (
    <DialogButton kind="primary" icon="plus" denied={list.data?.denied.create} dialog={<CreateTopic />}>
      Create topic
    </DialogButton>
  )
  return (
    <Page title="Topics" actions={create}>
      <Loaded resource={list}>{(data) => <Topics list={data} />}</Loaded>
    </Page>
  )
}

function Topics({ list }: { readonly list: TopicList }) {
  const partitions = list.topics.reduce((sum, topic) => sum + topic.partitions, 0)
  const figures = useResource<TopicFiguresList>('topic-figures', {
    everyMs: partitions < MANY_PARTITIONS ? 3000 : 15_000
  })
  const columns = useMemo(() => columnsOf(figures.data), [figures.data])
  const search = query.value.get('search') ?? ''
  const showsInternal = query.value.has('internal')
  const all = list.topics.filter(({ isInternal }) => showsInternal || !isInternal)
  const words = search.toLowerCase().split(/\s+/)
  const found = all.filter(({ name }) => words.every((word) => name.toLowerCase().includes(word)))
  const empty = all.length === 0 ? <FirstTopic list={list} /> : <Empty title={`No topic has "${search}" in its name`} />
  return (
    <>
      <div class="toolbar" hidden={list.topics.length === 0}>
        <SearchField label="Search topics" {...queryField('search')} />
        <Checkbox
          label="Internal topics"
          value={showsInternal}
          onChange={(isOn) => setQuery({ internal: isOn || undefined })}
        />
        <span class="muted push" role="status">
          {found.length < all.length && `${countText(found.length)} of `}
          {plural(all.length, 'topic')}
        </span>
      </div>
      {figures.error && figures.error.status !== 0 && (
        <Callout tone="warn">
          Sizes, rates and lags are not up to date. <Sentence value={figures.error.message} />
        </Callout>
      )}
      <Table label="Topics" columns={columns} rows={found} rowKey={({ name }) => name} empty={empty} />
    </>
  )
}

function columnsOf(list: TopicFiguresList | undefined): Column<TopicRow>[] {
  const byName = new Map(list?.topics.map((figures) => [figures.name, figures]))
  const of = ({ name }: TopicRow): TopicFigures | undefined => byName.get(name)
  const lagOf = (topic: TopicRow) => of(topic)?.groups?.[0]?.lag
  const figure = (title: string, name: 'bytes' | 'recordsPerSecond' | 'lastWriteMs', cell: Column<TopicRow>['cell']) =>
    ({ title, kind: 'number', sortBy: (topic: TopicRow) => of(topic)?.[name], cell }) as const
  return [
    { title: 'Topic', sortBy: ({ name }) => name, cell: (topic) => <Name topic={topic} /> },
    {
      title: 'State',
      kind: 'narrow',
      sortBy: ({ health }) => healthRank(health),
      cell: ({ health }) => <Health health={health} />
    },
    {
      title: 'Partitions',
      kind: 'number',
      sortBy: ({ partitions }) => partitions,
      cell: ({ partitions }) => countText(partitions)
    },
    figure('Size', 'bytes', (topic) => <Size bytes={of(topic)?.bytes} denied={list?.denied.bytes} />),
    figure('Records/s', 'recordsPerSecond', (topic) => <Rate figures={of(topic)} />),
    figure('Last write', 'lastWriteMs', (topic) => <LastWrite figures={of(topic)} />),
    {
      title: 'Groups',
      sortBy: (topic) => of(topic)?.groups?.[0]?.group,
      cell: (topic) => <Readers figures={of(topic)} max={1} />
    },
    {
      title: 'Worst lag',
      kind: 'number',
      sortBy: lagOf,
      cell: (topic) => <WorstLag groups={of(topic)?.groups ?? []} />
    }
  ]
}

function WorstLag({ groups }: { readonly groups: NonNullable<TopicFigures['groups']> }) {
  const [{ lag, bound } = { lag: null, bound: 'exact' as const }] = groups
  const isUnknown = lag === '0' && groups.some((group) => group.bound === 'unknown')
  return <Lag lag={lag} bound={isUnknown ? 'unknown' : bound} />
}

function Name({ topic }: { readonly topic: TopicRow }) {
  return (
    <>
      <TextLink href={path`#/topics/${topic.name}`} value={topic.name} /> <TopicBadges topic={topic} />
    </>
  )
}
