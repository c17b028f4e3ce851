import type { GroupResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import type { FunctionComponent } from 'preact'
import { useEffect } from 'preact/hooks'
import {
  Callout,
  countText,
  DialogButton,
  Facts,
  Loaded,
  Loading,
  nowMs,
  Page,
  type PageProps,
  path,
  query,
  Sentence,
  Tabs,
  Text,
  useResource,
  withQuery
} from '../../ui/index.ts'
import { Configs } from '../configs/index.tsx'
import { DeadLetters } from './dead-letters.tsx'
import { DeleteGroup } from './delete-group.tsx'
import { diagnose } from './diagnose.ts'
import { History } from './history.tsx'
import { EarlierOffsets } from './kept-offsets.tsx'
import { LookUp } from './look-up.tsx'
import { Members } from './members.tsx'
import { MoveOffsets } from './move-offsets.tsx'
import { Partitions } from './partitions.tsx'
import { Deliveries } from './share.tsx'
import { UnsubscribedTopics } from './unsubscribed.tsx'
import { Behind, GroupState, Lag } from './words.tsx'

const GroupConfigs = ({ group }: { readonly group: GroupResponse }) => (
  <Configs type="group" name={group.id} keys={group.share ? /^(?:share|errors)\./ : /^streams\./} />
)

const NotLoaded = () => <p>The topology could not be loaded. Reload the page.</p>

function LazyTopology({ group }: { readonly group: GroupResponse }) {
  const shown = useSignal<FunctionComponent<{ readonly group: GroupResponse }>>(Loading)
  useEffect(() => {
    import('./topology.tsx').then(
      ({ Topology }) => (shown.value = Topology),
      () => (shown.value = NotLoaded)
    )
  }, [])
  return <shown.value group={group} />
}

/** If a view sets `types`, it applies only to groups of those types. */
const allViews = [
  { name: 'topology', label: 'Topology', View: LazyTopology, types: ['streams'] },
  { name: 'partitions', label: 'Partitions', View: Partitions },
  { name: 'record', label: 'Look up a record', View: LookUp, types: ['share'] },
  { name: 'dead-letters', label: 'Dead letters', View: DeadLetters, types: ['share'] },
  { name: 'members', label: 'Members', View: Members },
  { name: 'history', label: 'History', View: History },
  { name: 'configs', label: 'Configs', View: GroupConfigs, types: ['share', 'streams'] },
  { name: 'undo', label: 'Undo', View: EarlierOffsets }
]

export function Group({ params: { group: id } }: PageProps<'group'>) {
  const resource = useResource<GroupResponse>(withQuery('group', { id }))
  const { data } = resource
  const views = allViews.filter(({ types }) => types?.includes(data?.type ?? '') ?? true)
  const shown = views.find(({ name }) => name === query.value.get('view')) ?? views[0]!
  const tabs = views.map(({ name, label }) => ({
    label,
    href: path`#/groups/${id}?view=${name}`,
    current: name === shown.name
  }))
  return (
    <Page
      title={id || '(no name)'}
      parent={{ label: 'Groups', href: '#/groups' }}
      actions={data && <Actions group={data} />}
    >
      <Loaded resource={resource}>
        {(group) => (
          <>
            <Summary group={group} />
            <Tabs label="Group" tabs={tabs} />
            <shown.View group={group} />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Actions({ group }: { readonly group: GroupResponse }) {
  const { denied } = group
  return (
    <>
      <DialogButton denied={denied.move} dialog={<MoveOffsets group={group} />}>
        Move offsets
      </DialogButton>
      <DialogButton kind="danger" denied={denied.delete} dialog={<DeleteGroup group={group} />}>
        Delete group
      </DialogButton>
    </>
  )
}

function Summary({ group }: { readonly group: GroupResponse }) {
  const { state, members, type, assignor, coordinator, share } = group
  return (
    <>
      <Facts
        facts={{
          State: <GroupState state={state} />,
          'Lag in records': <Lag {...group} scheduled={null} />,
          'Behind by': <Behind {...group} />,
          Members: countText(members.length),
          Protocol: (
            <>
              {type} <Text small value={assignor} />
            </>
          ),
          Coordinator: <a href={path`#/brokers/${coordinator}`}>Broker {coordinator}</a>
        }}
      />
      {share && <Deliveries group={group.id} {...share} />}
      {group.streams?.findings.map(({ condition, title, detail, todo }) => (
        <Callout key={condition} tone={condition === 'streams-not-ready' ? 'warn' : 'info'}>
          <strong>
            <Sentence value={`${title}.`} />
          </strong>{' '}
          <Sentence value={`${detail}.`} /> <Sentence value={`${todo}.`} />
        </Callout>
      ))}
      {diagnose(group, nowMs()).map(({ tone, title, text, link }) => (
        <Callout key={title} tone={tone}>
          <strong>{title}</strong> <Sentence value={text} /> {link && <a href={link.href}>{link.label}</a>}
        </Callout>
      ))}
      <UnsubscribedTopics group={group} />
    </>
  )
}
