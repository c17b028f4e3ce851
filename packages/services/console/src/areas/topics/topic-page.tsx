import type { TopicFiguresList, TopicSummary, TopicTier } from '@gregor/console-api/responses'
import { sqlName } from '@gregor/sql/client'
import type { ComponentChildren } from 'preact'
import {
  DialogButton,
  durationText,
  Facts,
  Loaded,
  Message,
  Page,
  path,
  plural,
  sizeText,
  Tabs,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { WriteRecord } from '../records/write-record.tsx'
import { DeleteTopic } from './change-topic.tsx'
import { Health, LastWrite, Rate, Readers, Size } from './figures.tsx'
import { MirrorNote, TopicBadges, whyNoWrites } from './mirror.tsx'

interface Props {
  readonly name: string
  readonly children: (topic: TopicSummary) => ComponentChildren
}

export function TopicPage({ name, children }: Props) {
  const resource = useResource<TopicSummary>(path`topics/${name}`)
  const topic = resource.data
  const list = useResource<TopicFiguresList>(topic && path`topics/${name}/figures`).data
  const figures = list?.topics[0]
  const isTiered = topic?.isTiered === true
  const tier = useResource<TopicTier>(isTiered ? path`topics/${name}/tier` : undefined).data
  const size = <Size bytes={figures?.bytes} denied={list?.denied.bytes} />
  const facts = {
    ...(isTiered ? { 'On brokers': size, ...tierFacts(tier) } : { Size: size }),
    'Records/s': <Rate figures={figures} />,
    'Last write': <LastWrite figures={figures} />
  }
  const readers = { 'Read by': <Readers figures={figures} max={3} /> }
  const tabs = [
    { label: 'Records', href: path`#/topics/${name}` },
    { label: 'Partitions', href: path`#/topics/${name}/partitions` },
    { label: 'Groups', href: path`#/topics/${name}/groups` },
    { label: 'Configs', href: path`#/topics/${name}/configs` }
  ]
  return (
    <Page
      title={name}
      parent={{ label: 'Topics', href: '#/topics' }}
      badges={topic && <TopicBadges topic={topic} />}
      summary={topic && summaryOf(topic)}
      actions={topic && <Actions topic={topic} facts={<Facts list facts={facts} />} />}
    >
      <Loaded resource={resource}>
        {(loaded) => (
          <>
            <Facts facts={{ State: <Health health={loaded.health} />, ...facts, ...readers }} />
            <MirrorNote topic={loaded} />
            {tier?.troubles.map((trouble, index) => (
              <Message key={index} tone="warn" value={trouble} />
            ))}
            <Tabs label="Topic" tabs={tabs} />
            {children(loaded)}
          </>
        )}
      </Loaded>
    </Page>
  )
}

function tierFacts(tier: TopicTier | undefined) {
  return {
    'In the bucket': <Size bytes={tier?.sizes?.remoteBytes} denied={tier?.denied} />,
    'To upload': <Size bytes={tier?.sizes?.toUploadBytes} denied={tier?.denied} />
  }
}

function Actions({ topic, facts }: { readonly topic: TopicSummary; readonly facts: ComponentChildren }) {
  return (
    <>
      <a class="button" href={withQuery('#/sql', { q: `SELECT * FROM ${sqlName(topic.name)} LIMIT 100` })}>
        Query with SQL
      </a>
      <DialogButton denied={topic.denied.delete} dialog={<DeleteTopic topic={topic} facts={facts} />}>
        Delete topic
      </DialogButton>
      <DialogButton
        kind="primary"
        icon="plus"
        denied={topic.denied.write}
        off={whyNoWrites(topic)}
        dialog={<WriteRecord topic={topic.name} />}
      >
        Write record
      </DialogButton>
    </>
  )
}

function summaryOf({ partitions, replicas, keeps }: TopicSummary): string {
  const shape = `${plural(partitions, 'partition')} · ${plural(replicas, 'replica')}`
  if (keeps === null) return shape
  const what = keeps.policy.includes('compact') ? 'the latest record of each key' : 'records'
  const limits = [
    ...(keeps.ms >= 0 && keeps.ms <= Number.MAX_SAFE_INTEGER ? [`for ${durationText(keeps.ms)}`] : []),
    ...(keeps.bytes >= 0 ? [`up to ${sizeText(keeps.bytes)} per partition`] : [])
  ]
  const summary = `${shape} · keeps ${what} ${(keeps.policy.includes('delete') && limits.join(', ')) || 'forever'}`
  // Prevents a line break between a number and its unit.
  return summary.replaceAll(/(?<=\d) /g, '\u00A0')
}
